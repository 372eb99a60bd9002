#!/usr/bin/python3
"""Runs every BMC profile through the real probe and daemon: healthy at first, then with four faults.

Needs root for port 623 and uses loopback only. Fails on wrong behaviour; the latency ratio is only printed.
"""

import argparse
import contextlib
import os
import statistics
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from apply_profile import set_value
from profile_server import CheckError, Server, Status
from profiles import MEMORY, PROFILES, Profile, Sensor

# Seconds after a poll at which events are logged: spread evenly over the five seconds between two polls of the SEL.
PHASES: tuple[float, ...] = (0.5, 1.5, 2.5, 3.5, 4.5)


def stay_healthy(server: Server, seconds: float) -> str:
    end = time.monotonic() + seconds
    status = server.wait("nothing", lambda status: status.health in ("red", "unknown") or time.monotonic() > end)
    if status.health in ("red", "unknown"):
        raise CheckError(f"a healthy server is {status.health}: {status.faults}")
    return status.health


def memory_latency(server: Server, module: Sensor, delay: float) -> float:
    """From the SEL entry to the confirmed finding."""
    time.sleep(delay)
    server.log_memory_error(module)
    start = time.monotonic()
    server.wait(f"the memory error on {module.name}", lambda status: status.rule(module), 0.1)
    return time.monotonic() - start


def inject_faults(server: Server, profile: Profile) -> tuple[list[str], float]:
    """Returns the rule that found each fault, and the mean latency of the SEL events."""
    modules = [sensor for sensor in profile.sensors if sensor.kind == MEMORY][-len(PHASES) - 1 :]
    broken = {kind: profile.sensor(name) for kind, (name, _) in profile.faults.items()} | {"memory": modules[0]}
    before = server.status()
    if any(map(before.rule, [*broken.values(), *modules])):
        raise CheckError(f"a fault was found before it was injected: {before.faults}")
    for kind, (_, value) in profile.faults.items():
        set_value(server.directory, broken[kind], value)
    # The first event only finds the moment of a poll.
    latencies = [memory_latency(server, module, delay) for module, delay in zip(modules, (0, *PHASES), strict=True)]
    status: Status = server.wait("all faults", lambda status: all(map(status.rule, broken.values())))
    if status.health != "red":
        raise CheckError(f"a server with four faults is {status.health}")
    return [f"{kind}: {status.rule(sensor)}" for kind, sensor in broken.items()], statistics.mean(latencies[1:])


def check(name: str, binaries: Path, healthy_seconds: float) -> float | None:
    """Returns the SEL latency, or None after a failure."""
    profile = PROFILES[name]
    with tempfile.TemporaryDirectory(prefix="forewarn-profile-") as directory, contextlib.ExitStack() as cleanup:
        server = Server(Path(directory), f"127.{240 + list(PROFILES).index(name)}.{os.getpid() % 256}", cleanup)
        try:
            server.start(binaries, profile)
            health = stay_healthy(server, healthy_seconds)
            found, latency = inject_faults(server, profile)
        except CheckError as error:
            print(f"FAILED {name}: {error}\n{(server.directory / 'log').read_text()[-2000:]}", flush=True)
            return None
    print(f"ok {name}: {len(profile.sensors)} sensors, {health} when healthy; {', '.join(found)}", flush=True)
    return latency


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binaries", type=Path, help="the directory with forewarnd and forewarn-probe")
    parser.add_argument("--healthy-seconds", type=float, default=12, help="how long to watch the healthy servers")
    arguments = parser.parse_args()
    binaries: Path = arguments.binaries.absolute()
    if os.geteuid() != 0:
        parser.error("run this as root: the simulated BMCs listen on port 623")
    if not all((binaries / program).exists() for program in ("forewarnd", "forewarn-probe")):
        parser.error(f"{binaries} lacks forewarnd or forewarn-probe: build them first")
    with ThreadPoolExecutor(len(PROFILES)) as pool:
        runs = {name: pool.submit(check, name, binaries, arguments.healthy_seconds) for name in PROFILES}
    slow, small = runs["slow"].result(), runs["lenovo"].result()
    if slow and small:
        print(f"SEL event to confirmed finding: slow {slow:.1f} s, small (lenovo) {small:.1f} s")
        print(f"SEL latency ratio: {slow / small:.2f} (target: at most 2)")
    return int(any(run.result() is None for run in runs.values()))


if __name__ == "__main__":
    sys.exit(main())
