#!/usr/bin/python3 -B
"""bench_databases.py BUILD [ROUNDS [DATABASE...]]: a client's longest gap in a drain, against a manual move with pcs;
for PostgreSQL also after a dead service link, with a separate replication link; and after a crash of the primary."""

import contextlib
import pathlib
import statistics
import sys
from collections.abc import Callable, Iterator

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from fwlab import agent, cluster, lab, network  # noqa: E402
from fwlab import node as nodes  # noqa: E402
from fwlab.shell import boottime, say, wait_for  # noqa: E402
from fwlab.topology import Topology  # noqa: E402
from fwlab.workloads import resources  # noqa: E402
from fwlab.workloads.database import Database  # noqa: E402
from fwlab.workloads.mariadb import Galera, MariaDB  # noqa: E402
from fwlab.workloads.postgresql_agents import PAF, PostgreSQL  # noqa: E402
from fwlab.workloads.redis import Redis, SetClient  # noqa: E402
from fwlab.workloads.resources import PATIENCE  # noqa: E402

TARGET: float = 1.2
DEBOUNCE: float = 4
KINDS: dict[str, Callable[[], Database]] = {
    "pgsql": lambda: PostgreSQL(True),
    "paf": lambda: PAF(True),
    "redis": Redis,
    "mariadb": MariaDB,
    "galera": Galera,
}


def forewarn(node: str, *words: str) -> None:
    nodes.enter(node, ["forewarn", *words], timeout=2 * PATIENCE)


def drain(database: Database, node: str) -> None:
    forewarn(node, "drain", node)
    forewarn(node, "undrain", node)


def manual(database: Database, node: str) -> None:
    """Galera has no primary to move, so its member is stopped."""
    clone: str = f"{database.name}-clone"
    move, undo = ["resource", "ban", clone, node, "--promoted"], ["resource", "clear", clone]
    if database.name == "galera":
        move, undo = ["node", "standby", node, "--wait"], ["node", "unstandby", node]
    nodes.enter(node, ["pcs", *move], timeout=PATIENCE)
    wait_for("the move", lambda: database.holder() not in (None, node), PATIENCE, 0.5)
    nodes.enter(node, ["pcs", *undo], timeout=PATIENCE)


def cut_link(database: Database, node: str) -> None:
    network.set_service_links((node,), "down")


def crash(database: Database, node: str) -> None:
    if isinstance(database.client, SetClient):
        # No replica is left to confirm a write.
        database.client.waits = False
    nodes.power(node, "crash")


def gap(database: Database, move: Callable[[Database, str], None]) -> float:
    node: str = database.wait_holder()
    wait_for("a drain to be possible", lambda: agent.command(node, "drain", node, "--dry-run").returncode == 0, 180, 2)
    start: int = boottime()
    move(database, node)
    wait_for("the move", lambda: database.holder() not in (None, node), PATIENCE, 0.5)
    # An asynchronous replica may lack the last writes before a crash.
    (database.client.wait_served if move is crash else database.check_writes)()
    seconds: float = database.client.gap_ms(start) / 1000
    if move in (drain, manual):
        resources.wait_idle()
        forewarn(node, "rejoin", "--discard-data")
        database.wait_current()
    return seconds


@contextlib.contextmanager
def running(build: pathlib.Path, name: str) -> Iterator[Database]:
    database: Database = KINDS[name]()
    with lab.temporary(build, Topology(settings="shipped", size=3 if name == "galera" else 2)):
        cluster.prefer_ring(1)
        with database.running():
            yield database


def measure(build: pathlib.Path, name: str, rounds: int) -> None:
    with running(build, name) as database:
        pairs: list[tuple[float, float]] = [(gap(database, drain), gap(database, manual)) for _ in range(rounds)]
        ours, theirs = (statistics.median(side) for side in zip(*pairs, strict=True))
        say(f"{name}: drain {ours:.1f} s, pcs {theirs:.1f} s, ratio {ours / theirs:.2f} (target {TARGET}): {pairs}")
        if isinstance(database, PostgreSQL):
            wait_for("both links to count as working", cluster.links_work, 120, 1)
            say(f"{name}: dead link {gap(database, cut_link):.1f} s (target {DEBOUNCE + 2 * ours:.1f} s)")
    with running(build, name) as database:
        say(f"{name}: crash of {database.wait_holder()} {gap(database, crash):.1f} s")


if __name__ == "__main__":
    if len(sys.argv) < 2 or not set(sys.argv[3:]) <= set(KINDS):
        sys.exit(__doc__)
    for kind in sys.argv[3:] or KINDS:
        measure(pathlib.Path(sys.argv[1]).absolute(), kind, int(sys.argv[2]) if len(sys.argv) > 2 else 2)
