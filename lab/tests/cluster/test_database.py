"""PostgreSQL is switched over or failed over without losing a row, and stays while its standby is behind."""

import pytest
from fwlab import agent, bmc, cluster, health, profile
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.shell import boottime
from fwlab.workloads import postgresql, resources
from fwlab.workloads.postgresql import RowClient, sql
from fwlab.workloads.resources import PATIENCE

from .steps import crash_and_fence, drain, expect, overheat, wait_alarm, wait_plan


def promoted(drill: Drill, client: RowClient, node: str) -> int:
    """The node takes over with every acknowledged row. Returns the time of its first commit."""
    first = client.wait_on(node, drill.t0)
    drill.mark(f"commits on {node}", first)
    resources.wait_idle()
    primaries = [name for name, role in resources.instances(postgresql.NAME).items() if role in ("Promoted", "Master")]
    drill.check(primaries == [node], f"the primary is on {primaries}, not on {node} alone")
    drill.note(f"all {client.check_rows(node)} acknowledged rows are on {node}")
    drill.gap_ms = drill.gap_ms or client.gap_ms(drill.t0)
    return first


def rejoined(drill: Drill, client: RowClient, node: str, method: str, options: str = "") -> None:
    """When `forewarn rejoin` returns, the node is the synchronous standby. It then replays every acknowledged row."""
    began = boottime()
    expect(drill, node, f"rejoin --timeout {PATIENCE}s {options}", 0, method)
    seconds = (boottime() - began) / 1e9
    standbys = sql(profile.other(node), "SELECT application_name, sync_state FROM pg_stat_replication")
    drill.check(standbys == f"{node}|sync", f"after the rejoin of {node}, the standbys are '{standbys}'")
    client.wait_served()
    rows = drill.until(f"every acknowledged row on {node}", lambda: client.check_rows(node), 30, 0.5)
    drill.note(f"{node} rejoined ({method}) in {seconds:.1f} s, and has all {rows} rows")


@pytest.mark.seconds(110)
@pytest.mark.xdist_group("heavy")
def test_pg_heat(drill: Drill) -> None:
    """A switchover after a warning; the old primary rejoins, and a drain switches back."""
    source = drill.active()
    target = profile.other(source)
    with postgresql.running(source) as client:
        overheat(drill, source)
        promoted(drill, client, target)
        drill.check(agent.decided(source, drill.t0), f"the primary left {source} without a decision in its journal")
        bmc.nominal(source)
        drill.health(source, "green", PATIENCE)
        drill.until(
            f"{source} to rejoin by itself",
            lambda: sql(target, "SELECT application_name, sync_state FROM pg_stat_replication") == f"{source}|sync",
            PATIENCE,
            0.5,
        )
        drill.until(f"every acknowledged row on {source}", lambda: client.check_rows(source), 30, 0.5)
        health.wait_for_agents(PATIENCE)
        wait_plan(drill, target, 0, postgresql.NAME, "promotion")
        drain(drill, target)
        promoted(drill, client, source)


@pytest.mark.seconds(90)
@pytest.mark.xdist_group("heavy")
@pytest.mark.slow
@pytest.mark.spoils_lab
def test_pg_broken_service(drill: Drill) -> None:
    """The rejoin service dies at every start. `status` says so, and its advice brings the standby back."""
    source = drill.active()
    target = profile.other(source)
    with postgresql.running(source) as client:
        # The lab's stand-in for systemd starts the service through it.
        nodes.enter(source, ["mount", "--bind", "/bin/false", "/usr/bin/setpriv"])
        overheat(drill, source)
        promoted(drill, client, target)
        bmc.nominal(source)
        drill.until(
            "status to name the service",
            lambda: "fails at its start" in " ".join(agent.command(source, "status").stdout.split()),
            PATIENCE,
            2,
        )
        nodes.enter(source, ["umount", "/usr/bin/setpriv"])
        rejoined(drill, client, source, "rejoins directly")
        drill.until("PROTECTED", lambda: agent.command(source, "status").stdout.startswith("PROTECTED"), PATIENCE, 1)


@pytest.mark.seconds(70)
@pytest.mark.xdist_group("heavy")
@pytest.mark.slow
def test_pg_crash(drill: Drill) -> None:
    source = drill.active()
    target = profile.other(source)
    with postgresql.running(source) as client:
        off = crash_and_fence(drill, source, target)
        drill.check(off < promoted(drill, client, target), f"{target} committed before {source} was off")


def data_checksum(node: str) -> str:
    script = "find /var/lib/postgresql -type f -exec cksum {} + | sort | cksum"
    return nodes.enter(node, ["sh", "-c", script], timeout=PATIENCE).stdout


