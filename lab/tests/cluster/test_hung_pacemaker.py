"""The daemon answers its operator while a Pacemaker command hangs."""

import os
import signal

import pytest
from fwlab import agent, bmc, cluster, node, profile
from fwlab.drill import Drill
from fwlab.profile import CRITICAL

# In the node's own mount namespace: crm_simulate waits while /run/hang/on exists, and then runs the real program.
HANG: str = r"""
mkdir -p /run/hang; cd /run/hang; touch on
cp /usr/sbin/crm_simulate real
printf '#!/bin/sh\nwhile [ -e /run/hang/on ]; do sleep 0.2; done\nexec /run/hang/real "$@"\n' >script
chmod 755 . real script
mount --bind script /usr/sbin/crm_simulate
"""


@pytest.mark.seconds(15)
def test_hung_pacemaker(drill: Drill) -> None:
    """`status`, `hold` and a reload answer while the preview of an evacuation hangs, and the hold stops the move."""
    source = drill.active()
    path = profile.RUN / source / "disk/etc-forewarn/forewarn.toml"
    original = path.read_text()

    def reload(mode: str) -> None:
        path.write_text(original.replace('mode = "act"', f'mode = "{mode}"'))
        for pid in node.processes(source, "forewarnd"):
            os.kill(pid, signal.SIGHUP)
        drill.until(f"{source} to run in {mode} mode", lambda: agent.status(source).mode == mode, 15)

    def is_blocked_by_hold() -> bool:
        gate = agent.status(source).raw["decision"]["gate"]
        return any(answer["question"] == "no-hold" and answer["verdict"] == "no" for answer in gate)

    node.enter(source, ["sh", "-ec", HANG])
    try:
        drill.inject(f"crm_simulate hangs on {source}, whose CPU Temp reads {CRITICAL} celsius")
        bmc.set_sensor(source, "CPU Temp", CRITICAL)
        drill.health(source, "red")
        hung = min(drill.until("crm_simulate to start", lambda: node.processes(source, "crm_simulate"), 20))
        drill.mark("crm_simulate hangs")
        drill.check(agent.status(source).health == "red", "status does not report the fault")
        drill.mark("status answered")
        agent.command(source, "hold", "--reason", "drill", check=True)
        drill.mark("hold answered")
        reload("shadow")
        reload("act")
        drill.mark("reloaded twice")
        drill.check(hung in node.processes(source, "crm_simulate"), "the answers came only after crm_simulate ended")
        node.enter(source, ["rm", "/run/hang/on"])
        drill.until("the hold to block the evacuation", is_blocked_by_hold, 20)
        drill.no_move()
    finally:
        node.enter(source, ["sh", "-c", "rm -f /run/hang/on; umount -l /usr/sbin/crm_simulate"])
        reload("act")
        agent.command(source, "unhold", check=True)
    drill.mark("hold lifted: served by the peer", drill.served_by(profile.other(source)))
    drill.until("the cluster at rest", cluster.idle, 20)
    drill.close_gap()
