"""What a planned move costs the clients of a VM and of PostgreSQL, each against a baseline of the same run."""

import statistics

from . import bmc, cluster, health, profile
from .profile import CRITICAL
from .shell import boottime, say
from .workloads import hypervisor, resources, vm
from .workloads.resources import PATIENCE

VM_TARGET, POSTGRESQL_TARGET = 1.5, 1 / 3
ROUND_TRIPS = {False: 3, True: 10}


def compare(label: str, gap: float, baseline: float, target: float) -> dict[str, object]:
    ratio = gap / baseline
    return {
        label: {"ms": gap, "baseline ms": baseline, "ratio": round(ratio, 2), "target": round(target, 2)},
        "misses": [f"{label} is {ratio:.2f}; the target is {target:.2f}"] if ratio > target else [],
    }


def switchover(planned: int, crashed: int) -> dict[str, object]:
    return compare("PostgreSQL switchover gap / crash gap", planned, crashed, POSTGRESQL_TARGET)


def migrations(long: bool) -> dict[str, object]:
    """Round trips of one guest, in turns after a warning and by virsh alone. Medians are compared."""
    ours: list[int] = []
    bare: list[int] = []
    health.bring_about(True, PATIENCE)
    with vm.running(cluster.active()) as machine:
        for _ in range(ROUND_TRIPS[long]):
            ours += [after_warning(machine), after_warning(machine)]
            set_maintenance(True)
            try:
                bare += [by_virsh(machine), by_virsh(machine)]
            finally:
                set_maintenance(False)
            say(f"  gaps after a warning {ours[-2:]} ms, by virsh migrate {bare[-2:]} ms")
        machine.client.check_one_connection()
    return compare("VM gap / gap of virsh migrate", statistics.median(ours), statistics.median(bare), VM_TARGET)


def set_maintenance(enabled: bool) -> None:
    resources.command("crm_resource", "-r", vm.NAME, "--meta", "-p", "maintenance", "-v", str(enabled).lower())
    resources.wait_idle()


def after_warning(machine: vm.Machine) -> int:
    source, began = machine.host, boottime()
    bmc.set_sensor(source, "CPU Temp", CRITICAL)
    machine.wait_on(profile.other(source))
    gap = machine.client.gap_ms(began)
    health.bring_about(True, PATIENCE)
    return gap


def by_virsh(machine: vm.Machine) -> int:
    source, began = machine.host, boottime()
    peer = f"qemu+tcp://{profile.other(source)}/system"
    hypervisor.virsh(source, "migrate", "--live", "--auto-converge", vm.NAME, peer)
    machine.client.wait_served()
    return machine.client.gap_ms(began)
