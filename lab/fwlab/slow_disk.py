"""A loop device that can hang, crawl or be saturated, with writers on it. QEMU's storage daemon serves its image."""

import contextlib
import json
import signal
import socket
import subprocess
import tempfile
import threading
from collections.abc import Iterator
from pathlib import Path

from . import node as nodes
from .shell import run, wait_for
from .workloads.writer import in_background


class SlowDisk:
    def __init__(self, device: str, server: subprocess.Popen[bytes], control: Path) -> None:
        self.device, self.server, self.control = device, server, control
        self.name: str = Path(device).name

    @contextlib.contextmanager
    def hung(self) -> Iterator[None]:
        self.server.send_signal(signal.SIGSTOP)
        try:
            yield
        finally:
            self.server.send_signal(signal.SIGCONT)

    @contextlib.contextmanager
    def hung_until_off(self, node: str) -> Iterator[None]:
        """A process that waits for the disk cannot end, so the hang ends once the node's processes have been killed."""
        corosync = Path(f"/proc/{nodes.processes(node, 'corosync')[0]}/exe")

        def watch(done: threading.Event) -> None:
            while not done.wait(0.05):
                if not corosync.exists():
                    self.server.send_signal(signal.SIGCONT)

        with self.hung(), in_background(watch):
            yield

    @contextlib.contextmanager
    def carrying(self, node: str, shared: str, *private: str) -> Iterator[None]:
        """Moves /var/lib/SHARED, which the lab can write too, and more directories of a running node to this disk."""
        outside = nodes.directory(node) / "disk" / shared
        script = """mount -o noatime "$0" /mnt
            for place; do
                mkdir -p "/mnt$place"; cp -a "$place/." "/mnt$place"; mount --bind "/mnt$place" "$place"
            done"""
        nodes.enter(node, ["sh", "-ec", script, self.device, f"/var/lib/{shared}", *private], timeout=120)
        with tempfile.TemporaryDirectory() as folder:
            run(["mount", "-o", "noatime", self.device, folder])
            run(["mount", "--bind", f"{folder}/var/lib/{shared}", outside])
            run(["umount", folder])
        try:
            yield
        finally:
            run(["umount", "--lazy", outside])

    def limit(self, requests_per_second: int) -> None:
        """0 for no limit."""
        change = {"path": "limit", "property": "limits", "value": {"iops-total": requests_per_second}}
        with socket.socket(socket.AF_UNIX) as connection, connection.makefile("rw") as stream:
            connection.connect(str(self.control))
            stream.readline()
            for command in ({"execute": "qmp_capabilities"}, {"execute": "qom-set", "arguments": change}):
                print(json.dumps(command), file=stream, flush=True)
                if "return" not in (answer := json.loads(stream.readline())):
                    raise OSError(f"the storage daemon answers {answer}")

    @contextlib.contextmanager
    def read(self) -> Iterator[None]:
        """From its start, as a backup would. The reader ends by itself once the disk answers."""
        argv = ["dd", f"if={self.device}", "of=/dev/null", "bs=64k", "iflag=direct"]
        reader = subprocess.Popen(argv, stderr=subprocess.DEVNULL)
        try:
            yield
        finally:
            reader.terminate()

    @contextlib.contextmanager
    def written(self, writers: int = 1) -> Iterator[None]:
        """Each writer has its own part of the disk, so that their requests are not merged."""
        loop = 'trap exit TERM; while :; do dd if=/dev/zero of="$0" bs=4k count=20 seek="$1" oflag=direct; done'
        with contextlib.ExitStack() as stack:
            for place in range(writers):
                argv = ["sh", "-c", loop, self.device, str(place * 100)]
                writer = stack.enter_context(subprocess.Popen(argv, stderr=subprocess.DEVNULL))
                stack.callback(writer.terminate)
            stack.callback(self.limit, 0)
            yield


@contextlib.contextmanager
def attached() -> Iterator[SlowDisk]:
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
        image, export, control, nbd = (Path(folder, name) for name in ("image", "export", "control", "nbd"))
        export.touch()
        # With /proc, mkfs looks at every mounted device, and would wait for the hung one of another lab.
        script = 'mount -t tmpfs none /proc && EXT2FS_NO_MTAB_OK=1 mkfs.ext4 -q -E lazy_itable_init=0 "$0" 1G'
        run(["unshare", "--mount", "sh", "-c", script, image])
        options = f"""--object throttle-group,id=limit --blockdev file,node-name=image,filename={image}
            --blockdev throttle,node-name=slow,file=image,throttle-group=limit
            --nbd-server addr.type=unix,addr.path={nbd} --export nbd,id=export,node-name=slow,name=disk,writable=on
            --chardev socket,id=control,path={control},server=on,wait=off --monitor chardev=control"""
        server = stack.enter_context(subprocess.Popen(["qemu-storage-daemon", *options.split()]))
        stack.callback(server.terminate)
        wait_for("the storage daemon", control.exists, 30)
        # The daemon's own FUSE export corrupts a file system.
        bridge = stack.enter_context(subprocess.Popen(["nbdfuse", export, f"nbd+unix:///disk?socket={nbd}"]))
        # Another lab's node may have inherited the mount.
        stack.callback(bridge.kill)
        stack.callback(run, ["umount", "--lazy", export], check=False)
        wait_for("the image to be served", lambda: export.stat().st_size > 0, 30)
        device: str = run(["losetup", "--find", "--show", "--direct-io=on", export]).stdout.strip()
        stack.callback(run, ["losetup", "--detach", device])
        yield SlowDisk(device, server, control)
