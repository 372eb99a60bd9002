"""PostgreSQL is switched over or failed over without losing a row, and stays while its standby is behind."""

import pytest
from fwlab import agent, bmc, health, profile
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.workloads import postgresql, resources
from fwlab.workloads.postgresql import RowClient, sql
from fwlab.workloads.resources import PATIENCE

from .steps import crash_and_fence, drain, overheat, wait_alarm, wait_plan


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


@pytest.mark.seconds(110)
@pytest.mark.xdist_group("heavy")
def test_pg_heat(drill: Drill) -> None:
    """A switchover after a warning; the old primary rejoins as the guide says, and a drain switches back."""
    source = drill.active()
    target = profile.other(source)
    with postgresql.running(source) as client:
        overheat(drill, source)
        promoted(drill, client, target)
        drill.check(agent.decided(source, drill.t0), f"the primary left {source} without a decision in its journal")
        bmc.nominal(source)
        postgresql.rejoin(source)
        health.wait_for_agents(PATIENCE)
        wait_plan(drill, target, 0, postgresql.NAME, "promotion")
        drain(drill, target)
        promoted(drill, client, source)


@pytest.mark.seconds(70)
@pytest.mark.xdist_group("heavy")
@pytest.mark.slow
def test_pg_crash(drill: Drill) -> None:
    source = drill.active()
    target = profile.other(source)
    with postgresql.running(source) as client:
        off = crash_and_fence(drill, source, target)
        drill.check(off < promoted(drill, client, target), f"{target} committed before {source} was off")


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
        drill.no_move(drill.began)

        drill.inject(f"{target} may connect again")
        postgresql.allow_replication(source, True)
        sql(source, "SELECT pg_reload_conf()")
        promoted(drill, client, target)
