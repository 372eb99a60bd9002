"""The groups of drills on emulated servers.

A group is a sequence: for example, `boot` checks that the findings latched by earlier drills survive a reboot.
"""

from collections.abc import Callable

import pytest
from fwmetal.drill import Drill
from fwmetal.stages import Stage

from . import (
    daemon,
    database,
    faults,
    forming,
    install,
    kernel_log,
    notify,
    power,
    release,
    replica,
    rights,
    senses,
    standalone,
    storage,
    upkeep,
    vm_disks,
    vm_drbd,
    vm_hangs,
    vm_repair,
)

Work = Callable[[Drill], None]
Perform = Callable[[Work], None]


def drills(*bodies: object) -> pytest.MarkDecorator:
    return pytest.mark.parametrize("work", bodies)


def spoiling(work: Work) -> object:
    return pytest.param(work, marks=pytest.mark.spoils_lab)


@pytest.mark.stage(Stage.SERVER)
@drills(
    install.package,
    install.missing,
    install.never_started,
    install.newer_file,
    senses.temperature,
    senses.fan,
    senses.power_supply,
    senses.drive_slot,
    senses.hwmon,
    senses.link,
    senses.machine_check,
    senses.pcie,
    senses.sas,
    senses.mirror,
    senses.nvme,
    senses.event_log,
    install.boot,
    install.half_an_upgrade,
    spoiling(install.purge),
    spoiling(install.masked),
)
def test_senses(perform: Perform, work: Work) -> None:
    perform(work)


@pytest.mark.stage(Stage.SERVER)
@drills(install.package, standalone.single_server)
def test_standalone(perform: Perform, work: Work) -> None:
    perform(work)


@pytest.mark.stage(Stage.SERVER)
@drills(install.package, spoiling(database.crash_recovery))
def test_database(perform: Perform, work: Work) -> None:
    perform(work)


@pytest.mark.stage(Stage.SERVER)
@drills(
    install.package,
    storage.lvm_raid,
    storage.btrfs_mirror,
    storage.zfs_mirror,
    storage.multipath,
    kernel_log.mirrored_medium_errors,
    spoiling(kernel_log.medium_error),
)
def test_storage(perform: Perform, work: Work) -> None:
    perform(work)


@pytest.mark.stage(Stage.PAIR)
@drills(
    forming.by_the_guide,
    rights.privileges,
    rights.passwords,
    daemon.reload,
    daemon.damaged_state,
    daemon.daemon_hangs,
    daemon.daemon_dies,
)
def test_install(perform: Perform, work: Work) -> None:
    perform(work)


@pytest.mark.stage(Stage.PAIR)
@drills(upkeep.maintenance, upkeep.reboots, upkeep.upgrade)
def test_upkeep(perform: Perform, work: Work) -> None:
    perform(work)


@pytest.mark.stage(Stage.PAIR)
@drills(
    faults.disk_full,
    faults.memory_pressure,
    faults.blocked_disk,
    faults.bmc_hang,
    faults.clock_step,
    replica.fatal_check,
)
def test_faults(perform: Perform, work: Work) -> None:
    perform(work)


@pytest.mark.stage(Stage.PAIR)
@drills(replica.gate, replica.freeze, spoiling(replica.sbd))
def test_replica(perform: Perform, work: Work) -> None:
    perform(work)


@pytest.mark.stage(Stage.PAIR)
@drills(power.ups_probe, power.bmc_reset, spoiling(power.sbd_power_loss))
def test_power(perform: Perform, work: Work) -> None:
    perform(work)


@pytest.mark.stage(Stage.PAIR)
@drills(spoiling(database.automatic_rejoin))
def test_rejoin(perform: Perform, work: Work) -> None:
    perform(work)


@pytest.mark.stage(Stage.GUEST)
@drills(
    vm_drbd.protect,
    vm_drbd.live_migration,
    vm_drbd.switch_restart,
    vm_drbd.host_crash,
    vm_drbd.switch_restart_migrating,
    vm_drbd.active_notices_first,
    vm_drbd.idle_notices_first,
    vm_drbd.stale_copy,
)
def test_vm_drbd(perform: Perform, work: Work) -> None:
    perform(work)


@pytest.mark.stage(Stage.GUEST)
@drills(vm_drbd.protect, vm_disks.add, vm_disks.grow, spoiling(vm_disks.move_and_crash))
def test_vm_disks(perform: Perform, work: Work) -> None:
    perform(work)


@pytest.mark.stage(Stage.GUEST)
@drills(
    vm_drbd.protect,
    vm_repair.host_faults,
    vm_repair.replace_disk,
    vm_repair.overdue_migration,
    vm_repair.split_brain,
    spoiling(vm_repair.undo),
)
def test_vm_repair(perform: Perform, work: Work) -> None:
    perform(work)


@pytest.mark.stage(Stage.GUEST)
@drills(
    vm_drbd.protect,
    vm_hangs.root_hangs,
    vm_hangs.standby_root_hangs,
    vm_hangs.standby_disk_hangs,
    vm_hangs.dead_link,
    spoiling(vm_hangs.busy_storage),
)
def test_vm_hangs(perform: Perform, work: Work) -> None:
    perform(work)


@pytest.mark.on_request
@pytest.mark.stage(Stage.SERVER)
@drills(spoiling(release.from_release))
def test_release(perform: Perform, work: Work) -> None:
    perform(work)


@pytest.mark.on_request
@pytest.mark.stage(Stage.SERVER)
@drills(
    install.package,
    rights.privileges,
    senses.temperature,
    notify.notification,
    install.boot,
    spoiling(install.purge),
)
def test_smoke(perform: Perform, work: Work) -> None:
    perform(work)
