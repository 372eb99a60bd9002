// Elements are built from text nodes only, so that names and reasons are never parsed as HTML.

/** @typedef {"good" | "warn" | "bad" | "info" | "unknown"} Tone */

/** @type {(element: Element, children: any[]) => Element} */
function fill(element, children) {
  element.append(...children.flat(2).filter(Boolean));
  return element;
}

/** `selector` is a tag and its classes: "div.card.good".
 * @type {(selector: string, ...children: any[]) => Element} */
export function html(selector, ...children) {
  const [tag, ...classes] = selector.split(".");
  const element = document.createElement(tag);
  element.classList.add(...classes);
  return fill(element, children);
}

/** @type {(tag: string, attributes: object, ...children: any[]) => Element} */
export function svg(tag, attributes, ...children) {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  return fill(element, children);
}

/** Replaces only the children that changed, which keeps selections, focus and open explanations.
 * @type {(id: string, ...children: any[]) => void} */
export function show(id, ...children) {
  const target = document.getElementById(id);
  const next = html("div", ...children);
  const open = new Set([...target.querySelectorAll("details[open]")].map((details) => details.id));
  for (const details of next.querySelectorAll("details")) details.open = open.has(details.id);
  const [before, after] = [[...target.childNodes], [...next.childNodes]];
  after.forEach((node, index) => {
    if (!before[index]) target.append(node);
    else if (!node.isEqualNode(before[index])) before[index].replaceWith(node);
  });
  for (const node of before.slice(after.length)) node.remove();
}

const DISC = "M12 1a11 11 0 100 22 11 11 0 000-22";
// Each tone has its own symbol, so that nothing depends on colour.
const ICONS = {
  good: [DISC, "M7 12.5l3.5 3.5 6.5-7"],
  warn: ["M12 0l12 22H0z", "M12 9v5m0 4v.1"],
  bad: ["M7.5 1h9L23 7.5v9L16.5 23h-9L1 16.5v-9z", "M8.5 8.5l7 7m0-7l-7 7"],
  info: [DISC, "M12 7v.1m0 4v6"],
  unknown: [DISC, "M9 9a3 3 0 114 3l-1 1.5m0 4v.1"],
};

/** @type {(tone: Tone) => Element} */
export const icon = (tone) =>
  svg("svg", { class: `icon ${tone}`, viewBox: "0 0 24 24", "aria-hidden": true },
    ICONS[tone].map((d) => svg("path", { d })));

/** @type {(tone: Tone, text: string) => Element} */
export const badge = (tone, text) => html(`span.badge.${tone}`, icon(tone), text);

/** The word that messages use.
 * @type {(verdict: string) => string} */
export const verdictWord = (verdict) => (verdict === "warning" ? "degraded" : verdict);

/** @type {(part: any) => string} */
export function partText({ location, vendor, model, partNumber, serial } = {}) {
  const product = model?.startsWith(vendor) ? model : [vendor, model].filter(Boolean).join(" ");
  const pieces = location === "server" ? [product, serial && `service tag ${serial}`]
    : [location, product, partNumber && `part number ${partNumber}`, serial && `serial ${serial}`];
  return pieces.filter(Boolean).join(", ");
}

const DATE = new Intl.DateTimeFormat([], {
  month: "short", day: "numeric", hour: "2-digit", minute: "2-digit", second: "2-digit", hourCycle: "h23",
});

/** @type {(seconds: number) => string} */
export const date = (seconds) => DATE.format(seconds * 1000);

/** @type {(seconds: number) => string} */
export function duration(seconds) {
  const [size, unit] = [[86400, "days"], [3600, "h"], [60, "min"]].find(([size]) => seconds >= 2 * size) ?? [1, "s"];
  return `${Math.round(seconds / size)} ${unit}`;
}

/** Paths are relative, so that a reverse proxy may add a prefix.
 * @type {(path: string) => Promise<any>} */
export async function get(path) {
  const response = await fetch(path, { signal: AbortSignal.timeout(5000) }).catch(() => {
    throw new Error("The node does not answer. Try the status page of its peer.");
  });
  if (response.ok) return response.json();
  const isPlain = response.headers.get("Content-Type")?.startsWith("text/plain");
  throw new Error(isPlain ? await response.text() : `The proxy answered with HTTP status ${response.status}.`);
}
