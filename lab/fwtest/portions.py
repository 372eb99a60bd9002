"""Runs a part of the selected drills: one share of them, or those that have not passed yet."""

import json
import re
from pathlib import Path

import pytest
from fwlab import profile
from fwlab.shell import say

from .options import is_worker
from .selection import name, seconds


def share(config: pytest.Config) -> tuple[int, int]:
    text: str = config.getoption("share")
    found = re.fullmatch(r"(\d+)/(\d+)", text)
    if not found or not 1 <= int(found[1]) <= int(found[2]):
        raise pytest.UsageError(f"--share is {text}; write 2/5 for the second of five shares")
    return int(found[1]), int(found[2])


class Progress:
    """The drills that have passed for this version since the last complete run."""

    def __init__(self, config: pytest.Config) -> None:
        version = (profile.LAB.parent / "debian/changelog").read_text().split()[1].strip("()")
        name: str = "-".join([version, *config.getoption("drill")])[:200]
        self.path: Path = profile.LAB / "run-passed/{}-{}-of-{}".format(name, *share(config))

    def passed(self) -> list[str]:
        return self.path.read_text().split() if self.path.exists() else []

    def pytest_sessionstart(self) -> None:
        if passed := self.passed():
            say(f"Skipping {len(passed)} drills that have passed. To run them again, delete {self.path}.")

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if report.when != "teardown" or report.failed:
            return
        records = [json.loads(str(text)) for section, text in report.user_properties if section == "drill"]
        if records and not records[-1]["failure"]:
            self.path.parent.mkdir(exist_ok=True)
            with self.path.open("a") as file:
                print(records[-1]["name"], file=file)

    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        if session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED and self.passed():
            session.exitstatus = pytest.ExitCode.OK
        if session.exitstatus == pytest.ExitCode.OK:
            self.path.unlink(missing_ok=True)


def pytest_configure(config: pytest.Config) -> None:
    share(config)
    if config.getoption("resume") and not is_worker(config) and not config.getoption("collectonly"):
        config.pluginmanager.register(Progress(config))


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """The drills are dealt out by length, so the shares take about the same time."""
    number, count = share(config)
    dealt = set(sorted(items, key=lambda item: (seconds(item), name(item)))[number - 1 :: count])
    passed = Progress(config).passed() if config.getoption("resume") else []
    items[:] = [item for item in items if item in dealt and name(item) not in passed]
