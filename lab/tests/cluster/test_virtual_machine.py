"""A virtual machine is migrated live before a failure, restarted after one, and left running if it cannot move."""

import re
from concurrent.futures import ThreadPoolExecutor

import pytest
from fwlab import agent, bmc, cluster, health, profile
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.workloads import hypervisor, resources, vm
from fwlab.workloads.resources import PATIENCE

from .steps import alarms, crash_and_fence, drain, overheat, wait_alarm, wait_plan

MIGRATION_FAILED = f"live migration of {vm.NAME} failed"
# From a failed migration to its first retry.
RETRY_SECONDS = 10
THIRD_RETRY_SECONDS = 300
ABORT_SECONDS: int = 30
# A Dummy clone stands for a cluster file system below the guest.
ON_STORAGE = {
    "</resources>": """<clone id="storage-clone">
      <meta_attributes id="storage-meta"><nvpair id="storage-pairs" name="interleave" value="true"/></meta_attributes>
      <primitive id="storage" class="ocf" provider="pacemaker" type="Dummy"/>
    </clone></resources>""",
    "</constraints>": """<rsc_order id="storage-then-vm1" first="storage-clone" then="vm1"/>
    <rsc_colocation id="vm1-with-storage" rsc="vm1" with-rsc="storage-clone" score="INFINITY"/></constraints>""",
}
# A guest without an operating system, on a bridge of its own.
SECOND_DOMAIN: str = """<domain type="qemu">
<name>vm2</name>
<memory unit="MiB">32</memory>
<os><type arch="x86_64" machine="pc">hvm</type></os>
<devices><interface type="bridge"><source bridge="dmz"/><model type="virtio"/></interface></devices></domain>"""


def migrated(drill: Drill, machine: vm.Machine, *hosts: str) -> None:
    """The guest arrives on the last of the hosts, and was never interrupted."""
    drill.mark(f"guest on {hosts[-1]}", machine.wait_on(hosts[-1]))
    machine.check_uninterrupted(*hosts)
    drill.gap_ms = max(drill.gap_ms or 0, machine.client.gap_ms(drill.t0))
    drill.note(f"one connection, one boot, {len(machine.client.acknowledged)} writes on both replicas")


@pytest.mark.seconds(45)
@pytest.mark.xdist_group("heavy")
def test_vm_heat(drill: Drill) -> None:
    source = drill.active()
    with vm.running(source) as machine:
        overheat(drill, source)
        migrated(drill, machine, source, profile.other(source))
        drill.check(agent.decided(source, drill.t0), f"the guest left {source} without a decision in its journal")
        drill.check(bmc.power(source) == "on", f"{source} was powered off for heat")


@pytest.mark.seconds(25)
@pytest.mark.xdist_group("heavy")
@pytest.mark.slow
def test_vm_drain(drill: Drill) -> None:
    source = drill.active()
    target = profile.other(source)
    with vm.running(source) as machine:
        wait_plan(drill, source, 0, vm.NAME, "live migration")
        drain(drill, source)
        drill.check(resources.instances(vm.NAME) == {target: "Started"}, "the drain ended before the guest had moved")
        migrated(drill, machine, source, target)


@pytest.mark.seconds(120)
@pytest.mark.xdist_group("heavy")
@pytest.mark.slow
def test_vm_crash(drill: Drill) -> None:
    """The guest's node crashes, first at rest and then in the middle of a migration."""
    with vm.running(drill.active()) as machine:
        restarted(drill, machine, "at rest")
    health.bring_about(True, PATIENCE)
    with vm.running(drill.active()) as machine:
        machine.throttle(True)
        overheat(drill, machine.host)
        machine.wait_migrating()
        restarted(drill, machine, "in mid-migration")


def restarted(drill: Drill, machine: vm.Machine, when: str) -> None:
    source, target = machine.host, profile.other(machine.host)
    off = crash_and_fence(drill, source, target)
    started = machine.wait_on(target)
    drill.mark(f"{when}: guest restarted", started)
    drill.check(off < started, f"the guest ran on {target} before {source} was off")
    machine.check_hosts(source, target)
    drill.note(f"{when}: all {machine.check_replica(target)} acknowledged writes are on {target}")
    drill.gap_ms = max(drill.gap_ms or 0, machine.client.gap_ms(drill.t0))


