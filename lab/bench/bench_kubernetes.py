#!/usr/bin/python3
"""lab/platform BUILD lab/bench/bench_kubernetes.py: the Kubernetes adapter's speed and idle cost.

From the verdict to the last eviction against a bare `kubectl drain`, the bytes read after a finished drain, an idle
node's writes and memory, and the controller with 100 and 1,000 nodes that only send heartbeats.
"""

import json
import re
import signal
import socket
import statistics
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from fwplatform.control_plane import Json
from fwplatform.kubelet import Container, node_object, timestamp
from fwplatform.kubernetes import NODES, Cluster
from fwplatform.manifests import workload
from fwplatform.processes import run, until, workspace

ROUNDS: int = 3


def last_eviction(cluster: Cluster, count: int) -> float:
    gone = set()
    for event in cluster.plane.watch("/api/v1/namespaces/default/pods"):
        if "deletionTimestamp" in event["object"]["metadata"]:
            gone.add(event["object"]["metadata"]["uid"])
        if len(gone) == count:
            return time.monotonic()
    raise RuntimeError("the watch ended")


def verdict_time(cluster: Cluster) -> float:
    state = "healthy"
    while state != "evacuate":
        with socket.socket(socket.AF_UNIX) as daemon:
            daemon.connect(str(cluster.hardware["n1"].directory / "api.sock.ro"))
            daemon.sendall(f"GET /v1/verdict?while={state} HTTP/1.1\r\nHost: forewarnd\r\n\r\n".encode())
            state = json.loads(daemon.makefile().read().partition("\n\n")[2])["state"]
    return time.monotonic()


def one_drain(cluster: Cluster, workloads: int, replicas: int, is_bare: bool) -> float:
    def nodes() -> list[str]:
        pods = cluster.plane.items("/api/v1/namespaces/default/pods")
        return [pod["spec"]["nodeName"] for pod in pods if pod["status"]["phase"] == "Running"]

    cluster.create(*(workload(f"app{number}", replicas, cpu="1m") for number in range(workloads)))
    until("the pods", lambda: nodes() == ["n1"] * workloads * replicas)
    time.sleep(3)
    with ThreadPoolExecutor() as pool:
        end = pool.submit(last_eviction, cluster, workloads * replicas)
        time.sleep(1)
        if is_bare:
            start = time.monotonic()
            cluster.kubectl("drain", "n1", "--ignore-daemonsets")
        else:
            cluster.hardware["n1"].heat()
            start = verdict_time(cluster)
        seconds = end.result() - start
    cluster.kubectl("delete", "deployments", "--all", "--wait=false")
    # The garbage collector limits its request rate.
    until("no pod", lambda: not cluster.plane.items("/api/v1/namespaces/default/pods"), 300)
    if is_bare:
        cluster.kubectl("uncordon", "n1")
    cluster.repair()
    return seconds


def compare(cluster: Cluster, title: str, workloads: int, replicas: int = 1) -> None:
    pairs = [[one_drain(cluster, workloads, replicas, is_bare) for is_bare in (False, True)] for _ in range(ROUNDS)]
    own, bare = (statistics.median(times) * 1000 for times in zip(*pairs, strict=True))
    print(f"{title}: last eviction after {own:.0f} ms; kubectl drain {bare:.0f} ms; ratio {own / bare:.2f}", flush=True)


def add_bystanders(cluster: Cluster, numbers: range) -> None:
    """Pods of 8 kB on a node that the control plane does not know to be dead."""
    for number in numbers:
        pod = workload(f"other{number}", kind="Pod", nodeName="far", tolerations=[{"operator": "Exists"}])
        pod["metadata"]["annotations"] = {"padding": "x" * 5000}
        cluster.plane.request("POST", "/api/v1/namespaces/kube-public/pods", pod)


