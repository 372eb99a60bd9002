"""libvirt, the guests' network and the mirrored disk on the lab's nodes."""

import contextlib
import pathlib
import shutil
import signal
from collections.abc import Iterator

from .. import network, preflight, profile, settings
from .. import node as nodes
from ..shell import LabError, run, wait_for
from .resources import PATIENCE

BRIDGE = "guests"
# QEMU's NBD client has no timeout, so the mirror waits for a crashed peer until TCP gives up: 15 minutes by default.
# These settings make that about 3 s, as DRBD's pings would. Keepalives cover a request that the peer had acknowledged.
TCP_TIMEOUTS: dict[str, str] = {"retries2": "3", "keepalive_time": "1", "keepalive_intvl": "1", "keepalive_probes": "3"}


def images(node: str) -> pathlib.Path:
    return pathlib.Path(nodes.directory(node), "disk/libvirt/images")


def virsh(node: str, *words: str) -> str:
    argv = ["env", "LC_ALL=C", "virsh", "--quiet", "--connect", "qemu:///system", *words]
    return str(nodes.enter(node, argv, timeout=PATIENCE).stdout).strip()


def definition(node: str, name: str) -> pathlib.Path:
    """The file that the cluster starts a guest from."""
    return pathlib.Path(nodes.directory(node), f"disk/etc-libvirt/{name}.xml")


def define(node: str, domain: str) -> None:
    nodes.enter(node, ["tee", "/run/lab/domain.xml"], text_input=domain)
    virsh(node, "define", "/run/lab/domain.xml")


def domains(node: str, selection: str) -> list[str]:
    return virsh(node, "list", "--all", "--name", selection).split()


def start(node: str, part: str) -> None:
    nodes.enter(node, [profile.LAB / "node/hypervisor.sh", part, profile.INDEX[node]], timeout=PATIENCE)


def kill(node: str, process: str) -> None:
    with contextlib.suppress(LabError, ProcessLookupError):
        nodes.signal_process(node, process, signal.SIGKILL)
    wait_for(f"{process} on {node} to end", lambda: not nodes.processes(node, process), PATIENCE)


def plug_in(node: str) -> None:
    """Connects a bridge in the node to the switch. The cable stays until the node is powered off."""
    cable = f"v{node[-1]}3"
    if network.in_switch(["ip", "link", "show", cable], check=False).returncode == 0:
        return
    network.in_switch(["ip", "link", "add", cable, "type", "veth", "peer", "eth3", "netns", profile.netns(node)])
    network.in_switch(["ip", "link", "set", cable, "master", "brg", "up"])
    add_bridge(node)


def set_uplink(node: str, state: str) -> None:
    """Sets the switch's port "up" or "down"."""
    network.in_switch(["ip", "link", "set", f"v{node[-1]}3", state])


def watch_uplinks() -> None:
    """Unlike a physical port, a veth is measured only if it has a role. This one says nothing of the guests."""
    for node in profile.PAIR:
        settings.change(node, {"nic": {"replication": ["eth3"]}})


def add_bridge(node: str) -> None:
    nodes.enter(node, ["ip", "link", "add", BRIDGE, "up", "type", "bridge", "forward_delay", "0"])
    nodes.enter(node, ["ip", "link", "set", "eth3", "master", BRIDGE, "up"])


def set_tcp(node: str, values: dict[str, str]) -> dict[str, str]:
    """Sets net.ipv4.tcp_* in the node's network namespace. Returns the earlier values."""
    script = 'cat "$0" && echo "$1" >"$0"'
    return {
        name: nodes.enter(node, ["sh", "-c", script, f"/proc/sys/net/ipv4/tcp_{name}", value]).stdout.strip()
        for name, value in values.items()
    }


def boot(node: str) -> None:
    """Starts what a virtualization host starts at boot."""
    plug_in(node)
    start(node, "libvirtd")
    start(node, "watcher")


@contextlib.contextmanager
def running(domain: str | None, is_mirrored: bool) -> Iterator[None]:
    """Both nodes can run guests, and have `domain` as the definition of vm1. The mirror starts empty."""
    preflight.require_workloads()
    guest = profile.RUN / "guest"
    if not (guest / "initrd").exists():
        run([profile.LAB / "guest/build.sh", guest], timeout=900)
    earlier = {node: set_tcp(node, TCP_TIMEOUTS if is_mirrored else {}) for node in profile.PAIR}
    try:
        for node in profile.PAIR:
            shutil.copytree(guest, images(node), dirs_exist_ok=True)
            if domain:
                definition(node, "vm1").write_text(domain)
            boot(node)
            if is_mirrored:
                start(node, "replica")
        for node in profile.PAIR:
            if is_mirrored:
                start(node, "mirror")
            # The first answer waits until libvirt has probed QEMU.
            virsh(node, "capabilities")
        yield
    finally:
        for node in profile.PAIR:
            for process in ("libvirtd", "qemu-system-x86_64", "qemu-nbd", "path-watcher"):
                kill(node, process)
            for name in ("vm1", "vm2"):
                definition(node, name).unlink(missing_ok=True)
            if nodes.running(node):
                # A guest that was killed together with libvirt would still count as running.
                nodes.enter(node, ["sh", "-c", "rm -f /run/libvirt/qemu/*.xml"])
                set_tcp(node, earlier[node])


@contextlib.contextmanager
def without_bridge(node: str) -> Iterator[None]:
    nodes.enter(node, ["ip", "link", "delete", BRIDGE])
    try:
        yield
    finally:
        add_bridge(node)


@contextlib.contextmanager
def without_login(node: str) -> Iterator[None]:
    """The node cannot connect to libvirt on other nodes."""
    rule = ["ipproto", "tcp", "dport", "16509", "prohibit"]
    nodes.enter(node, ["ip", "rule", "add", *rule])
    try:
        yield
    finally:
        nodes.enter(node, ["ip", "rule", "delete", *rule])


@contextlib.contextmanager
def with_snapshot(node: str, name: str) -> Iterator[None]:
    """A snapshot of the memory alone, because the guest's raw disk cannot hold one."""
    memory = "/var/lib/libvirt/images/memory"
    virsh(node, "snapshot-create-as", name, "monday", "--live", "--memspec", memory, "--diskspec", "vda,snapshot=no")
    try:
        yield
    finally:
        virsh(node, "snapshot-delete", name, "monday", "--metadata")
        nodes.enter(node, ["rm", memory])


@contextlib.contextmanager
def with_block_job(node: str, name: str) -> Iterator[None]:
    copy = "/var/lib/libvirt/images/copy"
    virsh(node, "blockcopy", name, "vda", copy, "--format", "raw", "--bandwidth", "1")
    try:
        yield
    finally:
        virsh(node, "blockjob", name, "vda", "--abort")
        nodes.enter(node, ["rm", copy])


@contextlib.contextmanager
def short_of_memory(node: str) -> Iterator[None]:
    """The nodes share this machine's memory, so one is made short of it by a /proc/meminfo of its own."""
    script = r"""sed -E 's/^(MemAvailable|MemFree):.*/\1: 65536 kB/; s/^(Buffers|Cached):.*/\1: 0 kB/' /proc/meminfo \
        >/run/lab/meminfo && mount --bind /run/lab/meminfo /proc/meminfo"""
    nodes.enter(node, ["sh", "-c", script])
    try:
        yield
    finally:
        nodes.enter(node, ["umount", "--lazy", "/proc/meminfo"])
