// Plots of the recorded history, continued with the readings that arrive while the page is open.
import { badge, date, duration, get, html, show, svg, verdictWord } from "./common.js";

/** @typedef {{time: number, min: number, mean: number, max: number, step: number}} Point */

const PAGE_SIZE = 6;
const LIVE_SECONDS = 300;
const LIVE_STEP = 10;
const [LEFT, RIGHT, TOP, BOTTOM] = [38, 334, 6, 104];
const UNITS = {
  celsius: "°C", volts: "V", amperes: "A", watts: "W", percent: "%", hours: "h", seconds: "s", count: "", none: "",
};
const VERDICTS = { failing: "bad", warning: "warn" };
const LIMITS = [
  ["upperCritical", "critical", "bad"], ["lowerCritical", "critical", "bad"],
  ["upperNonCritical", "warning", "warn"], ["lowerNonCritical", "warning", "warn"],
];
const PLAIN = new Intl.NumberFormat("en", { maximumSignificantDigits: 5, useGrouping: false });
const COMPACT = new Intl.NumberFormat("en", { maximumSignificantDigits: 3, notation: "compact" });
const [filter, period, more] = ["filter", "period", "more"].map((id) => document.getElementById(id));

/** @type {Map<string, {points: Point[], fetched: number, error?: string}>} */
const recorded = new Map();
/** @type {Map<string, Point[]>} */
const live = new Map();
/** @type {{readings: any[], now: number, shown: number}} */
const view = { readings: [], now: 0, shown: PAGE_SIZE };

/** @type {(value: number) => string} */
const number = (value) => (Math.abs(value) >= 1e5 || Math.abs(value) < 1 ? COMPACT : PLAIN).format(value);

/** @type {(points: Point[]) => number[]} */
const extent = (points) => [Math.min(...points.map((p) => p.min)), Math.max(...points.map((p) => p.max))];

/** Readings that show a fault first, then the score, temperatures, fans and whatever has thresholds.
 * @type {(reading: any) => number} */
const rank = ({ component, verdict, unit, thresholds }) => [
  verdict === "failing", verdict === "warning", component.kind === "node",
  unit === "celsius", unit === "rpm", Boolean(thresholds), true,
].indexOf(true);

/** Of a component's readings, those that the evidence of its problem names.
 * @type {(value: any, component: any, status: any) => boolean} */
const showsFault = ({ name }, { kind, id }, status) => name === "input" || status.problems.some((problem) =>
  problem.id === `${kind}/${id}` && problem.evidence.some((line) => line.includes(name.replaceAll("-", " "))));

/** @type {(component: any) => string} */
export function readingText({ values, fresh }) {
  const main = values.find(({ name }) => name === "input");
  return main && fresh ? ` ${number(main.value)} ${UNITS[main.unit] ?? main.unit}` : "";
}

/** @type {(component: any) => Element[]} */
export const figuresOf = ({ kind, id }) =>
  view.readings.filter(({ component }) => component.kind === kind && component.id === id).map(figure);

/** @type {(overview: any, sensors: any) => void} */
export function updatePlots({ status, time }, sensors) {
  const score = {
    probe: "forewarn", kind: "node", id: "score", name: "Health score", fresh: status.score != null,
    values: [{ name: "input", unit: "none", value: status.score }],
  };
  // After a pause, the recorded history is more complete than what this tab saw.
  if (time - view.now > LIVE_STEP) live.clear();
  view.now = time;
  view.readings = [score, ...sensors.components].flatMap((component) => component.values.map((value) => ({
    ...value, component, verdict: showsFault(value, component, status) && component.verdict,
    key: [component.probe, component.kind, component.id, value.name].join("/"),
    title: [component.title ?? component.name, value.name !== "input" && value.name].filter(Boolean).join(" "),
  }))).sort((a, b) => rank(a) - rank(b));
  for (const { key, value, component } of view.readings) {
    const points = (live.get(key) ?? []).filter((point) => point.time > time - LIVE_SECONDS && point.time < time);
    if (component.fresh) points.push({ time, min: value, mean: value, max: value, step: LIVE_STEP });
    live.set(key, points);
  }
  draw();
}

/** @type {() => void} */
function draw() {
  const wanted = filter.value.trim().toLowerCase();
  const matches = view.readings.filter(({ title, component }) => `${title} ${component.kind}`.toLowerCase().includes(wanted));
  show("plots", matches.length ? matches.slice(0, view.shown).map(figure) : html("p.muted", "No reading matches."));
  more.hidden = matches.length <= view.shown;
  more.textContent = `Show all ${matches.length}`;
}

/** Returns what is loaded, and reloads it once a minute.
 * @type {(key: string) => {points: Point[], error?: string}} */
function history(key) {
  const path = `v1/history?series=${encodeURIComponent(key)}&since=${period.value}`;
  if (!recorded.has(path)) recorded.set(path, { points: [], fetched: 0 });
  const entry = recorded.get(path);
  if (Math.abs(view.now - entry.fetched) >= 60) {
    entry.fetched = view.now;
    get(path).then(
      ({ points, stepSeconds: step }) => Object.assign(entry, { points: points.map((p) => ({ ...p, step })), error: "" }),
      (error) => Object.assign(entry, { error: error.message }),
    ).then(draw);
  }
  return entry;
}

