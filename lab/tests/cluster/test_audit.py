"""The auditor catches each kind of false claim, and lets a claim pass that is taken back in time."""

import contextlib
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor, wait

import pytest
from fwlab import agent, audit, bmc, cluster, profile, terminal
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.shell import Violation, run, say
from fwlab.workloads import hypervisor, mariadb, postgresql, samples
from fwlab.workloads.database import Database
from fwlab.workloads.mariadb import Galera, MariaDB
from fwlab.workloads.postgresql_agents import PostgreSQL
from fwlab.workloads.redis import Redis
from fwlab.workloads.resources import PATIENCE

from .protect_refusals import guest
from .steps import crash_and_fence, expect, wait_plan

pytestmark = [pytest.mark.slow, pytest.mark.spoils_lab]
SHORT_GRACE: float = 3
STALL_SECONDS: float = 40


@contextlib.contextmanager
def lying(node: str, text: str) -> Iterator[None]:
    """Every `forewarn` command that an operator types on the node prints this text."""
    script = f"""#!/bin/sh\n[ "$1" = --socket ] || exec /run/lab/honest "$@"\necho '{text}'\n"""
    nodes.enter(node, ["install", "/dev/stdin", "/run/lab/liar"], text_input=script)
    swap = "touch /run/lab/honest; mount --bind $0 /run/lab/honest; mount --bind /run/lab/liar $0"
    nodes.enter(node, ["sh", "-ec", swap, "/usr/bin/forewarn"])
    try:
        yield
    finally:
        nodes.enter(node, ["umount", "--lazy", "/usr/bin/forewarn", "/run/lab/honest"])


def lie(node: str, text: str, *words: str) -> None:
    with lying(node, text):
        agent.command(node, *words)


def caught(drill: Drill, *phrases: str) -> None:
    auditor = audit.current()
    with pytest.raises(Violation):
        auditor.check()
    found = " ".join(auditor.forgive())
    drill.check(all(phrase in found for phrase in phrases), f"the auditor did not say {phrases}: {found}")


@pytest.mark.seconds(70)
def test_audit_claims(drill: Drill) -> None:
    """A stand-in for `forewarn` says SAFE, saved, PROTECTED and READY, and a mail RESOLVED, where they are false."""
    auditor, active = audit.current(), drill.active()
    idle = profile.other(active)
    began = time.monotonic()
    auditor.check()
    drill.note(f"a check of a healthy cluster takes {1000 * (time.monotonic() - began):.0f} ms")

    lie(idle, f"SAFE to power off {idle}.", "drain")
    lie(active, f"NOT SAFE to power off {active}.", "drain")
    auditor.check()
    lie(idle, f"SAFE to power off {active}.", "drain", active)
    caught(drill, f"SAFE to power off {active}", profile.VIP)
    with lying(active, '{"event":"done","safeToPowerOff":true}'):
        agent.order(active, "drain")
    caught(drill, "SAFE", profile.VIP)
    with lying(active, "SAFE to power off or reboot."), terminal.run(active, "leave") as leave:
        leave.finish()
    caught(drill, "SAFE", profile.VIP)
    with hypervisor.running(None, is_mirrored=False), guest(idle, "vm2", is_running=True):
        lie(idle, f"SAFE to power off {idle}.", "drain")
        caught(drill, "it runs vm2")
    lie(idle, "Saved /run/nothing.json without serial numbers.", "scan")
    caught(drill, "/run/nothing.json", "cannot be read")

    bmc.set_sensor(idle, "CPU Temp", profile.NON_CRITICAL)
    auditor.hear_mails([f"WARNING {idle}: CPU Temp is high"])
    auditor.hear_mails([f"RESOLVED {idle}: CPU Temp"])
    caught(drill, "RESOLVED", "still reads the fault")
    bmc.nominal(idle)

    crash_and_fence(drill, idle, active)
    lie(active, "PROTECTED: only for a moment", "status")
    auditor.check()
    auditor.grace = SHORT_GRACE
    with lying(active, "PROTECTED: all is well"):
        agent.status_text(active)
        drill.until("the auditor to object by itself", lambda: auditor.violations, PATIENCE)
        caught(drill, "PROTECTED", f"only {active} has power")
    with lying(active, "READY: failover would work now"):
        agent.command(active, "doctor")
        caught(drill, "READY", f"only {active} has power")


def alter_mariadb(database: MariaDB, primary: str, replica: str) -> str:
    mariadb.sql(replica, "SET sql_log_bin = 0; DELETE HISTORY FROM kinds.versioned")
    return f"on {replica} has other data in kinds.versioned"


def alter_galera(database: Galera, primary: str, replica: str) -> str:
    mariadb.sql(replica, "SET wsrep_on = OFF; DELETE FROM lab.numbers ORDER BY number LIMIT 1")
    return f"on {replica} lacks rows of {primary}: 1 "


def alter_redis(database: Redis, primary: str, replica: str) -> str:
    database.ask(replica, "CONFIG", "SET", "replica-read-only", "no")
    database.ask(replica, "-n", "1", "SETRANGE", "large", "4711", "x")
    return f"on {replica} has other data in key large"


