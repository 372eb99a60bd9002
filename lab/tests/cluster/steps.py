"""Steps that several drills share."""

from fwlab import agent, applog, bmc, cluster, health, profile, topology
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.profile import CRITICAL
from fwlab.shell import LabError, Violation, say
from fwlab.workloads.resources import PATIENCE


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
    """The node must be drained afterwards, but need not be safe to power off."""
    drill.inject(" ".join(["forewarn drain", node, *options]))
    done = agent.command(node, "drain", node, "--reason", "drill", *options, timeout=2 * PATIENCE)
    for line in done.stdout.splitlines():
        say(f"    {line}")
    drill.check(f"{node} is drained" in done.stdout, f"the drain ended with {done.returncode}: {done.stderr}")
    drill.check(done.returncode == int("NOT SAFE" in done.stdout), f"its exit code is {done.returncode}")
    drill.mark("drained")


def expect(drill: Drill, node: str, command: str, code: int, *phrases: str) -> str:
    """`forewarn COMMAND` ends with this exit code and prints all the phrases, wherever its lines wrap."""
    say(f"  {node}# forewarn {command}")
    done = agent.command(node, *command.split(), timeout=2 * PATIENCE)
    for line in (done.stdout + done.stderr).splitlines():
        say(f"    {line}")
    text = " ".join((done.stdout + done.stderr).split())
    drill.check(done.returncode == code, f"forewarn {command} ended with {done.returncode}, not {code}: {text}")
    for phrase in phrases:
        drill.check(phrase in text, f"forewarn {command} did not print '{phrase}': {text}")
    return text


def evacuate_by_heat(drill):
    """Makes the active node hot and waits until the other one serves; (source, target)."""
    source = drill.active()
    target = profile.other(source)
    drill.inject(f"CPU Temp of {source}: {CRITICAL} celsius")
    bmc.set_sensor(source, "CPU Temp", CRITICAL)
    drill.served_by(target)
    drill.until(f"the level of {source}", lambda: cluster.attribute(source, topology.level()) == "-60000", 20)
    drill.until("the cluster at rest", cluster.idle, 20)
    return source, target


def fenced_by(drill, source, target):
    """Pacemaker's own history says that the fence device of the node did it, with success."""
    found = cluster.log_events(
        target, rf"Operation 'off' .*targeting {source} .*: OK|Operation 'off'.* {source} .*OK", drill.t0
    )
    drill.check(bool(found), f"the fencer on {target} tells of no successful power-off of {source}")
    drill.check(bmc.power(source) == "off", f"the chassis of {source} does not read off")


def unfenced(drill, target):
    """A peer that has fenced within the hour would not again: the agents begin anew then."""
    if any(entry.get("kind") == "fence" for entry in agent.journal(target)):
        say(f"  {target} has fenced within the hour: the agents begin anew")
        health.forget()
        health.bring_about(drill.product)


def standby_lifted(drill, source, target):
    """The peer takes the standby away while the node is off, so that it can serve after its return."""
    drill.until(
        f"the standby of {source} to be lifted while it is off",
        lambda: cluster.permanent(source, "standby", target) in (None, "off"),
        20,
    )


def heartbeats(node, since):
    """The statements of a node that its peer's attrd has taken in."""
    return cluster.log_events(profile.other(node), rf"Setting forewarn-agent\[{node}\]", since)


def evacuate(drill: Drill, source: str, targets: list[str]) -> str:
    """Overheats the active node of a cluster of any size. Returns which of the allowed targets took the service."""
    overheat(drill, source)
    answered, target = drill.served_elsewhere(source)
    drill.move_times(source, target, answered)
    drill.until("the cluster at rest", cluster.idle, 20)
    drill.holds_still_after(answered, 3)
    moved_once(drill, source, targets)
    drill.close_gap()
    return target


def moved_once(drill: Drill, source: str, targets: list[str]) -> None:
    stops, starts = ([line.node for line in read(drill.t0)] for read in (applog.stops, applog.starts))
    if stops != [source] or len(starts) != 1 or starts[0] not in targets:
        raise Violation(f"expected one move from {source} to one of {targets}; stops: {stops}, starts: {starts}")


def wait_status(drill: Drill, node: str, *words: str, timeout: float = PATIENCE) -> str:
    """Waits until `forewarn status` contains all the words, wherever its lines wrap."""

    def shown() -> str:
        text: str = agent.status_text(node)
        drill.check(all(word in " ".join(text.split()) for word in words), f"it says: {text}")
        return text

    text: str = drill.until(f"the status of {node} to contain {words}", shown, timeout, 0.5)
    say(text)
    return text


def wait_protected(drill: Drill) -> None:
    def is_protected() -> bool:
        for text in map(agent.status_text, topology.nodes()):
            drill.check(text.startswith("PROTECTED"), f"one says: {text}")
        return True

    drill.until("every node to say PROTECTED", is_protected, PATIENCE, 1)


def memory_error(drill: Drill, node: str) -> None:
    drill.inject(f"uncorrectable memory error in the SEL of {node}")
    bmc.add_sel(node, bmc.UNCORRECTABLE_MEMORY)


def not_powered_off(drill: Drill, node: str) -> None:
    """The node reports that its power-off is blocked, and its peer does not even try."""
    wait_alarm(drill, node, "power", "off")
    drill.stays(f"{node} runs", 10, lambda: nodes.running(node))
    if agent.first(profile.other(node), "decision", drill.t0, step="fence-peer"):
        raise Violation(f"the peer tried to power {node} off")
