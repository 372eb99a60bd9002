"""The table at the end and lab/report.json."""

import json
import textwrap

from . import profile, topology
from .shell import say


class Report:
    def __init__(self, mode, settings=None):
        shape = topology.current()
        self.settings = settings or profile.LAB_PROFILE | {"fence transport": shape.transport}
        self.mode, self.drills, self.fencing, self.numbers, self.problems = mode, [], {}, {}, []
        self.workloads, self.missed_targets = {}, []
        # From the first namespace to the last one gone.
        self.seconds = None

    def add(self, section: str, found: dict) -> None:
        """Takes in a measurement. Its missed targets do not fail the run."""
        self.missed_targets += [f"{section}: {miss}" for miss in found.pop("misses")]
        getattr(self, section).update(found)

    def held(self):
        return not self.problems and all(drill.failure is None for drill in self.drills)

    def document(self):
        return {
            "profile": self.settings,
            "drills": [
                {
                    "drill": drill.name,
                    "verdict": "fail" if drill.failure else "pass",
                    "times_ms": drill.times,
                    "gap_ms": drill.gap_ms,
                    "notes": drill.notes,
                    **({"failure": drill.failure} if drill.failure else {}),
                }
                for drill in self.drills
            ],
            "fencing": self.fencing,
            "numbers": self.numbers,
            "workloads": self.workloads,
            "missed_targets": self.missed_targets,
            "problems": self.problems,
            "seconds": self.seconds,
        }

    def write(self, path):
        path.write_text(json.dumps(self.document(), indent=2) + "\n")
        say(f"report: {path}")

    def show(self):
        say(
            "\nProfile of the lab (not the shipped defaults): "
            + ", ".join(f"{key} {value}" for key, value in self.settings.items())
        )
        say(f"\n{'drill':<24}| {'what happened, ms since the injected fault':<78}| {'gap ms':>6} | verdict")
        say("-" * 24 + "+" + "-" * 79 + "+" + "-" * 8 + "+--------")
        for drill in self.drills:
            parts = [f"{label} {value}" for label, value in drill.times.items()]
            words = "; ".join(
                filter(None, [", ".join(parts), *drill.notes, drill.failure and f"FAILED: {drill.failure}"])
            )
            lines = textwrap.wrap(words, 77) or [""]
            gap = "" if drill.gap_ms is None else str(drill.gap_ms)
            say(f"{drill.name:<24}| {lines[0]:<78}| {gap:>6} | {'fail' if drill.failure else 'pass'}")
            for line in lines[1:]:
                say(f"{'':<24}| {line:<78}| {'':>6} |")
        if self.fencing:
            say("\nFencing, side by side, ms (median, p95):")
            for label, row in self.fencing.items():
                if isinstance(row, dict) and "median" in row:
                    say(f"  {label:<34} {row['median']:8.1f} {row['p95']:8.1f}   n={row['n']}")
        for label, row in (self.numbers | self.workloads).items():
            say(f"  {label}: {row}")
        for miss in self.missed_targets:
            say(f"  target missed: {miss}")
        for problem in self.problems:
            say(f"  FAILED: {problem}")
        failed = sum(drill.failure is not None for drill in self.drills)
        say(f"\nWithout the build it took {self.seconds} s.")
        say(f"{len(self.drills) - failed} passed, {failed} failed")
