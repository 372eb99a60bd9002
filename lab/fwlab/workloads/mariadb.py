"""MariaDB with Debian's configuration: a primary with a replica, or Galera."""

import shutil

from .. import audit, topology
from .. import node as nodes
from ..shell import run
from . import resources, samples
from .database import ADDRESS, Database, SessionWriter, empty
from .resources import PATIENCE

ACCOUNTS: str = """FLUSH PRIVILEGES;
GRANT ALL ON *.* TO replication@localhost IDENTIFIED BY 'lab-secret';
GRANT REPLICATION SLAVE, BINLOG MONITOR, RELOAD, SELECT, SHOW VIEW, TRIGGER, EVENT ON *.*
    TO replication@'%' IDENTIFIED BY 'lab-secret';
CREATE DATABASE lab;
CREATE TABLE lab.numbers (number bigint PRIMARY KEY);
GRANT INSERT ON lab.* TO writer@'%' IDENTIFIED BY 'lab-secret';
"""
# All nodes share /tmp, where a starting server deletes the temporary tables of the others.
TEMPORARY: str = "/dev/shm"
CLIENT: list[str] = ["/usr/bin/mariadb", "--no-defaults", "--batch", "--unbuffered", "--skip-column-names"]


def sql(node: str, statement: str, timeout: float = PATIENCE) -> str:
    return str(nodes.enter(node, [*CLIENT, "--execute", statement], timeout=timeout).stdout)


class MariaDB(Database):
    name = "mariadb"
    sample_data: str = samples.MARIADB_TYPES + samples.MARIADB_EXTREMES

    def __init__(self) -> None:
        login = [f"--host={ADDRESS}", "--user=writer", "--password=lab-secret", "--connect-timeout=1"]
        self.client = SessionWriter(
            [*CLIENT, *login, "--skip-reconnect"], "INSERT INTO lab.numbers VALUES (%d); SELECT @@hostname;"
        )

    def settings(self, node: str) -> str:
        return f"server_id = {topology.node_ids()[node]}\nlog_bin = mariadb-bin\nsync_binlog = 1\n"

    def create(self, first: str) -> None:
        for node in topology.nodes():
            disk = nodes.directory(node) / "disk"
            empty(node, "mysql")
            empty(node, "etc-mysql")
            run(["cp", "-aT", "/etc/mysql", disk / "etc-mysql"])
            shutil.chown(disk / "mysql", "mysql", "mysql")
            nodes.enter(node, ["install", "-d", "-o", "mysql", "/var/log/mysql", "/run/mysqld"])
        options = ["--user=mysql", f"--tmpdir={TEMPORARY}"]
        nodes.enter(first, ["mariadb-install-db", *options, "--skip-test-db"], timeout=PATIENCE)
        statements = ACCOUNTS + self.sample_data
        nodes.enter(first, ["mariadbd", *options, "--bootstrap"], timeout=PATIENCE, text_input=statements)
        for node in topology.nodes():
            disk = nodes.directory(node) / "disk"
            if node != first:
                run(["cp", "-aT", nodes.directory(first) / "disk/mysql", disk / "mysql"], PATIENCE)
            text = f"[mysqld]\nbind_address = 0.0.0.0\nskip_name_resolve\ntmpdir = {TEMPORARY}\n"
            text += f"event_scheduler = ON\n{self.settings(node)}"
            (disk / "etc-mysql/mariadb.conf.d/70-cluster.cnf").write_text(text)

    def configuration(self) -> str:
        return resources.example("mariadb.xml", {"192.0.2.50": ADDRESS, "CHANGE-ME": "lab-secret"})

    def load_samples(self, primary: str) -> None:
        sql(primary, samples.MARIADB_EVENT)

    def read_copy(self, node: str) -> audit.Copy:
        return audit.Copy.parse(sql(node, samples.MARIADB_COPY, audit.READ_SECONDS))

    def stored(self, node: str) -> set[int]:
        return set(map(int, sql(node, "SELECT number FROM lab.numbers").split()))

    def set_lagging(self, node: str, is_lagging: bool) -> None:
        sql(node, f"STOP SLAVE; CHANGE MASTER TO MASTER_DELAY = {3600 if is_lagging else 0}; START SLAVE")


class Galera(MariaDB):
    name = "galera"
    has_one_writer = False

    def settings(self, node: str) -> str:
        return f"""wsrep_on = ON
wsrep_provider = /usr/lib/galera/libgalera_smm.so
wsrep_cluster_address = gcomm://{",".join(topology.nodes())}
binlog_format = ROW
"""

    def configuration(self) -> str:
        return resources.example("galera.xml", {"192.0.2.50": ADDRESS})

    def stored(self, node: str) -> set[int]:
        return set(map(int, sql(node, "SET wsrep_sync_wait = 1; SELECT number FROM lab.numbers").split()))

    def set_lagging(self, node: str, is_lagging: bool) -> None:
        sql(node, f"SET GLOBAL wsrep_desync = {'ON' if is_lagging else 'OFF'}")
