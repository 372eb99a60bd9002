#!/usr/bin/python3
"""recovery.py BUILD crash|defaults|partitions|slow-bmc [COUNT]: the fencing delays that Forewarn derives, in the lab.

crash       the outage after a crash by phase: fixed delays, derived delays, fence_ipmilan, a quorum device (3 each)
defaults    the same with Corosync's default timeouts and setup's unmeasured delays, beside doctor's estimate (2 each)
partitions  the node that runs the service survives every split (20)
slow-bmc    the same with BMCs that take 5 s to cut the power (5)
"""

import contextlib
import json
import math
import os
import pathlib
import statistics
import sys
from collections.abc import Iterator

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from fwlab import agent, bmc, cluster, crash_pairs, health, lab, profile  # noqa: E402
from fwlab import node as nodes  # noqa: E402
from fwlab.drill import Drill  # noqa: E402
from fwlab.shell import LabError, say, wait_for  # noqa: E402
from tests.cluster import stock, test_partition  # noqa: E402

ACTIVE, STANDBY = profile.PAIR
PHASES: tuple[str, ...] = ("detection", "scheduling", "delay", "power-off", "confirmation", "start", "total")
# The longest time between the two nodes' fencing requests that the derivation allows for.
SKEW_SECONDS: int = 3


@contextlib.contextmanager
def pair(build: pathlib.Path) -> Iterator[Drill]:
    drill = Drill("recovery", True)
    lab.up(build)
    try:
        drill.client.start()
        yield drill
        drill.one_writer()
    finally:
        drill.client.stop()
        lab.down()


def serve_on(node: str) -> None:
    health.bring_about(True, 120)
    test_partition.bring_service_to(node)


def set_delays(base: int, priority: int) -> None:
    for node, seconds in ((ACTIVE, 0), (STANDBY, base)):
        nodes.enter(ACTIVE, ["crm_resource", "-r", f"fence-{node[-1]}", "-p", "pcmk_delay_base", "-v", f"{seconds}s"])
    crash_pairs.priority_delay(f"{priority}s")


def delay(node: str) -> int:
    """Seconds that fencing this node waits while it runs the service."""
    paths = ("//nvpair[@name='priority-fencing-delay']", f"//*[@id='fence-{node[-1]}']//*[@name='pcmk_delay_base']")
    return sum(int(found.get("value").rstrip("s")) for found in map(cluster.query, paths) if found is not None)


def measure_power_off(node: str) -> None:
    peer = profile.other(node)
    serve_on(peer)
    agent.command(peer, "drain", node, check=True)
    fenced = cluster.fenced(node, peer)
    say(agent.command(peer, "test-fence", node, "--power-off", node, check=True).stdout.strip())
    wait_for(f"the cluster to fence {node}", lambda: cluster.fenced(node, peer) > fenced, 60, 0.5)


def derive_delays() -> None:
    """As an operator does: measures both power-offs, then runs the commands that doctor prints."""
    for node in profile.PAIR:
        measure_power_off(node)
    serve_on(ACTIVE)
    set_delays(0, 0)
    cluster.wait_settled()
    results = json.loads(agent.command(ACTIVE, "doctor", "-o", "json").stdout)["results"]
    (result,) = [each for each in results if each["check"] == "fencing-delays"]
    for command in result["commands"]:
        say(f"  {command}")
        nodes.enter(ACTIVE, ["sh", "-c", command])


def crash(drill: Drill, node: str = ACTIVE) -> dict[str, float]:
    """Seconds of each phase of one crash of a node while it runs the service."""
    survivor = profile.other(node)
    serve_on(node)
    waits = delay(node)
    drill.inject(f"{node} crashes")
    nodes.power(node, "crash")
    answered = drill.served_by(survivor, 90)
    lost, requested, confirmed = (
        cluster.log_events(survivor, pattern, drill.t0)[0][0]
        for pattern in (f"{node} state is now lost", "Requesting fencing", rf"Operation 'off'.* {node} .*OK")
    )
    marks = [drill.t0, lost, requested, requested + waits * 10**9, drill.power_confirmed(node)[0], confirmed]
    spans = [after - before for before, after in zip(marks, [*marks[1:], answered], strict=True)]
    return {phase: span / 1e9 for phase, span in zip(PHASES, [*spans, answered - drill.t0], strict=True)}


