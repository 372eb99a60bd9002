#!/usr/bin/python3
"""lab/platform BUILD lab/bench/bench_kubernetes.py: the Kubernetes adapter's speed and idle cost.

Verdict to binding against a bare `kubectl drain`, an idle node's writes and memory, and the controller with 100 and
1,000 nodes that only send heartbeats.
"""

import json
import signal
import socket
import statistics
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from fwplatform.control_plane import Json
from fwplatform.kubelet import Container, node_object, timestamp
from fwplatform.kubernetes import NODES, Cluster
from fwplatform.processes import workspace

ROUNDS: int = 5


def binding_time(cluster: Cluster) -> float:
    """When a pod of web is first seen on another node than n1."""
    for event in cluster.plane.watch("/api/v1/namespaces/default/pods"):
        if event["object"]["spec"].get("nodeName") in NODES[1:]:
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


def one_move(cluster: Cluster, is_bare: bool) -> float:
    cluster.deploy("web")
    time.sleep(3)
    with ThreadPoolExecutor() as pool:
        bound = pool.submit(binding_time, cluster)
        time.sleep(0.5)
        if is_bare:
            start = time.monotonic()
            cluster.kubectl("drain", "n1", "--ignore-daemonsets")
        else:
            cluster.hardware["n1"].heat()
            start = verdict_time(cluster)
        seconds = bound.result() - start
    cluster.kubectl("delete", "deployment", "web", "--cascade=foreground")
    if is_bare:
        cluster.kubectl("uncordon", "n1")
    cluster.repair()
    return seconds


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
        pairs = [(one_move(cluster, False), one_move(cluster, True)) for _ in range(ROUNDS)]
        own, bare = (statistics.median(times) * 1000 for times in zip(*pairs, strict=True))
        print(f"verdict to binding: {own:.0f} ms; kubectl drain to binding: {bare:.0f} ms; ratio {own / bare:.2f}")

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
