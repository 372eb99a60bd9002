"""Scripted nodes. They run Forewarn's pods from the real image, and report every other pod as running."""

import contextlib
import http.client
import json
import os
import re
import shutil
import signal
import threading
import time
from pathlib import Path

from .control_plane import PORT, ControlPlane, Json
from .processes import ADDRESS, BUILD, ROOT, Service, run

IMAGE: str = "localhost/forewarn:lab"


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
        run(ROOT / "integrations/kubernetes/build-image", BUILD / "forewarn-kubernetes", IMAGE)
        self.root = run("buildah", "mount", run("buildah", "from", "--pull-never", IMAGE).strip()).strip()
        self.entrypoint: list[str] = json.loads(run("buildah", "inspect", IMAGE))["OCIv1"]["config"]["Entrypoint"]


class Container:
    def __init__(self, plane: ControlPlane, image: Image, pod: Json) -> None:
        self.plane, self.metadata, self.spec = plane, pod["metadata"], pod["spec"]
        self.node: str = self.spec["nodeName"]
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
        # A node's /run/forewarn is its server's directory.
        sources = {
            volume["name"]: {"/run/forewarn": plane.directory / self.node}[volume["hostPath"]["path"]]
            if "hostPath" in volume
            else self.account
            for volume in self.spec["volumes"]
        }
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
        self.plane, self.names, self.image = plane, names, Image(plane.directory)
        self.containers: dict[str, Container] = {}
        self.stopped = threading.Event()
        for name in names:
            plane.request("POST", "/api/v1/nodes", node_object(name))
        self.thread = threading.Thread(target=self.serve, daemon=True)
        self.thread.start()
        cleanup.callback(self.close)

    def close(self) -> None:
        self.stopped.set()
        self.thread.join()
        for container in self.containers.values():
            container.signal(signal.SIGKILL)

    def named(self, prefix: str) -> list[Container]:
        return [container for container in list(self.containers.values()) if container.account.name.startswith(prefix)]

    def serve(self) -> None:
        heartbeat = 0.0
        while not self.stopped.wait(0.3):
            # The API server may be restarting, and a pod may be gone.
            with contextlib.suppress(OSError, RuntimeError, http.client.HTTPException):
                if time.monotonic() > heartbeat:
                    for name in self.names:
                        self.plane.request("PATCH", f"/api/v1/nodes/{name}/status", {"status": node_status()})
                    heartbeat = time.monotonic() + 10
                for pod in self.plane.items("/api/v1/pods"):
                    if pod["spec"].get("nodeName") in self.names:
                        self.run_pod(pod)

    def run_pod(self, pod: Json) -> None:
        metadata = pod["metadata"]
        path = f"/api/v1/namespaces/{metadata['namespace']}/pods/{metadata['name']}"
        container = self.containers.get(metadata["uid"])
        is_running = container is not None and container.service.process.poll() is None
        if "deletionTimestamp" in metadata:
            if container and is_running:
                container.signal(signal.SIGTERM)
            else:
                self.containers.pop(metadata["uid"], None)
                self.plane.request("DELETE", path, {"gracePeriodSeconds": 0, "preconditions": {"uid": metadata["uid"]}})
            return
        if container and not is_running:
            container.service.start()
        elif not container and pod["spec"]["containers"][0]["image"] == IMAGE:
            self.containers[metadata["uid"]] = Container(self.plane, self.image, pod)
        if pod["status"]["phase"] == "Pending":
            ready = {"type": "Ready", "status": "True", "lastTransitionTime": timestamp()}
            self.plane.request("PATCH", f"{path}/status", {"status": {"phase": "Running", "conditions": [ready]}})
