#!/usr/bin/python3
"""mixed_pair.py OLD NEW: a pair with the programs of OLD, of which node-a is upgraded to NEW, evacuates in both
directions, and each node powers off the other on request and after a crash."""

import pathlib
import shutil
import subprocess
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from fwlab import bmc, cluster, health, lab, profile  # noqa: E402
from fwlab import node as nodes  # noqa: E402
from fwlab.shell import say, wait_for  # noqa: E402
from fwlab.topology import Topology  # noqa: E402


def copy_programs(node: str, build: pathlib.Path) -> list[pathlib.Path]:
    """Into the node's layer. Returns the programs there."""
    copied: list[pathlib.Path] = []
    for program in list(nodes.directory(node).glob("layer/usr/*bin/*forewarn*")):
        program.unlink()
        if (build / program.name).exists():
            shutil.copy(build / program.name, program)
            copied.append(program)
    for library in build.glob("libforewarn-*.so"):
        shutil.copy(library, nodes.directory(node) / "layer/usr/lib/forewarn")
    return copied


def replace_programs(node: str, build: pathlib.Path) -> None:
    bmc.set_power(node, "off")
    wait_for(f"the cluster to fence {node}", lambda: cluster.fenced(node, profile.other(node)), 60, 0.5)
    copy_programs(node, build)
    health.revive(node)
    health.bring_about(True, 120)


def main(old: pathlib.Path, new: pathlib.Path) -> int:
    lab.up(old, shape=Topology())
    try:
        replace_programs("node-a", new)
        for node in profile.PAIR:
            say(f"{node} runs {nodes.enter(node, ['forewarn', '--version']).stdout.strip()}")
        for name in ("heat", "poison"):
            sources: set[str] = set()
            for _ in profile.PAIR:
                sources.add(cluster.active())
                if subprocess.call([profile.LAB / "lab", "drill", name]):
                    return 1
            if sources != set(profile.PAIR):
                say(f"{name} ran only from {sources}")
                return 1
        nodes.enter("node-b", ["forewarn", "setup", "--apply"], timeout=120)
        for node in profile.PAIR:
            health.bring_about(True, 120)
            nodes.power(node, "crash")
            wait_for(f"{node} to be fenced in its peer's turn", lambda node=node: bmc.power(node) == "off", 60, 0.5)
            say(f"{node} was fenced after its crash")
    finally:
        lab.down()
    say("The mixed pair evacuated and fenced in both directions.")
    return 0


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    sys.exit(main(*(pathlib.Path(word).absolute() for word in sys.argv[1:])))
