"""The verified healthy state from which every drill starts and which it leaves."""

import contextlib
import signal
import time

from . import agent, bmc, cluster, lab, network, product, profile, supplies, topology, ups
from . import node as nodes
from .shell import LabError, wait_for

MARK = "forewarn-standby"
STOPPABLE = ("forewarnd", "forewarn-actuator", "forewarn-probe", "pacemaker-attrd")


def bring_about(with_product, timeout=50):
    """Undoes whatever a drill may have left, then waits until everything is verified healthy."""
    network.heal()
    ups.restore()
    for name in topology.nodes():
        supplies.restore(name)
        network.reconnect_bmc(name)
    for name in topology.bmcs():
        bmc.nominal(name)
    for name in topology.nodes():
        if with_product:
            product.secret(name, profile.PROBE_PASSWORD)
            product.fence_secret(name, profile.FENCE_PASSWORD)
        revive(name)
    wait_for("all nodes online", lambda: cluster.view().online == set(topology.nodes()), timeout, 0.2)
    if with_product:
        wait_for("all agents to answer", lambda: all(agent.status(name).raw for name in topology.nodes()), timeout, 0.2)
        clear_latched()
    for name in topology.nodes():
        lift_standby(name, with_product)
    if cluster.view().failures:
        cluster.cleanup()
    cluster.wait_settled(timeout)
    if with_product:
        if lab.remembered().get("schedules", "lab") != "lab":
            end_dwells(timeout)
        wait_for_agents(timeout)
        cluster.wait_settled(timeout)


def end_dwells(timeout: float) -> None:
    """The shipped recovery dwell lasts ten minutes."""

    def has_ended(name: str) -> bool:
        status = agent.status(name)
        if name in status.raw.get("recovering", []):
            agent.command(name, "clear", name)
        return bool(status.rung == "observe")

    wait_for("every dwell to end", lambda: all([has_ended(name) for name in topology.nodes()]), timeout, 1)


def revive(name):
    """Wakes what a drill stopped; powers on what is off; a dead kernel behind a chassis that is on is power-cycled."""
    for process in STOPPABLE:
        try:
            nodes.signal_process(name, process, signal.SIGCONT)
        except LabError:
            pass
    if nodes.running(name) and bmc.power(name) == "on" and linked(name):
        nodes.enter(name, ["sh", "-c", "rm -f /run/lab/*.hold /run/lab/stop-fails"])
        network.set_service_links((name,), "up")
        return
    bmc.set_power(name, "off")
    await_fencing()
    bmc.set_power(name, "on")


def await_fencing() -> None:
    """Pacemaker may fence a powered-off DC once more, which would end its next boot. An order can also stay pending."""
    running = [name for name in topology.nodes() if nodes.running(name)]
    with contextlib.suppress(LabError):
        wait_for("pending fencing to end", lambda: not any(map(cluster.fencing_pending, running)), 20, 0.2)


def forget(held: str | None = None) -> None:
    """All nodes' agents begin anew, without state, journal and record of power-offs, with empty SELs.

    `held` is a service that stays stopped until the next `revive`.
    """
    services = profile.SERVICES + profile.PROBES
    released = " ".join(f"/run/lab/{service}.hold" for service in services if service != held)
    for name in topology.nodes():
        holds = " ".join(f"/run/lab/{service}.hold" for service in services)
        nodes.enter(name, ["sh", "-c", f"touch {holds}"])
        for service in profile.SERVICES:
            nodes.signal_process(name, service, signal.SIGKILL)
        bmc.ipmitool(name, "sel", "clear", user="admin")
        places = "/var/lib/forewarn /var/lib/forewarn-actuator /var/lib/forewarn-probe /run/forewarn-kernel"
        nodes.enter(name, ["sh", "-c", f"find {places} -type f -delete; rm -f {released}"])


def linked(name):
    """Both rings of the node are in the switch; only a node that lived through a partition is not."""
    done = network.in_switch(["ip", "-o", "link", "show", "master", "br0"], check=False)
    return f"v{name[-1]}0@" in done.stdout


def lift_standby(name, with_product):
    """A drain is taken back with undrain, a standby of the agent's goes with `clear`, one set by hand is deleted."""
    if with_product and name in cluster.view().standby and cluster.permanent(name, MARK):
        agent.command(cluster.living(), "undrain", name)
        deadline = time.monotonic() + 10
        while name in cluster.view().standby and time.monotonic() < deadline:
            time.sleep(0.3)
    if name in cluster.view().standby:
        for attribute in ("standby", MARK):
            for lifetime in ("forever", "reboot"):
                nodes.enter(
                    cluster.living(), ["crm_attribute", "-N", name, "-n", attribute, "-D", "-l", lifetime], check=False
                )


def clear_latched(timeout=30):
    """`forewarn clear` for a node with a latched finding, or with the mark of one, as a person would; it needs a full
    pass first. Of two nodes with marks the first keeps its mark until the second is cleared: nothing is to move to it.
    """
    deadline = time.monotonic() + timeout
    while marked := [name for name in topology.nodes() if is_latched(name)]:
        for name in marked:
            done = agent.command(name, "clear", name)
            if time.monotonic() > deadline:
                raise LabError(
                    f"forewarn clear {name} ended with {done.returncode}: {done.stderr.strip() or done.stdout.strip()}"
                )
        time.sleep(0.5)


def is_latched(name):
    latched = any(finding.get("latched") for finding in told(name).findings)
    return latched or cluster.permanent(name, topology.mark()) == "-60000"


def told(name):
    """The agent's status; an agent that was just started may need a moment."""
    return wait_for(f"the agent of {name} to answer", lambda: agent.status(name), 15, 0.2)


def complaint():
    """Why the agents are not at rest and green; None when they are."""
    for name in topology.nodes():
        said = agent.status(name)
        if said.health != "green":
            return (
                f"{name} calls itself {said.health}: {'; '.join(finding.get('id', '?') for finding in said.findings)}"
            )
        if said.rung not in (None, "observe"):
            return f"{name} is still on the rung {said.rung}"
        if said.peer_healths != dict.fromkeys(topology.peers(name), "green"):
            return f"{name} does not see every peer as green; its fresh peers are {said.peer_healths}"
        if (level := cluster.attribute(name, topology.level())) != "0":
            return f"{topology.level()} of {name} is {level} in the status section, not 0"
        if (mark := cluster.permanent(name, topology.mark())) is not None:
            return f"{topology.mark()} of {name} is {mark} in the nodes section"
    if left := cluster.preferences():
        return f"the constraints {left} are left"
    return None


def wait_for_agents(timeout):
    def good():
        found = complaint()
        if found:
            raise LabError(found)
        return True

    wait_for("all agents green and at rest", good, timeout, 0.2)
