"""The workloads of a history: how to read each copy, and what its mode promises."""

import abc
import contextlib
import threading
from collections.abc import Callable, Iterator

from .. import cluster, profile, topology
from .. import node as nodes
from ..shell import LabError, Violation, run
from ..workloads import hypervisor, mariadb, postgresql, redis, resources, shared_disk, vm
from ..workloads.database import Database
from ..workloads.postgresql_agents import PAF, PostgreSQL
from ..workloads.writer import Acknowledgement, Writer, in_background
from .copies import Copies, MariaDBCopies, PostgresCopies, RedisCopies

# Each write also updates one of these rows. An update that is skipped or repeated leaves a wrong count.
TALLIES: str = "INSERT INTO tallies VALUES " + ", ".join(f"({digit}, 0)" for digit in range(10))
COUNT: str = "UPDATE tallies SET writes = writes + 1 WHERE digit = NEW.number % 10"
MISCOUNTED: str = (
    "SELECT count(*) FROM tallies WHERE writes <> (SELECT count(*) FROM numbers WHERE number % 10 = digit)"
)


class Subject(abc.ABC):
    size: int = 2
    # That of replication; None if the lab cannot break it.
    port: int | None = None
    most_writers: int = 1
    # A survivor has every acknowledged write, so it takes over after a split of any length.
    is_synchronous: bool = True
    copies: Copies | None = None
    client: Writer

    @abc.abstractmethod
    def running(self) -> contextlib.AbstractContextManager[object]: ...

    @abc.abstractmethod
    def holder(self) -> str | None:
        """The node that serves the client."""

    @abc.abstractmethod
    def stored(self, node: str) -> set[int]: ...

    @abc.abstractmethod
    def is_writable(self, node: str) -> bool: ...

    def transfer_ports(self) -> str:
        """The TCP port, or range of them, through which data reaches the other nodes."""
        return str(self.port)

    def configuration(self) -> str:
        raise LabError("only a database's example can be loaded again")

    def counts_as_in_sync(self, node: str) -> bool:
        return False

    def outlives_primary(self, write: Acknowledgement) -> bool:
        """The mode promises to keep this write even if the primary crashes right after it."""
        return True

    def disconnect_replicas(self, primary: str) -> None:
        raise LabError("this workload has no replication that the lab can break")

    def pivot(self, node: str) -> None:
        raise LabError("only a guest can change its disk")


class Replicated(Subject):
    def __init__(self, database: Database) -> None:
        self.database = database
        self.client = database.client

    @abc.abstractmethod
    def miscounted(self, node: str) -> bool: ...

    def running(self) -> contextlib.AbstractContextManager[object]:
        return self.database.running()

    def holder(self) -> str | None:
        return self.database.holder()

    def configuration(self) -> str:
        return self.database.configuration()

    def stored(self, node: str) -> set[int]:
        if self.miscounted(node):
            raise Violation(f"the updated rows on {node} do not match its written rows")
        return self.database.stored(node)

    def counts_as_in_sync(self, node: str) -> bool:
        return bool(cluster.attribute(node, f"{self.database.name}-lag-status") == "current")


class CountingPostgreSQL(PostgreSQL):
    def prepare_writes(self) -> None:
        super().prepare_writes()
        postgresql.sql(
            self.wait_holder(),
            f"""CREATE TABLE tallies (digit int PRIMARY KEY, writes int); {TALLIES};
            CREATE FUNCTION tally() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN {COUNT}; RETURN NULL; END';
            CREATE TRIGGER tally AFTER INSERT ON numbers FOR EACH ROW EXECUTE FUNCTION tally()""",
        )


class CountingPAF(CountingPostgreSQL, PAF):
    pass


class Postgres(Replicated):
    port = 5432

    def __init__(self, is_paf: bool) -> None:
        super().__init__(CountingPAF() if is_paf else CountingPostgreSQL())
        self.is_synchronous, self.copies = not is_paf, PostgresCopies(is_paf)

    def miscounted(self, node: str) -> bool:
        return postgresql.sql(node, MISCOUNTED) != "0"

    def is_writable(self, node: str) -> bool:
        return postgresql.sql(node, "SELECT pg_is_in_recovery()") == "f"

    def outlives_primary(self, write: Acknowledgement) -> bool:
        return self.is_synchronous

    def disconnect_replicas(self, primary: str) -> None:
        postgresql.sql(primary, "SELECT pg_terminate_backend(pid) FROM pg_stat_replication")


class CountingMariaDB(mariadb.MariaDB):
    def prepare_writes(self) -> None:
        mariadb.sql(
            self.wait_holder(),
            f"""USE lab; CREATE TABLE tallies (digit int PRIMARY KEY, writes int); {TALLIES};
            CREATE TRIGGER tally AFTER INSERT ON numbers FOR EACH ROW {COUNT}""",
        )


class CountingGalera(CountingMariaDB, mariadb.Galera):
    pass


