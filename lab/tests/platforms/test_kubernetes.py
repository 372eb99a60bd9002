"""`make test-kubernetes`: a real control plane, the chart and its image, with real daemons and simulated BMCs."""

import base64
import json
import signal
import subprocess
import time
from pathlib import Path

import pytest
from fwplatform.control_plane import ApiError
from fwplatform.kubelet import node_object
from fwplatform.kubernetes import CHART, NODES
from fwplatform.manifests import claim, mounting
from fwplatform.processes import run, stays, until

pytest_plugins = ["tests.platforms.clusters"]


def block_evictions(cluster, app):
    cluster.kubectl("create", "pdb", app, f"--selector=app={app}", "--min-available=100%")
    until("the budget's status", lambda: '"currentHealthy": 0' not in cluster.kubectl("get", "pdb", app, "-o", "json"))


def test_shadow_mode_is_the_default_and_previews_the_whole_drain(shadow):
    shadow.hardware["n1"].set_mode("shadow")
    shadow.deploy("web", 3)
    before = shadow.pods("web")
    shadow.overheat()
    shadow.wait_for_event("n1", "would cordon", "CPU Temp is failing")
    until("three evictions", lambda: sum("default/web" in text for text in shadow.events("n1", "WouldEvict")) == 3)
    assert not shadow.cordoned() and shadow.pods("web") == before and not shadow.taints("n1")
    shadow.hardware["n1"].repair()
    shadow.hardware["n1"].set_mode("act")
    with pytest.raises(ApiError, match="403"):
        shadow.plane.request("PATCH", "/api/v1/nodes/n1", {"spec": {"unschedulable": True}}, shadow.leader().token)


@pytest.mark.parametrize(
    "values, words", [("mode=act", "Set image"), ("image=x,mode=on", "mode"), ("image=x,maxDrained=0", "maxDrained")]
)
def test_the_chart_refuses_wrong_values(values, words):
    with pytest.raises(RuntimeError, match=f"(?s)ended with 1.*{words}"):
        run("helm", "template", CHART, "--kube-version", "1.34.0", "--set", values)


def test_a_node_can_change_only_its_own_conditions(shadow):
    adapter = shadow.adapter("n1")
    status = Path(f"/proc/{adapter.pid}/status").read_text()
    assert "Uid:\t65534\t65534\t65534" in status and "CapPrm:\t0000000000000000" in status
    own = {"status": {"conditions": [{"type": "HardwareFailing", "message": "test"}]}}
    shadow.plane.request("PATCH", "/api/v1/nodes/n1/status?dryRun=All", own, adapter.token)
    for path, change, words in [
        ("n2/status", own, "only the node on which"),
        ("n1/status", {"status": {"conditions": [{"type": "Ready", "status": "False"}]}}, "own conditions"),
        ("n1/status", {"status": {"conditions": [{"type": "Ready", "$patch": "delete"}]}}, "own conditions"),
        ("n1/status", {"status": {"allocatable": {"cpu": "64"}}}, "own conditions"),
        ("n1/status", {"metadata": {"labels": {"role": "secure"}}}, "own conditions"),
        ("n1/status", {"metadata": {"annotations": {"forewarn/drain": "cordoned"}}}, "own conditions"),
        ("n1", {"spec": {"unschedulable": True}}, "403"),
    ]:
        with pytest.raises(ApiError, match=words):
            shadow.plane.request("PATCH", f"/api/v1/nodes/{path}", change, adapter.token)


def test_an_overheating_and_its_recovery(cluster):
    cluster.deploy("web", 2)
    cluster.deploy("db", kind="StatefulSet")
    cluster.deploy("cache", volumes=[{"name": "files", "hostPath": {"path": "/srv"}}])
    cache, adapter = cluster.pods("cache"), cluster.adapter("n1").pid
    assert {*cluster.pods("web").values(), *cluster.pods("db").values(), *cache.values()} == {"n1"}
    cluster.overheat()
    cluster.wait_until_moved("web", 2)
    cluster.wait_until_moved("db")
    cluster.wait_for_event("n1", "default/cache", "local data in the volume files")
    assert cluster.cordoned() == ["n1"] and cluster.pods("cache") == cache and cluster.adapter("n1").pid == adapter
    described = cluster.kubectl("describe", "node", "n1")
    print(described)
    assert (
        "Cordoned the node: CPU Temp is failing" in described and cluster.condition("n1", "Ready")["status"] == "True"
    )
    cluster.kubectl("annotate", "pods", "-l", "app=cache", "cluster-autoscaler.kubernetes.io/safe-to-evict=true")
    cluster.wait_until_moved("cache")
    cluster.wait_for_event("n1", "The node is drained")
    cluster.hardware["n1"].cool()
    until("the dwell", lambda: cluster.condition("n1")["reason"] == "Recovering")
    stays("cordoned during the dwell", lambda: cluster.cordoned() == ["n1"], 12)
    until("the uncordon", lambda: not cluster.cordoned())


