"""The standby cannot reach the active node's BMC."""

import pytest
from fwlab import agent, bmc, cluster, monitor, network, profile, receivers
from fwlab import node as nodes
from fwlab.shell import say
from fwlab.workloads.resources import PATIENCE, wait_idle

from .steps import memory_error, moved_once, not_powered_off, unfenced, wait_alarm, wait_status

pytestmark = [pytest.mark.slow, pytest.mark.seconds(120)]


def break_fencing(drill):
    source = drill.active()
    target = profile.other(source)
    unfenced(drill, target)
    drill.inject(f"{target} loses its path to the BMC of {source}")
    network.isolate_bmc(source)
    device = f"fence-{source[-1]}"
    drill.until(f"Pacemaker to stop {device}", lambda: not cluster.view().running[device], PATIENCE, 1)
    wait_idle()
    wait_status(drill, source, "NOT PROTECTED", "fenc")
    return source, target


def wait_failed_fencing(drill, source, target):
    pattern = rf"Peer {source} was not terminated"
    drill.until(f"the fencing of {source} to fail", lambda: cluster.log_events(target, pattern, drill.t0), PATIENCE, 1)
    drill.mark("fencing failed")


def recover_by_hand(drill, source, target):
    drill.no_move()
    drill.inject(f"the operator powers {source} off and confirms it")
    bmc.set_power(source, "off")
    nodes.enter(target, ["stonith_admin", "--confirm", source], timeout=PATIENCE)
    drill.mark("service answering", drill.served_by(target, PATIENCE))
    # An attempt that is still running would hit the node after its next boot.
    drill.until("the fence agent to end", lambda: not nodes.processes(target, "fence_forewarn"), PATIENCE, 1)


def test_unfenceable(drill):
    """A memory error moves the service while that is still possible. No power-off is attempted."""
    source, target = break_fencing(drill)
    memory_error(drill, source)
    drill.move_times(source, target, drill.served_by(target, 60))
    not_powered_off(drill, source)
    moved_once(drill, source, [target])
    drill.close_gap()
    # Otherwise the power-off follows as soon as fencing works.
    agent.command(source, "clear", source, check=True)


@pytest.mark.spoils_lab
def test_unfenceable_stop(drill):
    """The stop fails during that move. The service is not started a second time, and an alarm names it."""
    source, target = break_fencing(drill)
    nodes.enter(source, ["touch", "/run/lab/stop-fails"])
    memory_error(drill, source)
    drill.until("the stop to fail", lambda: any("app_stop" in each for each in cluster.view().failures), 40, 0.5)
    wait_failed_fencing(drill, source, target)
    wait_alarm(drill, source, "app", "stop")
    wait_status(drill, target, "NOT PROTECTED", "stonith_admin --confirm")
    drill.holds_still(10)
    recover_by_hand(drill, source, target)


@pytest.mark.spoils_lab
def test_unfenceable_crash(drill):
    """After a crash, status and a mail give the manual steps, and those recover the service."""
    source = drill.active()
    target = profile.other(source)
    steps = f"stonith_admin --confirm {source}"
    with receivers.running(), monitor.running(target, receivers.SETTINGS):
        drill.inject(f"{source} crashes, and {target} cannot reach its BMC")
        network.isolate_bmc(source)
        nodes.power(source, "crash")
        wait_failed_fencing(drill, source, target)
        wait_status(drill, target, steps, timeout=60)
        say(drill.until("a mail with the manual steps", lambda: receivers.mailed(steps), PATIENCE, 0.5)[-1])
        recover_by_hand(drill, source, target)
        drill.until("status to drop the steps", lambda: steps not in agent.status_text(target), 60, 1)
