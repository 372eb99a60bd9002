"""Scripted nodes that can die: each has a BMC, an address and a Lease. A stand-in CSI driver records the writers."""

import contextlib
import json
import signal
import socket
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

from .bmc import BMC, LOGIN
from .control_plane import PORT, ControlPlane, Json
from .kubelet import PASSING, Kubelets, node_status
from .kubernetes import Cluster
from .manifests import claim, mounting, workload
from .processes import run, until

KUBELET_PORT: int = 10250
DRIVER: str = "csi.lab.example"
LEASES: str = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
ATTACHMENTS: str = "/apis/storage.k8s.io/v1/volumeattachments"
OUT_OF_SERVICE: str = "node.kubernetes.io/out-of-service:NoExecute"


def renewal(seconds: int = 40) -> Json:
    return {"spec": {"leaseDurationSeconds": seconds, "renewTime": time.strftime("%FT%T.000000Z", time.gmtime())}}


class Machine:
    def __init__(self, rack: "Rack", name: str, bmc: BMC) -> None:
        self.rack, self.name, self.bmc = rack, name, bmc
        self.address = f"10.76.0.{name[1:]}"
        self.external: list[str] = []
        self.boot_id = str(uuid.uuid4())
        self.is_reachable = False
        self.listener: socket.socket | None = None
        self.lease_seconds = 40
        # Its BMC's reading says nothing about it.
        self.ignores_bmc = False
        self.has_power = True
        # Of its API server.
        self.port = PORT
        # The volume that each running pod writes to, by the pod's UID.
        self.writing: dict[str, str] = {}
        self.reported: Json = {}
        self.lock = threading.Lock()
        self.connect()

    def connect(self) -> None:
        with self.lock:
            if not self.is_reachable:
                run("ip", "address", "add", f"{self.address}/32", "dev", "lo")
            self.is_reachable, self.reported = True, {}
            if not self.listener:
                self.listener = socket.create_server((self.address, KUBELET_PORT), backlog=1024)
                self.listener.setblocking(False)
            self.rack.silent.discard(self.name)

    def stop_listening(self) -> None:
        """The kernel then answers with a refusal."""
        with self.lock:
            if self.listener:
                self.listener.close()
            self.listener = None

    def accept(self) -> None:
        with self.lock, contextlib.suppress(OSError):
            while self.listener:
                self.listener.accept()[0].close()

    def cut_off(self) -> None:
        """It keeps writing to its volumes, as a hung server may."""
        with self.lock:
            self.rack.silent.add(self.name)
            if self.is_reachable:
                run("ip", "address", "del", f"{self.address}/32", "dev", "lo")
            self.is_reachable = False
        for container in self.rack.named("forewarn"):
            if container.node == self.name:
                container.signal(signal.SIGKILL)

    def stop_kubelet(self) -> None:
        self.rack.silent.add(self.name)
        self.stop_listening()

    def lose_power(self) -> None:
        self.has_power = False
        self.cut_off()
        self.writing = {}

    def switch_off(self) -> None:
        self.bmc.set_power(False)
        self.lose_power()

    def boot(self) -> None:
        self.bmc.set_power(True)
        self.has_power, self.ignores_bmc, self.boot_id, self.writing = True, False, str(uuid.uuid4()), {}
        self.connect()

    def report(self) -> None:
        status = {
            "nodeInfo": {"systemUUID": self.bmc.uuid, "bootID": self.boot_id},
            "addresses": [{"type": "InternalIP", "address": self.address}]
            + [{"type": "ExternalIP", "address": address} for address in self.external],
            "volumesInUse": [f"kubernetes.io/csi/{DRIVER}^{volume}" for volume in sorted({*self.writing.values()})],
        }
        if status != self.reported:
            self.rack.plane.request("PATCH", f"/api/v1/nodes/{self.name}/status", {"status": node_status() | status})
            self.reported = status

    def renew(self, delay: float) -> None:
        while not self.rack.stopped.wait(delay):
            delay = self.lease_seconds / 4
            if self.name in self.rack.silent:
                delay = 0.5
                continue
            try:
                self.rack.plane.request("PATCH", f"{LEASES}/{self.name}", renewal(self.lease_seconds), port=self.port)
                # Like a kubelet, it corrects a Ready condition that the control plane has changed.
                conditions = self.rack.plane.request("GET", f"/api/v1/nodes/{self.name}")["status"]["conditions"]
                if any(entry["type"] == "Ready" and entry["status"] != "True" for entry in conditions):
                    self.reported = {}
            except PASSING:
                delay = 2


