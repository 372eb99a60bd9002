"""The command line as an operator uses it: on a terminal, against a real pair."""

import json
import re
import signal

import pytest
from fwlab import agent, bmc, cluster, health, placement, profile, terminal
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.shell import say

from .steps import wait_alarm, wait_plan

ESCAPE: str = "\x1b"
# Between the warning and critical thresholds of CPU Temp.
WARM: int = 85
# Keeps a drain busy long enough to interrupt it or let it time out.
STOP_SECONDS: int = 6
# IPMI 2.0 table 42-3, sensor type 0Ch offset 5: the logging limit for correctable errors. A warning, so nothing moves.
MEMORY_WARNING: str = "0x20 0x02 0 0 0 0 0x20 0 0x04 0x0c 11 0x6f 0xa5 0 3"


@pytest.mark.seconds(60)
def test_command_line(drill: Drill) -> None:
    """status, sensors, check and scan; a drain interrupted by Ctrl-C; a drain that times out and is rolled back."""
    source: str = drill.active()
    status(drill, source)
    warning(drill, profile.other(source))
    event_log(drill, profile.other(source))
    interrupted_drain(drill, source)
    rolled_back_drain(drill, profile.other(source))


def screen(drill: Drill, node: str, code: int, *words: str) -> str:
    with terminal.run(node, *words) as command:
        result = command.finish()
    say(f"  $ forewarn {' '.join(words)}\n{command.text}")
    drill.check(result == code, f"{words[0]} exited with {result} instead of {code}")
    drill.check(ESCAPE not in command.text, f"{words[0]} ignores NO_COLOR")
    return command.text


def status_screen(drill: Drill, node: str, start: str) -> str:
    drill.until(f"status to say {start}", lambda: agent.status_text(node).startswith(start), 30, 0.5)
    text = screen(drill, node, 0, "status")
    lines = text.splitlines()
    drill.check(len(lines) < terminal.ROWS and max(map(len, lines)) <= terminal.COLUMNS, "status overflows 80x24")
    return text


def status(drill: Drill, node: str) -> None:
    status_screen(drill, node, "PROTECTED")
    drill.check("protected=1" in screen(drill, node, 0, "check"), "check has no performance data")
    with terminal.run(node, "status", "--watch", "--interval", "1", colour=True) as watch:
        watch.expect(f"{ESCAPE}[H{ESCAPE}[J{ESCAPE}[32mPROTECTED", count=2)
        watch.press_ctrl_c()
        drill.check(watch.finish() == -signal.SIGINT, "Ctrl-C did not end status --watch")
    # Must end when its reader does.
    pipeline = f"forewarn --socket {agent.SOCKET} status --watch --interval 1 -o json | head -1"
    drill.check(json.loads(nodes.enter(node, ["sh", "-c", pipeline]).stdout)["node"] == node, "--watch gave no JSON")


def warning(drill: Drill, node: str) -> None:
    drill.inject(f"CPU Temp of {node}: {WARM} celsius")
    bmc.set_sensor(node, "CPU Temp", WARM)
    for viewer in (node, profile.other(node)):
        # The peer learns of the cause one status message after the health.
        warned = re.compile(rf"WARNING   {node}: .*CPU Temp")
        drill.until("a warning", lambda viewer=viewer, warned=warned: warned.search(agent.status_text(viewer)), 30, 0.5)
        drill.check("CPU Temp" in status_screen(drill, viewer, "PROTECTED"), f"{viewer} does not name the sensor")
    drill.check(f"{WARM} C" in screen(drill, node, 0, "sensors"), "sensors lacks the reading")
    drill.check(f"'CPU Temp'={WARM};" in screen(drill, node, 1, "check", "--sensors"), "check lacks the reading")
    saved = f"/run/scan-{drill.t0}.json"
    for words in (("scan", "--save", saved), ("assess", saved)):
        drill.check("temperature.upper-non-critical" in screen(drill, node, 1, *words), f"{words[0]} missed the heat")
    drill.check(agent.command(node, "scan", "--save", saved).returncode == 74, "scan replaced a file")
    bmc.nominal(node)
    drill.until(f"{node} green", lambda: agent.status(node).rung == "observe", 40, 0.5)


