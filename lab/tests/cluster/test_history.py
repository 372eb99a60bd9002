"""Histories of faults on each shipped workload lose no promised write, and end at a true PROTECTED."""

import os

import pytest
from fwlab import applog, cluster, lab
from fwlab.drill import Record
from fwlab.history import plan
from fwlab.history.history import History
from fwlab.history.subjects import SUBJECTS
from fwlab.shell import say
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


@pytest.mark.history
@pytest.mark.parametrize("case", [f"{name}:{case}" for name in SUBJECTS for case in (*INCIDENTS[name], *SEEDS)])
def test_history(request, controller, case):
    assert not controller.is_borrowed, "a history needs a lab of its own; run: lab/lab down"
    controller.remove()
    workload, which = case.split(":")
    subject = SUBJECTS[workload]()
    steps = plan.INCIDENTS.get(which) or plan.draw(workload, int(which), subject.port is not None)
    record = Record(selection.name(request.node))
    with lab.temporary(controller.build, Topology(size=subject.size, settings="shipped")):
        try:
            History(record, subject, steps).run()
            assert applog.double_activity(record.began) is None, "the lab's own service was active twice"
        except Exception as error:
            results.fail(record, error)
            say(cluster.text())
            lab.save_logs(f"failed/{record.name}")
            raise
        finally:
            results.publish(request.node, record)
