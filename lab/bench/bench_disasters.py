#!/usr/bin/python3
"""Seconds from a fault until the peer serves, with Corosync's default timeouts.

link    a dead service link, against ocf:heartbeat:ethmonitor without Forewarn
uplink  the dead uplink of a guest's bridge, against the same
hang    a hung disk under PostgreSQL, against ocf:heartbeat:storage-mon with Forewarn in shadow mode

Each measurement gets a new lab. A missed target is printed, and does not change the exit code.
"""

import argparse
import contextlib
import os
import random
import statistics
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from fwlab import cib, cluster, health, lab, network, numbers, profile, settings, slow_disk  # noqa: E402
from fwlab import node as nodes  # noqa: E402
from fwlab.drill import Drill  # noqa: E402
from fwlab.shell import LabError, say  # noqa: E402
from fwlab.topology import Topology  # noqa: E402
from fwlab.workloads import hypervisor, postgresql, resources, vm  # noqa: E402

TIMEOUT: int = 180
# For each part: the measurement, its baseline, and the target for their ratio.
RATIOS: dict[str, list[tuple[str, str, float]]] = {
    "link": [("dead link", "ethmonitor", 0.5)],
    "uplink": [("dead uplink", "ethmonitor under a guest", 0.2)],
    "hang": [("hung disk", "storage-mon", 0.35)],
}
# The agent's default parameters, and the operations that its metadata advises.
ETHMONITOR: str = f"""<clone id="link-clone"><primitive id="link" class="ocf" provider="heartbeat" type="ethmonitor">
<instance_attributes id="link-attributes">{cib.pairs("link", {"interface": "eth0"})}</instance_attributes>
<operations><op id="link-start" name="start" interval="0" timeout="60s"/>
<op id="link-monitor" name="monitor" interval="10s" timeout="60s"/></operations></primitive></clone>"""
NEEDS_LINK: str = """<rsc_location id="needs-link" rsc="svc"><rule id="needs-link-rule" score="-INFINITY">
<expression id="needs-link-up" attribute="ethmonitor-eth0" operation="ne" value="1"/></rule></rsc_location>"""

STORAGE_MON: str = """<clone id="disks-clone"><primitive id="disks" class="ocf" provider="heartbeat" type="storage-mon">
<instance_attributes id="disks-attributes"><nvpair id="disks-drives" name="drives" value="DEVICE"/>
</instance_attributes>
<operations><op id="disks-monitor" name="monitor" interval="30s" timeout="120s"/></operations></primitive></clone>"""


@contextlib.contextmanager
def pair(build: Path, agents: bool = True, schedules: str = "shipped") -> Iterator[Drill]:
    drill = Drill("disasters", agents)
    try:
        lab.up(build, stock=not agents, quiet=True, schedules=schedules, shape=Topology())
        drill.client.start()
        yield drill
        drill.one_writer()
    finally:
        lab.down()


def outage(drill: Drill, what: str, fault: Callable[[str], None]) -> float:
    health.bring_about(drill.product, TIMEOUT)
    source = drill.active()
    # A fault comes at any point of a polling period.
    time.sleep(random.uniform(0, 10))
    drill.inject(f"{source} {what}")
    fault(source)
    return float(drill.served_by(profile.other(source), TIMEOUT) - drill.t0) / 1e9


def cut_link(drill: Drill) -> float:
    return outage(drill, "loses its service link", lambda node: network.set_service_links((node,), "down"))


def dead_link(build: Path) -> float:
    with pair(build) as drill:
        health.bring_about(True, TIMEOUT)
        # Unlike a physical port, a veth is watched only if it is named.
        for node in profile.PAIR:
            settings.change(node, {"nic": {"service": ["eth0"]}})
        return cut_link(drill)


def watch_by_ethmonitor(drill: Drill, link: str, resource: str) -> None:
    def links_are_up() -> bool:
        return all(cluster.attribute(node, f"ethmonitor-{link}") == "1" for node in profile.PAIR)

    resources.command("cibadmin", "--create", "--scope", "resources", "--xml-text", ETHMONITOR.replace("eth0", link))
    drill.until("ethmonitor to report both links", links_are_up, TIMEOUT, 0.5)
    rule = NEEDS_LINK.replace("eth0", link).replace('"svc"', f'"{resource}"')
    resources.command("cibadmin", "--create", "--scope", "constraints", "--xml-text", rule)


def ethmonitor(build: Path) -> float:
    with pair(build, agents=False) as drill:
        watch_by_ethmonitor(drill, "eth0", "svc")
        return cut_link(drill)