def event_log(drill: Drill, node: str) -> None:
    """A SEL entry counts in a scan until it is cleared, whether or not the daemon runs. A newer one counts again."""
    for turn in ("first", "second"):
        drill.inject(f"{turn} memory warning in the SEL of {node}")
        bmc.add_sel(node, MEMORY_WARNING)
        drill.health(node, "yellow")
        dated = re.search(r"WARNING +SEL record \d+ \(\d{4}-\d\d-\d\d ", screen(drill, node, 1, "scan"))
        drill.check(dated, "scan does not show the entry with its date")
        drill.until("forewarn clear", lambda: agent.command(node, "clear").returncode == 0, 30, 0.5)
        memory_is_healthy(drill, node)
        if turn == "first":
            restart_daemon(drill, node)
    health.wait_for_agents(60)


def memory_is_healthy(drill: Drill, node: str) -> None:
    """The exit code also depends on this machine's own clock and drives."""
    text = agent.command(node, "scan").stdout
    drill.check(re.search("healthy +memory +DIMM ECC", text), f"scan counts a cleared entry: {text}")
    drill.check(re.search("CLEARED .*logging limit", text), f"scan does not show the cleared entry: {text}")


def restart_daemon(drill: Drill, node: str) -> None:
    nodes.enter(node, ["touch", "/run/lab/forewarnd.hold"])
    nodes.signal_process(node, "forewarnd", signal.SIGKILL)
    drill.until("the daemon to end", lambda: not nodes.processes(node, "forewarnd"), 10)
    memory_is_healthy(drill, node)
    nodes.enter(node, ["rm", "/run/lab/forewarnd.hold"])
    drill.health(node, "green", 60)
    memory_is_healthy(drill, node)


def interrupted_drain(drill: Drill, node: str) -> None:
    with placement.newcomer(prefers=node, stop_seconds=STOP_SECONDS):
        wait_plan(drill, node, 0, placement.NAME)
        drill.inject(f"Ctrl-C during a drain of {node}")
        with terminal.run(node, "drain", "--reason", "firmware", "--for", "1s") as drain:
            drain.expect("still there")
            drain.press_ctrl_c()
            drill.check(drain.finish() == -signal.SIGINT, f"Ctrl-C did not end the drain: {drain.text}")
        say(drain.text)
        # Ctrl-C can arrive between two lines of a progress message, whose rest may then follow the warning.
        drill.check("\nNOT SAFE" in drain.text, "the interrupted drain gave no warning")
        drill.check(node in cluster.view().standby, "Ctrl-C cancelled the drain")
        resumed = screen(drill, node, 0, "drain")
        drill.check(resumed.splitlines()[-1].startswith(f"SAFE to power off {node}"), "the drain gave no all-clear")
        drill.check(cluster.view().running.get(placement.NAME) == profile.other(node), "the all-clear came too early")
        wait_alarm(drill, profile.other(node), "still drained")
        status_screen(drill, node, f"NOT PROTECTED: {node} is drained")
        refusal = " ".join(screen(drill, profile.other(node), 1, "drain").split())
        drill.check(refusal.count("is in standby") == 1 and "NOT SAFE" in refusal, "the refusal is not stated once")
        screen(drill, node, 0, "undrain", "--wait")


def rolled_back_drain(drill: Drill, node: str) -> None:
    with placement.newcomer(prefers=node, stop_seconds=STOP_SECONDS):
        wait_plan(drill, node, 0, placement.NAME)
        drill.inject(f"a drain of {node} times out")
        result = agent.order(node, "drain", "--timeout", "3s", "--rollback-on-failure")
        _, done = result.first("done")
        drill.check(result.code == 1 and "rolled back" in done["message"], f"no rollback: {result.words()}")
        drill.check(done is result.events[-1][1] and done["safeToPowerOff"] is False, f"wrong last line: {done}")
        drill.check(node not in cluster.view().standby, f"{node} is still in standby")
