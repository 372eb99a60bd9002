"""What an administrator does to one node's copy of each database, without Forewarn."""

import abc
from collections.abc import Callable
from typing import NamedTuple

from .. import node as nodes
from ..workloads import mariadb, postgresql, redis
from ..workloads.postgresql import as_postgres
from ..workloads.resources import PATIENCE

# Enough to make a slowed copy last for several seconds.
BALLAST_MEGABYTES: int = 40


def shell(node: str, script: str) -> str:
    return str(nodes.enter(node, ["bash", "-ec", script], timeout=PATIENCE).stdout)


class Prerequisite(NamedTuple):
    """A setting that the database guide asks for."""

    name: str
    good: str
    bad: str
    # Takes the node and the value.
    change: Callable[[str, str], object]


class Copies(abc.ABC):
    # The mount point that holds a node's copy.
    disk: str

    @abc.abstractmethod
    def renew(self, node: str) -> None:
        """Replaces a stopped copy with the package's empty database, prepared as the guide says."""

    @abc.abstractmethod
    def prerequisites(self) -> list[Prerequisite]: ...

    def files(self, node: str) -> list[str]:
        return sorted(shell(node, f"find {self.disk} -type f -printf '%p %s %T@\\n'").splitlines())


class Rebuildable(Copies):
    """`rejoin --rebuild` replaces such a copy."""

    @abc.abstractmethod
    def add_ballast(self, primary: str) -> None:
        """A table that does not compress much, and that nothing changes afterwards."""

    @abc.abstractmethod
    def ballast(self, node: str) -> str:
        """Its checksum."""

    @abc.abstractmethod
    def ballast_file(self, node: str) -> str:
        """Its path, once the server has written it."""


class PostgresCopies(Rebuildable):
    disk = "/var/lib/postgresql"

    def __init__(self, is_paf: bool) -> None:
        self.is_paf = is_paf
        self.data = f"{self.disk}/{postgresql.version()}/main"
        self.settings = f"/etc/postgresql/{postgresql.version()}/main"
        self.programs = f"/usr/lib/postgresql/{postgresql.version()}/bin"

    def add_ballast(self, primary: str) -> None:
        content = "(SELECT string_agg(sha512(int8send(n * 16 + k)), '') FROM generate_series(0, 15) k) AS content"
        rows = f"generate_series(1, {BALLAST_MEGABYTES * 1000}::bigint) n"
        postgresql.sql(primary, f"CREATE TABLE ballast AS SELECT n, {content} FROM {rows}")
        postgresql.sql(primary, "CHECKPOINT")

    def ballast(self, node: str) -> str:
        return postgresql.sql(node, "SELECT count(*), md5(string_agg(md5(content), '' ORDER BY n)) FROM ballast")

    def ballast_file(self, node: str) -> str:
        postgresql.sql(node, "CHECKPOINT")
        return self.data + "/" + postgresql.sql(node, "SELECT pg_relation_filepath('ballast')")

    def replace(self, node: str, *program: str) -> None:
        """Under PAF, the node keeps its own connection to the primary."""
        own = shell(node, f"cat {self.data}/postgresql.auto.conf")
        shell(node, f"rm -rf {self.data}")
        as_postgres(node, *program, f"--pgdata={self.data}", "--no-sync")
        if self.is_paf:
            script = 'cd "$0"; printf %s "$1" >postgresql.auto.conf; touch standby.signal'
            as_postgres(node, "sh", "-ec", script, self.data, own)

    def take_base_backup(self, node: str, primary: str) -> None:
        self.replace(node, f"{self.programs}/pg_basebackup", f"--host={primary}", "--checkpoint=fast", "-w")

    def renew(self, node: str) -> None:
        self.replace(node, f"{self.programs}/initdb", "--locale=C")
        shell(
            node,
            f"""cd {self.data}; rm postgresql.conf pg_hba.conf pg_ident.conf
            find {self.disk} -mindepth 1 -maxdepth 2 ! -name .pgpass ! -path {self.data} \\
                ! -path {self.disk}/{postgresql.version()} -prune -exec rm -rf {{}} +
            sed -i '/added by pgsql RA/d' {self.settings}/postgresql.conf""",
        )

    def prerequisites(self) -> list[Prerequisite]:
        def start(node: str, value: str) -> str:
            return shell(node, f"echo {value} >{self.settings}/start.conf")

        def hints(node: str, value: str) -> None:
            as_postgres(node, "pg_conftool", postgresql.version(), "main", "set", "wal_log_hints", value)
            postgresql.sql(node, "SELECT pg_reload_conf()")

        return [Prerequisite("start.conf", "manual", "auto", start), Prerequisite("wal_log_hints", "on", "off", hints)]


class MariaDBCopies(Rebuildable):
    disk = "/var/lib/mysql"

    def add_ballast(self, primary: str) -> None:
        content = ", ".join(f"UNHEX(SHA2(seq * 16 + {k}, 512))" for k in range(16))
        mariadb.sql(
            primary,
            f"""USE lab; CREATE TABLE ballast (n int PRIMARY KEY, content varbinary(1024));
            INSERT INTO ballast SELECT seq, CONCAT({content}) FROM seq_1_to_{BALLAST_MEGABYTES * 1000}""",
        )

    def ballast(self, node: str) -> str:
        return mariadb.sql(node, "SELECT count(*), sum(crc32(content)) FROM lab.ballast").strip()

    def ballast_file(self, node: str) -> str:
        return f"{self.disk}/lab/ballast.ibd"

    def renew(self, node: str) -> None:
        shell(node, f"find {self.disk} -mindepth 1 -delete")
        options = ["--user=mysql", f"--tmpdir={mariadb.TEMPORARY}", "--skip-log-bin"]
        nodes.enter(node, ["mariadb-install-db", *options, "--skip-test-db"], timeout=PATIENCE)
        grants = "".join(f"{grant};" for grant in mariadb.ACCOUNTS.split(";") if "TO replication@" in grant)
        text = f"FLUSH PRIVILEGES;{grants}\n"
        nodes.enter(node, ["mariadbd", *options, "--bootstrap"], timeout=PATIENCE, text_input=text)

    def prerequisites(self) -> list[Prerequisite]:
        def change(node: str, value: str) -> None:
            shell(node, f"sed -i 's/^sync_binlog.*/sync_binlog = {value}/' /etc/mysql/mariadb.conf.d/70-cluster.cnf")
            mariadb.sql(node, f"SET GLOBAL sync_binlog = {value}")

        return [Prerequisite("sync_binlog", "1", "0", change)]


class RedisCopies(Copies):
    disk = "/var/lib/redis"

    def renew(self, node: str) -> None:
        shell(node, f"find {self.disk} -mindepth 1 -delete")

    def prerequisites(self) -> list[Prerequisite]:
        def change(node: str, value: str) -> None:
            shell(node, f"sed -i 's/^appendonly .*/appendonly {value}/' /etc/redis/redis.conf")
            redis.Redis().ask(node, "CONFIG", "SET", "appendonly", value)

        return [Prerequisite("appendonly", "yes", "no", change)]
