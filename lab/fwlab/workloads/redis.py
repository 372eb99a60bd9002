"""A Redis primary and replica with Debian's configuration file and a password."""

import contextlib
import shutil
import socket
import threading
from collections.abc import Callable, Iterator

from .. import audit, topology
from .. import node as nodes
from ..shell import LabError
from . import resources, samples
from .database import ADDRESS, Database, empty
from .writer import Acknowledgement, Writer

PASSWORD: str = "lab-secret"
SETTINGS: str = f"""bind 0.0.0.0
requirepass {PASSWORD}
masterauth {PASSWORD}
appendonly yes
repl-diskless-sync-delay 0
"""


class SetClient(Writer):
    """Redis promises to keep only what WAIT has confirmed."""

    waits: bool = True

    @contextlib.contextmanager
    def connect(self, done: threading.Event) -> Iterator[Callable[[int], str]]:
        with socket.create_connection((ADDRESS, 6379), timeout=2) as link, link.makefile("rwb", buffering=0) as stream:

            def ask(command: str) -> bytes:
                stream.write(f"{command}\r\n".encode())
                return stream.readline().strip()

            ask(f"AUTH {PASSWORD}")
            yield lambda number: self.write(ask, number)

    def write(self, ask: Callable[[str], bytes], number: int) -> str:
        if ask(f"SADD numbers {number}") != b":1":
            return ""
        if not self.waits:
            return "stored"
        return "confirmed" if ask("WAIT 1 1000") == b":1" else ""


class Redis(Database):
    name = "redis"

    def __init__(self) -> None:
        self.client = SetClient()

    def create(self, first: str) -> None:
        for node in topology.nodes():
            disk = nodes.directory(node) / "disk"
            empty(node, "redis")
            shutil.copy("/etc/redis/redis.conf", disk / "etc-redis")
            with (disk / "etc-redis/redis.conf").open("a") as file:
                file.write(SETTINGS)
            nodes.enter(node, ["install", "-d", "/var/log/redis"])
            nodes.enter(node, ["chown", "-R", "redis:", "/etc/redis", "/var/lib/redis", "/var/log/redis"])

    def configuration(self) -> str:
        return resources.example("redis.xml", {"192.0.2.50": ADDRESS})

    def ask(self, node: str, *words: str, timeout: float = 30) -> str:
        argv = ["redis-cli", "--no-auth-warning", "-a", PASSWORD, *words]
        return str(nodes.enter(node, argv, timeout=timeout).stdout)

    def load_samples(self, primary: str) -> None:
        if (answer := self.ask(primary, "EVAL", samples.REDIS, "0").strip()) != "loaded":
            raise LabError(f"Redis on {primary} did not load the samples: {answer}")

    def read_copy(self, node: str) -> audit.Copy:
        return audit.Copy.parse(self.ask(node, "EVAL_RO", samples.REDIS_COPY, "0", timeout=audit.READ_SECONDS))

    def is_promised(self, write: Acknowledgement) -> bool:
        return write.answer == "confirmed"

    def stored(self, node: str) -> set[int]:
        return set(map(int, self.ask(node, "SMEMBERS", "numbers").split()))

    def set_lagging(self, node: str, is_lagging: bool) -> None:
        self.ask(node, "CLIENT", *(("PAUSE", "3600000", "WRITE") if is_lagging else ("UNPAUSE",)))
