"""A split that the primary loses."""

import contextlib
import time

from .. import network, topology
from .. import node as nodes
from ..shell import Violation, boottime, wait_for
from ..workloads.resources import PATIENCE
from . import links
from .stage import Stage

# An asynchronous replica may take over after a split of about 75 s, and not after a longer one.
LONGEST_LOSS_SECONDS: float = 80


def split(stage: Stage, seconds: float) -> None:
    """No node reaches another one's BMC for so long. Then only the primary's answers, so that it is fenced."""
    primary = stage.primary
    peers = topology.peers(primary)
    with contextlib.ExitStack() as stack:
        for node in (*peers, *([primary] if seconds else [])):
            stack.callback(network.reconnect_bmc, node)
            if node == primary or len(peers) == 1:
                network.isolate_bmc(node)
        since = boottime()
        stack.enter_context(links.apart(primary))
        time.sleep(seconds)
        network.reconnect_bmc(primary)
        wait_for(f"{primary} to be fenced", lambda: not nodes.running(primary), 2 * PATIENCE, 0.2)
        lasted = (boottime() - since) / 1e9
        alone = sum(write.at > since for write in list(stage.subject.client.acknowledged))
    if off := [node for node in peers if not nodes.running(node)]:
        raise Violation(f"{off[0]} was powered off too")
    stage.record.note(f"{primary} was fenced after {lasted:.0f} s, in which {alone} writes were acknowledged")
    before = set(stage.checker.excused)
    if lasted <= LONGEST_LOSS_SECONDS:
        stage.checker.excuse_lag(since)
    stage.settle()
    if stage.subject.is_synchronous:
        stage.require_service("after a split, although the survivor has every write")
    elif not stage.checker.is_served(35):
        # The wait is for the agents' slowest monitor. A replica that has not taken over has no excuse for a loss.
        stage.checker.excused = before
