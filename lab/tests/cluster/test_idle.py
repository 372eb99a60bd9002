"""Nothing happens, and so nothing may happen."""

import contextlib

import pytest
from fwlab import agent, cluster, command_log, profile

# The actuator uses Pacemaker's commands for 30 s after a failed library call, as at boot or in an earlier drill.
FALLBACK_NS = 32 * 10**9


@pytest.mark.seconds(65)
def test_idle(drill):
    """An idle pair causes no transition and no change of the CIB, and its heartbeat starts no command.

    From Pacemaker 3.0.1 on it has to start commands, and this drill does not apply.
    """
    seconds = 600 if drill.long else 60
    drill.until("the cluster at rest", cluster.idle, 20)
    before = cluster.counters()
    drill.inject(f"{seconds} s of rest; CIB {'.'.join(map(str, before))}")
    with contextlib.ExitStack() as recordings:
        for node in profile.PAIR:
            recordings.enter_context(command_log.recording(node, "attrd_updater", "cibadmin"))
        drill.holds_still(seconds)
        after = max(cluster.counters(node) for node in profile.PAIR)
    for node in profile.PAIR:
        commands = command_log.started(node, drill.t0 + FALLBACK_NS)
        drill.check("cibadmin -Q" in commands, f"the recording on {node} lacks the drill's own command")
        avoidable = [line for line in commands if line.startswith("attrd_updater") or "--no-children" in line]
        drill.check(not avoidable, f"{node} started {len(avoidable)} heartbeat commands at rest: {avoidable[:5]}")
    drill.check(bool(cluster.transitions(0)), "the logs tell of no transition at all: the count says nothing")
    found = cluster.transitions(drill.t0)
    drill.check(
        not found, f"{len(found)} transitions in {seconds} s of rest, the first: {found[0][1] if found else ''}"
    )
    drill.check(after == before, f"the CIB went from {before} to {after} in {seconds} s of rest")
    # Quiet for the right reason: a sense without a device here would not be missed by anything else.
    for node in profile.PAIR:
        senses = {sense["probe"]: sense for sense in agent.status(node).raw["assessment"]["senses"]}
        for name in ("bmc", "disk", "memory", "nic", "sensors", "system"):
            reports = name in senses and senses[name]["freshness"] not in ("never", "failed")
            drill.check(reports and senses[name]["ageMilliseconds"] < 30_000, f"{name} on {node}: {senses.get(name)}")
    drill.note(f"0 transitions, CIB unchanged in {seconds} s")
    drill.close_gap()
