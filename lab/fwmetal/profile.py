"""In what the servers differ from the shipped defaults: their processor is slow, and nobody waits for hours."""

FILE = "/etc/forewarn/forewarn.toml"
POLICY = {
    "recovery_dwell": '"5s"',
    "recovery_dwell_limit": '"5s"',
    "move_interval": '"5s"',
    "moves_per_day": '"unlimited"',
    "acknowledge": '["no-budget"]',
}
SENSES = {
    "disk": {"interval": '"30s"', "close_interval": '"15s"'},
    "memory": {"interval": '"15s"'},
    "system": {"interval": '"15s"'},
}
# Seconds between two readings, with the defaults that stand.
PERIOD = {"bmc": 10, "disk": 30, "memory": 15, "sensors": 30, "link": 15}
HEARTBEAT_SECONDS = 15
# An emulated processor stalls for seconds, and Corosync's own 3 s would take that for a death.
TOKEN_MS = 10000
# One look at the cluster costs it two seconds: with one every second Pacemaker would get no turn.
# And Pacemaker has taken 160 s for one move of the service with its DRBD.
CLUSTER = {"watch_interval": '"10s"', "call_deadline": '"30s"', "vacate_deadline": '"5m"'}
SECTIONS = {"cluster": CLUSTER, "policy": POLICY, **SENSES}
SHOWN = {f"{name}.{key}": value for name, keys in SECTIONS.items() for key, value in keys.items()}
SHOWN["corosync token"] = f"{TOKEN_MS} ms"


def lines(keys):
    return "".join(f"{key} = {value}\n" for key, value in keys.items())


def senses():
    return "".join(f"[{name}]\n{lines(keys)}" for name, keys in SENSES.items())


def slow_down(server):
    """As soon as the packages are installed."""
    server.write(FILE, "[cluster]\n" + lines(CLUSTER) + senses(), append=True)
    server.run("systemctl restart --no-block 'forewarn*'")


def give(server):
    """The document has left the file with [policy] as its last section."""
    server.write(FILE, lines(POLICY), append=True)
    server.run("systemctl reload forewarnd")
