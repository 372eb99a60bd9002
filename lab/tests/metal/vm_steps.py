"""Steps and checks that the groups vm-drbd and vm-repair share."""

import base64
import contextlib
import struct
import time
from collections.abc import Iterator

from fwlab.shell import Violation
from fwmetal import nested, secrets
from fwmetal.drill import Drill
from fwmetal.server import NETWORKS, REPLICATION, Server

DISK: str = "/dev/nvme0n1"
# DRBD's backing device in the guide.
DEVICE: str = f"{DISK}p1"
SPARE: str = f"{DISK}p2"
REPLICA: str = "/dev/drbd100"
PARTITION_SECTORS: int = 40960
# A start or migration of the guest, with the DRBD transitions before it.
MOVE_SECONDS: int = 600


def partition(server: Server) -> None:
    """Creates DEVICE and SPARE. The servers have no fdisk."""
    entries = b"".join(struct.pack("<4xB3xII", 0x83, index * PARTITION_SECTORS, PARTITION_SECTORS) for index in (1, 2))
    table = (bytes(446) + entries).ljust(510, b"\0") + b"\x55\xaa"
    server.run(f"base64 -d >{DISK}", typed=base64.b64encode(table).decode())
    server.run(f"udevadm settle && blockdev --rereadpt {DISK} && udevadm settle && test -b {SPARE}")


def roles(drill: Drill) -> tuple[Server, Server]:
    """The server on which the guest writes, and the idle one."""
    active = drill.rack.named(drill.rack.ledger.next_write(None, MOVE_SECONDS).node)
    return active, drill.rack.other(active)


def writes_on(drill: Drill, server: Server) -> None:
    drill.mark(f"the guest writes on {server.name}", drill.rack.ledger.next_write(server, MOVE_SECONDS).at)


def intact(drill: Drill, active: Server, restarts: int = 0) -> None:
    """Once the pair has settled, the guest runs on `active`, and both disks hold every acknowledged write."""
    ledger = drill.rack.ledger
    nested.wait_replicated(active)
    active.run("crm_resource --wait --timeout 300s", 360)
    ledger.next_write(active, 60)
    boots = len({write.boot for write in ledger.since(drill.began)})
    drill.check(boots == restarts + 1, f"the guest restarted {boots - 1} times instead of {restarts}")
    count = min(drill.rack.both(lambda server: ledger.verify(server, DEVICE)))
    drill.gap_ms = ledger.gap_ms(drill.began)
    drill.note(f"both disks hold all {count} acknowledged writes; the longest gap was {drill.gap_ms} ms")


def crash(drill: Drill, server: Server) -> None:
    secrets.nowhere_else(server)
    # Only the root file system, which holds the lab's recent changes.
    server.run("sync --file-system /")
    drill.inject(f"the kernel of {server.name} crashes")
    server.begin("echo c >/proc/sysrq-trigger")
    drill.fenced(server)


@contextlib.contextmanager
def link_cut(drill: Drill, active: Server) -> Iterator[None]:
    """Enters once the guest writes without its peer."""
    drill.inject("the replication link is cut")
    drill.rack.connect(active, REPLICATION, False)
    try:
        nested.wait_drbd(active, "ds:UpToDate/Outdated")
        writes_on(drill, active)
        yield
    finally:
        drill.rack.connect(active, REPLICATION, True)


def restart_switch(drill: Drill, seconds: int) -> None:
    """One switch carries Corosync, the replication and the BMCs. Both servers must be on once they have merged."""
    rack = drill.rack
    drill.inject(f"the switch restarts for {seconds} s")
    for carries, pause in ((False, seconds), (True, 0)):
        for server in rack.servers:
            for network in NETWORKS:
                rack.connect(server, network, carries)
        time.sleep(pause)
    # The standby's wait after an outage, and its next turn.
    time.sleep(80)
    if off := [server.name for server in rack.servers if not server.is_on()]:
        raise Violation(f"{off} lost power")
    rack.online()
    drill.mark("merged")


@contextlib.contextmanager
def migration_throttled(server: Server) -> Iterator[None]:
    """Limits libvirt's migration ports to 1 kB/s. At libvirt's lowest limit, this guest would move in a second."""
    server.run("tc qdisc add dev eth0 root handle 1: htb && tc class add dev eth0 parent 1: classid 1:1 htb rate 8kbit")
    server.run("tc filter add dev eth0 parent 1: protocol ip u32 match ip dport 49152 0xffc0 flowid 1:1")
    try:
        yield
    finally:
        server.run("tc qdisc del dev eth0 root")


def swap_disk(drill: Drill, server: Server) -> None:
    """Shuts the server down, and boots it with a blank DISK that has another serial number."""
    secrets.nowhere_else(server)
    server.begin("systemctl poweroff")
    drill.wait(f"{server.name} to shut down", lambda: not server.is_on())
    disk, arguments = server.place / "nvme", server.place / "machine.argv"
    disk.write_bytes(bytes(disk.stat().st_size))
    arguments.write_text(arguments.read_text().replace("serial=NVME", "serial=NVME0"))
    drill.switch_on(server)
