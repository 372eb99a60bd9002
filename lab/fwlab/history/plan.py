"""What a history does: drawn from a seed, or written down for a known incident."""

import dataclasses
import enum
import random


class Kind(enum.Enum):
    HEAT = "heat"
    FATAL_ERROR = "fatal error"
    DRAIN = "drain"
    UNDRAIN = "undrain"
    CRASH = "crash"
    # Between two writes, so that the primary has none of its own.
    IDLE_CRASH = "idle crash"
    # Of every node. The step's node boots first.
    POWER_CUT = "power cut"
    # Replication loses its packets and its connection, and the step lasts until Forewarn shows that.
    CUT = "cut replication"
    # The same, but the connection stays open.
    STALL = "stall replication"
    # The primary crashes before anything can notice that its last writes did not replicate.
    SUDDEN_LOSS = "lose the last writes"
    # The same, but the primary is drained.
    HASTY_DRAIN = "drain just after a stall"
    DAEMON_RESTART = "daemon restart"
    # The guest goes on to write to a copy of its disk.
    PIVOT = "pivot"
    # The operator follows Forewarn's advice until the cluster is protected.
    REPAIR = "repair"
    # The same, where Forewarn promises that it takes no command, or only one.
    SELF_REPAIR = "no command"
    SINGLE_COMMAND = "one command"
    # Of every node at once.
    CLEAN_RESTART = "clean restart"


@dataclasses.dataclass(frozen=True)
class Step:
    kind: Kind
    # Otherwise it concerns another node than the one that serves the client, or served it last.
    on_primary: bool = True

    def __str__(self) -> str:
        return self.kind.value + ("" if self.on_primary else " (peer)")


@dataclasses.dataclass(frozen=True)
class Plan:
    stickiness: int
    steps: tuple[Step, ...]
    # The setting restart_after_crash.
    restarts: bool = False

    def __str__(self) -> str:
        return f"stickiness {self.stickiness}: {', '.join(map(str, self.steps))}"


# Crashes count twice, because they turn a copy that was left behind into lost data.
DRAWN: tuple[Kind, ...] = (
    *(Kind.HEAT, Kind.FATAL_ERROR, Kind.DRAIN, Kind.CRASH, Kind.CRASH, Kind.POWER_CUT, Kind.DAEMON_RESTART),
    *(Kind.CUT, Kind.STALL, Kind.SUDDEN_LOSS),
)
OF_REPLICATION: frozenset[Kind] = frozenset({Kind.CUT, Kind.STALL, Kind.SUDDEN_LOSS})

INCIDENTS: dict[str, Plan] = {
    "drained": Plan(1000, (Step(Kind.DRAIN), Step(Kind.CRASH), Step(Kind.UNDRAIN))),
    "stale-first": Plan(1000, (Step(Kind.DRAIN), Step(Kind.POWER_CUT, on_primary=False), Step(Kind.UNDRAIN))),
    "diverged": Plan(1000, (Step(Kind.SUDDEN_LOSS), Step(Kind.REPAIR), Step(Kind.DRAIN))),
    "cut-off": Plan(2000, (Step(Kind.CUT), Step(Kind.CRASH))),
    "hasty": Plan(1000, (Step(Kind.HASTY_DRAIN),)),
    "unattended": Plan(
        1000,
        tuple(
            Step(kind)
            for kind in (
                *(Kind.HEAT, Kind.SELF_REPAIR, Kind.DRAIN, Kind.UNDRAIN, Kind.SELF_REPAIR),
                *(Kind.CLEAN_RESTART, Kind.SELF_REPAIR, Kind.CRASH, Kind.SINGLE_COMMAND),
            )
        ),
    ),
    "restart": Plan(1000, (Step(Kind.IDLE_CRASH), Step(Kind.SELF_REPAIR)), restarts=True),
    "pivot": Plan(1000, (Step(Kind.PIVOT), Step(Kind.CRASH))),
}


def draw(workload: str, seed: int, can_break_replication: bool) -> Plan:
    """Four faults. Most of them meet a cluster that has not been repaired since the one before."""
    chance = random.Random(f"{workload} {seed}")
    kinds = [kind for kind in DRAWN if can_break_replication or kind not in OF_REPLICATION]
    steps: list[Step] = []
    is_drained = False
    for number in range(4):
        kind = Kind.UNDRAIN if is_drained and chance.random() < 0.4 else chance.choice(kinds)
        steps.append(Step(kind, kind in OF_REPLICATION or kind is Kind.UNDRAIN or chance.random() < 0.65))
        is_drained = kind is Kind.DRAIN or is_drained and kind is not Kind.UNDRAIN
        if number < 3 and chance.random() < 0.3:
            steps.append(Step(Kind.REPAIR))
            is_drained = False
    return Plan(chance.choice((100, 1000, 2000, 5000)), tuple(steps))
