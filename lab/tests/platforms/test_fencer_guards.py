"""`make test-kubernetes`: what operators do beside the fencer, on 12 scripted nodes with simulated BMCs."""

import contextlib
import re
import signal
from pathlib import Path

import pytest
from fwplatform.bmc import BMC
from fwplatform.kubelet import node_object
from fwplatform.kubernetes import NODES, Cluster
from fwplatform.manifests import claim, mounting, workload
from fwplatform.processes import run, stays, until, workspace
from fwplatform.rack import OUT_OF_SERVICE, Rack, start_database, store_secret

NAMES = [f"n{number}" for number in range(1, 13)]
SETTINGS = [f"{part}.nodeSelector.agent=present" for part in ("node", "controller", "fence")]
SETTINGS += ["fence.secret=bmcs", "fence.maxPoweredOff=12"]
PROOF = "forewarn/port-answered"
# Longer than a hung server's fencing takes.
LONG_ENOUGH = 60


def fencer(cluster):
    return cluster.leader("forewarn-fence")


def keys(cluster):
    return {name: f"ip={machine.bmc.address}" for name, machine in cluster.kubelets.machines.items()}


def annotations(cluster, name):
    return cluster.node(name)["metadata"]["annotations"]


def store(cluster, changed):
    store_secret(cluster, keys(cluster) | changed)
    for container in cluster.kubelets.named("forewarn-fence"):
        for name, text in changed.items():
            entry = Path(f"{container.account}-bmcs/{name}")
            until("the Secret", lambda entry=entry, text=text: entry.read_text() == text)


def restart_fencer(cluster):
    cluster.kubectl("-n", "forewarn", "rollout", "restart", "deployment/forewarn-fence")
    cluster.kubectl("-n", "forewarn", "rollout", "status", "deployment/forewarn-fence")
    until("a new leader", lambda: "is the leader" in fencer(cluster).log())


def is_untouched(cluster, *machines):
    return all(not each.bmc.power_offs and OUT_OF_SERVICE not in cluster.taints(each.name) for each in machines)


@pytest.fixture(scope="module")
def cluster():
    with workspace() as (directory, cleanup):
        started = Cluster(directory, cleanup, NAMES, Rack)
        started.kubectl("label", "nodes", *NODES, "agent=present")
        try:
            started.install(*SETTINGS, "mode=act", "fence.mode=act")
            store_secret(started, keys(started))
            until("the tests", lambda: all(PROOF in annotations(started, name) for name in NAMES))
            yield started
            assert not [start for start in started.kubelets.starts if start[2]], "a volume had two writers"
        finally:
            for log in sorted(directory.glob("pods/forewarn-fence*.log")):
                print(f"-- {log.name}\n{log.read_text()}")


def identity(cluster, name, bmc):
    """As the Event of a wrong address names it."""
    store(cluster, {name: f"ip={bmc.address}\nbmc_identity={'1' * 32}/1/1/1\nsystem_uuid={bmc.uuid}"})
    restart_fencer(cluster)
    pattern = r"\b(?!1{32})[0-9a-f]{32}/\d+/\d+/\d+"
    return until("its identity", lambda: re.findall(pattern, " ".join(cluster.events(name))))[0]


def test_no_guard_is_lost_with_a_server_or_a_leader(cluster):
    replaced, filtered, rejected = (cluster.kubelets.machines[name] for name in ("n5", "n6", "n7"))
    old = replaced.bmc
    entry = f"ip={old.address}\nbmc_identity={identity(cluster, 'n5', old)}\nsystem_uuid={old.uuid}"
    with contextlib.ExitStack() as cleanup:
        new = BMC(cluster.plane.directory / "bmc-new", 105, cleanup)
        store(cluster, {"n5": entry})
        cluster.kubectl("delete", "node", "n5")
        replaced.bmc = new
        managed = {"volumes.kubernetes.io/controller-managed-attach-detach": "true"}
        node = node_object("n5")
        node["metadata"]["annotations"] = managed
        cluster.plane.request("POST", "/api/v1/nodes", node)
        replaced.boot()
        cluster.wait_for_event("n5", "could not be fenced", "has been replaced", f"system_uuid={new.uuid}")

        # Its kubelet goes on renewing the Lease.
        run("ip", "address", "del", f"{filtered.address}/32", "dev", "lo")
        filtered.is_reachable = False
        rejected.stop_listening()
        for machine in (replaced, filtered, rejected):
            start_database(cluster, machine.name)
        restart_fencer(cluster)
        for name in ("n6", "n7"):
            cluster.wait_for_event(name, "could not be fenced", "did not accept a connection")
            until("the proof's end", lambda name=name: PROOF not in annotations(cluster, name))
        for machine in (filtered, rejected):
            machine.stop_kubelet()
        replaced.cut_off()
        restart_fencer(cluster)
        stays("all three", lambda: is_untouched(cluster, replaced, filtered, rejected), LONG_ENOUGH)
        assert not old.power_offs
        cluster.wait_for_event("n5", "is not fenced", "has been replaced")
        for name in ("n6", "n7"):
            cluster.wait_for_event(name, "is not fenced", "did not accept a connection")
        for machine in (replaced, filtered, rejected):
            machine.connect()
        replaced.bmc = old
        store(cluster, {"n5": f"ip={old.address}"})


