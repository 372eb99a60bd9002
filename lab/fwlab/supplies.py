"""The two power supplies of a node. Each has input while its cord is plugged into an outlet that is on."""

import fcntl
from pathlib import Path

from . import bmc, network, profile
from . import node as nodes

NUMBERS: tuple[int, ...] = (1, 2)
# IPMI 2.0 tables 42-3 (sensor type 08h) and 42-2 (event type 0Bh).
PRESENT: int = 0x01
INPUT_LOST: int = 0x08
FULLY_REDUNDANT: int = 0x01
REDUNDANCY_LOST: int = 0x02


def interruptions(node: str, supply: int | str = "*") -> list[Path]:
    """One file for each reason why a supply has no input. node/outlet.sh reads them too."""
    return list(nodes.directory(node).glob(f"supply-{supply}.*"))


def with_input(node: str) -> list[int]:
    return [supply for supply in NUMBERS if not interruptions(node, supply)]


def switched_off(node: str) -> list[int]:
    return [supply for supply in NUMBERS if any(path.suffix == ".off" for path in interruptions(node, supply))]


def switch_outlet(node: str, supply: int, on: bool) -> None:
    change(node, [f"supply-{supply}.off"], interrupted=not on)


def set_plugs(node: str, plugged: bool, numbers: tuple[int, ...] = NUMBERS) -> None:
    change(node, [f"supply-{supply}.unplugged" for supply in numbers], interrupted=not plugged)


def restore(node: str) -> None:
    if found := interruptions(node):
        change(node, [path.name for path in found], interrupted=False)


def change(node: str, files: list[str], interrupted: bool) -> None:
    place: Path = nodes.directory(node)
    # The two strips are separate processes.
    with (place / "supplies.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        before = with_input(node)
        for name in files:
            if interrupted:
                (place / name).touch()
            else:
                (place / name).unlink(missing_ok=True)
        after = with_input(node)
        if after:
            update_sensors(node, after)
        if before and not after:
            lose_power(node)
        elif after and not before:
            start_bmc(node)


def update_sensors(node: str, working: list[int]) -> None:
    for supply in NUMBERS:
        bmc.set_sensor(node, f"PSU{supply} Status", PRESENT if supply in working else PRESENT | INPUT_LOST)
    bmc.set_sensor(node, "PSU Redundancy", FULLY_REDUNDANT if len(working) == len(NUMBERS) else REDUNDANCY_LOST)


def lose_power(node: str) -> None:
    """The BMC's address goes too: otherwise the switch would refuse connections, faster than a dead BMC times out."""
    network.in_switch(["ip", "address", "del", f"{profile.BMCS[node]}/24", "dev", "brm"])
    nodes.power(node, "crash")
    bmc.stop(node)
    nodes.power(node, "off")


def start_bmc(node: str) -> None:
    """The chassis stays off, as with the power-restore policy always-off."""
    network.in_switch(["ip", "address", "add", f"{profile.BMCS[node]}/24", "dev", "brm"])
    bmc.start(node)
