"""Notifications reach a real SMTP server and Alertmanager."""

import signal

import pytest
from fwlab import agent, bmc, monitor, profile, receivers
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.receivers import SETTINGS
from fwlab.shell import say

from .steps import crash_and_fence, overheat

TIMEOUT = 60


@pytest.mark.seconds(40)
@pytest.mark.core
def test_notify(drill: Drill) -> None:
    """A node overheats while both receivers are down, and the sender is killed; later the node cools, then crashes."""
    source = drill.active()
    target = profile.other(source)
    with monitor.running(source, SETTINGS):
        read_only(drill, source)
        check_channels(drill, source, 1, "FAILED")
        overheat(drill, source)
        drill.move_times(source, target, drill.served_by(target))
        drill.close_gap()
        queue = monitor.state_directory(source) / "notifications.json"
        drill.until("the finding to be queued", lambda: "CPU Temp is failing" in queue.read_text(), TIMEOUT)
        drill.until("a failed delivery", lambda: "Channel mail failed" in monitor.log(source).read_text(), TIMEOUT)
        monitor.stop(source, signal.SIGKILL)
        with receivers.running():
            monitor.start(source, SETTINGS)
            arrives(drill, "firing", f"CRITICAL {source}: CPU Temp is failing", "93", "What to do")
            arrives(drill, "firing", f"UPDATE {source}: evacuation is complete", "CPU Temp")
            for node in (source, target):
                one_line(drill, node)
            bmc.nominal(source)
            arrives(drill, "resolved", f"RESOLVED {source}: CPU Temp")
            count = len(receivers.mailed(f"CRITICAL {source}: CPU Temp"))
            drill.check(count == 1, f"the finding was mailed {count} times")
            drill.check(not receivers.mailed("the node is unhealthy"), "the fault paged again as an alarm")
            check_channels(drill, source, 0, "delivered")
            arrives(drill, "firing", "test notification")
            survivor_reports(drill, source, target)


def one_line(drill: Drill, node: str) -> None:
    """Both nodes state the fault once, and neither advises a move that has happened."""

    def shown() -> str:
        text: str = agent.command(node, "status").stdout
        drill.check(text.count("CRITICAL") == 1 and "CPU Temp" in text and "Move the" not in text, text)
        return text

    say(drill.until(f"one critical line on {node}", shown, TIMEOUT, 1))


def survivor_reports(drill: Drill, node: str, survivor: str) -> None:
    """The fencing happens while the survivor's sender is stopped."""
    bmc.set_sensor(node, "CPU Temp", 93)
    with monitor.running(survivor, SETTINGS):
        # The reason can come one status message after the health.
        drill.until("the peer's reason", lambda: "CPU Temp" in str(agent.status(survivor).raw["peer"]), TIMEOUT, 0.5)
        monitor.stop(survivor)
        crash_and_fence(drill, node, survivor)
        monitor.start(survivor, SETTINGS)
        arrives(drill, "firing", f"{node}: the node was fenced and is offline", "CPU Temp", "forewarn recover")


def arrives(drill: Drill, status: str, *words: str) -> None:
    say(drill.until(f"a mail with {words}", lambda: receivers.mailed(*words), TIMEOUT)[-1])
    drill.until(f"a {status} alert with {words}", lambda: receivers.alerted(status, *words), TIMEOUT)


def check_channels(drill: Drill, node: str, code: int, result: str) -> None:
    done = agent.command(node, "notify", "test", "--config", monitor.CONFIGURATION)
    say(done.stdout + done.stderr)
    lines = all(f"{channel}: {result}" in done.stdout for channel in ("mail", "alertmanager"))
    drill.check(lines and done.returncode == code, f"forewarn notify test ended with {done.returncode}")


def read_only(drill: Drill, node: str) -> None:
    """The monitor's socket takes no command, even from root, and its user cannot open the other one."""
    drill.refuses(
        nodes.enter(node, f"forewarn --socket {agent.SOCKET}.ro clear {node}".split(), check=False), "read-only"
    )
    user = f"setpriv --reuid {monitor.NAME} --regid {monitor.NAME} --groups forewarn-read"
    nodes.enter(node, f"{user} test -w {agent.SOCKET}.ro -a ! -w {agent.SOCKET}".split())
