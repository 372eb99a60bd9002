"""A UPS for each node: NUT's dummy-ups behind one upsd. It only reports; an empty battery does not stop the node."""

import signal
from pathlib import Path

from . import appliance, bmc, network, settings, topology
from .shell import wait_for

ADDRESS: str = "10.63.0.254"
DIRECTORY: Path = appliance.DIRECTORY / "nut"
ENVIRONMENT: dict[str, str] = dict.fromkeys(("NUT_CONFPATH", "NUT_STATEPATH", "NUT_ALTPIDPATH"), str(DIRECTORY))
# ups.status, and the default charge in percent.
STATES: dict[str, tuple[str, int]] = {"mains": ("OL", 100), "battery": ("OB DISCHRG", 90), "low": ("OB DISCHRG LB", 8)}
SECONDS_PER_PERCENT: int = 36


def device(node: str) -> str:
    return f"{node[-1]}@{ADDRESS}"


def start() -> None:
    """Starts NUT with every UPS on mains, unless it runs already."""
    if appliance.is_running("upsd"):
        return
    DIRECTORY.mkdir(parents=True, exist_ok=True)
    units = "".join(f"[{node[-1]}]\ndriver=dummy-ups\nport={node}.seq\n" for node in topology.nodes())
    (DIRECTORY / "ups.conf").write_text(f"pollinterval=1\n{units}")
    (DIRECTORY / "upsd.conf").write_text(f"LISTEN {ADDRESS}\n")
    (DIRECTORY / "upsd.users").touch()
    appliance.start("upsd", ["/lib/nut/upsd", "-u", "root", "-F"], ENVIRONMENT)
    set_state(topology.nodes(), "mains")


def connect() -> None:
    """Starts NUT and makes each node's Forewarn read its UPS."""
    start()
    for node in topology.nodes():
        settings.change(node, {"ups": {"devices": [device(node)], "interval": "1s"}})


def variables(node: str) -> dict[str, str]:
    """What NUT's own client reads; empty while the data is stale."""
    lines = network.in_switch(["upsc", device(node)], check=False).stdout.splitlines()
    return {name: value for name, _, value in (line.partition(": ") for line in lines)}


def set_state(nodes: tuple[str, ...], state: str, charge: int | None = None, runtime: int | None = None) -> None:
    """Returns once upsd reports it. Restarts a dead driver."""
    status, default_charge = STATES[state]
    charge = default_charge if charge is None else charge
    runtime = charge * SECONDS_PER_PERCENT if runtime is None else runtime
    wanted = {"battery.charge": str(charge), "battery.runtime": str(runtime), "ups.status": status}
    for node in nodes:
        bmc.write(DIRECTORY / f"{node}.seq", "".join(f"{name}: {value}\n" for name, value in wanted.items()))
        if not appliance.is_running(f"ups-{node}"):
            appliance.start(f"ups-{node}", ["/lib/nut/dummy-ups", "-a", node[-1], "-u", "root", "-F"], ENVIRONMENT)
    wait_for(f"upsd to report {wanted}", lambda: all(wanted.items() <= variables(n).items() for n in nodes), 40, 0.3)


def kill_drivers(nodes: tuple[str, ...]) -> None:
    for node in nodes:
        appliance.process(f"ups-{node}").signal(signal.SIGKILL)
    wait_for("upsd to have no data", lambda: not any(map(variables, nodes)), 40, 0.3)


def restore() -> None:
    if appliance.is_running("upsd"):
        set_state(topology.nodes(), "mains")
