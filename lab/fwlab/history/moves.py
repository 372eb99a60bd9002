"""A second fault while the primary moves, or while a node or its copy is repaired."""

import contextlib
import re
import signal
import time
from collections.abc import Iterator

from .. import bmc, cluster, profile, topology
from .. import node as nodes
from ..shell import Violation, boottime, wait_for
from ..workloads.resources import PATIENCE
from . import links
from .plan import Blow, Kind, Step
from .stage import TIMEOUT, Background, Stage, kill_command

# Forewarn's preference for the peer, or else Pacemaker's first action.
MOVE: re.Pattern[bytes] = re.compile(rb"\+\+ .*forewarn-move-|Initiating (notify|stop|demote|migrate_to) operation")
STALL_SECONDS: float = 8


@contextlib.contextmanager
def moving(node: str, kind: Kind) -> Iterator[Background | None]:
    """Enters when the move has just begun. Yields the drain, or nothing for an evacuation."""
    with contextlib.ExitStack() as stack:
        logs = [stack.enter_context(cluster.log_path(name).open("rb")) for name in topology.nodes()]
        for log in logs:
            log.seek(0, 2)
        drain = Background(node, "drain", TIMEOUT) if kind is Kind.DRAIN else None
        if drain is None:
            stack.callback(bmc.nominal, node)
            bmc.set_sensor(node, "CPU Temp", profile.CRITICAL)
        wait_for("the move to begin", lambda: any(MOVE.search(log.read()) for log in logs), PATIENCE, 0.01)
        yield drain


class Moves:
    def __init__(self, stage: Stage) -> None:
        self.stage = stage

    def stall(self, step: Step) -> None:
        """No write is excused: the old primary is alive, and has them all."""
        primary, subject = self.stage.primary, self.stage.subject
        replica = profile.other(primary)
        ports = links.connections(replica, subject.port or 0)
        with moving(primary, step.kind) as drain:
            with links.stalled(primary, replica, ports):
                time.sleep(step.seconds or 0)
            outcome = drain.wait() if drain else None
            self.stage.settle()
            self.stage.require_service("after a move with a stalled replica")
            self.stage.checker.check()
            holder = subject.holder()
        self.stage.record.note(f"{holder} serves" + (f"; the drain ended with {outcome.code}" if outcome else ""))
        if outcome and outcome.code == 0 and holder == primary:
            raise Violation(f"the drain succeeded, but {primary} still serves")

    def strike(self, step: Step, peer: str) -> None:
        """The step's blow comes `seconds` into a move, a rebuild of `peer`, or its recovery."""
        peer = next((node for node in topology.nodes() if not nodes.running(node)), peer)
        connection = self.stage.subject.client.acknowledged[-1].connection
        with self.under_way(step.kind, peer) as running:
            time.sleep(step.seconds or 0)
            self.stage.record.inject(f"{step.blow and step.blow.value} now")
            if step.blow is Blow.CRASH:
                self.stage.crash(self.stage.primary, boottime())
            elif step.blow is Blow.PEER_CRASH:
                # The client has been cut off, so the peer may be the primary by now.
                if self.stage.subject.client.acknowledged[-1].connection != connection:
                    self.stage.primary = peer
                self.stage.crash(peer, boottime())
            elif step.blow is Blow.POWER_CUT:
                self.stage.cut_power(peer)
            elif step.blow is Blow.STALL:
                links.set_ports("add", self.stage.subject.transfer_ports())
                time.sleep(STALL_SECONDS)
                links.set_ports("del", self.stage.subject.transfer_ports())
            elif running:
                kill_command(running.node, running.verb, with_children=True)
            else:
                nodes.signal_process(self.stage.primary, "forewarnd", signal.SIGKILL)
            if running:
                running.wait()
            else:
                self.stage.settle()

    @contextlib.contextmanager
    def under_way(self, kind: Kind, peer: str) -> Iterator[Background | None]:
        primary = self.stage.primary
        if kind is Kind.REBUILD:
            with links.slowed(peer):
                yield Background(peer, "rejoin", "--rebuild", "--discard-data", TIMEOUT)
        elif kind is Kind.RECOVER:
            recovery = Background(primary, "recover", peer, "--discard-data", TIMEOUT)
            wait_for(f"{peer} to join", lambda: peer in cluster.view(primary).online, PATIENCE, 0.3)
            yield recovery
        else:
            with moving(primary, kind) as drain:
                yield drain
