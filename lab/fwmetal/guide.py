"""Reads docs/guide/install.md and does what it says.

Before each block of the document stands a comment for this reader, `<!-- lab: WHERE[, into FILE][; then STEP] -->`.
WHERE is `both` or a node, and a line that ends with `# on NODE` goes there; `into` makes the block a file, and `onto`
adds it to one. A block without a comment is an error, so that no command gets into the document untried.
"""

import dataclasses
import re
import shlex

from fwlab.profile import ROOT, other
from fwlab.shell import LabError, say

from .profile import TOKEN_MS
from .server import Server

GUIDE = ROOT / "docs/guide/install.md"
PASSWORDS = {"node-a": "Kq7-metal-alpha", "node-b": "Zr4-metal-bravo"}
HACLUSTER_PASSWORD: str = "Vt9-metal-cluster"
# What ipmi_sim needs. Setup finds these by itself; the fence agent is given them when it is run by hand.
BMC_OPTIONS = {"cipher": "3", "workaround_flags": "opensesspriv"}
COMMENT = re.compile(r"<!-- lab: (both|node-[ab])(?:, (into|onto) (\S+))?(?:; then ([a-z-]+))? -->")


@dataclasses.dataclass
class Block:
    where: str
    how: str | None
    file: str | None
    then: str | None
    lines: list[str]


def blocks(text):
    found, comment = [], None
    for paragraph in text.split("\n\n"):
        lines = paragraph.strip("\n").splitlines()
        if not lines[0].startswith("    "):
            comment = COMMENT.fullmatch(lines[-1])
        elif comment:
            found.append(Block(*comment.groups(), [line[4:] for line in lines]))
            comment = None
        else:
            raise LabError(f"the guide does not say where `{lines[0].strip()}` is run; see lab/fwmetal/guide.py")
    return found


def follow(rack, steps, without, instead):
    """`steps`: by their names, what the prose between the blocks asks a person to do or to wait for.

    `without`: the steps that are left out, each with the block before it.
    `instead`: by the first line of a block, a function that replaces its commands.
    """
    for block in blocks(GUIDE.read_text()):
        if block.then in without:
            continue
        if block.lines[0] in instead:
            instead[block.lines[0]](rack)
        elif block.file:
            text = "\n".join(block.lines) + "\n"
            on(rack, block.where, lambda server: server.write(block.file, text, append=block.how == "onto"))
        else:
            for line in block.lines:
                named = re.search(r"# on (node-[ab])$", line)
                say(f"  {named[1] if named else block.where}# {line}")
                on(rack, named[1] if named else block.where, lambda server: enter(server, line))
        if block.then:
            steps[block.then]()


def on(rack, where, work):
    return rack.both(work) if where == "both" else work(rack.named(where))


def set_up(server: Server, command: str) -> None:
    """Runs `forewarn setup` in a terminal and answers its prompts, in their order."""
    answers = [PASSWORDS[other(server.name)], "y"] if "--bmc " in command else ["y"]
    if "--node " in command:
        command += f" --token {TOKEN_MS}"
        answers += [HACLUSTER_PASSWORD, "y"]
    terminal = f"SHELL=/bin/sh script --quiet --return --echo=never --command {shlex.quote(command)} /dev/null"
    printed = server.run(terminal, 1200, typed="\n".join(answers))
    if "Next: " not in printed:
        raise LabError(f"setup on {server.name} did not finish: {printed[-800:]}")


def enter(server, line):
    """One line, and what a person types when it asks."""
    command = line.split(" # ")[0].strip()
    if command.startswith("forewarn setup"):
        set_up(server, command)
    elif command.startswith("passwd "):
        server.run(f"setsid --wait {command}", typed=f"{HACLUSTER_PASSWORD}\n{HACLUSTER_PASSWORD}")
    elif command.startswith("fence_forewarn "):
        server.run(command + "".join(f" --{name.replace('_', '-')}={value}" for name, value in BMC_OPTIONS.items()))
    elif command.startswith("ipmitool user set password"):
        # Without a terminal it asks on its standard input.
        server.run(f"setsid --wait {command}", typed=f"{PASSWORDS[server.name]}\n{PASSWORDS[server.name]}")
    elif "sysrq-trigger" in command:
        server.begin(command)
    else:
        server.run(command, 600, typed="y" if command.startswith("apt install") else "")
