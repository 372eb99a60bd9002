"""Scripted nodes. They run Forewarn's pods from the real image, and report every other pod as running."""

import base64
import contextlib
import http.client
import ipaddress
import json
import os
import queue
import re
import shutil
import signal
import threading
import time
import urllib.request
from pathlib import Path

from .control_plane import PORT, ApiError, ControlPlane, Json
from .processes import ADDRESS, BUILD, ROOT, Service, run

IMAGE: str = "localhost/forewarn:lab"
# The API server may be restarting, and a pod may be gone.
PASSING: tuple[type[Exception], ...] = (OSError, RuntimeError, http.client.HTTPException, json.JSONDecodeError)


def timestamp() -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


def node_status() -> Json:
    capacity = {"cpu": "4", "memory": "8Gi", "pods": "110"}
    ready = {"type": "Ready", "status": "True", "lastHeartbeatTime": timestamp()}
    return {"capacity": capacity, "allocatable": capacity, "conditions": [ready]}


def node_object(name: str) -> Json:
    labels = {"kubernetes.io/hostname": name, "kubernetes.io/os": "linux"}
    return {"metadata": {"name": name, "labels": labels}, "status": node_status()}


class Image:
    """Built by the shipped recipe, in a store of its own."""

    def __init__(self, directory: Path) -> None:
        settings = directory / "storage.conf"
        settings.write_text(
            f'[storage]\ndriver = "vfs"\ngraphroot = "{directory}/images"\nrunroot = "{directory}/run"\n'
        )
        os.environ["CONTAINERS_STORAGE_CONF"] = str(settings)
        run(ROOT / "integrations/kubernetes/build-image", BUILD, IMAGE)
        self.root = run("buildah", "mount", run("buildah", "from", "--pull-never", IMAGE).strip()).strip()
        self.entrypoint: list[str] = json.loads(run("buildah", "inspect", IMAGE))["OCIv1"]["config"]["Entrypoint"]


class Container:
    def __init__(self, plane: ControlPlane, image: Image, pod: Json) -> None:
        self.plane, self.metadata, self.spec = plane, pod["metadata"], pod["spec"]
        self.node: str = self.spec["nodeName"]
        self.address: str = pod["status"]["podIP"]
        self.account = plane.directory / f"pods/{self.metadata['name']}"
        self.account.mkdir(parents=True, exist_ok=True)
        shutil.copy(plane.certificate, self.account / "ca.crt")
        (self.account / "namespace").write_text(self.metadata["namespace"])
        self.renew_token()
        container = self.spec["containers"][0]
        environment = {"KUBERNETES_SERVICE_HOST": ADDRESS, "KUBERNETES_SERVICE_PORT": str(PORT)}
        for variable in container["env"]:
            part, member = variable["valueFrom"]["fieldRef"]["fieldPath"].split(".")
            environment[variable["name"]] = pod[part][member]
        sources = {volume["name"]: self.source(volume) for volume in self.spec["volumes"]}
        self.update_secrets()
        arguments = [re.sub(r"\$\((\w+)\)", lambda found: environment[found[1]], word) for word in container["args"]]
        description = {
            "root": image.root,
            "command": image.entrypoint + arguments,
            "environment": environment,
            "mounts": {mount["mountPath"]: str(sources[mount["name"]]) for mount in container["volumeMounts"]},
            "security": container["securityContext"],
        }
        isolated = "unshare --mount --pid --fork --kill-child --mount-proc".split()
        script = Path(__file__).with_name("container.py")
        self.service = Service(self.account.with_suffix(".log"), *isolated, script, json.dumps(description))

    def source(self, volume: Json) -> Path:
        if "hostPath" in volume:
            # A node's /run/forewarn is its server's directory.
            return {"/run/forewarn": self.plane.directory / self.node}[volume["hostPath"]["path"]]
        if "projected" in volume:
            return self.account
        folder = self.account.with_name(f"{self.account.name}-{volume['name']}")
        folder.mkdir(exist_ok=True)
        folder.chmod(0o777 if "emptyDir" in volume else 0o755)
        return folder

    def update_secrets(self) -> None:
        for volume in [volume for volume in self.spec["volumes"] if "secret" in volume]:
            path = f"/api/v1/namespaces/{self.metadata['namespace']}/secrets/{volume['secret']['secretName']}"
            try:
                data = self.plane.request("GET", path).get("data", {})
            except ApiError as error:
                if error.status != 404 or not volume["secret"].get("optional"):
                    raise
                data = {}
            folder = self.source(volume)
            for key, value in data.items():
                (folder / "..new").write_bytes(base64.b64decode(value))
                (folder / "..new").chmod(volume["secret"]["defaultMode"])
                os.chown(folder / "..new", 0, self.spec["securityContext"]["fsGroup"])
                (folder / "..new").replace(folder / key)
            for file in [file for file in folder.iterdir() if file.name not in data]:
                file.unlink()

    def get(self, path: str) -> str:
        """Raises OSError unless the answer is 200."""
        port = self.spec["containers"][0]["ports"][0]["containerPort"]
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f"http://{self.address}:{port}{path}", timeout=5) as response:
            text: str = response.read().decode()
            return text

    def passes(self, probe: str) -> bool:
        with contextlib.suppress(OSError):
            return bool(self.get(self.spec["containers"][0][probe]["httpGet"]["path"]))
        return False

    @property
    def pid(self) -> int:
        parent = self.service.process.pid
        return int(Path(f"/proc/{parent}/task/{parent}/children").read_text().split()[0])

    @property
    def token(self) -> str:
        return (self.account / "token").read_text()

    def set_token(self, token: str) -> None:
        (self.account / "token.new").write_text(token)
        (self.account / "token.new").replace(self.account / "token")

    def renew_token(self) -> None:
        bound = {"apiVersion": "v1", "kind": "Pod", "name": self.metadata["name"], "uid": self.metadata["uid"]}
        namespace, account = self.metadata["namespace"], self.spec["serviceAccountName"]
        path = f"/api/v1/namespaces/{namespace}/serviceaccounts/{account}/token"
        self.set_token(self.plane.request("POST", path, {"spec": {"boundObjectRef": bound}})["status"]["token"])

    def log(self) -> str:
        return self.service.log.read_text()

    def signal(self, number: int) -> None:
        with contextlib.suppress(OSError, IndexError):
            os.kill(self.pid, number)


