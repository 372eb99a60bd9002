"""forewarn-monitor on a lab node, as its own user. Only the drills that need it start it."""

import contextlib
import os
import shutil
import signal
import subprocess
from collections.abc import Iterator
from pathlib import Path

from . import lab, product
from . import node as nodes
from .shell import wait_for

NAME = "forewarn-monitor"
CONFIGURATION = "/etc/forewarn/monitor.toml"


def disk(node: str) -> Path:
    return Path(nodes.directory(node)) / "disk"


def state_directory(node: str) -> Path:
    return disk(node) / "cache" / NAME


def log(node: str) -> Path:
    return disk(node) / f"log/forewarn/{NAME}.log"


def start(node: str, extra_toml: str = "") -> None:
    """Starts it on the node's configuration followed by `extra_toml`, with the state of its last run."""
    build, programs, state = Path(lab.remembered()["build"]), disk(node) / "cache/monitor-bin", state_directory(node)
    nodes.check_binaries(build, [NAME])
    for directory in (programs, state):
        directory.mkdir(exist_ok=True)
        directory.chmod(0o755)
    for file in (build / NAME, *nodes.root_only_libraries(build / NAME)):
        nodes.install(file, programs / file.name)
    os.chown(state, product.MONITOR_IDS[NAME], product.MONITOR_IDS[NAME])
    (state / "test.sock").unlink(missing_ok=True)
    etc = disk(node) / "etc-forewarn"
    (etc / "monitor.toml").write_text(f"{(etc / 'forewarn.toml').read_text()}\n{extra_toml}\n")
    user = f"setpriv --reuid {NAME} --regid {NAME} --groups forewarn-read --no-new-privs --bounding-set -all"
    command = f"setsid --fork {user} /var/cache/monitor-bin/{NAME} --config {CONFIGURATION}"
    with log(node).open("a") as output:
        argv = nodes.enter_argv(node) + command.split()
        subprocess.run(argv, stdin=subprocess.DEVNULL, stdout=output, stderr=output, check=True, timeout=30)
    wait_for(f"{NAME} to start; see {log(node)}", (state / "test.sock").exists, 30)


def stop(node: str, number: signal.Signals = signal.SIGTERM) -> None:
    for pid in nodes.processes(node, NAME):
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)
    wait_for(f"{NAME} on {node} to end", lambda: not nodes.processes(node, NAME), 30)


@contextlib.contextmanager
def running(node: str, extra_toml: str = "") -> Iterator[None]:
    """A first start, without state or log."""
    shutil.rmtree(state_directory(node), ignore_errors=True)
    log(node).unlink(missing_ok=True)
    try:
        start(node, extra_toml)
        yield
    finally:
        stop(node)
