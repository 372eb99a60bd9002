"""The DRBD fence handler with real Pacemaker and DRBD's own script. make test-debian13 runs it on Pacemaker 3."""

import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from fwlab import bmc, cluster, profile
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.shell import Violation
from fwlab.workloads import resources

from . import test_split

A, B = profile.PAIR
CLONE = """<configuration><resources><clone id="r0-clone">
<primitive id="r0" class="ocf" provider="pacemaker" type="Stateful"><instance_attributes id="r0-i">
<nvpair id="r0-name" name="drbd_resource" value="r0"/></instance_attributes></primitive>
<meta_attributes id="r0-m"><nvpair id="r0-p" name="promotable" value="true"/></meta_attributes>
</clone></resources></configuration>"""
BAN = "//rsc_location[@id='drbd-fence-by-handler-r0-r0-clone']"
# The exit codes on which DRBD resumes I/O.
RESUMES = (4, 5, 7)
# Less than the 90 s after which DRBD's script gives up.
DEADLINE = 70


def bans_peer(drill: Drill, *arguments: str) -> str:
    """Returns the peer's power when the handler ended."""
    handler = [profile.LAB / "node/lost-drbd-peer", profile.EXAMPLES / "drbd-fence-peer", *arguments]
    done = nodes.enter(A, ["unshare", "--mount", *handler], check=False, timeout=DEADLINE)
    power: str = bmc.power(B)
    drill.mark(f"the handler ended with {done.returncode} while the peer was {power}")
    drill.check(done.returncode in RESUMES, f"I/O would stay suspended: {done}")
    ban = nodes.enter(A, ["cibadmin", "--query", "--xpath", BAN]).stdout
    drill.check(f'operation="ne" value="{A}"' in ban, f"the peer is not banned: {ban}")
    nodes.enter(A, ["cibadmin", "--delete", "--xpath", BAN])
    return power


@pytest.mark.seconds(40)
@pytest.mark.spoils_lab
def test_drbd_handler(drill: Drill) -> None:
    """It bans a living or fenced peer without waiting, and a crashed one only once that is fenced."""
    guest = f"""<configuration><resources>
    <primitive id="vm1" class="ocf" provider="pacemaker" type="Dummy"/></resources>
    <constraints><rsc_location id="vm1-home" rsc="vm1" node="{B}" score="-INFINITY"/></constraints></configuration>"""
    with resources.configured(CLONE), resources.configured(guest):
        resources.wait_idle()
        drill.inject("the replication link breaks")
        drill.check(bans_peer(drill, "vm1") == "on", "the living peer was fenced")
        drill.inject(f"{B} crashes")
        nodes.power(B, "crash")
        if bans_peer(drill, "vm1") != "off":
            raise Violation("I/O resumed before the peer was fenced")
        drill.inject("a resource without a guest finds its peer fenced")
        bans_peer(drill)


@pytest.mark.seconds(130)
@pytest.mark.slow
@pytest.mark.spoils_lab
@pytest.mark.topology(settings="shipped")
def test_drbd_outage(drill: Drill) -> None:
    """The idle node's handler yields anew once an outage is over, so the guest's node has time to place its ban."""
    with test_split.pair(drill) as (active, idle), resources.configured(CLONE), ThreadPoolExecutor() as pool:
        script = (profile.EXAMPLES / "drbd-fence-peer").read_text().replace("yield_seconds=120", "yield_seconds=25")
        nodes.enter(idle, ["install", "/dev/stdin", "/var/cache/handler"], text_input=script)
        test_split.prepare(drill)
        words = ["unshare", "--mount", profile.LAB / "node/lost-drbd-peer", "/var/cache/handler", "app"]
        handler = pool.submit(nodes.enter, idle, words, check=False, timeout=200)
        test_split.restart_switch(drill, (35, 40))
        drill.until("the merge", lambda: cluster.view(idle).online == {active, idle}, 60, 0.5)
        time.sleep(12)
        drill.check(not handler.done() and cluster.query(BAN) is None, "the idle node has raced for the ban")
        handler.result()
        nodes.enter(idle, ["cibadmin", "--delete", "--xpath", BAN], check=False)
