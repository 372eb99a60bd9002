"""PostgreSQL under either resource agent, replicating with a password over the service link or the second one."""

import shutil
from pathlib import Path

from .. import audit, profile, settings, topology
from .. import node as nodes
from . import postgresql, resources
from .database import ADDRESS, Database
from .postgresql import RowClient, as_postgres, sql, version

REPLICATION_ADDRESS: str = "10.62.0.101"
PASSWORD: str = "lab-secret"
ACCESS: str = """local all postgres peer
host all postgres 10.61.0.254/32 trust
host all,replication postgres 10.60.0.0/14 scram-sha-256
"""
SECOND_ADDRESS: str = f"""<primitive id="pg-replication" class="ocf" provider="heartbeat" type="IPaddr2">
<instance_attributes id="pg-replication-i"><nvpair id="pg-replication-ip" name="ip" value="{REPLICATION_ADDRESS}"/>
</instance_attributes></primitive></resources>"""
SECOND_CONSTRAINTS: str = """<rsc_colocation id="pg-replication-with" rsc="pg-replication" with-rsc="pg-clone"
with-rsc-role="Promoted" score="INFINITY"/><rsc_order id="pg-replication-last" first="pg-clone" first-action="demote"
then="pg-replication" then-action="stop" symmetrical="false" kind="Optional"/></constraints>"""


def data_directory(node: str) -> Path:
    folder: Path = nodes.directory(node) / f"disk/postgresql/{version()}/main"
    return folder


class PostgreSQL(Database):
    """With the pgsql agent and a synchronous standby."""

    name = postgresql.NAME
    example: str = "postgresql.xml"

    def __init__(self, has_own_link: bool = False) -> None:
        self.client = RowClient()
        self.has_own_link = has_own_link

    def create(self, first: str) -> None:
        postgresql.create(first, f"ALTER ROLE postgres PASSWORD '{PASSWORD}'")
        for node in profile.PAIR:
            disk = nodes.directory(node) / "disk"
            (disk / f"etc-postgresql/{version()}/main/pg_hba.conf").write_text(ACCESS)
            # As PostgreSQL's manual has it. Only pg_rewind needs the second line.
            self.write_passwords(node, self.password_entries())
            if self.has_own_link:
                settings.change(node, {"nic": {"replication": ["eth1"]}})

    def password_entries(self) -> list[str]:
        return ["replication", "template1"]

    def write_passwords(self, node: str, databases: list[str]) -> None:
        lines = "".join(f"*:5432:{name}:postgres:{PASSWORD}\n" for name in databases)
        as_postgres(node, "sh", "-c", 'umask 077; printf %s "$0" >/var/lib/postgresql/.pgpass', lines)

    def configuration(self) -> str:
        edits = {"/15/": f"/{version()}/"}
        if self.has_own_link:
            edits['"master_ip" value="192.0.2.50"'] = f'"master_ip" value="{REPLICATION_ADDRESS}"'
            edits |= {"</resources>": SECOND_ADDRESS, "</constraints>": SECOND_CONSTRAINTS}
        return resources.example(self.example, edits | {"192.0.2.50": ADDRESS})

    def wait_current(self) -> None:
        postgresql.wait_synchronous(profile.other(self.wait_holder()))

    def prepare_writes(self) -> None:
        sql(self.wait_holder(), "CREATE TABLE numbers (number bigint PRIMARY KEY)")

    def load_samples(self, primary: str) -> None:
        postgresql.load_samples(primary)

    def read_copy(self, node: str) -> audit.Copy:
        return postgresql.read_copy(node)

    def stored(self, node: str) -> set[int]:
        return set(map(int, sql(node, "SELECT number FROM numbers").split()))

    def set_lagging(self, node: str, is_lagging: bool) -> None:
        sql(node, f"SELECT pg_wal_replay_{'pause' if is_lagging else 'resume'}()")


class InitdbLayout(PostgreSQL):
    """As on RHEL: the configuration and the logs are in the data directory."""

    FILES: tuple[str, ...] = ("postgresql.conf", "pg_hba.conf", "log/old.log")

    def create(self, first: str) -> None:
        super().create(first)
        for node in profile.PAIR:
            lines = [f"cluster_name='{node}'", "logging_collector=on"]
            lines += ["{}='{}'".format(*entry.split("=")) for entry in postgresql.SETTINGS]
            as_postgres(node, "mkdir", f"/var/lib/postgresql/{version()}/main/log")
            for name, text in zip(self.FILES, ("\n".join(lines), ACCESS, ""), strict=True):
                (data_directory(node) / name).write_text(f"{text}\n# {node}\n")
                shutil.chown(data_directory(node) / name, "postgres", "postgres")

    def configuration(self) -> str:
        return super().configuration().replace("/etc/postgresql/", "/var/lib/postgresql/")

    def own_files(self, node: str) -> list[str]:
        """Without the line that the resource agent adds."""
        texts = [(data_directory(node) / name).read_text() for name in self.FILES]
        return [line for text in texts for line in text.splitlines() if not line.startswith("include")]


class PAF(PostgreSQL):
    """With an asynchronous standby. Each node's connection is in its data directory, where a copy would replace it."""

    example = "postgresql-paf.xml"

    def create(self, first: str) -> None:
        super().create(first)
        for node in profile.PAIR:
            peer = profile.other(node)
            host = f"10.6{2 if self.has_own_link else 1}.0.{topology.node_ids()[peer]}"
            # PAF passes Pacemaker's HOME on, which is root's in the lab.
            connection = f"host={host} application_name={node} passfile=/var/lib/postgresql/.pgpass"
            (data_directory(node) / "postgresql.auto.conf").write_text(f"primary_conninfo = '{connection}'\n")
        as_postgres(profile.other(first), "touch", f"/var/lib/postgresql/{version()}/main/standby.signal")

    def own_files(self, node: str) -> list[str]:
        return [(data_directory(node) / "postgresql.auto.conf").read_text()]

    def password_entries(self) -> list[str]:
        return ["replication", "postgres"]

    def configuration(self) -> str:
        return resources.example(self.example, {"/15/": f"/{version()}/", "192.0.2.50": ADDRESS})

    def wait_current(self) -> None:
        Database.wait_current(self)

    def interrupt_rewind(self, node: str) -> None:
        """Leaves what an interrupted rejoin does: its marks, the kept files, and the primary's settings."""
        own, folder = data_directory(node) / "postgresql.auto.conf", f"/var/lib/postgresql/.forewarn-{self.name}"
        as_postgres(node, "mkdir", "-p", f"{folder}/forewarn-kept")
        as_postgres(node, "touch", f"{folder}/PGSQL.lock", f"{folder}/forewarn-rewinding")
        as_postgres(node, "cp", f"/var/lib/postgresql/{version()}/main/{own.name}", f"{folder}/forewarn-kept")
        own.write_text(self.own_files(profile.other(node))[0])
