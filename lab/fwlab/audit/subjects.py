"""What a workload tells the auditor about itself: its client, and how to read one copy."""

import dataclasses
from collections.abc import Callable

from ..shell import LabError, boottime
from ..workloads.writer import Acknowledgement, Writer

# Bounds one reading of a copy.
READ_SECONDS: float = 10
# A client with an older acknowledgement cannot commit.
SILENCE_NANOSECONDS: int = 3 * 10**9


@dataclasses.dataclass(frozen=True)
class Copy:
    is_writable: bool
    # Of the data that never changes, by table or key.
    checksums: dict[str, str]
    # What the client has written.
    numbers: set[int]
    # What the scheduled event has written, by the row's key.
    ticks: dict[int, str]

    @classmethod
    def parse(cls, text: str) -> "Copy":
        """Each line has tab-separated fields: `writable 0|1`, `number N`, `tick KEY TEXT`, or `NAME CHECKSUM`."""
        checksums: dict[str, str] = {}
        numbers: set[int] = set()
        ticks: dict[int, str] = {}
        for line in text.splitlines():
            name, _, value = line.partition("\t")
            if name == "number":
                numbers.add(int(value))
            elif name == "tick":
                ticks[int(value.partition("\t")[0])] = value
            elif name:
                checksums[name] = value
        if "writable" not in checksums:
            raise LabError(f"the database answered: {text[:200]}")
        return cls(checksums.pop("writable") == "1", checksums, numbers, ticks)


def commits(client: Writer) -> bool:
    """A paused client does not try, and so proves nothing."""
    writes = client.acknowledged
    return client.is_paused or bool(writes) and boottime() - writes[-1].at < SILENCE_NANOSECONDS


@dataclasses.dataclass(eq=False)
class Replicated:
    """A database. `name` is the id of its primitive, and `read` raises LabError if the copy does not answer."""

    name: str
    address: str
    client: Writer
    read: Callable[[str], Copy]
    has_one_writer: bool = True
    # A planned move must keep this write.
    is_promised: Callable[[Acknowledgement], bool] = lambda write: True
    # The checksums before any fault. Two copies can be equal and both wrong.
    original: dict[str, str] = dataclasses.field(default_factory=dict)
    # Discarded writes that were found in a saved file.
    saved: set[int] = dataclasses.field(default_factory=set)


@dataclasses.dataclass(eq=False)
class Guest:
    """`name` is that of both its domain and its resource."""

    name: str
    client: Writer
