"""Runs one plan on a lab that is up, checks it after every step, and ends with a repair and one more crash."""

import contextlib
import random
import signal
import threading
import time
from collections.abc import Callable

from .. import agent, bmc, cluster, profile, settings, topology
from .. import node as nodes
from ..drill import Record
from ..shell import LabError, Violation, boottime, run, say, wait_for
from ..workloads import resources
from ..workloads.resources import PATIENCE
from ..workloads.writer import in_background
from .checker import Checker, is_protected, running_nodes
from .operator import Operator
from .plan import Kind, Plan, Step
from .subjects import Subject

# The only settings that differ from the shipped ones.
PACING: dict[str, object] = {
    "recovery_dwell": "5s",
    "recovery_dwell_limit": "5s",
    "move_interval": "2s",
    "moves_per_day": "unlimited",
    "acknowledge": ["no-budget"],
}


def within(seconds: float, condition: Callable[[], object]) -> bool:
    """After other faults, a step need not have its usual effect."""
    with contextlib.suppress(LabError):
        return bool(wait_for("the step's effect", condition, seconds, 0.5))
    return False


class History:
    def __init__(self, record: Record, subject: Subject, plan: Plan) -> None:
        self.record, self.subject, self.plan = record, subject, plan
        self.checker = Checker(subject)
        self.operator = Operator(self.checker)
        self.chance = random.Random(str(plan))
        self.primary: str = ""
        self.command_counts: list[int] = []

    def run(self) -> None:
        self.record.note(str(self.plan))
        for node in topology.nodes():
            settings.change(node, {"policy": PACING | {"restart_after_crash": self.plan.restarts}})
        stickiness = ["--name", "resource-stickiness", "--update", str(self.plan.stickiness)]
        resources.command("crm_attribute", "--type", "rsc_defaults", *stickiness)
        with contextlib.ExitStack() as workload:
            workload.enter_context(self.subject.running())
            wait_for("the cluster to be protected", lambda: self.operator.steps() == [], 2 * PATIENCE, 1)
            last = Step(Kind.CRASH, self.chance.random() < 0.8)
            for step in (*self.plan.steps, Step(Kind.REPAIR), last):
                self.take(step)
                self.checker.check()
            counts = ", ".join(map(str, self.command_counts))
            self.record.note(f"{len(self.subject.client.acknowledged)} writes; commands for each repair: {counts}")
            # The lab ends here, so its resources need not be stopped one by one.
            for node in running_nodes():
                nodes.power(node, "off")
            with contextlib.suppress(LabError):
                workload.close()

    def take(self, step: Step) -> None:
        with contextlib.suppress(LabError):
            self.primary = self.subject.holder() or self.primary
        node = self.primary if step.on_primary else self.chance.choice(topology.peers(self.primary))
        self.record.inject(f"STEP {step}, with {self.primary} as the primary")
        if step.kind in (Kind.REPAIR, Kind.SELF_REPAIR, Kind.SINGLE_COMMAND):
            return self.repair(step.kind)
        if step.kind is Kind.CLEAN_RESTART:
            self.stop_cluster()
            self.cut_power(node)
        elif step.kind is Kind.POWER_CUT:
            self.cut_power(node)
        elif step.kind is Kind.UNDRAIN:
            for drained in set(running_nodes()) & (cluster.view().standby if running_nodes() else set()):
                self.command(drained, "undrain")
        elif not nodes.running(node):
            say(f"  {node} is off")
        elif step.kind is Kind.CRASH:
            self.crash(node)
        elif step.kind is Kind.IDLE_CRASH:
            with self.subject.client.paused():
                self.crash(node, boottime())
        elif step.kind is Kind.HEAT:
            bmc.set_sensor(node, "CPU Temp", profile.CRITICAL)
            within(40, lambda: agent.status(node).rung == "evacuate" and cluster.active() != node)
            self.settle()
            bmc.nominal(node)
        elif step.kind is Kind.FATAL_ERROR:
            bmc.add_sel(node, bmc.UNCORRECTABLE_MEMORY)
            within(60, lambda: not nodes.running(node))
        elif step.kind is Kind.DRAIN:
            self.command(node, "drain")
        elif step.kind is Kind.DAEMON_RESTART:
            settings.restart(node)
        elif step.kind is Kind.PIVOT:
            self.subject.pivot(node)
            self.checker.is_served(10)
            time.sleep(3)
        elif self.subject.holder() == node:
            self.break_replication(node, step.kind)
        self.settle()

    def repair(self, kind: Kind) -> None:
        self.operator.moves_back = kind is Kind.SINGLE_COMMAND or self.chance.random() < 0.3
        with in_background(self.mend_link):
            count = self.operator.repair(is_absent=kind is Kind.SELF_REPAIR)
        self.command_counts.append(count)
        if kind is Kind.SINGLE_COMMAND and count > 1:
            raise Violation(f"the repair took {count} commands: {self.operator.commands[-count:]}")

    def stop_cluster(self) -> None:
        """As `pcs cluster stop --all` does."""
        for node in running_nodes():
            nodes.signal_process(node, "pacemakerd", signal.SIGTERM)
        for node in running_nodes():
            wait_for("Pacemaker to end", lambda node=node: not nodes.processes(node, "pacemakerd"), PATIENCE, 1)

    def command(self, node: str, *words: str) -> None:
        done = agent.command(node, *words, timeout=3 * PATIENCE)
        say("".join(f"    {line}\n" for line in (done.stdout + done.stderr).splitlines()).rstrip())

    def settle(self) -> None:
        """Pacemaker has done what it would, and the client has written for longer than a replica may lag."""
        if running_nodes():
            within(PATIENCE, lambda: cluster.idle() and (not cluster.view().unclean or not cluster.view().quorate))
            self.checker.is_served(10)
            time.sleep(3)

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

    def set_replication(self, verb: str) -> None:
        """Adds or deletes rules that drop replication's packets. Those of a node end with its power."""
        for node in running_nodes() if self.subject.port else ():
            for peer in topology.peers(node):
                for side in ("sport", "dport"):
                    match = ["to", f"10.61.0.{profile.INDEX[peer]}", "ipproto", "tcp", side, str(self.subject.port)]
                    run(["ip", "-n", profile.netns(node), "rule", verb, *match, "blackhole"], check=False)

    def mend_link(self, done: threading.Event) -> None:
        """Only once the client is served again. Before that, a stale copy could catch up unnoticed."""
        while not self.checker.is_served(1) and not done.is_set():
            pass
        for _ in self.plan.steps:
            self.set_replication("del")

    def break_replication(self, primary: str, kind: Kind) -> None:
        since = boottime()
        self.set_replication("add")
        if kind is Kind.SUDDEN_LOSS:
            time.sleep(0.5)
            return self.crash(primary, since)
        if kind is Kind.HASTY_DRAIN:
            return self.command(primary, "drain", "--timeout=30s")
        if kind is Kind.CUT:
            self.subject.disconnect_replicas(primary)
        if not within(45, lambda: not is_protected()):
            raise Violation("status says PROTECTED although replication is broken")
        # The primary learns of it with its next measurement.
        time.sleep(6)
