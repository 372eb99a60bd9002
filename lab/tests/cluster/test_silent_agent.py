"""An agent, the actuator or attrd dies or hangs, on either node."""

import os
import signal
import time

import pytest
from fwlab import agent, applog, bmc, cluster, profile, topology
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.profile import CRITICAL
from fwlab.shell import boottime, say

from .steps import heartbeats


@pytest.mark.seconds(25)
def test_killed_agent(drill: Drill) -> None:
    """The part of silent-agent that no scenario can show: the death of a real process changes nothing."""
    active = drill.active()
    for process in ("forewarnd", "forewarn-actuator"):
        silence(drill, active, process, signal.SIGKILL)
    lose_attrd(drill, active)


@pytest.mark.seconds(175)
@pytest.mark.slow
def test_silent_agent(drill):
    """No change in the cluster; the peer calls it unknown and does not move towards it; attributes come back."""
    for name in profile.PAIR:
        for process in ("forewarnd", "forewarn-actuator"):
            for number in (signal.SIGKILL, signal.SIGSTOP):
                silence(drill, name, process, number)
        lose_attrd(drill, name)
    lose_status(drill, drill.active())
    not_a_target(drill)
    change_sides(drill)
    not_a_target(drill)
    drill.gap_ms = round(drill.client.gap(drill.began).milliseconds)


def silence(drill, name, process, number):
    """One process of one node silenced for longer than its peer believes an old statement, then back."""
    peer = profile.other(name)
    drill.inject(f"{process} on {name}: {signal.Signals(number).name}")
    before = cluster.counters()
    quiet(name, process, number)
    drill.until(
        f"{peer} to call {name} unknown",
        lambda: agent.status(peer).peer_health == "unknown",
        profile.PEER_TIME_TO_LIVE_SECONDS + 6,
    )
    unknown = boottime()
    unchanged(drill, name, before, f"while {process} on {name} was silent")
    wake(name, process)
    drill.until(
        f"{peer} to hear {name} again",
        lambda: agent.status(peer).peer_health == "green",
        profile.PEER_TIME_TO_LIVE_SECONDS + 20,
    )
    unchanged(drill, name, before, f"after {process} on {name} had come back")
    say(f"  unknown after {(unknown - drill.t0) / 1e6:.0f} ms, nothing changed")
    drill.times[f"{name} {process} {signal.Signals(number).name}: unknown"] = round((unknown - drill.t0) / 1e6)


def unchanged(drill, name, before, when):
    """For two seconds, and since the process fell silent: no move, no transition, no change of the configuration, the
    attribute as it was. What the agents say to each other are private attributes, which are not in the CIB."""
    drill.stays("no change in the cluster", 2, lambda: not applog.starts(drill.t0))
    drill.check(cluster.counters()[:2] == before[:2], f"the configuration changed {when}")
    drill.check(not cluster.transitions(drill.t0), f"a transition ran {when}")
    value = cluster.attribute(name, topology.level())
    drill.check(value == "0", f"{topology.level()} of {name} became {value} {when}")
    drill.no_move()


def quiet(name, process, number):
    """A killed service is held down, so that it stays silent as a crash loop would."""
    if number == signal.SIGKILL:
        nodes.enter(name, ["touch", f"/run/lab/{process}.hold"])
    nodes.signal_process(name, process, number)


def wake(name, process):
    nodes.enter(name, ["rm", "-f", f"/run/lab/{process}.hold"])
    for found in nodes.processes(name, process):
        os.kill(found, signal.SIGCONT)


def lose_attrd(drill, name):
    """attrd's death loses every transient attribute of its node; ours is back within a period.

    That the attribute goes and comes is a change of the CIB, and a transition follows: `unchanged` cannot hold here.
    """
    drill.inject(f"pacemaker-attrd on {name}: SIGKILL")
    before = cluster.counters()
    killed = nodes.processes(name, "pacemaker-attrd")
    nodes.signal_process(name, "pacemaker-attrd", signal.SIGKILL)
    drill.until(
        f"another pacemaker-attrd on {name}",
        lambda: nodes.processes(name, "pacemaker-attrd") not in ([], killed),
        10,
        0.02,
    )
    back = boottime()
    # The CIB holds the old value until the new attrd removes it; the new attrd's log tells when ours was written again.
    pattern = rf"Setting {topology.level()}\[{name}\]( in \S+)?: \(unset\) -> 0"
    found = drill.until(
        f"{topology.level()} of {name} to be written again",
        lambda: cluster.log_events(name, pattern, drill.t0),
        3 * profile.HEARTBEAT_SECONDS,
    )
    milliseconds = (found[-1][0] - back) / 1e6
    drill.times[f"{name} attrd: attribute back"] = round((found[-1][0] - drill.t0) / 1e6)
    say(f"  attribute back {milliseconds:.0f} ms after attrd")
    if milliseconds > profile.HEARTBEAT_SECONDS * 1000:
        drill.note(f"target missed: the attribute took {milliseconds:.0f} ms, more than one heartbeat period")
    # What the agent says to its peer; the peer's view of it may still be that of before.
    beats = drill.until(
        f"a heartbeat of {name}", lambda: heartbeats(name, back), profile.PEER_TIME_TO_LIVE_SECONDS
    )
    drill.times[f"{name} attrd: heartbeat back"] = round((beats[0][0] - drill.t0) / 1e6)
    time.sleep(1)
    drill.check(cluster.attribute(name, topology.level()) == "0", f"{topology.level()} of {name} did not stay")
    drill.until(
        f"{profile.other(name)} to hear {name} again",
        lambda: agent.status(profile.other(name)).peer_health == "green",
        profile.PEER_TIME_TO_LIVE_SECONDS,
    )
    drill.check(cluster.counters()[:2] == before[:2], f"the configuration changed after attrd on {name} was killed")
    drill.no_move()


