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
    environment = os.environ | {"FOREWARN_ALLOW_SKIP": "0", "MAKEFLAGS": "", "PYTHONUNBUFFERED": "1"}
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


class Runner:
    """Keeps a folder for each part, with its result and its log."""

    def __init__(self, folder: Path) -> None:
        self.folder: Path = folder
        self.prepared: set[str] = {""}

    def result(self, part: Part) -> str:
        stamp = self.folder / part.name / "result"
        return stamp.read_text().strip() if stamp.exists() else "not run"

    def has_passed(self, part: Part) -> bool:
        return self.result(part).startswith("passed")

    def run(self, part: Part) -> None:
        folder = self.folder / part.name
        stamp, log, began = folder / "result", folder / "log", time.time()
        commit = subprocess.check_output(["git", "describe", "--always", "--dirty"], cwd=ROOT, text=True).strip()
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir()
        stamp.write_text("unfinished\n")
        print(f"== {part.name}: {os.path.relpath(log)}", flush=True)
        if part.preparation not in self.prepared and execute(part.preparation, log, part.limit_seconds):
            self.prepared.add(part.preparation)
        passed = part.preparation in self.prepared and execute(part.command, log, part.limit_seconds)
        stamp.write_text(f"{'passed' if passed else 'FAILED'} at {commit} in {time.time() - began:.0f} s\n")
        if not passed:
            save_evidence(folder, began)
            print(*log.read_text(errors="replace").splitlines()[-10:], sep="\n")
        print(f"== {part.name}: {self.result(part)}", flush=True)

    def run_all(self, parts: list[Part]) -> int:
        self.folder.mkdir(parents=True, exist_ok=True)
        with (self.folder / "lock").open("w") as lock:
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                sys.exit("release-check already runs in this checkout")
            # After an interruption, the chosen parts that were not reached are still due.
            for part in filter(self.has_passed, parts):
                (self.folder / part.name / "result").unlink()
            try:
                for part in parts:
                    self.run(part)
            except KeyboardInterrupt:
                return 130
        return 0 if all(map(self.has_passed, parts)) else 1


def main(parts: list[Part], folder: Path) -> int:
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
    runner = Runner(folder)
    due = arguments.names or [part.name for part in parts if not runner.has_passed(part)]
    code = 0 if arguments.list else runner.run_all([part for part in parts if part.name in due])
    for part in parts:
        print(f"{part.name:18}{runner.result(part):37} {part.command}")
    print(f"{sum(map(runner.has_passed, parts))} of {len(parts)} parts have passed.")
    return code


if __name__ == "__main__":
    version = (ROOT / "debian/changelog").read_text().split()[1].strip("()")
    sys.exit(main(PARTS, ROOT / ".release-check" / version))
