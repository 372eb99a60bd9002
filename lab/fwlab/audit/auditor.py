"""When claims are judged, and for how long one may be out of date."""

import contextlib
import dataclasses
import threading
import time
import traceback
from collections.abc import Iterator

from ..shell import LabError, Violation, boottime, say
from . import claims, judge, truth
from .judge import Contradiction, Judge
from .subjects import Guest, Replicated, commits

# Forewarn's own bound for a stale PROTECTED (docs/development/scenarios.md). New lag shows after 15 s.
GRACE_SECONDS: float = 30
SLOW_GRACE_SECONDS: float = 120
# On an overloaded machine, one look can take the whole grace time.
FEWEST_LOOKS: int = 4
# After SAFE, a replica may still be applying what it has received.
APPLY_SECONDS: float = 10
# Between two looks beside a drill, and between two comparisons of copies that nothing has called into doubt.
PAUSE_SECONDS: float = 5
COMPARISON_SECONDS: float = 10


@dataclasses.dataclass
class Suspicion:
    """A claim that has yet to agree with the truth."""

    since: int = dataclasses.field(default_factory=boottime)
    # For each contradiction: when it was first seen, and in how many looks in a row.
    seen: dict[Contradiction, tuple[float, int]] = dataclasses.field(default_factory=dict)


class Auditor:
    """Records violations instead of raising them where it hears a claim: `wait_for` would swallow the error."""

    def __init__(self) -> None:
        self.violations: list[str] = []
        self.grace: float = GRACE_SECONDS
        self._subjects: list[Replicated | Guest] = []
        self._heard: set[claims.Standing] = set()
        self._open: dict[claims.Standing, Suspicion] = {}
        self._refuted: set[claims.Standing] = set()
        self._mails: set[str] = set()
        self._reported: dict[tuple[str, str], tuple[float, int]] = {}
        self._looking = threading.Lock()

    def add(self, subject: Replicated | Guest) -> None:
        if isinstance(subject, Replicated):
            holders = truth.holders(subject.address)
            if not holders:
                raise LabError(f"no node has the address of {subject.name}, so its data cannot be audited")
            subject.original = subject.read(holders[0]).checksums
        self._subjects.append(subject)

    def remove(self, subject: Replicated | Guest) -> None:
        self._subjects.remove(subject)

    def hear(self, node: str, words: tuple[str, ...], output: str, began: int) -> None:
        """`forewarn WORDS` has ended. Only a final claim delays the caller."""
        for claim in claims.in_output(node, words, output, began):
            if isinstance(claim, claims.Standing):
                self._heard.add(claim)
            else:
                self._judge_final(claim)

    def hear_mails(self, bodies: list[str]) -> None:
        """The whole inbox. A problem and its end that are read together have no known order with the truth."""
        now = time.time(), boottime()
        for body in [body for body in bodies if body not in self._mails]:
            self._mails.add(body)
            for is_resolved, node, topic in claims.in_mail(body, judge.TOPICS):
                key = node, "node" if topic in judge.NODE_TOPICS else topic
                if not is_resolved:
                    self._reported.setdefault(key, now)
                elif (reported := self._reported.pop(key, now)) != now:
                    self._judge_final(claims.Resolved(node, topic, reported))

    def check(self) -> None:
        """Judges what Forewarn would say now, and raises Violation for every false claim so far.

        It asks Forewarn only if something is wrong, and waits only while a claim and the truth disagree.
        """
        with self._looking:
            self._heard.update(map(claims.Protected, truth.powered()), self._lag_claims())
            self._look(is_urgent=True)
            pause = 0.2
            while self._open and not self.violations:
                time.sleep(pause)
                pause = min(2 * pause, 2)
                self._look(is_urgent=True)
        self.raise_violations()

    def raise_violations(self) -> None:
        if self.violations:
            raise Violation(f"the auditor found a false claim: {'; and '.join(self.violations)}")

    def forgive(self) -> list[str]:
        """Returns and forgets the violations, for a drill that provokes them."""
        with self._looking:
            found, self.violations = self.violations, []
            self._refuted.clear()
            self._open.clear()
        return found

    @contextlib.contextmanager
    def in_background(self) -> Iterator[None]:
        done = threading.Event()
        thread = threading.Thread(target=self._watch, args=(done,), name="auditor", daemon=True)
        thread.start()
        try:
            yield
        finally:
            done.set()
            thread.join()

    def _watch(self, done: threading.Event) -> None:
        compared = time.monotonic()
        while not done.wait(PAUSE_SECONDS):
            with self._looking:
                try:
                    if time.monotonic() - compared >= COMPARISON_SECONDS:
                        compared = time.monotonic()
                        # Not during a move, whose gap a drill may be measuring.
                        self._heard.update(self._lag_claims(only_served=True))
                    self._look(is_urgent=False)
                except Exception:
                    self._record(f"none, but the auditor itself failed: {traceback.format_exc()}")
                    return

    def _lag_claims(self, only_served: bool = False) -> list[claims.Current]:
        """Those that Forewarn could be making."""
        return [
            claims.Current(subject.name, node, primary)
            for subject in list(self._subjects)
            if isinstance(subject, Replicated) and (not only_served or commits(subject.client))
            for primary in truth.holders(subject.address)
            for node in truth.powered()
            if node != primary
        ]

    def _look(self, is_urgent: bool) -> None:
        while self._heard:
            if (claim := self._heard.pop()) not in self._refuted:
                self._open.setdefault(claim, Suspicion())
        if not self._open:
            return
        look = Judge(list(self._subjects))
        for claim, suspicion in list(self._open.items()):
            try:
                found = look.against(claim, suspicion.since)
            except (LabError, OSError):
                # A node died under the question.
                found = []
            # A fault that a drill has just injected is no reason to load the nodes with questions.
            is_asked = is_urgent or bool(suspicion.seen)
            if not found or is_asked and not claim.is_made():
                del self._open[claim]
            elif lasting := self._lasting(suspicion, found):
                del self._open[claim]
                self._refuted.add(claim)
                seconds = (boottime() - suspicion.since) / 1e9
                self._record(f"{claim}, but for {seconds:.0f} s {', and '.join(lasting)}")

    def _lasting(self, suspicion: Suspicion, found: list[Contradiction]) -> list[str]:
        now = time.monotonic()
        earlier = {each: suspicion.seen.get(each, (now, 0)) for each in found}
        suspicion.seen = {each: (first, looks + 1) for each, (first, looks) in earlier.items()}
        return [
            each.text
            for each, (first, looks) in suspicion.seen.items()
            if looks >= FEWEST_LOOKS and now - first >= (SLOW_GRACE_SECONDS if each.is_slow_to_end else self.grace)
        ]

    def _judge_final(self, claim: claims.Final) -> None:
        deadline = time.monotonic() + APPLY_SECONDS
        with contextlib.suppress(LabError, OSError):
            while found := Judge(list(self._subjects)).against_final(claim):
                if time.monotonic() > deadline or not all(each.is_slow_to_end for each in found):
                    self._record(f"{claim}, but {', and '.join(each.text for each in found)}")
                    return
                time.sleep(0.5)

    def _record(self, sentence: str) -> None:
        say(f"  AUDIT  {sentence}")
        self.violations.append(sentence)