@pytest.mark.seconds(240)
@pytest.mark.xdist_group("heavy")
@pytest.mark.slow
@pytest.mark.spoils_lab
def test_pg_rejoin(drill: Drill) -> None:
    """The old primary becomes the standby after two switchovers and after a crash, and is then rebuilt."""
    first = drill.active()
    second = profile.other(first)
    with postgresql.running(first) as client:
        for node, command in ((first, "drain"), (second, "leave")):
            wait_plan(drill, node, 0, postgresql.NAME, "promotion")
            drill.inject(f"the primary leaves {node}")
            expect(drill, node, command, 0)
            promoted(drill, client, profile.other(node))
            rejoined(drill, client, node, "directly")

        postgresql.commit_alone(first)
        crash_and_fence(drill, first, second)
        promoted(drill, client, second)
        expect(drill, second, f"recover {first} --timeout {PATIENCE}s", 1, "pg_rewind", "--discard-data")
        resources.wait_idle()
        before = data_checksum(first)
        expect(drill, first, "rejoin", 1, "pg_rewind", "--discard-data")
        drill.check(data_checksum(first) == before, f"a refused rejoin changed the files on {first}")
        rejoined(drill, client, first, "pg_rewind", "--discard-data")

        expect(drill, second, "rejoin --rebuild --discard-data", 1, "is running")
        wait_plan(drill, first, 0, "Dry run")
        drain(drill, first)
        expect(drill, first, "rejoin --rebuild", 1, "base backup", "--discard-data")
        drill.check(first in cluster.view().standby, f"a refused rebuild undrained {first}")
        rejoined(drill, client, first, "base backup", "--rebuild --discard-data")
        client.check_rows(second)


@pytest.mark.seconds(120)
@pytest.mark.xdist_group("heavy")
@pytest.mark.slow
@pytest.mark.spoils_lab
def test_pg_away(drill: Drill) -> None:
    """A standby is away for longer than the primary keeps its log. Later the primary crashes while it is drained."""
    primary = drill.active()
    standby = profile.other(primary)
    with postgresql.running(primary) as client:
        wait_plan(drill, standby, 0, "Dry run")
        drill.inject(f"{standby} leaves")
        expect(drill, standby, "leave", 0)
        sql(primary, "ALTER SYSTEM SET wal_keep_size = 0")
        sql(primary, "SELECT pg_reload_conf()")
        for _ in range(3):
            sql(primary, "SELECT pg_switch_wal()")
            sql(primary, "CHECKPOINT")
        rejoined(drill, client, standby, "no longer has the WAL")
        left = nodes.enter(standby, ["find", "/var/lib/postgresql", "-maxdepth", "2", "-name", "main.*"]).stdout
        drill.check(not left, f"the base backup left {left}")
        sql(primary, "ALTER SYSTEM RESET wal_keep_size")
        sql(primary, "SELECT pg_reload_conf()")

        wait_plan(drill, standby, 0, "Dry run")
        drain(drill, standby)
        crash_and_fence(drill, primary, standby)
        expect(drill, standby, "rejoin --rebuild --discard-data", 1, "newer data", f"forewarn recover {primary}")


def lag_agent_refuses(drill: Drill, node: str, parameter: str, value: str) -> None:
    environment = ["env", "OCF_RESKEY_resource=pg", f"OCF_RESKEY_{parameter}={value}"]
    done = nodes.enter(node, [*environment, "/usr/lib/ocf/resource.d/forewarn/pgsql-lag", "start"], check=False)
    drill.check(done.returncode == 6 and parameter in done.stderr, f"pgsql-lag did not refuse {parameter}={value}")


@pytest.mark.seconds(105)
@pytest.mark.xdist_group("heavy")
@pytest.mark.slow
def test_pg_lag(drill: Drill) -> None:
    """The standby is stalled, then behind in replay, then disconnected. The hot primary moves only after all that."""
    source = drill.active()
    target = profile.other(source)
    lag_agent_refuses(drill, source, "resource", "")
    lag_agent_refuses(drill, source, "max_lag", "5s")
    with postgresql.running(source) as client:
        drill.inject(f"the WAL receiver on {target}: SIGSTOP")
        receiver = sql(target, "SELECT pid FROM pg_stat_wal_receiver")
        nodes.enter(target, ["kill", "-STOP", receiver])
        try:
            wait_plan(drill, source, 1, "replica-in-sync", "lagging")
        finally:
            nodes.enter(target, ["kill", "-CONT", receiver])
        wait_plan(drill, source, 0, postgresql.NAME, "promotion")

        drill.inject(f"{target} receives the log and does not replay it")
        sql(target, "SELECT pg_wal_replay_pause()")
        wait_plan(drill, source, 1, "replica-in-sync", "lagging")
        overheat(drill, source)
        wait_alarm(drill, source, "lagging")
        client.check_one_connection()

        drill.inject(f"{target} is disconnected")
        postgresql.allow_replication(source, False)
        sql(source, "SELECT pg_reload_conf()")
        sql(source, "SELECT pg_terminate_backend(pid) FROM pg_stat_replication")
        wait_alarm(drill, source, "DISCONNECT")
        sql(target, "SELECT pg_wal_replay_resume()")
        # These rows are on the primary alone.
        client.check_one_connection()
        drill.check(drill.active() == target, "the replica held back a service that does not need the database")

        drill.inject(f"{target} may connect again")
        postgresql.allow_replication(source, True)
        sql(source, "SELECT pg_reload_conf()")
        promoted(drill, client, target)
