"""Both nodes become critical within the same second."""

import concurrent.futures
import json
import random
import re
import signal
import time

import pytest
from fwlab import agent, applog, bmc, cluster, health, profile
from fwlab import node as nodes
from fwlab.profile import CRITICAL
from fwlab.shell import boottime, say, wait_for

LONG_ROUNDS = 100


@pytest.mark.seconds(25)
@pytest.mark.slow
def test_both_sick(drill):
    """At most one move, and the service never stays down. Offsets are random; the seed is printed."""
    seed = time.time_ns() % 1_000_000
    source = random.Random(seed)
    rounds = 20 if drill.long else 1
    moves, gaps = [], []
    drill.note(f"seed {seed}")
    for turn in range(rounds):
        if turn:
            health.bring_about(drill.product)
        count, gap = once(drill, source)
        moves.append(count)
        gaps.append(gap)
    drill.gap_ms = round(max(gaps))
    drill.note(f"{rounds} round{'s' if rounds > 1 else ''}, moves {moves}, longest gap {max(gaps):.0f} ms")


def once(drill, source):
    """One round: (starts of the service, longest gap)."""
    first = source.choice(profile.PAIR)
    offset = source.choice((0, 0.05, 0.1, 0.25, 0.5, 0.75, 0.99)) + source.random() / 100
    drill.inject(f"CPU Temp of {first}: {CRITICAL}; {offset * 1000:.0f} ms later of {profile.other(first)} too")
    bmc.set_sensor(first, "CPU Temp", CRITICAL)
    time.sleep(offset)
    bmc.set_sensor(profile.other(first), "CPU Temp", CRITICAL)
    for name in profile.PAIR:
        drill.health(name, "red")
    drill.mark("both red")
    settled = boottime()
    drill.stays("both nodes on", 8, lambda: all(bmc.power(name) == "on" for name in profile.PAIR), 0.5)
    drill.until("the cluster at rest", cluster.idle, 20)
    starts = applog.starts(drill.t0)
    drill.check(
        len(starts) <= 1, f"the service was started {len(starts)} times: {', '.join(line.node for line in starts)}"
    )
    if starts:
        drill.check(applog.stops(drill.t0)[0].node != starts[0].node, "the service was stopped and started in place")
        drill.mark("service answering", drill.client.first_from(starts[0].node, drill.t0) or False)
    gap = drill.client.gap(drill.t0)
    drill.check(gap.milliseconds < 3000, f"the service was down for {gap.milliseconds:.0f} ms")
    drill.check(
        drill.client.gap(settled + 4_000_000_000).milliseconds < 1000, "the service does not answer steadily at the end"
    )
    say(f"  {len(starts)} move(s), gap {gap.milliseconds:.0f} ms")
    return len(starts), gap.milliseconds


@pytest.mark.seconds(30)
@pytest.mark.slow
def test_both_dangerous(drill):
    """Both nodes get a memory error within the same 50 ms: neither has the other switched off, and the service goes on.

    First without a service, so that both are empty at once; in the long run with one every other time.
    """
    source = random.Random(seed := time.time_ns() % 1_000_000)
    drill.note(f"seed {seed}")
    spreads = []
    for turn in range(LONG_ROUNDS if drill.long else 1):
        if turn:
            health.bring_about(drill.product)
        spreads.append(both_ask(drill, source, empty=turn % 2 == 0))
        # One that is cleared alone would rightly switch the other off, which still asks for it.
        health.forget()
    drill.note(f"rounds: {len(spreads)}; both asked, {max(spreads):.0f} ms apart at most, and each refused the other")


def both_ask(drill, source, empty):
    """One round: milliseconds between the two requests."""
    began = time.time()
    if empty:
        target_role("Stopped")
    try:
        offset = source.random() / 20
        first = source.choice(profile.PAIR)
        drill.inject(f"uncorrectable memory error in the SEL of {first}, {offset * 1000:.0f} ms later in the other's")
        bmc.add_sel(first, bmc.UNCORRECTABLE_MEMORY)
        time.sleep(offset)
        bmc.add_sel(profile.other(first), bmc.UNCORRECTABLE_MEMORY)
        for name in profile.PAIR:
            drill.health(name, "red")
        drill.until("an alarm that says what should be done", alarms_of_power, 20, 0.2)
        spread = drill.until("each agent to refuse the request of the other", ask_at_once, 120, 0)
        # Longer than pcmk_delay_base: an order that was given would not have reached its chassis before.
        drill.stays("both nodes on", 8, lambda: all(bmc.power(name) == "on" for name in profile.PAIR), 0.5)
        for name in profile.PAIR:
            drill.check(not bmc.power_orders(name, began), f"the chassis of {name} was given an order")
        if not empty:
            drill.check(len(applog.starts(drill.t0)) <= 1, "the service was moved more than once")
            drill.check(drill.client.gap(drill.t0).milliseconds < 3000, "the service was down")
    finally:
        if empty:
            target_role("Started")
    return spread


def alarms_of_power():
    alarms = [text for name in profile.PAIR for text in agent.status(name).raw.get("alarms") or []]
    return [text for text in alarms if "powered off" in text]


def ask_at_once():
    """Puts a request into the statements of both agents at one moment, for as long as it takes until each has refused.

    The agents never get so far by themselves: a request needs a standby, and the CIB takes that of one node only. So
    the lab speaks for them, as any member of haclient can, and again wherever an agent has put its own word back.
    Milliseconds between the first two writes; None if that took more than 50, or no refusal came.
    """
    since, spread = boottime(), None
    request = {"nonce": f"lab-{since}", "reason": f"drill {since}"}
    while boottime() < since + 10e9:
        words = {name: cluster.statement(name) | {"powerOff": request} for name in profile.PAIR}
        with concurrent.futures.ThreadPoolExecutor() as pool:
            first, second = pool.map(write_statement, words, words.values())
        spread = spread or abs(first - second) / 1e6
        if spread > 50:
            return None
        if all(has_refused(name, request, since) for name in profile.PAIR):
            return spread
        time.sleep(0.2)
    put_out_of_step()
    return None


def put_out_of_step():
    """Of two agents that beat together, one reads each time just after the other has put its own word back.

    One of them sleeps through a beat, and keeps another phase from then on.
    """
    say("  a request was not heard: the agents are put out of step")
    nodes.signal_process(profile.PAIR[0], "forewarnd", signal.SIGSTOP)
    try:
        time.sleep(profile.HEARTBEAT_SECONDS * (1 + random.random() / 2))
    finally:
        nodes.signal_process(profile.PAIR[0], "forewarnd", signal.SIGCONT)


def write_statement(node, word):
    nodes.enter(node, ["attrd_updater", "-p", "-n", cluster.STATEMENT, "-U", json.dumps(word, separators=(",", ":"))])
    return boottime()


def has_refused(node, request, since):
    """For its own state, whatever else speaks against the request."""
    refusal = re.compile(rf"powered off \({request['reason']}\); refused.*this node is (red|itself in standby)")
    return any(refusal.search(entry["message"]) for entry in agent.journal(node, since))


def target_role(role):
    """Stops or starts the service, and waits until that is done."""
    nodes.enter(
        cluster.living(), ["crm_resource", "-r", "svc", "--meta", "--set-parameter", "target-role", "-v", role]
    )
    wait_for(
        f"the service to be {role.lower()}",
        lambda: cluster.idle() and (cluster.active() is None) == (role == "Stopped"),
        30,
        0.2,
    )
