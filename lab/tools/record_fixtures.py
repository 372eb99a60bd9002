#!/usr/bin/python3
"""record_fixtures.py BUILD FOLDER [PART...]: saves what the programs of a release store and answer, for the
compatibility tests. With parts, such as `crashes`, it adds only those to an existing folder.

node-a has an uncorrectable memory error, is powered off by node-b, returns, and is put on hold. Its monitor cannot
deliver its notifications. On a second pair, `forewarn setup` converts fence devices, and creates them from pair.toml.
On two more, a guest is protected and rolling maintenance fails halfway. The Redfish probe reads a scripted BMC.
Three more pairs record a node's crashes, a PostgreSQL copy's rejoin, and the promotion of a stale Redis copy.
record_platforms.py adds Kubernetes and Slurm, which need the packages of `make test-kubernetes` and `make test-slurm`.
"""

import base64
import json
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from fwlab import (  # noqa: E402
    agent,
    bmc,
    cluster,
    health,
    kernel_log,
    lab,
    monitor,
    playbook,
    product,
    profile,
    receivers,
    settings,
    topology,
)
from fwlab import node as nodes  # noqa: E402
from fwlab.shell import LabError, boottime, wait_for  # noqa: E402
from fwlab.workloads import postgresql, resources, vm  # noqa: E402
from fwlab.workloads.postgresql_agents import PAF  # noqa: E402
from fwlab.workloads.redis import Redis  # noqa: E402
from fwlab.workloads.resources import PATIENCE  # noqa: E402
from record_probes import record_redfish, record_sysfs  # noqa: E402
from tests.cluster import stock  # noqa: E402

# Its arguments are the programs and the folder.
Part = Callable[[pathlib.Path, pathlib.Path], None]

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
PAIR: str = f"""cluster_name = "lab"

[bmc]
username = "{profile.FENCE_USER}"
cipher = 3
privlvl = "operator"
workaround_flags = "opensesspriv"
""" + "".join(
    f'\n[nodes.{node}]\naddresses = ["10.61.0.{index}", "10.62.0.{index}"]\nbmc.ip = "{profile.BMCS[node]}"\n'
    for node, index in topology.node_ids().items()
)
PROCESSOR_ERROR: str = "0x20 0x02 0 0 0 0 0x20 0 0x04 0x07 99 0x6f 0x00 0 0"
# Runs a command for which pg_rewind, which is $0, only prints its help.
WITHOUT_REWIND: str = """printf '#!/bin/sh\\n[ "$1" = --help ]\\n' | install /dev/stdin /var/cache/pg_rewind
mount --bind /var/cache/pg_rewind "$0"
exec "$@"
"""


def drive(serial: str, sectors: int) -> dict[str, object]:
    return {
        "component": {"kind": "drive", "id": f"lab-{serial}", "name": f"lab drive {serial}"},
        "condition": "answered",
        "identity": {"model": "LAB 1", "serial": serial},
        "states": [],
        "notes": [],
        "quantities": [{"name": "reallocated-sectors", "value": sectors, "unit": "count", "kind": "counter"}],
    }


def report_drives(node: str, sequence: int, **sectors: int) -> None:
    """The lab has no drives with SMART counters, so they are reported in the disk probe's name."""
    report: dict[str, object] = {
        "schema": "forewarn.probe/1",
        "probe": "disk",
        "source": "lab",
        "sequence": sequence,
        "observedAt": boottime(),
        "wallTime": time.time(),
        "durationMilliseconds": 0,
        "outcome": {"status": "complete"},
        "readings": [{"kind": "measurement", "measurement": drive(*entry)} for entry in sectors.items()],
    }
    nodes.enter(node, ["setpriv", "--reuid", "forewarn-disk", "/usr/bin/python3", "-c", SEND, json.dumps(report)])


def record_monitor(node: str, out: pathlib.Path) -> None:
    """No receiver runs, so the notifications stay in the queue."""
    state: pathlib.Path = monitor.state_directory(node)
    queue: pathlib.Path = state / "notifications.json"
    with monitor.running(node, receivers.SETTINGS):
        wait_for("the sensor history", (state / "history.sqlite").exists, 90)
        wait_for("a failed delivery", lambda: queue.exists() and '"lastError"' in queue.read_text(), 90)
    (out / "monitor").mkdir()
    for name in ("history.sqlite", "notifications.json"):
        shutil.copy(state / name, out / "monitor")
    shutil.copy(monitor.disk(node) / "etc-forewarn/monitor.toml", out / "monitor/forewarn.toml")
    (out / "monitor/history.jsonl").write_text(agent.command(node, "history", "-o", "json", check=True).stdout)


