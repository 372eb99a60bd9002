"""An override silences a faulty sensor."""

import json
import os
import signal

import pytest
from fwlab import agent, bmc, cluster, node, profile
from fwlab.drill import Drill
from fwlab.profile import CRITICAL, NON_CRITICAL

REASON: str = "loose diode, board on order"
OVERRIDES: str = f"""
[[override]]
component = "CPU T*"
ignore = true
reason = "{REASON}"

[[override]]
component = "GPU Temp"
upper_critical = 95
reason = "this node has no such sensor"
"""


@pytest.mark.seconds(20)
def test_override(drill: Drill) -> None:
    """A reload ends an active finding, a critical reading then moves nothing, and without the override it does."""
    source = drill.active()
    path = profile.RUN / source / "disk/etc-forewarn/forewarn.toml"
    original = path.read_text()

    def reload(text: str) -> None:
        path.write_text(text)
        for pid in node.processes(source, "forewarnd"):
            os.kill(pid, signal.SIGHUP)

    def hides_critical() -> bool:
        hidden = agent.status(source).raw["overrides"][0]["findings"]
        return any(finding.startswith("temperature.upper-critical/") for finding in hidden)

    bmc.set_sensor(source, "CPU Temp", NON_CRITICAL)
    drill.health(source, "yellow")
    try:
        drill.inject(f"an override for CPU Temp of {source}, which then reads {CRITICAL} celsius")
        reload(original + OVERRIDES)
        drill.health(source, "green")
        drill.mark("reloaded: green")
        bmc.set_sensor(source, "CPU Temp", CRITICAL)
        drill.until("the override to hide the critical reading", hides_critical, 15)
        drill.stays(f"{source} stays green", 4, lambda: agent.status(source).health == "green")
        drill.no_move()
        check_reports(drill, source)
        drill.inject("the override is removed")
    finally:
        reload(original)
    drill.health(source, "red")
    drill.mark("removed: served by the peer", drill.served_by(profile.other(source)))
    drill.until("the cluster at rest", cluster.idle, 20)
    drill.close_gap()


def check_reports(drill: Drill, source: str) -> None:
    for command in ("status", "explain"):
        text = agent.command(source, command).stdout
        drill.check(REASON in text and "MATCHES NOTHING" in text, f"{command} does not show both overrides: {text}")
    used, unused = json.loads(agent.command(source, "explain", "-o", "json").stdout)["status"]["overrides"]
    drill.check(used["components"] == ["CPU Temp"] and not used.get("mismatch"), f"wrong match: {used}")
    drill.check(unused["thresholds"] == {"upper_critical": 95} and unused["mismatch"], f"wrong mismatch: {unused}")
