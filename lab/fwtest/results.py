"""Carries the drills' records from the fixtures, through pytest's reports, to lab/report.json."""

import json
import time
from collections.abc import Iterator
from typing import Any

import pytest
from fwlab import evidence, profile, workload_numbers
from fwlab.drill import Record
from fwlab.report import Report
from fwlab.shell import Violation, say

from .options import is_worker

# Present once a drill's body has ended: its error, or None. It is absent after an interruption.
OUTCOME: pytest.StashKey[BaseException | None] = pytest.StashKey()
REPORT: pytest.StashKey[Report] = pytest.StashKey()
FIELDS: tuple[str, ...] = ("name", "times", "notes", "gap_ms", "failure")


def fail(record: Record, error: BaseException, context: str = "") -> None:
    """The first failure is the verdict; later ones become notes."""
    text = context + evidence.words(error)
    say(f"  FAILED: {text}")
    if record.failure:
        record.notes.append(text)
    record.failure = record.failure or text
    record.violated = record.violated or isinstance(error, Violation)


def publish(item: pytest.Item, record: Record) -> None:
    item.user_properties.append(("drill", json.dumps({field: getattr(record, field) for field in FIELDS})))


def publish_numbers(item: pytest.Item, section: str, numbers: dict[str, Any]) -> None:
    item.user_properties.append((section, json.dumps({"misses": []} | numbers)))


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_makereport(item: pytest.Item, call: pytest.CallInfo[None]) -> None:
    if call.when == "call":
        item.stash[OUTCOME] = call.excinfo.value if call.excinfo else None


def pytest_configure(config: pytest.Config) -> None:
    if not is_worker(config) and not config.getoption("collectonly"):
        config.stash[REPORT] = Report(config.getoption("numbers"))
        config.pluginmanager.register(Writer(config.stash[REPORT]))


class Writer:
    def __init__(self, report: Report) -> None:
        self.report = report
        self.began = time.monotonic()
        # Failures that no drill's record explains, by test.
        self.unexplained: dict[str, str] = {}

    def pytest_sessionstart(self) -> None:
        """An earlier report must not pass for this run's."""
        profile.REPORT.unlink(missing_ok=True)

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if report.failed:
            self.unexplained.setdefault(report.nodeid, report.longreprtext.rpartition("\nE ")[2].strip())
        if report.when != "teardown":
            return
        for section, text in report.user_properties:
            values = json.loads(str(text))
            if section != "drill":
                self.report.add(section, values)
                continue
            record = Record(values["name"])
            vars(record).update(values)
            self.report.drills.append(record)
            if record.failure:
                self.unexplained.pop(report.nodeid, None)

    @pytest.hookimpl(hookwrapper=True)
    def pytest_terminal_summary(self, exitstatus: int) -> Iterator[None]:
        yield
        if exitstatus == pytest.ExitCode.USAGE_ERROR:
            return
        report = self.report
        report.problems += [f"{test}: {reason}" for test, reason in self.unexplained.items()]
        if exitstatus == pytest.ExitCode.INTERRUPTED:
            report.problems.append("the run was interrupted")
        gaps = {drill.name: drill.gap_ms for drill in report.drills if drill.failure is None}
        if {"pg-heat", "pg-crash"} <= gaps.keys():
            report.add("workloads", workload_numbers.switchover(gaps["pg-heat"], gaps["pg-crash"]))
        report.seconds = round(time.monotonic() - self.began)
        report.show()
        report.write(profile.REPORT)