def record_mutes(node: str, out: pathlib.Path) -> None:
    state: pathlib.Path = monitor.state_directory(node) / "notifications.json"
    with monitor.running(node, receivers.SETTINGS):
        agent.command(node, "mute", "L2", "--for", "3h", "--reason", "drive swap", check=True)
        agent.command(node, "mute", "--for", "2h", "--reason", "DIMM swap", check=True)
        wait_for("the monitor's copy of the mute", lambda: state.exists() and "mutedUntil" in state.read_text(), 90)
    (out / "monitor/muted").mkdir()
    shutil.copy(state, out / "monitor/muted")


def record_scan(node: str, out: pathlib.Path) -> None:
    (out / "scan.jsonl").write_text(agent.command(node, "scan", "-o", "json", "--save", "/run/scan.json").stdout)
    (out / "scan.json").write_text(nodes.enter(node, ["cat", "/run/scan.json"]).stdout)


def record_kernel(node: str, out: pathlib.Path) -> None:
    def ledger() -> str:
        text: str = nodes.enter(node, ["cat", "/run/forewarn-kernel/kernel.json"]).stdout
        return text if "eth2" in text else ""

    kernel_log.write(node, kernel_log.transmit_hang("eth2"))
    (out / "kernel.json").write_text(wait_for("the kernel probe's state", ledger, 90))


def record_agents(out: pathlib.Path) -> None:
    failing, peer = profile.PAIR
    disk = nodes.directory(failing) / "disk"
    bmc.add_sel(failing, bmc.UNCORRECTABLE_MEMORY)
    wait_for("the power-off", lambda: agent.first(peer, "fence", 0), 90)
    save_cib(out / "preferences.xml", peer)
    bmc.set_power(failing, "on")
    wait_for("the node's return", lambda: agent.status(failing).peer_freshness == "fresh", 90)
    agent.command(failing, "hold", "--reason", "DIMM on order", check=True)
    for sequence, sectors in enumerate((120, 120, 120, 300, 300), start=1):
        report_drives(failing, sequence, L1=110, L2=sectors)
    # The real disk probe's next report lacks these drives.
    if agent.command(failing, "ack", "L1", "--reason", "old count").returncode != 0:
        report_drives(failing, 6, L1=110, L2=300)
        agent.command(failing, "ack", "L1", "--reason", "old count", check=True)
    record_monitor(failing, out)
    record_scan(failing, out)
    record_kernel(failing, out)
    record_mutes(failing, out)
    (out / "fencing-hint").write_text(nodes.enter(peer, ["cat", "/run/forewarn/fencing-hint"]).stdout)
    for name, words in ANSWERS.items():
        (out / f"{name}.json").write_text(agent.command(failing, *words, "-o", "json").stdout)
    (out / "statement.json").write_text(json.dumps(cluster.statement(failing)) + "\n")
    for node in profile.PAIR:
        nodes.enter(node, ["touch", "/run/lab/forewarnd.hold"])
        nodes.signal_process(node, "forewarnd", signal.SIGTERM)
    wait_for("the daemons to stop", lambda: not any(nodes.processes(n, "forewarnd") for n in profile.PAIR), 30)
    for node in profile.PAIR:
        shutil.copytree(nodes.state_directory(node), out / node)
    shutil.copy(disk / "etc-forewarn/forewarn.toml", out)
    shutil.copy(nodes.directory(peer) / "disk/forewarn-actuator/power-offs.json", out)


def save_cib(path: pathlib.Path, node: str = stock.A) -> None:
    """Without the status section, which does not outlive the cluster."""
    text: str = nodes.enter(node, ["cibadmin", "--query"]).stdout
    path.write_text(re.sub(r"<status>.*</status>", "<status/>", text, flags=re.DOTALL))


def record_setup(out: pathlib.Path) -> None:
    (out / "setup").mkdir()
    (out / "setup/pair.toml").write_text(PAIR)
    for node in profile.PAIR:
        shutil.copy(out / "setup/pair.toml", nodes.directory(node) / "disk/etc-forewarn")
        product.write_secret(node, f"bmc-{profile.other(node)}.password", profile.FENCE_PASSWORD, 0)
    for name, devices, words in (
        ("converted", stock.ipmilan(stock.A) + stock.ipmilan(stock.B), ["--convert"]),
        ("created", "", ["--from", "/etc/forewarn/pair.toml"]),
    ):
        with stock.stock_cluster(devices):
            save_cib(out / f"setup/{name}-before.xml")
            for node in profile.PAIR:
                done = stock.forewarn(node, "setup", *words, "--apply")
                if done.returncode != 0:
                    raise LabError(f"forewarn setup failed on {node}: {done.stdout}{done.stderr}")
            save_cib(out / f"setup/{name}-after.xml")


