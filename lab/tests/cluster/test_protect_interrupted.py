"""`forewarn protect vm` and its undo are killed before each of their changes."""

import itertools
from xml.etree import ElementTree

import pytest
from fwlab import node as nodes
from fwlab import profile
from fwlab.drill import Drill
from fwlab.shell import Violation
from fwlab.workloads import hypervisor, resources, vm
from fwlab.workloads.resources import PATIENCE

from .steps import expect
from .test_guest_checks import PROTECT
from .test_protect import settings

A, B = profile.PAIR
UNDO = f"protect vm {vm.NAME} --undo --apply"
INSTALL = f"""env HOME=/run/lab PATH=/usr/sbin:/usr/bin virt-install --name {vm.NAME} --memory 128 --osinfo debian11
    --virt-type qemu --boot uefi --import --tpm none --disk none --network none --graphics vnc
    --autostart --noautoconsole"""


def starters() -> list[str]:
    """Who can start the guest."""
    status = ElementTree.fromstring(resources.command("crm_mon", "-1r", "--output-as=xml"))
    managed = ["cluster" for _ in status.iterfind(f".//resource[@id='{vm.NAME}'][@managed='true']")]
    return managed + [node for node in (A, B) if hypervisor.domains(node, "--persistent")]


def is_interrupted(drill: Drill, node: str, command: str, count: int) -> bool:
    argv = [profile.LAB / "node/interrupt", count, "forewarn", *command.split()]
    done = nodes.enter(node, argv, check=False, timeout=PATIENCE)
    resources.wait_idle()
    if len(starters()) > 1:
        raise Violation(f"before change {count} of {command}, {' and '.join(starters())} can both start the guest")
    drill.check(done.returncode in (0, 137), f"it ended with {done.returncode}: {done.stderr}")
    return bool(done.returncode)


@pytest.mark.seconds(360)
@pytest.mark.xdist_group("heavy")
@pytest.mark.slow
@pytest.mark.spoils_lab
def test_protect_interrupted(drill: Drill) -> None:
    """At most one party can then start the UEFI guest. A second run completes the command, and an undo reverts it."""
    original = settings()

    def complete() -> None:
        for node in (A, B):
            expect(drill, node, PROTECT, 0)
        drill.check(starters() == ["cluster"] and "first-start" not in settings(), "the second run did not finish")

    def revert() -> None:
        for node in (A, B):
            expect(drill, node, UNDO, 0)
            drill.check(not hypervisor.definition(node, vm.NAME).exists(), f"{node} keeps the definition")
        drill.check(starters() == [A] and hypervisor.domains(A, "--autostart"), "libvirt has not got the guest back")
        drill.check(settings() == original, f"the undo left changes behind: {settings()}")
        drill.check(hypervisor.virsh(A, "domid", vm.NAME) == first_id, "the guest was restarted")

    with hypervisor.running(None, is_mirrored=False):
        nodes.enter(A, INSTALL.split(), timeout=PATIENCE)
        # Its firmware would keep a processor busy.
        hypervisor.virsh(A, "suspend", vm.NAME)
        first_id = hypervisor.virsh(A, "domid", vm.NAME)
        for node, completes in itertools.product((A, B), (True, False)):
            for count in itertools.count(1):
                if node == B:
                    expect(drill, A, PROTECT, 0)
                was_killed = is_interrupted(drill, node, PROTECT, count)
                if completes:
                    complete()
                revert()
                if not was_killed:
                    break
            drill.check(count > 1, "nothing was interrupted")
            drill.note(f"{count - 1} interruptions on {node}, each {'completed' if completes else 'undone'}")
        for count in itertools.count(1):
            complete()
            was_killed = is_interrupted(drill, A, UNDO, count)
            revert()
            if not was_killed:
                break
        drill.note(f"{count - 1} interruptions of the undo")
