"""Location preferences strand nothing, and replace node health without a move."""

import signal

import pytest
from fwlab import agent, bmc, cluster, health, profile, topology
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.workloads import resources
from fwlab.workloads.resources import PATIENCE

from .steps import crash_and_fence, evacuate_by_heat
from .stock import configuration, forewarn, replace, succeed

# Stronger than the lab's stickiness.
HOME: str = """<configuration>
 <constraints><rsc_location id="home" rsc="svc" node="{node}" score="5000"/></constraints>
</configuration>"""
HEALTH_OPTIONS: dict[str, str] = {"base": "100000", "red": "-20000", "yellow": "-500", "strategy": "progressive"}


@pytest.mark.seconds(40)
def test_fallback(drill: Drill) -> None:
    """A recovery moves nothing back. The death of the target does, with no Forewarn service running."""
    with resources.configured(HOME.format(node=drill.active())):
        source, _ = evacuate_by_heat(drill)
        drill.inject(f"{source} cools down, and the service prefers it")
        bmc.nominal(source)
        drill.until("status to explain", lambda: "prevent a move back" in agent.status_text(source), PATIENCE, 0.5)
        drill.holds_still(3)
        drill.refuses(forewarn(source, "setup", "--undo", "--apply"), "To accept the move")
    health.wait_for_agents(PATIENCE)
    drill.no_move()

    source, target = evacuate_by_heat(drill)
    nodes.enter(source, ["touch", *(f"/run/lab/{name}.hold" for name in profile.SERVICES + profile.PROBES)])
    for service in profile.SERVICES:
        nodes.signal_process(source, service, signal.SIGKILL)
    crash_and_fence(drill, target, source)
    drill.mark("service answering", drill.served_by(source, PATIENCE))
    drill.close_gap()
    drill.check(cluster.preferences(), "the preferences were gone before the service returned")
    drill.check(not any(nodes.processes(source, name) for name in profile.SERVICES), f"Forewarn runs on {source}")


@pytest.mark.seconds(40)
@pytest.mark.spoils_lab
def test_conversion(drill: Drill) -> None:
    """A pair with node health scores only observes. Once setup has converted it, it evacuates by preferences."""
    words = ("setup", "--convert-placement", "--apply")
    original = configuration()
    source = drill.active()
    target = profile.other(source)
    for name, value in HEALTH_OPTIONS.items():
        resources.command("crm_attribute", "--name", f"node-health-{name}", f"--update={value}")
    for node in profile.PAIR:
        nodes.enter(node, ["attrd_updater", "--name", topology.level(), "--delete"])
        nodes.enter(node, ["attrd_updater", "--name", "#health-forewarn", "--update", "0"])
    for node in profile.PAIR:
        drill.until("the alarm", lambda node=node: "--convert-placement" in agent.status_text(node), PATIENCE, 0.5)
    drill.inject(f"CPU Temp of {source}: {profile.CRITICAL} celsius")
    bmc.set_sensor(source, "CPU Temp", profile.CRITICAL)
    drill.health(source, "red")
    drill.holds_still(5)
    drill.check(not cluster.preferences(), "preferences were written under node health")
    bmc.nominal(source)
    drill.health(source, "green")

    drill.inject(f"{target} was evacuated before the upgrade")
    resources.command("crm_attribute", "-N", target, "-n", "#health-forewarn", "-l", "forever", "--update=-60000")
    refusal = forewarn(source, *words)
    drill.refuses(refusal, f"{target} is evacuated")
    nodes.enter(source, ["sh", "-ec", refusal.stderr.rpartition("back: ")[2]])
    cluster.wait_settled()

    try:
        drill.inject("forewarn setup")
        drill.note(succeed(drill, target, "setup", "--apply"))
        health.wait_for_agents(PATIENCE)
        drill.no_move()
        left = cluster.query("//nvpair[starts-with(@name, 'node-health') or @name='#health-forewarn']")
        drill.check(left is None, "the conversion left a health option or attribute")
    finally:
        # Setup also derives fencing delays, and the other drills expect the lab's.
        for section, content in original.items():
            replace(section, content)
    cluster.wait_settled()
    drill.check("Nothing to change" in succeed(drill, source, *words), "a second conversion has a plan")
    evacuate_by_heat(drill)
    drill.check(cluster.preferences(), "the converted pair did not evacuate by preferences")
