"""Facts from this machine's kernel and the simulated hardware. Only `is_wanted` runs a program."""

import contextlib
import os
import re
import socket
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from .. import bmc, cluster, profile, topology
from .. import node as nodes
from ..workloads.writer import enter_switch

# By the raw value. The limits are the non-critical thresholds of bmc/generate.py, and the bits those of a failed
# supply and a lost input (IPMI 2.0 table 42-3).
FAULTS: dict[str, Callable[[int], bool]] = {
    "CPU Temp": lambda raw: raw > 80,
    "Inlet Temp": lambda raw: raw > 38,
    "DIMM Temp": lambda raw: raw > 75,
    "FAN 1": lambda raw: raw < 10,
    "FAN 2": lambda raw: raw < 10,
    "PSU1": lambda raw: bool(raw & 0x0A),
    "PSU2": lambda raw: bool(raw & 0x0A),
}


def powered() -> list[str]:
    """The nodes that execute. A crashed node does not, whatever its BMC says."""
    return [node for node in topology.nodes() if nodes.running(node)]


def process_directory(node: str) -> Path:
    """That of the node's init. Reading below it raises OSError once the node is off."""
    return Path(f"/proc/{nodes.init(node).pid}")


def has_run_since(node: str, moment: int) -> bool:
    try:
        ticks = int((process_directory(node) / "stat").read_text().rpartition(")")[2].split()[19])
    except OSError:
        return False
    return ticks * 10**9 // os.sysconf("SC_CLK_TCK") < moment


def off_since(node: str) -> float | None:
    """Wall time, and never too early: a crash and a power-off each change the node's directory."""
    return None if nodes.running(node) else float(nodes.directory(node).stat().st_mtime)


def faulty_since(node: str, sensor: str) -> float | None:
    """The wall time at which the sensor got its present value, if that is a fault."""
    number = next(number for name, (number, _) in bmc.SENSORS.items() if name.startswith(sensor))
    path: Path = bmc.directory(node) / "sensors" / f"{number:02d}.val"
    return path.stat().st_mtime if FAULTS[sensor](int(path.read_text(), 0)) else None


def addresses(node: str) -> set[str]:
    """The service addresses on a node. The lab numbers them from 100, and the nodes' own from 1."""
    try:
        table = (process_directory(node) / "net/fib_trie").read_text()
    except OSError:
        return set()
    return set(re.findall(r"(10\.6\d\.0\.1\d\d)\n\s+/32 host LOCAL", table))


def holders(address: str) -> list[str]:
    return [node for node in powered() if address in addresses(node)]


def guests(node: str) -> set[str]:
    """By their QEMU processes, which outlive libvirt."""
    found: set[str] = set()
    with contextlib.suppress(OSError):
        for pid in nodes.processes(node, "qemu-system-x86_64"):
            with contextlib.suppress(OSError):
                found.update(re.findall(r"\0-name\0guest=([^,\0]+)", Path(f"/proc/{pid}/cmdline").read_text()))
    return found


def service_answers() -> bool:
    """The lab's own service, asked from the clients' network."""

    def ask() -> bool:
        try:
            with socket.create_connection((profile.VIP, profile.PORT), timeout=0.3) as link:
                return bool(link.recv(64))
        except OSError:
            return False

    with ThreadPoolExecutor(1, initializer=enter_switch) as pool:
        return pool.submit(ask).result()


def file(node: str, path: str) -> Path:
    """As the node sees it, with its own mounts."""
    return process_directory(node) / "root" / path.lstrip("/")


def is_wanted(resource: str) -> bool:
    """The operator has configured the resource, and has not disabled it."""
    found = cluster.query(f"/cib/configuration/resources/*[@id='{resource}']")
    roles = [] if found is None else found.iterfind(".//nvpair[@name='target-role']")
    return found is not None and all(role.get("value", "").lower() != "stopped" for role in roles)
