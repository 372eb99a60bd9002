"""A BMC reads "off" for a node that runs."""

import signal

import pytest
from fwlab import agent, applog, bmc, cluster, profile, strips, supplies, topology
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.shell import Violation, say
from fwlab.workloads.resources import PATIENCE

from .steps import wait_protected, wait_status
from .stock import succeed

pytestmark = [pytest.mark.slow, pytest.mark.spoils_lab]


def lie(drill: Drill, node: str) -> None:
    """The BMC also accepts a power-off, and does nothing."""
    drill.inject(f"the BMC of {node} reads off")
    bmc.write(bmc.directory(node) / "power-off-seconds", "1\n")
    bmc.write(bmc.directory(node) / "power.state", "0\n")


def tell_truth(drill: Drill, node: str) -> None:
    drill.inject(f"the BMC of {node} reads on again")
    bmc.write(bmc.directory(node) / "power.state", "1\n")
    (bmc.directory(node) / "power-off-seconds").unlink()


def is_disproved(node: str, ask: str) -> bool:
    query: list[str] = ["crm_resource", "--resource", f"fence-{node[-1]}", "--get-parameter", "disproved"]
    return bool(nodes.enter(ask, query, check=False).stdout.strip())


def end_daemons() -> None:
    for node in topology.nodes():
        for process in ("forewarnd", "forewarn-actuator"):
            nodes.enter(node, ["touch", f"/run/lab/{process}.hold"])
            nodes.signal_process(node, process, signal.SIGKILL)


def freeze(drill: Drill, node: str) -> None:
    drill.inject(f"Corosync on {node} stops; its service keeps writing")
    nodes.signal_process(node, "corosync", signal.SIGSTOP)


def confirmed_only_after_on(drill: Drill, node: str, witness: str) -> None:
    def has_failed() -> bool:
        if applog.starts(drill.t0):
            raise Violation(f"the service started elsewhere while it still runs on {node}")
        return bool(cluster.log_events(witness, rf"Peer {node} was not terminated", drill.t0))

    drill.until(f"the fencing of {node} to fail", has_failed, PATIENCE, 0.5)
    drill.holds_still(5)
    # Pacemaker keeps trying, and this attempt reads "on" first.
    tell_truth(drill, node)
    nodes.enter(witness, ["stonith_admin", "--fence", node], timeout=PATIENCE)
    drill.check(not nodes.running(node), f"{node} was reported as fenced, and runs")
    drill.mark("service answering", drill.served_elsewhere(node, PATIENCE)[0])
    drill.check(not is_disproved(node, witness), "the BMC is still disproved")


@pytest.mark.variants(slow=("redfish",))
@pytest.mark.seconds(90)
def test_false_off(drill: Drill) -> None:
    """Every view reports it until the BMC reads on. Without a daemon, Pacemaker's monitor disproves it."""
    source: str = drill.active()
    peer: str = profile.other(source)
    lie(drill, source)
    for words in (("test-fence", source), ("bmc", "status", source), ("bmc", "doctor", source)):
        drill.refuses(agent.command(peer, *words), "is not believed")
    for node in (source, peer):
        wait_status(drill, node, "NOT PROTECTED", f"{source} cannot be fenced")
        drill.refuses(agent.command(node, "doctor"), f"{source} cannot be fenced")
    setup: str = " ".join(agent.command(peer, "setup").stdout.split())
    drill.check(f"cannot fence {source}" in setup, f"setup says: {setup}")

    tell_truth(drill, source)
    drill.until("a test to pass", lambda: agent.command(peer, "test-fence", source).returncode == 0, 10, 1)
    wait_protected(drill)
    drill.no_move(drill.began)

    end_daemons()
    lie(drill, source)
    drill.until("the monitor to disprove the BMC", lambda: is_disproved(source, peer), PATIENCE, 1)
    freeze(drill, source)
    confirmed_only_after_on(drill, source, peer)


@pytest.mark.topology(size=3)
@pytest.mark.seconds(90)
def test_three_false_off(drill: Drill) -> None:
    """The node that fences has rebooted since, and has never seen the BMC beside its running node."""
    source: str = drill.active()
    end_daemons()
    monitor: str = cluster.view().running[f"fence-{source[-1]}"]
    other: str = next(node for node in topology.peers(source) if node != monitor)
    cluster.shut_down(other)
    lie(drill, source)
    drill.until("the monitor to disprove the BMC", lambda: is_disproved(source, monitor), PATIENCE, 1)
    # No further monitor runs anywhere, and only the other node may use the device.
    device: list[str] = ["crm_resource", "--resource", f"fence-{source[-1]}"]
    nodes.enter(monitor, [*device, "--meta", "--set-parameter", "is-managed", "--parameter-value", "false"])
    nodes.enter(monitor, [*device, "--ban", "--node", monitor])
    nodes.power(other, "on")
    drill.until(f"{other} to join", lambda: other in cluster.view(monitor).online, PATIENCE, 1)
    drill.until("Pacemaker to be idle", lambda: cluster.idle(monitor), PATIENCE, 1)
    freeze(drill, source)
    frozen: int = drill.t0
    confirmed_only_after_on(drill, source, monitor)
    drill.check(cluster.log_events(other, "is not believed", frozen), f"the fence agent on {other} did not refuse")
    nodes.enter(monitor, [*device, "--clear", "--node", monitor])
    nodes.enter(monitor, [*device, "--meta", "--delete-parameter", "is-managed"])


@pytest.mark.seconds(90)
def test_false_off_outlets(drill: Drill) -> None:
    """With a second level the cluster stays protected, and that level cuts the power."""
    strips.start()
    source: str = drill.active()
    peer: str = profile.other(source)
    lie(drill, source)
    drill.until("the monitor to disprove the BMC", lambda: is_disproved(source, peer), PATIENCE, 1)
    succeed(drill, peer, "setup", "--apply", "--outlet-option", "snmp_version=2c", *strips.setup_arguments())
    drill.until("PROTECTED", lambda: agent.status_text(peer).startswith("PROTECTED"), 2 * PATIENCE, 1)
    freeze(drill, source)
    drill.mark("service answering", drill.served_by(peer, 2 * PATIENCE))
    drill.check(supplies.switched_off(source) == [1, 2], f"an outlet of {source} is on")


@pytest.mark.seconds(40)
def test_true_off(drill: Drill) -> None:
    """A server that has just switched itself off is still a member when its BMC is read, and is fenced as usual."""
    source: str = drill.active()
    peer: str = profile.other(source)
    # Long enough for the monitor to find a member.
    nodes.enter(peer, ["corosync-cmapctl", "-s", "totem.token", "u32", "3000"])
    drill.inject(f"{source} switches itself off")
    nodes.power(source, "off")
    say(nodes.enter(peer, ["stonith_admin", "--query", f"fence-{source[-1]}"]).stdout)
    drill.mark("service answering", drill.served_by(peer, PATIENCE))
    drill.check(not is_disproved(source, peer), "a BMC that told the truth was disproved")
    drill.check(not cluster.log_events(peer, "was not terminated", drill.t0), "a fencing failed")
    drill.close_gap()
