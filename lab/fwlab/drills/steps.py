"""Steps that the workload drills share."""

from .. import agent, bmc, cluster
from .. import node as nodes
from ..drill import Drill
from ..shell import LabError, say
from ..workloads.resources import PATIENCE
from .crash import fenced_by
from .heat import CRITICAL


def overheat(drill: Drill, node: str) -> None:
    drill.inject(f"CPU Temp of {node}: {CRITICAL} celsius")
    bmc.set_sensor(node, "CPU Temp", CRITICAL)


def crash_and_fence(drill: Drill, node: str, survivor: str) -> int:
    """Kills a node and waits until it is fenced. Returns when its power went off."""
    before = cluster.fenced(node, survivor)
    drill.inject(f"{node} crashes; its BMC still says on")
    nodes.power(node, "crash")
    drill.until(f"{node} to be fenced", lambda: cluster.fenced(node, survivor) > before, PATIENCE, 0.5)
    off: int = drill.power_confirmed(node)[0]
    fenced_by(drill, node, survivor)
    return off


def alarms(node: str, *words: str) -> list[str]:
    """The node's current alarms that contain all the words."""
    return [alarm for alarm in agent.status(node).raw["alarms"] if all(word in alarm for word in words)]


def wait_alarm(drill: Drill, node: str, *words: str) -> str:
    try:
        alarm: str = drill.until(f"an alarm on {node} with {words}", lambda: alarms(node, *words), PATIENCE, 0.5)[0]
    except LabError:
        say(agent.status_text(node))
        raise
    say(f"  ALARM  {alarm}")
    return alarm


def wait_plan(drill: Drill, node: str, code: int, *words: str, options: tuple[str, ...] = ()) -> None:
    """Waits until a dry run of a drain ends with this exit code and prints a line that contains all the words."""

    def plan() -> str:
        done = agent.command(node, "drain", node, "--dry-run", *options)
        text: str = done.stdout + done.stderr
        if done.returncode != code or not any(all(word in line for word in words) for line in text.splitlines()):
            raise LabError(f"it ended with {done.returncode}: {text}")
        return text

    text = drill.until(f"a drain plan with exit code {code} and {words}", plan, PATIENCE, 0.5)
    for line in text.splitlines():
        say(f"    {line}")


def drain(drill: Drill, node: str, *options: str) -> None:
    drill.inject(" ".join(["forewarn drain", node, *options]))
    done = agent.command(node, "drain", node, "--reason", "drill", *options, timeout=2 * PATIENCE)
    for line in done.stdout.splitlines():
        say(f"    {line}")
    drill.check(done.returncode == 0, f"the drain ended with {done.returncode}: {done.stderr}")
    drill.mark("drained")
