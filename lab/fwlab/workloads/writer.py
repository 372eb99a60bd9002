"""A client that writes numbered records throughout a drill and remembers which were acknowledged."""

import abc
import contextlib
import ctypes
import itertools
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from .. import profile
from ..shell import Violation, boottime, wait_for
from .resources import PATIENCE

CLONE_NEWNET = 0x40000000
PAUSE_SECONDS = 0.01
RECONNECT_SECONDS = 0.05


def enter_switch() -> None:
    """Moves the calling thread, and the processes it will start, into the switch's network."""
    with open(f"/run/netns/{profile.SWITCH}", "rb") as namespace:
        if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), CLONE_NEWNET) != 0:
            raise OSError(ctypes.get_errno(), f"cannot enter {profile.SWITCH}")


@contextlib.contextmanager
def in_background(work: Callable[[threading.Event], None]) -> Iterator[None]:
    """Runs `work` in the switch's network while the block runs. It must return once its event is set."""
    done = threading.Event()
    with ThreadPoolExecutor(1, initializer=enter_switch) as pool:
        job = pool.submit(work, done)
        try:
            yield
        finally:
            done.set()
            job.result()


class Acknowledgement(NamedTuple):
    at: int
    number: int
    connection: int
    answer: str


class Writer(abc.ABC):
    """Never sends a number twice: a repeated write could hide a lost one."""

    def __init__(self) -> None:
        self.acknowledged: list[Acknowledgement] = []
        self.is_paused: bool = False

    @abc.abstractmethod
    def connect(self, done: threading.Event) -> contextlib.AbstractContextManager[Callable[[int], str]]:
        """A connection, as a function that writes one record. No answer or an OSError means that it is lost."""

    def run(self, done: threading.Event) -> None:
        numbers, connection = itertools.count(1), 0
        while not done.wait(RECONNECT_SECONDS):
            connection += 1
            with contextlib.suppress(OSError), self.connect(done) as write:
                while not done.wait(PAUSE_SECONDS):
                    if self.is_paused:
                        continue
                    if not (answer := write(number := next(numbers))):
                        break
                    self.acknowledged.append(Acknowledgement(boottime(), number, connection, answer))

    @contextlib.contextmanager
    def paused(self) -> Iterator[None]:
        """Enters once the last write has had time to replicate."""
        self.is_paused = True
        try:
            time.sleep(2)
            yield
        finally:
            self.is_paused = False

    def wait_served(self) -> None:
        """Waits for some more acknowledgements."""
        wanted = len(self.acknowledged) + 20
        wait_for("the client's writes to be acknowledged", lambda: len(self.acknowledged) >= wanted, PATIENCE)

    def gap_ms(self, since: int) -> int:
        """The longest time between two acknowledgements that ended after `since`."""
        pairs = itertools.pairwise(list(self.acknowledged))
        return round(max(late.at - early.at for early, late in pairs if late.at > since) / 1e6)

    def check_stored(self, where: str, read: Callable[[], set[int]]) -> int:
        """Every record acknowledged so far is among those that `read` finds. Returns how many there are."""
        numbers = {entry.number for entry in list(self.acknowledged)}
        if lost := numbers - read():
            raise Violation(f"{len(lost)} acknowledged writes are missing on {where}, the first is {min(lost)}")
        return len(numbers)

    def check_one_connection(self) -> None:
        self.wait_served()
        if self.acknowledged[0].connection != self.acknowledged[-1].connection:
            raise Violation("the client lost its connection")