@pytest.mark.seconds(85)
@pytest.mark.xdist_group("heavy")
@pytest.mark.slow
def test_vm_target_down(drill: Drill) -> None:
    """The target's libvirtd dies before the decision, and on the way back while memory is being copied."""
    first = drill.active()
    second = profile.other(first)
    with vm.running(first) as machine:
        drill.inject(f"libvirtd on {second}: SIGKILL")
        hypervisor.kill(second, "libvirtd")
        wait_plan(drill, first, 1, "target-ready", "libvirt")
        overheat(drill, first)
        wait_alarm(drill, first, "libvirt")
        machine.check_uninterrupted(first)
        drill.check(not cluster.view().failures, "a migration was tried although the target was not ready")
        drill.inject(f"libvirtd on {second} is started again")
        hypervisor.start(second, "libvirtd")
        migrated(drill, machine, first, second)

        health.bring_about(True, PATIENCE)
        machine.throttle(True)
        overheat(drill, second)
        break_migration(drill, machine)
        machine.check_uninterrupted(first, second)
        drill.inject(f"libvirtd on {first} is started again")
        hypervisor.start(first, "libvirtd")
        migrated(drill, machine, first, second, first)


@pytest.mark.seconds(60)
@pytest.mark.xdist_group("heavy")
@pytest.mark.slow
def test_vm_partial(drill: Drill) -> None:
    """The peer lacks the bridge of one guest. That guest stays with an alarm, and follows once the bridge is there."""
    source = drill.active()
    target = profile.other(source)
    first = f'<constraints><rsc_location id="vm2-first" rsc="vm2" node="{source}" score="100"/></constraints>'
    second = resources.example("virtual-machine.xml", vm.LAB_SETTINGS | {"vm1": "vm2", "<constraints/>": first})
    add_bridge = ["ip", "link", "add", "dmz", "up", "type", "bridge"]
    with vm.running(source) as machine:
        for node in profile.PAIR:
            hypervisor.definition(node, "vm2").write_text(SECOND_DOMAIN)
            nodes.enter(node, ["ip", "link", "delete", "dmz"], check=False)
        nodes.enter(source, add_bridge)
        with resources.configured(second):
            wait_alarm(drill, source, "stay behind", "vm2", "dmz")
            overheat(drill, source)
            migrated(drill, machine, source, target)
            drill.served_by(target, PATIENCE)
            wait_alarm(drill, source, "partly evacuated", "vm2", "dmz")
            drill.check(resources.instances("vm2") == {source: "Started"}, f"vm2 did not stay on {source}")
            drill.check(not cluster.view().failures, "a migration of vm2 was tried")
            drill.inject(f"{target} gets the bridge")
            nodes.enter(target, add_bridge)
            drill.until("vm2 to follow", lambda: resources.instances("vm2") == {target: "Started"}, PATIENCE, 0.5)
            machine.check_uninterrupted(source, target)


def break_migration(drill: Drill, machine: vm.Machine) -> None:
    """Kills the target's libvirtd during a throttled migration, and waits for the alarm."""
    source, target = machine.host, profile.other(machine.host)
    machine.wait_migrating()
    drill.inject(f"libvirtd on {target}: SIGKILL during the migration")
    hypervisor.kill(target, "libvirtd")
    machine.throttle(False)
    wait_alarm(drill, source, MIGRATION_FAILED, "libvirt")
    # At the end of a migration libvirt restores the limit that it began with.
    machine.throttle(False)


@pytest.mark.seconds(40)
@pytest.mark.xdist_group("heavy")
@pytest.mark.slow
def test_vm_storage(drill: Drill) -> None:
    """A drain leaves the guest's storage running until the guest has left, also when the first migration fails."""
    source = drill.active()
    target = profile.other(source)
    with ThreadPoolExecutor(1) as pool, vm.running(source, resource=ON_STORAGE) as machine:
        wait_plan(drill, source, 0, vm.NAME, "live migration")
        machine.throttle(True)
        draining = pool.submit(drain, drill, source)
        break_migration(drill, machine)
        resources.wait_idle()
        drill.check(source in resources.instances("storage"), "the storage was stopped under the guest")
        drill.check(source not in cluster.view().standby, f"{source} is in standby and still runs the guest")
        machine.check_uninterrupted(source)
        drill.inject(f"libvirtd on {target} is started again")
        hypervisor.start(target, "libvirtd")
        draining.result()
        migrated(drill, machine, source, target)
        drill.check(source in cluster.view().standby, f"{source} is not in standby after its drain")
        drill.check(source not in resources.instances("storage"), f"the storage still runs on {source}")
        constraints = resources.command("cibadmin", "--query", "--scope", "constraints")
        drill.check("forewarn-drain" not in constraints, f"the drain left its ban behind: {constraints}")


