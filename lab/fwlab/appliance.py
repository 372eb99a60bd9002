"""Daemons in the switch's namespace that stand in for rack equipment. They run until the lab goes down."""

import subprocess
from pathlib import Path

from . import bmc, profile
from .shell import LabError, Recorded

DIRECTORY: Path = profile.RUN / "appliances"


def process(name: str) -> Recorded:
    return Recorded(DIRECTORY / f"{name}.pid")


def is_running(name: str) -> bool:
    return process(name).pid is not None


def start(name: str, argv: list[str], environment: dict[str, str]) -> None:
    if not Path(argv[0]).exists():
        raise LabError(f"{argv[0]} is not installed; run: lab/tools/install-packages tests")
    DIRECTORY.mkdir(exist_ok=True)
    with (DIRECTORY / f"{name}.log").open("ab") as log:
        child = subprocess.Popen(
            ["nsenter", f"--net=/run/netns/{profile.SWITCH}", *argv],
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
            env=bmc.environment() | environment,
            start_new_session=True,
        )
    process(name).save(child.pid)


def stop_all() -> None:
    for path in DIRECTORY.glob("*.pid"):
        process(path.stem).end()