class MariaDB(Replicated):
    port: int | None = 3306
    is_synchronous = False
    copies: Copies | None = MariaDBCopies()

    def __init__(self, database: Database | None = None) -> None:
        super().__init__(database or CountingMariaDB())

    def miscounted(self, node: str) -> bool:
        return mariadb.sql(node, f"USE lab; {MISCOUNTED}").strip() != "0"

    def is_writable(self, node: str) -> bool:
        return mariadb.sql(node, "SELECT @@read_only IN ('0', 'OFF')").strip() == "1"

    def outlives_primary(self, write: Acknowledgement) -> bool:
        return False

    def disconnect_replicas(self, primary: str) -> None:
        dumps = "SELECT id FROM information_schema.processlist WHERE command = 'Binlog Dump'"
        for thread in mariadb.sql(primary, dumps).split():
            mariadb.sql(primary, f"KILL {thread}")


class Galera(MariaDB):
    size = most_writers = 3
    port = copies = None
    is_synchronous = True

    def __init__(self) -> None:
        super().__init__(CountingGalera())

    def transfer_ports(self) -> str:
        return "4567-4568"

    def outlives_primary(self, write: Acknowledgement) -> bool:
        return True


class CountingClient(redis.SetClient):
    """Also records the writes that WAIT did not confirm."""

    def write(self, ask: Callable[[str], bytes], number: int) -> str:
        script = "redis.call('SADD', KEYS[1], ARGV[1]) redis.call('INCR', KEYS[2]) return 1"
        if ask(f'EVAL "{script}" 2 numbers writes {number}') != b":1":
            return ""
        return "confirmed" if ask("WAIT 1 50") == b":1" else "stored"


class Redis(Replicated):
    port = 6379
    is_synchronous = False
    copies = RedisCopies()

    def __init__(self) -> None:
        self.server = redis.Redis()
        self.server.client = CountingClient()
        super().__init__(self.server)

    def miscounted(self, node: str) -> bool:
        script = "return redis.call('SCARD', KEYS[1]) - (redis.call('GET', KEYS[2]) or 0)"
        return self.server.ask(node, "EVAL_RO", script, "2", "numbers", "writes").strip() != "0"

    def is_writable(self, node: str) -> bool:
        return self.server.ask(node, "ROLE").startswith("master")

    def outlives_primary(self, write: Acknowledgement) -> bool:
        return write.answer == "confirmed"

    def disconnect_replicas(self, primary: str) -> None:
        self.server.ask(primary, "CLIENT", "KILL", "TYPE", "replica")


class Guest(Subject):
    """On a shared disk."""

    def __init__(self) -> None:
        self.disks = contextlib.ExitStack()

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        with self.disks, vm.running(cluster.active(), is_shared=True) as machine, in_background(self.boot_hosts):
            self.client = machine.client
            yield

    def transfer_ports(self) -> str:
        """libvirt's range for migrations."""
        return "49152-49215"

    def boot_hosts(self, done: threading.Event) -> None:
        """The lab's nodes do not start libvirt by themselves."""
        booted = {node: nodes.init(node).pid for node in topology.nodes()}
        while not done.wait(0.1):
            for node, known in booted.items():
                if (pid := nodes.init(node).pid) not in (None, known):
                    with contextlib.suppress(LabError):
                        nodes.enter(node, ["test", "-e", "/run/lab/booted"])
                        hypervisor.boot(node)
                        booted[node] = pid

    def holder(self) -> str | None:
        return next((node for node, role in resources.instances(vm.NAME).items() if role == "Started"), None)

    def stored(self, node: str) -> set[int]:
        """On the disk that the guest uses now."""
        name = hypervisor.virsh(node, "domblklist", vm.NAME).split()[1]
        count = self.client.acknowledged[-1].number + 1
        with open(profile.RUN / f"{name}.img", "rb") as disk:
            return {number for number in range(count) if disk.read(vm.SECTOR).startswith(b"%d\n" % number)}

    def is_writable(self, node: str) -> bool:
        return vm.NAME in hypervisor.virsh(node, "list", "--state-running", "--name").split()

    def pivot(self, node: str) -> None:
        image = self.disks.enter_context(shared_disk.exported("second-disk", 10811))
        run(["truncate", f"--reference={shared_disk.IMAGE}", image])
        host = f"<host name='{shared_disk.ADDRESS}' port='10811'/>"
        source = f"<source protocol='nbd' name='second-disk'>{host}</source>"
        disk = f"<disk type='network'><driver type='raw'/>{source}</disk>"
        nodes.enter(node, ["tee", "/run/lab/disk.xml"], text_input=disk)
        options = ["--xml", "/run/lab/disk.xml", "--reuse-external", "--pivot", "--transient-job"]
        hypervisor.virsh(node, "blockcopy", vm.NAME, "vda", *options)


SUBJECTS: dict[str, Callable[[], Subject]] = {
    "pgsql": lambda: Postgres(is_paf=False),
    "paf": lambda: Postgres(is_paf=True),
    "mariadb": MariaDB,
    "galera": Galera,
    "redis": Redis,
    "guest": Guest,
}
