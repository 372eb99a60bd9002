#!/usr/bin/python3 -B
"""Compares Forewarn's idle CPU and memory per node on five nodes and on a pair, at the shipped schedules.

CPU includes the commands that the services run, and the fence agent's monitor operations.
"""

import argparse
import signal
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from fwlab import footprint, health, lab, numbers
from fwlab.shell import LabError, say
from fwlab.topology import Topology

TARGET: float = 1.5
SETTLE_SECONDS: int = 20


def cpu_seconds(services: list[int], fencers: list[int]) -> float:
    own = sum(sum(footprint.sample(pid)[:2]) for pid in services)
    return float(own + sum(footprint.sample(pid)[1] for pid in fencers))


def idle(build: Path, size: int, seconds: int) -> tuple[float, float]:
    """The mean over the nodes: percent of a core, and megabytes of PSS."""
    shape = Topology(size)
    with lab.temporary(build, shape, schedules="shipped"):
        health.bring_about(True, 180)
        time.sleep(SETTLE_SECONDS)
        services = [pid for node in shape.nodes for pid in footprint.ours(node)]
        fencers = [footprint.fence_agents(node)[0] for node in shape.nodes]
        before = cpu_seconds(services, fencers)
        time.sleep(seconds)
        percent = (cpu_seconds(services, fencers) - before) / seconds / size * 100
        megabytes = sum(map(numbers.proportional_set, services)) / size
        if complaint := health.complaint():
            raise LabError(f"the cluster was not idle: {complaint}")
    say(f"{size} nodes, {seconds} s: {percent:.3f} % of a core and {megabytes:.1f} MB PSS per node")
    return percent, megabytes


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, help="the directory of the programs")
    parser.add_argument("--seconds", type=int, default=60, help="for each size; 300 includes the five-minute tasks")
    arguments = parser.parse_args()
    if arguments.seconds < 1:
        parser.error("--seconds must be at least 1")
    pair, five = (idle(arguments.build.absolute(), size, arguments.seconds) for size in (2, 5))
    for label, small, large in zip(("CPU", "PSS"), pair, five, strict=True):
        say(f"{label} ratio: {large / small:.2f} (target: at most {TARGET})")


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        main()
    except LabError as error:
        sys.exit(f"bench_scale_idle: {error}")
