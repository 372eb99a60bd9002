#!/usr/bin/python3 -B
"""bench_guest_check.py BUILD: `forewarn check-host` on a node with 50 guests, against 50 bare `virsh dumpxml` calls.
The guests are virt-install's, with UEFI, a disk, a CD and VNC. They are paused, so that they use no processor."""

import pathlib
import re
import statistics
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from fwlab import lab, profile  # noqa: E402
from fwlab import node as nodes  # noqa: E402
from fwlab.shell import LabError, say  # noqa: E402
from fwlab.topology import Topology  # noqa: E402
from fwlab.workloads import hypervisor, installed, resources  # noqa: E402

NODE: str = profile.PAIR[0]
NAMES: list[str] = [f"guest{index}" for index in range(50)]
INSTALL: str = f"""env HOME=/run/lab PATH=/usr/sbin:/usr/bin virt-install --name NAME --memory 64 --osinfo debian11
    --virt-type qemu --boot uefi --tpm none --disk {installed.IMAGES}/NAME.img --disk {installed.ISO},device=cdrom
    --network bridge={hypervisor.BRIDGE} --graphics vnc --import --print-xml"""
RESOURCE: str = """<primitive id="NAME" class="ocf" provider="heartbeat" type="VirtualDomain">
<instance_attributes id="NAME-i"><nvpair id="NAME-c" name="config" value="/etc/libvirt/NAME.xml"/>
<nvpair id="NAME-t" name="migration_transport" value="tcp"/>
<nvpair id="NAME-u" name="autoset_utilization_cpu" value="false"/>
<nvpair id="NAME-v" name="autoset_utilization_host_memory" value="false"/>
<nvpair id="NAME-w" name="autoset_utilization_hv_memory" value="false"/></instance_attributes>
<meta_attributes id="NAME-m"><nvpair id="NAME-a" name="allow-migrate" value="true"/></meta_attributes></primitive>"""


def create_guests() -> None:
    images = [f"{installed.IMAGES}/{name}.img" for name in ("NAME", *NAMES)]
    nodes.enter(NODE, ["truncate", "--size=1M", installed.ISO, *images])
    template = re.sub(r"<uuid>.*</uuid>|<mac .*/>", "", nodes.enter(NODE, INSTALL.split(), timeout=120).stdout)
    for name in NAMES:
        for node in profile.PAIR:
            hypervisor.definition(node, name).write_text(template.replace("NAME", name))
        hypervisor.virsh(NODE, "create", "--paused", f"/etc/libvirt/{name}.xml")
    primitives = "".join(RESOURCE.replace("NAME", name) for name in NAMES)
    resources.command("cibadmin", "-M", "-c", "-o", "resources", "-X", f"<resources>{primitives}</resources>")
    resources.command("crm_resource", "--wait")


def measure(script: str, expected: str) -> tuple[float, float]:
    """Seconds, and the peak MB of the largest process."""
    began = time.monotonic()
    done = nodes.enter(NODE, ["/usr/bin/time", "-f", "%M", "sh", "-ec", script], timeout=120)
    if expected not in done.stdout:
        raise LabError(f"{script[:30]} printed: {done.stdout}")
    return time.monotonic() - began, int(done.stderr.split()[-1]) / 1000


def main(build: pathlib.Path) -> None:
    with lab.temporary(build, Topology(settings="shipped")), hypervisor.running(None, is_mirrored=False):
        for node in profile.PAIR:
            hypervisor.kill(node, "path-watcher")
        create_guests()
        dumps = "; ".join(f"virsh dumpxml {name}" for name in NAMES)
        rounds = [(measure("forewarn check-host", "No fault"), measure(dumps, NAMES[-1])) for _ in range(5)]
    ours, bare = (statistics.median(each[side][0] for each in rounds) for side in (0, 1))
    say(f"check-host: {ours / bare:.2f} ({ours:.2f} and {bare:.2f} s; target 2)")
    say(f"peak memory: {max(each[0][1] for each in rounds):.0f} MB (target 60)")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(pathlib.Path(sys.argv[1]).absolute())