class Kubelets:
    def __init__(self, plane: ControlPlane, names: list[str], cleanup: contextlib.ExitStack) -> None:
        self.plane, self.names, self.image = plane, list(names), Image(plane.directory)
        self.containers: dict[str, Container] = {}
        # These nodes' kubelets do nothing.
        self.silent: set[str] = set()
        self.pods: dict[str, Json] = {}
        self.changes: queue.Queue[Json] = queue.Queue()
        self.addresses = ipaddress.ip_network("10.78.0.0/16").hosts()
        self.stopped = threading.Event()
        for name in names:
            plane.request("POST", "/api/v1/nodes", node_object(name))
        self.thread = threading.Thread(target=self.serve, daemon=True)
        self.thread.start()
        threading.Thread(target=self.follow, daemon=True).start()
        cleanup.callback(self.close)

    def close(self) -> None:
        self.stopped.set()
        self.thread.join()
        for container in self.containers.values():
            container.signal(signal.SIGKILL)

    def named(self, prefix: str) -> list[Container]:
        return [container for container in list(self.containers.values()) if container.account.name.startswith(prefix)]

    def follow(self) -> None:
        while not self.stopped.wait(0.3):
            with contextlib.suppress(*PASSING):
                for event in self.plane.watch("/api/v1/pods"):
                    self.changes.put(event)

    def serve(self) -> None:
        heartbeat = sweep = 0.0
        while not self.stopped.is_set():
            with contextlib.suppress(queue.Empty, *PASSING):
                self.take(self.changes.get(timeout=0.3))
            if time.monotonic() > sweep:
                for pod in list(self.pods.values()):
                    with contextlib.suppress(*PASSING):
                        self.run_pod(pod)
                sweep = time.monotonic() + 0.3
            if time.monotonic() > heartbeat:
                with contextlib.suppress(*PASSING):
                    self.report()
                    heartbeat = time.monotonic() + 10

    def report(self) -> None:
        for name in set(self.names) - self.silent:
            self.plane.request("PATCH", f"/api/v1/nodes/{name}/status", {"status": node_status()})
        for container in self.containers.values():
            container.update_secrets()

    def take(self, event: Json) -> None:
        pod = event["object"]
        if event["type"] == "DELETED":
            self.forget(pod["metadata"]["uid"])
        elif pod.get("spec", {}).get("nodeName") in self.names:
            self.pods[pod["metadata"]["uid"]] = pod
            self.run_pod(pod)

    def mount(self, pod: Json) -> bool:
        """Whether the pod's volumes are ready."""
        return True

    def forget(self, uid: str) -> None:
        self.pods.pop(uid, None)
        if container := self.containers.pop(uid, None):
            container.signal(signal.SIGKILL)

    def run_pod(self, pod: Json) -> None:
        metadata = pod["metadata"]
        if pod["spec"]["nodeName"] in self.silent:
            return
        path = f"/api/v1/namespaces/{metadata['namespace']}/pods/{metadata['name']}"
        container = self.containers.get(metadata["uid"])
        is_running = container is not None and container.service.process.poll() is None
        if "deletionTimestamp" in metadata:
            if container and is_running:
                container.signal(signal.SIGTERM)
            else:
                self.forget(metadata["uid"])
                self.plane.request("DELETE", path, {"gracePeriodSeconds": 0, "preconditions": {"uid": metadata["uid"]}})
            return
        is_real = pod["spec"]["containers"][0]["image"] == IMAGE
        ready = {"type": "Ready", "status": "True", "lastTransitionTime": timestamp()}
        conditions = {entry["type"]: entry["status"] for entry in pod["status"].get("conditions", [])}
        # The control plane has marked the pods of a node that was silent.
        if is_real and conditions.get("Ready") == "False":
            pod |= self.plane.request("PATCH", f"{path}/status", {"status": {"conditions": [ready]}})
        if pod["status"]["phase"] == "Pending":
            if not self.mount(pod):
                return
            status: Json = {"phase": "Running", "conditions": [ready]}
            if is_real:
                status["podIP"] = str(next(self.addresses))
                run("ip", "address", "add", f"{status['podIP']}/32", "dev", "lo")
            pod |= self.plane.request(
                "PATCH", f"{path}/status", {"metadata": {"uid": metadata["uid"]}, "status": status}
            )
        if container and not is_running:
            container.service.start()
        elif not container and is_real:
            self.containers[metadata["uid"]] = Container(self.plane, self.image, pod)
