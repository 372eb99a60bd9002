"""Reads docs/guide/install.md and does what it says.

Before each block of the document stands a comment for this reader, `<!-- lab: WHERE[, into FILE][; then STEP] -->`.
WHERE is `both` or a node, and a line that ends with `# on NODE` goes there; `into` makes the block a file, and `onto`
adds it to one. A block without a comment is an error, so that no command gets into the document untried.
"""

import dataclasses
import re

from fwlab.profile import ROOT
from fwlab.shell import LabError, say

from .profile import TOKEN_MS

GUIDE = ROOT / "docs/guide/install.md"
PASSWORDS = {"node-a": "Kq7-metal-alpha", "node-b": "Zr4-metal-bravo"}
# What ipmi_sim needs, given as the document says under "If it needs another option".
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
            raise LabError(f"docs/guide/install.md does not say where `{lines[0].strip()}` is run; see lab/fwmetal/guide.py")
    return found


def follow(rack, steps, without):
    """`steps`: by their names, what the prose between the blocks asks a person to do or to wait for.

    `without`: the steps that are left out, each with the block before it.
    """
    for block in blocks(GUIDE.read_text()):
        if block.then in without:
            continue
        if block.file:
            text = adapted("\n".join(block.lines) + "\n")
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


def adapted(text):
    """A file of the document with the two things in which this rack differs from a real one."""
    text = text.replace("  transport: knet\n", f"  transport: knet\n  token: {TOKEN_MS}\n")
    options = "".join(f'<nvpair id="\\1-{name}" name="{name}" value="{value}"/>' for name, value in BMC_OPTIONS.items())
    return re.sub(r'<nvpair id="(fence-node-.)-username".*/>', "\\g<0>" + options, text)


def enter(server, line):
    """One line, and what a person types when it asks."""
    command = line.split(" # ")[0].strip()
    if command.startswith("editor "):
        for path in command.split()[1:]:
            server.write(path, PASSWORDS[re.search(r"node-[ab]", path)[0]] + "\n")
    elif command.startswith("fence_forewarn "):
        server.run(command + "".join(f" --{name.replace('_', '-')}={value}" for name, value in BMC_OPTIONS.items()))
    elif command.startswith("ipmitool user set password"):
        # Without a terminal it asks on its standard input.
        server.run(f"setsid --wait {command}", typed=f"{PASSWORDS[server.name]}\n{PASSWORDS[server.name]}")
    elif "sysrq-trigger" in command:
        server.begin(command)
    else:
        server.run(command, 600, typed="y" if command.startswith("apt install") else "")
