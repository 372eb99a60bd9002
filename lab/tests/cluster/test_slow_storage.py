"""A drive that reports no fault, but hangs or crawls."""

import contextlib
import re
import signal
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from fwlab import agent, bmc, cluster, health, profile, settings, slow_disk
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.shell import boottime
from fwlab.slow_disk import SlowDisk
from fwlab.workloads import postgresql, vm
from fwlab.workloads.resources import PATIENCE

from .steps import expect, fenced_by, overheat, wait_alarm, wait_protected, wait_status
from .test_database import promoted

EVERYTHING = (
    "/var/log",
    *(f"/var/lib/{name}" for name in ("pacemaker", "forewarn", "forewarn-actuator", "forewarn-probe")),
)
# The daemon names the needed drives twice a minute, after the probe's second pass.
UNTIL_WATCHED = 45

pytestmark = [pytest.mark.slow, pytest.mark.spoils_lab, pytest.mark.xdist_group("heavy")]


@pytest.fixture(autouse=True)
def disks() -> Iterator[contextlib.ExitStack]:
    """They outlive the drill, whose healing would otherwise find a drive missing."""
    with contextlib.ExitStack() as stack:
        yield stack


@contextlib.contextmanager
def disk_of(disks: contextlib.ExitStack, node: str, *places: str) -> Iterator[SlowDisk]:
    """With `places` as for `SlowDisk.carrying`."""
    disk = disks.enter_context(slow_disk.attached())
    with disk.carrying(node, *places) if places else contextlib.nullcontext():
        settings.change(node, {"disk": {"also": [disk.name]}})
        yield disk


def block_programs(node: str) -> None:
    """Whether a program blocks at its next log line depends on the file system's journal. This makes it certain."""
    daemons = [f"pacemaker-{name}" for name in ("attrd", "based", "controld", "execd", "fenced", "schedulerd")]
    for name in ("pacemakerd", *daemons, "forewarnd", "forewarn-actuator"):
        nodes.signal_process(node, name, signal.SIGSTOP)


def watched(drill: Drill) -> None:
    time.sleep(UNTIL_WATCHED)
    wait_protected(drill)


def rules(node: str) -> list[str]:
    return [finding["rule"] for finding in agent.status(node).raw["assessment"]["findings"]]


def fencing_history(node: str) -> str:
    return str(nodes.enter(node, ["stonith_admin", "--history", "*", "--verbose", "--output-as", "xml"]).stdout)


def restart_cluster(node: str) -> None:
    """The other node is the DC afterwards."""
    nodes.enter(node, ["systemctl", "restart", "pacemaker"], timeout=PATIENCE)
    cluster.wait_settled(PATIENCE)
    health.wait_for_agents(PATIENCE)


def powered_off(drill: Drill, disk: SlowDisk, node: str, blocks_programs: bool = False) -> int:
    """Returns when."""
    with disk.hung_until_off(node):
        drill.inject(f"{disk.name} of {node} hangs")
        if blocks_programs:
            block_programs(node)
        drill.stays(f"{node} runs", 70, lambda: nodes.running(node))
        off: int = drill.power_confirmed(node, 60)[0]
    peer = profile.other(node)
    drill.until("the journal's record", lambda: agent.first(peer, "fence", drill.t0, status="confirmed"), 40, 1)
    fenced_by(drill, node, peer)
    return off


def recovered(drill: Drill, node: str) -> None:
    """The peer says why the node is off. After a restart with a drive that works, nothing of the hang is left."""
    wait_status(drill, profile.other(node), "because a drive or its controller hung", f"forewarn recover {node}")
    nodes.power(node, "on")
    drill.health(node, "green", PATIENCE)
    # Until then it may have the CIB from before its directories were moved.
    both = f"Online: [ {' '.join(profile.PAIR)} ]"
    drill.until("its join", lambda: both in nodes.enter(node, ["crm_mon", "-1"], check=False).stdout, PATIENCE, 1)


