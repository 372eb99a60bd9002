"""Runs `forewarn` on a node in an 80x24 pseudo-terminal, as an operator does."""

import contextlib
import os
import pty
import select
import subprocess
import termios
import time
from collections.abc import Callable, Iterator

from . import agent
from . import node as nodes
from .shell import LabError, boottime

ROWS: int = 24
COLUMNS: int = 80
TIMEOUT: float = 90


class Terminal:
    """The operator's side of one command."""

    def __init__(
        self, process: subprocess.Popen[bytes], descriptor: int, timeout: float, on_end: Callable[[str], None]
    ) -> None:
        self._on_end: Callable[[str], None] | None = on_end
        self._process: subprocess.Popen[bytes] = process
        self._descriptor: int = descriptor
        self._output: bytes = b""
        self._deadline: float = time.monotonic() + timeout

    @property
    def text(self) -> str:
        return self._output.decode(errors="replace").replace("\r\n", "\n")

    def expect(self, text: str, count: int = 1) -> None:
        while self.text.count(text) < count:
            if not self._read():
                raise LabError(f"the command ended without printing {text!r}: {self.text}")

    def answer(self, is_yes: Callable[[str], bool]) -> int:
        """Answers every question until the command ends. Returns the exit code."""
        while self._read():
            if self._output.endswith((b"[y/N]: ", b"[y/N]\r\n")):
                os.write(self._descriptor, b"y\n" if is_yes(self.text.splitlines()[-1]) else b"n\n")
        return self.finish()

    def press_ctrl_c(self) -> None:
        os.write(self._descriptor, b"\x03")

    def finish(self) -> int:
        """Reads until every process has closed the terminal. Returns the exit code, negative for a signal."""
        while self._read():
            pass
        code = self._process.wait(TIMEOUT)
        if self._on_end:
            self._on_end(self.text)
            self._on_end = None
        return code

    def _read(self) -> bool:
        left = self._deadline - time.monotonic()
        if left <= 0 or not select.select([self._descriptor], [], [], left)[0]:
            raise LabError(f"the command timed out: {self.text}")
        try:
            chunk = os.read(self._descriptor, 4096)
        except OSError:  # Linux reports the end as EIO.
            return False
        self._output += chunk
        return bool(chunk)


@contextlib.contextmanager
def run(node: str, *words: str, colour: bool = False, timeout: float = TIMEOUT) -> Iterator[Terminal]:
    ours, theirs = pty.openpty()
    termios.tcsetwinsize(theirs, (ROWS, COLUMNS))
    # A lab that runs as a background job inherits an ignored SIGINT.
    argv = ["env", "--default-signal=INT", "TERM=xterm", f"NO_COLOR={'' if colour else 1}"]
    # nsenter stays outside the session. As its leader it would die of Ctrl-C and hang up on the command.
    argv += [*nodes.enter_argv(node), "setsid", "--ctty", "forewarn", "--socket", agent.SOCKET, *words]
    began = boottime()
    with subprocess.Popen(argv, stdin=theirs, stdout=theirs, stderr=theirs) as process:
        os.close(theirs)
        try:
            yield Terminal(process, ours, timeout, lambda text: agent.tell_listeners(node, words, text, began))
        finally:
            process.kill()
            # The hangup ends the command, if it still runs.
            os.close(ours)
