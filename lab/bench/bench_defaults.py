#!/usr/bin/python3
"""bench_defaults.py BUILD: the time from a fault to the service on the peer, at the shipped polling intervals.

Each fault gets a new lab, because the shipped move interval allows no second move.
"""

import pathlib
import random
import sys
import time
from collections.abc import Callable

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from fwlab import bmc, health, lab, profile  # noqa: E402
from fwlab.drill import Drill  # noqa: E402
from fwlab.shell import say  # noqa: E402

RUNS: int = 3
FAULTS: dict[str, Callable[[str], None]] = {
    "critical temperature": lambda node: bmc.set_sensor(node, "CPU Temp", 93),
    "uncorrectable memory error": lambda node: bmc.add_sel(node, bmc.UNCORRECTABLE_MEMORY),
}


def once(build: pathlib.Path, fault: str) -> float:
    drill = Drill("defaults", True)
    lab.up(build, quiet=True, schedules="shipped")
    try:
        health.bring_about(True, 180)
        drill.client.start()
        # A fault comes at any point of the polling period.
        time.sleep(random.uniform(0, 10))
        source = drill.active()
        drill.inject(f"{fault} on {source}")
        FAULTS[fault](source)
        return float(drill.served_by(profile.other(source), 180) - drill.t0) / 1e9
    finally:
        drill.client.stop()
        lab.down()


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    for name in FAULTS:
        seconds = sorted(round(once(pathlib.Path(sys.argv[1]).absolute(), name), 1) for _ in range(RUNS))
        say(f"{name} to the service on the peer: {seconds} s")
