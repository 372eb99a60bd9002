"""One fence device for both nodes, without a host list or a location constraint."""

import contextlib
import json
import re
from collections.abc import Iterator
from xml.etree import ElementTree

import pytest
from fwlab import agent, bmc, cib, cluster, crash_pairs, health, profile
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.shell import LabError

from .steps import crash_and_fence, evacuate_by_heat
from .stock import configuration

DEVICE: str = "fence-rack"
# The margin for a power-off time that was not measured (docs/reference/setup.md).
MARGIN_SECONDS: int = 9
BAN: re.Pattern[str] = re.compile(r"\bban|avoids|rsc_location|\blocation\b", re.IGNORECASE)


@pytest.mark.seconds(50)
def test_shared_device(drill: Drill) -> None:
    """The pair is protected, each node is evacuated in turn, and the device fences a crashed node."""
    active: str = drill.active()
    with only_shared_device(active):
        drill.inject(f"{DEVICE} is the only fence device")
        for node in profile.PAIR:
            is_protected(drill, node)
        hosted: list[bool] = [evacuate(drill) for _ in profile.PAIR]
        drill.check(any(hosted), f"{DEVICE} ran on neither node when that node was evacuated")
        # Fencing the idle node waits for no delay.
        idle: str = profile.other(active)
        crash_and_fence(drill, idle, active)
        used = cluster.log_events(active, rf"Operation 'off'.* {idle} using {DEVICE} returned 0", drill.t0)
        drill.check(used, f"{idle} was not powered off by {DEVICE}")
        drill.no_move()


def is_protected(drill: Drill, node: str) -> None:
    def verdicts() -> list[dict[str, object]]:
        status: str = agent.status_text(node)
        if not status.startswith("PROTECTED"):
            raise LabError(status)
        done = agent.command(node, "doctor", "-o", "json")
        if done.returncode != 0:
            raise LabError(f"doctor ended with {done.returncode}: {agent.command(node, 'doctor').stdout}")
        return json.loads(done.stdout)["results"]

    for result in drill.until(f"status and doctor on {node} to accept {DEVICE}", verdicts, 40, 1):
        text: str = json.dumps(result)
        advises_ban: bool = result["status"] != "ok" and DEVICE in text and bool(BAN.search(text))
        drill.check(not advises_ban, f"doctor on {node} advises a ban: {text}")


def evacuate(drill: Drill) -> bool:
    """Overheats the active node and lets it recover. Returns whether the device was started on it."""
    host: str = cluster.view().running[DEVICE]
    source, target = evacuate_by_heat(drill)
    drill.mark(f"{source} evacuated")
    drill.check(agent.decided(source, drill.t0), f"the service left {source} without a decision in its journal")
    drill.close_gap()
    bmc.nominal(source)
    health.wait_for_agents(60)
    drill.check(drill.active() == target, f"the service did not stay on {target}")
    return host == source


@contextlib.contextmanager
def only_shared_device(favoured: str) -> Iterator[None]:
    original: dict[str, str] = configuration()
    service: str = ElementTree.tostring(ElementTree.fromstring(original["resources"]).findall("group")[0], "unicode")
    delays: dict[str, str] = {"pcmk_delay_base": f"{favoured}:{MARGIN_SECONDS}s;{profile.other(favoured)}:0s"}
    meta: dict[str, str] = {"allow-unhealthy-nodes": "true", "failure-timeout": "300s"}
    device: str = f"""<primitive id="{DEVICE}" class="stonith" type="fence_rack">
      <instance_attributes id="{DEVICE}-attributes">{cib.pairs(DEVICE, delays)}</instance_attributes>
      <meta_attributes id="{DEVICE}-meta">{cib.pairs(f"{DEVICE}-meta", meta)}</meta_attributes>
      <operations><op id="{DEVICE}-monitor" name="monitor" interval="10s" timeout="20s"/></operations>
    </primitive>"""
    try:
        replace("constraints", "<constraints/>")
        replace("resources", f"<resources>{device}{service}</resources>")
        crash_pairs.priority_delay(f"{2 * MARGIN_SECONDS}s")
        cluster.wait_settled()
        yield
    finally:
        for section in ("resources", "constraints", "crm_config"):
            replace(section, original[section])


def replace(section: str, text: str) -> None:
    nodes.enter(cluster.living(), ["cibadmin", "--replace", "--scope", section, "--xml-pipe"], text_input=text)