def program_pages(node: str) -> tuple[int, int]:
    """Of forewarn-stall, in kB: how much of its program is in memory, and how much of that is locked."""
    [pid] = nodes.processes(node, "forewarn-stall")
    maps = re.findall(r"/forewarn-stall\n(.*?)VmFlags:([^\n]*)", Path(f"/proc/{pid}/smaps").read_text(), re.DOTALL)
    sizes = [(int(re.findall(r"^Rss: *(\d+)", text, re.MULTILINE)[0]), "lo" in flags.split()) for text, flags in maps]
    return sum(size for size, _ in sizes), sum(size for size, is_locked in sizes if is_locked)


@pytest.mark.seconds(240)
def test_disk_hangs(drill: Drill, disks: contextlib.ExitStack) -> None:
    """The disk has the daemon's state too. A hold still works there, and leaves the power-off to the operator."""
    active = drill.active()
    standby = profile.other(active)
    with disk_of(disks, active, "redis", "/var/lib/forewarn") as disk:
        watched(drill)
        before = program_pages(active)
        drill.check(before[0] == before[1] > 0, f"{before[1]} of {before[0]} kB of forewarn-stall are locked")
        with disk.hung():
            drill.inject(f"{disk.name} of {active} hangs")
            agent.command(active, "hold", "--reason", "drill", timeout=45)
            drill.mark("the hold has returned")
            for node in profile.PAIR:
                wait_status(drill, node, f"a drive of {active} has stalled", disk.name, timeout=60)
            wait_alarm(drill, standby, "is not powered off", "on hold", f"stonith_admin --fence {active}")
            drill.mark("alarm")
            expect(drill, active, "check", 2, disk.name)
            expect(drill, standby, f"drain {active} --dry-run", 1, "storage-responds")
        drill.check(program_pages(active) == before, f"forewarn-stall grew from {before} to {program_pages(active)}")
        wait_status(drill, standby, f"NOT PROTECTED: {active} is on hold")
        expect(drill, active, "unhold", 0)
        wait_protected(drill)
        drill.check(cluster.active() == active and nodes.running(active), "the hang has moved the service")


@pytest.mark.seconds(180)
def test_disk_pauses(drill: Drill, disks: contextlib.ExitStack) -> None:
    """As long as a controller's reset may take."""
    with disk_of(disks, drill.active()) as disk, disk.written():
        watched(drill)
        with disk.hung():
            drill.inject(f"{disk.name} hangs for 60 s")
            drill.holds_still(60)
        drill.holds_still(30)
        wait_protected(drill)


@pytest.mark.seconds(130)
def test_standby_disk_hangs(drill: Drill, disks: contextlib.ExitStack) -> None:
    active = drill.active()
    standby = profile.other(active)
    with disk_of(disks, standby) as disk, disk.written():
        watched(drill)
        with disk.hung():
            wait_status(drill, active, f"NOT PROTECTED: a drive of {standby} has stalled", disk.name, timeout=60)
            overheat(drill, active)
            wait_alarm(drill, active, f"a drive of {standby} has stalled")
            drill.check(cluster.active() == active, "the service has moved onto a stalled drive")
        drill.served_by(standby, PATIENCE)
        bmc.nominal(active)


@pytest.mark.seconds(240)
@pytest.mark.parametrize("what", ["data", "everything", "everything-on-dc"])
def test_pg_hangs(drill: Drill, disks: contextlib.ExitStack, what: str) -> None:
    source, target = profile.PAIR
    with disk_of(disks, source, "postgresql", *(() if what == "data" else EVERYTHING)) as disk:
        for node in {"data": [], "everything": [source], "everything-on-dc": [source, target]}[what]:
            restart_cluster(node)
        with postgresql.running(source) as client:
            watched(drill)
            off = powered_off(drill, disk, source, blocks_programs=what != "data")
            drill.check(off < promoted(drill, client, target), f"{target} committed before {source} was off")
            recovered(drill, source)