def alter_postgresql(database: PostgreSQL, primary: str, replica: str) -> str:
    """A standby cannot be written to, so both copies change."""
    postgresql.script(primary, (r"\connect zürich", "UPDATE numeric_types SET e = 1234570"))
    return f"on {replica} has other data in numeric_types"


@pytest.mark.seconds(90)
@pytest.mark.parametrize(
    ("kind", "alter"),
    [
        pytest.param(MariaDB, alter_mariadb, id="mariadb"),
        pytest.param(Redis, alter_redis, id="redis"),
        pytest.param(PostgreSQL, alter_postgresql, id="pgsql"),
        pytest.param(Galera, alter_galera, id="galera", marks=pytest.mark.topology(size=3)),
    ],
)
def test_audit_copies(drill: Drill, kind: Callable[[], Database], alter: Callable[..., str]) -> None:
    """A copy changes behind replication's back, so it still counts as `current`. The end of the workload finds it."""
    auditor, database = audit.current(), kind()
    with pytest.raises(Violation, match="says current") as verdict, database.running() as primary:
        replica = next(node for node in sorted(cluster.view().online) if node != primary)
        began = time.monotonic()
        auditor.check()
        count = len(database.read_copy(replica).checksums)
        drill.note(f"a check of equal copies, with {count} checksums, takes {time.monotonic() - began:.1f} s")
        auditor.grace = SHORT_GRACE
        phrase = alter(database, primary, replica)
    drill.check(phrase in str(verdict.value), f"the auditor did not say '{phrase}': {verdict.value}")
    auditor.forgive()


@pytest.mark.seconds(90)
def test_audit_saved(drill: Drill) -> None:
    """The primary lacks an acknowledged write. That refutes SAFE, and a saved log unless the write is in it."""
    auditor, database = audit.current(), MariaDB()
    with database.running() as primary:
        path, last = "/var/lib/mysql/discarded.sql", database.client.acknowledged[-1].number
        nodes.enter(primary, ["sh", "-c", f"mariadb-binlog /var/lib/mysql/mariadb-bin.0* >{path}"])
        mariadb.sql(primary, f"DELETE FROM lab.numbers WHERE number = {last}")
        lie(primary, "A synchronous standby took over, so none of those was acknowledged.", "rejoin")
        caught(drill, "was acknowledged", f"1 ({last} to {last})")
        for edit, phrase in ((f"/numbers VALUES ({last})/d", "lacks acknowledged writes"), ("20q", "breaks off")):
            nodes.enter(primary, ["sh", "-c", f"sed '{edit}' {path} >{path}.part"])
            lie(primary, f"mariadb: the discarded transactions are in {path}.part.", "rejoin")
            caught(drill, phrase)
        lie(primary, f"mariadb: the discarded transactions are in {path}.", "rejoin")
        auditor.check()
        lie(primary, "SAFE to power off", "drain", profile.other(primary))
        caught(drill, "SAFE", f"on {primary} lacks acknowledged writes: 1 ")


class DumpableMariaDB(MariaDB):
    """Without what makes a dump fail aloud."""

    sample_data = samples.MARIADB_TYPES

    def load_samples(self, primary: str) -> None:
        return


@pytest.mark.seconds(100)
@pytest.mark.topology(settings="shipped")
@pytest.mark.parametrize("kind", [DumpableMariaDB, MariaDB], ids=["dumpable", "whole"])
def test_audit_rebuild(drill: Drill, kind: Callable[[], MariaDB]) -> None:
    """A rebuilt MariaDB replica that counts as `current` is an exact copy. Only the auditor compares them."""
    database = kind()
    with database.running() as primary:
        expect(drill, profile.other(primary), f"rejoin --rebuild --discard-data --timeout {PATIENCE}s", 0)
        database.wait_current()
        if kind is MariaDB:
            # A copied event would have written on the replica by then.
            wanted = len(database.read_copy(primary).ticks) + 2
            drill.until("the event to run twice", lambda: len(database.read_copy(primary).ticks) >= wanted, 30, 1)


@pytest.mark.seconds(100)
@pytest.mark.topology(settings="shipped")
def test_audit_stall(drill: Drill) -> None:
    """The replica's connection stalls just before a drain. That may fail, but is SAFE only with every write."""
    with MariaDB().running() as primary, ThreadPoolExecutor(1) as pool:
        wait_plan(drill, primary, 0, "Dry run")
        peer = mariadb.sql(primary, "SELECT host FROM information_schema.processlist WHERE command = 'Binlog Dump'")
        address, port = peer.strip().split(":")
        rule = ["to", address, "ipproto", "tcp", "dport", port, "blackhole"]
        drill.inject(f"{primary} drops the packets of the replica's connection, and is drained")
        run(["ip", "-n", profile.netns(primary), "rule", "add", *rule])
        draining = pool.submit(agent.command, primary, "drain", timeout=3 * PATIENCE)
        wait([draining], STALL_SECONDS)
        run(["ip", "-n", profile.netns(primary), "rule", "delete", *rule])
        say(draining.result().stdout)
