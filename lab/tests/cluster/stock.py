"""A cluster that was configured without Forewarn, and running `forewarn setup` on it."""

import contextlib
import shlex
import uuid
from collections.abc import Iterator
from subprocess import CompletedProcess
from xml.etree import ElementTree

from fwlab import bmc, cib, cluster, profile
from fwlab import node as nodes
from fwlab.drill import Drill

A: str = profile.PAIR[0]
B: str = profile.PAIR[1]
# The health options go first and return last, so that the service never lacks its stickiness while they apply.
SECTIONS: tuple[str, ...] = ("crm_config", "constraints", "resources", "rsc_defaults")
# The lab's nodes have no firmware: the one command sees a sysfs with this UUID.
WITH_UUID = (
    'mount -t tmpfs none /sys/class && mkdir -p /sys/class/dmi/id && echo "$0" >/sys/class/dmi/id/product_uuid'
    ' && exec "$@"'
)


def forewarn(node: str, *words: str, typed: str | None = None) -> CompletedProcess[str]:
    """Runs the command with the node's UUID; with `typed`, in a terminal."""
    command = ["forewarn", *words]
    if typed is not None:
        command = ["script", "--quiet", "--return", "--echo=never", "--command", shlex.join(command), "/dev/null"]
    machine = uuid.UUID(bmc.identity(node).partition("/")[0])
    argv = ["unshare", "-m", "sh", "-c", WITH_UUID, machine, *command]
    done: CompletedProcess[str] = nodes.enter(node, argv, check=False, timeout=180, text_input=typed or "")
    return done


def succeed(drill: Drill, node: str, *words: str, typed: str | None = None) -> str:
    done = forewarn(node, *words, typed=typed)
    text = done.stdout + done.stderr
    drill.check(profile.FENCE_PASSWORD not in text, f"forewarn {words[0]} printed the BMC password")
    drill.check(done.returncode == 0, f"forewarn {' '.join(words)} on {node} ended with {done.returncode}: {text}")
    return text


def configuration() -> dict[str, str]:
    root = ElementTree.fromstring(nodes.enter(A, ["cibadmin", "--query", "--scope", "configuration"]).stdout)
    return {
        section.tag: ElementTree.canonicalize(ElementTree.tostring(section), strip_text=True)
        for section in root
        if section.tag in SECTIONS
    }


def replace(section: str, text: str) -> None:
    nodes.enter(A, ["cibadmin", "--replace", "--scope", section, "--xml-pipe"], text_input=text)


def restore(original: dict[str, str]) -> None:
    replace("constraints", "<constraints/>")
    # A new cluster has no resource defaults, and cibadmin replaces only a section that exists.
    for section in original.keys() - configuration().keys():
        nodes.enter(A, ["cibadmin", "--create", "--scope", "configuration", "--xml-text", f"<{section}/>"])
    for section in reversed(SECTIONS):
        replace(section, original[section])


def ipmilan(node: str) -> str:
    name = f"ipmi-{node[-1]}"
    options = {"ipaddr": profile.BMCS[node], "login": profile.FENCE_USER, "passwd": profile.FENCE_PASSWORD}
    options |= {"lanplus": "1", "cipher": "3", "privlvl": "operator", "pcmk_host_list": node, "pcmk_delay_max": "5"}
    return (
        f'<primitive id="{name}" class="stonith" type="fence_ipmilan">'
        f'<instance_attributes id="{name}-attributes">{cib.pairs(name, options)}</instance_attributes>'
        f'<operations><op id="{name}-monitor" name="monitor" interval="60s"/></operations></primitive>'
    )


@contextlib.contextmanager
def stock_cluster(devices: str, restores: bool = True) -> Iterator[dict[str, str]]:
    """The lab's service with these fence devices and none of Forewarn's options."""
    original = configuration()
    service = ElementTree.tostring(ElementTree.fromstring(original["resources"]).findall("group")[0], "unicode")
    options = cib.pairs("option", {"dc-deadtime": "2s", "stonith-enabled": "true" if devices else "false"})
    stock = (
        f'<cluster_property_set id="cib-bootstrap-options">{options}</cluster_property_set>',
        "",
        devices + service,
        f'<meta_attributes id="rsc-defaults">{cib.pairs("default", {"resource-stickiness": "100"})}</meta_attributes>',
    )
    try:
        for section, content in zip(SECTIONS, stock, strict=True):
            replace(section, f"<{section}>{content}</{section}>")
        cluster.wait_settled()
        yield configuration()
    finally:
        if restores:
            restore(original)


@contextlib.contextmanager
def plain_setup(drill: Drill) -> Iterator[None]:
    """The lab's service in a cluster that setup has configured from nothing."""
    with stock_cluster("", restores=False):
        for node in profile.PAIR:
            peer = profile.other(node)
            nodes.enter(node, ["rm", "-f", f"/etc/forewarn/bmc-{peer}.password"])
            words = ["setup", "--apply", "--bmc-user", profile.FENCE_USER, "--bmc", f"{peer}={profile.BMCS[peer]}"]
            succeed(drill, node, *words, typed=f"{profile.FENCE_PASSWORD}\n")
        yield
