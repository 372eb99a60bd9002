#!/usr/bin/python3 -B
"""bench_history.py BUILD: bytes that the monitor writes; `history` at scale; memory.

Two monitors record daemons of different sizes for 15 minutes, which is one cycle of their writes. Needs root.
"""

import contextlib
import json
import random
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any

WARM_UP: int = 90
SECONDS: int = 900
CONFIGURATION: str = """[node]
standalone = true
[bmc]
required = false
[access]
admin_group = "root"
[paths]
state_directory = "{server}"
probe_socket = "{server}/probe.sock"
api_socket = "{server}/api.sock"
[monitor]
listen = ""
state_directory = "{state}"
[[channel]]
type = "hook"
command = "/usr/bin/true"
"""


def start(program: Path, server: Path, state: Path, cleanup: contextlib.ExitStack) -> int:
    state.mkdir()
    (state / "forewarn.toml").write_text(CONFIGURATION.format(server=server, state=state))
    process = subprocess.Popen([program, "--config", state / "forewarn.toml"], stderr=subprocess.DEVNULL)
    cleanup.callback(process.wait)
    cleanup.callback(process.kill)
    return process.pid


def reading(index: int) -> dict[str, Any]:
    """Of 108 components, eight are drives with nine readings each."""
    temperature = {"name": "input", "value": random.randint(39, 41), "unit": "celsius", "kind": "gauge"}
    temperature["limits"] = {"upperWarning": 80, "upperCritical": 90}
    counters = [{"name": f"counter-{n}", "value": 1000 * n, "unit": "count", "kind": "counter"} for n in range(9)]
    kind, quantities = ("drive", counters) if index % 108 < 8 else ("temperature", [temperature])
    component = {"kind": kind, "id": f"part-{index}", "name": f"Part {index:04}"}
    rest: dict[str, Any] = {"condition": "answered", "identity": {}, "states": [], "notes": []}
    return {"kind": "measurement", "measurement": {"component": component, "quantities": quantities} | rest}


def report(servers: dict[int, Path], seconds: int) -> None:
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        time.sleep(10)
        for count, server in servers.items():
            now = time.clock_gettime_ns(time.CLOCK_BOOTTIME)
            line = {"schema": "forewarn.probe/1", "probe": "x-bench", "source": "", "sequence": now, "observedAt": now}
            line |= {"wallTime": time.time(), "durationMilliseconds": 1, "outcome": {"status": "complete"}}
            with socket.socket(socket.AF_UNIX) as daemon:
                daemon.connect(str(server / "probe.sock"))
                daemon.sendall(json.dumps(line | {"readings": [reading(n) for n in range(count)]}).encode() + b"\n")


def figure(pid: int, file: str, name: str) -> int:
    words = Path(f"/proc/{pid}/{file}").read_text().split()
    return int(words[words.index(name) + 1])


def main(build: Path) -> None:
    with tempfile.TemporaryDirectory(dir="/var/tmp") as directory, contextlib.ExitStack() as cleanup:
        servers = {count: Path(directory, str(count)) for count in (108, 1080)}
        monitors: dict[str, int] = {}
        for count, server in servers.items():
            start(build / "forewarnd", server, server, cleanup)
            monitors[f"{count} components"] = start(build / "forewarn-monitor", server, server / "new", cleanup)
        report(servers, WARM_UP)
        before = {name: figure(pid, "io", "write_bytes:") for name, pid in monitors.items()}
        report(servers, SECONDS)
        daily = {
            name: (figure(pid, "io", "write_bytes:") - before[name]) * 86400 / SECONDS / 1e6
            for name, pid in monitors.items()
        }
        for name, pid in monitors.items():
            # The two monitors share their program's pages, so PSS would flatter them.
            print(f"{name}: {daily[name]:.0f} MB a day, {figure(pid, 'smaps_rollup', 'Rss:') / 1000:.1f} MB resident")
        times: dict[int, list[float]] = {count: [] for count in servers}
        for count in list(servers) * 30:
            began = time.perf_counter()
            subprocess.check_output(
                [build / "forewarn", "history", "Part 0050", "--file", servers[count] / "new/history.sqlite"]
            )
            times[count].append((time.perf_counter() - began) * 1000)
        small, large = map(statistics.median, times.values())
        print(
            f"history of one component: ratio {large / small:.2f} ({large:.1f} and {small:.1f} ms; target: at most 2)"
        )


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(Path(sys.argv[1]).absolute())
