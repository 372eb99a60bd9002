"""Runs one plan on a lab that is up, checks it after every step, and ends with a repair and one more crash."""

import contextlib
import random
import signal
import threading
import time
from collections.abc import Callable, Iterator

from .. import agent, audit, bmc, cluster, profile, settings, topology
from .. import node as nodes
from ..drill import Record
from ..shell import LabError, Violation, boottime, say, wait_for
from ..workloads import resources
from ..workloads.resources import PATIENCE
from ..workloads.writer import in_background
from . import links
from .checker import is_protected, running_nodes
from .moves import Moves
from .operator import Operator
from .pages import Pages
from .plan import OF_REPLICATION, Blow, Kind, Plan, Step
from .records import Records
from .repairs import Repairs
from .splits import split
from .stage import Stage, command, within
from .subjects import Subject

# The only settings that differ from the shipped ones.
PACING: dict[str, object] = {
    "recovery_dwell": "5s",
    "recovery_dwell_limit": "5s",
    "move_interval": "2s",
    "moves_per_day": "unlimited",
    "acknowledge": ["no-budget"],
}


class History:
    def __init__(self, record: Record, subject: Subject, plan: Plan) -> None:
        self.record, self.subject, self.plan = record, subject, plan
        self.stage = Stage(record, subject)
        self.checker = self.stage.checker
        self.operator = Operator(self.checker)
        self.moves, self.repairs, self.records = Moves(self.stage), Repairs(self.stage), Records(self.stage)
        self.pages = Pages()
        # The number of messages at the end of the last repair, and the faults since.
        self.pages_before, self.faults = 0, 0
        self.chance = random.Random(str(plan))
        self.command_counts: list[int] = []
        # Steps that take only their node.
        self.actions: dict[Kind, Callable[[str], None]] = {
            Kind.BALLAST: self.repairs.add_ballast,
            Kind.REFUSED_OVERRIDE: self.repairs.refuse_override,
            Kind.BASE_BACKUP: self.repairs.take_base_backup,
            Kind.SMALL_DISK: self.repairs.move_to_small_disk,
            Kind.FULL_REBUILD: self.repairs.rebuild_without_room,
            Kind.FULL_SAVE: self.repairs.save_without_room,
            Kind.REPLACE: self.repairs.replace_server,
            Kind.REJOIN_FOREIGN: self.repairs.rejoin_foreign,
            Kind.PREREQUISITES: self.repairs.break_prerequisites,
            Kind.SAVE_CIB: self.records.save,
            Kind.RESTORE_CIB: self.records.restore,
            Kind.LOSE_CIB: self.records.lose,
        }

    def run(self) -> None:
        with self.running():
            last = Step(Kind.CRASH, self.chance.random() < 0.8)
            for step in (*self.plan.steps, Step(Kind.REPAIR), last):
                self.take(step)
                self.check()

    def check(self) -> None:
        self.checker.check()
        self.pages.check()
        if auditor := audit.current():
            auditor.check()

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        """Enters once the workload is protected. Every node is off afterwards."""
        self.record.note(str(self.plan))
        for node in topology.nodes():
            settings.change(node, {"policy": PACING | {"restart_after_crash": self.plan.restarts}})
        stickiness = ["--name", "resource-stickiness", "--update", str(self.plan.stickiness)]
        resources.command("crm_attribute", "--type", "rsc_defaults", *stickiness)
        with audit.watching(), contextlib.ExitStack() as workload:
            workload.enter_context(self.subject.running())
            try:
                wait_for("the cluster to be protected", lambda: self.operator.steps() == [], 2 * PATIENCE, 1)
                with self.pages.watching():
                    yield
                counts = ", ".join(map(str, self.command_counts))
                self.record.note(f"{len(self.subject.client.acknowledged)} writes; commands for each repair: {counts}")
            except Exception:
                say(cluster.text())
                raise
            finally:
                # The lab ends here, so its resources need not be stopped one by one.
                for node in running_nodes():
                    nodes.power(node, "off")
                with contextlib.suppress(LabError):
                    workload.close()

    def take(self, step: Step) -> None:
        primary = self.stage.find_primary()
        node = primary if step.on_primary else self.chance.choice(topology.peers(primary))
        self.record.inject(f"STEP {step}, with {primary} as the primary")
        if step.kind in (Kind.REPAIR, Kind.SELF_REPAIR, Kind.SINGLE_COMMAND):
            return self.repair(step.kind)
        self.faults += 1
        if step.kind in self.actions:
            self.actions[step.kind](node)
        elif step.blow is Blow.SILENCE:
            self.moves.stall(step)
        elif step.blow and step.seconds is None:
            self.repairs.interrupt(step, node)
        elif step.blow:
            self.moves.strike(step, self.chance.choice(topology.peers(primary)))
        elif step.kind is Kind.SPLIT:
            split(self.stage, step.seconds or 0)
        elif step.kind is Kind.CLEAN_RESTART:
            self.stop_cluster()
            self.stage.cut_power(node)
        elif step.kind is Kind.POWER_CUT:
            self.stage.cut_power(node)
        elif step.kind is Kind.UNDRAIN:
            for drained in set(running_nodes()) & (cluster.view().standby if running_nodes() else set()):
                command(drained, "undrain")
        elif not nodes.running(node):
            say(f"  {node} is off")
        elif step.kind is Kind.CRASH:
            self.stage.crash(node)
        elif step.kind is Kind.IDLE_CRASH:
            with self.subject.client.paused():
                self.stage.crash(node, boottime())
        elif step.kind is Kind.HEAT:
            bmc.set_sensor(node, "CPU Temp", profile.CRITICAL)
            within(40, lambda: agent.status(node).rung == "evacuate" and cluster.active() != node)
            self.stage.settle()
            bmc.nominal(node)
        elif step.kind is Kind.FATAL_ERROR:
            bmc.add_sel(node, bmc.UNCORRECTABLE_MEMORY)
            within(60, lambda: not nodes.running(node))
        elif step.kind is Kind.DRAIN:
            command(node, "drain")
        elif step.kind is Kind.DAEMON_RESTART:
            settings.restart(node)
        elif step.kind is Kind.PIVOT:
            self.subject.pivot(node)
            self.checker.is_served(10)
            time.sleep(3)
        elif self.subject.holder() == node:
            self.break_replication(node, step.kind)
        self.stage.settle()

    def repair(self, kind: Kind) -> None:
        self.operator.moves_back = kind is Kind.SINGLE_COMMAND or self.chance.random() < 0.3
        with in_background(self.mend_link):
            count = self.operator.repair(is_absent=kind is Kind.SELF_REPAIR)
        self.command_counts.append(count)
        self.stage.require_service("although status says PROTECTED")
        if kind is Kind.SELF_REPAIR and self.faults == 1:
            self.pages.check_healed(self.pages_before)
        self.pages_before, self.faults = len(self.pages.sent), 0
        if kind is Kind.SINGLE_COMMAND and count > 1:
            raise Violation(f"the repair took {count} commands: {self.operator.commands[-count:]}")

    def stop_cluster(self) -> None:
        """As `pcs cluster stop --all` does."""
        for node in running_nodes():
            nodes.signal_process(node, "pacemakerd", signal.SIGTERM)
        for node in running_nodes():
            wait_for("Pacemaker to end", lambda node=node: not nodes.processes(node, "pacemakerd"), PATIENCE, 1)

    def mend_link(self, done: threading.Event) -> None:
        """Only once the client is served again. Before that, a stale copy could catch up unnoticed."""
        while not self.checker.is_served(1) and not done.is_set():
            pass
        for _ in (step for step in self.plan.steps if step.kind in (*OF_REPLICATION, Kind.HASTY_DRAIN)):
            links.set_ports("del", self.subject.transfer_ports())

    def break_replication(self, primary: str, kind: Kind) -> None:
        since = boottime()
        links.set_ports("add", self.subject.transfer_ports())
        if kind is Kind.SUDDEN_LOSS:
            time.sleep(0.5)
            return self.stage.crash(primary, since)
        if kind is Kind.HASTY_DRAIN:
            command(primary, "drain", "--timeout=30s")
            return
        if kind is Kind.CUT:
            self.subject.disconnect_replicas(primary)
        if not within(45, lambda: not is_protected()):
            raise Violation("status says PROTECTED although replication is broken")
        # The primary learns of it with its next measurement.
        time.sleep(6)
