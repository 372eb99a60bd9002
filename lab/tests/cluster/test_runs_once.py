"""I7 against libvirt and the kernel: nothing that an operator does leaves a guest or an address twice."""

import contextlib
import itertools
import re
import shutil
import signal
from collections.abc import Iterator

import pytest
from fwlab import agent, cluster, profile
from fwlab import node as nodes
from fwlab.audit import truth
from fwlab.drill import Drill
from fwlab.shell import say
from fwlab.workload_numbers import set_maintenance
from fwlab.workloads import hypervisor, resources, vm
from fwlab.workloads.resources import PATIENCE

from .protect_refusals import guest
from .steps import alarms, expect, wait_alarm, wait_protected, wait_status

FILE: str = f"/etc/libvirt/{vm.NAME}.xml"
HOOK: str = "/etc/libvirt/hooks/qemu.d/forewarn"
SAVED: str = "/var/lib/libvirt/images/saved"
PROTECTED: str = "is protected by the cluster"
MOUNT: str = """<configuration><resources><clone id="images-clone">
<primitive id="images" class="ocf" provider="heartbeat" type="Filesystem"><instance_attributes id="images-i">
<nvpair id="images-d" name="device" value="tmpfs"/><nvpair id="images-t" name="fstype" value="tmpfs"/>
<nvpair id="images-p" name="directory" value="/run/lab/images"/></instance_attributes></primitive>
</clone></resources><constraints/></configuration>"""
DISK: str = """<disk type="file"><driver name="qemu" type="raw"/>
<source file="/run/lab/images/vm2.img"/><target dev="vda"/></disk>"""


def hosts() -> list[str]:
    """The nodes with a QEMU process of the guest, under any name."""
    return [node for node in profile.PAIR if nodes.processes(node, "qemu-system-x86_64")]


def definition(node: str) -> str:
    return hypervisor.definition(node, vm.NAME).read_text()


def virsh(drill: Drill, node: str, command: str, refusal: str | None = None) -> None:
    done = nodes.enter(node, ["virsh", "--connect", "qemu:///system", command], timeout=PATIENCE, check=False)
    say(f"  {node}# virsh {command}\n    {(done.stderr or done.stdout).strip()}")
    if refusal is None:
        drill.check(done.returncode == 0, f"virsh {command} failed on {node}")
    else:
        drill.check(done.returncode != 0 and refusal in done.stderr, f"virsh {command} was not refused on {node}")
    drill.check(len(hosts()) <= 1, f"virsh {command} left the guest on both nodes")


def settled(drill: Drill, machine: vm.Machine) -> str:
    """Status names the one node on which the guest executes."""
    drill.until("one guest", lambda: [machine.host] == hosts() == list(resources.instances(vm.NAME)), PATIENCE, 1)
    machine.wait_on(machine.host)
    cluster.cleanup()
    wait_protected(drill)
    for node in profile.PAIR:
        lines = agent.status_text(node).splitlines()
        rows = [row.split()[0] for row in lines if row.startswith("node-") and vm.NAME in row]
        drill.check(rows == hosts(), f"status on {node} has the guest on {rows}, and libvirt on {hosts()}")
    return machine.host


@contextlib.contextmanager
def without_daemons() -> Iterator[None]:
    for node, service in itertools.product(profile.PAIR, ("forewarnd", "forewarn-actuator")):
        nodes.enter(node, ["touch", f"/run/lab/{service}.hold"])
        nodes.signal_process(node, service, signal.SIGKILL)
    yield
    for node in profile.PAIR:
        nodes.enter(node, ["sh", "-c", "rm /run/lab/*.hold"])


@contextlib.contextmanager
def without_hook(node: str) -> Iterator[None]:
    nodes.enter(node, ["chmod", "-x", HOOK])
    try:
        yield
    finally:
        nodes.enter(node, ["chmod", "+x", HOOK])


@pytest.mark.seconds(240)
@pytest.mark.xdist_group("heavy")
@pytest.mark.slow
@pytest.mark.spoils_lab
def test_virsh(drill: Drill) -> None:
    """Each virsh command that starts, moves, saves, restores, defines or stops the protected guest, on either node."""
    host = drill.active()
    peer = profile.other(host)
    with vm.running(host, is_shared=True) as machine:
        drill.until("its disks in the CIB", lambda: "forewarn-disks" in resources.command("cibadmin", "-Q"), PATIENCE)
        drill.inject("Forewarn's daemons are down")
        with without_daemons():
            refusals(drill, host)
        machine.check_uninterrupted(host)
        migration_in_maintenance(drill, machine)
        machine.check_uninterrupted(host, peer)
        second_copy(drill, machine)
        stops(drill, machine)
        machine.check_replica(host)


