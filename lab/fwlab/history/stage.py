"""What every step of a history can do to the lab: run a command, crash a node, cut the power, wait for the effect."""

import contextlib
import os
import pathlib
import signal
import threading
import time
from collections.abc import Callable
from typing import NamedTuple

from .. import agent, bmc, cluster, topology
from .. import node as nodes
from ..drill import Record
from ..shell import LabError, Violation, boottime, say, wait_for
from ..workloads.resources import PATIENCE
from .checker import Checker, is_protected, running_nodes
from .subjects import Subject

TIMEOUT: str = "--timeout=150s"


def within(seconds: float, condition: Callable[[], object]) -> bool:
    """After other faults, a step need not have its usual effect."""
    with contextlib.suppress(LabError):
        return bool(wait_for("the step's effect", condition, seconds, 0.5))
    return False


class Outcome(NamedTuple):
    code: int
    # On one line.
    text: str


def command(node: str, *words: str) -> Outcome:
    say(f"  {node}# forewarn {' '.join(words)}")
    done = agent.command(node, *words, timeout=3 * PATIENCE)
    say("".join(f"    {line}\n" for line in (done.stdout + done.stderr).splitlines()).rstrip())
    return Outcome(done.returncode, " ".join((done.stdout + done.stderr).split()))


def succeed(node: str, *words: str) -> None:
    if (outcome := command(node, *words)).code != 0:
        raise LabError(f"forewarn {' '.join(words)} on {node} ended with {outcome.code}: {outcome.text}")


def family(pid: int) -> list[int]:
    """A process and its descendants, parents first."""
    children: list[str] = []
    for listing in pathlib.Path(f"/proc/{pid}/task").glob("*/children"):
        with contextlib.suppress(OSError):
            children += listing.read_text().split()
    return [pid, *(member for child in children for member in family(int(child)))]


def kill_command(node: str, verb: str, with_children: bool) -> None:
    """Kills `forewarn VERB` on a node: alone, as the OOM killer does, or with its children, as systemd does."""
    for pid in nodes.processes(node, "forewarn"):
        with contextlib.suppress(OSError):
            if verb in pathlib.Path(f"/proc/{pid}/cmdline").read_text().split("\0"):
                for victim in family(pid) if with_children else [pid]:
                    with contextlib.suppress(ProcessLookupError):
                        os.kill(victim, signal.SIGKILL)


class Background:
    """A command that runs while the history goes on. It ends with its node at the latest."""

    def __init__(self, node: str, *words: str) -> None:
        self.node, self.verb = node, words[0]
        self.result: Outcome | Exception | None = None
        self.thread = threading.Thread(target=self.run, args=words, daemon=True)
        self.thread.start()

    def run(self, *words: str) -> None:
        try:
            self.result = command(self.node, *words)
        except Exception as error:
            self.result = error

    def wait(self, seconds: float = 3 * PATIENCE) -> Outcome:
        self.thread.join(seconds)
        if isinstance(self.result, Exception):
            raise self.result
        if self.result is None:
            raise LabError(f"forewarn {self.verb} on {self.node} still runs after {seconds:g} s")
        return self.result


class Stage:
    def __init__(self, record: Record, subject: Subject) -> None:
        self.record, self.subject = record, subject
        self.checker = Checker(subject)
        # The node that serves the client, or served it last.
        self.primary: str = ""

    def find_primary(self) -> str:
        with contextlib.suppress(LabError):
            self.primary = self.subject.holder() or self.primary
        return self.primary

    def settle(self) -> None:
        """Pacemaker has done what it would, and the client has written for longer than a replica may lag."""
        if running_nodes():
            within(PATIENCE, lambda: cluster.idle() and (not cluster.view().unclean or not cluster.view().quorate))
            self.checker.is_served(10)
            time.sleep(3)

    def require_service(self, when: str) -> None:
        if not self.checker.is_served(PATIENCE):
            raise Violation(f"nothing serves {when}")

    def crash(self, node: str, since: int | None = None) -> None:
        was_protected = since is None and is_protected()
        since = since or boottime()
        nodes.power(node, "crash")
        if node == self.primary:
            time.sleep(0.2)
            self.checker.excuse_lag(since)
        if running_nodes():
            within(60, lambda: bmc.power(node) == "off" and node not in cluster.view().online)
        if was_protected and not self.checker.is_served(2 * PATIENCE):
            raise Violation(f"status said PROTECTED, but nothing serves after a crash of {node}")

    def cut_power(self, first: str) -> None:
        for node in running_nodes():
            nodes.power(node, "off")
        for node in (first, *topology.peers(first)):
            bmc.set_power(node, "off")
            bmc.set_power(node, "on")
            if node == first:
                time.sleep(10)
        within(PATIENCE, lambda: cluster.view().online == set(topology.nodes()))

    def boot(self, node: str) -> None:
        bmc.set_power(node, "off")
        bmc.set_power(node, "on")
        wait_for(f"{node} to boot", lambda: nodes.enter(node, ["test", "-e", "/run/lab/booted"]), PATIENCE, 0.5)
