"""A pair after plain setup, at the shipped settings, whose nodes lose contact. Its BMCs take 2 s to cut the power."""

import random
import time
from collections.abc import Callable

import pytest
from fwlab import bmc, cluster, health, network, profile
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.shell import Violation, boottime

from .steps import wait_protected
from .stock import plain_setup
from .test_partition import bring_service_to

POWER_OFF_SECONDS = 2
# The longer wait, and the time that a command then needs.
LAST_POWER_OFF_SECONDS = 20 + 6
OUTAGES = (40, 5, 8, 12, 18, 25, 32, 50, 70, 120)

pytestmark = [pytest.mark.spoils_lab, pytest.mark.never_retried, pytest.mark.topology(settings="shipped")]


def powered() -> list[str]:
    return [node for node in profile.PAIR if bmc.power(node) == "on"]


def outcome(drill: Drill, must_fence: bool) -> list[str]:
    """The nodes that are on once no command can be under way, after checking that one of them serves."""
    deadline = time.monotonic() + LAST_POWER_OFF_SECONDS + (10 if must_fence else 0)
    while len(powered()) == 2 and time.monotonic() < deadline:
        time.sleep(0.5)
    time.sleep(POWER_OFF_SECONDS + 1)
    if not (survivors := powered()):
        raise Violation("both nodes were powered off")
    drill.check(len(survivors) == 1 or not must_fence, "no node was fenced")
    since = boottime()
    drill.until("the service to answer", lambda: any(drill.client.first_from(node, since) for node in survivors), 90)
    drill.check(powered() == survivors, "a node was powered off late")
    drill.note(f"{' and '.join(survivors)} survived")
    return survivors


def restart_switch(drill: Drill, turn: int) -> None:
    seconds = OUTAGES[turn] + random.uniform(0, 2)
    drill.inject(f"the switch restarts for {seconds:.1f} s; the service runs on {drill.active()}")
    network.set_ports("down")
    time.sleep(seconds)
    network.set_ports("up")
    outcome(drill, must_fence=False)
    if drill.long:
        # Repeated restarts count as flapping links.
        for node in profile.PAIR:
            health.revive(node)
        drill.until("both nodes to be online", lambda: cluster.view().online == set(profile.PAIR), 120, 0.5)
        health.forget()


def cut_corosync(drill: Drill, _: int) -> None:
    active = drill.active()
    drill.inject(f"Corosync's packets are lost; the service runs on {active}")
    with network.without_corosync():
        drill.check(outcome(drill, must_fence=True) == [active], "the active node was fenced")
    drill.no_move()


def hide(drill: Drill, _: int) -> None:
    drill.inject(f"a firewall hides the nodes from each other; the service runs on {drill.active()}")
    with network.hidden():
        outcome(drill, must_fence=True)


def repeat(drill: Drill, fault: Callable[[Drill, int], None], placements: list[int]) -> None:
    """A placement is 0 for the node that ran the service at setup, and 1 for the other."""
    first = drill.active()
    with plain_setup(drill):
        for turn, placement in enumerate(placements):
            if turn:
                health.bring_about(True, 120)
            bring_service_to((first, profile.other(first))[placement])
            wait_protected(drill)
            # The fence agent's hint follows a move with the next heartbeat.
            drill.until("the hints to be current", lambda: hints_are_current(cluster.active()), 30, 0.5)
            for node in profile.PAIR:
                (bmc.directory(node) / "power-off-seconds").write_text(f"{POWER_OFF_SECONDS}\n")
            fault(drill, turn)


def hints_are_current(active: str) -> bool:
    hints = {node: nodes.enter(node, ["cat", "/run/forewarn/fencing-hint"]).stdout.split() for node in profile.PAIR}
    return all(words[1] == ("active" if node == active else "standby") and words[3:] for node, words in hints.items())


@pytest.mark.seconds(110)
@pytest.mark.parametrize(
    "placement", [pytest.param(0, id="original"), pytest.param(1, id="moved", marks=pytest.mark.slow)]
)
def test_network_outage(drill: Drill, placement: int) -> None:
    """One switch carries Corosync, the clients and the BMCs, and restarts. A node survives and serves."""
    repeat(drill, restart_switch, [placement] * (len(OUTAGES) if drill.long else 1))


@pytest.mark.slow
@pytest.mark.seconds(180)
@pytest.mark.parametrize("fault", [pytest.param(cut_corosync, id="corosync"), pytest.param(hide, id="firewall")])
def test_split(drill: Drill, fault: Callable[[Drill, int], None]) -> None:
    """The active node survives the loss of Corosync's links, and exactly one node survives a firewall."""
    repeat(drill, fault, [0, 1] * (5 if drill.long else 1))
