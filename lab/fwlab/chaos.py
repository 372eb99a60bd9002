"""Random faults on the nodes, one or two at a time. After each step: never two writers, and the service is back."""

import contextlib
import dataclasses
import json
import pathlib
import random
import re
import time

from . import agent, applog, bmc, cluster, evidence, faults, health, lab, preflight, profile, topology
from . import node as nodes
from .client import Client
from .shell import LabError, boottime, say, wait_for

REPORT = profile.LAB / "chaos.json"
# How long the service may be away once the fault has ended: fencing, a boot of the simulated node and a start.
BACK_SECONDS = 60
# A DC whose peer is fenced while it joins may wait out join-integration-timeout, three minutes (seen with Pacemaker
# 2.1.5, after "Could not sync CIB"). The service runs meanwhile.
SETTLE_SECONDS = 180 + 2 * BACK_SECONDS
# How long a power-off is waited for after a memory error.
POWER_OFF_SECONDS = 30
# After so many steps everything is brought to rest, as a person would after a bad day.
REST_EVERY = 8
# A node that finds an ill BMC's records in its SEL, also at a later start, is no target for 60 s (`suspectsFailure`).
REST_SECONDS = 60 + 50
# Every run begins with these, however short it is and however slow the machine: (faults on one node, seconds).
OPENING = (
    (["forewarnd killed"], 2),
    # The heat gives the daemon something to write down.
    (["state disk full", "CPU Temp at 97"], 9),
    (["forewarn-actuator killed", "forewarn-probe killed"], 2),
    (["pacemaker-attrd killed"], 2),
    (["both rings cut"], 9),
)


@dataclasses.dataclass
class Step:
    number: int
    faults: list
    held_seconds: float
    starts: int = 0
    power_offs: int = 0
    back_ms: int | None = None
    failure: str | None = None
    # Drawn, but the node was off or the process gone.
    missed: list = dataclasses.field(default_factory=list)


def plan(seed):
    """The endless sequence of steps of a seed: (list of (fault, node), seconds that they last)."""
    dice = random.Random(seed)
    named = {fault.name: fault for fault in faults.FAULTS}
    for names, held in OPENING:
        node = dice.choice(topology.nodes())
        yield [(named[name], node) for name in names], held
    while True:
        count = 1 if dice.random() < 0.7 else 2
        places = dice.choices(list(faults.PLACES), list(faults.PLACES.values()), k=count)
        chosen = {dice.choice(place): dice.choice(topology.nodes()) for place in places}
        yield list(chosen.items()), round(dice.uniform(0.3, 9), 1)


def command(arguments):
    """Exit code 0 if nothing was violated."""
    if found := preflight.problem():
        raise LabError(found)
    build = pathlib.Path(arguments.build).absolute()
    seed = arguments.seed if arguments.seed is not None else random.SystemRandom().randrange(10**6)
    steps = []
    try:
        lab.up(build, for_chaos=True)
        steps = go(seed, arguments.minutes * 60, arguments.steps)
        if any(step.failure for step in steps):
            with contextlib.suppress(OSError):
                lab.save_logs("failed/chaos")
    finally:
        with contextlib.suppress(LabError):
            lab.down()
    return report(seed, steps)


def go(seed, seconds, limit):
    """Steps until the time is over, or until one does not hold."""
    say(f"chaos: seed {seed}, {seconds:g} s; the same seed gives the same faults in the same order")
    began, until = boottime(), time.monotonic() + seconds
    steps, client = [], Client("chaos")
    client.start()
    try:
        health.bring_about(True, REST_SECONDS)
        for chosen, held in plan(seed):
            if (time.monotonic() > until and len(steps) >= len(OPENING)) or (limit and len(steps) >= limit):
                break
            steps.append(one(len(steps) + 1, chosen, held, began, client))
            if steps[-1].failure:
                say(f"  DOES NOT HOLD: {steps[-1].failure}")
                evidence.show(True, began)
                break
            if len(steps) % REST_EVERY == 0:
                health.bring_about(True, REST_SECONDS)
    except LabError as error:
        steps.append(Step(len(steps) + 1, ["coming to rest"], 0, failure=str(error)))
        say(f"  DOES NOT HOLD: {error}")
        evidence.show(True, began)
    finally:
        client.stop()
    return steps


def one(number, chosen, held, began, client):
    step = Step(number, [], held)
    since, wall = boottime(), time.time()
    try:
        struck = inject(step, chosen)
        check_writer(began)
        power_on()
        step.back_ms = back(client)
        if faults.MEMORY in struck:
            repair(dict(chosen)[faults.MEMORY], wall, client)
        check_writer(began)
        step.starts = len(applog.starts(since))
        offs = [order for name in topology.nodes() for order in bmc.power_orders(name, wall) if order[2] == "power 0"]
        step.power_offs = len(offs)
        if offs and all(fault.mild for fault in struck):
            raise LabError("a node was switched off although nothing had happened that calls for it")
    except LabError as error:
        step.failure = str(error)
    words = step.faults + [f"MISSED: {word}" for word in step.missed]
    say(
        f"  {number:3}  {'; '.join(words)} ({held:g} s): starts {step.starts}, power-offs {step.power_offs}, "
        f"answering {step.back_ms} ms after"
    )
    return step


def inject(step, chosen):
    """Begins, holds and ends the faults of a step; those that struck."""
    struck = []
    with contextlib.ExitStack() as endings:
        # A BMC that hangs already would log no memory error.
        for fault, node in sorted(chosen, key=lambda pair: pair[0] != faults.MEMORY):
            # Also of one that was begun by half.
            endings.callback(faults.attempt, fault.end, node)
            if faults.attempt(fault.begin, node):
                struck.append(fault)
            (step.faults if fault in struck else step.missed).append(f"{fault.name} on {node}")
        time.sleep(step.held_seconds)
    return struck