/** A recorded minute that overlaps the live readings would show their peak early. It stays only for a peak of its own.
 * @type {(past: Point[], recent: Point[]) => Point[]} */
function join(past, recent) {
  const start = recent[0]?.time ?? Infinity;
  const [low, high] = extent(recent);
  const isCovered = ({ time, step, min, max }) => step === 60 && time + step > start && min >= low && max <= high;
  return [...past.filter((point) => point.time < start && !isCovered(point)), ...recent];
}

/** @type {(reading: any) => Element} */
function figure(reading) {
  const { component, key, title, unit, value } = reading;
  const { points: past, error } = history(key);
  const points = join(past, live.get(key));
  const tone = VERDICTS[reading.verdict];
  return html("figure.card",
    html("figcaption.bar", html("b", title), tone && badge(tone, verdictWord(component.verdict)),
      !component.fresh && badge("unknown", "stale"),
      html("span.value.end", component.fresh ? number(value) : "–", html("small", ` ${UNITS[unit] ?? unit}`))),
    points.length && plot(reading, points), error && html("small", error));
}

/** Splits the points where readings are missing, so that no line is drawn across a gap.
 * @type {(points: Point[]) => Point[][]} */
function runs(points) {
  const result = [];
  points.forEach((point, index) => {
    const previous = points[index - 1];
    // The current minute is not on disk yet when the live readings begin.
    const slack = previous?.step === point.step ? 0 : 80;
    if (!previous || point.time - previous.time > previous.step + slack) result.push([]);
    result.at(-1).push(point);
  });
  return result;
}

/** Round axis values that enclose `values`.
 * @type {(values: number[]) => number[]} */
function ticks(values) {
  const [low, high] = [Math.min(...values), Math.max(...values)];
  const rough = Math.max(high - low, Math.abs(high) / 20) / 3.5 || 1;
  const step = [1, 2, 5, 10].map((n) => n * 10 ** Math.floor(Math.log10(rough))).find((n) => n >= rough);
  const first = Math.floor(low / step);
  return Array.from({ length: Math.max(2, Math.ceil(high / step) - first + 1) }, (_, index) => (first + index) * step);
}

/** @type {(reading: any, points: Point[]) => Element} */
function plot({ title, thresholds, component }, points) {
  const describe = (some) => [...new Set(extent(some).map(number))].join(" to ");
  const limits = LIMITS.map(([key, name, tone]) => ({ name, tone, value: thresholds?.[key] })).filter((l) => l.value != null);
  const axis = ticks(component.kind === "node" ? [0, 100] : [...extent(points), ...limits.map((limit) => limit.value)]);
  // The axis fits a short history, but a few coarse steps stretched across it would look like a trend.
  const span = Math.max(view.now - points[0].time, points[0].step > 60 ? 60 * points[0].step : 60);
  const x = (time) => +(RIGHT - (view.now - time) / span * (RIGHT - LEFT)).toFixed(1);
  const y = (value) => +(BOTTOM - (value - axis[0]) / (axis.at(-1) - axis[0]) * (BOTTOM - TOP)).toFixed(1);
  const trace = (run, member) => run.map((point) => `${x(point.time)},${y(point[member])}`);
  const rule = (value) => svg("line", { x1: LEFT, x2: RIGHT, y1: y(value), y2: y(value) });
  const label = (x, y, anchor, text) => svg("text", { x, y: y + 3.5, "text-anchor": anchor }, text);
  const strips = [];
  for (const point of points) (strips[Math.floor(x(point.time) / 8)] ??= []).push(point);
  return svg("svg", { class: "plot", viewBox: "0 0 340 124", role: "img", "aria-label": `${title}: ${describe(points)}` },
    axis.map((value) => [rule(value), label(LEFT - 6, y(value), "end", number(value))]),
    label(LEFT, BOTTOM + 13, "start", `${duration(span)} ago`), label(RIGHT, BOTTOM + 13, "end", "now"),
    limits.map(({ tone, value }) => svg("g", { class: `limit ${tone}` }, rule(value))),
    limits.map(({ name, tone, value }) => svg("g", { class: `limit ${tone}` },
      label(LEFT + (tone === "bad" ? 8 : 90), y(value), "start", `${name} ${number(value)}`))),
    runs(points).map((run) => [
      svg("path", { class: "band", d: `M${[...trace(run, "max"), ...trace(run, "min").reverse()].join(" ")}z` }),
      svg("path", { class: "curve", d: `M${trace(run, "mean").join(" ")}h0` }),
    ]),
    svg("circle", { cx: x(points.at(-1).time), cy: y(points.at(-1).mean), r: 3.5 }),
    strips.map((strip, index) => svg("rect", { x: index * 8, y: TOP, width: 8, height: BOTTOM - TOP },
      svg("title", {}, `${date(strip[0].time)}: ${describe(strip)}`))));
}

filter.addEventListener("input", draw);
period.addEventListener("change", draw);
more.addEventListener("click", () => {
  view.shown = Infinity;
  draw();
});
