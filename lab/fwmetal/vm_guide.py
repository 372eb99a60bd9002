"""Runs a section of docs/guide/replicated-vm.md. Its blocks are marked as guide.py describes; output is fenced."""

import re
from collections.abc import Callable
from pathlib import Path

from fwlab.profile import ROOT
from fwlab.shell import LabError, say

from . import guide
from .rack import Rack
from .server import Server

GUIDE: Path = ROOT / "docs/guide/replicated-vm.md"
TIMEOUT: int = 1200


def blocks(heading: str) -> list[guide.Block]:
    for section in GUIDE.read_text().split("\n## "):
        if section.startswith(f"{heading}\n") and (found := guide.blocks(section)):
            return list(found)
    raise LabError(f"{GUIDE.name} has no commands under the heading {heading}")


def commands(rack: Rack, block: guide.Block, first: Server) -> list[tuple[Server, str]]:
    """`first` plays the guide's node-a."""
    cast = {"node-a": first, "node-b": rack.other(first)}
    found = []
    for line in block.lines:
        command, _, named = line.partition(" # on ")
        command = re.sub("node-[ab]", lambda name: cast[name[0]].name, command.strip())
        found += [(server, command) for name, server in cast.items() if (named or block.where) in (name, "both")]
    return found


def enter(server: Server, command: str) -> str:
    say(f"  {server.name}# {command}")
    printed: str = server.run(command, TIMEOUT)
    for line in printed.splitlines():
        say(f"    {line}")
    return printed


def follow(rack: Rack, heading: str, first: Server, **steps: Callable[[], object]) -> str:
    """`steps` do what the prose between the blocks asks for. Returns all output."""
    printed = []
    for block in blocks(heading):
        printed += [enter(server, command) for server, command in commands(rack, block, first)]
        if block.then:
            steps[block.then]()
    return "\n".join(printed)
