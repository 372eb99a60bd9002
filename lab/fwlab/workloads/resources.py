"""Adding a piece of Pacemaker configuration to the lab's cluster, and removing it without a trace."""

import contextlib
from collections.abc import Iterator
from xml.etree import ElementTree

from .. import cluster, profile, topology
from .. import node as nodes
from ..shell import LabError, say, wait_for

# Bounds every wait of a workload drill. It is far above what an idle machine needs.
PATIENCE = 120
# The exit status of a Pacemaker tool that cannot connect to the cluster.
NOT_CONNECTED: int = 102


def example(name: str, replacements: dict[str, str]) -> str:
    """A shipped example, edited as an operator would edit it."""
    text: str = (profile.EXAMPLES / name).read_text()
    for old, new in replacements.items():
        if old not in text:
            raise LabError(f"the example {name} no longer contains {old}")
        text = text.replace(old, new)
    return text


def command(*words: str) -> str:
    """Runs a Pacemaker tool on any living node. One that Forewarn has just powered on may not run Pacemaker yet."""
    first: str = cluster.living()
    try:
        return str(nodes.enter(first, words, timeout=PATIENCE).stdout)
    except LabError as error:
        others: list[str] = [name for name in topology.nodes() if name != first and nodes.running(name)]
        if not others or f"ended with {NOT_CONNECTED}:" not in str(error):
            raise
        return str(nodes.enter(others[0], words, timeout=PATIENCE).stdout)


def wait_idle() -> None:
    wait_for("the cluster at rest", cluster.idle, PATIENCE, 0.3)


def instances(resource: str) -> dict[str, str]:
    """The role of a primitive on each node where it is active."""
    status = ElementTree.fromstring(command("crm_mon", "-1", "--output-as=xml"))
    return {
        node.attrib["name"]: instance.attrib["role"]
        for instance in status.iterfind(f".//resource[@id='{resource}']")
        for node in instance.iterfind("node")
    }


@contextlib.contextmanager
def configured(configuration: str) -> Iterator[None]:
    """The resources and constraints of a <configuration> element are in the cluster while the block runs."""
    command("cibadmin", "--modify", "--allow-create", "--scope", "configuration", "--xml-text", configuration)
    try:
        yield
    except Exception:
        # The runner's evidence comes after the removal, and trouble in the removal must not replace the verdict.
        say(cluster.text())
        with contextlib.suppress(LabError):
            remove(ElementTree.fromstring(configuration))
        raise
    remove(ElementTree.fromstring(configuration))


def delete_if_present(tag: str, name: str) -> None:
    nodes.enter(cluster.living(), ["cibadmin", "--delete", "--xml-text", f'<{tag} id="{name}"/>'], check=False)


def remove(configuration: ElementTree.Element) -> None:
    resources = configuration.findall("resources/*")
    primitives = [primitive.attrib["id"] for primitive in configuration.iter("primitive")]
    for resource in resources:
        command("crm_resource", "-r", resource.attrib["id"], "--meta", "-p", "target-role", "-v", "Stopped")
    # A blocked resource does not stop until its failure is cleared.
    cluster.cleanup()
    wait_for(f"{', '.join(primitives)} to stop", lambda: not any(map(instances, primitives)), PATIENCE, 0.3)
    wait_idle()
    # It stays while a copy is known to be behind.
    for name in cluster.preferences("forewarn-primary-"):
        for tag, suffix in ("rsc_location", ""), ("alert", "-alert"), ("cluster_property_set", "-absent"):
            delete_if_present(tag, f"{name}{suffix}")
    # This one may outlast the constraint.
    for name in primitives:
        delete_if_present("cluster_property_set", f"forewarn-primary-{name}-generation")
    for element in configuration.findall("constraints/*") + resources:
        command("cibadmin", "--delete", "--xml-text", f'<{element.tag} id="{element.attrib["id"]}"/>')
    wait_idle()
