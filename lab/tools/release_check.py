#!/usr/bin/python3 -B
"""Runs every suite that has not yet passed for this version, and continues after a failure."""

import argparse
import contextlib
import fcntl
import os
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

from release_parts import PARTS, ROOT, Part

# Later parts overwrite these.
EVIDENCE: tuple[str, ...] = ("report.json", "chaos.json", "run-metal", "run*/failed", "run*/last")
CLEANUP_SECONDS: int = 60
# With one of these in the environment, a part could pass after a fraction of its work.
SHORTENING: tuple[str, ...] = ("FILTER", "FOREWARN_SCENARIO", "MINUTES", "PYTEST_ADDOPTS", "SEEDS", "TARGETS")


def stop(process: subprocess.Popen[bytes]) -> None:
    """Interrupts its process group, and gives it time to remove its lab."""
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGINT)
        for _ in range(CLEANUP_SECONDS):
            time.sleep(1)
            process.poll()
            os.killpg(process.pid, 0)
        os.killpg(process.pid, signal.SIGKILL)


def execute(command: str, log: Path, limit_seconds: int) -> bool:
    # A skipped suite must not count as passed.
    environment = {name: value for name, value in os.environ.items() if name not in SHORTENING}
    environment |= {"FOREWARN_ALLOW_SKIP": "0", "MAKEFLAGS": "", "PYTHONUNBUFFERED": "1"}
    with log.open("a") as output:
        print(f"$ {command}", file=output, flush=True)
        process = subprocess.Popen(
            ["bash", "-c", command],
            cwd=ROOT,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
            start_new_session=True,
        )
        try:
            return process.wait(limit_seconds) == 0
        except subprocess.TimeoutExpired:
            print(f"release-check: stopped after {limit_seconds} s", file=output, flush=True)
            return False
        finally:
            if process.poll() is None:
                stop(process)


def save_evidence(folder: Path, since: float) -> None:
    found = [path for pattern in EVIDENCE for path in ROOT.glob(f"lab/{pattern}") if path.stat().st_mtime >= since]
    for path in found:
        subprocess.run(["cp", "-a", "--parents", path.relative_to(ROOT), folder], cwd=ROOT, check=False)


class Results:
    """A file in the repository, so that a check can continue in another clone. It holds one version's results."""

    def __init__(self, path: Path, version: str) -> None:
        self.path: Path = path
        self.heading: str = f"# make release-check, version {version}"
        lines = path.read_text().splitlines() if path.exists() else []
        self.by_part: dict[str, str] = dict(line.split(" ", 1) for line in lines[1:] if lines[0] == self.heading)

    def of(self, part: Part) -> str:
        return self.by_part.get(part.name, "not run")

    def has_passed(self, part: Part) -> bool:
        return self.of(part).startswith("passed")

    def record(self, part: Part, result: str) -> None:
        self.by_part[part.name] = result
        lines = [self.heading, *(f"{name} {text}" for name, text in sorted(self.by_part.items()))]
        self.path.write_text("\n".join(lines) + "\n")


def commit(results: Path) -> str:
    name = subprocess.check_output(["git", "rev-parse", "--short", "HEAD"], cwd=ROOT, text=True).strip()
    is_changed = subprocess.call(["git", "diff", "--quiet", "HEAD", "--", ".", f":!*{results.name}"], cwd=ROOT)
    return f"{name}-dirty" if is_changed else name


class Runner:
    """Keeps a folder for each part, with its log."""

    def __init__(self, folder: Path, results: Results) -> None:
        self.folder: Path = folder
        self.results: Results = results
        self.prepared: set[str] = {""}

    def run(self, part: Part) -> None:
        folder = self.folder / part.name
        log, began, tested = folder / "log", time.time(), commit(self.results.path)
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir()
        self.results.record(part, "unfinished")
        print(f"== {part.name}: {os.path.relpath(log)}", flush=True)
        if part.preparation not in self.prepared and execute(part.preparation, log, part.limit_seconds):
            self.prepared.add(part.preparation)
        passed = part.preparation in self.prepared and execute(part.command, log, part.limit_seconds)
        self.results.record(part, f"{'passed' if passed else 'FAILED'} at {tested} in {time.time() - began:.0f} s")
        if not passed:
            save_evidence(folder, began)
            print(*log.read_text(errors="replace").splitlines()[-10:], sep="\n")
        print(f"== {part.name}: {self.results.of(part)}", flush=True)

    def run_all(self, parts: list[Part]) -> int:
        self.folder.mkdir(parents=True, exist_ok=True)
        with (self.folder / "lock").open("w") as lock:
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                sys.exit("release-check already runs in this checkout")
            # After an interruption, the chosen parts that were not reached are still due.
            for part in filter(self.results.has_passed, parts):
                self.results.record(part, "not run")
            try:
                for part in parts:
                    self.run(part)
            except KeyboardInterrupt:
                return 130
        return 0 if all(map(self.results.has_passed, parts)) else 1


def main(parts: list[Part], folder: Path, results: Results) -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="*", metavar="PART", help="run only these parts, even if they have passed")
    parser.add_argument("--list", action="store_true", help="print each part's result and command, and run nothing")
    arguments = parser.parse_args()
    known = [part.name for part in parts]
    if unknown := set(arguments.names).difference(known):
        parser.error(f"no part {', '.join(sorted(unknown))}; there are {', '.join(known)}")
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.default_int_handler)
    if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:
        signal.signal(signal.SIGHUP, signal.default_int_handler)
    runner = Runner(folder, results)
    due = arguments.names or [part.name for part in parts if not results.has_passed(part)]
    code = 0 if arguments.list else runner.run_all([part for part in parts if part.name in due])
    for part in parts:
        print(f"{part.name:18}{results.of(part):37} {part.command}")
    print(f"{sum(map(results.has_passed, parts))} of {len(parts)} parts have passed.")
    return code


if __name__ == "__main__":
    version = (ROOT / "debian/changelog").read_text().split()[1].strip("()")
    sys.exit(main(PARTS, ROOT / ".release-check", Results(ROOT / "lab/release-results.txt", version)))
