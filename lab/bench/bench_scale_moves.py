#!/usr/bin/python3 -B
"""Compares the time from the decision to evacuate until the service answers, on three nodes and on a pair."""

import argparse
import signal
import statistics
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from fwlab import health, lab, numbers
from fwlab.drill import Drill
from fwlab.shell import LabError, say
from fwlab.topology import Topology

TARGET: float = 1.2


def moves(build: Path, size: int, count: int) -> list[float]:
    """Milliseconds of each of `count` evacuations in a new lab."""
    with lab.temporary(build, Topology(size)):
        health.bring_about(True, 120)
        drill = Drill("moves", True)
        drill.client.start()
        times = [numbers.own_move(drill)[0] for _ in range(count)]
        drill.one_writer()
    say(f"{size} nodes: {', '.join(f'{value:.0f}' for value in times)} ms")
    return times


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, help="the directory of the programs")
    parser.add_argument("--moves", type=int, default=8, help="evacuations for each size")
    arguments = parser.parse_args()
    build, count = arguments.build.absolute(), arguments.moves
    if count < 2:
        parser.error("--moves must be at least 2")
    # The pair runs before and after, so that a drift of the machine's load cancels out.
    pair = moves(build, 2, count // 2)
    three = moves(build, 3, count)
    pair += moves(build, 2, count - count // 2)
    low, high = numbers.doubt(three, pair)
    say(f"median of {count}: three nodes {statistics.median(three):.0f} ms, pair {statistics.median(pair):.0f} ms")
    say(f"ratio: {numbers.ratio(three, pair):.2f} (target: at most {TARGET})")
    say(f"90 % of resamples: {low:.2f} to {high:.2f}")


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        main()
    except LabError as error:
        sys.exit(f"bench_scale_moves: {error}")