def lose_status(drill, name):
    """The CIB loses a node's transient attributes and attrd keeps them, as when its controller starts anew."""
    drill.inject(f"the transient attributes of {name} deleted from the CIB")
    xpath = f"//node_state[@uname='{name}']/transient_attributes"
    nodes.enter(name, ["cibadmin", "--delete", "--force", "--xpath", xpath])
    query = ["cibadmin", "--query", "--xpath", f"{xpath}//nvpair[@name='{topology.level()}'][@value='0']"]
    drill.until(
        f"{topology.level()} of {name} to be in the CIB again",
        lambda: nodes.enter(name, query, check=False).returncode == 0,
        3 * profile.HEARTBEAT_SECONDS + 5,
    )
    drill.no_move()


def not_a_target(drill):
    """The active node gets hot while its peer's agent is stopped, then killed, then runs and has an actuator that
    hangs, and then one that is killed: it does not move towards the unknown."""
    source = drill.active()
    target = profile.other(source)
    # Of a peer that was not heard yet the last word would still come, and count for as long as it is fresh.
    drill.until(f"{source} to hear {target}", lambda: agent.status(source).peer_health == "green", 30)
    drill.inject(f"forewarnd on {target} stopped, then CPU Temp of {source}: {CRITICAL}")
    nodes.signal_process(target, "forewarnd", signal.SIGSTOP)
    # A busy agent may call its peer unknown before it reads the last heartbeat, which then still counts.
    drill.holds_still_after(drill.t0, profile.HEARTBEAT_SECONDS + profile.PEER_TIME_TO_LIVE_SECONDS)
    drill.until(
        f"{source} to call {target} unknown",
        lambda: agent.status(source).peer_health == "unknown",
        profile.PEER_TIME_TO_LIVE_SECONDS + 6,
    )
    bmc.set_sensor(source, "CPU Temp", CRITICAL)
    drill.health(source, "red")
    stays_away(drill, source, f"while forewarnd on {target} was stopped", 3)
    quiet(target, "forewarnd", signal.SIGKILL)
    stays_away(drill, source, f"while forewarnd on {target} was killed and held down", 3)
    nodes.signal_process(target, "forewarn-actuator", signal.SIGSTOP)
    wake(target, "forewarnd")
    drill.until(f"another forewarnd on {target}", lambda: nodes.processes(target, "forewarnd"), 10)
    stays_away(drill, source, f"while forewarn-actuator on {target} was stopped", 6)
    quiet(target, "forewarn-actuator", signal.SIGKILL)
    stays_away(drill, source, f"while forewarn-actuator on {target} was killed and held down", 3)
    bmc.nominal(source)
    drill.until(f"{source} to be well again", lambda: agent.status(source).health in ("green", "yellow"), 30)
    wake(target, "forewarn-actuator")
    drill.until(f"{source} to hear {target} again", lambda: agent.status(source).peer_health == "green", 30)
    drill.note(f"hot {source} did not move to {target}, whose agent and then actuator was stopped, then killed")


def change_sides(drill):
    """The service goes to the other node, moved by hand."""
    source = drill.active()
    drill.inject(f"the service leaves {source} by crm_resource --move")
    cluster.move_by_hand(source)
    drill.served_by(profile.other(source))
    cluster.clear_move(source)
    drill.until("the cluster settled", cluster.settled, 40)


def stays_away(drill, source, when, seconds):
    drill.stays(f"no move towards an unknown node {when}", seconds, lambda: not applog.starts(drill.t0))
    drill.no_move()
    believed = agent.status(source).peer_health
    drill.check(believed == "unknown", f"{source} calls its peer {believed} {when}")
    value = cluster.attribute(source, topology.level())
    drill.check(value in ("0", "-500"), f"{source} published {value} towards an unknown node {when}")
