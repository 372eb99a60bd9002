"""The properties of a history: one writer, every promised write, and equal copies where they count as in sync."""

import contextlib
import time

from .. import agent, topology
from .. import node as nodes
from ..shell import LabError, Violation, boottime, wait_for
from .copies import Rebuildable
from .subjects import Subject

# The ordinary lag of a connected replica on a busy test machine.
LAG_NANOSECONDS: int = 2_000_000_000
# A lag measurement is at most this old.
MEASUREMENT_SECONDS: float = 20


def running_nodes() -> list[str]:
    return [node for node in topology.nodes() if nodes.running(node)]


def is_protected() -> bool:
    """A running node's status says so."""
    return any(agent.status_text(node).startswith("PROTECTED") for node in running_nodes())


class Checker:
    def __init__(self, subject: Subject) -> None:
        self.subject = subject
        self.excused: set[int] = set()
        # The checksum of the ballast, once there is one.
        self.ballast: str | None = None

    def excuse_lag(self, since: int) -> None:
        """The primary has crashed, and nothing could know that replication had stopped at `since`."""
        recent = [write for write in list(self.subject.client.acknowledged) if write.at > since - LAG_NANOSECONDS]
        self.excused |= {write.number for write in recent if not self.subject.outlives_primary(write)}

    def excuse_all(self, since: int, until: int) -> None:
        """The operator has promoted a copy that stopped following at `since`."""
        writes = list(self.subject.client.acknowledged)
        self.excused |= {write.number for write in writes if since - LAG_NANOSECONDS < write.at < until}

    def is_served(self, seconds: float) -> bool:
        began, writes = boottime(), self.subject.client.acknowledged
        with contextlib.suppress(LabError):
            return bool(wait_for("a write", lambda: writes[-1].at > began, seconds))
        return False

    def check(self) -> None:
        self.check_one_writer()
        if running_nodes() and self.is_served(3) and (holder := self.subject.holder()):
            self.check_promised(holder)
            self.check_ballast(holder)
            for node in set(running_nodes()) - {holder}:
                self.check_copy(node, holder)

    def check_one_writer(self) -> None:
        """Twice, because the agents of Redis and MariaDB make a server read-only just after its start."""
        for _ in range(2):
            writers = [node for node in running_nodes() if self.is_writable(node)]
            if len(writers) <= self.subject.most_writers:
                return
            time.sleep(3)
        raise Violation(f"{' and '.join(writers)} accept writes")

    def is_writable(self, node: str) -> bool:
        try:
            return self.subject.is_writable(node)
        except LabError:
            return False

    def check_promised(self, holder: str) -> None:
        promised = {write.number for write in list(self.subject.client.acknowledged)} - self.excused
        if lost := promised - self.subject.stored(holder):
            raise Violation(f"{holder} serves without {len(lost)} promised writes, {min(lost)} to {max(lost)}")

    def check_ballast(self, node: str) -> None:
        copies = self.subject.copies
        if self.ballast and isinstance(copies, Rebuildable) and (found := copies.ballast(node)) != self.ballast:
            raise Violation(f"the ballast on {node} is {found}, not {self.ballast}")

    def check_copy(self, node: str, holder: str) -> None:
        last = self.subject.client.acknowledged[-1].number
        deadline = time.monotonic() + MEASUREMENT_SECONDS
        while self.subject.counts_as_in_sync(node):
            different = {number for number in self.subject.stored(node) ^ self.subject.stored(holder) if number <= last}
            if not different:
                return
            if time.monotonic() > deadline:
                raise Violation(f"{node} counts as in sync, but differs from {holder} in {len(different)} rows")
            time.sleep(1)