def test_a_planned_reboot_is_left_alone_and_an_unplanned_one_ends_with_power(cluster):
    held, local, annotated, rebooted = (cluster.kubelets.machines[name] for name in ("n3", "n8", "n9", "n10"))
    here = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["n8"]}]}
    cluster.create(*claim("disk", local={"path": "/srv"}, nodeAffinity={"required": {"nodeSelectorTerms": [here]}}))
    # The stand-in for the CSI driver would wait for an attachment.
    cluster.create(workload("local", kind="StatefulSet", volumes=[mounting("disk")]))
    until("its node", lambda: "n8" in cluster.kubectl("get", "pod", "local-0", "-o", "wide"))
    apps = [start_database(cluster, machine.name) for machine in (held, annotated, rebooted)]
    cluster.hardware["n3"].forewarn("hold", "--reason", "firmware")
    until("the hold", lambda: cluster.condition("n3", "ForewarnOnHold")["status"] == "True", 5)
    cluster.kubectl("annotate", "node", "n9", "forewarn/no-fence=firmware")
    for machine in (held, local, annotated, rebooted):
        machine.cut_off()
    until("the unplanned one's pod", lambda: list(cluster.pods(apps[2]).values()) == ["n2"])
    cluster.wait_for_event("n10", "Powered the server on again")
    assert rebooted.bmc.power_offs and rebooted.bmc.reads_on
    rebooted.switch_off()
    fencer(cluster).signal(signal.SIGKILL)
    stays("the planned ones", lambda: is_untouched(cluster, held, local, annotated), LONG_ENOUGH)
    assert not rebooted.bmc.reads_on, "it is powered on once"
    for name, words in {"n3": "on hold", "n8": "none of its pods can start", "n9": "forewarn/no-fence"}.items():
        cluster.wait_for_event(name, "is silent", words)
    for machine in (held, local, annotated, rebooted):
        machine.boot()
    cluster.hardware["n3"].forewarn("unhold")
    until("the return", lambda: not cluster.taints("n10"))


def test_a_node_that_a_template_names_returns_although_leases_are_slow(cluster):
    machine = cluster.kubelets.machines["n11"]
    for each in cluster.kubelets.machines.values():
        each.lease_seconds = 120
    cluster.deploy("pinned", 2, nodeName="n11")
    stays("every node", lambda: "is silent" not in " ".join(cluster.events("n11")), 35)
    machine.switch_off()
    cluster.wait_for_event("n11", "names this node")
    machine.boot()
    until("the return", lambda: not cluster.taints("n11"))
    for each in cluster.kubelets.machines.values():
        each.lease_seconds = 40
    cluster.kubectl("delete", "deployment", "pinned")


def test_the_standby_tests_too_and_shadow_mode_reports_a_node_that_it_strands(cluster):
    assert any("by the standby replica" in text for name in NODES for text in cluster.events(name, "FencingTested"))
    start_database(cluster, "n12")
    cluster.kubelets.machines["n12"].switch_off()
    until("the fencing", lambda: OUT_OF_SERVICE in cluster.taints("n12"))
    cluster.install(*SETTINGS, "mode=act", "fence.mode=shadow")
    cluster.wait_for_event("n12", "Shadow mode", "no taint is removed")
