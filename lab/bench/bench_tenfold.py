#!/usr/bin/python3 -B
"""bench_tenfold.py BUILD: CPU time for ten times the sensors and drives, in the daemon and in each command.

Needs root. bench_doctor.py does the same for guests, and bench-assess.sh for log lines.
"""

import contextlib
import json
import os
import signal
import socket
import sqlite3
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any

from bench_history import reading, start

TARGET: int = 12
REPORTS: int = 100
COMMANDS: tuple[str, ...] = ("status", "check", "sensors", "inventory", "events", "explain", "report", "doctor")


def cpu(pid: int) -> float:
    return time.clock_gettime(~pid << 3 | 2)


def run(*command: str | Path) -> float:
    process = subprocess.Popen(command, stdout=subprocess.DEVNULL)
    _, status, usage = os.wait4(process.pid, 0)
    if os.waitstatus_to_exitcode(status) not in range(4):
        sys.exit(f"{command} has failed")
    return usage.ru_utime + usage.ru_stime


def report(server: Path, count: int) -> None:
    """Every twentieth temperature is beyond its warning limit."""
    readings: list[dict[str, Any]] = [reading(index) for index in range(count)]
    for warm in readings[19::20]:
        warm["measurement"]["quantities"][0]["value"] = 85
    with socket.socket(socket.AF_UNIX) as daemon:
        daemon.connect(str(server / "probe.sock"))
        for _ in range(REPORTS):
            now = time.clock_gettime_ns(time.CLOCK_BOOTTIME)
            line = {"schema": "forewarn.probe/1", "probe": "x-bench", "source": "", "sequence": now, "observedAt": now}
            line |= {"wallTime": time.time(), "durationMilliseconds": 1, "outcome": {"status": "complete"}}
            daemon.sendall(json.dumps(line | {"readings": readings}).encode() + b"\n")
            time.sleep(0.2)


def fill(history: Path) -> None:
    """Repeats each series' only sample through the ring of the last day."""
    with contextlib.closing(sqlite3.connect(history)) as database, database:
        database.execute(
            """WITH RECURSIVE back(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM back WHERE n < 1400)
            INSERT OR IGNORE INTO sample
            SELECT step, (slot + 1500 - n) % 1500, series, time - n * step, min, max, sum, count
            FROM back, sample WHERE step = 60"""
        )


def measure(build: Path, server: Path, count: int) -> dict[str, float]:
    with contextlib.ExitStack() as cleanup:
        daemon = start(build / "forewarnd", server, server, cleanup)
        time.sleep(1)
        before = cpu(daemon)
        report(server, count)
        seconds: dict[str, float] = {"the daemon, for each report": (cpu(daemon) - before) / REPORTS}
        for name in COMMANDS:
            words: list[str | Path] = ["--config", server / "forewarn.toml"] if name == "doctor" else []
            before = cpu(daemon)
            own = [run(build / "forewarn", "--socket", server / "api.sock", name, *words) for _ in range(5)]
            seconds[name] = statistics.median(own) + (cpu(daemon) - before) / len(own)
        monitor = start(build / "forewarn-monitor", server, server / "monitor", cleanup)
        time.sleep(3)
        os.kill(monitor, signal.SIGTERM)
        time.sleep(2)
    history = server / "monitor/history.sqlite"
    fill(history)
    for name, part in (("history", []), ("history of all temperatures", ["temperature"])):
        times = [run(build / "forewarn", "history", *part, "--file", history) for _ in range(3)]
        seconds[name] = statistics.median(times)
    return seconds


def main(build: Path) -> None:
    with tempfile.TemporaryDirectory(dir="/var/tmp") as directory:
        small, large = (measure(build, Path(directory, str(count)), count) for count in (108, 1080))
    for name, little in small.items():
        times = f"{large[name] * 1000:.1f} and {little * 1000:.1f} ms"
        print(f"{name}: {large[name] / little:.1f} times ({times}; target {TARGET})")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(Path(sys.argv[1]).absolute())
