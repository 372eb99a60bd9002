"""`forewarn setup` and `forewarn doctor` on a cluster that was configured without Forewarn."""

import contextlib
import json
import shlex
import uuid
from collections.abc import Iterator
from subprocess import CompletedProcess
from xml.etree import ElementTree

from .. import bmc, cib, cluster, health, profile
from .. import node as nodes
from ..drill import Drill
from .enrol import WITH_UUID

A: str = profile.PAIR[0]
B: str = profile.PAIR[1]
# The health options go first and return last, so that the service never lacks its stickiness while they apply.
SECTIONS: tuple[str, ...] = ("crm_config", "constraints", "resources", "rsc_defaults")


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
def stock_cluster(devices: str) -> Iterator[dict[str, str]]:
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
        replace("constraints", "<constraints/>")
        for section in reversed(SECTIONS):
            replace(section, original[section])


def verify_and_undo(drill: Drill, stock: dict[str, str], words: list[str]) -> None:
    configured = configuration()
    drill.check("node-health" not in configured["crm_config"], "setup set a node health option")
    drill.check('value="1000"' not in configured["rsc_defaults"], "setup raised the stickiness")
    for node in profile.PAIR:
        drill.check(bmc.identity(node) in configured["resources"], f"the BMC of {node} is not enrolled")
        drill.check("Nothing to change" in succeed(drill, node, *words), f"a second run on {node} has a plan")
    drill.check(configuration() == configured, "a second run changed the configuration")
    health.wait_for_agents(90)
    # On a busy machine a heartbeat can miss the lab's 6 s, and doctor rightly reports that.
    results = json.loads(drill.until("doctor", lambda: succeed(drill, A, "doctor", "-o", "json"), 60, 1))["results"]
    passed = {(result["check"], result["subject"]) for result in results if result["status"] == "ok"}
    wanted = {(check, node) for check in ("crash", "evacuation", "fencing") for node in profile.PAIR}
    drill.check(passed >= wanted | {("fencing-delays", "")}, f"doctor reports {results}")
    succeed(drill, A, "setup", "--undo", "--apply")
    drill.check(configuration() == stock, f"undo left {configuration()} instead of {stock}")
    cluster.wait_settled()
    drill.no_move()
    drill.check(drill.close_gap().milliseconds < 1000, "the client was not served throughout")


def convert(drill: Drill) -> None:
    """From fence_ipmilan: no client gap, a second run changes nothing, and undo restores the configuration."""
    with stock_cluster(ipmilan(A) + ipmilan(B)) as stock:
        drill.inject("forewarn setup runs on a stock cluster with fence_ipmilan")
        advice = forewarn(A, "doctor").stdout
        drill.check("stonith-action" in advice and "node-health" not in advice, f"doctor reports {advice}")
        succeed(drill, A, "setup", "--convert")
        drill.check(configuration() == stock, "a plan changed the configuration without --apply")
        words = ["setup", "--convert", "--apply"]
        for node in profile.PAIR:
            succeed(drill, node, *words)
        drill.mark("configured")
        drill.check("fence_ipmilan" not in configuration()["resources"], "a device was not converted")
        verify_and_undo(drill, stock, words)


def bad_input(drill: Drill) -> None:
    """Without fence devices: each mistake is refused, and the corrected run finishes."""

    def words(address: str = profile.BMCS[B]) -> list[str]:
        return ["setup", "--apply", "--bmc-user", profile.FENCE_USER, "--bmc", f"{B}={address}"]

    password = f"{profile.FENCE_PASSWORD}\n"
    for node in profile.PAIR:
        nodes.enter(node, ["rm", "-f", f"/etc/forewarn/bmc-{profile.other(node)}.password"])
    bmc.set_power("bmc-z", "on")
    with stock_cluster("") as stock:
        drill.inject("forewarn setup gets wrong input")
        drill.refuses(nodes.enter(A, ["setpriv", "--reuid=65534", "forewarn", "setup"], check=False), "needs root")
        drill.refuses(forewarn(A, *words(), "--node", "node-c=10.61.0.3"), "already in the cluster lab")
        drill.refuses(forewarn(A, *words()), "password of node-b is missing")
        drill.refuses(forewarn(A, *words(), typed="wrong\n"), "cannot be used from this node")
        drill.refuses(forewarn(A, *words(profile.BMCS[A]), typed=password), "swapped")
        drill.check(configuration() == stock, "a refused run changed the configuration")
        # Only node-b can detect that the BMC of a third server is not its own.
        succeed(drill, A, *words(profile.BMCS["bmc-z"]), typed=password)
        answers = f"{profile.BMCS[A]}\n{profile.FENCE_USER}\n{password}y\n"
        drill.refuses(forewarn(B, "setup", typed=answers), "may control another server")
        drill.check("stonith" not in configuration()["resources"], "a device for the wrong BMC was created")
        succeed(drill, A, *words())
        succeed(drill, B, "setup", typed=answers)
        verify_and_undo(drill, stock, words())
