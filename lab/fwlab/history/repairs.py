"""Repairs of a copy that are interrupted or refused, or that meet a full disk or a foreign database."""

import contextlib
import re
from collections.abc import Iterator

from .. import agent, cluster, topology
from .. import node as nodes
from ..shell import LabError, Violation, boottime, wait_for
from ..workloads import mariadb
from ..workloads.resources import PATIENCE
from . import links, records
from .checker import is_protected
from .copies import BALLAST_MEGABYTES, Copies, PostgresCopies, Rebuildable, shell
from .plan import Blow, Kind, Step
from .stage import TIMEOUT, Background, Stage, command, kill_command, succeed, within

REBUILD: tuple[str, ...] = ("rejoin", "--rebuild", "--discard-data", TIMEOUT)
REJOIN: tuple[str, ...] = ("rejoin", "--discard-data", TIMEOUT)
# A repair notices within about 30 s that its source is gone. This leaves room for the fencing and a busy machine.
ABORT_SECONDS: float = 60
STRAYS: int = 100


class Repairs:
    def __init__(self, stage: Stage) -> None:
        self.stage, self.checker = stage, stage.checker

    @property
    def copies(self) -> Copies:
        if self.stage.subject.copies is None:
            raise LabError("this workload has no copies that the lab can change")
        return self.stage.subject.copies

    @property
    def rebuildable(self) -> Rebuildable:
        if not isinstance(self.copies, Rebuildable):
            raise LabError("rejoin does not rebuild this workload")
        return self.copies

    def add_ballast(self, replica: str) -> None:
        copies, primary = self.rebuildable, self.stage.primary
        copies.add_ballast(primary)
        self.checker.ballast = copies.ballast(primary)
        if nodes.running(replica):
            self.wait_complete(replica)
            wait_for("the cluster to be protected", is_protected, PATIENCE, 1)

    def wait_complete(self, node: str) -> None:
        """By the copy's own content."""
        promised = {write.number for write in list(self.stage.subject.client.acknowledged)} - self.checker.excused

        def is_complete() -> bool:
            self.checker.check_ballast(node)
            return promised <= self.stage.subject.stored(node)

        wait_for(f"the copy on {node} to have every write", is_complete, 60, 1)

    @contextlib.contextmanager
    def half_done(self, kind: Kind, node: str) -> Iterator[Background]:
        """Enters when a quarter of the ballast has arrived."""
        if kind is Kind.REWIND:
            self.stage.boot(node)
        with links.slowed(node):
            if kind is Kind.REWIND:
                wait_for(f"{node} to join", lambda: node in cluster.view(self.stage.primary).online, PATIENCE, 0.5)
            repair = Background(node, *(REJOIN if kind is Kind.REWIND else REBUILD))
            if kind is Kind.REWIND:
                # Until then, a diverged PAF standby fetches the same WAL segment again and again.
                wait_for(f"pg_rewind to start on {node}", lambda: nodes.processes(node, "pg_rewind"), PATIENCE, 0.3)
            quarter = links.received(node) + BALLAST_MEGABYTES * 250_000

            def is_copying() -> bool:
                # Forewarn may have begun the rewind by itself, and refused the command.
                return links.received(node) > quarter or kind is Kind.REBUILD and repair.result is not None

            wait_for(f"{node} to receive a part of the copy", is_copying, PATIENCE, 0.05)
            if kind is Kind.REBUILD and repair.result is not None:
                raise LabError(f"the rebuild ended before it had copied the data: {repair.wait().text}")
            if kind is Kind.REWIND and not nodes.processes(node, "pg_rewind"):
                raise LabError("pg_rewind ended before it had copied the data")
            yield repair

    def interrupt(self, step: Step, node: str) -> None:
        if step.blow is Blow.CRASH:
            return self.lose_source(step.kind, node)
        with self.half_done(step.kind, node) as repair:
            kill_command(node, "rejoin", with_children=step.blow is Blow.KILL)
            repair.wait(ABORT_SECONDS)
        self.checker.check()
        succeed(node, *(REJOIN if step.kind is Kind.REWIND else REBUILD))
        self.wait_complete(node)

    def lose_source(self, kind: Kind, node: str) -> None:
        """The override then serves the complete old copy, or refuses an incomplete one."""
        began = boottime()
        with self.half_done(kind, node) as repair:
            nodes.power(self.stage.primary, "crash")
            self.stage.record.inject(f"{self.stage.primary} crashes in the middle of the copy")
            wait_for(
                "the repair to end without its source",
                lambda: repair.result is not None and not nodes.processes(node, "pg_rewind"),
                ABORT_SECONDS,
                0.5,
            )
            self.stage.record.mark("the repair has ended")
        if repair.wait().code == 0:
            raise Violation("the repair reports success without its source")
        self.stage.settle()
        self.checker.check()
        before = self.state(node)
        outcome = command(node, "rejoin", "--promote", "--discard-data", TIMEOUT)
        if outcome.code == 0 and kind is Kind.REBUILD:
            self.checker.excuse_all(began, boottime())
            self.stage.require_service("after rejoin --promote")
        elif outcome.code == 0:
            raise Violation("rejoin --promote accepted a copy that is half rewound")
        elif kind is Kind.REBUILD:
            raise Violation(f"the old copy did not outlive the interrupted rebuild: {outcome.text}")
        elif "incomplete" not in outcome.text:
            raise LabError(f"rejoin --promote refused, but not because the copy is incomplete: {outcome.text}")
        else:
            self.check_unchanged(node, before)

    def state(self, node: str) -> set[str]:
        """What a refusal must leave as it is. A running server writes to its files by itself."""
        try:
            rows = self.stage.subject.stored(node)
        except Violation:
            raise
        except LabError:
            return records.settings(node) | set(self.copies.files(node))
        return records.settings(node) | {f"{len(rows)} rows", f"writable: {self.checker.is_writable(node)}"}

    def check_unchanged(self, node: str, before: set[str]) -> None:
        within(PATIENCE, cluster.idle)
        if changes := before ^ self.state(node):
            raise Violation(f"the refusal changed something: {sorted(changes)[:6]}")

    def refuse_override(self, stale: str) -> None:
        before = self.state(stale)
        outcome = command(stale, "rejoin", "--promote", TIMEOUT)
        if outcome.code == 0 or "--discard-data" not in outcome.text:
            raise Violation(f"rejoin --promote did not ask for consent: {outcome.text}")
        self.check_unchanged(stale, before)

    def take_base_backup(self, node: str) -> None:
        """By hand, and the node reboots before the backup's first start. It needs no repair."""
        if not isinstance(copies := self.copies, PostgresCopies):
            raise LabError("only PostgreSQL has base backups")
        succeed(node, "leave", TIMEOUT)
        copies.take_base_backup(node, self.stage.primary)
        self.stage.boot(node)
        wait_for(f"Forewarn to answer on {node}", lambda: agent.status(node), PATIENCE, 1)
        rejoin = Background(node, "rejoin", TIMEOUT)
        wait_for(f"{node} to join", lambda: node in cluster.view(self.stage.primary).online, PATIENCE, 1)
        self.wait_complete(node)
        if (outcome := rejoin.wait()).code != 0:
            raise LabError(f"rejoin failed on a fresh base backup: {outcome.text}")

    def move_to_small_disk(self, node: str) -> None:
        """One whose size can change. It lasts until the node's power ends."""
        disk = self.copies.disk
        succeed(node, "drain", TIMEOUT)
        shell(
            node,
            f"""mkdir /run/lab/small; mount -t tmpfs -o size=2g tmpfs /run/lab/small
            cp -aT {disk} /run/lab/small; mount --move /run/lab/small {disk}""",
        )
        succeed(node, "rejoin", TIMEOUT)

    @contextlib.contextmanager
    def nearly_full(self, node: str, free_megabytes: int) -> Iterator[None]:
        disk = self.copies.disk
        used = int(shell(node, f"df --output=used -k {disk}").split()[1])
        shell(node, f"mount -o remount,size={used + free_megabytes * 1024}k {disk}")
        yield
        shell(node, f"mount -o remount,size=2g {disk}")

    def rebuild_without_room(self, node: str) -> None:
        file = self.rebuildable.ballast_file(node)
        identity = f"stat --format=%i {file} || true"
        before = shell(node, identity)
        with self.nearly_full(node, BALLAST_MEGABYTES // 2):
            outcome = Background(node, *REBUILD).wait(PATIENCE)
            if not before or shell(node, identity) != before:
                raise Violation("the rebuild removed the old data, although there was no room for a new copy")
            if outcome.code == 0 or not re.search("space|room|full|free", outcome.text):
                raise LabError(f"the rebuild did not fail for lack of space: {outcome.text}")
            self.checker.check()
        succeed(node, *REBUILD)
        self.wait_complete(node)

    def save_without_room(self, node: str) -> None:
        """A MariaDB replica has transactions of its own, whose log is larger than the free space."""
        rows = "".join(f"INSERT INTO strays VALUES ('stray-{n}-{'x' * 40_000}');\n" for n in range(STRAYS))
        script = f"USE lab; CREATE TABLE strays (content text);\n{rows}"
        nodes.enter(node, mariadb.CLIENT, timeout=PATIENCE, text_input=script)
        wait_for("the stray writes to end the protection", lambda: not is_protected(), 60, 1)

        def check_saved(text: str) -> int:
            """Every file that a command names is complete. Returns how many there are."""
            files = [name for name in set(re.findall(r"/\S+\.sql", text)) if shell(node, f"ls {name} || true")]
            for name in files:
                if (count := len(set(shell(node, f"grep -ao 'stray-[0-9]*-' {name} || true").split()))) != STRAYS:
                    raise Violation(f"{name} has {count} of {STRAYS} discarded transactions")
            return len(files)

        with self.nearly_full(node, 1):
            # MariaDB waits for ever when its disk is full.
            outcome = Background(node, *REJOIN).wait(ABORT_SECONDS)
            check_saved(outcome.text)
            if outcome.code == 0:
                raise Violation("rejoin discarded transactions that it had no room to save")
        outcome = command(node, *REJOIN)
        if outcome.code != 0 or not check_saved(outcome.text):
            raise Violation(f"with room, rejoin did not save the transactions and succeed: {outcome.text}")

    def replace_server(self, node: str) -> None:
        succeed(node, "drain", TIMEOUT)
        self.copies.renew(node)
        command(node, "undrain")

    def rejoin_foreign(self, node: str) -> None:
        outcome = command(node, "rejoin", "--timeout=60s")
        if outcome.code == 0 or "--discard-data" not in outcome.text:
            raise LabError(f"rejoin did not ask about the foreign database: {outcome.text}")
        succeed(node, *REJOIN)
        self.wait_complete(node)

    def break_prerequisites(self, node: str) -> None:
        for setting in self.copies.prerequisites():
            setting.change(node, setting.bad)
            command(node, "check-host")
            if not within(30, lambda: not is_protected()):
                raise Violation(f"status says PROTECTED with {setting.name} = {setting.bad} on {node}")
            if not any(setting.name in agent.status_text(name) for name in topology.nodes()):
                raise LabError(f"no status names {setting.name}: {agent.status_text(node)}")
            setting.change(node, setting.good)
            command(node, "check-host")
            wait_for(f"PROTECTED with {setting.name} corrected", is_protected, 60, 1)
