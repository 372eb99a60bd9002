"""A PostgreSQL primary and its synchronous standby, configured by the shipped example, with a client."""

import contextlib
import math
import pathlib
import shutil
from collections.abc import Iterator

from .. import audit, cluster, profile
from .. import node as nodes
from ..shell import LabError, run, wait_for
from . import resources, samples
from .database import ADDRESS, SessionWriter, empty
from .resources import PATIENCE
from .writer import in_background

NAME = "pg"
STOCK_AGENT: str = "/usr/lib/ocf/resource.d/heartbeat/pgsql"
ACCESS = "local all postgres peer\nhost all postgres 10.61.0.0/24 trust\n"
REPLICATION_ACCESS = "host replication postgres 10.61.0.0/24 trust\n"
SETTINGS = (
    "listen_addresses=*",
    "ssl=off",
    "wal_keep_size=256MB",
    "wal_log_hints=on",
    "wal_retrieve_retry_interval=1s",
)


def version() -> str:
    """The newest major version that is installed."""
    found = [server.parts[-3] for server in pathlib.Path("/usr/lib/postgresql").glob("*/bin/postgres")]
    if not found:
        raise LabError("PostgreSQL is not installed; run: lab/tools/install-packages")
    return max(found, key=float)


def psql() -> list[str]:
    return [f"/usr/lib/postgresql/{version()}/bin/psql", "-XAtqw", "-v", "ON_ERROR_STOP=1"]


def as_postgres(node: str, *words: str, timeout: float = PATIENCE) -> str:
    """Without the caller's environment, whose PGHOST could name another server."""
    argv = ["runuser", "-u", "postgres", "--", "env", "-i", "PATH=/usr/bin:/bin", *words]
    return str(nodes.enter(node, argv, timeout=timeout).stdout).strip()


def sql(node: str, statement: str) -> str:
    return as_postgres(node, *psql(), "-c", statement)


def script(node: str, commands: tuple[str, ...], timeout: float = PATIENCE) -> str:
    options = ["--field-separator=\t", *(f"--command={command}" for command in commands)]
    return as_postgres(node, *psql(), *options, timeout=timeout)


def load_samples(primary: str) -> None:
    script(primary, samples.POSTGRESQL)


def read_copy(node: str) -> audit.Copy:
    return audit.Copy.parse(script(node, samples.POSTGRESQL_COPY, audit.READ_SECONDS))


class RowClient(SessionWriter):
    """Commits one row at a time through the cluster's address. The answer is the name of the node."""

    # The connection notices a lost server by itself, and a commit may have to wait for a stalled standby.
    ANSWER_SECONDS = math.inf

    def __init__(self) -> None:
        server = f"host={ADDRESS} user=postgres connect_timeout=2 tcp_user_timeout=2000"
        # The second statement runs only if the first has committed.
        statement = "INSERT INTO numbers VALUES (%d); SHOW cluster_name;"
        super().__init__([*psql(), f"{server} keepalives_idle=1 keepalives_interval=1"], statement)

    def wait_on(self, node: str, since: int) -> int:
        """Waits until a node commits the rows. Returns the time of its first commit after `since`."""
        wait_for(f"commits on {node}", lambda: self.acknowledged[-1].answer == node, PATIENCE)
        self.wait_served()
        return next(entry.at for entry in self.acknowledged if entry.answer == node and entry.at > since)

    def check_rows(self, node: str) -> int:
        return self.check_stored(node, lambda: set(map(int, sql(node, "SELECT number FROM numbers").split())))


def correct_stock_agent(node: str) -> None:
    """Until the node's next boot, as release 0.5.0 needed it."""
    script: str = 'sed "/CAN_NOT_PROMOTE=/s/-INFINITY/-1000000/" "$0" | install /dev/stdin "$1"; mount --bind "$1" "$0"'
    nodes.enter(node, ["sh", "-ec", script, STOCK_AGENT, "/var/cache/pgsql"])


def allow_replication(node: str, allowed: bool) -> None:
    """Takes effect when the server starts or reloads."""
    rules = nodes.directory(node) / f"disk/etc-postgresql/{version()}/main/pg_hba.conf"
    rules.write_text(ACCESS + (REPLICATION_ACCESS if allowed else ""))


def commit_alone(primary: str) -> None:
    """Leaves a commit that the standby never gets. The primary has to crash next."""
    nodes.enter(primary, ["kill", "-STOP", *sql(primary, "SELECT pid FROM pg_stat_replication").split()])
    sql(primary, "SET synchronous_commit = local; CREATE TABLE stranded ()")


def wait_synchronous(standby: str) -> None:
    def is_synchronous() -> bool:
        states = [cluster.attribute(standby, f"{NAME}-{name}") for name in ("status", "lag-status")]
        return states == ["HS:sync", "current"]

    wait_for(f"{standby} to be a synchronous standby that keeps up", is_synchronous, PATIENCE, 0.5)
    resources.wait_idle()


def create(primary: str, statement: str = "") -> None:
    """A new database cluster on one node, and a cold copy of it on the other."""
    places = ("postgresql", "etc-postgresql")
    for node in profile.PAIR:
        for place in places:
            empty(node, place)
            shutil.chown(nodes.directory(node) / "disk" / place, "postgres", "postgres")
        nodes.enter(node, ["install", "-d", "-o", "postgres", "/run/postgresql", "/var/log/postgresql"])
    options = ["--locale=C", "--port=5432", "--start-conf=manual", *(f"--pgoption={entry}" for entry in SETTINGS)]
    as_postgres(primary, "pg_createcluster", *options, version(), "main", "--", "--no-sync")
    if statement:
        server = f"/usr/lib/postgresql/{version()}/bin/postgres --single -D /etc/postgresql/{version()}/main postgres"
        as_postgres(primary, "sh", "-c", f'echo "$0" | {server}', statement)
    allow_replication(primary, True)
    for place in places:
        run(["cp", "-aT", *(nodes.directory(node) / "disk" / place for node in (primary, profile.other(primary)))])
    for node in profile.PAIR:
        as_postgres(node, "pg_conftool", version(), "main", "set", "cluster_name", node)
        status = "LATEST" if node == primary else "DISCONNECT"
        resources.command("crm_attribute", "--node", node, "--name", f"{NAME}-data-status", "--update", status)


@contextlib.contextmanager
def running(primary: str) -> Iterator[RowClient]:
    """The client commits on `primary`, and the other node is its synchronous standby."""
    create(primary)
    settings = {"192.0.2.50": ADDRESS, "/15/": f"/{version()}/", '"max_lag" value="5"': '"max_lag" value="2"'}
    with resources.configured(resources.example("postgresql.xml", settings)):
        wait_synchronous(profile.other(primary))
        sql(primary, "CREATE TABLE numbers (number bigint PRIMARY KEY)")
        load_samples(primary)
        client = RowClient()
        with in_background(client.run):
            client.wait_served()
            with audit.registered(audit.Replicated(NAME, ADDRESS, client, read_copy)):
                yield client
