"""Runs a drill once more if it failed while a simulated BMC was dead, but never after a safety violation.

ipmi_sim sometimes stops answering every client while its process lives. That says nothing about Forewarn.
"""

import pytest
from _pytest.runner import runtestprotocol
from fwlab.drill import Record

from .results import OUTCOME

REASON: pytest.StashKey[str] = pytest.StashKey()


def consider(item: pytest.Item, record: Record, dead_simulators: list[str]) -> None:
    if record.failure and dead_simulators and not record.violated and not item.get_closest_marker("never_retried"):
        item.stash[REASON] = f"second run: the simulator of {', '.join(dead_simulators)} was dead ({record.failure})"


def pytest_runtest_protocol(item: pytest.Item, nextitem: pytest.Item | None) -> bool:
    item.ihook.pytest_runtest_logstart(nodeid=item.nodeid, location=item.location)
    reports = runtestprotocol(item, log=False, nextitem=nextitem)
    if REASON in item.stash:
        del item.stash[OUTCOME]
        item.user_properties.clear()
        reports = runtestprotocol(item, log=False, nextitem=nextitem)
    for report in reports:
        item.ihook.pytest_runtest_logreport(report=report)
    item.ihook.pytest_runtest_logfinish(nodeid=item.nodeid, location=item.location)
    return True
