#!/usr/bin/python3
"""record_fixtures.py BUILD FOLDER: saves what the programs of a release store and answer, for the compatibility tests.

node-a has an uncorrectable memory error, is powered off by node-b, returns, and is put on hold.
"""

import json
import pathlib
import shutil
import signal
import sys
import time

sys.dont_write_bytecode = True

from fwlab import agent, bmc, cluster, health, lab, profile  # noqa: E402
from fwlab import node as nodes  # noqa: E402
from fwlab.shell import boottime, wait_for  # noqa: E402

DRIVE: dict[str, object] = {
    "component": {"kind": "drive", "id": "lab-drive", "name": "lab drive"},
    "condition": "answered",
    "identity": {"model": "LAB 1", "serial": "L1"},
    "states": [],
    "notes": [],
    "quantities": [{"name": "reallocated-sectors", "value": 0, "unit": "count", "kind": "counter"}],
}
SEND: str = """import socket, sys, time
s = socket.socket(socket.AF_UNIX)
s.connect("/run/forewarn/probe.sock")
s.sendall(sys.argv[1].encode() + b"\\n")
time.sleep(1)
"""
ANSWERS: dict[str, list[str]] = {
    "status": ["status"],
    "explain": ["explain"],
    "explain-past": ["explain", "--at=-1s"],
    "explain-peer": ["explain", "node-b"],
    "ledger": ["report"],
}


def report_drive(node: str) -> None:
    """The lab has no drive with SMART counters, so one is reported in the disk probe's name."""
    report: dict[str, object] = {
        "schema": "forewarn.probe/1",
        "probe": "disk",
        "source": "lab",
        "sequence": 1,
        "observedAt": boottime(),
        "wallTime": time.time(),
        "durationMilliseconds": 0,
        "outcome": {"status": "complete"},
        "readings": [{"kind": "measurement", "measurement": DRIVE}],
    }
    nodes.enter(node, ["setpriv", "--reuid", "forewarn-disk", "/usr/bin/python3", "-c", SEND, json.dumps(report)])


def main(build: pathlib.Path, out: pathlib.Path) -> None:
    failing, peer = profile.NODES
    disk = nodes.directory(failing) / "disk"
    out.mkdir(parents=True, exist_ok=True)
    profile.BINARIES = tuple(name for name in profile.BINARIES if (build / name).exists())  # type: ignore[assignment]
    lab.up(build)
    try:
        health.bring_about(True)
        bmc.add_sel(failing, bmc.UNCORRECTABLE_MEMORY)
        wait_for("the power-off", lambda: agent.first(peer, "fence", 0), 90)
        bmc.set_power(failing, "on")
        wait_for("the node's return", lambda: agent.status(failing).peer_freshness == "fresh", 90)
        agent.command(failing, "hold", "--reason", "DIMM on order", check=True)
        report_drive(failing)
        wait_for("the drive history", (disk / "forewarn/drives.history").exists, 90)
        for name, words in ANSWERS.items():
            (out / f"{name}.json").write_text(agent.command(failing, *words, "-o", "json").stdout)
        (out / "statement.json").write_text(json.dumps(cluster.statement(failing)) + "\n")
        for node in profile.NODES:
            nodes.enter(node, ["touch", "/run/lab/forewarnd.hold"])
            nodes.signal_process(node, "forewarnd", signal.SIGTERM)
        wait_for("the daemons to stop", lambda: not any(nodes.processes(n, "forewarnd") for n in profile.NODES), 30)
        for node in profile.NODES:
            shutil.copytree(nodes.state_directory(node), out / node, dirs_exist_ok=True)
        shutil.copy(disk / "etc-forewarn/forewarn.toml", out)
        shutil.copy(nodes.directory(peer) / "disk/forewarn-actuator/power-offs.json", out)
    finally:
        lab.down()


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*(pathlib.Path(word).absolute() for word in sys.argv[1:]))
