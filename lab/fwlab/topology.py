"""The shape of the lab's cluster: its nodes, fence transport and quorum."""

import dataclasses
import json
import os
from pathlib import Path

from . import profile
from .shell import LabError

FILE: Path = profile.RUN / "topology.json"
CHOICES: dict[str, tuple[str, ...]] = {
    "transport": ("ipmi", "redfish"),
    "quorum": ("nodes", "device"),
    "settings": ("lab", "shipped"),
}


@dataclasses.dataclass(frozen=True)
class Topology:
    size: int = 2
    # How fence_forewarn reaches the BMCs.
    transport: str = "ipmi"
    # Who votes: the nodes alone, or also a quorum device.
    quorum: str = "nodes"
    # Shortened intervals, or the defaults of Forewarn and Corosync.
    settings: str = "lab"

    def __post_init__(self) -> None:
        if not 2 <= self.size <= len(profile.INDEX):
            raise LabError(f"FOREWARN_LAB_NODES must be a number from 2 to {len(profile.INDEX)}")
        for field, choices in CHOICES.items():
            if getattr(self, field) not in choices:
                raise LabError(f"FOREWARN_LAB_{field.upper()} must be {' or '.join(choices)}")
        if self.quorum == "device" and self.size % 2:
            raise LabError("the lab's quorum device needs an even number of nodes")

    def __str__(self) -> str:
        return f"{self.size} nodes, " + ", ".join(f"{field} {getattr(self, field)}" for field in CHOICES)

    @property
    def nodes(self) -> tuple[str, ...]:
        return tuple(profile.INDEX)[: self.size]

    @property
    def has_fence_race(self) -> bool:
        """Both sides of a split keep quorum, so fencing delays must choose the survivor."""
        return self.size == 2 and self.quorum == "nodes"

    def save(self) -> None:
        FILE.write_text(json.dumps(dataclasses.asdict(self)))


def from_environment() -> Topology:
    size = os.environ.get("FOREWARN_LAB_NODES") or "2"
    chosen = {field: value for field in CHOICES if (value := os.environ.get(f"FOREWARN_LAB_{field.upper()}"))}
    return Topology(int(size) if size.isdecimal() else 0, **chosen)


def current() -> Topology:
    """The topology of the running lab; without one, the topology that the environment asks for."""
    try:
        return Topology(**json.loads(FILE.read_text()))
    except FileNotFoundError:
        return from_environment()


def nodes() -> tuple[str, ...]:
    return current().nodes


def peers(node: str) -> list[str]:
    return [name for name in nodes() if name != node]


def node_ids() -> dict[str, int]:
    return {name: profile.INDEX[name] for name in nodes()}


def bmcs() -> tuple[str, ...]:
    return (*nodes(), "bmc-z")


def node_name(text: str) -> str:
    """Accepts `a` as well as `node-a`."""
    name = text if text.startswith("node-") else f"node-{text}"
    if name not in nodes():
        raise LabError(f"there is no node {text!r}; the nodes are {', '.join(nodes())}")
    return name


def level() -> str:
    """The transient attribute that holds a node's health level."""
    return "forewarn-level"


def mark() -> str:
    """The permanent attribute that flags a dangerous fault."""
    return "forewarn-mark"
