#!/usr/bin/python3
"""Compares `forewarn status` with `crm_mon -1` on a lab node. Starts a lab unless one is up."""

import argparse
import os
import statistics
import subprocess
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from fwlab import agent, lab
from fwlab import node as nodes

ROUNDS: int = 50
MEMORY_LIMIT: float = 30
COMMANDS: dict[str, list[str]] = {
    "forewarn status": ["forewarn", "--socket", agent.SOCKET, "status"],
    "crm_mon -1": ["crm_mon", "-1"],
}


def sample(argv: list[str]) -> tuple[float, float]:
    """Returns milliseconds and peak resident MB. The peak is at least this interpreter's size."""
    start = time.perf_counter()
    quiet = [(os.POSIX_SPAWN_OPEN, 1, os.devnull, os.O_WRONLY, 0)]
    _, status, usage = os.wait4(os.posix_spawnp(argv[0], argv, os.environ, file_actions=quiet), 0)
    if status:
        raise SystemExit(f"{argv[0]} exited with {os.waitstatus_to_exitcode(status)}")
    return (time.perf_counter() - start) * 1000, usage.ru_maxrss * 1024 / 1e6


def measure() -> int:
    rounds = [[sample(argv) for argv in COMMANDS.values()] for _ in range(ROUNDS)]
    times = [statistics.median(row[index][0] for row in rounds) for index in range(len(COMMANDS))]
    memory = max(row[0][1] for row in rounds)
    for name, median in zip(COMMANDS, times, strict=True):
        print(f"{name}: {median:.1f} ms (median of {ROUNDS})")
    print(f"ratio {times[0] / times[1]:.2f} (target 1); peak memory {memory:.1f} MB (target {MEMORY_LIMIT})")
    return int(times[0] > times[1] or memory >= MEMORY_LIMIT)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, nargs="?", default=Path(".build/release"))
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    if arguments.inside:
        return measure()
    own = not lab.STATE.exists()
    try:
        if own:
            lab.up(arguments.build.absolute())
            # While a new cluster still changes, each status reads all of it.
            time.sleep(20)
        return subprocess.call([*nodes.enter_argv("node-a"), sys.executable, Path(__file__).resolve(), "--inside"])
    finally:
        if own:
            lab.down()


if __name__ == "__main__":
    sys.exit(main())
