"""What an operator does with a database copy that was left behind, at the shipped settings."""

import re
import time

import pytest
from fwlab import bmc, cluster, profile
from fwlab import node as nodes
from fwlab.workloads import mariadb, resources
from fwlab.workloads.mariadb import MariaDB
from fwlab.workloads.postgresql_agents import PAF, PostgreSQL
from fwlab.workloads.redis import Redis
from fwlab.workloads.resources import PATIENCE

from .steps import crash_and_fence, drain, expect, wait_plan, wait_status

pytestmark = [pytest.mark.slow, pytest.mark.spoils_lab, pytest.mark.topology(settings="shipped")]


@pytest.mark.seconds(180)
@pytest.mark.parametrize("kind", [PostgreSQL, PAF, Redis, MariaDB], ids=["pgsql", "paf", "redis", "mariadb"])
def test_db_override(drill, kind):
    """The complete copy is off. The stale one is promoted only by `rejoin --promote`, which says what that loses.
    `recover` runs right after the fencing, and the old primary then becomes a replica."""
    database = kind()
    with database.running() as primary:
        stale = profile.other(primary)
        wait_plan(drill, stale, 0, "Dry run")
        drain(drill, stale)
        crash_and_fence(drill, primary, stale)
        expect(drill, stale, f"recover {primary} --dry-run", 0, f"{primary} is offline", "succeeded")
        expect(drill, stale, "rejoin", 1, f"forewarn recover {primary}")
        wait_status(drill, stale, "has no primary", f"forewarn recover {primary}", f"rejoin --promote on {stale}")
        expect(drill, stale, "rejoin --promote", 1, f"lacks what {primary} has written since", "Nothing was promoted")
        drill.check(database.holder() is None, "the stale copy serves")
        expect(drill, stale, f"rejoin --promote --discard-data --timeout {PATIENCE}s", 0)
        drill.check(database.wait_holder() == stale, "the stale copy does not serve")

        if kind is Redis:
            expect(drill, stale, f"recover {primary} --dry-run", 0, "Redis overwrites them", "all since")
        bmc.set_power(primary, "on")
        drill.until(f"{primary} to join", lambda: primary in cluster.view().online, PATIENCE, 1)
        resources.wait_idle()
        if kind is not Redis:
            told = expect(drill, primary, "rejoin", 1, "discards", "--discard-data")
            drill.check("none of those was acknowledged" not in told, "rejoin plays the loss down")
        expect(drill, primary, f"rejoin --discard-data --timeout {PATIENCE}s", 0)
        database.wait_current()
        drill.check(database.holder() == stale, "the old primary has taken over again")
        if kind is MariaDB:
            saved = nodes.enter(primary, ["sh", "-c", "cat /var/lib/mysql/forewarn-discarded-*.sql"]).stdout
            lost = {write.number for write in database.client.acknowledged} - database.stored(stale)
            drill.check(bool(lost), "the override lost nothing, so this proves nothing")
            drill.check(all(f"VALUES ({number})" in saved for number in lost), "a discarded commit was not saved")


class MariaDB12(MariaDB):
    """From version 12, read_only is ON or OFF instead of a number."""

    CLIENT = """#!/bin/bash
word="IF(@@read_only, 'ON', 'OFF')"
exec mariadb "${@//@@read_only/"$word"}"
"""

    def create(self, first):
        super().create(first)
        for node in profile.PAIR:
            nodes.enter(node, ["install", "/dev/stdin", "/var/cache/client"], text_input=self.CLIENT)

    def configuration(self):
        client = '<nvpair id="mariadb-client" name="client_binary" value="/var/cache/client"/>'
        parameters = '<instance_attributes id="mariadb-parameters">'
        return super().configuration().replace(parameters, parameters + client)


@pytest.mark.seconds(150)
def test_mariadb_stopped_io(drill):
    """The replica's I/O thread is stopped when the primary crashes. No notification hangs, so the primary is back
    as soon as it is recovered, and the replica follows it again."""
    database = MariaDB12()
    with database.running() as primary:
        replica = profile.other(primary)
        mariadb.sql(replica, "STOP SLAVE IO_THREAD")
        wait_status(drill, replica, "would not be promoted")
        crash_and_fence(drill, primary, replica)
        drill.until("the notifications to end", cluster.idle, 30, 1)
        drill.check(database.holder() is None, "the stale copy serves")
        expect(drill, replica, f"recover {primary} --timeout {PATIENCE}s", 0, "PROTECTED")
        database.check_writes()


@pytest.mark.seconds(150)
def test_mariadb_flush(drill):
    """A FLUSH on the replica is logged, but changes no data. It stays harmless when its binary log has expired,
    and hides no write."""
    database = MariaDB()

    def measured(node):
        time.sleep(12)
        return cluster.attribute(node, "mariadb-lag-status")

    with database.running() as primary:
        replica = profile.other(primary)
        mariadb.sql(replica, "FLUSH TABLES; FLUSH BINARY LOGS; USE lab; flush privileges; ANALYZE TABLE numbers")
        drill.check(measured(replica) == "current", "a FLUSH counts as a write")
        mariadb.sql(replica, "FLUSH BINARY LOGS; DO SLEEP(2); PURGE BINARY LOGS BEFORE NOW(); FLUSH TABLES")
        drill.check(measured(replica) == "current", "a FLUSH in an expired log counts as a write")
        wait_plan(drill, primary, 0, "Dry run")
        drain(drill, primary)
        expect(drill, primary, f"rejoin --timeout {PATIENCE}s", 0)
        database.check_writes()
        mariadb.sql(primary, "INSERT INTO lab.numbers VALUES (-1); FLUSH BINARY LOGS; FLUSH TABLES")
        drill.check(measured(primary) == "diverged", "a FLUSH hides a write")
        told = expect(drill, primary, f"rejoin --discard-data --timeout {PATIENCE}s", 0)
        drill.check(not re.search("run forewarn rejoin(?! --move-back)", told), "rejoin advises itself")
        drill.check(-1 not in database.stored(primary), "the rebuild kept the stray write")


@pytest.mark.seconds(60)
@pytest.mark.parametrize("kind", [PostgreSQL, MariaDB], ids=["pgsql", "mariadb"])
def test_lag_disabled(drill, kind):
    """The ban on promotions goes with the lag resource, and returns with it."""
    database = kind()
    lag = "mariadb-lag-clone" if kind is MariaDB else "pg-lag"
    with database.running():
        for role, is_banned in ("Stopped", False), ("Started", True):
            resources.command("crm_resource", "--resource", lag, "--meta", "-p", "target-role", "-v", role)
            time.sleep(12)
            bans = cluster.preferences("forewarn-primary-")
            drill.check(bool(bans) == is_banned, f"with the lag resource {role}, the bans are {bans}")
