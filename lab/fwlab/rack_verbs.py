"""The verbs of lab/lab for what surrounds the servers: power, UPSes, cables and the way to a BMC."""

import argparse
from collections.abc import Callable

from . import bmc, cluster, network, settings, strips, supplies, topology, ups
from .shell import LabError, say


def register(verb: Callable[[str, str], argparse.ArgumentParser]) -> None:
    """Each verb leaves the function that runs it in `handler`."""

    def add(name: str, text: str, handler: Callable[[argparse.Namespace], None]) -> argparse.ArgumentParser:
        parser = verb(name, text)
        parser.add_argument("target", metavar="node", help="node-a, node-b, ... or all")
        parser.set_defaults(handler=handler)
        return parser

    verb("strips", "start two switched power strips, and print setup's arguments").set_defaults(handler=start_strips)
    parser = add("outlet", "switch the outlet of one power supply", outlet)
    parser.add_argument("supply", type=int, choices=supplies.NUMBERS)
    parser.add_argument("state", choices=["on", "off"])
    parser = add("plug", "pull or insert power cords; without input, node and BMC die", plug)
    parser.add_argument("state", choices=["in", "out"])
    parser.add_argument("--supply", type=int, choices=supplies.NUMBERS, help="default: both")
    add("link", "the carrier of the service link", link).add_argument("state", choices=["up", "down"])
    parser = add("bmc", "hang a BMC, isolate it from the other nodes, or undo both", bmc_fault)
    parser.add_argument("state", choices=["hang", "isolate", "restore"])
    parser = add("ups", "set a node's UPS; the first use starts NUT and configures Forewarn", ups_state)
    parser.add_argument("state", choices=[*ups.STATES, "stale"])
    parser.add_argument("--charge", type=int, metavar="PERCENT")
    parser.add_argument("--runtime", type=int, metavar="SECONDS")
    parser = add("configure", "set string or integer keys of forewarn.toml, and restart Forewarn", configure)
    parser.add_argument("settings", nargs="+", metavar="TABLE.KEY=VALUE")


def chosen(arguments: argparse.Namespace) -> tuple[str, ...]:
    return topology.nodes() if arguments.target == "all" else (topology.node_name(arguments.target),)


def start_strips(_arguments: argparse.Namespace) -> None:
    strips.start()
    say(" ".join(strips.setup_arguments()))


def outlet(arguments: argparse.Namespace) -> None:
    for node in chosen(arguments):
        supplies.switch_outlet(node, arguments.supply, on=arguments.state == "on")


def plug(arguments: argparse.Namespace) -> None:
    for node in chosen(arguments):
        supplies.set_plugs(node, arguments.state == "in", (arguments.supply,) if arguments.supply else supplies.NUMBERS)


def link(arguments: argparse.Namespace) -> None:
    nodes = chosen(arguments)
    cluster.prefer_ring(1)
    network.set_service_links(nodes, arguments.state)


def bmc_fault(arguments: argparse.Namespace) -> None:
    for node in chosen(arguments):
        if arguments.state == "hang":
            bmc.hang(node)
        elif arguments.state == "isolate":
            network.isolate_bmc(node)
        else:
            bmc.resume(node)
            network.reconnect_bmc(node)


def ups_state(arguments: argparse.Namespace) -> None:
    nodes = chosen(arguments)
    ups.connect()
    if arguments.state == "stale":
        ups.kill_drivers(nodes)
    else:
        ups.set_state(nodes, arguments.state, arguments.charge, arguments.runtime)


def configure(arguments: argparse.Namespace) -> None:
    changes: settings.Tables = {}
    for setting in arguments.settings:
        name, _, value = setting.partition("=")
        table, _, key = name.partition(".")
        if not (table and key and value):
            raise LabError(f"{setting} is not TABLE.KEY=VALUE")
        changes.setdefault(table, {})[key] = int(value) if value.isdecimal() else value
    for node in chosen(arguments):
        settings.change(node, changes)
