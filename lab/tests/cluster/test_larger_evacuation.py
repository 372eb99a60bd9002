"""Evacuations on three and five nodes. Unhealthy and offline nodes are no targets and block nothing."""

import pytest
from fwlab import agent, bmc, cluster, monitor, placement, topology
from fwlab.drill import Drill, attribute_visible
from fwlab.profile import CRITICAL, NON_CRITICAL
from fwlab.shell import Violation, boottime
from fwlab.workloads import resources

from .browser import LISTEN, status_page
from .steps import drain, evacuate, moved_once, overheat, wait_plan

TIMEOUT: int = 40
# Weaker than the stickiness, so it only decides where Pacemaker would send the service by itself.
PREFERENCE: str = '<rsc_location id="prefer-{node}" rsc="svc" node="{node}" score="100"/>'


def wait_seen(drill: Drill, viewer: str, node: str, health: str) -> None:
    what = f"{viewer} to see {node} as {health}"
    drill.until(what, lambda: agent.status(viewer).peer_healths.get(node) == health, TIMEOUT, 0.3)


@pytest.mark.topology(size=3)
@pytest.mark.slow
@pytest.mark.seconds(60)
def test_three_in_turn(drill: Drill) -> None:
    """Two nodes overheat one after the other, and the service ends on the third. The status page follows."""
    first = drill.active()
    with monitor.running(first, LISTEN), status_page(drill, first) as page:
        page.shows("#verdict", "Protected")
        for node in topology.nodes():
            page.shows(".node", node, "Healthy", "app" if node == first else "Nothing")
        drill.check(len(page.texts(".node")) == 3, f"the page shows the nodes {page.texts('.node')}")
        page.capture("three-healthy")

        second = evacuate(drill, first, topology.peers(first))
        wait_seen(drill, second, first, "red")
        page.shows(".node", second, "Healthy", "app")
        page.shows(".node", first, "Unhealthy", "evacuated")
        page.shows("#verdict", "Protected")
        page.capture("three-one-red")

        third = evacuate(drill, second, [node for node in topology.peers(second) if node != first])
        drill.health(third, "green")
        page.shows("#verdict", "Not protected", f"{first} is unhealthy", f"{second} is unhealthy")
        page.shows(".node", third, "Healthy", "app")
        page.capture("three-two-red")
        page.capture("three-phone", 360, 1500, "dark")


@pytest.mark.topology(size=3)
@pytest.mark.seconds(70)
def test_three_offline(drill: Drill) -> None:
    """With one node shut down, an evacuation and a drain both use the remaining node."""
    source = drill.active()
    offline, target = topology.peers(source)
    fenced = cluster.fenced(offline, source)
    drill.inject(f"{offline} shuts down cleanly")
    cluster.shut_down(offline)
    drill.no_move()
    evacuate(drill, source, [target])

    bmc.nominal(source)
    drill.until(f"{source} to recover", lambda: cluster.attribute(source, topology.level()) == "0", TIMEOUT, 0.3)
    wait_plan(drill, target, 0, "app", source)
    drain(drill, target)
    drill.served_by(source)
    moved_once(drill, target, [source])
    drill.check(cluster.fenced(offline, source) == fenced, f"{offline} was fenced after a clean shutdown")


@pytest.mark.topology(size=3)
@pytest.mark.slow
def test_three_simultaneous(drill: Drill) -> None:
    """Two nodes with workload overheat at once. They evacuate one at a time, straight to the green node."""
    source = drill.active()
    second, green = topology.peers(source)

    def started(resource: str) -> int:
        pattern = rf"Result of start operation for {resource} on {green}: (?i:ok)"
        return drill.until(f"{resource} on {green}", lambda: cluster.log_events(green, pattern, drill.t0), 60)[0][0]

    # Its slow stop makes an overlap of the two evacuations visible.
    with placement.newcomer(prefers=second, stop_seconds=4) as host:
        drill.check(host == second, f"the second resource started on {host} instead of {second}")
        drill.until("the cluster at rest", cluster.idle, TIMEOUT)
        bmc.set_sensor(second, "CPU Temp", CRITICAL)
        overheat(drill, source)
        spans: list[tuple[int, int]] = []
        for node, resource in ((source, "app"), (second, placement.NAME)):
            end, start = started(resource), attribute_visible(node, drill.t0)
            drill.check(start and agent.decided(node, drill.t0), f"{resource} left {node} without an evacuation")
            drill.mark(f"{node} evacuates", start)
            drill.mark(f"{resource} started", end)
            spans.append((start, end))
        (_, first_end), (second_start, _) = sorted(spans)
        if second_start < first_end:
            raise Violation("the second evacuation began before the first had ended")
        drill.served_by(green)
        drill.holds_still_after(boottime(), 4)
        moved_once(drill, source, [green])
        drill.close_gap()


@pytest.mark.topology(size=5)
@pytest.mark.slow
@pytest.mark.seconds(90)
def test_five_heat(drill: Drill) -> None:
    """The service goes to a green node, although its constraints prefer a yellow and a red one."""
    source = drill.active()
    yellow, red, *green = topology.peers(source)
    preferences = "".join(PREFERENCE.format(node=node) for node in (yellow, red))
    with resources.configured(f"<configuration><constraints>{preferences}</constraints></configuration>"):
        drill.inject(f"CPU Temp of {yellow}: {NON_CRITICAL} celsius; of {red}: {CRITICAL}")
        bmc.set_sensor(yellow, "CPU Temp", NON_CRITICAL)
        bmc.set_sensor(red, "CPU Temp", CRITICAL)
        wait_seen(drill, source, yellow, "yellow")
        wait_seen(drill, source, red, "red")
        drill.no_move()
        evacuate(drill, source, green)
