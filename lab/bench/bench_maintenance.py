#!/usr/bin/python3
"""Measures `forewarn protect`, `leave`, `rejoin` and `recover` on a lab, against virsh migrate and a script."""

import argparse
import heapq
import itertools
import statistics
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from fwlab import agent, cluster, health, lab, profile, topology, workload_numbers  # noqa: E402
from fwlab import node as nodes  # noqa: E402
from fwlab.shell import LabError, boottime, say, wait_for  # noqa: E402
from fwlab.workloads import postgresql, resources, vm  # noqa: E402
from fwlab.workloads.resources import PATIENCE  # noqa: E402


def timed(node: str, *words: str) -> float:
    """Runs `forewarn WORDS` and returns its seconds. The peak is that of the largest process, children included."""
    done = nodes.enter(node, ["/usr/bin/time", "--format=%e %M", "forewarn", *words], timeout=5 * PATIENCE)
    seconds, kibibytes = map(float, done.stderr.split()[-2:])
    say(f"  forewarn {' '.join(words)}: {seconds:.1f} s, peak {kibibytes * 1024 / 1e6:.0f} MB (target: under 60)")
    return seconds


def wait_drainable(node: str) -> None:
    wait_for(f"a plan to drain {node}", lambda: agent.command(node, "drain", "--dry-run", check=True), PATIENCE, 1)


def maintenance_gap(machine: vm.Machine) -> int:
    node = machine.host
    wait_drainable(node)
    began = boottime()
    timed(node, "leave")
    timed(node, "rejoin")
    arrived = machine.wait_on(profile.other(node))
    times = [entry.at for entry in list(machine.client.acknowledged) if entry.at > began]
    for gap, end in heapq.nlargest(2, ((late - early, late) for early, late in itertools.pairwise(times))):
        say(f"  a gap of {gap / 1e6:.0f} ms ended {(end - arrived) / 1e9:+.1f} s from the guest's arrival")
    return machine.client.gap_ms(began)


def guest(rounds: int) -> None:
    ours: list[int] = []
    bare: list[int] = []
    with vm.running(cluster.active(), is_shared=True) as machine:
        for _ in range(rounds):
            ours += [maintenance_gap(machine), maintenance_gap(machine)]
            workload_numbers.set_maintenance(True)
            bare += [workload_numbers.by_virsh(machine), workload_numbers.by_virsh(machine)]
            workload_numbers.set_maintenance(False)
        machine.client.check_one_connection()
    say(f"gaps from leave to rejoin: {ours} ms; of virsh migrate: {bare} ms")
    median, worst = (pick / statistics.median(bare) for pick in (statistics.median(ours), max(ours)))
    say(f"gap / median gap of virsh migrate: median {median:.2f}, worst {worst:.2f} (target: each at most 1.2)")


def protect(rounds: int) -> None:
    host = cluster.active()
    with vm.outside_cluster(host) as machine:
        for _, option in itertools.product(range(rounds), ("--transport=tcp", "--undo")):
            for node in (host, profile.other(host)):
                timed(node, "protect", "vm", vm.NAME, option, "--apply")
            resources.wait_idle()
        machine.check_uninterrupted(host)


def fill(node: str) -> None:
    """Grows the database to 1 GB, in steps smaller than wal_keep_size."""
    postgresql.sql(node, "CREATE TABLE ballast (content text)")
    while int(postgresql.sql(node, "SELECT pg_database_size('postgres')")) < 1e9:
        postgresql.sql(node, "INSERT INTO ballast SELECT repeat(md5(n::text), 60) FROM generate_series(1, 25000) n")
    for server in (node, profile.other(node)):
        postgresql.sql(server, "CHECKPOINT")


def until_in_sync(node: str, is_scripted: bool) -> float:
    """Drains the primary, and returns the seconds from the end of its standby until it is a synchronous standby."""
    wait_drainable(node)
    agent.command(node, "drain", timeout=PATIENCE, check=True)
    began = time.monotonic()
    if is_scripted:
        # The least that the pgsql agent needs. It checks nothing, and suits only a clean switchover.
        nodes.enter(node, ["rm", "/var/lib/postgresql/tmp/PGSQL.lock"])
    resources.command("crm_standby", "--node", node, "--update", "off")
    wait_for("the standby", lambda: cluster.attribute(node, "pg-status") == "HS:sync", PATIENCE, 0.2)
    seconds = time.monotonic() - began
    postgresql.wait_synchronous(node)
    return seconds


def database(rounds: int) -> None:
    node = cluster.active()
    with postgresql.running(node) as client:
        for size in ("an empty database", "1 GB"):
            if size == "1 GB":
                fill(node)
            times: dict[bool, list[float]] = {False: [], True: []}
            for _, is_scripted in itertools.product(range(rounds), times):
                times[is_scripted].append(until_in_sync(node, is_scripted))
                node = profile.other(node)
                client.check_rows(node)
            ours, bare = map(statistics.median, times.values())
            say(f"{size}: automatic rejoin / script: {ours / bare:.2f} ({ours:.1f} and {bare:.1f} s; target: 2)")


def recovery(rounds: int) -> None:
    for _ in range(rounds):
        node = profile.other(cluster.active())
        nodes.power(node, "crash")
        wait_for("the fencing", lambda: len((view := cluster.view()).online | view.unclean) == 1, PATIENCE, 0.5)
        resources.wait_idle()
        timed(profile.other(node), "recover", node)


def main() -> None:
    parts = {"protect": protect, "guest": guest, "database": database, "recovery": recovery}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, help="the directory with Forewarn's programs")
    parser.add_argument("--only", choices=parts, action="append", help="repeatable; the default is all parts")
    parser.add_argument("--rounds", type=int, default=3)
    arguments = parser.parse_args()
    if arguments.rounds < 1:
        parser.error("--rounds must be at least 1")
    with lab.temporary(arguments.build.resolve(), topology.Topology(size=2)):
        for name in arguments.only or parts:
            health.bring_about(True, PATIENCE)
            parts[name](arguments.rounds)


if __name__ == "__main__":
    try:
        main()
    except LabError as error:
        sys.exit(f"bench_maintenance: {error}")