def test_a_disruption_budget_and_restarts_in_mid_drain(cluster):
    cluster.deploy("web", 2)
    cluster.deploy("free")
    block_evictions(cluster, "web")
    before = cluster.pods("web")
    cluster.overheat()
    cluster.wait_for_event("n1", "default/web", "waits", "disruption budget web needs 2 healthy pods")
    cluster.wait_until_moved("free")
    since = cluster.condition("n1")["lastTransitionTime"]
    for container in [cluster.adapter("n1"), cluster.leader()]:
        container.signal(signal.SIGKILL)
    cluster.plane.api_server.kill()
    time.sleep(5)
    cluster.plane.api_server.start()
    until("the API server", lambda: cluster.kubectl("get", "--raw", "/readyz"))
    stays("the drain", lambda: cluster.pods("web") == before and cluster.cordoned() == ["n1"], 10)
    assert len(cluster.events("n1", "PodWaits")) <= 12, "a standing refusal is repeated"
    cluster.kubectl("patch", "pdb", "web", "-p", '{"spec": {"minAvailable": 1}}')
    cluster.wait_until_moved("web", 2)
    assert len(cluster.events("n1", "Cordoned")) == 1 and cluster.condition("n1")["lastTransitionTime"] == since


def test_a_pod_without_room_elsewhere_stays(cluster):
    for node in NODES[1:]:
        cluster.deploy(f"large-{node}", cpu="2", nodeSelector={"kubernetes.io/hostname": node})
    cluster.deploy("large", cpu="3")
    apart = {"maxSkew": 1, "topologyKey": "kubernetes.io/hostname", "whenUnsatisfiable": "DoNotSchedule"}
    cluster.deploy(
        "spread", 3, topologySpreadConstraints=[apart | {"labelSelector": {"matchLabels": {"app": "spread"}}}]
    )
    before = cluster.pods("large"), cluster.pods("spread")
    cluster.overheat()
    cluster.wait_for_event("n1", "default/large", "n2, n3: not enough cpu")
    cluster.wait_for_event("n1", "default/spread", "topology spread")
    assert (cluster.pods("large"), cluster.pods("spread")) == before
    cluster.kubectl("delete", "deployment", "large-n3")
    cluster.wait_until_moved("large")
    # The real scheduler agrees that the other pod had nowhere to go.
    cluster.kubectl("delete", "pods", "-l", "app=spread", "--field-selector=spec.nodeName=n1")
    until("a pending pod", lambda: "topology spread" in cluster.kubectl("describe", "pods", "-l", "app=spread"))


def test_a_job_finishes_and_a_workload_without_replacements_keeps_its_other_pods(cluster):
    cluster.deploy("web", 3)
    cluster.deploy("batch", kind="Job", restartPolicy="Never")
    job = cluster.pods("batch")
    cluster.kubectl("create", "quota", "full", "--hard=pods=1")
    cluster.overheat()
    cluster.wait_for_event("n1", "default/batch", "runs to completion")
    cluster.wait_for_event("n1", "default/web", "is replaced")
    stays("two pods", lambda: list(cluster.pods("web").values()).count("n1") >= 2, 70)
    cluster.kubectl("delete", "quota", "full")
    # The ReplicaSet would otherwise wait for its back-off.
    cluster.kubectl("annotate", "replicasets", "-l", "app=web", "retry=1")
    cluster.wait_until_moved("web", 3)
    assert cluster.pods("batch") == job


def test_a_volume_moves_only_where_it_is_available(cluster):
    here = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["n1"]}]}
    for name, source in {
        "shared": {"nfs": {"server": "192.0.2.1", "path": "/"}},
        "local": {"local": {"path": "/srv"}, "nodeAffinity": {"required": {"nodeSelectorTerms": [here]}}},
    }.items():
        cluster.create(*claim(name, **source))
        cluster.deploy(name, volumes=[mounting(name)])
    cluster.overheat()
    cluster.wait_until_moved("shared")
    cluster.wait_for_event("n1", "default/local", "claim local is on this node's disk")


