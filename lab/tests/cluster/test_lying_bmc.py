"""The BMC hangs, and then answers nonsense for one cycle."""

import time

import pytest
from fwlab import agent, bmc, cluster, profile, topology


@pytest.mark.seconds(30)
@pytest.mark.slow
def test_lying_bmc(drill):
    """Unknown or suspect, and no move."""
    source = drill.active()
    hang(drill, source)
    for raw in (0, 255):
        lie(drill, source, raw)
    drill.close_gap(drill.began)


def hang(drill, source):
    """No answer at all: the node's health is unknown once its last reading is too old."""
    drill.inject(f"the BMC of {source} hangs")
    bmc.hang(source)
    drill.health(source, "unknown", profile.READING_TIME_TO_LIVE_SECONDS + 8)
    drill.mark("hang: unknown")
    drill.holds_still(4)
    unmoved(drill, source)
    bmc.resume(source)
    drill.health(source, "green", 30)
    drill.mark("answers again: green")
    drill.no_move()


def lie(drill, source, raw):
    """Every sensor says the same byte for one poll of the agent.

    It logs that in its SEL too, an uncorrectable memory error among it: no second witness, for it was logged meanwhile.
    """
    drill.inject(f"every sensor of {source} says {raw} for one cycle")
    bmc.set_every_sensor(source, raw)
    seen, suspected = set(), False
    deadline = time.monotonic() + profile.POLL_SECONDS + 0.3
    while time.monotonic() < deadline:
        told = agent.status(source)
        seen.add(told.health)
        suspected = suspected or any(finding.get("confidence") == "suspected" for finding in told.findings)
        time.sleep(0.1)
    bmc.nominal(source)
    deadline = time.monotonic() + 4
    while time.monotonic() < deadline:
        told = agent.status(source)
        seen.add(told.health)
        suspected = suspected or any(finding.get("confidence") == "suspected" for finding in told.findings)
        unmoved(drill, source)
        time.sleep(0.1)
    drill.check("red" not in seen, f"{source} called itself red because its BMC said {raw} everywhere for one cycle")
    drill.check(
        suspected or "unknown" in seen, f"{source} neither suspected anything nor was unknown: {', '.join(seen)}"
    )
    drill.holds_still(3)
    drill.health(source, "green", 30)
    # What was logged stays in doubt until a person has looked.
    agent.command(source, "clear", source, check=True)
    doubts = [found["id"] for found in agent.status(source).findings if found.get("confidence") == "suspected"]
    drill.check(not doubts, f"{source} still suspects {', '.join(doubts)} after forewarn clear")
    drill.note(f"all {raw}: {', '.join(sorted(filter(None, seen)))}")


def unmoved(drill, source):
    drill.no_move()
    value = cluster.attribute(source, topology.level())
    drill.check(
        value in ("0", "-500"), f"{topology.level()} of {source} became {value} although its BMC told nothing true"
    )
