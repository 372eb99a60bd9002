"""`forewarn recover` powers a fenced node on, and leaves its faults to the operator."""

import pytest
from fwlab import agent, bmc, cluster, health, profile, redfish, supplies, topology
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.workloads.resources import PATIENCE

from .steps import (
    crash_and_fence,
    expect,
    memory_error,
    standby_lifted,
    unfenced,
    wait_plan,
    wait_protected,
    wait_status,
)


def forgotten_rejoin(drill: Drill, node: str) -> None:
    """After `leave`, the cluster is started by hand. Status and doctor ask for `rejoin` until that has enabled it."""
    wait_plan(drill, node, 0, "Dry run")
    expect(drill, node, "leave", 0)
    advice = expect(drill, node, "doctor", 1, "forewarn rejoin")
    drill.check("systemctl start" not in advice, advice)
    drill.inject(f"Pacemaker is started by hand on {node}")
    nodes.enter(node, ["systemctl", "start", "pacemaker"], timeout=PATIENCE)
    drill.until("the undrain", lambda: agent.command(node, "undrain").returncode == 0, PATIENCE, 1)
    wait_status(drill, node, "has not finished rejoining", "Run forewarn rejoin")
    drill.check("has not finished rejoining" in agent.command(node, "doctor").stdout, "doctor does not warn")
    expect(drill, node, "rejoin", 0)
    nodes.enter(node, ["systemctl", "is-enabled", "corosync", "pacemaker"])
    drill.check("rejoin" not in agent.status_text(node), "status still asks for a rejoin")


@pytest.mark.seconds(80)
@pytest.mark.spoils_lab
@pytest.mark.variants("redfish")
@pytest.mark.slow
def test_recover(drill: Drill) -> None:
    """After a crash nothing remains to do. After a memory error, the node stays unhealthy until it is cleared."""
    node = drill.active()
    peer = profile.other(node)
    recover = f"recover {node} --timeout {PATIENCE}s"
    unfenced(drill, peer)
    expect(drill, peer, "recover node-x", 1, "no node node-x")

    crash_and_fence(drill, node, peer)
    drill.served_by(peer)
    expect(drill, peer, f"{recover} --dry-run", 0, "succeeded", "no longer part of the cluster")
    drill.check(bmc.power(node) == "off", f"a dry run powered {node} on")
    expect(drill, peer, "drain", 1, "NOT SAFE")
    expect(drill, peer, "leave", 1, "has not left", "pcs cluster stop --force")
    drill.inject(f"{node} is recovered")
    expect(drill, peer, recover, 0, "powered on")
    drill.mark("recovered")
    drill.check(node in cluster.view(peer).online, f"recover ended before {node} was online")
    orders = bmc.power_orders(node)
    expect(drill, peer, recover, 0, "is online")
    drill.check(bmc.power_orders(node) == orders, "a second recover sent a power command")
    drill.no_move()

    wait_plan(drill, peer, 0, "Dry run")
    drill.check("NOT SAFE" not in expect(drill, peer, "drain", 0, "SAFE"), "NOT SAFE ended with 0")
    expect(drill, peer, "rejoin", 0)
    health.wait_for_agents(PATIENCE)
    forgotten_rejoin(drill, peer)
    health.wait_for_agents(PATIENCE)

    if topology.current().transport == "redfish":
        # The lab's Redfish service has a log of its own.
        redfish.log_critical(node, "Uncorrectable ECC error on DIMM A1.")
    memory_error(drill, node)
    drill.power_confirmed(node, PATIENCE)
    standby_lifted(drill, node, peer)
    drill.inject(f"{node} is recovered without a repair")
    expect(drill, peer, recover, 1, "hardware fault", "--repaired")
    expect(drill, peer, f"{recover} --repaired", 1, "powered on", "memory", "forewarn clear")
    expect(drill, node, "rejoin", 1, "unhealthy")
    drill.check(any(finding.get("latched") for finding in agent.status(node).findings), "the fault was cleared")
    drill.no_move()


@pytest.mark.seconds(120)
@pytest.mark.slow
@pytest.mark.never_retried
def test_recover_unplugged(drill: Drill) -> None:
    """The fence device fails while its node is unplugged. `recover` restarts it, whoever powers the node on."""
    peer = drill.active()
    node = profile.other(peer)
    device = f"fence-{node[-1]}"
    recover = f"recover {node} --timeout {PATIENCE}s"

    def has_failed() -> bool:
        return cluster.attribute(peer, f"fail-count-{device}#start_0", peer) is not None

    for is_manual in (False, True):
        crash_and_fence(drill, node, peer)
        drill.inject(f"{node} and its BMC are unplugged")
        supplies.set_plugs(node, False)
        drill.until(f"the start of {device} to fail", has_failed, PATIENCE, 1)
        if not is_manual:
            expect(drill, peer, recover, 1, f"the BMC of {node} does not answer", "power cords")
        drill.inject(f"{node} is plugged in{' and powered on by hand' if is_manual else ''}")
        supplies.set_plugs(node, True)
        if is_manual:
            bmc.set_power(node, "on")
            drill.until(f"{node} to report", lambda: agent.status(peer).peer_health == "green", PATIENCE, 1)
        drill.check(has_failed(), f"the failure of {device} expired by itself")
        expect(drill, peer, recover, 0, "is online" if is_manual else "powered on")
        drill.check(not has_failed(), f"recover did not clear the failure of {device}")
        cluster.wait_settled(PATIENCE)
        wait_protected(drill)
    drill.no_move(drill.began)
