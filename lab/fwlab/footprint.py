"""What Forewarn costs on the idle reference node, beside node_exporter and ipmi_exporter."""

import contextlib
import json
import os
import pathlib
import subprocess
import time

from . import monitor, profile, reaction, reference, tunnel
from . import node as nodes
from .reference import NODE
from .shell import LabError, run, say, wait_for

SETTLE = 45
REPORT = profile.LAB / "footprint.json"
NODE_PORT, IPMI_PORT = 9100, 9290


def measure(seconds):
    with contextlib.ExitStack() as stack:
        groups = {"exporters": exporters(stack)}
        say(f"footprint: {SETTLE} s to settle, then {seconds} s")
        wait_for("the exporter's sensors", lambda: "CPU Temp" in tunnel.get(NODE, "/metrics", IPMI_PORT), 120, 1)
        scrape_for(SETTLE)
        groups["forewarn"] = ours(extensions=False) + nodes.processes(NODE, monitor.NAME)
        groups["forewarn"] += nodes.processes(NODE, "forewarn-stall")
        first = {pid: sample(pid) for pids in groups.values() for pid in pids}
        fencer, agents = fence_agents()
        asked = {"forewarn": len(reference.requests("forewarn")), "exporters": len(reference.requests("exporter"))}
        scrape_for(seconds)
        rows = {name: [row(pid, first[pid], seconds) for pid in pids] for name, pids in groups.items()}
        # Outside the ratio: a cluster without Forewarn runs another fence agent's monitor.
        say(f"fence_forewarn's monitor: {(sample(fencer)[1] - agents) * 60000 / seconds:.0f} CPU ms/min")
        sums = {name: total(members) for name, members in rows.items()}
        for name, client in (("forewarn", "forewarn"), ("exporters", "exporter")):
            sums[name]["BMC requests/min"] = (len(reference.requests(client)) - asked[name]) * 60 / seconds
    report(rows, sums)


def exporters(stack):
    """Started in the node's network, so that they see the same links."""
    cache = {"ipmi": [f"--sdr-cache-directory={profile.RUN}"]}
    module = {"driver": "OPENIPMI", "collectors": ["ipmi", "sel"], "custom_args": cache}
    (profile.RUN / "ipmi.yml").write_text(json.dumps({"modules": {"default": module}}))
    commands = {
        NODE_PORT: ["prometheus-node-exporter"],
        IPMI_PORT: ["prometheus-ipmi-exporter", f"--config.file={profile.RUN / 'ipmi.yml'}"],
    }
    found = []
    for port, command in commands.items():
        argv = ["ip", "netns", "exec", profile.netns(NODE), *command, f"--web.listen-address=127.0.0.1:{port}"]
        with open(profile.RUN / f"{command[0]}.log", "wb") as log:
            process = subprocess.Popen(argv, stdout=log, stderr=log, env=reference.exporter_environment())
        stack.callback(process.wait)
        stack.callback(process.kill)
        found.append(process.pid)
    return found


def scrape_for(seconds):
    """Every 15 s the node exporter, and every minute the others."""
    began = time.monotonic()
    for turn in range(seconds // 15):
        for port in (NODE_PORT, IPMI_PORT, tunnel.PAGE_PORT) if turn % 4 == 0 else (NODE_PORT,):
            if "# TYPE" not in tunnel.get(NODE, "/metrics", port):
                raise LabError(f"port {port} has no metrics")
        time.sleep(began + 15 * (turn + 1) - time.monotonic())


def ours(node="node-a", extensions=True):
    """Every service of ours on a node."""
    found = []
    for name in profile.SERVICES:
        found += nodes.processes(node, name)
    # What a service starts for one read is gone in a moment, and is counted with it.
    found = [pid for pid in found if parent(pid) not in found]
    wanted = len(profile.SERVICES) + len(profile.PROBES) - (not extensions)
    if len(found) < wanted:
        raise LabError(f"only {len(found)} processes of ours run on {node}; there should be {wanted}")
    return sorted(set(found))


def fence_agents(node="node-a"):
    """Pacemaker's fencer, and the CPU of the agents that it ran until now: the monitors of the other node's device."""
    fencers = nodes.processes(node, "pacemaker-fenced")
    if len(fencers) != 1:
        raise LabError(f"there should be one pacemaker-fenced on {node}, and there are {len(fencers)}")
    return fencers[0], sample(fencers[0])[1]


def parent(pid):
    with contextlib.suppress(OSError):
        return int(pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[1])
    return None


def sample(pid):
    """(own CPU in s with nanoseconds, waited-for children's CPU in s by ticks, switches of living threads)."""
    # The process's own clock, as clock_getcpuclockid(3) names it: a sum over its threads lacks those that have ended.
    own = time.clock_gettime(~pid << 3 | 2)
    switches = 0
    for task in pathlib.Path(f"/proc/{pid}/task").iterdir():
        with contextlib.suppress(OSError):
            for line in (task / "status").read_text().splitlines():
                if line.startswith("voluntary_ctxt_switches"):
                    switches += int(line.split()[1])
    fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return own, (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK"), switches


def row(pid, before, seconds):
    try:
        after = sample(pid)
        command = pathlib.Path(f"/proc/{pid}/cmdline").read_bytes().split(b"\0")
        memory = {"Pss": 0, "Anonymous": 0}
        for line in pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text().splitlines():
            name = line.partition(":")[0]
            if name in memory:
                memory[name] = int(line.split()[1]) / 1024
    except OSError as error:
        raise LabError(f"process {pid} ended while it was measured: {error}") from None
    words = [word.decode(errors="replace") for word in command if word]
    label = " ".join([os.path.basename(words[0]), *[word for word in words[1:3] if not word.startswith(("-", "/"))]])
    return {
        "process": label,
        "CPU ms/min": round((sum(after[:2]) - sum(before[:2])) * 60000 / seconds, 1),
        "switches/s": round((after[2] - before[2]) / seconds, 2),
        "PSS MB": round(memory["Pss"], 1),
        "anonymous MB": round(memory["Anonymous"], 1),
    }


def total(rows):
    return {key: sum(row[key] for row in rows) for key in rows[0] if key != "process"}


def report(rows, sums):
    header = list(rows["forewarn"][0])
    for values in (header, *(member.values() for members in rows.values() for member in members)):
        say("{:<32}{:>14}{:>14}{:>14}{:>14}".format(*values))
    for name, target in (("CPU ms/min", 0.75), ("PSS MB", 1.3), ("anonymous MB", 1.5), ("BMC requests/min", 2)):
        own, theirs = sums["forewarn"][name], sums["exporters"][name]
        say(f"  {name}: {own / theirs:.2f} of both exporters' ({own:.1f} and {theirs:.1f}; target {target})")
    REPORT.write_text(json.dumps({"processes": rows, "sums": sums}, indent=2) + "\n")


def command(arguments):
    """`lab/lab footprint`: always a lab of its own."""
    run([profile.LAB / "tools/install-packages", "bench"], timeout=900)
    with reference.running(pathlib.Path(arguments.build).absolute()):
        if arguments.seconds:
            measure(arguments.seconds)
        if arguments.rounds:
            reaction.measure(arguments.rounds)
    return 0
