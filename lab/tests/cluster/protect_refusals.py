"""What `forewarn protect vm` must refuse. Each refusal names its reason and changes nothing."""

import contextlib
import hashlib
import os
from collections.abc import Iterator
from pathlib import Path

from fwlab import node as nodes
from fwlab import profile
from fwlab.drill import Drill
from fwlab.shell import run
from fwlab.workloads import hypervisor, resources, vm

from .steps import expect
from .stock import configuration

# A guest without an operating system.
DOMAIN: str = """<domain type="qemu"><name>{name}</name><uuid>f02e3a24-0000-4000-8000-000000000002</uuid>
<memory unit="MiB">32</memory><os><type arch="x86_64" machine="pc">hvm</type></os>
<devices>{devices}</devices></domain>"""
IMAGE: str = "/var/lib/libvirt/images/vm2.img"
LOCAL_DISK: str = f"""<disk type="file"><driver name="qemu" type="raw" cache="none"/>
<source file="{IMAGE}"/><target dev="vda"/></disk>"""
HOST_DEVICE: str = """<hostdev mode="subsystem" type="pci">
<source><address domain="0xffff" bus="0xff" slot="0x1f" function="7"/></source></hostdev>"""


def state() -> dict[str, object]:
    found: dict[str, object] = dict(configuration())
    for node in profile.PAIR:
        found[f"running on {node}"] = hypervisor.domains(node, "--state-running")
        for path in (nodes.directory(node) / "disk/etc-libvirt").rglob("*.xml"):
            found[str(path)] = path.readlink() if path.is_symlink() else path.read_text()
    return found


def changes_nothing(drill: Drill, node: str, command: str, code: int, *phrases: str) -> None:
    before = state()
    expect(drill, node, command, code, *phrases)
    after = state()
    changed = [key for key in before | after if before.get(key) != after.get(key)]
    drill.check(not changed, f"forewarn {command} changed {changed}")


def refused(drill: Drill, node: str, arguments: str, *phrases: str) -> None:
    changes_nothing(drill, node, f"protect vm {arguments} --transport tcp --apply", 1, "forewarn: ", *phrases)


@contextlib.contextmanager
def guest(node: str, name: str, devices: str = "", is_running: bool = False) -> Iterator[None]:
    hypervisor.define(node, DOMAIN.format(name=name, devices=devices))
    if is_running:
        hypervisor.virsh(node, "start", name)
    yield
    if is_running:
        hypervisor.virsh(node, "destroy", name)
    hypervisor.virsh(node, "undefine", name)


@contextlib.contextmanager
def loop_device(size: str) -> Iterator[str]:
    backing = profile.RUN / "device.img"
    with contextlib.ExitStack() as cleanup:
        run(["truncate", "--size", size, backing])
        cleanup.callback(backing.unlink)
        device: str = run(["losetup", "--find", "--show", backing]).stdout.strip()
        cleanup.callback(run, ["losetup", "--detach", device])
        yield device


def check_all(drill: Drill, host: str) -> None:
    """`host` runs the lab's guest outside the cluster."""
    drill.inject("guests, hosts and devices that cannot be protected")
    nodes.enter(host, ["truncate", "--size=16M", IMAGE])
    check_guests(drill, host)
    check_hosts(drill, host)
    check_peer(drill, host)
    check_devices(drill, host)


def check_guests(drill: Drill, host: str) -> None:
    peer = profile.other(host)
    refused(drill, host, "vm9", "vm9")
    with guest(host, "vm2", LOCAL_DISK):
        refused(drill, host, "vm2", IMAGE, "--drbd")
    with guest(host, "vm2", HOST_DEVICE):
        refused(drill, host, "vm2", "passed-through device")
    with guest(host, "vm2", is_running=True), guest(peer, "vm2", is_running=True):
        refused(drill, host, "vm2", host, peer)
    with guest(host, "vip"):
        refused(drill, host, "vip", "in use")
    with hypervisor.with_snapshot(host, vm.NAME):
        refused(drill, host, vm.NAME, "snapshot")


def check_hosts(drill: Drill, host: str) -> None:
    peer = profile.other(host)
    with hypervisor.without_login(host):
        refused(drill, host, vm.NAME, f"qemu+tcp://{peer}/system")
    refused(drill, peer, vm.NAME, f"is on {host}")
    foreign = hypervisor.definition(host, vm.NAME)
    foreign.write_text(DOMAIN.format(name="another", devices=""))
    refused(drill, host, vm.NAME, f"/etc/libvirt/{vm.NAME}.xml")
    foreign.unlink()
    resources.command("crm_attribute", "--name", "stonith-enabled", "--update", "false")
    refused(drill, host, vm.NAME, "Fencing is disabled")
    resources.command("crm_attribute", "--name", "stonith-enabled", "--update", "true")


def check_peer(drill: Drill, host: str) -> None:
    """The second run is refused, and an undo takes back the first."""
    peer, before = profile.other(host), state()
    expect(drill, host, f"protect vm {vm.NAME} --transport tcp --apply", 0, "not protected")
    with hypervisor.without_bridge(peer):
        refused(drill, peer, vm.NAME, "bridge", hypervisor.BRIDGE)
    expect(drill, host, f"protect vm {vm.NAME} --undo --apply", 0)
    drill.check(state() == before, "the undo of an unfinished adoption left changes behind")


def check_devices(drill: Drill, host: str) -> None:
    def untouched(device: str, *phrases: str) -> None:
        before = hashlib.sha256(Path(device).read_bytes()).digest()
        refused(drill, host, f"vm2 --drbd {device}", *phrases)
        drill.check(hashlib.sha256(Path(device).read_bytes()).digest() == before, f"{device} was written to")

    with guest(host, "vm2", LOCAL_DISK, is_running=True), loop_device("64M") as device:
        untouched(device, "shut")
    with guest(host, "vm2", LOCAL_DISK):
        # As large as the image, which leaves no room for DRBD's metadata.
        with loop_device("16M") as device:
            untouched(device, device, "small")
        with loop_device("64M") as device:
            with open(os.open(device, os.O_RDONLY | os.O_EXCL), "rb"):
                untouched(device, device, "in use")
            Path(device).write_bytes(b"records without a signature")
            untouched(device, device, "data")
            run(["mkfs.ext4", "-q", device])
            untouched(device, device, "data")
