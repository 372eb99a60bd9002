"""`forewarn setup` on three nodes that were configured without Forewarn."""

import json

import pytest
from fwlab import agent, bmc, cluster, health, profile, topology
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.workloads import resources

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


@pytest.mark.topology(size=3)
@pytest.mark.slow
@pytest.mark.spoils_lab
@pytest.mark.seconds(80)
def test_three_unclean(drill: Drill) -> None:
    """A stop has failed on a new node that has no fence device yet. Setup still adds one, and the service returns."""
    *old, new = topology.nodes()
    with stock_cluster("".join(map(ipmilan, old)), restores=False):
        if cluster.active() != new:
            resources.command("crm_resource", "--move", "--resource", "svc", "--node", new)
            drill.served_by(new)
            cluster.clear_move(new)
        drill.inject(f"a stop fails on {new}")
        nodes.enter(new, ["touch", "/run/lab/stop-fails"])
        resources.command("crm_standby", "--node", new, "--update", "on")
        drill.until(f"{new} to be unclean", lambda: new in cluster.view().unclean, 60, 0.5)
        succeed(drill, new, "setup", "--apply")
        words = ["--bmc", f"{new}={profile.BMCS[new]}", "--bmc-user", profile.FENCE_USER]
        text = succeed(drill, old[0], "setup", "--apply", *words, typed=f"{profile.FENCE_PASSWORD}\n")
        drill.check(f"waiting to fence {new}" in text, text)
        drill.served_elsewhere(new, 120)
        drill.check(bmc.power(new) == "off", f"{new} was not fenced")
