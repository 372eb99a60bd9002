"""Receives the acknowledgements of guest/sectors.s, and compares them with a disk."""

import re
import socket
import threading
from itertools import pairwise
from typing import NamedTuple

from fwlab.profile import PAIR
from fwlab.shell import Violation, boottime, wait_for

from .server import Server

ADDRESS: tuple[str, int] = ("10.0.0.200", 7001)
MESSAGE: re.Pattern[bytes] = re.compile(rb"<([0-9a-f]{4})([0-9a-f]{4})")
MESSAGE_BYTES: int = 9


class Write(NamedTuple):
    sector: int
    boot: int
    node: str
    at: int


class Ledger:
    """Listens until it is closed, so that it also covers the time between drills."""

    def __init__(self) -> None:
        self.writes: list[Write] = []
        self._socket = socket.socket(type=socket.SOCK_DGRAM)
        self._socket.bind(ADDRESS)
        self._socket.settimeout(0.5)
        self._closed = threading.Event()
        self._thread = threading.Thread(target=self._receive, daemon=True)
        self._thread.start()

    def close(self) -> None:
        self._closed.set()
        self._thread.join()
        self._socket.close()

    def since(self, time: int) -> list[Write]:
        return [write for write in list(self.writes) if write.at >= time]

    def next_write(self, server: Server | None, patience: float) -> Write:
        """Waits for a new write on that server, or on any."""
        now = boottime()

        def found() -> Write | None:
            return next((write for write in self.since(now) if not server or write.node == server.name), None)

        write: Write = wait_for(f"a write on {server.name if server else 'any node'}", found, patience, 0.5)
        return write

    def gap_ms(self, since: int) -> int:
        return max((late.at - early.at for early, late in pairwise(self.since(since))), default=0) // 1_000_000

    def verify(self, server: Server, device: str) -> int:
        """Checks that the device holds every acknowledged write. Returns their number."""
        writes = list(self.writes)
        for early, late in pairwise(writes):
            if late.sector <= early.sector:
                raise Violation(f"the guest ran twice or on stale data: {late} follows {early}")
        read = f"dd if={device} iflag=direct bs={(writes[-1].sector + 1) * 512} count=1 status=none"
        # In each sector, only the first two words are not zero.
        lines = server.run(f"{read} | od -Ad -tu2 -w64 | grep -v '^[*]'").splitlines()
        stored = {tuple(map(int, line.split()[:3])) for line in lines}
        if lost := [write for write in writes if (write.sector * 512, write.sector, write.boot) not in stored]:
            raise Violation(f"{server.name} lacks {len(lost)} acknowledged writes, the first of them {lost[0]}")
        return len(writes)

    def _receive(self) -> None:
        # QEMU sends each byte as a datagram, and a message can continue from the other server after a migration.
        tail = b""
        while not self._closed.is_set():
            try:
                data, (host, _) = self._socket.recvfrom(MESSAGE_BYTES)
            except TimeoutError:
                continue
            tail = (tail + data)[-MESSAGE_BYTES:]
            if found := MESSAGE.fullmatch(tail):
                node = PAIR[int(host.rpartition(".")[2]) - 1]
                self.writes.append(Write(int(found[1], 16), int(found[2], 16), node, boottime()))