def crashes(build: pathlib.Path, count: int) -> None:
    runs: dict[str, list[dict[str, float]]] = {}
    with pair(build) as drill:
        runs["fixed delays"] = [crash(drill) for _ in range(count)]
        derive_delays()
        runs["derived delays"] = [crash(drill) for _ in range(count)]
        serve_on(ACTIVE)
        crash_pairs.swap_devices("fence_ipmilan")
        set_delays(0, 0)
        margin = math.ceil(SKEW_SECONDS + crash(drill)["power-off"])
        serve_on(ACTIVE)
        set_delays(margin, 2 * margin)
        runs["fence_ipmilan"] = [crash(drill) for _ in range(count)]
    os.environ["FOREWARN_LAB_QUORUM"] = "device"
    with pair(build) as drill:
        runs["quorum device"] = [crash(drill) for _ in range(count)]
    baseline = statistics.median(run["total"] for run in runs["fixed delays"])
    say(f"{'median seconds':16}" + "".join(f"{title:>13}" for title in (*PHASES, "ratio")))
    for name, found in runs.items():
        medians = [statistics.median(run[phase] for run in found) for phase in PHASES]
        say(f"{name:16}" + "".join(f"{value:13.2f}" for value in (*medians, medians[-1] / baseline)))


def set_up_delays() -> None:
    """Lets `forewarn setup` write the delays for power-off times that were not measured."""
    serve_on(ACTIVE)
    set_delays(0, 0)
    cluster.wait_settled()
    for node in profile.PAIR:
        done = stock.forewarn(node, "setup", "--apply")
        if done.returncode != 0:
            raise LabError(f"forewarn setup failed on {node}: {done.stdout}{done.stderr}")


def estimate(node: str) -> str:
    """What doctor expects of a crash of this node while it runs the service."""
    serve_on(node)
    results = json.loads(agent.command(node, "doctor", "-o", "json").stdout)["results"]
    found = [each["message"] for each in results if (each["check"], each["subject"]) == ("outage", node)]
    return " ".join(found) or "no estimate"


def defaults(build: pathlib.Path, count: int) -> None:
    os.environ["FOREWARN_LAB_TIMEOUTS"] = "default"
    lines: list[str] = [f"{'seconds':24}" + "".join(f"{title:>13}" for title in (*PHASES, "load"))]
    for name, quorum in (("two nodes", ""), ("quorum device", "device")):
        os.environ["FOREWARN_LAB_QUORUM"] = quorum
        with pair(build) as drill:
            set_up_delays()
            for node in profile.PAIR:
                expected: str = estimate(node)
                for _ in range(count):
                    values: list[float] = [*crash(drill, node).values(), os.getloadavg()[0]]
                    lines.append(f"{name + ', ' + node:24}" + "".join(f"{value:13.2f}" for value in values))
                lines.append(f"  doctor: {expected}")
    say("\n".join(lines))


def partitions(build: pathlib.Path, count: int, power_off_seconds: int) -> None:
    with pair(build) as drill:
        for node in profile.PAIR if power_off_seconds else ():
            (bmc.directory(node) / "power-off-seconds").write_text(f"{power_off_seconds}\n")
        derive_delays()
        for turn in range(count):
            serve_on(profile.PAIR[turn % 2])
            # The loser is off by then, so only a command that its peer's BMC has accepted can still take effect.
            test_partition.once(drill, power_off_seconds + 2)
    say(f"The node that ran the service survived {count} of {count} partitions.")


def main(words: list[str]) -> None:
    match words:
        case [build, "crash", *count]:
            crashes(pathlib.Path(build).absolute(), int(count[0]) if count else 3)
        case [build, "defaults", *count]:
            defaults(pathlib.Path(build).absolute(), int(count[0]) if count else 2)
        case [build, "partitions", *count]:
            partitions(pathlib.Path(build).absolute(), int(count[0]) if count else 20, 0)
        case [build, "slow-bmc", *count]:
            partitions(pathlib.Path(build).absolute(), int(count[0]) if count else 5, 5)
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    try:
        main(sys.argv[1:])
    except LabError as error:
        sys.exit(f"recovery: {error}")