def repair(node, wall, client):
    """Sees a memory error to its end, so that its power-off does not fall into a later step."""
    # None is demanded: a peer that is unwell, or has fenced within the hour, rightly refuses.
    deadline = time.monotonic() + POWER_OFF_SECONDS
    while time.monotonic() < deadline and not any(order[2] == "power 0" for order in bmc.power_orders(node, wall)):
        time.sleep(0.2)
    power_on()
    back(client)
    health.bring_about(True, REST_SECONDS)


def check_writer(began):
    if found := applog.double_activity(began):
        raise LabError(f"the service was active twice: {found}")


def power_on():
    """What the fencing switched off; a dead kernel behind a chassis that is on once its peer has fenced it."""
    deadline = time.monotonic() + BACK_SECONDS
    forgotten = {name: 0 for name in topology.nodes()}
    while not all(nodes.running(name) for name in topology.nodes()):
        for name in topology.nodes():
            # A node that died before it was a member owes nothing, and Pacemaker does not fence it.
            forgotten[name] = forgotten[name] + 1 if owes_nothing(name) else 0
            if not nodes.running(name) and (bmc.power(name) == "off" or forgotten[name] > 10 or not can_fence()):
                press(name)
        if time.monotonic() > deadline:
            raise LabError("a dead node was not switched off by its peer, and so its workload cannot be started")
        time.sleep(0.2)


def witness(name: str) -> str:
    """A peer to ask about a node: one that runs, if there is any."""
    return max(topology.peers(name), key=nodes.running)


def can_fence() -> bool:
    """Enough nodes run to have quorum."""
    running, size = sum(map(nodes.running, topology.nodes())), topology.current().size
    return running > (0 if size == 2 else size // 2)


def owes_nothing(name):
    """It is dead, and its peer, at rest, knows it as cleanly offline: nothing of it can be anywhere."""
    peer = witness(name)
    if nodes.running(name) or not nodes.running(peer):
        return False
    try:
        view = cluster.view(peer)
        return name not in view.online | view.unclean and cluster.idle(peer)
    except LabError:
        return False


def was_fenced(name):
    """It is off, and its peer is done with that. One that was fenced as it joined again may stay "pending" there."""
    peer = witness(name)
    if nodes.running(name) or bmc.power(name) != "off":
        return False
    return not nodes.running(peer) or not cluster.fencing_pending(peer)


def has_given_up(log: str, daemon: str) -> bool:
    """Whether pacemakerd's last word on that daemon, in the text of its log, is that it does not start it again."""
    words = re.findall(rf"Starting Pacemaker \d|Not respawning {daemon}|for process {daemon}", log)
    return bool(words) and words[-1].startswith("Not respawning")


def abandoned_daemons(name: str) -> list[str]:
    """Pacemaker 2.1.5 may take Corosync for gone when the CIB manager dies, and wait for its return for ever."""
    if not nodes.running(name) or not nodes.processes(name, "corosync") or not nodes.processes(name, "pacemakerd"):
        return []
    missing = [daemon for daemon in faults.PACEMAKER if not nodes.processes(name, daemon)]
    return [daemon for daemon in missing if has_given_up(cluster.log_path(name).read_text(errors="replace"), daemon)]


def press(name):
    """A person at the power button."""
    if bmc.power(name) != "off":
        bmc.set_power(name, "off")
    bmc.set_power(name, "on")


def back(client):
    """Milliseconds until the client is answered; the service runs in one place and all nodes are online."""
    began = boottime()
    wait_for("the service to answer", lambda: client.answers(began), BACK_SECONDS, 0.05)
    answered = boottime()
    wait_for("all nodes online, the cluster at rest, all agents answering", at_rest, SETTLE_SECONDS, 0.2)
    # What the fault sets off later may have stopped it again.
    rested = boottime()
    wait_for("the service to answer in the cluster at rest", lambda: client.answers(rested), BACK_SECONDS, 0.05)
    return round((answered - began) / 1e6)


def at_rest():
    # What a fault makes Pacemaker fence a moment later, a killed executor for one, is switched on as well.
    for name in topology.nodes():
        if owes_nothing(name) or was_fenced(name):
            press(name)
        elif lacking := abandoned_daemons(name):
            say(f"       {lacking[0]} on {name} is not started again; the node is restarted, as a person would")
            press(name)
    return all(
        # A node that comes back while its fencing is delayed looks online and idle, and is switched off all the same.
        not cluster.fencing_pending(name)
        and cluster.view(name).online == set(topology.nodes())
        and cluster.idle(name)
        and agent.status(name).raw
        for name in topology.nodes()
    ) and all(nodes.running(name) for name in topology.nodes())


def report(seed, steps):
    failed = [step for step in steps if step.failure]
    kinds = sorted({word.rpartition(" on ")[0] for step in steps for word in step.faults} - {""})
    document = {"seed": seed, "steps": [dataclasses.asdict(step) for step in steps], "kinds": kinds}
    REPORT.write_text(json.dumps(document, indent=2) + "\n")
    say(
        f"chaos: seed {seed}, {len(steps)} steps, {len(kinds)} of {len(faults.FAULTS)} kinds of fault, "
        f"{sum(step.starts for step in steps)} starts, {sum(step.power_offs for step in steps)} power-offs, "
        f"{sum(len(step.missed) for step in steps)} faults missed, {len(failed)} violations; {REPORT}"
    )
    for step in failed:
        say(f"  step {step.number} ({'; '.join(step.faults)}): {step.failure}")
    return 1 if failed or not steps else 0