def record_guest(out: pathlib.Path) -> None:
    first: str = profile.PAIR[0]
    with vm.outside_cluster(first) as machine:
        for node in profile.PAIR:
            agent.command(node, "protect", "vm", vm.NAME, "--transport=tcp", "--apply", timeout=300, check=True)
        machine.wait_on(first)
        save_cib(out / "protected.xml")
        (out / "guest.xml").write_text(nodes.enter(first, ["cat", f"/etc/libvirt/{vm.NAME}.xml"]).stdout)
        agent.command(first, "check-host", timeout=300)
        checks: str = wait_for("the guest's checks", lambda: cluster.attribute(first, "#forewarn-guest-checks"), 90)
        (out / "guest-checks").write_text(checks)


def record_maintenance(out: pathlib.Path) -> None:
    first, second = profile.PAIR
    done = playbook.play("rolling.yml", profile.PAIR, {"forewarn_command": f"test $(hostname) = {first}"})
    for node, name in ((first, "rolling-progress"), (second, "rolling-progress"), (second, "left-cluster")):
        file: pathlib.Path = nodes.directory(node) / "disk/etc-forewarn" / name
        if not file.exists():
            raise LabError(f"{node} has no {name}: {done.stdout}{done.stderr}")
        (out / "maintenance" / node).mkdir(parents=True, exist_ok=True)
        shutil.copy(file, out / "maintenance" / node)


def save_whole_cib(path: pathlib.Path, node: str, *signs: str) -> None:
    """With the transient attributes, as soon as it matches all the patterns."""

    def matching() -> str:
        text: str = nodes.enter(node, ["cibadmin", "--query"]).stdout
        return text if all(re.search(sign, text) for sign in signs) else ""

    path.parent.mkdir(exist_ok=True)
    path.write_text(wait_for(f"{signs} in the CIB", matching, 2 * PATIENCE, 0.5))


def wait_protected() -> None:
    wait_for("PROTECTED", lambda: all(agent.command(n, "status").returncode == 0 for n in profile.PAIR), PATIENCE, 1)


def record_crashes(out: pathlib.Path) -> None:
    """node-a crashes and is restarted. At its second crash, its BMC logs a processor error."""
    crashing, peer = profile.PAIR
    folder: pathlib.Path = out / "crashes"
    for node in profile.PAIR:
        settings.change(node, {"policy": {"restart_after_crash": True}})
    health.wait_for_agents(PATIENCE)
    wait_protected()
    nodes.power(crashing, "crash")
    save_whole_cib(folder / "restarting.xml", peer, r'value="\d+ restarting ', "forewarn-restarted-at")
    save_whole_cib(folder / "clean.xml", peer, r'value="\d+ clean ')
    wait_protected()
    nodes.power(crashing, "crash")
    bmc.add_sel(crashing, PROCESSOR_ERROR)
    save_whole_cib(folder / "fault.xml", peer, r'value="\d+ fault ')
    resources.wait_idle()

    def is_saved() -> bool:
        """The shared, the stored and the shown timeline are the same, and end with the second crash."""
        shared: str = nodes.enter(peer, ["attrd_updater", "-Q", "-n", "forewarn-events"]).stdout
        summary: str = shared.partition('value="')[2].partition('"')[0]
        stored: str = (nodes.state_directory(peer) / "problems.json").read_text()
        shown: str = agent.command(peer, "events", "-o", "json").stdout
        for name, text in (("forewarn-events", summary), ("problems.json", stored), ("events.json", shown)):
            (folder / name).write_text(text)
        events = json.loads(base64.b64decode(summary))["events"]
        is_same: bool = all(json.loads(text)["timeline"]["events"] == events for text in (stored, shown))
        return is_same and any("IERR" in event["text"] for event in events)

    wait_for("the second crash in the timeline", is_saved, PATIENCE, 1)
    (folder / "status.json").write_text(agent.command(peer, "status", "-o", "json").stdout)