def test_a_hot_room_drains_at_most_the_budget(cluster):
    cluster.deploy("web", 3)
    for server in cluster.hardware.values():
        server.heat()
    until("all failing", lambda: all(cluster.condition(node)["status"] == "True" for node in NODES))
    until("the refusals", lambda: sum(bool(cluster.events(node, "NotDrained")) for node in NODES) >= 2)
    until("running pods", lambda: [bool(node) for node in cluster.pods("web").values()] == [True] * 3)
    pods = cluster.pods("web")
    stays("rest", lambda: len(cluster.cordoned()) <= 1 and cluster.pods("web") == pods, 10)


def test_a_repair_taint_changes_no_pool_and_no_limit_keeps_work_on_faulty_memory(cluster):
    cluster.deploy("web")
    cluster.kubectl("taint", "node", "n1", "example.org/repair:NoSchedule")
    try:
        cluster.overheat()
        cluster.wait_until_moved("web")
        cluster.overheat("n2")
        cluster.wait_for_event("n2", "limit of 1")
        assert cluster.cordoned() == ["n1"]
        cluster.hardware["n2"].corrupt_memory()
        until("the second cordon", lambda: cluster.cordoned() == ["n1", "n2"])
        cluster.hardware["n2"].cool()
        until("the clear", lambda: cluster.hardware["n2"].forewarn("clear"))
    finally:
        cluster.kubectl("taint", "node", "n1", "example.org/repair-")


def test_a_failing_node_that_is_registered_again_is_cordoned_at_once(cluster):
    cluster.overheat()
    until("the cordon", cluster.cordoned)
    cluster.plane.request("DELETE", "/api/v1/nodes/n1")
    cluster.plane.request("POST", "/api/v1/nodes", node_object("n1"))
    until("the cordon", cluster.cordoned, 15)


def test_another_tools_uncordon_lets_no_pod_in(cluster):
    cluster.kubectl("cordon", "n1")
    cluster.overheat()
    cluster.wait_for_event("n1", "under its existing cordon")
    for _ in range(2):
        cluster.kubectl("uncordon", "n1")
        cluster.deploy("db", kind="StatefulSet")
        assert "n1" not in cluster.pods("db").values()
        until("the cordon", cluster.cordoned)
        cluster.kubectl("delete", "statefulset", "db", "--cascade=foreground")


def test_removing_the_taint_overrules_the_drain(cluster):
    cluster.overheat()
    until("the cordon", cluster.cordoned)
    cluster.kubectl("taint", "node", "n1", "forewarn/failing-")
    cluster.wait_for_event("n1", "a person has undone that", "kubectl annotate node n1 forewarn/drain-")
    cluster.hardware["n1"].stop_daemon()
    cluster.hardware["n1"].start_daemon()
    stays("uncordoned", lambda: not cluster.cordoned(), 20)
    cluster.hardware["n1"].heat(sensor="System Temp")
    until("the cordon for another part", cluster.cordoned)
    cluster.kubectl("taint", "node", "n1", "forewarn/failing-")
    until("the second undo", lambda: len(cluster.events("n1", "Overruled")) == 2)
    cluster.kubectl("annotate", "node", "n1", "forewarn/drain-")
    until("the cordon", cluster.cordoned)
    # The same command makes the cordon the administrator's.
    cluster.kubectl("annotate", "node", "n1", "forewarn/drain-")
    cluster.repair()
    assert cluster.cordoned() == ["n1"]
    cluster.kubectl("uncordon", "n1")


def test_a_hold_delays_the_drain_and_a_stopped_daemon_ends_nothing(cluster):
    server = cluster.hardware["n1"]
    server.forewarn("hold", "--reason", "test")
    cluster.overheat()
    cluster.wait_for_event("n1", "not drained", "on hold")
    assert not cluster.cordoned()
    until("the taint", lambda: cluster.taints("n1") == ["forewarn/failing:PreferNoSchedule"])
    server.forewarn("unhold")
    until("the cordon", cluster.cordoned)
    server.stop_daemon()
    server.cool()
    cluster.wait_for_event("n1", "forewarnd does not answer")
    assert cluster.condition("n1")["status"] == "Unknown" and cluster.cordoned() == ["n1"]
    server.start_daemon()
    server.wait_for("recovering")


