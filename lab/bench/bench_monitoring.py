#!/usr/bin/python3 -B
"""bench_monitoring.py BUILD: scrape time, history plots, idle connections and memory, as paired runs in a fresh lab."""

import contextlib
import json
import pathlib
import select
import sqlite3
import statistics
import subprocess
import sys
import threading
import time
from collections.abc import Iterator

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from fwlab import agent, bmc, health, lab, monitor, numbers, profile, tunnel
from fwlab import node as nodes
from fwlab.shell import LabError, Recorded, boottime, run, say, wait_for

NODE: str = "node-a"
ROUNDS: int = 15
EXPORTER_PORT: int = 9290
# Step and slots of each ring in the history file.
RINGS: dict[int, int] = {60: 1500, 3600: 840, 43200: 740}


def compare(title: str, milliseconds: dict[str, list[float]], target: str) -> None:
    first, second = map(statistics.median, milliseconds.values())
    say(f"{title}: ratio {first / second:.3f} (target: {target})")
    for name, values in milliseconds.items():
        say(f"  {name}: median {statistics.median(values):.1f} ms ({min(values):.1f}-{max(values):.1f})")


def bmc_packets() -> int:
    """UDP datagrams delivered in the switch's namespace, where only the BMCs listen."""
    lines = pathlib.Path(f"/proc/{bmc.process(NODE).pid}/net/snmp").read_text().splitlines()
    return int([line for line in lines if line.startswith("Udp:")][1].split()[1])


def scrapes() -> None:
    module = {
        "user": profile.PROBE_USER,
        "pass": profile.PROBE_PASSWORD,
        "driver": "LAN_2_0",
        "privilege": "user",
        "workaround_flags": ["opensesspriv"],
        "collectors": ["ipmi"],
        "custom_args": {"ipmi": [f"--sdr-cache-directory={profile.RUN}"]},
    }
    configuration = profile.RUN / "exporter.yml"
    configuration.write_text(json.dumps({"modules": {"default": module}}))
    argv = ["nsenter", f"--net=/run/netns/{profile.netns(NODE)}", "prometheus-ipmi-exporter", "--log.level=error"]
    argv += [f"--config.file={configuration}", f"--web.listen-address=127.0.0.1:{EXPORTER_PORT}"]
    exporter = Recorded(profile.RUN / "client/exporter.pid")
    exporter.save(subprocess.Popen(argv).pid)
    theirs = f"/ipmi?target={profile.BMCS[NODE]}"
    wait_for("the exporter", lambda: "CPU Temp" in tunnel.get(NODE, theirs, EXPORTER_PORT), 30)
    targets = {"forewarn": (tunnel.PAGE_PORT, "/metrics"), "prometheus-ipmi-exporter": (EXPORTER_PORT, theirs)}
    times: dict[str, list[float]] = {name: [] for name in targets}
    packets: dict[str, list[int]] = {name: [] for name in targets}
    for _ in range(ROUNDS):
        for name, (port, path) in targets.items():
            time.sleep(0.6)  # A round outlasts the monitor's cache, so that every scrape reaches the daemon.
            connection, before, began = tunnel.connect(NODE, port), bmc_packets(), boottime()
            if "CPU Temp" not in tunnel.request(connection, path):
                raise LabError(f"{name} exported no sensor")
            times[name].append((boottime() - began) / 1e6)
            packets[name].append(bmc_packets() - before)
    exporter.end()
    compare("scrape", times, "at most 0.1")
    for name, counts in packets.items():
        say(f"  {name}: median {statistics.median(counts)} packets to the BMCs during a scrape")


def plots(build: pathlib.Path) -> None:
    """Fills every slot of 300 series in a copy of the monitor's file."""
    path, now = profile.RUN / "year.sqlite", int(time.time())
    with contextlib.closing(sqlite3.connect(path)) as year:
        with contextlib.closing(sqlite3.connect(monitor.state_directory(NODE) / "history.sqlite")) as real:
            real.backup(year)
        year.executescript("DELETE FROM series; DELETE FROM sample")
        for index in range(300):
            series = dict(probe="bmc", kind="fan", id=str(index), quantity="input", component=f"F{index}", unit="rpm")
            row = (index, f"bmc/fan/{index}/input", json.dumps(series), now)
            year.execute("INSERT INTO series VALUES (?, ?, ?, ?)", row)
        for step, slots in RINGS.items():
            year.executemany(
                "INSERT INTO sample SELECT ?, ?, id, ?, 0.5, 1.5 + abs(random() % 90), 6.5, 6 FROM series ORDER BY id",
                [(step, n % slots, n * step) for n in range(now // step - slots + 1, now // step + 1)],
            )
        year.commit()
    times: dict[str, list[float]] = {"1y": [], "1d": []}
    for _ in range(ROUNDS):
        for since, values in times.items():
            began = boottime()
            if "█" * 50 not in run([build / "forewarn", "history", "F150", "--file", path, "--since", since]).stdout:
                raise LabError(f"the plot of {since} has gaps")
            values.append((boottime() - began) / 1e6)
    compare(f"plot of one of 300 components ({path.stat().st_size / 1e6:.0f} MB)", times, "at most 2")


@contextlib.contextmanager
def idle_clients(count: int) -> Iterator[None]:
    """Clients that send nothing. The server drops those above its limit; they reconnect every second."""
    connections = [tunnel.connect(NODE) for _ in range(count)]
    done = threading.Event()

    def reconnect() -> None:
        while not done.wait(1):
            for dropped in select.select(connections, [], [], 0)[0]:
                dropped.close()
                connections[connections.index(dropped)] = tunnel.connect(NODE)

    thread = threading.Thread(target=reconnect)
    thread.start()
    try:
        yield
    finally:
        done.set()
        thread.join()
        for connection in connections:
            connection.close()


def decision_time() -> float:
    began = boottime()
    bmc.set_sensor(NODE, "CPU Temp", 83)
    decided: int = wait_for("the decision", lambda: agent.first(NODE, "decision", began, wanted="avoid"), 30)
    read: int = agent.bad_reading(NODE, began)
    return (decided - read) / 1e6


def decisions() -> None:
    times: dict[str, list[float]] = {}
    for _ in range(5):
        for count in (500, 0):
            with idle_clients(count):
                times.setdefault(f"{count} idle clients", []).append(decision_time())
            health.bring_about(True)
    compare("first bad reading to decision", times, "1, within the spread")


def memory() -> None:
    for path in ("/", "/v1/overview", "/v1/journal", "/v1/history?series=forewarn/node/score/input&since=1y"):
        tunnel.get(NODE, path)
    [pid] = nodes.processes(NODE, "forewarn-monitor")
    say(f"forewarn-monitor after all of the above: {numbers.proportional_set(pid):.1f} MB PSS (target: under 30)")


def main(build: pathlib.Path) -> None:
    if lab.STATE.exists():
        sys.exit("a lab is up already; run: lab/lab down")
    try:
        lab.up(build)
        health.bring_about(True)
        monitor.start(NODE, "")
        wait_for("the metrics", lambda: tunnel.get(NODE, "/metrics"), 30)
        scrapes()
        plots(build)
        decisions()
        memory()
    finally:
        lab.down()


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(pathlib.Path(sys.argv[1]).absolute())
