"""Forewarn's resource agents on a running database, and the two repairs that CI runs."""

import signal
from concurrent.futures import ThreadPoolExecutor

import pytest
from fwlab import agent, bmc, cluster, profile
from fwlab import node as nodes
from fwlab.shell import run
from fwlab.workloads import mariadb, postgresql, resources
from fwlab.workloads.mariadb import MariaDB
from fwlab.workloads.postgresql_agents import PAF, PostgreSQL
from fwlab.workloads.redis import Redis
from fwlab.workloads.resources import PATIENCE

from .steps import crash_and_fence, drain, expect, wait_plan, wait_status


def wait_protected(drill, node):
    drill.until("PROTECTED", lambda: agent.status_text(node).startswith("PROTECTED"), 2 * PATIENCE, 2)


def is_writable(node):
    return mariadb.sql(node, "SELECT @@read_only").strip() == "0"


def servers():
    """The process IDs of the database servers, which a restart would change."""
    oldest = ["pgrep", "--oldest", "--exact", "postgres|mariadbd|redis-server"]
    return [nodes.enter(node, oldest).stdout for node in profile.PAIR]


@pytest.mark.slow
@pytest.mark.spoils_lab
@pytest.mark.topology(settings="shipped")
@pytest.mark.seconds(150)
@pytest.mark.parametrize("kind", [PostgreSQL, PAF, Redis, MariaDB], ids=["pgsql", "paf", "redis", "mariadb"])
def test_db_protect(drill, kind):
    """A database goes to the stock agent and back without a restart. It is protected only under Forewarn's."""
    database = kind()
    with database.running() as primary:
        replica, before = profile.other(primary), servers()
        expect(drill, primary, "protect database nothing", 1, database.name)
        if kind is PostgreSQL:
            expect(drill, primary, "protect database pg --undo --apply", 1, "keeps its agent")
            wait_protected(drill, primary)
            for node in profile.PAIR:
                postgresql.correct_stock_agent(node)
        expect(drill, primary, f"protect database {database.name} --undo --apply", 0, "ocf:heartbeat")
        wait_status(drill, replica, "NOT PROTECTED", f"forewarn protect database {database.name}")
        expect(drill, replica, f"protect database {database.name}", 1, "Nothing was changed")
        expect(drill, replica, f"protect database {database.name} --apply", 0, "now runs under ocf:forewarn")
        wait_protected(drill, primary)
        drill.check(servers() == before, "a server was restarted")
        database.client.check_one_connection()
        wait_plan(drill, primary, 0, "Dry run")
        drain(drill, primary)
        expect(drill, primary, "undrain", 0)
        database.check_writes()


def set_role(database, role):
    resources.command("crm_resource", "-r", f"{database.name}-clone", "--meta", "-p", "target-role", "-v", role)
    resources.command("crm_resource", "--wait")


FOLDERS = {Redis: "redis", MariaDB: "mysql", PostgreSQL: "postgresql", PAF: "postgresql"}


def back_up(node, kind):
    """As a snapshot would, whether the server runs or not."""
    disk = nodes.directory(node) / "disk"
    frozen = [pid for name in ("redis-server", "mariadbd", "postgres") for pid in nodes.processes(node, name)]
    run(["kill", "-STOP", *frozen], check=False)
    try:
        run(["cp", "-aT", disk / FOLDERS[kind], disk / "backup"], PATIENCE)
    finally:
        run(["kill", "-CONT", *frozen], check=False)


def restore(node, kind):
    disk = nodes.directory(node) / "disk"
    run(["find", disk / FOLDERS[kind], "-mindepth", "1", "-delete"], PATIENCE)
    run(["cp", "-aT", disk / "backup", disk / FOLDERS[kind]], PATIENCE)


@pytest.mark.slow
@pytest.mark.spoils_lab
@pytest.mark.topology(settings="shipped")
@pytest.mark.seconds(180)
@pytest.mark.parametrize("kind", [Redis, MariaDB], ids=["redis", "mariadb"])
def test_db_backup(drill, kind):
    """A backup replaces the stopped primary's data directory. The replica takes over with every write."""
    database = kind()
    with database.running() as primary:
        back_up(primary, kind)
        database.client.wait_served()
        set_role(database, "Stopped")
        restore(primary, kind)
        set_role(database, "Started")
        drill.check(database.wait_holder() == profile.other(primary), "the backup has become the primary")
        expect(drill, primary, f"rejoin --discard-data --timeout {PATIENCE}s", 0)
        wait_protected(drill, primary)
        database.check_writes()


@pytest.mark.slow
@pytest.mark.spoils_lab
@pytest.mark.topology(settings="shipped")
@pytest.mark.seconds(240)
@pytest.mark.parametrize("kind", [PostgreSQL, PAF, Redis, MariaDB], ids=["pgsql", "paf", "redis", "mariadb"])
def test_db_backup_after_power_cut(drill, kind):
    """The same after a power cut, with a backup that is a minute and a half old."""
    database = kind()
    with database.running() as primary:
        back_up(primary, kind)
        drill.stays("the primary", 90, lambda: database.holder() == primary, 5)
        with database.client.paused():
            for node in profile.PAIR:
                bmc.set_power(node, "off")
        restore(primary, kind)
        for node in profile.PAIR:
            bmc.set_power(node, "on")
        drill.check(database.wait_holder() == profile.other(primary), "the backup has become the primary")
        drill.check(all(map(nodes.running, profile.PAIR)), "a node was fenced after the power cut")
        expect(drill, primary, f"rejoin --discard-data --timeout {PATIENCE}s", 0)
        wait_protected(drill, primary)
        database.check_writes()


