"""The guest that runs inside an emulated server: guest/sectors.s on a local qcow2 image."""

import base64
from pathlib import Path

from fwlab.profile import LAB
from fwlab.shell import LabError, run, wait_for

from .rack import PATIENCE
from .server import Server

SOURCES: Path = LAB / "fwmetal/guest"
IMAGE: str = "/var/lib/libvirt/images/vm1.qcow2"
BAN: str = "drbd-fence-by-handler-vm1-vm1-drbd-clone"


def boot_sector(folder: Path) -> bytes:
    code, sector = folder / "sectors.o", folder / "sectors.bin"
    run(["as", "--32", "-o", code, SOURCES / "sectors.s"])
    run(["ld", "-m", "elf_i386", "-Ttext=0x7c00", "--entry=0x7c00", "--oformat=binary", "-o", sector, code])
    return sector.read_bytes()[:512]


def define(server: Server) -> None:
    """The guest stays shut off."""
    server.run("base64 -d >vm1.raw", typed=base64.b64encode(boot_sector(server.place)).decode())
    server.run(f"truncate -s 16M vm1.raw && qemu-img convert -f raw -O qcow2 vm1.raw {IMAGE}")
    server.write("vm1.xml", (SOURCES / "domain.xml").read_text())
    server.run("virsh define vm1.xml && virsh autostart vm1", 300)


def wait_drbd(server: Server, state: str) -> None:
    """Waits for that text in /proc/drbd."""

    def holds() -> bool:
        if state not in (found := server.run('echo "$(</proc/drbd)"')):
            raise LabError(found)
        return True

    wait_for(f"{state} on {server.name}", holds, PATIENCE, 1)


def is_banned(server: Server) -> bool:
    return BAN in server.run("cibadmin --query --scope constraints")


def wait_replicated(server: Server) -> None:
    wait_drbd(server, "ro:Primary/Primary ds:UpToDate/UpToDate")
    wait_for("DRBD's constraint to be removed", lambda: not is_banned(server), PATIENCE, 5)
