"""Translates the command lines of lab/lab and lab/metal into pytest runs."""

import argparse
import os
import sys
from pathlib import Path

from fwlab import lab, preflight, profile
from fwlab.shell import LabError, say

try:
    import pytest
except ImportError:
    raise LabError("pytest is not installed; run: make packages") from None


class Listing:
    def pytest_collection_finish(self, session: pytest.Session) -> None:
        # Imported late, because pytest must be the first to import its plugins.
        from .selection import name

        # This hook also runs while the error about a wrong name is being raised.
        if sys.exception() is None:
            say("\n".join(map(name, session.items)))

    def pytest_collectreport(self, report: pytest.CollectReport) -> None:
        if report.failed:
            print(report.longreprtext, file=sys.stderr)


def run(folder: str, names: list[str], words: list[str], only_list: bool) -> int:
    os.environ["PYTHONDONTWRITEBYTECODE"] = "1"
    words = [str(profile.LAB / "tests" / folder), *(f"--drill={name}" for name in names), *words]
    if only_list:
        code = pytest.main([*words, "--collect-only", "-p", "no:terminal"], [Listing()])
    else:
        code = pytest.main([*words, "--verbose", "--tb=short", f"--junitxml={profile.REPORT.with_suffix('.xml')}"])
    return 130 if code == pytest.ExitCode.INTERRUPTED else min(code, 1)


def cluster(arguments: argparse.Namespace) -> int:
    if not arguments.list:
        if problem := preflight.problem():
            raise LabError(problem)
        if arguments.verb == "all" and not arguments.labs and lab.STATE.exists():
            raise LabError("the lab is up already; run: lab/lab down")
    words = [f"--build={arguments.build}", f"--numbers={arguments.numbers}", f"--share={arguments.share}"]
    words += [f"--{flag}" for flag in ("long", "keep", "resume") if getattr(arguments, flag)]
    if arguments.shuffle is not None:
        words.append(f"--shuffle={arguments.shuffle}")
    if arguments.verb == "all":
        marks: str = "not (slow or history)" if arguments.short else "slow or not (variant or chaos or history)"
        words += ["-m", "core and not variant" if arguments.core else marks]
    if arguments.labs:
        if arguments.labs < 0 or arguments.keep or arguments.numbers != "none":
            raise LabError("--labs takes a positive number, and cannot be combined with --keep or --numbers")
        words += [f"--numprocesses={arguments.labs}", "--dist=loadgroup", "--max-worker-restart=0"]
    else:
        words.append("--capture=no")
    return run("cluster", getattr(arguments, "names", []), words, arguments.list)


def metal(packages: Path, names: list[str], only_list: bool = False) -> int:
    words = [f"--packages={packages}", "--capture=no", "-p", "no:logging"]
    return run("metal", names, words if names else [*words, "-m", "not on_request"], only_list)