@pytest.mark.seconds(500)
@pytest.mark.xdist_group("heavy")
@pytest.mark.slow
def test_vm_bad_input(drill: Drill) -> None:
    """One busy guest on a hot node meets one obstacle after another. Each is named, and the guest never stops."""
    source = drill.active()
    target = profile.other(source)
    unsafe = {'timeout="1200s" on-fail="block"': 'timeout="20s"'}
    with vm.running(source, resource=unsafe, domain={"-- idle": "-- busy"}) as machine:
        drill.inject("migrate_to has Pacemaker's default on-fail")
        fix = printed_command(drill, wait_alarm(drill, source, vm.NAME, "on-fail"), "cibadmin")
        wait_plan(drill, source, 1, "migration-safe", vm.NAME)
        drill.inject(fix)
        nodes.enter(source, ["sh", "-c", fix])
        drill.until("the alarm to end", lambda: not alarms(source, "on-fail"), PATIENCE, 0.5)
        wait_plan(drill, source, 0, vm.NAME, "live migration")

        drill.inject(f"{target} lacks the guest's bridge")
        with hypervisor.without_bridge(target):
            wait_plan(drill, source, 1, "target-ready", "bridge", hypervisor.BRIDGE)
        drill.inject(f"{target} has 64 MiB of memory left")
        with hypervisor.short_of_memory(target):
            wait_plan(drill, source, 1, "target-ready", "memory")
            overheat(drill, source)
            wait_alarm(drill, source, vm.NAME, "memory")
            drill.check(not cluster.view().failures, "a migration was tried although the target had no room")
            machine.throttle(True)

        drill.inject("the target has room, but the guest changes its memory faster than it is copied")
        outlives_timeout(drill, machine, source, target)


def outlives_timeout(drill: Drill, machine: vm.Machine, source: str, target: str) -> None:
    """Pacemaker's timeout does not end virsh. Forewarn's unit aborts the second of three migrations.

    Without that unit, the first is aborted as the alarm advises, and the third finishes late.
    """
    hypervisor.kill(source, "path-watcher")
    abort = printed_command(drill, wait_alarm(drill, source, MIGRATION_FAILED, "domjobabort"), "virsh")
    drill.stays("no retry while memory is being copied", RETRY_SECONDS + 5, lambda: cluster.view().failures, 0.5)
    machine.check_uninterrupted(source)
    drill.inject(abort)
    nodes.enter(source, ["sh", "-c", abort])

    drill.inject("the unit that aborts migrations is started")
    hypervisor.start(source, "watcher")
    retry_times_out(drill, machine)
    drill.inject("the migration is past its deadline")
    drill.until("the abort", lambda: not hypervisor.domains(target, "--transient"), ABORT_SECONDS, 0.5)
    drill.mark("aborted")
    log = nodes.directory(source) / "disk/log/forewarn/abort-migration.log"
    drill.until("the unit's report", lambda: f"Aborted the overdue migration of {vm.NAME}" in log.read_text(), 10)
    machine.check_uninterrupted(source)

    hypervisor.kill(source, "path-watcher")
    retry_times_out(drill, machine)
    drill.inject("the bandwidth limit is lifted")
    machine.throttle(False)
    drill.until("the third retry", lambda: not cluster.view().failures, THIRD_RETRY_SECONDS + PATIENCE, 3)
    migrated(drill, machine, source, target)


def retry_times_out(drill: Drill, machine: vm.Machine) -> None:
    drill.until("the retry", lambda: not cluster.view().failures, PATIENCE, 0.5)
    machine.wait_migrating()
    drill.until("the retry to time out", lambda: cluster.view().failures, PATIENCE, 0.5)


def printed_command(drill: Drill, alarm: str, program: str) -> str:
    commands: list[str] = re.findall(rf"`({program} [^`]+)`", alarm)
    drill.check(commands, f"the alarm contains no command: {alarm}")
    return commands[0]