def record_rejoin(out: pathlib.Path) -> None:
    """A primary under PAF crashes with a commit of its own, and its rewind fails. Then its successor restarts."""
    folder: pathlib.Path = out / "copies"
    database = PAF()
    with database.running() as old:
        new: str = profile.other(old)
        save_whole_cib(folder / "following.xml", new, "forewarn-primary-pg", f"-{profile.INDEX[new]}-pg-promotable")
        postgresql.commit_alone(old)
        nodes.power(old, "crash")
        wait_for("the new primary", lambda: database.holder() == new, PATIENCE, 1)
        save_whole_cib(folder / "replaced.xml", new, r'value="primary \d+"')
        bmc.set_power(old, "on")
        save_whole_cib(folder / "asking.xml", new, r'value="asks \d+ ')
        rewind: str = f"/usr/lib/postgresql/{postgresql.version()}/bin/pg_rewind"
        command: list[str] = ["unshare", "--mount", "sh", "-ec", WITHOUT_REWIND, rewind, "forewarn", "rejoin"]
        done = nodes.enter(old, [*command, "--discard-data"], timeout=2 * PATIENCE, check=False)
        marks: pathlib.Path = nodes.directory(old) / "disk/postgresql/.forewarn-pg"
        if not (marks / "forewarn-rewinding").exists():
            raise LabError(f"the rewind has not begun: {done.stdout}{done.stderr}")
        shutil.copytree(marks, folder / "marks")
        save_whole_cib(folder / "rewinding.xml", new, f"forewarn-rejoin-pg-{old}")
        resources.command("crm_standby", "--node", new, "--update", "on")
        wait_for("the primary to stop", lambda: not resources.instances("pg"), PATIENCE, 1)
        # The ban on other starts lasts only until the promotion.
        resources.command("crm_resource", "-r", "pg-clone", "--meta", "-p", "target-role", "-v", "Unpromoted")
        resources.command("crm_standby", "--node", new, "--delete")
        save_whole_cib(folder / "alone.xml", new, "forewarn-primary-pg-alone")
        # Or the resources that it names could not be deleted.
        resources.command("cibadmin", "--delete", "--xml-text", f'<rsc_location id="forewarn-rejoin-pg-{old}"/>')


def record_override(out: pathlib.Path) -> None:
    """Beside a quorum device, a Redis replica is left behind, and is promoted by an operator."""
    with Redis().running() as primary:
        stale: str = profile.other(primary)
        resources.command("crm_standby", "--node", stale, "--update", "on")
        save_whole_cib(out / "copies/behind.xml", primary, r'value="replica \d+"')
        resources.wait_idle()
        nodes.power(primary, "crash")
        wait_for("the fencing", lambda: cluster.fenced(primary, stale), PATIENCE, 1)
        resources.command("crm_standby", "--node", stale, "--delete")
        agent.command(stale, "rejoin", "--promote", "--discard-data", timeout=2 * PATIENCE, check=True)
        save_whole_cib(out / "copies/overridden.xml", stale, r'value="overridden \d+"')


def record_platforms(build: pathlib.Path, out: pathlib.Path) -> None:
    subprocess.run([profile.LAB / "platform", build, profile.LAB / "tools/record_platforms.py", out], check=True)


def on_a_pair(record: Callable[[pathlib.Path], None], quorum: str = "nodes") -> Part:
    def part(build: pathlib.Path, out: pathlib.Path) -> None:
        with lab.temporary(build, topology.Topology(quorum=quorum)):
            health.bring_about(True)
            record(out)

    return part


PARTS: dict[str, Part] = {
    "redfish": record_redfish,
    "sysfs": record_sysfs,
    "platforms": record_platforms,
    "agents": on_a_pair(record_agents),
    "setup": on_a_pair(record_setup),
    "guest": on_a_pair(record_guest),
    "maintenance": on_a_pair(record_maintenance),
    "crashes": on_a_pair(record_crashes),
    "rejoin": on_a_pair(record_rejoin),
    "override": on_a_pair(record_override, quorum="device"),
}


def main(build: pathlib.Path, out: pathlib.Path, parts: list[str]) -> None:
    out.mkdir(parents=True, exist_ok=bool(parts))
    for name in parts or PARTS:
        PARTS[name](build, out)


if __name__ == "__main__":
    if len(sys.argv) < 3 or not PARTS.keys() >= set(sys.argv[3:]):
        sys.exit(f"{__doc__}\nThe parts are {', '.join(PARTS)}.")
    main(pathlib.Path(sys.argv[1]).absolute(), pathlib.Path(sys.argv[2]).absolute(), sys.argv[3:])
