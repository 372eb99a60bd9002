"""Paired numbers other than fencing: planned moves, memory, reading to attribute; and crashes in the long run."""

import pathlib
import random
import signal
import statistics

from . import agent, bmc, cluster, crash_pairs, fencing, health, profile, topology
from . import node as nodes
from .drill import Drill, attribute_visible
from .profile import CRITICAL
from .shell import LabError, boottime, say, wait_for

# Pairs of moves, judged once, all together: to look earlier, and to stop at a look that is good, would be to choose the
# result.
MOVES = {False: 10, True: 40}
RATIO, MEMORY_MB, READING_MS = 1.2, 15.0, profile.POLL_SECONDS * 1000 + 300


def measure(long):
    """Each result says what it is; `misses` lists what was to be reached and was not."""
    misses = []
    result = {**moves(MOVES[long], misses), **memory(misses)}
    if long:
        result |= crash_pairs.measure(misses)
    result["misses"] = misses
    for miss in misses:
        say(f"  target missed: {miss}")
    return result


def moves(count, misses):
    """Decision to service answering on the peer, alternated with the same move by a bare crm_resource --move."""
    drill = Drill("moves", True)
    ours, bare, attribute = [], [], []
    health.bring_about(True)
    drill.client.start()
    try:
        while len(bare) < count:
            # A pair leaves the service where it was: the order changes, so that both kinds go both ways equally often.
            if len(bare) % 2:
                bare.append(bare_move(drill))
            move, seen = own_move(drill)
            ours.append(move)
            attribute.append(seen)
            if len(bare) < len(ours):
                bare.append(bare_move(drill))
            say(f"  pair {len(bare)} of {count}: decision to service {ours[-1]:.0f} ms, bare {bare[-1]:.0f} ms")
    finally:
        drill.client.stop()
    result = {
        "decision to service": fencing.summary(ours),
        "bare crm_resource --move to service": fencing.summary(bare),
        "reading to attribute": fencing.summary(attribute),
    }
    found = ratio(ours, bare)
    low, high = doubt(ours, bare)
    result["move ratio"] = round(found, 3)
    result["move ratio, nine in ten resamples"] = [round(low, 3), round(high, 3)]
    result["decision to service below 500 ms at the median"] = statistics.median(ours) < 500
    # Many pairs are judged by what they say, ten by what they show.
    if (found if count > MOVES[False] else low) > RATIO:
        misses.append(
            f"decision to service is {found:.2f} ({low:.2f} to {high:.2f}) of the bare move; the target is {RATIO}"
        )
    elif found > RATIO:
        say(f"  the ratio is {found:.2f}, above {RATIO}, and few pairs cannot tell that from chance: make drill-long")
    if statistics.median(attribute) > READING_MS:
        misses.append(
            f"reading to attribute takes {statistics.median(attribute):.0f} ms at the median; "
            f"the target is {READING_MS:.0f} ms"
        )
    return result


def ratio(ours, bare):
    return statistics.median(ours) / statistics.median(bare)


def doubt(ours, bare):
    """Between what the ratio lies in nine of ten resamples. Two equal series of ten moves differ by a tenth and more,
    because a move takes 250 ms and what else the machine does 50 at times: a miss is what shows beyond that."""
    draw = random.Random(1)
    found = sorted(ratio(draw.choices(ours, k=len(ours)), draw.choices(bare, k=len(bare))) for _ in range(2000))
    return found[100], found[-101]


def own_move(drill):
    """(decision to first answer, beginning of the first bad reading to attribute), ms; leaves the nodes healthy."""
    source = cluster.active()
    drill.t0 = boottime()
    bmc.set_sensor(source, "CPU Temp", CRITICAL)
    answered, _ = drill.served_elsewhere(source)
    decided = agent.decided(source, drill.t0)
    reading = agent.bad_reading(source, drill.t0)
    visible = wait_for("the attribute in Pacemaker's log", lambda: attribute_visible(source, drill.t0), 5)
    if decided is None or reading is None:
        raise LabError(f"the journal of {source} has no decision or no first bad reading for the move")
    health.bring_about(True)
    return (answered - decided) / 1e6, (visible - reading) / 1e6


def bare_move(drill):
    """The same move by hand. The node's agent is stopped meanwhile, because it is quiet during its own moves too."""
    source = cluster.active()
    nodes.signal_process(source, "forewarnd", signal.SIGSTOP)
    try:
        drill.t0 = boottime()
        cluster.move_by_hand(source)
        answered = drill.served_by(profile.other(source))
        wait_for("the cluster at rest", cluster.idle, 20, 0.05)
        cluster.clear_move(source)
    finally:
        nodes.signal_process(source, "forewarnd", signal.SIGCONT)
    health.bring_about(True)
    return (answered - drill.t0) / 1e6


def proportional_set(pid):
    """PSS of a process in megabytes (smaps_rollup)."""
    for line in pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text().splitlines():
        if line.startswith("Pss:"):
            return int(line.split()[1]) * 1024 / 1e6
    raise LabError(f"no Pss of process {pid}")


def is_service(pid, name):
    """Of the probes the one of the BMC; the others are counted by the footprint."""
    try:
        words = pathlib.Path(f"/proc/{pid}/cmdline").read_bytes().split(b"\0")
    except OSError:
        return False  # A reader of one drive ends by itself.
    return name != "forewarn-probe" or b"bmc" in words


def memory(misses):
    """The larger of both nodes; each has its own copy of the binaries, so nothing is shared between the two."""
    result = {}
    for name in profile.SERVICES:
        sizes = [
            proportional_set(pid)
            for node in topology.nodes()
            for pid in nodes.processes(node, name)
            if is_service(pid, name)
        ]
        if len(sizes) < len(topology.nodes()):
            raise LabError(f"{name} does not run on both nodes")
        result[f"{name} PSS MB"] = round(max(sizes), 1)
        if name != "forewarnd" and max(sizes) > MEMORY_MB:
            misses.append(f"{name} has {max(sizes):.1f} MB PSS; the target is {MEMORY_MB:g} MB")
    say("  " + ", ".join(f"{label} {value}" for label, value in result.items()))
    return result
