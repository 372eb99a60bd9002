"""`forewarn protect vm` puts a running guest under the cluster, and gives it back, without interrupting it."""

import re

import pytest
from fwlab import agent, cluster, health, profile
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.shell import say
from fwlab.workloads import hypervisor, resources, vm
from fwlab.workloads.resources import PATIENCE

from . import protect_refusals
from .protect_refusals import changes_nothing
from .steps import drain, expect, wait_alarm, wait_plan
from .stock import configuration

PROTECT: str = f"protect vm {vm.NAME} --transport tcp"
UNDO: str = f"protect vm {vm.NAME} --undo"


@pytest.mark.seconds(360)
@pytest.mark.xdist_group("heavy")
@pytest.mark.slow
@pytest.mark.spoils_lab
def test_protect(drill: Drill) -> None:
    """One boot and one TCP connection last through refusals, adoption, a drain, an undo and a second adoption."""
    # The guest ends on the node that is not the DC, so that the DC can leave afterwards.
    first = str(cluster.view().dc)
    second = profile.other(first)
    original = settings()
    with vm.outside_cluster(first) as machine:
        protect_refusals.check_all(drill, first)
        hypervisor.virsh(first, "autostart", vm.NAME)
        adopt(drill, machine)
        machine.check_uninterrupted(first)
        obstacles_are_named(drill, first)

        migrate(drill, machine)
        undo(drill, second, original, has_autostart=True)
        elect(drill, second)
        machine.check_uninterrupted(first, second)

        hypervisor.virsh(second, "autostart", "--disable", vm.NAME)
        adopt(drill, machine)
        migrate(drill, machine)
        undo(drill, first, original, has_autostart=False)
        machine.check_uninterrupted(first, second, first)
        drill.note(f"one connection, one boot, {len(machine.client.acknowledged)} writes on the shared disk")


def settings() -> str:
    """The cluster's configuration, without the time stamp that Pacemaker writes after a refresh."""
    return re.sub(r'<nvpair [^>]*name="last-lrm-refresh"[^>]*></nvpair>', "", "".join(configuration().values()))


def adopt(drill: Drill, machine: vm.Machine) -> None:
    host, peer = machine.host, profile.other(machine.host)
    drill.inject(f"the guest on {host} is protected")
    changes_nothing(drill, host, PROTECT, 0, "Plan:")
    expect(drill, host, f"{PROTECT} --apply", 0, "Next:", peer)
    drill.check(not resources.instances(vm.NAME), f"the cluster took the guest before {peer} was prepared")
    changes_nothing(drill, host, f"{PROTECT} --apply", 0, "Nothing to change.", peer)
    changes_nothing(drill, peer, PROTECT, 0, "Plan:", "Simulated:")
    expect(drill, peer, f"{PROTECT} --apply", 0)
    machine.wait_on(host)
    drill.mark(f"protected on {host}")
    drill.check(not cluster.view().failures, "an operation failed during the adoption")
    for node in profile.PAIR:
        drill.check(hypervisor.definition(node, vm.NAME).exists(), f"{node} lacks the guest's definition")
        for kind in ("--persistent", "--autostart"):
            drill.check(not hypervisor.domains(node, kind), f"virsh list {kind} still shows a guest on {node}")
        changes_nothing(drill, node, f"{PROTECT} --apply", 0, "Nothing to change.")


def wait_doctor(drill: Drill, node: str, phrase: str, is_named: bool) -> None:
    def report() -> str:
        text: str = agent.command(node, "doctor", timeout=PATIENCE).stdout
        drill.check(text and (phrase in " ".join(text.split())) == is_named, f"it says: {text}")
        return text

    say(drill.until(f"doctor to {'name' if is_named else 'omit'} '{phrase}'", report, PATIENCE, 5))


def obstacles_are_named(drill: Drill, host: str) -> None:
    login = f"qemu+tcp://{profile.other(host)}/system"
    wait_doctor(drill, host, login, False)
    drill.inject(f"{host} cannot log in to its peer's libvirt")
    with hypervisor.without_login(host):
        wait_doctor(drill, host, login, True)
    drill.inject("the guest has a snapshot")
    with hypervisor.with_snapshot(host, vm.NAME):
        wait_doctor(drill, host, "snapshot", True)
        wait_alarm(drill, host, vm.NAME, "snapshot")
        wait_plan(drill, host, 1, "target-ready", "snapshot")
    drill.inject("the guest's disk is being copied")
    with hypervisor.with_block_job(host, vm.NAME):
        wait_plan(drill, host, 1, "target-ready", "block job")
    wait_doctor(drill, host, "snapshot", False)


def migrate(drill: Drill, machine: vm.Machine) -> None:
    source = machine.host
    wait_plan(drill, source, 0, vm.NAME, "live migration")
    drain(drill, source)
    machine.wait_on(profile.other(source))
    drill.gap_ms = max(drill.gap_ms or 0, machine.client.gap_ms(drill.t0))
    health.bring_about(True, PATIENCE)


def undo(drill: Drill, host: str, original: str, has_autostart: bool) -> None:
    drill.inject(f"the guest on {host} is given back to libvirt")
    changes_nothing(drill, profile.other(host), f"{UNDO} --apply", 1, host)
    changes_nothing(drill, host, UNDO, 0, "Plan:")
    for node in (host, profile.other(host)):
        expect(drill, node, f"{UNDO} --apply", 0)
        resources.wait_idle()
        drill.check(not hypervisor.definition(node, vm.NAME).exists(), f"{node} keeps the cluster's definition")
        changes_nothing(drill, node, f"{UNDO} --apply", 0, "Nothing to change.")
    drill.check(settings() == original, f"the undo left changes behind: {settings()}")
    drill.check(not resources.instances(vm.NAME), "the cluster still shows the guest")
    drill.check(hypervisor.domains(host, "--persistent") == [vm.NAME], f"the guest is not defined on {host}")
    drill.check(bool(hypervisor.domains(host, "--autostart")) == has_autostart, "autostart is not as it was")


def elect(drill: Drill, node: str) -> None:
    """A new DC collects each node's operation history again, and would stop a guest that it finds there."""
    old = profile.other(node)
    drill.check(cluster.view().dc == old, f"{old} is no longer the DC")
    drill.inject(f"Pacemaker restarts on {old}, the DC")
    nodes.enter(old, ["systemctl", "stop", "pacemaker"], timeout=PATIENCE)
    drill.until(f"{node} to be the DC", lambda: cluster.view(node).dc == node and cluster.idle(node), PATIENCE, 0.5)
    nodes.enter(old, ["systemctl", "start", "pacemaker"], timeout=PATIENCE)
    health.bring_about(True, PATIENCE)
