"""Service links lose their carrier, while Corosync continues on its second ring."""

import time

import pytest
from fwlab import agent, applog, cluster, health, kernel_log, network, profile
from fwlab import node as nodes
from fwlab.shell import Violation, boottime

from .steps import moved_once, wait_status

# How long Forewarn waits for a restarting switch.
SWITCH_WAIT_MS = 30_000


@pytest.fixture(autouse=True)
def steady_links(drill):
    """A link that an earlier drill cut counts as working only after a while."""
    drill.until("both links to count as working", cluster.links_work, 60, 0.5)
    cluster.prefer_ring(1)
    yield
    cluster.prefer_ring(0)


def flap(node, *outages):
    for seconds in outages:
        network.set_service_links((node,), "down")
        time.sleep(seconds)
        network.set_service_links((node,), "up")
        time.sleep(1.5)


def still_serving(drill):
    since = boottime()
    drill.until("an answer from the service", lambda: drill.client.answers(since), 20)
    for node in profile.PAIR:
        drill.check(not cluster.log_events(node, "state is now lost", drill.t0), f"{node} lost its peer")
    drill.close_gap()


def forget_carrier_changes():
    """They count as flapping, which would keep a node yellow in later drills."""
    health.forget()


@pytest.mark.seconds(30)
def test_dead_link(drill):
    """The service moves without the wait for a restarting switch, and stays there when the link then flaps."""
    source = drill.active()
    target = profile.other(source)
    drill.inject(f"eth0 of {source} loses its carrier")
    network.set_service_links((source,), "down")
    drill.move_times(source, target, drill.served_by(target, 60))
    drill.check(drill.times["finding confirmed"] < SWITCH_WAIT_MS, "it waited for the switch despite the peer's link")
    for node in profile.PAIR:
        wait_status(drill, node, source, "eth0", timeout=20)
    flap(source, 0, 1, 4)
    still_serving(drill)
    moved_once(drill, source, [target])
    forget_carrier_changes()


@pytest.mark.slow
@pytest.mark.seconds(60)
def test_flapping_link(drill):
    """A drop shorter than the debounce moves nothing. Any number of drops cause at most one move."""
    source = drill.active()
    drill.inject(f"eth0 of {source} flaps")
    flap(source, 0.5)
    drill.holds_still_after(drill.t0, 6)
    flap(source, 1, 2, 4, 1, 6, 2, 6)
    drill.holds_still_after(boottime(), 2 * profile.RECOVERY_DWELL_SECONDS)
    still_serving(drill)
    if len(starts := applog.starts(drill.t0)) > 1:
        raise Violation(f"the service was started on {[line.node for line in starts]}")
    forget_carrier_changes()


@pytest.mark.slow
@pytest.mark.seconds(50)
def test_switch_restart(drill):
    """Both links go down. The standby's returns first, by more than the debounce, and still nothing moves."""
    active = drill.active()
    drill.inject("both service links lose their carrier")
    network.set_service_links(profile.PAIR, "down")
    drill.holds_still_after(drill.t0, 12)
    drill.check(not drill.client.last(), "the service answers without a link")
    for node, seconds in ((profile.other(active), 7), (active, 15)):
        network.set_service_links((node,), "up")
        drill.mark(f"the link of {node} is back")
        drill.holds_still_after(drill.t0, seconds)
    still_serving(drill)
    drill.no_move()
    forget_carrier_changes()


@pytest.mark.slow
@pytest.mark.seconds(40)
def test_link_closed_by_driver(drill):
    """A link that is set down is an operator's will, until its driver turns out to have logged an error."""
    source = drill.active()
    target = profile.other(source)
    drill.inject(f"eth0 of {source} is set down")
    nodes.enter(source, ["ip", "link", "set", "eth0", "down"])
    try:
        drill.health(source, "yellow", 20)
        time.sleep(8)
        drill.check(agent.status(source).health == "yellow", "an operator's command made the node red")
        wait_status(drill, source, "administratively down", "ip link set", timeout=20)
        drill.inject("its driver logs an error")
        kernel_log.write(source, "xyz_en 0000:21:00.0 eth0: ring alloc failure rc: fffffff0")
        drill.move_times(source, target, drill.served_by(target, 20))
        wait_status(drill, source, "eth0", timeout=20)
    finally:
        nodes.enter(source, ["ip", "link", "set", "eth0", "up"])
    still_serving(drill)
    moved_once(drill, source, [target])
    forget_carrier_changes()
