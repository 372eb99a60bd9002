"""Changes forewarn.toml on a running node."""

import json
import signal
import tomllib

from . import agent
from . import node as nodes
from .shell import wait_for

Tables = dict[str, dict[str, object]]


def change(node: str, changes: Tables) -> None:
    """Sets these keys and restarts Forewarn. A file that Forewarn rejects is not installed."""
    path = nodes.directory(node) / "disk/etc-forewarn/forewarn.toml"
    current = tomllib.loads(path.read_text())
    wanted = current | {table: current.get(table, {}) | keys for table, keys in changes.items()}
    if wanted == current:
        return
    draft = path.with_name("draft.toml")
    top = {name: value for name, value in wanted.items() if not isinstance(value, dict | list)}
    lines = [f"{name} = {json.dumps(value)}" for name, value in top.items()]
    draft.write_text("\n".join(lines + [render(name, table) for name, table in wanted.items() if name not in top]))
    nodes.enter(node, ["forewarnd", "check-config", f"/etc/forewarn/{draft.name}"])
    draft.rename(path)
    restart(node)


def render(name: str, table: dict[str, object] | list[dict[str, object]]) -> str:
    """A table, or an array of tables, whose values are scalars or lists."""
    if isinstance(table, list):
        return "\n".join(render(f"[{name}]", entry) for entry in table)
    return f"[{name}]\n" + "".join(f"{key} = {json.dumps(value)}\n" for key, value in table.items())


def restart(node: str) -> None:
    old = set(nodes.processes(node, "forewarnd"))
    for program in ("forewarnd", "forewarn-actuator", "forewarn-probe"):
        nodes.signal_process(node, program, signal.SIGTERM)
    # node/init.sh then starts the probes that the file newly enables.
    nodes.init(node).signal(signal.SIGUSR1)
    wait_for(f"a new daemon on {node}", lambda: set(nodes.processes(node, "forewarnd")) - old, 30)
    wait_for(f"the daemon on {node} to answer", lambda: agent.status(node), 30)
