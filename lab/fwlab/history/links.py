"""Losing, slowing and counting the packets between the nodes."""

import contextlib
import pathlib
from collections.abc import Iterator

from .. import network, profile, topology
from .. import node as nodes
from ..shell import LabError, run
from .checker import running_nodes


def set_rule(verb: str, node: str, peer: str, *match: str) -> None:
    """Adds or deletes rules that drop a node's packets to a peer. They end with the node's power."""
    rules = [f"rule {verb} to 10.6{k}.0.{profile.INDEX[peer]} {' '.join(match)} blackhole\n" for k in (1, 2, 3)]
    run(["ip", "-n", profile.netns(node), "-force", "-batch", "-"], text_input="".join(rules), check=False)


def set_ports(verb: str, ports: str) -> None:
    """For every connection between the nodes that uses a port, or a range of them."""
    for node in running_nodes():
        for peer in topology.peers(node):
            for side in ("sport", "dport"):
                set_rule(verb, node, peer, "ipproto", "tcp", side, ports)


def connections(node: str, port: int) -> list[str]:
    """The local ports of a node's open connections to this port of another node."""
    lines = nodes.enter(node, ["ss", "-Htn", "state", "established", f"dport = :{port}"]).stdout.splitlines()
    if not (found := [line.split()[2].rpartition(":")[2] for line in lines]):
        raise LabError(f"{node} has no connection to port {port}")
    return found


@contextlib.contextmanager
def stalled(primary: str, replica: str, ports: list[str]) -> Iterator[None]:
    """Only these connections of the replica receive nothing. A new one works, so a test of the link passes."""
    for port in ports:
        set_rule("add", primary, replica, "ipproto", "tcp", "dport", port)
    try:
        yield
    finally:
        for port in ports:
            set_rule("del", primary, replica, "ipproto", "tcp", "dport", port)


@contextlib.contextmanager
def apart(node: str) -> Iterator[None]:
    """A node exchanges no packet with the others. The client still reaches all of them."""
    if len(peers := topology.peers(node)) == 1:
        with network.hidden():
            yield
        return
    pairs = [pair for peer in peers for pair in ((node, peer), (peer, node))]
    for pair in pairs:
        set_rule("add", *pair)
    try:
        yield
    finally:
        for pair in pairs:
            set_rule("del", *pair)


def received(node: str) -> int:
    """Bytes on the two cluster networks since the node's boot."""
    lines = pathlib.Path(f"/proc/{nodes.init(node).pid}/net/dev").read_text().splitlines()
    return sum(int(line.split(":")[1].split()[0]) for line in lines if line.strip().startswith(("eth0:", "eth1:")))


@contextlib.contextmanager
def slowed(node: str) -> Iterator[None]:
    """The node receives 5 MB/s, so that a fault can strike in the middle of a copy."""

    def shape(verb: str, *words: str) -> None:
        for ring in (0, 1):
            port = f"v{node[-1]}{ring}"
            run(["tc", "-n", profile.SWITCH, "qdisc", verb, "dev", port, "root", *words], check=verb == "add")

    shape("add", "tbf", "rate", "40mbit", "burst", "128kb", "latency", "200ms")
    try:
        yield
    finally:
        shape("del")
