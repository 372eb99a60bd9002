"""The cluster's configuration is restored or lost while the newest copy is off."""

import shutil
from xml.etree import ElementTree

from .. import agent, cib, cluster, topology
from .. import node as nodes
from ..shell import LabError, Violation, wait_for
from ..workloads import resources
from ..workloads.resources import PATIENCE
from .stage import Stage

# Longer than the slowest monitor, at which a resource agent offers its copy.
OFFER_SECONDS: float = 35


def configuration(node: str) -> str:
    return str(nodes.enter(node, ["cibadmin", "--query", "--scope", "configuration"]).stdout)


def settings(node: str) -> set[str]:
    """One line for each element of the configuration, except the time of the last cleanup."""
    elements = ElementTree.fromstring(configuration(node)).iter()
    return {f"{one.tag} {sorted(one.items())}" for one in elements if one.get("name") != "last-lrm-refresh"}


class Records:
    def __init__(self, stage: Stage) -> None:
        self.stage = stage
        self.backup: str = ""

    def save(self, node: str) -> None:
        self.backup = configuration(node)

    def restore(self, stale: str) -> None:
        nodes.enter(stale, ["cibadmin", "--replace", "--scope", "configuration", "--xml-pipe"], text_input=self.backup)
        self.check_waiting(stale)

    def lose(self, stale: str) -> None:
        """On every node's disk. The operator sets the cluster up again, and loads the example."""
        nodes.enter(stale, ["systemctl", "stop", "pacemaker"], timeout=PATIENCE)
        for node in topology.nodes():
            folder = nodes.directory(node) / "disk/pacemaker/cib"
            for file in folder.iterdir():
                file.unlink()
            (folder / "cib.xml").write_text(cib.document("fence_forewarn", "60s"))
            shutil.chown(folder / "cib.xml", "hacluster", "haclient")
        nodes.enter(stale, ["systemctl", "start", "pacemaker"], timeout=PATIENCE)
        wait_for("the new cluster to start its service", cluster.active, 2 * PATIENCE, 1)
        example = self.stage.subject.configuration()
        resources.command("cibadmin", "--modify", "--allow-create", "--scope", "configuration", "--xml-text", example)
        self.check_waiting(stale)

    def check_waiting(self, stale: str) -> None:
        newest, checker = self.stage.primary, self.stage.checker
        if checker.is_served(OFFER_SECONDS) or self.stage.subject.holder():
            checker.check()
            raise Violation(f"the old copy on {stale} was promoted")

        def advises() -> bool:
            text = " ".join(agent.status_text(stale).split())
            if "has no primary" not in text or f"forewarn recover {newest}" not in text:
                raise LabError(f"it says: {text}")
            return True

        wait_for(f"status to miss the primary, and to advise recovering {newest}", advises, 60, 1)