def test_a_node_that_cannot_be_cordoned_keeps_no_other_waiting(cluster):
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["UPDATE"], "resources": ["nodes"]}
    check = {"expression": "object.metadata.name != 'n1' || !has(object.spec.unschedulable)", "message": "n1 is frozen"}
    specs = {
        "ValidatingAdmissionPolicy": {"matchConstraints": {"resourceRules": [rule]}, "validations": [check]},
        "ValidatingAdmissionPolicyBinding": {"policyName": "frozen", "validationActions": ["Deny"]},
    }
    head = {"apiVersion": "admissionregistration.k8s.io/v1", "metadata": {"name": "frozen"}}
    cluster.create(*(head | {"kind": kind, "spec": spec} for kind, spec in specs.items()))
    try:
        time.sleep(3)
        cluster.overheat()
        cluster.wait_for_event("n1", "n1 is frozen")
        cluster.overheat("n2")
        until("the cordon", lambda: cluster.cordoned() == ["n2"])
    finally:
        cluster.kubectl("delete", ",".join(specs), "frozen")


def test_a_lost_gpu_drains_the_node_and_its_messages_name_kubernetes(cluster):
    server = cluster.hardware["n1"]
    cluster.deploy("train")
    server.lose_gpu()
    cluster.wait_until_moved("train")
    status = " ".join(server.forewarn("status", "--verbose").split())
    assert "Kubernetes" in status and "nothing is moved" not in status and "no cluster" not in status
    with pytest.raises(RuntimeError, match=r"kubectl\s+drain\s+n1"):
        server.forewarn("drain")
    server.forewarn("clear")


def test_a_hung_drive_drains_the_node(cluster):
    server = cluster.hardware["n1"]
    cluster.deploy("store")
    with server.slow_drive() as disk, disk.hung():
        time.sleep(60)
        assert server.verdict()["state"] != "failing"
        cluster.wait_until_moved("store")
        assert disk.name in server.forewarn("status", "--verbose")


def test_the_probes_pass_and_the_metrics_show_a_drain(cluster):
    cluster.deploy("cache", volumes=[{"name": "files", "hostPath": {"path": "/srv"}}])
    cluster.overheat()
    cluster.wait_for_event("n1", "default/cache", "stays")
    for container in cluster.kubelets.named("forewarn"):
        assert container.passes("livenessProbe") and container.passes("readinessProbe")
        run("promtool", "check", "metrics", stdin=container.get("/metrics"))
    until("the metric", lambda: 'forewarn_kubernetes_pods_left{node="n1"} 1' in cluster.leader().get("/metrics"))
    assert 'node="n1",mark="cordoned"} 1' in cluster.leader().get("/metrics")


def test_a_node_that_stops_reporting_gets_an_event(cluster):
    adapter = cluster.adapter("n3")
    adapter.signal(signal.SIGSTOP)
    try:
        old = {"type": "HardwareFailing", "lastHeartbeatTime": "2020-01-01T00:00:00Z"}
        cluster.plane.request("PATCH", "/api/v1/nodes/n3/status", {"status": {"conditions": [old]}})
        cluster.wait_for_event("n3", "has not been reported")
    finally:
        adapter.signal(signal.SIGKILL)


def expired(token, key):
    def encode(data):
        return base64.urlsafe_b64encode(data).decode().rstrip("=")

    header, claims, _ = token.split(".")
    past = int(time.time()) - 3600
    times = {"iat": past - 600, "nbf": past - 600, "exp": past}
    text = f"{header}.{encode(json.dumps(json.loads(base64.urlsafe_b64decode(claims + '==')) | times).encode())}"
    signature = subprocess.check_output(["openssl", "dgst", "-sha256", "-sign", key], input=text.encode())
    return f"{text}.{encode(signature)}"


def test_an_expired_token_is_reported_and_its_replacement_is_used(cluster):
    containers = [cluster.adapter("n1"), *cluster.kubelets.named("forewarn-controller")]
    pids = [container.pid for container in containers]
    for container in containers:
        container.set_token(expired(container.token, cluster.plane.signing_key))
    cluster.hardware["n1"].heat()
    cluster.hardware["n1"].wait_for("evacuate")
    until("the errors", lambda: all("refuses this pod's token" in container.log() for container in containers))
    until("unready pods", lambda: not any(container.passes("readinessProbe") for container in containers))
    assert all(container.passes("livenessProbe") for container in containers)
    assert cluster.condition("n1")["status"] == "False" and [container.pid for container in containers] == pids
    for container in containers:
        container.renew_token()
    until("the cordon", cluster.cordoned)