def refusals(drill: Drill, host: str) -> None:
    peer = profile.other(host)
    target = f"{vm.NAME} qemu+tcp://{peer}/system"
    for options in ("--live", "", "--live --p2p", "--live --persistent --undefinesource", "--live --suspend"):
        virsh(drill, host, f"migrate {options} {target}", f"crm_resource --move --resource {vm.NAME} --node {peer}")
    virsh(drill, host, f"migrate --live --dname other {target}", "would write to a disk")
    virsh(drill, host, f"create {FILE}", "already")
    for node in (host, peer):
        virsh(drill, node, f"define {FILE}")
    for command in (f"start {vm.NAME}", f"start --paused {vm.NAME}", f"create {FILE}"):
        virsh(drill, peer, command, PROTECTED)
    virsh(drill, peer, f"domrename {vm.NAME} renamed")
    virsh(drill, peer, "start renamed", "would write to a disk")
    virsh(drill, peer, f"domrename renamed {vm.NAME}")
    drill.inject(f"libvirt on {peer} restarts, with autostart")
    virsh(drill, peer, f"autostart {vm.NAME}")
    hypervisor.kill(peer, "libvirtd")
    nodes.enter(peer, ["rm", "-f", "/run/libvirt/qemu/autostarted"])
    hypervisor.start(peer, "libvirtd")
    log = nodes.directory(peer) / "disk/log/libvirt/libvirtd.log"
    drill.until("the refused autostart", lambda: "Failed to autostart" in log.read_text(), PATIENCE, 0.5)
    for node in (host, peer):
        virsh(drill, node, f"undefine {vm.NAME}")
    virsh(drill, host, f"suspend {vm.NAME}; resume {vm.NAME}")
    drill.inject(f"Pacemaker is stopped on {peer}")
    nodes.enter(peer, ["systemctl", "stop", "pacemaker"], timeout=PATIENCE)
    virsh(drill, peer, f"create {FILE}", "Pacemaker does not answer")
    virsh(drill, host, f"migrate --live {target}", "Pacemaker does not answer")
    nodes.enter(peer, ["systemctl", "start", "pacemaker"], timeout=PATIENCE)


def migration_in_maintenance(drill: Drill, machine: vm.Machine) -> None:
    """Pacemaker then misses the guest, and tries to start it where it was."""
    host = settled(drill, machine)
    peer = profile.other(host)
    drill.inject("the guest is migrated while it is unmanaged")
    set_maintenance(True)
    virsh(drill, peer, f"create {FILE}", f"is running on {host}")
    virsh(drill, host, f"migrate --offline --persistent {vm.NAME} qemu+tcp://{peer}/system")
    virsh(drill, peer, f"start {vm.NAME}", f"is running on {host}")
    virsh(drill, peer, f"undefine {vm.NAME}")
    virsh(drill, host, f"migrate --live {vm.NAME} qemu+tcp://{peer}/system")
    copy = re.sub(r"<uuid>.*</uuid>", "", definition(peer).replace(f"<name>{vm.NAME}<", "<name>copy<"))
    hypervisor.define(peer, copy)
    virsh(drill, peer, "start copy", f"is running on {peer}")
    virsh(drill, peer, "undefine copy")
    drill.inject(f"{peer} leaves the cluster with the guest, which is then managed again")
    nodes.enter(peer, ["systemctl", "stop", "pacemaker"], timeout=PATIENCE)
    nodes.enter(host, ["crm_resource", "-r", vm.NAME, "--meta", "-p", "maintenance", "-v", "false"])
    failed = f"fail-count-{vm.NAME}#start_0"
    drill.until("the refused start", lambda: failed in nodes.enter(host, ["cibadmin", "-Q"]).stdout, PATIENCE, 1)
    drill.check(hosts() == [peer], f"the guest runs on {hosts()}")
    nodes.enter(peer, ["systemctl", "start", "pacemaker"], timeout=PATIENCE)
    drill.until("the cluster to follow", lambda: resources.instances(vm.NAME) == {peer: "Started"}, PATIENCE, 1)
    settled(drill, machine)


def second_copy(drill: Drill, machine: vm.Machine) -> None:
    peer = profile.other(machine.host)
    drill.inject(f"a paused second copy is started on {peer}, without the hook")
    with without_hook(peer):
        expect(drill, peer, "check-host", 0, HOOK)
        hypervisor.virsh(peer, "create", "--paused", FILE)
    expect(drill, peer, "check-host", 0)
    for node in profile.PAIR:
        wait_alarm(drill, node, f"The guest {vm.NAME} runs on {peer}", "virsh destroy")
        drill.check(agent.status_text(node).startswith("NOT PROTECTED"), f"{node} says PROTECTED")
    virsh(drill, peer, f"destroy {vm.NAME}")
    settled(drill, machine)


