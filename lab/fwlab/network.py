"""The switch: a namespace with four bridges (ring 0 and service, ring 1, management, guests) and the BMCs' addresses.

`ip netns exec` would make a private mount namespace, in which namespaces made by a BMC's chassis script stay invisible
to everybody else; so everything enters by `nsenter --net`.
"""

import contextlib
import os
from collections.abc import Iterator

from . import profile, topology
from .shell import run

BRIDGES = ("br0", "br1", "brm", "brg")


def exists(name):
    return os.path.exists(f"/run/netns/{name}")


def up():
    run(["ip", "netns", "add", profile.SWITCH])
    commands = ["link set lo up"]
    for index, bridge in enumerate(BRIDGES, start=1):
        commands += [
            # An address of its own: a bridge takes that of a port otherwise, and another one when that port goes with
            # its node; who talks to a BMC would have to find it anew.
            f"link add {bridge} address 02:00:00:00:63:0{index} type bridge forward_delay 0 stp_state 0",
            f"link set {bridge} up",
            f"addr add 10.6{index}.0.254/24 dev {bridge}",
        ]
    commands += [f"addr add {profile.BMCS[name]}/24 dev brm" for name in topology.bmcs()]
    run(["ip", "-n", profile.SWITCH, "-batch", "-"], text_input="\n".join(commands) + "\n")


def down():
    """Removes every namespace of this lab; the veths go with them."""
    for name in (*map(profile.netns, profile.INDEX), profile.SWITCH):
        if exists(name):
            run(["ip", "netns", "del", name], check=False)


def in_switch(argv, **options):
    """Runs a program where the client and the BMCs are."""
    return run(["nsenter", f"--net=/run/netns/{profile.SWITCH}", *argv], **options)


def partition(alone):
    """Cuts both rings of one node; the client stays with the rest, and management stays, so that each node can reach
    every BMC."""
    for index in (0, 1):
        run(["ip", "-n", profile.SWITCH, "link", "set", f"v{alone[-1]}{index}", "nomaster"])


def heal():
    """Joins both rings again. A node that was switched off meanwhile gets new links at power-on."""
    for name in topology.nodes():
        for index in (0, 1):
            link = f"v{name[-1]}{index}"
            run(["ip", "-n", profile.SWITCH, "link", "set", link, "master", f"br{index}"], check=False)


def set_service_links(nodes: tuple[str, ...], state: str) -> None:
    """Sets switch ports "up" or "down", so that eth0 of these nodes gains or loses its carrier. Ring 1 stays."""
    commands = "".join(f"link set v{node[-1]}0 {state}\n" for node in nodes)
    run(["ip", "-n", profile.SWITCH, "-batch", "-"], text_input=commands)


def set_ports(setting: str, besides: str | None = None) -> None:
    """Applies `ip link set` to the nodes' ports on every network. A node that is off has none."""
    names: list[str] = [node[-1] for node in topology.nodes() if node != besides]
    commands: str = "".join(f"link set v{name}{k} {setting}\n" for name in names for k in range(3))
    run(["ip", "-n", profile.SWITCH, "-force", "-batch", "-"], text_input=commands, check=False)


@contextlib.contextmanager
def hidden() -> Iterator[None]:
    """The nodes exchange no packet, not even ARP. Each still reaches the client and the BMCs."""
    set_ports("type bridge_slave isolated on")
    try:
        yield
    finally:
        set_ports("type bridge_slave isolated off")


@contextlib.contextmanager
def without_corosync() -> Iterator[None]:
    """Corosync's packets are lost on both links, and everything else passes."""

    def rule(verb: str) -> None:
        for namespace in filter(exists, map(profile.netns, topology.nodes())):
            run(["ip", "-n", namespace, "rule", verb, "ipproto", "udp", "dport", "5405-5406", "blackhole"], check=False)

    rule("add")
    try:
        yield
    finally:
        rule("del")


def isolate_bmc(node: str) -> None:
    """Until they reboot, the other nodes' packets to this BMC are lost. Its own node and the lab still reach it."""
    entry = [profile.BMCS[node], "dev", "eth2", "lladdr", "02:00:00:00:de:ad", "nud", "permanent"]
    for namespace in filter(exists, map(profile.netns, topology.peers(node))):
        run(["ip", "-n", namespace, "neighbour", "replace", *entry])


def reconnect_bmc(node: str) -> None:
    for namespace in map(profile.netns, topology.peers(node)):
        run(["ip", "-n", namespace, "neighbour", "flush", "to", profile.BMCS[node], "nud", "permanent"], check=False)
