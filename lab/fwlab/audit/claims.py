"""What Forewarn asserts, taken from its output. Nothing here knows whether it is true."""

import dataclasses
import re
from xml.etree import ElementTree

from .. import agent, topology
from .. import node as nodes
from ..shell import LabError

ESCAPES: re.Pattern[str] = re.compile(r"\x1b\[[0-9;?]*[A-Za-z]")
PROTECTED: re.Pattern[str] = re.compile(r'^PROTECTED:|"state" ?: ?"protected"', re.MULTILINE)
READY: re.Pattern[str] = re.compile(
    r'^(PARTLY )?READY: (failover|evacuation)|^  "ready" ?: ?true(?s:.*)"standalone" ?: ?false', re.MULTILINE
)
SAFE: re.Pattern[str] = re.compile(r'^SAFE to power off|"safeToPowerOff" ?: ?true', re.MULTILINE)
NOTIFICATION: re.Pattern[str] = re.compile(r"\b(CRITICAL|WARNING|NOTICE|RESOLVED) (node-[a-p]): (.*)")


def says(node: str, words: tuple[str, ...], pattern: re.Pattern[str], timeout: float) -> bool:
    """Past `agent.command`, so that the auditor does not hear its own questions."""
    try:
        done = nodes.enter(node, ["forewarn", "--socket", agent.SOCKET, *words], timeout=timeout, check=False)
    except LabError:
        return False
    return bool(pattern.search(done.stdout))


@dataclasses.dataclass(frozen=True)
class Protected:
    node: str

    def __str__(self) -> str:
        return f"status on {self.node} says PROTECTED"

    def is_made(self) -> bool:
        return says(self.node, ("status",), PROTECTED, 5)


@dataclasses.dataclass(frozen=True)
class Ready:
    node: str

    def __str__(self) -> str:
        return f"doctor on {self.node} says READY"

    def is_made(self) -> bool:
        return says(self.node, ("doctor",), READY, 30)


@dataclasses.dataclass(frozen=True)
class Current:
    """As the primary's side of the cluster sees it. The attributes of a lost node stay until it is fenced."""

    database: str
    node: str
    primary: str

    def __str__(self) -> str:
        return f"{self.database}-lag-status of {self.node} says current"

    def is_made(self) -> bool:
        try:
            tree = ElementTree.fromstring(nodes.enter(self.primary, ["crm_mon", "--output-as=xml"], timeout=5).stdout)
        except (LabError, ElementTree.ParseError):
            return False
        node = f"node[@name='{self.node}']"
        online = f"nodes/{node}[@online='true'][@unclean='false']"
        current = f"node_attributes/{node}/attribute[@name='{self.database}-lag-status'][@value='current']"
        return tree.find(online) is not None and tree.find(current) is not None


@dataclasses.dataclass(frozen=True)
class Safe:
    node: str
    # When the command began.
    began: int
    ignores_guests: bool

    def __str__(self) -> str:
        return f"Forewarn said SAFE to power off {self.node}"


@dataclasses.dataclass(frozen=True)
class Saved:
    node: str
    path: str
    has_transactions: bool

    def __str__(self) -> str:
        what = "the discarded transactions are" if self.has_transactions else "its report is"
        return f"Forewarn said that {what} saved in {self.path} on {self.node}"


@dataclasses.dataclass(frozen=True)
class NoneAcknowledged:
    node: str

    def __str__(self) -> str:
        return f"Forewarn said that none of the writes that only {self.node} has was acknowledged"


@dataclasses.dataclass(frozen=True)
class Resolved:
    node: str
    topic: str
    # When the lab first read of the problem, as wall time and boot time.
    reported: tuple[float, int]

    def __str__(self) -> str:
        return f"a mail said RESOLVED {self.node}: {self.topic}"


# Forewarn can be asked again, and may take it back.
Standing = Protected | Ready | Current
# An operator acts on it at once.
Final = Safe | Saved | NoneAcknowledged | Resolved


def in_output(node: str, words: tuple[str, ...], output: str, began: int) -> list[Standing | Final]:
    """The claims of `forewarn WORDS` on a node, as text or JSON."""
    text = ESCAPES.sub("", output)
    found: list[Standing | Final] = []
    if PROTECTED.search(text):
        found.append(Protected(node))
    if words[:1] == ("status",):
        return found
    if words[:1] == ("doctor",) and not any(word.startswith("--cib") for word in words) and READY.search(text):
        found.append(Ready(node))
    prose = " ".join(text.split())
    subject = next((word for word in words if word in topology.nodes()), node)
    if SAFE.search(text):
        found.append(Safe(subject, began, "--ignore-guests" in words))
    found += [Saved(subject, path, True) for path in re.findall(r"transactions are in (/\S*[^\s.,])", prose)]
    found += [Saved(node, path, False) for path in re.findall(r"\bSaved (/\S+) without", prose)]
    if "none of those was acknowledged" in prose:
        found.append(NoneAcknowledged(subject))
    return found


def in_mail(body: str, topics: list[str]) -> list[tuple[bool, str, str]]:
    """Whether it is resolved, the node and the topic of each notification that is about one of the topics."""
    return [
        (label == "RESOLVED", node, topic)
        for label, node, summary in NOTIFICATION.findall(body)
        for topic in topics
        if re.match(rf"(\d+ )?{topic}", summary)
    ]
