"""Forewarn's resource agents on a running database, and the two repairs that CI runs."""

from concurrent.futures import ThreadPoolExecutor

import pytest
from fwlab import agent, cluster, profile
from fwlab import node as nodes
from fwlab.workloads import postgresql, resources
from fwlab.workloads.mariadb import MariaDB
from fwlab.workloads.postgresql_agents import PAF, PostgreSQL
from fwlab.workloads.redis import Redis
from fwlab.workloads.resources import PATIENCE

from .steps import crash_and_fence, drain, expect, wait_plan, wait_status


def wait_protected(drill, node):
    drill.until("PROTECTED", lambda: agent.status_text(node).startswith("PROTECTED"), 2 * PATIENCE, 2)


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


@pytest.mark.seconds(90)
@pytest.mark.xdist_group("heavy")
def test_pg_rewind(drill):
    """A crashed primary has a commit of its own. `recover` asks, rewinds it, and both copies have every row."""
    old = drill.active()
    new = profile.other(old)
    with postgresql.running(old) as client:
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
        rebuild = pool.submit(expect, drill, replica, "rejoin --rebuild --discard-data --timeout 120s", 0, "a copy of the primary")
        work = nodes.directory(replica) / "disk/mysql/forewarn-rebuild"
        drill.until("the new copy", lambda: work.exists() or rebuild.done() and not rebuild.result(), 60, 0.05)
        drill.check(cluster.attribute(replica, "mariadb-promotable") is None, "the replica may still be promoted")
        rebuild.result()
        database.wait_current()
        database.client.check_stored(primary, lambda: database.stored(primary))
        drill.until("the new copy", lambda: min(database.stored(replica)) == min(database.stored(primary)), 10)
