"""The lab's guest as Debian's virt-install defines it: with autostart, a CD, VNC, and with UEFI also a TPM."""

import contextlib
import pathlib
from collections.abc import Iterator

from .. import audit, profile
from .. import node as nodes
from ..shell import LabError, run, wait_for
from . import hypervisor, resources, shared_disk, vm
from .resources import PATIENCE
from .writer import in_background

IMAGES: str = "/var/lib/libvirt/images"
ISO: str = f"{IMAGES}/install.iso"
PASSWORD: str = "s3cretvn"
KERNEL_OPTIONS: str = "console=ttyS0 quiet mitigations=off no_timer_check cryptomgr.notests"


def install(node: str, is_uefi: bool, disk_format: str, listen: str) -> None:
    """Defines and starts the guest."""
    source = f"source.protocol=nbd,source.name={shared_disk.NAME},source.host.name={shared_disk.ADDRESS}"
    boot = f"{'uefi,' if is_uefi else ''}kernel={IMAGES}/vmlinuz,initrd={IMAGES}/initrd,kernel_args={KERNEL_OPTIONS}"
    options = f"""--connect qemu:///system --name {vm.NAME} --memory 256 --vcpus 1 --osinfo debian11 --virt-type qemu
        --import --autostart --noautoconsole --network bridge={hypervisor.BRIDGE},mac=52:54:00:64:00:64
        --disk {source},driver.type={disk_format},cache=none,bus=virtio --disk {ISO},device=cdrom
        --graphics vnc,listen={listen},password={PASSWORD} --serial file,path=/var/log/libvirt/vm1.console
        --serial udp,host={vm.PULSES[0]}:{vm.PULSES[1]}"""
    argv = ["env", "HOME=/run/lab", "PATH=/usr/sbin:/usr/bin", "virt-install", *options.split(), "--boot", boot]
    nodes.enter(node, argv, timeout=PATIENCE)


@contextlib.contextmanager
def guest(
    node: str, is_uefi: bool = False, disk_format: str = "raw", listen: str = "127.0.0.1"
) -> Iterator[vm.Machine]:
    """The guest serves its client from the shared disk. Only libvirt on `node` knows it."""
    machine = vm.Machine(is_shared=True)
    with (
        shared_disk.exported(disk_format=disk_format),
        hypervisor.running(None, is_mirrored=False),
        in_background(machine.watch),
        in_background(machine.client.run),
    ):
        for each in profile.PAIR:
            nodes.enter(each, ["truncate", "--size=1M", ISO])
        install(node, is_uefi, disk_format, listen)
        machine.client.wait_served()
        wait_for(f"the guest to execute on {node}", lambda: machine.hosts, PATIENCE)
        try:
            with audit.registered(audit.Guest(vm.NAME, machine.client)):
                yield machine
        finally:
            # Pacemaker would fence a node whose libvirt ends under a guest that it manages.
            with contextlib.suppress(LabError):
                resources.command("crm_resource", "-r", vm.NAME, "--meta", "-p", "is-managed", "-v", "false")


def check_disk(machine: vm.Machine, image: pathlib.Path, disk_format: str = "raw") -> int:
    """The image has every acknowledged write. Returns how many there are."""

    def read() -> set[int]:
        count, copy = machine.client.acknowledged[-1].number + 1, image.with_suffix(".copy")
        run(["qemu-img", "convert", "--force-share", "-f", disk_format, "-O", "raw", image, copy])
        with copy.open("rb") as disk:
            copy.unlink()
            return {number for number in range(count) if disk.read(vm.SECTOR).startswith(b"%d\n" % number)}

    return machine.client.check_stored(image.name, read)


def firmware(node: str) -> list[pathlib.Path]:
    """The node's copies of the UEFI variables and the TPM state."""
    folder = hypervisor.images(node).parent
    return [*folder.glob("qemu/nvram/*.fd"), *folder.glob("swtpm/*/tpm2/*.permall")]
