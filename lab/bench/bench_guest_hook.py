#!/usr/bin/python3 -B
"""bench_guest_hook.py BUILD: a guest's start and its migration gap with the libvirt hook, and without it."""

import pathlib
import statistics
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from fwlab import cluster, lab, profile
from fwlab import node as nodes
from fwlab.shell import boottime, say, wait_for
from fwlab.topology import Topology
from fwlab.workloads import resources, vm

ROUNDS: int = 4
TARGET: float = 1.1


def set_hook(is_on: bool) -> None:
    for node in profile.PAIR:
        nodes.enter(node, ["chmod", "+x" if is_on else "-x", "/etc/libvirt/hooks/qemu.d/forewarn"])


def migration_gap(machine: vm.Machine) -> int:
    target, began = profile.other(machine.host), boottime()
    resources.command("crm_resource", "--move", "--resource", vm.NAME, "--node", target)
    machine.wait_on(target)
    resources.command("crm_resource", "--clear", "--resource", vm.NAME)
    return machine.client.gap_ms(began)


def start(machine: vm.Machine) -> int:
    """Milliseconds from the order until the guest serves its client."""
    role = ("crm_resource", "--resource", vm.NAME, "--meta", "--set-parameter", "target-role", "--parameter-value")
    resources.command(*role, "Stopped")
    wait_for("the guest to stop", lambda: "Started" not in resources.instances(vm.NAME).values(), 120, 0.3)
    resources.wait_idle()
    began, count = boottime(), len(machine.client.acknowledged)
    resources.command(*role, "Started")
    wait_for("the guest to serve", lambda: len(machine.client.acknowledged) > count, 120)
    resources.wait_idle()
    return int(machine.client.acknowledged[count].at - began) // 1_000_000


def main(build: pathlib.Path) -> None:
    with lab.temporary(build, Topology(settings="shipped")), vm.running(cluster.active(), is_shared=True) as machine:
        for measure in (migration_gap, start):
            times: dict[bool, list[int]] = {True: [], False: []}
            for is_on in (True, False, False, True) * (ROUNDS // 2):
                set_hook(is_on)
                times[is_on].append(measure(machine))
            ours, bare = statistics.median(times[True]), statistics.median(times[False])
            say(f"{measure.__name__}: {ours / bare:.2f} ({times[True]} and {times[False]} ms; target {TARGET})")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(pathlib.Path(sys.argv[1]).absolute())
