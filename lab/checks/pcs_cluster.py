#!/usr/bin/python3
"""pcs_cluster.py BUILD: follows docs/guide/larger-clusters.md with real pcs and pcsd.

Setup creates a cluster of three nodes. The third is removed, added again, and finally becomes the quorum device.
"""

import os
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
# The lab's first cluster only has to start.
os.environ["FOREWARN_LAB_TIMEOUTS"] = "default"

from fwlab import agent, applog, cluster, lab, pcsd, profile, topology  # noqa: E402
from fwlab import node as nodes  # noqa: E402
from fwlab.shell import LabError, boottime, say, wait_for  # noqa: E402
from fwlab.workloads import postgresql  # noqa: E402
from tests.cluster import stock  # noqa: E402

A, B, C = tuple(profile.INDEX)[:3]


def require(holds: object, problem: str) -> None:
    if not holds:
        raise LabError(problem)


def shell(node: str, line: str, typed: str = "") -> str:
    say(f"{node}# {line}")
    return str(nodes.enter(node, line.split(), timeout=300, text_input=typed).stdout)


def setup(node: str, options: str = "", passwords: int = 0, first: tuple[str, ...] = ()) -> None:
    """In a terminal: gives the `first` answers, then that many BMC passwords, and confirms the plan."""
    say(f"{node}# forewarn setup {options}")
    answers = [*first, *[profile.FENCE_PASSWORD] * passwords, "y"]
    done = stock.forewarn(node, "setup", *options.split(), typed="\n".join(answers) + "\n")
    say(done.stdout + done.stderr)
    require(done.returncode == 0, f"setup on {node} ended with {done.returncode}")


def bmcs(*names: str) -> str:
    return "".join(f"--bmc {name}={profile.BMCS[name]} " for name in names) + f"--bmc-user {profile.FENCE_USER}"


def rings(node: str) -> list[str]:
    return [f"10.{network}.0.{profile.INDEX[node]}" for network in (61, 62)]


def log_in(node: str) -> None:
    shell(A, f"setsid --wait pcs host auth {node} -u hacluster", f"{pcsd.PASSWORD}\n")


def has_delays() -> bool:
    found = cluster.query("//nvpair[@name='delay']")
    return found is not None and any(pair.get("value") not in ("0", "0s") for pair in found.iter("nvpair"))


def protected(*members: str) -> None:
    def holds() -> bool:
        require(cluster.view().online == set(members) and cluster.active(), cluster.text())
        for node in members:
            require((text := agent.status_text(node)).startswith("PROTECTED"), text)
        for node in members:
            require((text := stock.forewarn(node, "doctor").stdout).startswith("READY"), text)
        return True

    wait_for("PROTECTED and READY on every node", holds, 240, 5)
    say(f"== protected: {', '.join(members)}")


def create() -> None:
    members = " ".join(f"--node {node}={','.join(rings(node))}" for node in (A, B, C))
    setup(A, f"{members} {bmcs(A, B, C)}", first=(*[profile.FENCE_PASSWORD] * 2, "y", pcsd.PASSWORD))
    for node in (B, C):
        setup(node, bmcs(A, B, C), passwords=2)
    shell(A, "pcs resource defaults update resource-stickiness=100")
    shell(A, f"pcs resource create vip ocf:heartbeat:IPaddr2 ip={profile.VIP} cidr_netmask=24 --group svc")
    shell(A, "pcs resource create app ocf:lab:app --group svc")
    protected(A, B, C)


def add(new: str, *members: str) -> None:
    """The members run PostgreSQL, for which the new node has the programs and no data."""
    began, primary = boottime(), cluster.active()
    with postgresql.running(primary) as client:
        log_in(new)
        shell(A, f"pcs cluster node add {new} addr={' addr='.join(rings(new))} --enable")
        shell(new, "systemctl set-environment PCMK_node_start_state=standby")
        shell(new, "pcs cluster start --wait")
        shell(new, "systemctl unset-environment PCMK_node_start_state")
        require(cluster.view().standby == {new}, f"{new} has not joined in standby")
        # The lag resource records the new node, and setup refuses a plan that a change has overtaken.
        wait_for("the lag resource", lambda: cluster.attribute(new, "pg-lag-status"), 60, 1)
        time.sleep(10)
        setup(new, passwords=len(members))
        for node in members:
            setup(node, bmcs(new), passwords=1)
        shell(A, f"pcs node unstandby {new}")
        protected(*members, new)
        require(not cluster.view().failures, cluster.text())
        client.check_rows(primary)
    require(not applog.starts(began), f"adding {new} restarted the service")
    require(not has_delays(), "more than two nodes have fencing delays")


def remove(old: str, *members: str) -> None:
    """The node runs the service when its removal begins."""
    if cluster.active() != old:
        shell(A, f"pcs resource move svc {old}")
    protected(*members, old)
    require(cluster.active() == old, f"the service did not move to {old}")
    began = boottime()
    shell(A, f"forewarn drain {old}")
    shell(A, f"pcs cluster node remove {old}")
    for node in members:
        setup(node)
        require(f"bmc-{old}.password" not in shell(node, "ls /etc/forewarn"), f"{node} keeps the password of {old}")
    nodes.enter(old, ["sh", "-c", "rm /etc/forewarn/bmc-*.password"])
    protected(*members)
    require(len(applog.starts(began)) == 1, "the service did not move exactly once")
    for section in ("nodes", "resources", "constraints"):
        require(old not in (text := shell(A, f"cibadmin --query --scope {section}")), f"{old} is left in {text}")
    require(has_delays() == (len(members) == 2), f"the fencing delays do not fit {len(members)} nodes")


def add_quorum_device(host: str) -> None:
    began = boottime()
    shell(host, "pcs qdevice setup model net --enable --start")
    log_in(host)
    setup(A, f"--quorum-device {host}", first=("y",))
    wait_for("the device's vote", lambda: nodes.enter(A, ["corosync-quorumtool"]).stdout.count(" A,V,") == 2, 60, 2)
    protected(A, B)
    require(not has_delays(), "the fencing delays remain with a quorum device")
    require(not applog.starts(began), "adding the quorum device restarted the service")


def crash() -> None:
    victim = cluster.active()
    survivor = profile.other(victim)
    nodes.power(victim, "crash")
    wait_for(f"the service on {survivor}", lambda: cluster.active(survivor) == survivor, 180, 2)
    require(cluster.fenced(victim, survivor), f"{victim} was not fenced")


def main(build: Path) -> None:
    with lab.temporary(build, topology.Topology(size=3)):
        pcsd.replace_cluster()
        create()
        remove(C, A, B)
        add(C, A, B)
        remove(C, A, B)
        add_quorum_device(C)
        crash()
        require(not (overlap := applog.double_activity()), str(overlap))
    say("The cluster was created, grew, shrank, got a quorum device and recovered from a crash.")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    try:
        main(Path(sys.argv[1]).absolute())
    except LabError as error:
        sys.exit(f"pcs_cluster: {error}")
