#!/usr/bin/python3
"""record_platforms.py FOLDER: saves what a release leaves in Kubernetes and Slurm. Run it in lab/platform."""

import json
import sys
from pathlib import Path

from fwplatform import kubernetes, slurm
from fwplatform.control_plane import Json
from fwplatform.processes import run, until, workspace
from fwplatform.rack import OUT_OF_SERVICE, Rack, start_database, store_secret

SINFO: list[str] = [
    "sinfo",
    "--all",
    "--Node",
    "--noheader",
    "--Format=NodeList:|,PartitionName:|,StateComplete:|,Reason:",
]


def record_kubernetes(out: Path) -> None:
    """One Node object for each value of the annotation."""
    out.mkdir()
    with workspace() as (directory, cleanup):
        cluster = kubernetes.Cluster(directory, cleanup)
        cluster.install("mode=act")

        def save(name: str, mark: str) -> None:
            until(mark, lambda: cluster.node(name)["metadata"].get("annotations", {}).get("forewarn/drain") == mark)
            (out / f"{mark}.json").write_text(json.dumps(cluster.node(name)) + "\n")

        cluster.hardware["n1"].heat()
        save("n1", "cordoned")
        cluster.hardware["n2"].heat()
        save("n2", "avoided")
        cluster.kubectl("cordon", "n2")
        save("n2", "evicting")
        cluster.kubectl("taint", "node", "n1", "forewarn/failing-")
        save("n1", "overruled")


def record_fencing(out: Path) -> None:
    """n1 is powered off for its memory, and boots again. n4 is found off, and the BMC of n5 reads off while it runs."""
    out.mkdir()
    with workspace() as (directory, cleanup):
        cluster = kubernetes.Cluster(directory, cleanup, [*kubernetes.NODES, "n4", "n5"], Rack)
        assert isinstance(cluster.kubelets, Rack)
        machines = cluster.kubelets.machines
        machines["n5"].ignores_bmc = True
        machines["n5"].bmc.set_power(False)
        cluster.kubectl("label", "nodes", *kubernetes.NODES, "agent=present")
        places = [f"{part}.nodeSelector.agent=present" for part in ("node", "controller", "fence")]
        cluster.install(*places, "fence.secret=bmcs", "mode=act", "fence.mode=act")
        store_secret(cluster, {name: f"ip={machine.bmc.address}" for name, machine in machines.items()})

        def save(node: Json, name: str, key: str = "forewarn/fence", value: str = "") -> bool:
            if node["metadata"]["annotations"].get(key) != (value or name):
                return False
            (out / f"{name}.json").write_text(json.dumps(node) + "\n")
            return True

        until("disproved", lambda: save(cluster.node("n5"), "disproved", "forewarn/bmc-disproved", "true"))
        start_database(cluster, "n4")
        machines["n4"].switch_off()
        until("found-off", lambda: save(cluster.node("n4"), "found-off"))

        # The first stage is too short for polling, so the Node's revisions are read afterwards.
        version: str = cluster.node("n1")["metadata"]["resourceVersion"]
        cluster.hardware["n1"].corrupt_memory()
        until("powered-off", lambda: save(cluster.node("n1"), "powered-off"))
        path: str = f"/api/v1/nodes?watch=true&fieldSelector=metadata.name=n1&resourceVersion={version}"
        with cluster.plane.open("GET", path, None, "lab") as revisions:
            next(line for line in revisions if save(json.loads(line)["object"], "powering-off"))
        machines["n1"].boot()
        until("the release", lambda: OUT_OF_SERVICE not in cluster.taints("n1"))
        (out / "released.json").write_text(json.dumps(cluster.node("n1")) + "\n")


def record_slurm(out: Path) -> None:
    out.mkdir()
    with workspace() as (directory, cleanup):
        cluster = slurm.Cluster(directory, cleanup)
        cluster.hardware["c1"].heat()
        until("the drain", cluster.drained)
        (out / "verdict.json").write_text(json.dumps(cluster.hardware["c1"].verdict()) + "\n")
        (out / "drained.txt").write_text(run(*SINFO))


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    record_kubernetes(Path(sys.argv[1]) / "kubernetes")
    record_fencing(Path(sys.argv[1]) / "kubernetes/fencing")
    record_slurm(Path(sys.argv[1]) / "slurm")
