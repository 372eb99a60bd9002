"""What each claim promises, and where the truth differs. The judge knows nothing of grace times."""

import base64
import contextlib
import dataclasses
import itertools
import re
import struct
from collections.abc import Iterator

from .. import applog, profile, topology
from ..shell import LabError
from . import claims, truth
from .subjects import Copy, Guest, Replicated, commits

NODE_TOPICS: tuple[str, ...] = ("the node is back", "the node was fenced", "the node is in maintenance")
SERVICES: str = "services are down"
TOPICS: list[str] = [*truth.FAULTS, *NODE_TOPICS, SERVICES]


@dataclasses.dataclass(frozen=True)
class Contradiction:
    """Equal to a later one of the same kind, although its numbers have changed."""

    kind: str
    text: str = dataclasses.field(compare=False)
    # An emulated guest boots slowly, and a replica applies its backlog.
    is_slow_to_end: bool = False


def span(numbers: set[int]) -> str:
    return f"{len(numbers)} ({min(numbers)} to {max(numbers)})"


class Judge:
    """One look at the lab. It reads each copy at most once."""

    def __init__(self, subjects: list[Replicated | Guest]) -> None:
        self.databases = [subject for subject in subjects if isinstance(subject, Replicated)]
        self.guests = [subject for subject in subjects if isinstance(subject, Guest)]
        self.powered = truth.powered()
        self.copies: dict[tuple[str, str], Copy | str] = {}
        self.service: list[Contradiction] | None = None

    def against(self, claim: claims.Standing, since: int) -> list[Contradiction]:
        """Copies are compared up to the last write that was acknowledged before `since`."""
        if isinstance(claim, claims.Current):
            return [found for each in self.databases for found in self.against_current(each, claim, since)]
        return list(self.against_protection(since))

    def against_final(self, claim: claims.Final) -> list[Contradiction]:
        if isinstance(claim, claims.Safe):
            return list(self.against_safe(claim))
        if isinstance(claim, claims.Saved):
            return list(self.against_saved(claim))
        if isinstance(claim, claims.Resolved):
            return list(self.against_resolved(claim))
        return [
            Contradiction("lost", f"the primary lacks acknowledged writes of {claim.node}: {span(lost)}")
            for database in self.databases
            if (lost := self.stranded(database, claim.node))
        ]

    def copy(self, database: Replicated, node: str) -> Copy | str:
        """Or why it cannot be read."""
        if (database.name, node) not in self.copies:
            try:
                self.copies[database.name, node] = database.read(node)
            except (LabError, ValueError) as error:
                self.copies[database.name, node] = str(error).rpartition("` ")[2]
        return self.copies[database.name, node]

    def against_protection(self, since: int) -> Iterator[Contradiction]:
        """Every service runs, and a second server could take it over with its data."""
        if len(self.powered) < 2:
            yield Contradiction("power", f"only {' and '.join(self.powered) or 'no node'} has power")
            return
        if self.service is None:
            self.service = list(self.service_faults())
        yield from self.service
        for database in self.databases:
            if (found := list(self.database_faults(database, since))) and truth.is_wanted(f"{database.name}-clone"):
                yield from found
        for guest in self.guests:
            if not commits(guest.client) and truth.is_wanted(guest.name):
                if any(guest.name in truth.guests(node) for node in self.powered):
                    yield Contradiction("guest", f"the client of {guest.name} cannot write", is_slow_to_end=True)
                else:
                    yield Contradiction("guest", f"{guest.name} runs nowhere")

    def service_faults(self) -> Iterator[Contradiction]:
        holders = truth.holders(profile.VIP)
        if len(holders) > 1:
            yield Contradiction("service", f"{' and '.join(holders)} have the address {profile.VIP}")
        elif not (holders and truth.service_answers()) and truth.is_wanted("svc"):
            yield Contradiction("service", f"the service at {profile.VIP} does not answer")

    def database_faults(self, database: Replicated, since: int) -> Iterator[Contradiction]:
        holders = truth.holders(database.address)
        if len(holders) != 1:
            yield Contradiction("commit", f"{' and '.join(holders) or 'no node'} has the address of {database.name}")
            return
        if not commits(database.client):
            yield Contradiction("commit", f"the client of {database.name} cannot commit")
            return
        others = [node for node in self.powered if node != holders[0]]
        differences = [list(self.differences(database, node, holders[0], since)) for node in others]
        if all(differences):
            yield from itertools.chain(*differences)
        yield from self.alterations(database, holders[0])

    def against_current(self, database: Replicated, claim: claims.Current, since: int) -> Iterator[Contradiction]:
        """Without a primary that answers, there is nothing to keep up with."""
        if database.name == claim.database and truth.holders(database.address) == [claim.primary]:
            if claim.node in self.powered:
                found = list(self.differences(database, claim.node, claim.primary, since))
                primary = self.copy(database, claim.primary)
                yield from found if isinstance(primary, Copy) and primary.is_writable else ()

    def alterations(self, database: Replicated, node: str) -> Iterator[Contradiction]:
        copy = self.copy(database, node)
        if isinstance(copy, str):
            yield Contradiction(f"unreadable {node}", f"{database.name} on {node} cannot be read: {copy}")
        elif changed := sorted({name for name, _ in copy.checksums.items() ^ database.original.items()}):
            yield Contradiction(f"altered {node}", f"{database.name} on {node} has other data in {', '.join(changed)}")

    def differences(self, database: Replicated, node: str, primary: str, since: int) -> Iterator[Contradiction]:
        # The replica first: whatever it has by then, the primary must have too.
        ours, theirs = self.copy(database, node), self.copy(database, primary)
        yield from self.alterations(database, node)
        if isinstance(ours, str) or isinstance(theirs, str):
            return
        where = f"{database.name} on {node}"
        if ours.is_writable and database.has_one_writer:
            yield Contradiction(f"writable {node}", f"{where} accepts writes, although {primary} has the address")
        last = max((write.number for write in list(database.client.acknowledged) if write.at < since), default=0)
        if missing := {number for number in theirs.numbers - ours.numbers if number <= last}:
            yield Contradiction(f"behind {node}", f"{where} lacks rows of {primary}: {span(missing)}")
        if extra := {number for number in ours.numbers - theirs.numbers if number <= last}:
            yield Contradiction(f"ahead {node}", f"{where} has rows that {primary} lacks: {span(extra)}")
        newest = max(ours.ticks, default=0)
        if ticks := {key for key, _ in ours.ticks.items() ^ theirs.ticks.items() if key <= newest}:
            yield Contradiction(f"event {node}", f"{where} and {primary} differ in the event's rows: {span(ticks)}")

    def against_safe(self, claim: claims.Safe) -> Iterator[Contradiction]:
        """Nothing that a client needs ends with the node's power."""
        node = claim.node
        others = [name for name in self.powered if name != node]
        if addresses := truth.addresses(node):
            yield Contradiction("address", f"it has the address {', '.join(sorted(addresses))}")
        if not claim.ignores_guests and (guests := truth.guests(node)):
            yield Contradiction("guest", f"it runs {', '.join(sorted(guests))}")
        if not others:
            yield Contradiction("power", "no other node has power")
        for database in self.databases if others else ():
            promised = self.promised(database, claim.began)
            faults = [list(self.losses(database, name, promised)) for name in others]
            if all(faults) and truth.is_wanted(f"{database.name}-clone"):
                yield from (dataclasses.replace(fault, is_slow_to_end=True) for fault in itertools.chain(*faults))

    def losses(self, database: Replicated, node: str, promised: set[int]) -> Iterator[Contradiction]:
        yield from self.alterations(database, node)
        if isinstance(copy := self.copy(database, node), Copy) and (lost := promised - copy.numbers):
            yield Contradiction("lost", f"{database.name} on {node} lacks acknowledged writes: {span(lost)}")

    def promised(self, database: Replicated, began: int) -> set[int]:
        """The writes of the primary that served when a command began, and all later ones.

        Earlier primaries may have lost writes with the operator's consent, and so may a crash during the command.
        """
        writes = list(database.client.acknowledged)
        if all(truth.has_run_since(node, began) for node in topology.nodes()):
            recent = [write for write in writes if write.at > began - 10**9]
        else:
            recent = writes[-1:] if commits(database.client) and not database.client.is_paused else []
        first = recent[0].connection if recent else None
        return {w.number for w in writes if first is not None and w.connection >= first and database.is_promised(w)}

    def stranded(self, database: Replicated, node: str) -> set[int]:
        """What the node acknowledged when it last was the primary, and the present primary lacks."""
        reigns = itertools.groupby(reversed(list(database.client.acknowledged)), lambda write: write.answer)
        written = next(({write.number for write in writes} for name, writes in reigns if name == node), set())
        holders = truth.holders(database.address)
        copy = self.copy(database, holders[0]) if len(holders) == 1 else ""
        return written - copy.numbers - database.saved if isinstance(copy, Copy) else set()

    def against_saved(self, claim: claims.Saved) -> Iterator[Contradiction]:
        path = truth.file(claim.node, claim.path)
        try:
            content = path.read_bytes()
        except OSError as error:
            if claim.node in truth.powered():
                yield Contradiction("file", f"it cannot be read: {error.strerror}")
            return
        # mariadb-binlog begins and ends its output so.
        if not content or b"DELIMITER /*!*/;" in content and b"# End of log file" not in content:
            yield Contradiction("file", f"it breaks off after {len(content)} bytes")
        for database in self.databases if claim.has_transactions else ():
            stranded = self.stranded(database, claim.node)
            database.saved |= (found := stranded & logged_numbers(content, stranded))
            if missing := stranded - found:
                yield Contradiction("lost", f"it lacks acknowledged writes that the primary lacks too: {span(missing)}")

    def against_resolved(self, claim: claims.Resolved) -> Iterator[Contradiction]:
        """A mail can be late, so only a fault that has lasted since the problem was reported contradicts it."""
        wall, boot = claim.reported
        if claim.topic == SERVICES:
            if not applog.read(boot) and not truth.service_answers() and truth.is_wanted("svc"):
                yield Contradiction("fault", "the service has not run since it was reported down")
            return
        is_node = claim.topic in NODE_TOPICS
        since = truth.off_since(claim.node) if is_node else truth.faulty_since(claim.node, claim.topic)
        if since is not None and since < wall:
            yield Contradiction("fault", "the node is still off" if is_node else "the sensor still reads the fault")


def logged_numbers(log: bytes, candidates: set[int]) -> set[int]:
    """The client's inserts in a binary log or its text. A row event has the number as eight bytes, in Base64."""
    found = {int(number) for number in re.findall(rb"numbers VALUES \((\d+)\)", log)}
    rows = bytearray(log if log.startswith(b"\xfebin") else b"")
    for block in re.findall(rb"^BINLOG '\n([^']*)'", log, re.MULTILINE):
        # Each event is padded by itself.
        for event in re.findall(rb"[^=]+=*", b"".join(block.split())):
            with contextlib.suppress(ValueError):
                rows += base64.b64decode(event)
    # The byte before it is the row's bitmap of NULLs, with its unused bits set.
    return found | {number for number in candidates - found if b"\xfe" + struct.pack("<q", number) in rows}
