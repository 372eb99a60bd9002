"""What a daemon knows after a restart: on a read-only disk, without its state file, and beside a log with a past."""

import contextlib
import signal
import time
from collections.abc import Iterator

import pytest
from fwlab import agent, bmc, profile
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.workloads.resources import PATIENCE

from .steps import memory_error, overheat, unfenced, wait_alarm

SERVICES = ("forewarnd", "forewarn-actuator", "forewarn-probe")
DIRECTORIES = ("/var/lib/forewarn", "/var/lib/forewarn-actuator", "/var/lib/forewarn-probe")
PROCESSOR_ERROR = "0x20 0x02 0 0 0 0 0x20 0 0x04 0x07 13 0x6f 0x00 0xff 0xff"
REASON = "kept across a restart"


@contextlib.contextmanager
def stopped(drill: Drill, node: str) -> Iterator[None]:
    """Stops the daemon, the actuator and the BMC probe, and afterwards waits for a complete assessment."""
    holds = [f"/run/lab/{service}.hold" for service in SERVICES]
    nodes.enter(node, ["touch", *holds])
    for service in SERVICES:
        pid = nodes.enter(node, ["cat", f"/run/lab/{service}.pid"]).stdout.strip()
        nodes.enter(node, ["sh", "-c", 'kill "$1"; tail --pid "$1" -s 0.1 -f /dev/null', "sh", pid])
    yield
    nodes.enter(node, ["rm", *holds])
    drill.until(f"{node} to be assessed", lambda: agent.status(node).raw["assessment"]["complete"], PATIENCE, 0.5)


def restart(drill: Drill, node: str, access: str) -> None:
    drill.inject(f"the services of {node} restart with their state directories mounted {access}")
    with stopped(drill, node):
        for directory in DIRECTORIES:
            nodes.enter(node, ["mount", "-o", f"remount,bind,{access}", directory])


def is_held(node: str) -> bool:
    return REASON in str(agent.status(node).raw.get("hold"))


def set_clock(node: str, seconds: float) -> None:
    """Set SEL Time (IPMI 2.0 section 31.11)."""
    bmc.ipmitool(node, "raw", "0x0a", "0x49", *map(str, int(seconds).to_bytes(4, "little")), user="admin")


@pytest.mark.seconds(50)
@pytest.mark.spoils_lab
def test_read_only_state(drill: Drill) -> None:
    """Holds and latches survive restarts on a read-only disk, heat still evacuates, and a deleted state is an alarm."""
    node = drill.active()
    agent.command(node, "hold", "--reason", REASON, check=True)
    restart(drill, node, "ro")
    drill.check(is_held(node), "the hold on the disk is lost")
    drill.refuses(agent.command(node, "unhold"), "lifted the hold", "cannot be written")
    wait_alarm(drill, node, "decision state cannot be written")
    overheat(drill, node)
    drill.served_by(profile.other(node))
    bmc.nominal(node)

    restart(drill, node, "rw")
    bmc.add_sel(node, PROCESSOR_ERROR)
    drill.until("the latch", lambda: any(finding["latched"] for finding in agent.status(node).findings), PATIENCE)
    # This command returns only when the state is saved.
    agent.command(node, "hold", "--reason", REASON, check=True)
    restart(drill, node, "ro")
    drill.check(is_held(node) and agent.status(node).health == "red", agent.status_text(node))
    restart(drill, node, "rw")

    drill.inject(f"the state file of {node} is deleted")
    with stopped(drill, node):
        nodes.enter(node, ["rm", "/var/lib/forewarn/decision.state"])
    restart(drill, node, "rw")
    wait_alarm(drill, node, "is missing", "only observes")
    nodes.signal_process(node, "forewarnd", signal.SIGHUP)
    drill.until("the reload to end shadow mode", lambda: agent.status(node).mode == "act", PATIENCE)


@pytest.mark.seconds(40)
@pytest.mark.spoils_lab
def test_used_board(drill: Drill) -> None:
    """A three-year-old error that turns up in an empty log is history. A new one under a wrong clock powers off."""
    node = drill.active()
    unfenced(drill, profile.other(node))
    bmc.ipmitool(node, "sel", "clear", user="admin")
    with stopped(drill, node):
        set_clock(node, time.time() - 3 * 365 * 86400)
        memory_error(drill, node)
        set_clock(node, time.time())
    drill.health(node, "yellow")
    drill.holds_still(5)

    with stopped(drill, node):
        bmc.ipmitool(node, "sel", "clear", user="admin")
        set_clock(node, time.time() - 10 * 365 * 86400)
        memory_error(drill, node)
    drill.served_by(profile.other(node))
    drill.until(f"{node} to be off", lambda: bmc.power(node) == "off", PATIENCE)
