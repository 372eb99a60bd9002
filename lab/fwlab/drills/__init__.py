"""The drills in the order in which they run."""

from . import (
    both_sick,
    crash,
    database,
    enrol,
    heat,
    idle,
    lying_bmc,
    maintenance,
    partition,
    pinned,
    poison,
    secrets,
    silent_agent,
    stuck_device,
    virtual_machine,
    wrong_password,
)

TABLE = {
    "heat": heat.heat,
    "recovery": heat.recovery,
    "poison": poison.poison,
    "interrupted-off": poison.interrupted,
    "fenced-twice": poison.fenced_twice,
    "return": poison.come_back,
    "crash": crash.crash,
    "both-sick": both_sick.both_sick,
    "both-dangerous": both_sick.both_dangerous,
    "partition": partition.partition,
    "silent-agent": silent_agent.silent_agent,
    "lying-bmc": lying_bmc.lying_bmc,
    "stuck-device": stuck_device.stuck_device,
    "maintenance": maintenance.maintenance,
    "secrets": secrets.secrets,
    "enrol": enrol.enrol,
    "wrong-password": wrong_password.wrong_password,
    "idle": idle.idle,
    "pinned": pinned.pinned,
    "vm-heat": virtual_machine.heat,
    "vm-drain": virtual_machine.drained,
    "vm-crash": virtual_machine.crash,
    "vm-target-down": virtual_machine.target_down,
    "vm-bad-input": virtual_machine.bad_input,
    "pg-heat": database.heat,
    "pg-crash": database.crash,
    "pg-lag": database.lag,
}

# What `make test` runs: of the VM drills and of the PostgreSQL drills only one each.
SHORT = [name for name in TABLE if not name.startswith(("vm-", "pg-")) or name in ("vm-heat", "pg-heat")]
