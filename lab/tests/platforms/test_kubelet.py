"""`make test-kubelet`: both of the chart's programs under a real kubelet on n1. The other two nodes are scripted."""

from fwplatform import guest
from fwplatform.kubelet import IMAGE
from fwplatform.kubernetes import CHART, NODES, Cluster
from fwplatform.processes import run, until, workspace

SLOW = 420


def drain_and_recover(cluster):
    until("the kubelet", lambda: cluster.condition("n1", "Ready").get("status") == "True", SLOW)
    values = f"image={IMAGE},mode=act,controller.nodeSelector.kubernetes\\.io/hostname=n1"
    run("helm", "install", "forewarn", CHART, "-n", "forewarn", "--create-namespace", "--set", values)
    until("the conditions", lambda: all(cluster.condition(name).get("status") == "False" for name in NODES), SLOW)
    until("a leader", lambda: cluster.kubectl("-n", "forewarn", "get", "lease", "forewarn"), SLOW)
    web = {"name": "web", "image": guest.SLEEP_IMAGE}
    cluster.deploy("web", containers=[web], terminationGracePeriodSeconds=1)
    assert list(cluster.pods("web").values()) == ["n1"]
    cluster.hardware["n1"].heat()
    cluster.wait_until_moved("web")
    assert cluster.cordoned() == ["n1"] and cluster.condition("n1", "Ready")["status"] == "True"
    cluster.repair()
    assert not cluster.cordoned()
    pods = cluster.plane.items("/api/v1/namespaces/forewarn/pods?fieldSelector=spec.nodeName=n1")
    assert [pod["status"]["containerStatuses"][0]["restartCount"] for pod in pods] == [0, 0, 0]


def test_a_real_kubelet_runs_the_chart_and_ends_an_evicted_pod():
    with workspace() as (directory, cleanup):
        cluster = Cluster(directory, cleanup, scripted=NODES[1:])
        guest.start(cluster.plane, cleanup)
        try:
            drain_and_recover(cluster)
        finally:
            print((directory / "guest.log").read_text(errors="replace")[-20000:])
            print(cluster.kubectl("get", "nodes,pods,events", "--all-namespaces", "--output=wide"))
