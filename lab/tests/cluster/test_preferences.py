"""Location preferences strand nothing, and replace node health without a move."""

import signal

import pytest
from fwlab import agent, bmc, cib, cluster, health, profile, topology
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


def wait_level(drill: Drill, node: str, attribute: str) -> None:
    drill.until(f"{attribute} of {node} to be 0", lambda: cluster.attribute(node, attribute) == "0", PATIENCE, 0.3)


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
    """A pair with the options of 0.2.0 evacuates by node health, is converted, and then evacuates by preferences."""
    words = ("setup", "--convert-placement", "--apply")
    original = configuration()
    for name, value in reversed(cib.HEALTH_OPTIONS.items()):
        resources.command("crm_attribute", "--name", name, f"--update={value}")
    for node in profile.PAIR:
        wait_level(drill, node, "#health-forewarn")
        nodes.enter(node, ["attrd_updater", "--name", topology.level(), "--delete"])
    source, target = evacuate_by_heat(drill, "#health-forewarn")
    drill.check(not cluster.preferences(), "preferences were written under node health")
    drill.refuses(forewarn(target, *words), f"{source} is evacuated")
    bmc.nominal(source)
    wait_level(drill, source, "#health-forewarn")

    try:
        offer = " ".join(succeed(drill, target, "setup", "--apply").split())
        drill.check("run forewarn setup --convert-placement" in offer, f"setup did not offer to convert: {offer}")
        drill.check("node-health" in configuration()["crm_config"], "setup converted without being asked")
        drill.inject("forewarn setup, accepting its offer")
        drill.note(succeed(drill, target, "setup", typed="y\ny\n"))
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
