"""What each workload keeps in a move, a crash, a split and a power cut of every node."""

import pytest
from fwlab.controller import Controller
from fwlab.history.history import History
from fwlab.history.plan import Kind, Plan, Step
from fwlab.history.subjects import SUBJECTS
from fwlab.shell import Violation

from .test_history import own_lab

EVENTS: dict[str, Step] = {
    "move": Step(Kind.DRAIN),
    "crash": Step(Kind.CRASH),
    "split": Step(Kind.SPLIT, seconds=0),
    "power cut": Step(Kind.POWER_CUT, on_primary=False),
}
# Seconds of acknowledged writes that an event may cost. Every other cell is "nothing".
ASYNCHRONOUS: dict[str, float] = {"crash": 2, "split": 75}
MAY_LOSE: dict[str, dict[str, float]] = {"paf": ASYNCHRONOUS, "mariadb": ASYNCHRONOUS, "redis": ASYNCHRONOUS}


@pytest.mark.slow
@pytest.mark.seconds(600)
@pytest.mark.parametrize("workload", SUBJECTS)
def test_data_kept(request: pytest.FixtureRequest, controller: Controller, workload: str) -> None:
    """Each event strikes under writes, and the operator then follows status to PROTECTED. The primary loses the split.
    Redis also keeps every write that WAIT confirmed. A lab node's power cut keeps its page cache."""
    subject = SUBJECTS[workload]()
    with own_lab(request, controller, subject) as record:
        history = History(record, subject, Plan(1000, tuple(EVENTS.values())))
        with history.running():
            gone: set[int] = set()
            for event, step in EVENTS.items():
                before = history.stage.find_primary()
                history.take(step)
                history.check()
                if event in ("move", "crash") and history.stage.find_primary() == before:
                    raise Violation(f"no other node serves after the {event}")
                history.take(Step(Kind.REPAIR))
                history.check()
                writes = list(subject.client.acknowledged)
                stored = subject.stored(history.stage.find_primary()) | gone
                lost = [write for write in writes if write.number not in stored]
                seconds = (lost[-1].at - lost[0].at) / 1e9 if lost else 0
                verdict = f"the {event} lost {len(lost)} of {len(writes)} writes, from a span of {seconds:.1f} s"
                record.note(verdict)
                if lost and seconds >= MAY_LOSE.get(workload, {}).get(event, 0):
                    raise Violation(verdict)
                gone |= {write.number for write in lost}
