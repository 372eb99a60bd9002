"""An operator who does what Forewarn's output says, and opens the guide only when that leads nowhere."""

import collections
import re
import shlex
import time
from typing import NamedTuple

from .. import agent, bmc, topology
from .. import node as nodes
from ..shell import LabError, say
from .checker import Checker, running_nodes

PATIENCE_SECONDS: float = 600
# The status has to say the same for so long before the operator acts, and for the second time before opening the guide.
READING_SECONDS: float = 5
STUCK_SECONDS: float = 60
WAITING: tuple[str, ...] = ("recover", "rejoin")
# "Run forewarn rejoin on node-a", "run forewarn clear there", or a command that doctor lists.
ADVICE: re.Pattern[str] = re.compile(
    r"forewarn (?P<verb>recover|undrain|rejoin|clear|doctor)(?! --promote)(?P<argument> node-\w)?"
    r"(?: (?:# )?on (?P<place>node-\w)| (?P<there>there))?|(?P<cleanup>crm_resource --cleanup(?: --\w+ [\w-]+)*)"
)


class Command(NamedTuple):
    node: str
    words: tuple[str, ...]


def advice(text: str, node: str, subject: str) -> list[Command]:
    """The commands in a text that `node` has printed about the node `subject`."""
    found = []
    for match in ADVICE.finditer(" ".join(text.split())):
        if match["cleanup"]:
            found.append(Command(node, tuple(shlex.split(match["cleanup"]))))
        else:
            place = match["place"] or (subject if match["there"] and subject in topology.nodes() else node)
            found.append(Command(place, ("forewarn", match["verb"], *(match["argument"] or "").split())))
    return found


class Operator:
    def __init__(self, checker: Checker) -> None:
        self.checker = checker
        self.commands: list[str] = []
        # Where the advice failed: what status said, and the guide's section that was followed instead.
        self.gaps: list[str] = []

    def repair(self) -> None:
        deadline, tried = time.monotonic() + PATIENCE_SECONDS, set[Command]()
        shown, since = "", time.monotonic()
        while (reasons := self.reasons()) != []:
            summary = "; ".join(dict.fromkeys(message for _, _, message in reasons or []))
            if time.monotonic() > deadline:
                raise LabError(f"the cluster did not return to PROTECTED: {summary}")
            if re.sub(r"\d", "", summary) != shown:
                shown, since = re.sub(r"\d", "", summary), time.monotonic()
                say(f"    status: {summary}")
            advised = [command for node, subject, text in reasons or [] for command in advice(text, node, subject)]
            untried = [command for command in advised if command not in tried and nodes.running(command.node)]
            if not running_nodes():
                self.press_power_buttons()
            elif untried and time.monotonic() - since > READING_SECONDS:
                self.follow(min(untried, key=lambda command: "doctor" in command.words), tried)
                since = time.monotonic()
                self.checker.check()
            elif time.monotonic() - since > STUCK_SECONDS:
                self.gaps.append(f"{summary} -> {self.follow_guide()}")
                say(f"    GUIDE {self.gaps[-1]}")
                tried, since = set(), time.monotonic()
            time.sleep(1)
        self.checker.check()

    def reasons(self) -> list[tuple[str, str, str]] | None:
        """The node that says it, its subject and its text. None while a running node does not answer."""
        try:
            protections = {node: agent.status(node).raw["protection"] for node in running_nodes()}
        except LabError:
            return None
        found = [(node, one["subject"], one["message"]) for node in protections for one in protections[node]["reasons"]]
        return found if protections else None

    def press_power_buttons(self) -> None:
        for node in topology.nodes():
            bmc.set_power(node, "off")
            bmc.set_power(node, "on")

    def follow(self, first: Command, tried: set[Command]) -> None:
        """Also what the command itself advises."""
        queue, done = collections.deque([first]), set[Command]()
        while queue:
            command = queue.popleft()
            if command in done or not nodes.running(command.node):
                continue
            done.add(command)
            text = self.run(command)
            if "add --discard-data" in text and "--promote" not in text:
                text = self.run(Command(command.node, (*command.words, "--discard-data")))
            queue += advice(text, command.node, command.words[-1])
        tried |= done - {command for command in done if "doctor" in command.words and command != first}

    def run(self, command: Command) -> str:
        words = [*command.words, *(["--timeout=90s"] if command.words[1] in WAITING else [])]
        say(f"  {command.node}# {' '.join(words)}")
        done = nodes.enter(command.node, words, timeout=PATIENCE_SECONDS, check=False)
        text: str = done.stdout + done.stderr
        if "doctor" in words:
            text = re.split(r"^(?:WARN|OK) ", text, flags=re.MULTILINE)[0]
        for line in text.splitlines():
            say(f"    {line}")
        if "doctor" not in words:
            self.commands.append(" ".join(command.words))
        return " ".join(text.split()) if done.returncode != 0 or "doctor" in words else ""

    def follow_guide(self) -> str:
        unhealthy = [node for node in running_nodes() if agent.status(node).health == "red"]
        for node in unhealthy:
            self.run(Command(node, ("forewarn", "clear", node)))
        return "Recover a fenced node" if unhealthy else self.checker.subject.follow_guide()
