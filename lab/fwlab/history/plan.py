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
    # The primary loses a split, in which no BMC answers for the step's seconds.
    SPLIT = "split"
    # Adds a large table, for a copy to take some time.
    BALLAST = "ballast"
    # These three come with a blow. The last two need a node that has crashed.
    REBUILD = "rebuild"
    REWIND = "rewind"
    RECOVER = "recover"
    REFUSED_OVERRIDE = "refused override"
    SAVE_CIB = "save the configuration"
    RESTORE_CIB = "restore the configuration"
    LOSE_CIB = "lose the configuration"
    BASE_BACKUP = "reboot after a base backup"
    # The next two need this one first.
    SMALL_DISK = "move to a small disk"
    FULL_REBUILD = "rebuild without room"
    FULL_SAVE = "save stray writes without room"
    REPLACE = "replace the server"
    REJOIN_FOREIGN = "rejoin a foreign database"
    PREREQUISITES = "break prerequisites"


class Blow(enum.Enum):
    """A second fault, in the middle of a step."""

    CRASH = "a crash of the primary"
    PEER_CRASH = "a crash of the peer"
    # Of every connection that carries data, for 8 s.
    STALL = "a stall"
    # Of the command and its children. An evacuation has no command, so the daemon is killed.
    KILL = "a kill"
    POWER_CUT = "a power cut"
    # Its children go on.
    LONE_KILL = "a kill of the command alone"
    # Of the replica's open connection only, from the start of the move and for the step's seconds.
    SILENCE = "a silent connection"


@dataclasses.dataclass(frozen=True)
class Step:
    kind: Kind
    # Otherwise it concerns another node than the one that serves the client, or served it last.
    on_primary: bool = True
    blow: Blow | None = None
    # How long a split or a silence lasts, or how far into the step another blow comes. Without that, a blow comes in
    # the middle of a copy.
    seconds: float | None = None

    def __str__(self) -> str:
        text = self.kind.value + ("" if self.on_primary else " (peer)")
        text += f" with {self.blow.value}" if self.blow else ""
        return text + ("" if self.seconds is None else f" ({self.seconds:g} s)")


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


def on_peer(*kinds: Kind) -> tuple[Step, ...]:
    return tuple(Step(kind, on_primary=False) for kind in kinds)


def stalled_moves(seconds: float) -> Plan:
    drain, heat = (Step(kind, blow=Blow.SILENCE, seconds=seconds) for kind in (Kind.DRAIN, Kind.HEAT))
    return Plan(1000, (drain, Step(Kind.REPAIR), heat))


def interrupted(kind: Kind, *blows: Blow) -> Plan:
    crash = (Step(Kind.CRASH),) if kind is Kind.REWIND else ()
    return Plan(1000, (*crash, *on_peer(Kind.BALLAST), *(Step(kind, False, blow) for blow in blows)))


# The newest copy is off. The one that runs was the primary before it, or its replica.
OLD_PRIMARY_LEFT: tuple[Step, ...] = (Step(Kind.DRAIN), Step(Kind.CRASH), Step(Kind.UNDRAIN))
OLD_REPLICA_LEFT: tuple[Step, ...] = (*on_peer(Kind.DRAIN), Step(Kind.CRASH), Step(Kind.UNDRAIN))

INCIDENTS: dict[str, Plan] = {
    "drained": Plan(1000, OLD_PRIMARY_LEFT),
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
    "stall-8": stalled_moves(8),
    "stall-60": stalled_moves(60),
    "split-80": Plan(1000, (Step(Kind.SPLIT, seconds=80),)),
    "split-160": Plan(1000, (Step(Kind.SPLIT, seconds=160),)),
    "rebuild-crash": interrupted(Kind.REBUILD, Blow.CRASH),
    "rebuild-killed": interrupted(Kind.REBUILD, Blow.KILL, Blow.LONE_KILL),
    "rewind-crash": interrupted(Kind.REWIND, Blow.CRASH),
    "rewind-killed": interrupted(Kind.REWIND, Blow.KILL),
    "refused": Plan(1000, (*OLD_REPLICA_LEFT, *on_peer(Kind.REFUSED_OVERRIDE))),
    "cib-restored": Plan(1000, (Step(Kind.SAVE_CIB), *OLD_PRIMARY_LEFT, *on_peer(Kind.RESTORE_CIB))),
    "cib-restored-replica": Plan(1000, (Step(Kind.SAVE_CIB), *OLD_REPLICA_LEFT, *on_peer(Kind.RESTORE_CIB))),
    "cib-lost": Plan(1000, (*OLD_PRIMARY_LEFT, *on_peer(Kind.LOSE_CIB))),
    "base-backup": Plan(1000, on_peer(Kind.BASE_BACKUP)),
    "full-disk": Plan(1000, on_peer(Kind.SMALL_DISK, Kind.BALLAST, Kind.FULL_REBUILD)),
    "full-disk-diverged": Plan(1000, on_peer(Kind.SMALL_DISK, Kind.FULL_SAVE)),
    "replaced": Plan(1000, on_peer(Kind.REPLACE, Kind.REJOIN_FOREIGN)),
    "replaced-crash": Plan(1000, (*on_peer(Kind.REPLACE), Step(Kind.CRASH))),
    "prerequisite": Plan(1000, on_peer(Kind.PREREQUISITES)),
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


def draw_during(workload: str, seed: int, can_rebuild: bool) -> Plan:
    """One move or repair with a blow. Five seeds in a row have every blow, and every kind of move and repair."""
    kinds = [Kind.DRAIN, Kind.HEAT, Kind.RECOVER, *([Kind.REBUILD] if can_rebuild else [])]
    blows = [Blow.CRASH, Blow.PEER_CRASH, Blow.STALL, Blow.KILL, Blow.POWER_CUT]
    order = random.Random(f"{workload} during {(seed - 1) // len(blows)}")
    order.shuffle(kinds)
    order.shuffle(blows)
    place = (seed - 1) % len(blows)
    kind, blow = kinds[place % len(kinds)], blows[place]
    longest = {Kind.REBUILD: 12, Kind.RECOVER: 8}.get(kind, 1.5)
    seconds = round(random.Random(f"{workload} during {seed} s").uniform(0, longest), 1)
    before = {Kind.REBUILD: on_peer(Kind.BALLAST), Kind.RECOVER: (Step(Kind.CRASH),)}.get(kind, ())
    return Plan(1000, (*before, Step(kind, kind in (Kind.DRAIN, Kind.HEAT), blow, seconds)))