def dead_uplink(build: Path, acts: bool) -> float:
    source, target = profile.PAIR
    with pair(build) as drill:
        health.bring_about(True, TIMEOUT)
        with vm.running(source) as machine:
            if acts:
                hypervisor.watch_uplinks()
                drill.until("both uplinks to count as working", cluster.links_work, TIMEOUT, 0.5)
            else:
                watch_by_ethmonitor(drill, "eth3", vm.NAME)
            time.sleep(random.uniform(30, 40))
            drill.inject(f"the guests' uplink on {source} loses its carrier")
            hypervisor.set_uplink(source, "down")
            arrival = machine.wait_on(target)
            machine.check_uninterrupted(source, target)
            resources.command("cibadmin", "--delete", "--xml-text", '<rsc_location id="needs-link"/>')
            # The client's own connection waits for its next retransmission.
            return float(arrival - drill.t0) / 1e9


def watch_by_storage_mon(device: str) -> None:
    """The nodes share the machine's devices, so the standby is kept from testing the primary's."""
    resources.command("crm_attribute", "--name", "node-health-strategy", "--update", "migrate-on-red")
    clone = STORAGE_MON.replace("DEVICE", device)
    resources.command("cibadmin", "--create", "--scope", "resources", "--xml-text", clone)
    resources.command("crm_resource", "--ban", "--resource", "disks-clone", "--node", profile.PAIR[1])
    resources.command("crm_resource", "--wait")


def idle_reporter(node: str) -> None:
    [pid] = nodes.processes(node, "forewarn-stall")
    times = Path(f"/proc/{pid}/schedstat")
    before = int(times.read_text().split()[0])
    time.sleep(60)
    milliseconds = (int(times.read_text().split()[0]) - before) / 1e6
    megabytes = numbers.proportional_set(pid)
    say(f"forewarn-stall: {milliseconds:.1f} ms of CPU a minute (target 10), {megabytes:.1f} MB PSS (target 5)")


def hung_disk(build: Path, acts: bool) -> float:
    source, target = profile.PAIR
    with slow_disk.attached() as disk, pair(build) as drill, disk.carrying(source, "postgresql"):
        health.bring_about(True, TIMEOUT)
        for node in profile.PAIR:
            settings.change(node, {"policy": {"mode": "act" if acts else "shadow"}})
        settings.change(source, {"disk": {"also": [disk.name]}})
        with postgresql.running(source) as client:
            if acts:
                idle_reporter(source)
            else:
                watch_by_storage_mon(disk.device)
            time.sleep(random.uniform(0, 30))
            with disk.hung_until_off(source):
                drill.inject(f"the disk of {source} hangs")
                drill.until("a commit on the peer", lambda: client.acknowledged[-1].answer == target, 900, 0.5)
            seconds: float = (client.wait_on(target, drill.t0) - drill.t0) / 1e9
            client.check_rows(target)
            return seconds


def compare(build: Path, parts: list[str], runs: int) -> None:
    measurements: dict[str, Callable[[], float]] = {
        "dead link": lambda: dead_link(build),
        "ethmonitor": lambda: ethmonitor(build),
        "dead uplink": lambda: dead_uplink(build, acts=True),
        "ethmonitor under a guest": lambda: dead_uplink(build, acts=False),
        "hung disk": lambda: hung_disk(build, acts=True),
        "storage-mon": lambda: hung_disk(build, acts=False),
    }
    ratios = [ratio for part in parts for ratio in RATIOS[part]]
    seconds: dict[str, list[float]] = {name: [] for ratio in ratios for name in ratio[:2]}
    for _ in range(runs):
        for name, values in seconds.items():
            values.append(measurements[name]())
            say(f"{name}: {values[-1]:.1f} s at a load of {os.getloadavg()[0]:.1f}")
    for name, baseline, target in ratios:
        ours, theirs = statistics.median(seconds[name]), statistics.median(seconds[baseline])
        verdict = f"target {target} {'met' if ours / theirs <= target else 'MISSED'}"
        say(f"{name} against {baseline}: {ours / theirs:.2f} ({ours:.1f} and {theirs:.1f} s); {verdict}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=Path)
    parser.add_argument("--only", nargs="+", choices=list(RATIOS), default=list(RATIOS))
    parser.add_argument("--runs", type=int, default=1, help="compare the medians of this many runs")
    arguments = parser.parse_args()
    if arguments.runs < 1:
        parser.error("--runs takes a positive number")
    if lab.STATE.exists():
        raise LabError("the lab is up already; run: lab/lab down")
    os.environ["FOREWARN_LAB_TIMEOUTS"] = "default"
    compare(arguments.build.absolute(), arguments.only, arguments.runs)


if __name__ == "__main__":
    try:
        main()
    except LabError as error:
        sys.exit(f"bench_disasters: {error}")
