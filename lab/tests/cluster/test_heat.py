"""A CPU gets hot, and cools down again."""

import pytest
from fwlab import agent, bmc, cluster, placement, profile, topology
from fwlab.profile import CRITICAL, NON_CRITICAL
from fwlab.shell import boottime

from .steps import evacuate_by_heat


@pytest.mark.seconds(35)
@pytest.mark.core
def test_heat(drill):
    """Non-critical: yellow, nothing moves. Critical: red, the service moves and new resources stay away."""
    source = drill.active()
    target = profile.other(source)
    with placement.newcomer(prefers=source) as node:
        drill.check(node == source, f"a new resource that prefers {source} was placed on {node} although both are well")
    drill.inject(f"CPU Temp of {source}: {NON_CRITICAL} celsius (non-critical from 80)")
    bmc.set_sensor(source, "CPU Temp", NON_CRITICAL)
    drill.health(source, "yellow")
    drill.mark("non-critical: yellow")
    drill.until(f"{source} to be avoided", lambda: cluster.attribute(source, topology.level()) == "-500", 10)
    drill.mark("non-critical: avoided")
    drill.holds_still(3)
    with placement.newcomer(prefers=source) as node:
        drill.check(node == source, f"a new resource was placed on {node}")
        drill.note(f"new resource on {node}")
    drill.no_move()
    yellow = dict(drill.times)
    drill.times.clear()
    drill.inject(f"CPU Temp of {source}: {CRITICAL} celsius (critical from 90)")
    bmc.set_sensor(source, "CPU Temp", CRITICAL)
    answered = drill.served_by(target)
    drill.move_times(source, target, answered)
    drill.close_gap()
    drill.health(source, "red")
    drill.times.update(yellow)
    drill.check(cluster.view().running.get("app") == target, f"the service does not run on {target}")
    drill.check(bmc.power(source) == "on", f"{source} was switched off for heat")
    with placement.newcomer(prefers=source, score=0) as node:
        drill.check(node == target, f"a new resource was placed on {node}, the evacuated node")
    drill.holds_still_after(answered, 2)


@pytest.mark.seconds(35)
@pytest.mark.slow
def test_recovery(drill):
    """Back to nominal: a target again only after the dwell; nothing moves back by itself."""
    source, target = evacuate_by_heat(drill)
    drill.health(source, "red")
    drill.refuses(agent.command(target, "drain", target, "--dry-run"), f"{source} is red", "itself evacuated")
    drill.inject(f"every sensor of {source} nominal")
    bmc.nominal(source)
    dwell = profile.RECOVERY_DWELL_SECONDS
    drill.stays(
        f"{source} is no target within the dwell",
        dwell - 2,
        lambda: cluster.attribute(source, topology.level()) not in (None, "0"),
        0.4,
    )
    drain = agent.command(target, "drain", target, "--dry-run")
    drill.check(drain.returncode == 0, f"a drain must accept a repaired peer: {drain.stdout}{drain.stderr}")
    drill.until(
        f"{source} to be a target again", lambda: cluster.attribute(source, topology.level()) == "0", dwell + 10, 0.1
    )
    drill.mark("a target again")
    well = agent.first(source, "health", drill.t0, **{"from": "red"})
    drill.check(well is not None, f"the journal of {source} does not say when it was well again")
    drill.mark("no longer red", well)
    rested = drill.times["a target again"] - drill.times["no longer red"]
    drill.check(rested >= dwell * 1000, f"{source} was a target {rested} ms after it was well, before its dwell")
    drill.health(source, "green")
    drill.until(
        f"a drain of {target} to be possible",
        lambda: agent.command(target, "drain", target, "--dry-run").returncode == 0,
        15,
        0.3,
    )
    drill.mark("drain towards it possible")
    drill.holds_still_after(boottime(), 4)
    drill.no_move()
    drill.note("nothing moved back")
    drill.close_gap()
