"""Power-off requests and partitions on three nodes."""

import time

import pytest
from fwlab import agent, applog, bmc, cluster, network, topology
from fwlab.drill import Drill
from fwlab.shell import Violation

from .steps import moved_once, standby_lifted, unfenced

pytestmark = [pytest.mark.topology(size=3), pytest.mark.slow]


def majority_survives(drill: Drill, victim: str, since: float) -> None:
    """Waits long enough for a second power-off, then checks that the other nodes kept their power and quorum."""
    drill.stays(f"{victim} stays off", 10, lambda: bmc.power(victim) == "off", 0.5)
    for node in topology.peers(victim):
        if bmc.power_orders(node, since):
            raise Violation(f"the BMC of {node} received a power command")
        if not cluster.view(node).quorate or cluster.log_events(node, "Quorum lost", drill.t0):
            raise Violation(f"{node} lost quorum")


def test_three_poison(drill: Drill) -> None:
    """Exactly one peer answers a power-off request, after the service has left."""
    for node in topology.nodes():
        unfenced(drill, node)
    source, since = drill.active(), time.time()
    peers = topology.peers(source)
    before = cluster.fenced(source, peers[0], "stonith_admin")

    def journalled(kind: str, **details: str) -> list[str]:
        return [node for node in peers if agent.first(node, kind, drill.t0, **details)]

    drill.inject(f"uncorrectable memory error in the SEL of {source}")
    bmc.add_sel(source, bmc.UNCORRECTABLE_MEMORY)
    answered, target = drill.served_elsewhere(source)
    drill.move_times(source, target, answered)
    off = drill.power_confirmed(source, 60)[0]
    drill.check(agent.first(source, "power-off.requested", drill.t0), f"{source} journalled no power-off request")
    drill.until("a peer to journal the power-off", lambda: journalled("fence"), 30)
    standby_lifted(drill, source, target)
    majority_survives(drill, source, since)
    moved_once(drill, source, peers)
    drill.check(applog.stops(drill.t0)[0].at < off, f"{source} was powered off before the service had stopped")

    decided, fenced = journalled("decision", step="fence-peer"), journalled("fence")
    drill.check(len(fenced) == 1 and decided == fenced, f"{decided} decided the power-off, and {fenced} journalled it")
    # Only Forewarn's entries count: Pacemaker's controller fences too if it sees the node leave before the result.
    entries = cluster.fenced(source, peers[0], "stonith_admin") - before
    drill.check(entries == 1, f"the fencing history has {entries} new power-offs of {source}")
    drill.check(len(drill.power_confirmed(source)) == 1, f"the BMC of {source} received several power-off commands")
    drill.note(f"powered off by {fenced[0]}")
    drill.close_gap()


def test_three_partition(drill: Drill) -> None:
    """The active node is cut off from the other two, which fence it before they start the service."""
    source, since = drill.active(), time.time()
    witness = topology.peers(source)[0]
    before = cluster.fenced(source, witness)
    drill.inject(f"both rings of {source}, which runs the service, are cut")
    network.partition(source)
    off = drill.power_confirmed(source, 60)[0]
    answered, target = drill.served_elsewhere(source)
    drill.mark("service answering", answered)
    if applog.starts(drill.t0)[0].at < off:
        raise Violation(f"the service started on {target} before {source} was off")
    majority_survives(drill, source, since)
    drill.check(cluster.fenced(source, witness) > before, f"the fencing history has no power-off of {source}")
    drill.check(len(applog.starts(drill.t0)) == 1, "the service was started more than once")
    drill.close_gap()
