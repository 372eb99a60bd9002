"""What the nodes' monitors send during a history, at the shipped delays, compared with the status at that time."""

import contextlib
import re
import threading
import time
from collections.abc import Iterator
from typing import NamedTuple

from .. import agent, monitor, topology
from .. import node as nodes
from ..shell import LabError, Violation, say
from ..workloads.writer import in_background
from .checker import running_nodes

HOOK: str = '[[channel]]\ntype = "hook"\ncommand = "/etc/forewarn/keep-message"\n'
SCRIPT: str = f'#!/bin/sh\nprintf "%s\\n" "$FOREWARN_TEXT" >>/var/cache/{monitor.NAME}/sent\n'
HEADLINE: re.Pattern[str] = re.compile(r"^(CRITICAL|WARNING|NOTICE|UPDATE|RESOLVED) (node-[a-p]): (.*)")
LOSS, END_OF_LOSS = "not protected: ", "the loss of protection has ended"
# An agent's advice for a failure that Forewarn handles, and return codes.
FORBIDDEN: re.Pattern[str] = re.compile(r"PGSQL\.lock|\brc \d")
# How long before a message the status may have been read.
LAG_SECONDS: float = 15


class Page(NamedTuple):
    sender: str
    label: str
    summary: str


class Pages:
    def __init__(self) -> None:
        self.sent: list[Page] = []
        self.faults: list[str] = []
        self.lines_read: dict[str, int] = {}
        self.protected_at: dict[str, float] = {}

    @contextlib.contextmanager
    def watching(self) -> Iterator[None]:
        with in_background(self.watch):
            yield

    def check(self) -> None:
        if self.faults:
            raise Violation("; ".join(self.faults))

    def check_healed(self, since: int) -> None:
        """For an incident that has healed itself, with the number of messages before it."""
        critical = [page.summary for page in self.sent[since:] if page.label == "CRITICAL"]
        if len(critical) > 1:
            raise Violation(f"an incident that healed itself paged {len(critical)} times: {critical}")

    def watch(self, done: threading.Event) -> None:
        """Also starts the monitor after each boot, as systemd would."""
        while not done.wait(2):
            for node in running_nodes():
                # The node may lose its power at any moment.
                with contextlib.suppress(Exception):
                    if agent.status(node).raw["protection"]["state"] == "protected":
                        self.protected_at[node] = time.monotonic()
                    if not nodes.processes(node, monitor.NAME):
                        hook = monitor.disk(node) / "etc-forewarn/keep-message"
                        hook.write_text(SCRIPT)
                        hook.chmod(0o755)
                        monitor.start(node, HOOK)
            for node in topology.nodes():
                with contextlib.suppress(OSError, LabError):
                    self.read(node)

    def read(self, node: str) -> None:
        lines = (monitor.state_directory(node) / "sent").read_text().split("\n")[:-1]
        for line in lines[self.lines_read.get(node, 0) :]:
            if FORBIDDEN.search(line):
                self.faults.append(f"{node} sent: {line}")
            if match := HEADLINE.search(line):
                say(f"    {node} sends: {match[0]}")
                self.judge(Page(node, match[1], match[3]))
        self.lines_read[node] = len(lines)

    def judge(self, page: Page) -> None:
        if page.summary.startswith(END_OF_LOSS):
            earlier = [one.summary for one in self.sent if one.sender == page.sender]
            losses = [summary for summary in earlier if summary.startswith((LOSS, END_OF_LOSS))]
            if not losses or losses[-1].startswith(END_OF_LOSS):
                self.faults.append(f"{page.sender} resolved a loss of protection that it had not sent")
            if time.monotonic() - self.protected_at.get(page.sender, 0) > LAG_SECONDS:
                self.faults.append(f"{page.sender} resolved the loss of protection while it was not protected")
        self.sent.append(page)
