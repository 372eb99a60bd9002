"""What `drain`, `check-host` and `doctor` report about the guests of a pair. The guests have no operating system."""

import json

import pytest
from fwlab import agent, bmc, monitor, profile
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.workloads import hypervisor, resources, vm
from fwlab.workloads.resources import PATIENCE

from .protect_refusals import DOMAIN, guest
from .steps import expect, memory_error, wait_plan, wait_protected, wait_status
from .test_defaults import HOOK

OPERATOR: str = "setpriv --reuid 65534 --regid 65534 --groups forewarn-read,forewarn-admin"
PROTECT: str = f"protect vm {vm.NAME} --transport tcp --apply"


@pytest.mark.seconds(70)
@pytest.mark.xdist_group("heavy")
@pytest.mark.slow
@pytest.mark.spoils_lab
def test_guest_checks(drill: Drill) -> None:
    """A broken login or definition, a leftover constraint and a guest outside the cluster are named until repaired."""
    host = drill.active()
    peer = profile.other(host)
    with hypervisor.running(None, is_mirrored=False):
        unseen_guest(drill, host)
        protect_blank_guest(drill, host)
        broken_login(drill, host)
        broken_definition(drill, peer)
        leftover_constraint(drill, host)
        guest_outside(drill, host)
        undo_after_editing(drill, peer)


@pytest.mark.seconds(90)
@pytest.mark.xdist_group("heavy")
@pytest.mark.slow
@pytest.mark.spoils_lab
def test_vm_outside(drill: Drill) -> None:
    """Only one node has libvirt. Its guest outside the cluster is named, and shut down before the power-off."""
    host = drill.active()
    peer = profile.other(host)
    drill.check("NOT SAFE" not in expect(drill, host, f"drain {peer}", 0, "SAFE"), "it is not safe")
    expect(drill, host, f"undrain {peer}", 0)
    hypervisor.boot(host)
    with monitor.running(host, HOOK), monitor.running(peer, HOOK):
        drill.inject(f"vm2 runs on {host} outside the cluster")
        hypervisor.define(host, DOMAIN.format(name="vm2", devices=""))
        hypervisor.virsh(host, "start", "vm2")
        for node in profile.PAIR:
            wait_status(drill, node, f"{host} runs guests outside the cluster: vm2", timeout=40)
            drill.check(complaints(node, "vm2") == ["warn"], f"doctor on {node} does not warn of vm2")
        logs = [monitor.log(node) for node in profile.PAIR]
        drill.until("the message", lambda: any("outside" in log.read_text() for log in logs), PATIENCE, 1)
    memory_error(drill, host)
    drill.served_by(peer)
    log = nodes.directory(host) / "disk/log/forewarn/check-host.log"
    drill.until("the request to shut down", lambda: "Asked vm2 to shut down" in log.read_text(), PATIENCE, 0.5)
    # This guest ignores its power button.
    drill.stays("vm2 has power", 20, lambda: nodes.running(host) and hypervisor.domains(host, "--state-running"), 1)
    hypervisor.virsh(host, "destroy", "vm2")
    drill.until(f"{host} to be powered off", lambda: bmc.power(host) == "off", PATIENCE, 1)


def unseen_guest(drill: Drill, host: str) -> None:
    """The cluster has no guest yet. Then libvirt stops, and the guest runs on."""
    peer = profile.other(host)
    strict = f"drain {peer}"
    with guest(peer, "vm2", is_running=True):
        wait_status(drill, host, "outside the cluster: vm2")
        expect(drill, host, strict, 1, "NOT SAFE", "vm2")
        hypervisor.kill(peer, "libvirtd")
        expect(drill, peer, strict, 1, "NOT SAFE", "vm2")
        expect(drill, peer, "leave", 1, "outside the cluster", "vm2")
        hypervisor.start(peer, "libvirtd")
        # A query waits until libvirt has reconnected to the guest. `virsh destroy` does not, and then reports an error.
        hypervisor.virsh(peer, "dommemstat", "vm2")
    hypervisor.kill(peer, "libvirtd")
    expect(drill, peer, strict, 0, "SAFE")
    hypervisor.start(peer, "libvirtd")
    expect(drill, peer, "undrain", 0)


def protect_blank_guest(drill: Drill, host: str) -> None:
    hypervisor.define(host, DOMAIN.format(name=vm.NAME, devices="").replace("2</uuid>", "1</uuid>"))
    for node in (host, profile.other(host)):
        expect(drill, node, PROTECT, 0)
    wait_protected(drill)


def complaints(node: str, phrase: str) -> list[str]:
    """The status of each of doctor's rows that is not ok and contains the phrase."""
    report = json.loads(agent.command(node, "doctor", "-o", "json", timeout=PATIENCE).stdout)
    return [row["status"] for row in report["results"] if row["status"] != "ok" and phrase in json.dumps(row)]