class Rack(Kubelets):
    def __init__(self, plane: ControlPlane, names: list[str], cleanup: contextlib.ExitStack) -> None:
        self.machines: dict[str, Machine] = {}
        # Each start of a writer as (volume, node, the other nodes that were writing to it).
        self.starts: list[tuple[str, str, list[str]]] = []
        super().__init__(plane, names, cleanup)
        run("ip", "route", "replace", "10.76.0.0/24", "dev", "lab")
        driver = {"metadata": {"name": DRIVER}, "spec": {"attachRequired": True}}
        plane.request("POST", "/apis/storage.k8s.io/v1/csidrivers", driver)
        with ThreadPoolExecutor(4) as pool:
            bmcs = pool.map(lambda name: BMC(plane.directory / f"bmc-{name}", int(name[1:]), cleanup), names)
            self.machines = {name: Machine(self, name, bmc) for name, bmc in zip(names, bmcs, strict=True)}
        managed = {"metadata": {"annotations": {"volumes.kubernetes.io/controller-managed-attach-detach": "true"}}}
        for index, (name, machine) in enumerate(self.machines.items()):
            plane.request("PATCH", f"/api/v1/nodes/{name}", managed)
            # The next module's rack has the same addresses.
            cleanup.callback(machine.stop_listening)
            cleanup.callback(machine.cut_off)
            machine.report()
            plane.request("POST", LEASES, {"metadata": {"name": name}} | renewal())
            threading.Thread(target=machine.renew, args=(10 * index / len(names),), daemon=True).start()
        for job in (self.attach, self.switch):
            threading.Thread(target=job, daemon=True).start()

    def report(self) -> None:
        for container in list(self.containers.values()):
            container.update_secrets()

    def attach(self) -> None:
        while not self.stopped.wait(0.3):
            with contextlib.suppress(*PASSING):
                for event in self.plane.watch(ATTACHMENTS):
                    if event["type"] == "ADDED" and not event["object"]["status"]["attached"]:
                        name = event["object"]["metadata"]["name"]
                        self.plane.request("PATCH", f"{ATTACHMENTS}/{name}/status", {"status": {"attached": True}})

    def switch(self) -> None:
        while not self.stopped.wait(0.1):
            for machine in self.machines.values():
                machine.accept()
                with contextlib.suppress(*PASSING):
                    if machine.has_power and not machine.ignores_bmc and not machine.bmc.reads_on:
                        machine.lose_power()
                    if machine.name not in self.silent:
                        machine.writing = {uid: volume for uid, volume in machine.writing.items() if uid in self.pods}
                        machine.report()

    def mount(self, pod: Json) -> bool:
        node = pod["spec"]["nodeName"]
        claims = [
            volume["persistentVolumeClaim"] for volume in pod["spec"]["volumes"] if "persistentVolumeClaim" in volume
        ]
        for volume in [entry["claimName"] for entry in claims]:
            if not any(
                (entry["spec"]["nodeName"], entry["spec"]["source"]["persistentVolumeName"]) == (node, volume)
                and entry["status"]["attached"]
                for entry in self.plane.items(ATTACHMENTS)
            ):
                return False
            writers = [name for name, machine in self.machines.items() if volume in machine.writing.values()]
            self.starts.append((volume, node, [name for name in writers if name != node]))
            self.machines[node].writing = self.machines[node].writing | {pod["metadata"]["uid"]: volume}
        return True


def store_secret(cluster: Cluster, keys: dict[str, str]) -> None:
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "bmcs"}, "stringData": {"_all": LOGIN} | keys}
    cluster.kubectl("-n", "forewarn", "apply", "-f", "-", stdin=json.dumps(secret))


def start_database(cluster: Cluster, node: str, spare: str = "n2", **spec: object) -> str:
    """A StatefulSet with a volume, which starts on the node and can move to the spare. Returns its name."""

    def among(*names: str) -> Json:
        return {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": names}]}

    name = f"db-{node}-{uuid.uuid4().hex[:4]}"
    affinity = {
        "requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [among(node, spare)]},
        "preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100, "preference": among(node)}],
    }
    spec = {"volumes": [mounting(name)], "affinity": {"nodeAffinity": affinity}} | spec
    cluster.create(*claim(name, csi={"driver": DRIVER, "volumeHandle": name}))
    until("the claim", lambda: "Bound" in cluster.kubectl("get", "pvc", name))
    cluster.create(workload(name, 1, "StatefulSet", "1m", **spec))
    until(f"{name} on {node}", lambda: list(cluster.pods(name).values()) == [node])
    return name
