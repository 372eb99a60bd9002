"""Each shipped database example at the shipped settings: it moves without losing a write, or stays for a reason."""

import signal
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

import pytest
from fwlab import agent, bmc, cluster, network, profile, settings, topology
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.workloads import mariadb, postgresql, resources
from fwlab.workloads.database import Database
from fwlab.workloads.mariadb import Galera, MariaDB
from fwlab.workloads.postgresql_agents import PAF, InitdbLayout, PostgreSQL
from fwlab.workloads.redis import Redis
from fwlab.workloads.resources import PATIENCE

from .steps import alarms, crash_and_fence, drain, expect, memory_error, overheat, wait_alarm, wait_plan, wait_status

pytestmark = [pytest.mark.slow, pytest.mark.spoils_lab, pytest.mark.topology(settings="shipped")]


def has_left(drill: Drill, database: Database, source: str) -> str:
    """Returns the node that serves now."""
    drill.until(f"the database to leave {source}", lambda: database.holder() not in (None, source), PATIENCE, 0.5)
    drill.note(f"all {database.check_writes()} acknowledged writes are on {database.holder()}")
    drill.note(f"the client's longest gap was {database.client.gap_ms(drill.t0)} ms")
    return database.wait_holder()


def stays(drill: Drill, database: Database, node: str, seconds: int = 10) -> None:
    drill.stays(f"the database on {node}", seconds, lambda: database.holder() == node, 1)


def report_says(drill: Drill, node: str, words: str) -> None:
    drill.until(f"the report to say '{words}'", lambda: words in agent.command(node, "report").stdout, 30, 1)


@pytest.mark.seconds(180)
@pytest.mark.parametrize(
    "kind",
    [
        pytest.param(PAF, id="paf"),
        pytest.param(Redis, id="redis"),
        pytest.param(MariaDB, id="mariadb"),
        pytest.param(Galera, id="galera", marks=pytest.mark.topology(settings="shipped", size=3)),
    ],
)
def test_db_move(drill: Drill, kind: Callable[[], Database]) -> None:
    """A lagging replica refuses a drain, and holds back only its database in an evacuation. That follows once the
    replica has caught up, within the move interval. A drain then moves it again."""
    database = kind()
    with database.running() as source:
        wait_plan(drill, source, 0, "Dry run")
        drill.until("doctor to say READY", lambda: agent.command(source, "doctor").returncode == 0, 60, 2)
        for node in topology.peers(source):
            database.set_lagging(node, True)
        wait_plan(drill, source, 1, "replica-in-sync", "lagging", options=("--skip-check", "replica-in-sync"))
        overheat(drill, source)
        drill.served_elsewhere(source, 60)
        wait_alarm(drill, source, "partly evacuated", "lagging")
        report_says(drill, source, "evacuation unfinished (unconfirmed)")
        settings.restart(source)
        stays(drill, database, source)

        target = topology.peers(source)[-1]
        drill.inject(f"the replica on {target} catches up")
        database.set_lagging(target, False)
        drill.check(has_left(drill, database, source) == target, "the database moved to a lagging replica")
        report_says(drill, source, "evacuated (confirmed)")

        bmc.nominal(source)
        for node in topology.peers(source)[:-1]:
            database.set_lagging(node, False)
        drill.health(source, "green", PATIENCE)
        database.wait_current()
        wait_plan(drill, target, 0, "Dry run")
        drain(drill, target)
        # Redis confirms a write only with a replica.
        expect(drill, target, "undrain", 0)
        has_left(drill, database, target)


@pytest.mark.seconds(150)
def test_db_stall(drill: Drill) -> None:
    """A backup stalls MariaDB's replica after its last measurement. The move waits for it, and loses nothing."""
    database = MariaDB()
    with database.running() as source, ThreadPoolExecutor(1) as pool:
        for stall in ("STOP SLAVE SQL_THREAD", "FLUSH TABLES WITH READ LOCK; SELECT SLEEP(20)"):
            target = profile.other(source)
            drill.inject(f"{stall} on {target}")
            backup = pool.submit(mariadb.sql, target, stall)
            database.client.wait_served()
            # As Forewarn's move would be, if it had been decided just before.
            resources.command("crm_standby", "--node", source, "--update", "on")
            has_left(drill, database, source)
            backup.result()
            resources.command("crm_standby", "--node", source, "--delete")
            database.wait_current()
            source = target


@pytest.mark.seconds(90)
def test_redis_crash(drill: Drill) -> None:
    """The primary's process dies. The replica takes over with every confirmed write."""
    database = Redis()
    with database.running() as source:
        drill.inject(f"redis-server on {source}: SIGKILL")
        nodes.signal_process(source, "redis-server", signal.SIGKILL)
        drill.until("the replica's promotion", lambda: database.holder() == profile.other(source), PATIENCE, 0.5)
        resources.command("crm_resource", "--cleanup", "--resource", "redis")
        database.wait_current()
        database.check_writes()


@pytest.mark.seconds(120)
def test_db_unmeasured(drill: Drill) -> None:
    """Nothing measures Redis's replica. Bad memory moves the other service, and an operator may drain the rest."""
    database = Redis()
    with database.running() as source:
        resources.command("crm_resource", "-r", "redis-lag-clone", "--meta", "-p", "target-role", "-v", "Stopped")
        wait_plan(drill, source, 3, "--skip-check replica-in-sync")
        expect(drill, source, "doctor", 1, "add ocf:forewarn:replica-lag", "redis, redis-address would stay")
        memory_error(drill, source)
        drill.served_by(profile.other(source), 60)
        wait_alarm(drill, source, "partly evacuated", "redis-clone")
        stays(drill, database, source)
        drain(drill, source, "--skip-check", "replica-in-sync")
        drill.check(database.holder() == profile.other(source), "the drain did not move Redis")
        journal = agent.journal_path(source).read_text()
        drill.check("skipped replica-in-sync" in journal, "the journal does not record the skipped check")
        database.client.check_stored("the peer", lambda: database.stored(profile.other(source)))