def stops(drill: Drill, machine: vm.Machine) -> None:
    host = machine.host
    drill.inject("the guest is saved, and restored on the other node")
    virsh(drill, host, f"shutdown {vm.NAME}; reboot {vm.NAME}")
    virsh(drill, host, f"save {vm.NAME} {SAVED}")
    shutil.copy(hypervisor.images(host) / "saved", hypervisor.images(profile.other(host)))
    virsh(drill, profile.other(host), f"restore {SAVED}", PROTECTED)
    for command in (f"destroy {vm.NAME}", f"define {FILE}; managedsave {vm.NAME}; undefine --managed-save {vm.NAME}"):
        host = settled(drill, machine)
        virsh(drill, host, f"restore {SAVED}", "already")
        drill.inject(f"virsh {command}")
        virsh(drill, host, command)
        virsh(drill, profile.other(host), f"create {FILE}", PROTECTED)
    host = settled(drill, machine)
    drill.inject("the guest is disabled")
    resources.command("crm_resource", "-r", vm.NAME, "--meta", "-p", "target-role", "-v", "Stopped")
    drill.until("the guest to stop", lambda: not hosts() and not resources.instances(vm.NAME), PATIENCE, 0.5)
    for node in profile.PAIR:
        virsh(drill, node, f"create {FILE}", f"pcs resource enable {vm.NAME}")
    drill.inject("the guest gets another name in its definitions, and is enabled")
    for node in profile.PAIR:
        hypervisor.definition(node, vm.NAME).write_text(definition(node).replace(f"<name>{vm.NAME}<", "<name>web<"))
    resources.command("crm_resource", "-r", vm.NAME, "--meta", "-p", "target-role", "-v", "Started")
    drill.until("its start", lambda: len(hosts()) == 1, PATIENCE, 0.5)
    machine.client.wait_served()
    resources.wait_idle()
    resources.command("crm_resource", "-r", vm.NAME, "--meta", "-p", "target-role", "-v", "Stopped")
    drill.until("the guest to stop", lambda: not hosts() and not resources.instances(vm.NAME), PATIENCE, 0.5)


@pytest.mark.seconds(40)
@pytest.mark.xdist_group("heavy")
@pytest.mark.slow
@pytest.mark.spoils_lab
def test_drain_under_guest(drill: Drill) -> None:
    """A guest outside the cluster runs from a file system that the drain would unmount."""
    host = drill.active()
    for node in profile.PAIR:
        nodes.enter(node, ["mkdir", "/run/lab/images"])
    with hypervisor.running(None, is_mirrored=False), resources.configured(MOUNT):
        drill.until("the file system", lambda: len(resources.instances("images")) == 2, PATIENCE, 0.5)
        resources.wait_idle()
        nodes.enter(host, ["truncate", "--size=1M", "/run/lab/images/vm2.img"])
        with guest(host, "vm2", DISK, is_running=True):
            for node in profile.PAIR:
                wait_status(drill, node, "outside the cluster: vm2")
                resources.wait_idle()
                expect(drill, node, f"drain {host}", 1, "could kill", "vm2", "NOT SAFE")
            drill.check(hosts() == [host], "the guest was killed")
            drill.no_move()
        drill.until("the report", lambda: not alarms(host, "vm2"), PATIENCE, 0.5)
        expect(drill, host, "drain", 0, "SAFE")
        expect(drill, host, "undrain", 0)


@pytest.mark.seconds(50)
@pytest.mark.slow
@pytest.mark.spoils_lab
def test_address_twice(drill: Drill) -> None:
    """IPaddr2 without `nic` does not find its address on a link that is down, and so leaves it behind."""
    host = drill.active()
    drill.inject(f"ip link set eth0 down on {host}")
    resources.command("crm_resource", "--resource", "vip", "--delete-parameter", "nic")
    resources.wait_idle()
    nodes.enter(host, ["ip", "link", "set", "eth0", "down"])
    drill.until("the address on both nodes", lambda: len(truth.holders(profile.VIP)) == 2, PATIENCE, 0.5)
    nodes.enter(host, ["ip", "link", "set", "eth0", "up"])
    for node in profile.PAIR:
        alarm = wait_alarm(drill, node, f"{host} has the address {profile.VIP}")
        drill.check(agent.status_text(node).startswith("NOT PROTECTED"), f"{node} says PROTECTED")
    nodes.enter(host, ["sh", "-c", alarm.split("`")[1]])
    drill.check(truth.holders(profile.VIP) == [profile.other(host)], "the advice has not removed the address")
    drill.until("the alarm to end", lambda: not any(alarms(node, profile.VIP) for node in profile.PAIR), PATIENCE, 0.5)
