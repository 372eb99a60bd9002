#!/usr/bin/python3 -B
"""bench_second_fault.py BUILD [ROUNDS]: the outage after a dead service link at the shipped settings, as the first
fault and right after a move."""

import pathlib
import statistics
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from fwlab import agent, cluster, health, lab, network, profile  # noqa: E402
from fwlab.drill import Drill  # noqa: E402
from fwlab.shell import say  # noqa: E402
from fwlab.topology import Topology  # noqa: E402

TARGET: float = 1.2


def outage(drill: Drill) -> float:
    """Cuts and restores the link of the active node. Returns the seconds until its peer answers."""
    drill.until("both links to count as working", cluster.links_work, 120, 1)
    source: str = drill.active()
    drill.inject(f"eth0 of {source} loses its carrier")
    network.set_service_links((source,), "down")
    seconds: float = (drill.served_by(profile.other(source), 60) - drill.t0) / 1e9
    network.set_service_links((source,), "up")
    drill.until("the repair", lambda: source in agent.status(drill.active()).raw.get("recovering", []), 120, 1)
    return seconds


def main(build: pathlib.Path, rounds: int) -> None:
    drill = Drill("second-fault", True)
    first: list[float] = []
    second: list[float] = []
    with lab.temporary(build, Topology(settings="shipped")):
        cluster.prefer_ring(1)
        drill.client.start()
        for _ in range(rounds):
            health.forget()
            health.bring_about(True, 150)
            first.append(outage(drill))
            second.append(outage(drill))
        drill.client.stop()
    ratio: float = statistics.median(second) / statistics.median(first)
    for name, times in (("first fault", first), ("after a move", second)):
        say(f"{name}: {', '.join(f'{time:.1f}' for time in times)} s")
    say(f"ratio of the medians: {ratio:.2f} (target {TARGET}){'' if ratio <= TARGET else ' MISSED'}")


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    main(pathlib.Path(sys.argv[1]).absolute(), int(sys.argv[2]) if len(sys.argv) == 3 else 3)
