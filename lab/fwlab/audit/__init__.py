"""The auditor: compares what Forewarn says with what is true, and uses none of Forewarn's records for the truth.

`claims` reads Forewarn's words, `truth` and `subjects` read the lab from outside, `judge` compares the two, and
`auditor` decides when to look and for how long a claim may be out of date.
"""

import contextlib
from collections.abc import Iterator

from .. import agent
from .auditor import Auditor
from .subjects import READ_SECONDS, Copy, Guest, Replicated

__all__ = ["READ_SECONDS", "Auditor", "Copy", "Guest", "Replicated", "current", "registered", "watching"]

_active: list[Auditor] = []


def current() -> Auditor | None:
    """None outside `watching`, as in a benchmark."""
    return _active[-1] if _active else None


@contextlib.contextmanager
def watching() -> Iterator[Auditor]:
    """Audits what the lab's helpers hear. A false claim is raised by `check`, and at the latest when the block ends."""
    auditor = Auditor()
    _active.append(auditor)
    agent.listeners.append(auditor.hear)
    try:
        with auditor.in_background():
            yield auditor
    finally:
        agent.listeners.remove(auditor.hear)
        _active.remove(auditor)
    auditor.raise_violations()


@contextlib.contextmanager
def registered(subject: Replicated | Guest) -> Iterator[None]:
    """The workload is audited while the block runs, and once more at its end. Its client must run throughout."""
    if (auditor := current()) is None:
        yield
        return
    auditor.add(subject)
    try:
        yield
        auditor.check()
    finally:
        auditor.remove(subject)