def named_everywhere(drill: Drill, check: str, summary: str) -> None:
    for node in profile.PAIR:
        drill.check(not wait_status(drill, node, summary).startswith("PROTECTED"), f"{node} still says PROTECTED")
        found = complaints(node, check)
        drill.check(found == ["fail"], f"doctor on {node} lists {check} as {found}")


def broken_login(drill: Drill, host: str) -> None:
    peer = profile.other(host)
    drill.inject(f"{host} cannot log in to its peer's libvirt")
    with hypervisor.without_login(host):
        expect(drill, host, "check-host", 0, f"No guest can migrate from {host} to {peer}")
        named_everywhere(drill, "migration-login", f"{host} cannot log in to libvirt on {peer}")
    expect(drill, host, "check-host", 0, "No fault")
    wait_protected(drill)
    drill.no_move()


def broken_definition(drill: Drill, node: str) -> None:
    path = hypervisor.definition(node, vm.NAME)
    original = path.read_text()
    drill.inject(f"the guest's definition on {node} has a typing error")
    path.write_text(original.replace("</memory>", "<memory>"))
    expect(drill, node, "check-host", 0, f"/etc/libvirt/{vm.NAME}.xml")
    named_everywhere(drill, "guest-definition", f"{vm.NAME} cannot start on {node}, where /etc/libvirt")
    drill.inject("a comment hides the name from the resource agent; then the file is missing")
    path.write_text(original.replace("</name>", "</name> <!-- web -->"))
    expect(drill, node, "check-host", 0, f"/etc/libvirt/{vm.NAME}.xml")
    path.unlink()
    expect(drill, node, "check-host", 0, f"/etc/libvirt/{vm.NAME}.xml")
    path.write_text(original)
    expect(drill, node, "check-host", 0, "No fault")
    wait_protected(drill)


def leftover_constraint(drill: Drill, host: str) -> None:
    name = f"{vm.NAME}-first-start"
    drill.inject(f"the constraint {name} is left behind")
    constraint = f'<rsc_location id="{name}" rsc="{vm.NAME}" node="{host}" score="INFINITY"/>'
    resources.command("cibadmin", "--create", "--scope", "constraints", "--xml-text", constraint)
    found = complaints(host, f"has not finished, so the constraint {name}")
    drill.check(found == ["warn"], f"doctor lists {name} as {found}")
    expect(drill, host, PROTECT, 0, f"{name}: remove")
    drill.until(f"doctor to omit {name}", lambda: not complaints(host, name), PATIENCE, 2)


def guest_outside(drill: Drill, host: str) -> None:
    peer = profile.other(host)
    strict = f"drain {host}"
    unsafe = f"NOT SAFE to power off {host}: it still runs guests outside the cluster: vm2."
    drill.inject(f"vm2 runs on {host} outside the cluster")
    with guest(host, "vm2", is_running=True):
        wait_plan(drill, host, 0, vm.NAME, "live migration")
        for node in (peer, host):
            expect(drill, node, strict, 1, unsafe)
        for node in (peer, host):
            done = nodes.enter(node, f"{OPERATOR} forewarn {strict}".split(), timeout=PATIENCE, check=False)
            drill.check(done.returncode == 1 and "NOT SAFE" in done.stdout, f"an operator on {node} gets: {done}")
        drill.check(resources.instances(vm.NAME) == {peer: "Started"}, "the cluster's guest has not moved")
    drill.inject("vm2 is off")
    drill.check("NOT SAFE" not in expect(drill, host, strict, 0, "SAFE"), "NOT SAFE ended with 0")
    # The peer learns of it with the node's next report.
    done = drill.until("SAFE from the peer", lambda: agent.command(peer, *strict.split(), check=True), PATIENCE, 1)
    drill.check(done.stdout.splitlines()[-1].startswith("SAFE"), f"the peer says: {done.stdout}")
    drill.mark("SAFE from the peer")


def undo_after_editing(drill: Drill, host: str) -> None:
    drill.inject("an editor adds a byte-order mark, an XML declaration and CRLF to the definitions")
    for node in (host, profile.other(host)):
        path = hypervisor.definition(node, vm.NAME)
        path.write_text('<?xml version="1.0"?>\n' + path.read_text(), encoding="utf-8-sig", newline="\r\n")
        expect(drill, node, "check-host", 0, "No fault")
        expect(drill, node, f"protect vm {vm.NAME} --undo --apply", 0)
        drill.check(not path.exists(), f"{node} keeps the cluster's definition")
    drill.check(hypervisor.domains(host, "--state-running") == [vm.NAME], "the undo stopped the guest")
