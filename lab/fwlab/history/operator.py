"""An operator who takes each step from `forewarn status -o json`."""

import re
import shlex
import time
from typing import NamedTuple

from .. import agent, bmc, terminal, topology
from .. import node as nodes
from ..shell import LabError, say
from .checker import Checker, running_nodes

PATIENCE_SECONDS: float = 600
ABSENT_SECONDS: float = 200
# The status has to give the same step for so long before the operator takes it.
READING_SECONDS: float = 8
# The same for a step that says "if that lasts", or was taken already. After twice as long, the advice has failed.
STUCK_SECONDS: float = 60
WAITING: tuple[str, ...] = ("recover", "rejoin")
# Commands that change nothing.
READING: re.Pattern[str] = re.compile(r"forewarn (doctor|status)|corosync-quorumtool|stonith_admin --history")


class Step(NamedTuple):
    kind: str
    text: str
    node: str
    command: str


class Operator:
    def __init__(self, checker: Checker) -> None:
        self.checker = checker
        self.commands: list[str] = []
        # The answer when a command offers to move resources back.
        self.moves_back: bool = False

    def repair(self, is_absent: bool = False) -> int:
        """Returns the number of commands that it took. An absent operator only watches."""
        deadline = time.monotonic() + (ABSENT_SECONDS if is_absent else PATIENCE_SECONDS)
        tried, before = set[Step](), len(self.commands)
        shown, since = "", time.monotonic()
        while (steps := self.steps()) != []:
            summary = "; ".join(dict.fromkeys(f"[{step.kind}] {step.text}" for step in steps or []))
            if time.monotonic() > deadline:
                raise LabError(f"the cluster did not return to PROTECTED: {summary}")
            if re.sub(r"\d", "", summary) != shown:
                shown, since = re.sub(r"\d", "", summary), time.monotonic()
                say(f"    status: {summary}")
            waited = time.monotonic() - since
            due = [step for step in steps or [] if self.is_due(step, waited, step in tried)]
            if is_absent:
                pass
            elif not running_nodes():
                self.press_power_buttons()
            elif due:
                tried.add(due[0])
                self.run(due[0].node, due[0].command)
                since = time.monotonic()
                self.checker.check()
            elif waited > 2 * STUCK_SECONDS:
                raise LabError(f"the advice leads nowhere: {summary}")
            time.sleep(1)
        self.checker.check()
        return len(self.commands) - before

    def is_due(self, step: Step, waited: float, is_tried: bool) -> bool:
        if not step.command or READING.match(step.command) or not nodes.running(step.node):
            return False
        return waited > (READING_SECONDS if step.kind == "person" and not is_tried else STUCK_SECONDS)

    def steps(self) -> list[Step] | None:
        """The next step according to each running node that is not protected. None while one does not answer."""
        try:
            protections = {node: agent.status(node).raw["protection"] for node in running_nodes()}
        except LabError:
            return None
        found = [
            Step(step["kind"], f"{one['summary']}: {step['text']}", step.get("node", node), step.get("command", ""))
            for node, one in protections.items()
            if (step := one.get("next"))
        ]
        return found if protections else None

    def press_power_buttons(self) -> None:
        for node in topology.nodes():
            bmc.set_power(node, "off")
            bmc.set_power(node, "on")

    def run(self, node: str, command: str) -> None:
        say(f"  {node}# {command}")
        self.commands.append(command)
        words = shlex.split(command)
        if words[0] == "forewarn":
            options = ["--timeout=150s"] if words[1] in WAITING else []
            with terminal.run(node, *words[1:], *options, timeout=PATIENCE_SECONDS) as session:
                session.answer(lambda question: self.moves_back or not question.startswith("Move "))
                text = session.text
        else:
            done = nodes.enter(node, ["sh", "-c", command], timeout=PATIENCE_SECONDS, check=False)
            text = done.stdout + done.stderr
        for line in text.splitlines():
            say(f"    {line}")
