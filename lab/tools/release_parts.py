"""The parts of `make release-check`, in the order in which they run."""

import dataclasses
import re
from pathlib import Path

ROOT: Path = Path(__file__).resolve().parents[2]
BUILD: str = ".build/release"


@dataclasses.dataclass(frozen=True)
class Part:
    name: str
    command: str
    # Runs first, but only once for all parts that share it.
    preparation: str = ""
    # Only ends a part that hangs.
    limit_seconds: int = 6 * 3600


def target(name: str) -> Part:
    return Part(name, f"make {name}")


def with_programs(name: str, command: str) -> Part:
    return Part(name, command, "make test-packages build")


def with_packages(name: str, command: str) -> Part:
    return Part(name, command, "make deb")


def metal_groups() -> list[str]:
    """All but `release`, which belongs to test-upgrade."""
    names = re.findall(r"^def test_(\w+)", (ROOT / "lab/tests/metal/test_groups.py").read_text(), re.M)
    return [name.replace("_", "-") for name in names if name != "release"]


PARTS: list[Part] = [
    # `make test-full` includes the separate checks that are not named here.
    *map(target, ("test-full", "model", "simulate", "fuzz", "soak", "endurance", "drill", "chaos")),
    *map(target, ("test-kubernetes", "test-slurm")),
    with_programs("demo", f"lab/demo --fast --build {BUILD}"),
    with_programs("units", f"lab/checks/units-check.sh {BUILD}"),
    with_programs("kcs", f"lab/checks/kcs-check.sh {BUILD}/forewarn-probe"),
    with_programs("pcs", f"lab/checks/pcs_cluster.py {BUILD}"),
    with_programs("redfish-fencing", f"lab/checks/redfish_fencing.py {BUILD}"),
    *(with_packages(name, f"make --old-file=deb test-{name}") for name in ("rpm", "el9", "debian13", "upgrade")),
    *(with_packages(f"metal-{group}", f"lab/metal deb {group}") for group in metal_groups()),
    # Last, because it replaces the packages with those of `make release`.
    Part("deb", "make test-deb"),
]
