#!/usr/bin/python3
"""Seconds from a fault until the peer serves, in a pair with Corosync's default timeouts and the shipped forewarn.toml.

Plain setup, with and without measuring the BMCs, is compared with fence_ipmilan and priority-fencing-delay=15s.
A missed target does not change the exit code.
"""

import argparse
import contextlib
import json
import random
import statistics
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from fwlab import agent, bmc, cluster, crash_pairs, health, lab, profile, strips, supplies  # noqa: E402
from fwlab import node as nodes  # noqa: E402
from fwlab.drill import Drill  # noqa: E402
from fwlab.shell import LabError, say  # noqa: E402
from fwlab.topology import Topology  # noqa: E402
from tests.cluster import stock, test_partition, test_split  # noqa: E402

ACTIVE, STANDBY = profile.PAIR
# The node, what happens to it, and the target for the ratio.
FAULTS: dict[str, tuple[str, Callable[[str], None], float]] = {
    "crash": (ACTIVE, lambda node: nodes.power(node, "crash"), 0.45),
    "crash-after-a-move": (STANDBY, lambda node: nodes.power(node, "crash"), 0.75),
    "switched-off": (ACTIVE, lambda node: bmc.set_power(node, "off"), 0.4),
    "power-loss": (ACTIVE, lambda node: supplies.set_plugs(node, plugged=False), 0.85),
}


@contextlib.contextmanager
def pair(build: Path, quorum: str = "nodes") -> Iterator[Drill]:
    drill: Drill = Drill("recovery", True)
    try:
        lab.up(build, quiet=True, shape=Topology(settings="shipped", quorum=quorum))
        drill.client.start()
        yield drill
        drill.one_writer()
    finally:
        drill.client.stop()
        lab.down()


def serve_on(drill: Drill, node: str) -> None:
    health.bring_about(True, 180)
    test_partition.bring_service_to(node)
    drill.until("the hints to be current", lambda: test_split.hints_are_current(node), 30, 0.5)


def outage(drill: Drill, name: str) -> float:
    node, fault, _ = FAULTS[name]
    serve_on(drill, node)
    # A fault comes at any point between two heartbeats.
    time.sleep(random.uniform(0, 15))
    drill.inject(f"{name}: {node}")
    fault(node)
    seconds: float = (drill.served_by(profile.other(node), 180) - drill.t0) / 1e9
    drill.mark("service answering")
    return seconds


def add_outlets(drill: Drill) -> None:
    serve_on(drill, ACTIVE)
    strips.start()
    stock.succeed(drill, ACTIVE, "setup", "--apply", *strips.setup_arguments())


def use_stock_agent() -> None:
    """Replaces the BMCs' devices and keeps the fencing levels."""
    crash_pairs.swap_devices("fence_ipmilan")
    crash_pairs.priority_delay("15s")
    cluster.wait_settled()


def set_token(milliseconds: int) -> None:
    """As the manual's tuning, which needs no restart."""
    lines = f"token: {milliseconds}\n" + "".join(
        f"interface {{\nlinknumber: {link}\nknet_ping_interval: {milliseconds // 4}\n"
        f"knet_ping_timeout: {milliseconds // 2}\n}}\n"
        for link in (0, 1)
    )
    for node in profile.PAIR:
        path = nodes.directory(node) / "disk/etc-corosync/corosync.conf"
        path.write_text(path.read_text().replace("totem {\n", "totem {\n" + lines))
    nodes.enter(ACTIVE, ["corosync-cfgtool", "-R"])


def measure(build: Path, names: list[str], runs: int, kind: str, token: int | None) -> dict[str, float]:
    medians: dict[str, float] = {}
    is_stock, quorum = kind == "stock", "device" if kind == "quorum-device" else "nodes"
    with pair(build, quorum) as drill:
        serve_on(drill, ACTIVE)
        stock.succeed(drill, ACTIVE, "setup", "--apply")
        if token:
            set_token(token)
        for node in profile.PAIR if kind == "measured" else ():
            test_split.measure(drill, node)
        if not is_stock:
            results = json.loads(agent.command(ACTIVE, "doctor", "-o", "json").stdout)["results"]
            say("\n".join(f"doctor: {each['message']}" for each in results if each["check"] == "outage"))
        for index, name in enumerate(names):
            if name == "power-loss":
                add_outlets(drill)
            if is_stock and (index == 0 or name == "power-loss"):
                use_stock_agent()
            medians[name] = statistics.median(outage(drill, name) for _ in range(runs))
    return medians


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=Path)
    parser.add_argument("--only", nargs="+", choices=[*FAULTS, "quorum-device"], default=[*FAULTS, "quorum-device"])
    parser.add_argument("--runs", type=int, choices=range(1, 21), default=3, metavar="N", help="for each median")
    parser.add_argument("--token", type=int, metavar="MS", help="Corosync's token timeout, instead of its default")
    arguments = parser.parse_args()
    build: Path = arguments.build.absolute()
    names: list[str] = [name for name in FAULTS if name in arguments.only]
    lines: list[str] = []
    if names:
        kinds = ("measured", "unmeasured", "stock")
        ours, slow, theirs = (measure(build, names, arguments.runs, kind, arguments.token) for kind in kinds)
        for name in names:
            ratio, target = ours[name] / theirs[name], FAULTS[name][2]
            verdict: str = f"target {target} {'met' if ratio <= target else 'MISSED'}"
            lines.append(f"{name}: {ratio:.2f} ({ours[name]:.1f} and {theirs[name]:.1f} s); {verdict}")
            lines.append(f"  unmeasured: {slow[name] / theirs[name]:.2f} ({slow[name]:.1f} s)")
    if "quorum-device" in arguments.only:
        seconds: float = measure(build, ["crash"], arguments.runs, "quorum-device", arguments.token)["crash"]
        lines.append(f"crash with a quorum device: {seconds:.1f} s")
    say("\n".join(lines))


if __name__ == "__main__":
    try:
        main()
    except LabError as error:
        sys.exit(f"recovery: {error}")
