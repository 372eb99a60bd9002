"""Provides a healthy lab of the wanted topology, and reuses it from one drill to the next."""

from pathlib import Path

from . import health, lab, topology
from .shell import LabError
from .topology import Topology


class Controller:
    def __init__(self, build: Path) -> None:
        # A lab that was already up keeps its programs and topology, and is left up.
        self.is_borrowed: bool = lab.STATE.exists()
        state = lab.remembered() if self.is_borrowed else {}
        self.build: Path = Path(state.get("build", build))
        self.fence: str = state.get("fence", "fence_forewarn")
        self.has_product: bool = not state.get("stock")
        self.default: Topology = topology.current()
        self.is_usable: bool = self.is_borrowed
        self.is_healthy: bool = False

    def provide(self, shape: Topology) -> None:
        """The caller may then break the lab; `heal` verifies it again."""
        if self.is_borrowed and shape != self.default:
            raise LabError(f"this drill needs {shape}, but the running lab has {self.default}; run: lab/lab down")
        if not self.is_usable or shape != topology.current():
            self.rebuild(shape)
        if not self.is_healthy:
            self.heal()
        self.is_healthy = False

    def rebuild(self, shape: Topology) -> None:
        self.remove()
        lab.up(self.build, self.fence, not self.has_product, shape=shape)
        self.is_usable = True

    def heal(self) -> None:
        """A lab that cannot be healed is replaced before the next drill."""
        self.discard()
        shape = topology.current()
        health.bring_about(self.has_product, (25 if shape.settings == "lab" else 75) * shape.size)
        self.is_usable = self.is_healthy = True

    def discard(self) -> None:
        self.is_usable = self.is_healthy = False

    def remove(self) -> None:
        self.discard()
        lab.down()
