"""The parts of `make release-check`, in the order in which they run."""

import dataclasses
import re
from pathlib import Path

ROOT: Path = Path(__file__).resolve().parents[2]
BUILD: str = ".build/release"
PREVIOUS_RELEASE: str = "0.5.0"
DRILL_SHARES: int = 4
WORKLOADS: tuple[str, ...] = ("pgsql", "paf", "mariadb", "galera", "redis", "guest")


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


def mixed_pair(version: str) -> str:
    fetch = f"lab/tools/released-packages deb/released {version}"
    return f"{fetch} && lab/checks/mixed_pair.py deb/released/{version}/bin .build/installed"


def rolling_upgrade(version: str) -> str:
    fetch = f"lab/tools/released-packages deb/released {version}"
    return f"{fetch} && lab/checks/rolling_upgrade.py deb/released/{version} .build/installed"


def metal(group: str) -> str:
    fetch = "lab/tools/released-packages deb/released && " if group == "release" else ""
    return f"{fetch}lab/metal deb {group}"


def metal_groups() -> list[str]:
    names = re.findall(r"^def test_(\w+)", (ROOT / "lab/tests/metal/test_groups.py").read_text(), re.M)
    return [name.replace("_", "-") for name in names]


PARTS: list[Part] = [
    # The later parts share this build.
    target("build"),
    # `make test-full` includes the separate checks that are not named here.
    *map(target, ("test-full", "model", "simulate", "soak", "chaos", "drill-numbers")),
    Part("fuzz-formats", "lab/fuzz 60 'format-.*'", "make packages"),
    Part("fuzz-others", "lab/fuzz 60 '(?!format-).*'", "make packages"),
    *(Part(f"drill-{number}", f"make drill SHARE={number}/{DRILL_SHARES}") for number in range(1, DRILL_SHARES + 1)),
    *(with_programs(f"history-{name}", f"lab/lab drill history:{name}:1 --build {BUILD}") for name in WORKLOADS),
    with_programs("endurance", "lab/checks/fence-endurance --cycles 1000"),
    with_programs("endurance-lossy", "lab/checks/fence-endurance --cycles 1000 --loss 20 --lanes 24"),
    Part("readme", "lab/checks/readme-check"),
    *(Part(name, f"make {name} CONFIG=release") for name in ("test-kubernetes", "test-kubelet", "test-slurm")),
    with_programs("demo", f"lab/demo --fast --build {BUILD}"),
    with_programs("units", f"lab/checks/units-check.sh {BUILD}"),
    with_programs("kcs", f"lab/checks/kcs-check.sh {BUILD}/forewarn-probe"),
    with_programs("pcs", f"lab/checks/pcs_cluster.py {BUILD}"),
    with_programs("redfish-fencing", f"lab/checks/redfish_fencing.py {BUILD}"),
    *(with_packages(name, f"make --old-file=deb test-{name}") for name in ("rpm", "el9", "debian13", "unstable")),
    # These and metal-release are `make test-upgrade`.
    with_packages(f"mixed-{PREVIOUS_RELEASE}", mixed_pair(PREVIOUS_RELEASE)),
    with_packages(f"rolling-{PREVIOUS_RELEASE}", rolling_upgrade(PREVIOUS_RELEASE)),
    *(with_packages(f"metal-{group}", metal(group)) for group in metal_groups()),
    # `make test-deb`. It comes last, because it replaces the packages with those of `make release`.
    Part("deb", "lab/tools/deb-check deb tests", "make release"),
    Part("deb-again", "lab/tools/deb-check deb again", "make release"),
]
