"""`forewarn setup` on three nodes that were configured without Forewarn."""

import json

import pytest
from fwlab import agent, bmc, cluster, health, topology
from fwlab.drill import Drill

from .steps import evacuate
from .stock import configuration, ipmilan, stock_cluster, succeed

SETUP: tuple[str, ...] = ("setup", "--convert", "--apply")


@pytest.mark.topology(size=3)
@pytest.mark.slow
@pytest.mark.spoils_lab
@pytest.mark.seconds(80)
def test_three_setup(drill: Drill) -> None:
    """One run on each node converts fence_ipmilan without an outage. The cluster is then protected and evacuates."""
    with stock_cluster("".join(map(ipmilan, topology.nodes()))):
        drill.inject("forewarn setup runs on each node of a stock cluster with fence_ipmilan")
        for node in topology.nodes():
            succeed(drill, node, *SETUP)
        drill.mark("configured")
        devices = configuration()["resources"]
        drill.check("fence_ipmilan" not in devices, "a device was not converted")
        cluster.wait_settled()
        health.wait_for_agents(90)
        for node in topology.nodes():
            drill.check(bmc.identity(node) in devices, f"the BMC of {node} is not enrolled")
            drill.check("Nothing to change" in succeed(drill, node, *SETUP), f"a second run on {node} has a plan")
            is_protected(drill, node)
        drill.no_move()
        drill.check(drill.close_gap().milliseconds < 1000, "the client was not served throughout")
        source = drill.active()
        evacuate(drill, source, topology.peers(source))
        bmc.nominal(source)
        health.wait_for_agents(90)


def is_protected(drill: Drill, node: str) -> None:
    text = drill.until(f"doctor on {node}", lambda: succeed(drill, node, "doctor", "-o", "json"), 60, 1)
    passed = {(row["check"], row["subject"]) for row in json.loads(text)["results"] if row["status"] == "ok"}
    wanted = {(check, name) for check in ("crash", "evacuation", "fencing") for name in topology.nodes()}
    drill.check(passed >= wanted, f"doctor on {node} does not pass {sorted(wanted - passed)}: {text}")
    drill.until(f"PROTECTED on {node}", lambda: agent.status_text(node).startswith("PROTECTED"), 60, 1)
