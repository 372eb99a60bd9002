#!/usr/bin/python3
"""rolling_upgrade.py OLD NEW: upgrades a pair by the changelog while PostgreSQL takes commits, at the shipped settings.

OLD has the packages of a release and their programs in bin/, and NEW the present programs. The upgrade must move
nothing, and end at PROTECTED. A crash then tests that claim, and both copies must have every commit.

With --mixed, only the standby is upgraded. Each node then rejoins by itself after a drain, and by command after
a crash.
"""

import itertools
import shutil
import signal
import sys
import tempfile
from functools import partial
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from fwlab import agent, lab, profile  # noqa: E402
from fwlab import node as nodes  # noqa: E402
from fwlab.shell import LabError, boottime, run, say, wait_for  # noqa: E402
from fwlab.topology import Topology  # noqa: E402
from fwlab.workloads import postgresql  # noqa: E402
from mixed_pair import copy_programs  # noqa: E402

PATIENCE: int = 240
AGENTS: str = "usr/lib/ocf/resource.d/forewarn"
SERVICES: tuple[str, ...] = ("forewarnd", "forewarn-actuator", "forewarn-probe")


def unpack_examples(packages: Path, folder: Path) -> Path:
    """A folder with that release's examples and resource agents."""
    for package in packages.glob("*.deb"):
        run(["dpkg-deb", "--extract", package, folder], 120)
    examples: Path = folder / "usr/share/forewarn/pacemaker"
    shutil.copytree(folder / AGENTS, examples, dirs_exist_ok=True)
    shutil.copy(folder / "usr/lib/forewarn/promotion-alert", examples)
    # The lab installs it, but only the present release's examples use it.
    shutil.copy(profile.EXAMPLES / "database", examples)
    return examples


def upgrade(node: str, build: Path) -> None:
    """As the packages do: the files are replaced on the running node, and Forewarn's services restart."""
    layer: Path = nodes.directory(node) / "layer"
    for file in (layer / AGENTS).iterdir():
        file.unlink()
    nodes.database_agents((layer / AGENTS).parent)
    # A mounted overlay does not show changes of its layers.
    for path in (*copy_programs(node, build), layer / AGENTS, layer / "usr/lib/forewarn"):
        nodes.enter(node, ["mount", "--bind", path, Path("/") / path.relative_to(layer)])
    for name in SERVICES:
        nodes.signal_process(node, name, signal.SIGTERM)
    version: str = nodes.enter(node, ["forewarn", "--version"]).stdout.strip()
    wait_for(
        f"release {version} on {node}",
        lambda: agent.status(profile.other(node)).raw["peer"][0].get("release") == version,
        PATIENCE,
        1,
    )


def wait_protected() -> None:
    def is_protected() -> bool:
        for text in map(agent.status_text, profile.PAIR):
            if not text.startswith("PROTECTED"):
                raise LabError(text)
        return True

    wait_for("PROTECTED on both nodes", is_protected, PATIENCE, 1)


def exercise(new: Path, examples: Path) -> None:
    primary, standby = profile.PAIR
    for node in profile.PAIR:
        postgresql.correct_stock_agent(node)
    with postgresql.running(primary) as client:
        profile.EXAMPLES = examples
        wait_protected()
        start: int = boottime()
        postmaster: str = postgresql.sql(primary, "SELECT pg_postmaster_start_time()")
        for node in (standby, primary):
            upgrade(node, new)
            client.wait_served()
            say(f"{node} is upgraded:\n{agent.status_text(node)}")
        wait_for("the advice", lambda: "forewarn protect database pg" in agent.status_text(standby), PATIENCE, 1)
        say(agent.command(standby, "protect", "database", "pg", "--apply", timeout=PATIENCE, check=True).stdout)
        for node in profile.PAIR:
            nodes.enter(node, ["umount", "--lazy", postgresql.STOCK_AGENT])
        wait_protected()
        if postgresql.sql(primary, "SELECT pg_postmaster_start_time()") != postmaster:
            raise LabError("the upgrade has restarted the primary")
        say(f"The longest gap of the upgrade was {client.gap_ms(start)} ms.")
        nodes.power(primary, "crash")
        client.wait_on(standby, start)
        wait_for("the advice", lambda: f"forewarn recover {primary}" in agent.status_text(standby), PATIENCE, 1)
        say(agent.command(standby, "recover", primary, "--discard-data", timeout=2 * PATIENCE, check=True).stdout)
        wait_protected()
        for node in profile.PAIR:
            rows: int = wait_for(f"every row on {node}", lambda node=node: client.check_rows(node), 60, 1)
            say(f"{node} has all {rows} commits.")


def rejoin_both_ways(new: Path, examples: Path) -> None:
    for node in profile.PAIR:
        postgresql.correct_stock_agent(node)
        # The correction has to outlast the crashes.
        kept: Path = nodes.directory(node) / "layer" / postgresql.STOCK_AGENT.lstrip("/")
        kept.parent.mkdir(exist_ok=True)
        kept.write_text(nodes.enter(node, ["cat", postgresql.STOCK_AGENT]).stdout)
        kept.chmod(0o755)
    with postgresql.running(profile.PAIR[0]) as client:
        profile.EXAMPLES = examples
        upgrade(profile.PAIR[1], new)
        for is_crash, node in itertools.product((False, True), profile.PAIR):
            wait_protected()
            (start, peer) = (boottime(), profile.other(node))
            if is_crash:
                nodes.power(node, "crash")
                client.wait_on(peer, start)
                wait_for("the advice", partial(is_advised, peer, f"Run forewarn recover {node}"), PATIENCE, 1)
                agent.command(peer, "recover", node, "--discard-data", timeout=2 * PATIENCE, check=True)
            else:
                agent.command(node, "drain", timeout=PATIENCE, check=True)
                client.wait_on(peer, start)
                agent.command(node, "undrain", timeout=PATIENCE, check=True)
            wait_protected()
            rows: int = wait_for(f"every row on {node}", partial(client.check_rows, node), 60, 1)
            say(f"{node} has rejoined after its {'crash' if is_crash else 'drain'}, with all {rows} commits.")


def is_advised(node: str, words: str) -> bool:
    return words in agent.status_text(node)


def main(old: Path, new: Path, is_mixed: bool) -> None:
    examples: Path = profile.EXAMPLES
    with tempfile.TemporaryDirectory() as folder:
        profile.EXAMPLES = unpack_examples(old, Path(folder))
        lab.up(old / "bin", shape=Topology(settings="shipped"))
        try:
            (rejoin_both_ways if is_mixed else exercise)(new, examples)
        finally:
            lab.down()


if __name__ == "__main__":
    if len(sys.argv) < 3 or sys.argv[3:] not in ([], ["--mixed"]):
        sys.exit(__doc__)
    main(Path(sys.argv[1]).resolve(), Path(sys.argv[2]).resolve(), is_mixed=len(sys.argv) > 3)
