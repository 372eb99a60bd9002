#!/usr/bin/python3 -B
"""Measures `forewarn rejoin --rebuild` on MariaDB, against mariadb-dump piped into mariadb.

`bench_maintenance.py --only database` measures the return of a former PostgreSQL primary.
"""

import argparse
import statistics
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from fwlab import lab, profile  # noqa: E402
from fwlab import node as nodes  # noqa: E402
from fwlab.shell import LabError, say, wait_for  # noqa: E402
from fwlab.topology import Topology  # noqa: E402
from fwlab.workloads import mariadb  # noqa: E402

TARGET: float = 0.5
LONGEST_SECONDS: int = 3600
# About 5 MB, which the replica applies without counting as lagging.
BATCH_ROWS: int = 20_000
SCHEMA: str = """CREATE DATABASE bench;
CREATE TABLE bench.orders (id bigint PRIMARY KEY, customer int, amount decimal(10, 2), note varchar(200),
    KEY (customer));
GRANT SELECT, SHOW VIEW, TRIGGER, EVENT ON bench.* TO dumper@'%' IDENTIFIED BY 'lab-secret'"""
# Only the large database is copied, and nothing waits for the cluster, so this flatters the dump.
DUMP: str = """set -o pipefail
mariadb --execute 'SET sql_log_bin = 0; DROP DATABASE bench'
mariadb-dump --host="$0" --user=dumper --password=lab-secret --single-transaction --databases bench |
    mariadb --init-command='SET sql_log_bin = 0'"""


def fill(primary: str, replica: str, megabytes: int) -> None:
    """Until the file of the table and its index has that size."""
    mariadb.sql(primary, SCHEMA)
    size = "SELECT allocated_size FROM information_schema.innodb_sys_tablespaces WHERE name = 'bench/orders'"
    rows = 0
    while int(mariadb.sql(primary, size)) < megabytes * 1e6:
        values = "seq, CRC32(seq) % 100000, seq % 9973, CONCAT(SHA2(seq, 512), SHA2(seq, 256))"
        batch = f"seq_{rows + 1}_to_{rows + BATCH_ROWS}"
        mariadb.sql(primary, f"USE bench; INSERT INTO orders SELECT {values} FROM {batch}")
        rows += BATCH_ROWS
        position = mariadb.sql(primary, "SELECT @@gtid_binlog_pos").strip()
        mariadb.sql(replica, f"DO MASTER_GTID_WAIT('{position}')")


def timed(node: str, *words: str) -> float:
    began = time.monotonic()
    nodes.enter(node, words, timeout=LONGEST_SECONDS)
    return time.monotonic() - began


def measure(megabytes: int, rounds: int) -> None:
    database = mariadb.MariaDB()
    with database.running() as primary:
        replica = profile.other(primary)
        fill(primary, replica, megabytes)
        checksum = mariadb.sql(primary, "CHECKSUM TABLE bench.orders")
        methods: dict[str, tuple[str, ...]] = {
            "rebuild": ("forewarn", "rejoin", "--rebuild", "--discard-data", "--timeout=600s"),
            "dump": ("bash", "-ec", DUMP, primary),
        }
        times: dict[str, list[float]] = {name: [] for name in methods}
        for _ in range(rounds):
            for name, words in methods.items():
                database.wait_current()
                times[name].append(timed(replica, *words))
                say(f"  {name}: {times[name][-1]:.1f} s")
                wait_for("equal copies", lambda: mariadb.sql(replica, "CHECKSUM TABLE bench.orders") == checksum, 60, 1)
        database.check_writes()
    ours, dump = map(statistics.median, times.values())
    say(f"{megabytes} MB: rebuild / dump: {ours / dump:.2f} ({ours:.1f} and {dump:.1f} s; target: {TARGET} at 1 GB)")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, help="the directory with Forewarn's programs")
    parser.add_argument("--megabytes", type=int, default=1000, help="the size of the database")
    parser.add_argument("--rounds", type=int, default=1)
    arguments = parser.parse_args()
    if arguments.megabytes < 1 or arguments.rounds < 1:
        parser.error("--megabytes and --rounds must be at least 1")
    with lab.temporary(arguments.build.resolve(), Topology(size=2, settings="shipped")):
        measure(arguments.megabytes, arguments.rounds)


if __name__ == "__main__":
    try:
        main()
    except LabError as error:
        sys.exit(f"bench_repairs: {error}")
