"""Two switched power strips: snmpd with APC's outlet table. Strip N feeds supply N; node-a has outlet 1 of each."""

from . import appliance, network, profile, topology
from .shell import wait_for, wall_to_boottime

ADDRESSES: dict[int, str] = {1: "10.63.0.131", 2: "10.63.0.132"}
# PowerNet-MIB: sPDUOutletCtl and sPDUOutletCtlName.
CONTROL: str = ".1.3.6.1.4.1.318.1.1.4.4.2.1.3"
NAME: str = ".1.3.6.1.4.1.318.1.1.4.4.2.1.4"


def start() -> None:
    for strip in ADDRESSES:
        if not appliance.is_running(f"strip-{strip}"):
            start_strip(strip)


def start_strip(strip: int) -> None:
    name, address = f"strip-{strip}", ADDRESSES[strip]
    state, configuration = appliance.DIRECTORY / name, appliance.DIRECTORY / f"{name}.conf"
    state.mkdir(parents=True, exist_ok=True)
    lines = ["rwcommunity private", "rocommunity public", f"pass {CONTROL} {profile.LAB}/node/outlet.sh {strip}"]
    lines += [f"override {NAME}.{plug} octet_str {node}" for node, plug in topology.node_ids().items()]
    configuration.write_text("\n".join(lines) + "\n")
    network.in_switch(["ip", "address", "replace", f"{address}/24", "dev", "brm"])
    argv = ["/usr/sbin/snmpd", "-f", "-Lo", "-C", "-c", str(configuration), "-I", "-smux", f"udp:{address}:161"]
    appliance.start(name, argv, {"SNMP_PERSISTENT_DIR": str(state), "MIBS": ""})
    query = ["snmpget", "-v1", "-c", "public", address, f"{CONTROL}.1"]
    wait_for(f"an answer from {name}", lambda: network.in_switch(query), 30)


def setup_arguments(plugs: dict[str, int] | None = None) -> list[str]:
    """The cabling as arguments of `forewarn setup`. `plugs` replaces the outlet numbers of some nodes."""
    cabling = topology.node_ids() | (plugs or {})
    return [f"--outlet={node}={address}:{plug}" for node, plug in cabling.items() for address in ADDRESSES.values()]


def commands(node: str) -> list[tuple[int, int, str]]:
    """(boot time, strip, "on" or "off") of every SNMP command that switched one of the node's outlets."""
    path = profile.RUN / node / "outlets.log"
    rows = map(str.split, path.read_text().splitlines() if path.exists() else [])
    return [(wall_to_boottime(float(at)), int(strip), state) for at, strip, state in rows]
