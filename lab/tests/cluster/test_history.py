"""Histories of faults on each shipped workload lose no promised write, and end at a true PROTECTED."""

import contextlib
import os
from collections.abc import Iterator

import pytest
from fwlab import applog, lab
from fwlab.controller import Controller
from fwlab.drill import Record
from fwlab.history import plan
from fwlab.history.copies import Rebuildable
from fwlab.history.history import History
from fwlab.history.subjects import SUBJECTS, Subject
from fwlab.topology import Topology
from fwtest import results, selection

SEEDS = range(1, int(os.environ.get("FOREWARN_HISTORY_SEEDS") or 5) + 1)
INCIDENTS = {
    "pgsql": ["unattended", "restart", "drained", "cut-off"],
    "paf": ["unattended", "restart", "drained", "cut-off", "diverged", "hasty"],
    "mariadb": ["unattended", "restart", "drained", "stale-first", "cut-off", "diverged", "hasty"],
    "galera": ["unattended", "restart", "drained"],
    "redis": ["unattended", "drained", "cut-off", "diverged"],
    "guest": ["unattended", "pivot"],
}
# Histories with a second fault, for the workloads to which their kind applies.
REPLICATED = ["stall-8", "stall-60", "split-80", "split-160", "refused", "replaced-crash", "prerequisite"]
REPLICATED += ["cib-restored", "cib-restored-replica", "cib-lost"]
REBUILT = [*REPLICATED, "rebuild-crash", "rebuild-killed", "full-disk", "replaced"]
REWOUND = [*REBUILT, "rewind-crash", "rewind-killed", "base-backup"]
SECOND_FAULTS = {"pgsql": REWOUND, "paf": REWOUND, "mariadb": [*REBUILT, "full-disk-diverged"], "redis": REPLICATED}
CASES = [
    f"{name}:{case}"
    for name in SUBJECTS
    for case in (*INCIDENTS[name], *SECOND_FAULTS.get(name, ()), *SEEDS, *(f"during-{seed}" for seed in SEEDS))
]


@contextlib.contextmanager
def own_lab(request: pytest.FixtureRequest, controller: Controller, subject: Subject) -> Iterator[Record]:
    """A new lab at the shipped settings."""
    assert not controller.is_borrowed, "a history needs a lab of its own; run: lab/lab down"
    controller.remove()
    record = Record(selection.name(request.node))
    with lab.temporary(controller.build, Topology(size=subject.size, settings="shipped")):
        try:
            yield record
            assert applog.double_activity(record.began) is None, "the lab's own service was active twice"
        except Exception as error:
            results.fail(record, error)
            lab.save_logs(f"failed/{record.name}")
            raise
        finally:
            results.publish(request.node, record)


@pytest.mark.history
@pytest.mark.parametrize("case", CASES)
def test_history(request: pytest.FixtureRequest, controller: Controller, case: str) -> None:
    workload, which = case.split(":")
    subject = SUBJECTS[workload]()
    if which.startswith("during-"):
        steps = plan.draw_during(workload, int(which.removeprefix("during-")), isinstance(subject.copies, Rebuildable))
    else:
        steps = plan.INCIDENTS.get(which) or plan.draw(workload, int(which), subject.port is not None)
    with own_lab(request, controller, subject) as record:
        History(record, subject, steps).run()