@pytest.mark.slow
@pytest.mark.spoils_lab
@pytest.mark.topology(settings="shipped")
@pytest.mark.seconds(180)
@pytest.mark.parametrize("kind", [PostgreSQL, PAF, Redis, MariaDB], ids=["pgsql", "paf", "redis", "mariadb"])
def test_db_backup_served(drill, kind):
    """The guide's steps to go back to a backup. Both copies end with its data, and without the later writes."""
    database = kind()
    with database.running() as primary:
        replica = profile.other(primary)
        back_up(primary, kind)
        database.client.wait_served()
        later = database.client.acknowledged[-1].number
        wait_plan(drill, replica, 0, "Dry run")
        drain(drill, replica)
        set_role(database, "Stopped")
        restore(primary, kind)
        set_role(database, "Started")
        expect(drill, primary, "rejoin", 1, "--promote")
        database.client.acknowledged[:] = database.client.acknowledged[:1]
        expect(drill, primary, f"rejoin --promote --discard-data --timeout {PATIENCE}s", 0)
        drill.check(database.wait_holder() == primary, "the backup does not serve")
        expect(drill, replica, "rejoin", 1, "--discard-data")
        expect(drill, replica, f"rejoin --discard-data --timeout {PATIENCE}s", 0)
        wait_protected(drill, primary)
        database.check_writes()
        drill.check(all(later not in database.stored(node) for node in profile.PAIR), "a later write is still there")


@pytest.mark.slow
@pytest.mark.spoils_lab
@pytest.mark.topology(settings="shipped")
@pytest.mark.seconds(150)
def test_mariadb_processes(drill):
    """mysqld_safe restarts each server in its role. When the primary's Pacemaker dies, the replica takes over."""
    database = MariaDB()
    with database.running() as primary:
        replica = profile.other(primary)
        for node, wanted in ((primary, ["0", "ON"]), (replica, ["1", "OFF"])):
            nodes.signal_process(node, "mariadbd", signal.SIGKILL)
            query = "SELECT @@read_only, @@event_scheduler"
            found = drill.until("its restart", lambda node=node, query=query: mariadb.sql(node, query).split(), 60, 1)
            drill.check(found == wanted, f"{node} has restarted with {found}")
        mariadb.sql(replica, "START SLAVE")
        database.client.wait_served()
        drill.stays("a minute without a change of the membership", 60, lambda: database.wait_holder() == primary, 5)
        wait_protected(drill, replica)
        drill.inject(f"Pacemaker dies on {primary}")
        nodes.enter(primary, ["sh", "-c", "mount --bind /bin/true /usr/sbin/pacemakerd; kill -9 $(pgrep ^pacemaker)"])
        drill.until("the replica's promotion", lambda: is_writable(replica), PATIENCE, 1)


@pytest.mark.seconds(90)
@pytest.mark.xdist_group("heavy")
def test_pg_rewind(drill):
    """A crashed primary has a commit of its own. `recover` asks, rewinds it, and both copies have every row."""
    old = drill.active()
    new = profile.other(old)
    with postgresql.running(old) as client:
        config = f"/etc/postgresql/{postgresql.version()}/main/postgresql.conf"
        nodes.enter(old, ["sed", "-i", "/# added by/d", config])
        postgresql.sql(old, "SELECT pg_reload_conf()")
        source = "SELECT sourcefile FROM pg_settings WHERE name = 'synchronous_standby_names'"
        drill.until("the agent's includes", lambda: "forewarn-sync" in postgresql.sql(old, source), 30, 0.5)
        postgresql.wait_synchronous(new)
        postgresql.commit_alone(old)
        crash_and_fence(drill, old, new)
        client.wait_on(new, drill.t0)
        told = ("pg_rewind", "none of those was acknowledged")
        expect(drill, new, f"recover {old} --discard-data --timeout {PATIENCE}s", 0, *told)
        postgresql.wait_synchronous(old)
        drill.until(f"every acknowledged row on {old}", lambda: client.check_rows(old), 30, 0.5)
        drill.check(postgresql.sql(old, "SELECT to_regclass('stranded')") == "", "the rewind kept the stray commit")
        drill.check(not cluster.preferences("forewarn-rejoin-"), "the rejoin left its ban behind")
        resources.wait_idle()


@pytest.mark.seconds(90)
@pytest.mark.xdist_group("heavy")
def test_mariadb_rebuild(drill):
    """A healthy replica loses its right to be promoted before a rebuild replaces its data."""
    database = MariaDB()
    with database.running() as primary, ThreadPoolExecutor(1) as pool:
        replica = profile.other(primary)
        command = f"rejoin --rebuild --discard-data --timeout {PATIENCE}s"
        rebuild = pool.submit(expect, drill, replica, command, 0, "a copy of the primary")
        work = nodes.directory(replica) / "disk/mysql/forewarn-rebuild"
        drill.until("the new copy", lambda: work.exists() or rebuild.done() and not rebuild.result(), 60, 0.05)
        drill.check(cluster.attribute(replica, "mariadb-promotable") is None, "the replica may still be promoted")
        rebuild.result()
        database.wait_current()
        database.client.check_stored(primary, lambda: database.stored(primary))
        drill.until("the new copy", lambda: min(database.stored(replica)) == min(database.stored(primary)), 10)
