"""What the drills and benchmarks need of any replicated database."""

import abc
import contextlib
import select
import subprocess
import threading
import time
from collections.abc import Callable, Iterator

from .. import audit, cluster, topology
from .. import node as nodes
from ..shell import run, wait_for
from . import resources
from .resources import PATIENCE
from .writer import Acknowledgement, Writer, in_background

ADDRESS: str = "10.61.0.101"


def empty(node: str, place: str) -> None:
    """Deletes what an earlier drill left in a directory of the node's disk, such as a copy's generation."""
    run(["find", nodes.directory(node) / "disk" / place, "-mindepth", "1", "-delete"])


class SessionWriter(Writer):
    """Writes through a database's own client, which prints one line for each statement that succeeded."""

    # A connection to an address that has moved may never answer.
    ANSWER_SECONDS: float = 2

    def __init__(self, argv: list[str], statement: str) -> None:
        super().__init__()
        self.argv, self.statement = argv, statement

    @contextlib.contextmanager
    def connect(self, done: threading.Event) -> Iterator[Callable[[int], str]]:
        pipe = subprocess.PIPE
        with subprocess.Popen(self.argv, bufsize=0, stdin=pipe, stdout=pipe, stderr=subprocess.DEVNULL, env={}) as tool:

            def write(number: int) -> str:
                assert tool.stdin and tool.stdout
                tool.stdin.write(f"{self.statement % number}\n".encode())
                deadline = time.monotonic() + self.ANSWER_SECONDS
                while not done.is_set() and time.monotonic() < deadline:
                    if select.select([tool.stdout], [], [], 0.2)[0]:
                        return tool.stdout.readline().decode().strip()
                return ""

            try:
                yield write
            finally:
                tool.kill()


class Database(abc.ABC):
    """One of the shipped examples. `name` is the id of its primitive."""

    name: str
    client: Writer
    has_one_writer: bool = True

    @abc.abstractmethod
    def create(self, first: str) -> None:
        """Prepares every node, as the guide says."""

    @abc.abstractmethod
    def configuration(self) -> str: ...

    @abc.abstractmethod
    def stored(self, node: str) -> set[int]: ...

    @abc.abstractmethod
    def set_lagging(self, node: str, is_lagging: bool) -> None: ...

    @abc.abstractmethod
    def load_samples(self, primary: str) -> None:
        """Adds the data of `samples` that `create` has not."""

    @abc.abstractmethod
    def read_copy(self, node: str) -> audit.Copy: ...

    def is_promised(self, write: Acknowledgement) -> bool:
        """A planned move must keep this write."""
        return True

    def prepare_writes(self) -> None:
        """Called once the database runs."""
        return

    def holder(self) -> str | None:
        """The node with the clients' address."""
        places = resources.instances(f"{self.name}-address")
        return next((node for node, role in places.items() if role == "Started"), None)

    def wait_holder(self) -> str:
        node: str = wait_for("the database's address to start", self.holder, 3 * PATIENCE, 0.5)
        return node

    def wait_current(self) -> None:
        def is_current() -> bool:
            replicas = topology.peers(self.wait_holder())
            return all(cluster.attribute(node, f"{self.name}-lag-status") == "current" for node in replicas)

        wait_for("every replica to keep up", is_current, 2 * PATIENCE, 1)
        resources.wait_idle()

    def check_writes(self) -> int:
        """The node with the address takes writes, and has every acknowledged one."""
        self.client.wait_served()
        node = self.wait_holder()
        return self.client.check_stored(node, lambda: self.stored(node))

    @contextlib.contextmanager
    def running(self) -> Iterator[str]:
        """Yields the node that serves the client, and the lab's own service too."""
        self.create(cluster.active())
        with resources.configured(self.configuration()):
            self.wait_current()
            self.prepare_writes()
            node = self.wait_holder()
            self.load_samples(node)
            if cluster.active() != node:
                resources.command("crm_resource", "--move", "--resource", "svc", "--node", node)
                resources.command("crm_resource", "--wait")
                cluster.clear_move(node)
            with in_background(self.client.run):
                self.client.wait_served()
                subject = audit.Replicated(
                    self.name, ADDRESS, self.client, self.read_copy, self.has_one_writer, self.is_promised
                )
                with audit.registered(subject):
                    yield node