@pytest.mark.seconds(120)
@pytest.mark.parametrize("has_own_link", [False, True], ids=["shared", "separate"])
@pytest.mark.parametrize("kind", [PostgreSQL, PAF], ids=["pgsql", "paf"])
def test_db_link(drill: Drill, kind: Callable[[bool], Database], has_own_link: bool) -> None:
    """The primary's service link dies. It moves quickly, unless that could lose a commit."""
    cluster.prefer_ring(1)
    database = kind(has_own_link)
    with database.running() as source:
        drill.until("both links to count as working", cluster.links_work, 90, 1)
        wait_plan(drill, source, 0, "Dry run")
        is_safe = has_own_link or kind is PostgreSQL
        drill.until("doctor to say READY", lambda: agent.command(source, "doctor").returncode == 0, 60, 2)
        is_warned = "replication-link:" in expect(drill, source, "doctor", 0)
        drill.check(is_warned != is_safe, f"doctor {'warns' if is_warned else 'does not warn'} of a dead link")
        drill.inject(f"eth0 of {source} loses its carrier")
        network.set_service_links((source,), "down")
        drill.served_by(profile.other(source), 40)
        if is_safe:
            has_left(drill, database, source)
            drill.check(database.client.gap_ms(drill.t0) < 40_000, "the primary waited for wal_sender_timeout")
        else:
            wait_alarm(drill, source, "partly evacuated", "pg-clone")
            stays(drill, database, source, 20)
            report_says(drill, source, "evacuation unfinished")
        network.set_service_links((source,), "up")
        database.check_writes()


@pytest.mark.seconds(240)
@pytest.mark.parametrize("kind", [PAF, InitdbLayout], ids=["paf", "initdb"])
def test_db_rejoin(drill: Drill, kind: Callable[[], PAF | InitdbLayout]) -> None:
    """A crashed primary is fenced once. A rewind and a base backup each keep its own configuration and logs."""
    database = kind()
    with database.running() as old:
        new = profile.other(old)
        before = database.own_files(old)
        postgresql.commit_alone(old)
        crash_and_fence(drill, old, new)
        drill.until(f"the database on {new}", lambda: database.holder() == new, PATIENCE, 0.5)
        database.client.wait_served()
        expect(drill, new, f"recover {old} --timeout {PATIENCE}s", 1, "pg_rewind", "--discard-data")
        expect(drill, old, "rejoin", 1, "pg_rewind", "--discard-data")
        expect(drill, old, f"rejoin --discard-data --timeout {PATIENCE}s", 0, "pg_rewind")
        drill.check(database.own_files(old) == before, f"the rewind left: {database.own_files(old)}")
        drill.check(cluster.fenced(old, new, "pacemaker-controld") == 1, f"{old} was fenced again")
        database.wait_current()

        database.write_passwords(old, ["replication"])
        wait_plan(drill, old, 0, "Dry run")
        drain(drill, old)
        if isinstance(database, PAF):
            database.interrupt_rewind(old)
        expect(drill, old, f"rejoin --rebuild --discard-data --timeout {PATIENCE}s", 0, "base backup")
        drill.check(database.own_files(old) == before, f"the base backup left: {database.own_files(old)}")
        database.wait_current()
        drill.check(not cluster.preferences("forewarn-rejoin-"), "rejoin left its ban behind")


@pytest.mark.seconds(200)
def test_slow_stop(drill: Drill) -> None:
    """A stop that takes longer than vacate_deadline, but not longer than its own timeout, raises no alarm."""
    slow = """<configuration><resources><primitive id="slow" class="ocf" provider="heartbeat" type="Delay">
    <instance_attributes id="slow-i"><nvpair id="slow-1" name="startdelay" value="0"/>
    <nvpair id="slow-2" name="mondelay" value="0"/><nvpair id="slow-3" name="stopdelay" value="150"/>
    </instance_attributes></primitive></resources></configuration>"""
    resources.command("cibadmin", "--modify", "--allow-create", "--scope", "configuration", "--xml-text", slow)
    source = drill.until("the slow service", lambda: next(iter(resources.instances("slow")), None), PATIENCE)
    wait_plan(drill, source, 0, "slow has 20s to stop, but its agent advises 30s")
    timeout = '<op id="slow-stop" name="stop" interval="0" timeout="300s"/>'
    longer = f'<primitive id="slow"><operations>{timeout}</operations></primitive>'
    resources.command("cibadmin", "--modify", "--scope", "resources", "--xml-text", longer)
    wait_plan(drill, source, 0, "Dry run")
    with ThreadPoolExecutor(1) as pool:
        leaving = pool.submit(expect, drill, source, "leave", 0, "s of at most 300 s", "SAFE to power off")
        wait_status(drill, source, f"the stop of slow on {source} has taken")
        drill.stays("no alarm", 135, lambda: not alarms(source, "still runs"), 2)
        leaving.result()
    expect(drill, source, "rejoin", 0)
    resources.command("crm_resource", "-r", "slow", "-p", "stopdelay", "-v", "0")
