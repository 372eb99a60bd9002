"""Records which of Pacemaker's commands a node starts."""

import contextlib
from collections.abc import Iterator

from . import node as nodes

PLACE: str = "/run/lab/commands"
WRAPPER: str = f"""#!/bin/sh
read -r uptime _ </proc/uptime
printf '%s\\n' "$uptime ${{0##*/}} $*" >>{PLACE}/log
exec "{PLACE}/${{0##*/}}" "$@"
"""


@contextlib.contextmanager
def recording(node: str, *programs: str) -> Iterator[None]:
    """Puts a wrapper over these programs of /usr/sbin, in the node's own mount namespace."""
    nodes.enter(node, ["install", "-D", "--mode=666", "/dev/null", f"{PLACE}/log"])
    nodes.enter(node, ["install", "/dev/stdin", f"{PLACE}/wrapper"], text_input=WRAPPER)
    with contextlib.ExitStack() as cleanup:
        for path in (f"/usr/sbin/{program}" for program in programs):
            nodes.enter(node, ["install", path, PLACE])
            nodes.enter(node, ["mount", "--bind", f"{PLACE}/wrapper", path])
            cleanup.callback(nodes.enter, node, ["umount", "--lazy", path])
        yield


def started(node: str, since: int) -> list[str]:
    """The command lines of the last recording after `since` (boot time, ns)."""
    lines = (line.split(" ", 1) for line in nodes.enter(node, ["cat", f"{PLACE}/log"]).stdout.splitlines())
    return [command for uptime, command in lines if float(uptime) * 1e9 >= since]
