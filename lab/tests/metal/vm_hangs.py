"""Drives hang and a link dies under a virtual machine on DRBD."""

import contextlib
import time
from collections.abc import Iterator

from fwlab.shell import boottime
from fwmetal import nested, vm_guide
from fwmetal.drill import Drill
from fwmetal.server import CLUSTER, REPLICATION, Server

from . import storage_steps
from . import vm_steps as steps

# Longer than the peer waits before it powers a hung node off.
LONG_SECONDS: int = 110


def limit(server: Server, drive: str, bytes_per_second: int) -> None:
    """0 for no limit."""
    others = dict.fromkeys(("bps_rd", "bps_wr", "iops", "iops_rd", "iops_wr"), 0)
    server.monitor("block_set_io_throttle", device=f"{drive}-disk", bps=bytes_per_second, **others)


@contextlib.contextmanager
def hung(drill: Drill, server: Server, drive: str) -> Iterator[None]:
    """QEMU lets one request pass, and then makes the others wait for an hour or more."""
    drill.inject(f"the {drive} drive of {server.name} hangs")
    limit(server, drive, 1)
    try:
        yield
    finally:
        if server.is_on():
            limit(server, drive, 0)


def drop_caches(server: Server) -> None:
    """The program that starts afterwards has to be read from the disk."""
    server.run("systemctl is-active forewarn-stall && sync --file-system /")
    server.begin("echo 3 >/proc/sys/vm/drop_caches; sleep 5; ls -lR /usr")
    time.sleep(3)


def names(drill: Drill, asked: Server, stalled: Server, device: str) -> None:
    def found() -> str:
        text = " ".join(asked.attempt("forewarn status")[1].split())
        return text if f"a drive of {stalled.name} has stalled" in text and device in text else ""

    drill.note(drill.wait(f"{asked.name} to name {device}", found)[:200])


def root_hangs(drill: Drill) -> None:
    active, idle = steps.roles(drill)
    drop_caches(active)
    with hung(drill, active, "root"):
        drill.fenced(active)
    steps.writes_on(drill, idle)
    drill.wait("the reason", lambda: "controller hung" in " ".join(idle.attempt("forewarn status")[1].split()))
    vm_guide.follow(drill.rack, "When a node crashes", active)
    steps.intact(drill, idle, restarts=1)


def standby_root_hangs(drill: Drill) -> None:
    """It is powered off only if its Pacemaker stops answering, which depends on what that has to read."""
    active, idle = steps.roles(drill)
    drop_caches(idle)
    with hung(drill, idle, "root"):
        names(drill, active, idle, "vda")
        time.sleep(max(0, LONG_SECONDS + 30 - drill.seconds()))
        steps.writes_on(drill, active)
    time.sleep(20)
    drill.note(f"{idle.name} is {'on' if idle.is_on() else 'off'}")
    if not idle.is_on():
        vm_guide.follow(drill.rack, "When a node crashes", idle)
    steps.intact(drill, active)


def standby_disk_hangs(drill: Drill) -> None:
    """DRBD drops the copy, and the guest goes on. When its own disk then hangs, a power-off would lose those writes."""
    active, idle = steps.roles(drill)
    # The driver's reset would make QEMU complete the requests.
    drill.rack.both(lambda server: server.run("echo 3600000 >/sys/block/nvme0n1/queue/io_timeout"))
    with hung(drill, idle, "nvme"):
        names(drill, active, idle, "nvme0n1")
        nested.wait_drbd(active, "ro:Primary/Unknown")
        steps.writes_on(drill, active)
    with steps.link_cut(drill, active), hung(drill, active, "nvme"):
        drill.wait("the alarm", lambda: any("is not powered off" in alarm for alarm in idle.status()["alarms"]))
        drill.stays(f"{active.name} runs", 15, active.is_on)
    steps.intact(drill, active)


def dead_link(drill: Drill) -> None:
    """The nodes' names are on the service link, and SSH knows the host key by that name alone."""
    rack = drill.rack
    active, idle = steps.roles(drill)

    def doctor(wanted: str) -> None:
        text = " ".join(active.attempt("forewarn doctor", 300)[1].split())
        drill.check(wanted in text, f"doctor says: {text}")

    doctor("If eth0 dies, no guest can migrate")
    second = rf"s/ring0_addr: 10.0.{CLUSTER}.\(.\)/&\n        ring1_addr: 10.0.{REPLICATION}.\1/"
    rack.both(lambda server: server.run(f"sed -i '{second}' /etc/corosync/corosync.conf"))
    active.run("corosync-cfgtool -R")
    doctor(f"If eth0 dies, guests migrate to {idle.name} over eth1")
    drill.inject(f"eth0 of {active.name} loses its carrier")
    active.link(CLUSTER, False)
    steps.writes_on(drill, idle)
    active.link(CLUSTER, True)
    steps.intact(drill, idle)


def busy_storage(drill: Drill) -> None:
    """At once, on the guest's node: an array is rebuilt, a multipath device changes its path, and a drive spins up."""
    active, _ = steps.roles(drill)
    first, second = (f"/dev/disk/by-id/scsi-*SAS{index}{active.number}" for index in (0, 1))
    active.run(f"mdadm --create /dev/md0 --run --level 1 --raid-devices 2 {first} missing")
    active.run("modprobe scsi_debug add_host=2 vpd_use_hostno=0 dev_size_mb=8 && udevadm settle")
    good, bad = active.run("basename -a /sys/bus/pseudo/drivers/scsi_debug/adapter*/host*/target*/*/block/*").split()
    table = f"0 16384 multipath 1 queue_if_no_path 0 1 1 round-robin 0 2 1 /dev/{good} 1 /dev/{bad} 1"
    active.run(f"dmsetup create mpatha --uuid mpath-lab --table '{table}'")
    places = {"array": "/dev/md0", "paths": "/dev/mapper/mpatha", "single": "/dev/disk/by-id/ata-*SATA?"}
    for name, device in places.items():
        storage_steps.mount(active, device, name)
        active.begin(f"while sleep 2; do echo >/srv/{name}/file; sync /srv/{name}/file; done")
    time.sleep(90)
    drill.inject("the rebuild begins, and a path fails while its device is suspended")
    active.run(f"echo 1000 >/sys/block/md0/md/sync_speed_max && mdadm /dev/md0 --add {second}")
    active.run(f"dmsetup message mpatha 0 fail_path /dev/{bad} && dmsetup suspend --noflush --nolockfs mpatha")
    began = boottime()
    with hung(drill, active, "sata"):
        time.sleep(25)
    drill.check("recovery" in active.run("cat /proc/mdstat"), "the array is not being rebuilt")
    drill.stays(f"{active.name} runs", LONG_SECONDS - 25, active.is_on)
    active.run(f"dmsetup resume mpatha && dmsetup message mpatha 0 reinstate_path /dev/{bad}")
    hosts = {write.node for write in drill.rack.ledger.since(began)}
    drill.check(hosts == {active.name}, f"the guest ran on {hosts}")
    steps.intact(drill, active)
    drill.wait("the rebuild", lambda: "[UU]" in active.run("cat /proc/mdstat"))
    active.attempt("forewarn clear")