@pytest.mark.seconds(280)
@pytest.mark.parametrize("what", ["data", "everything"])
def test_pg_standby_hangs(drill: Drill, disks: contextlib.ExitStack, what: str) -> None:
    """The primary goes on alone. The standby is powered off only if its Pacemaker hangs too."""
    primary, standby = profile.PAIR
    with disk_of(disks, standby, "postgresql", *(() if what == "data" else EVERYTHING)) as disk:
        if what != "data":
            restart_cluster(standby)
        with postgresql.running(primary) as client:
            watched(drill)
            with disk.hung_until_off(standby):
                drill.inject(f"{disk.name} of {standby} hangs")
                if what != "data":
                    block_programs(standby)
                wait_status(drill, primary, f"NOT PROTECTED: a drive of {standby} has stalled", disk.name, timeout=60)
                since = boottime()
                drill.until("a commit", lambda: client.acknowledged[-1].at > since, 90, 0.2)
                drill.mark(f"commits on {primary}")
                time.sleep(max(0, 100 - (boottime() - drill.t0) / 1e9))
                drill.check(nodes.running(standby) == (what == "data"), f"{standby} is {bmc.power(standby)}")
            drill.note(f"all {client.check_rows(primary)} acknowledged rows are on {primary}")


@pytest.mark.seconds(300)
@pytest.mark.parametrize("case", ["both", "after-standby", "asynchronous"])
def test_pg_hang_is_left(drill: Drill, disks: contextlib.ExitStack, case: str) -> None:
    """Both disks hang, the standby was dropped just before, or commits do not wait. A power-off could lose them."""
    primary, standby = profile.PAIR
    with disk_of(disks, primary, "postgresql") as own, disk_of(disks, standby, "postgresql") as other:
        with postgresql.running(primary) as client, contextlib.ExitStack() as hang:
            watched(drill)
            if case == "both":
                hang.enter_context(other.hung())
                time.sleep(1)
                # The primary waits for the standby, and would write nothing by itself.
                postgresql.sql(primary, "SET synchronous_commit = off; CREATE TABLE pending ()")
            elif case == "asynchronous":
                postgresql.sql(primary, "ALTER SYSTEM SET synchronous_commit = off")
                postgresql.sql(primary, "SELECT pg_reload_conf()")
                nodes.enter(primary, ["forewarn", "check-host"], timeout=PATIENCE)
                wait_status(drill, standby, "synchronous_commit")
            else:
                postgresql.allow_replication(primary, False)
                postgresql.sql(primary, "SELECT pg_reload_conf()")
                postgresql.sql(primary, "SELECT pg_terminate_backend(pid) FROM pg_stat_replication")
                time.sleep(2)
                since = boottime()
                drill.until("a commit without the standby", lambda: client.acknowledged[-1].at > since, 90, 0.2)
            hang.enter_context(own.hung())
            drill.inject(f"{own.name} of {primary} hangs")
            time.sleep(70)
            wait_alarm(drill, standby, f"{primary} is not powered off")
            drill.stays("both nodes run", 10, lambda: all(map(nodes.running, profile.PAIR)))
            hang.close()
            postgresql.allow_replication(primary, True)
            postgresql.sql(primary, "SELECT pg_reload_conf()")
            client.wait_served()
            drill.stays("both nodes run", 35, lambda: all(map(nodes.running, profile.PAIR)))
            drill.note(f"all {client.check_rows(primary)} acknowledged rows are on {primary}")


def restarted(drill: Drill, machine: vm.Machine, source: str, off: int) -> None:
    target = profile.other(source)
    started = machine.wait_on(target)
    drill.mark("guest restarted", started)
    drill.check(off < started, f"the guest ran on {target} before {source} was off")
    machine.check_hosts(source, target)
    drill.note(f"all {machine.check_replica(target)} acknowledged writes are on {target}")


@pytest.mark.seconds(240)
@pytest.mark.parametrize("what", ["data", "everything", "everything-on-dc"])
def test_vm_hangs(drill: Drill, disks: contextlib.ExitStack, what: str) -> None:
    source, target = profile.PAIR
    with disk_of(disks, source, "libvirt", *(() if what == "data" else EVERYTHING)) as disk:
        for node in {"data": [], "everything": [source], "everything-on-dc": [source, target]}[what]:
            restart_cluster(node)
        with vm.running(source) as machine:
            watched(drill)
            restarted(drill, machine, source, powered_off(drill, disk, source, blocks_programs=what != "data"))