def bytes_after_drain(cluster: Cluster) -> int:
    """What the leader receives in 40 s."""

    def received() -> dict[str, int]:
        sockets = re.findall(r"(\S+) +\S+:6443 +users:\S+pid=(\d+).*\n.*bytes_received:(\d+)", run("ss", "-tinp"))
        return {address: int(count) for address, pid, count in sockets if int(pid) == leader}

    leader = cluster.leader().pid
    cluster.deploy("web")
    cluster.overheat()
    cluster.wait_until_moved("web")
    time.sleep(45)
    before = received()
    time.sleep(40)
    total = sum(count - before.get(address, 0) for address, count in received().items())
    cluster.kubectl("delete", "deployment", "web", "--cascade=foreground")
    cluster.repair()
    return total


def pss(container: Container) -> float:
    lines = Path(f"/proc/{container.pid}/smaps_rollup").read_text().splitlines()
    return next(int(line.split()[1]) for line in lines if line.startswith("Pss:")) / 1000


def heartbeat() -> Json:
    healthy = {"type": "HardwareFailing", "status": "False", "reason": "Healthy", "lastHeartbeatTime": timestamp()}
    return {"status": {"conditions": [healthy]}}


def idle_minute(cluster: Cluster, names: list[str]) -> None:
    leader, before, start = cluster.leader(), len(cluster.plane.audit("forewarn-controller")), time.monotonic()
    for index, name in enumerate(names):
        time.sleep(max(0, start + 60 * index / len(names) - time.monotonic()))
        cluster.plane.request("PATCH", f"/api/v1/nodes/{name}/status", heartbeat())
    rate = (len(cluster.plane.audit("forewarn-controller")) - before) * 60 / (time.monotonic() - start)
    print(f"{len(names) + len(NODES)} nodes: the leader has {pss(leader):.1f} MB PSS; {rate:.0f} requests a minute")


def main() -> None:
    with workspace() as (directory, cleanup):
        cluster = Cluster(directory, cleanup)
        # On n1 the controller would move too, in one kind of drain only.
        cluster.install("mode=act", "controller.nodeSelector.kubernetes\\.io/hostname=n3")
        # It has no kubelet, so a replacement there would never start or end.
        cluster.plane.request("POST", "/api/v1/nodes", node_object("far") | {"spec": {"unschedulable": True}})
        compare(cluster, "10 pods", 10)
        compare(cluster, "100 pods", 100)
        compare(cluster, "10 pods as two workloads without a disruption budget", 2, 5)
        for numbers in (range(300), range(300, 3000)):
            add_bystanders(cluster, numbers)
            compare(cluster, f"10 pods among {numbers.stop}", 10)
            print(f"after a drain among {numbers.stop} pods: {bytes_after_drain(cluster)} bytes in 40 s", flush=True)

        for service in cluster.plane.controllers:
            service.process.send_signal(signal.SIGSTOP)
        before, start = len(cluster.plane.audit("forewarn-node")), time.monotonic()
        names: list[str] = []
        for total in (100, 1000):
            for index in range(len(names), total - len(NODES)):
                names.append(f"idle-{index}")
                cluster.plane.request("POST", "/api/v1/nodes", node_object(names[-1]))
                cluster.plane.request("PATCH", f"/api/v1/nodes/{names[-1]}/status", heartbeat())
            # A restart includes the first listing in the figure.
            cluster.leader().signal(signal.SIGKILL)
            time.sleep(5)
            idle_minute(cluster, names)
        requests, minutes = len(cluster.plane.audit("forewarn-node")) - before, (time.monotonic() - start) / 60
        print(f"three idle nodes: {requests} requests in {minutes:.1f} minutes")
        adapter = cluster.adapter("n1")
        cluster.kubelets.stopped.set()
        cluster.kubelets.thread.join()
        for container in set(cluster.kubelets.named("forewarn")) - {adapter}:
            container.signal(signal.SIGKILL)
        time.sleep(1)
        print(f"a node's adapter, sharing no page with another: {pss(adapter):.1f} MB PSS")


if __name__ == "__main__":
    main()