@pytest.mark.seconds(240)
def test_vm_both_hang(drill: Drill, disks: contextlib.ExitStack) -> None:
    source, target = profile.PAIR
    with disk_of(disks, source, "libvirt") as own, disk_of(disks, target, "libvirt") as other:
        with vm.running(source) as machine:
            watched(drill)
            # A request of its own on each, because the guest's may wait for the other copy.
            with own.hung(), other.hung(), own.read(), other.read():
                drill.inject("both disks hang")
                time.sleep(70)
                wait_alarm(drill, target, f"{source} is not powered off")
                drill.stays("both nodes run", 10, lambda: all(map(nodes.running, profile.PAIR)))
            machine.client.wait_served()
            drill.stays("both nodes run", 35, lambda: all(map(nodes.running, profile.PAIR)))
            machine.check_uninterrupted(source)


@pytest.mark.seconds(260)
@pytest.mark.parametrize("step", ["reported", "ordered"])
@pytest.mark.parametrize("kind", ["pg", "vm"])
def test_hang_ends(drill: Drill, disks: contextlib.ExitStack, kind: str, step: str) -> None:
    """Until the order is given, the end of the hang prevents it. After that the power goes, and no write is lost."""
    source, target = profile.PAIR
    with disk_of(disks, source, "postgresql" if kind == "pg" else "libvirt") as disk:
        with (postgresql if kind == "pg" else vm).running(source) as workload:
            client = workload if kind == "pg" else workload.client
            watched(drill)
            with disk.hung():
                drill.inject(f"{disk.name} of {source} hangs")
                time.sleep(72)
                if step == "reported":
                    nodes.signal_process(target, "forewarnd", signal.SIGSTOP)
                    time.sleep(13)
                else:
                    bmc.hang(source)
                    drill.until("the order", lambda: "pending" in fencing_history(target), 40, 0.5)
            drill.mark("the hang ends")
            if step == "reported":
                nodes.signal_process(target, "forewarnd", signal.SIGCONT)
                client.wait_served()
                drill.stays("both nodes run", 40, lambda: all(map(nodes.running, profile.PAIR)))
                count = workload.check_rows(source) if kind == "pg" else workload.check_replica(target)
                drill.note(f"all {count} acknowledged writes are there")
                return
            client.wait_served()
            bmc.resume(source)
            off = drill.power_confirmed(source, 90)[0]
            if kind == "vm":
                restarted(drill, workload, source, off)
            else:
                client.wait_on(target, off)
                drill.note(f"all {client.check_rows(target)} acknowledged rows are on {target}")


@pytest.mark.seconds(180)
def test_disk_is_backed_up(drill: Drill, disks: contextlib.ExitStack) -> None:
    """Its file system is frozen for longer than a hang may last, while a backup reads the disk at its limit."""
    active = drill.active()
    with disk_of(disks, active, "redis") as disk:
        watched(drill)
        disk.limit(20)
        with disk.read():
            nodes.enter(active, ["fsfreeze", "--freeze", "/var/lib/redis"])
            try:
                drill.inject("the file system is frozen")
                nodes.enter(active, ["sh", "-c", "setsid --fork touch /var/lib/redis/waits >/dev/null 2>&1"])
                drill.stays("a green node", 100, lambda: agent.status(active).health == "green")
            finally:
                nodes.enter(active, ["fsfreeze", "--unfreeze", "/var/lib/redis"])
        disk.limit(0)
        drill.holds_still_after(drill.t0, 5)
        wait_protected(drill)


@pytest.mark.seconds(650)
def test_disk_crawls(drill: Drill, disks: contextlib.ExitStack) -> None:
    active = drill.active()
    with disk_of(disks, active) as disk:
        disk.limit(200)
        with disk.written(100):
            drill.inject("100 writers share 200 requests a second")
            drill.holds_still(200)
            drill.check(agent.status(active).raw["health"] == "green", f"a busy drive has {rules(active)}")
            drill.inject("they share one request a second")
            disk.limit(1)
            drill.until("the warning", lambda: "drive.crawling" in rules(active), 270, 2)
            drill.check(cluster.active() == active, "a warning has moved the service")
            drill.until("the move", lambda: cluster.active() == profile.other(active), 200, 2)
            drill.check("storage.crawling" in rules(active), f"the service has moved for {rules(active)}")
