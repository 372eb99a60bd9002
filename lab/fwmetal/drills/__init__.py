"""The drills on emulated servers, a module for each group."""

import enum

from . import daemon, faults, install, notify, release, replica, rights, senses, standalone, upkeep


class Stage(enum.Enum):
    """What a drill finds."""

    SERVER = "node-a alone, with the packages and without a cluster"
    PAIR = "both, protected, in mode act, with a service on DRBD"


BAD_INPUT = [install.missing, install.never_started, install.newer_file]
REMOVAL = [install.purge, install.masked]
GROUPS = {
    "install": (Stage.PAIR, [install.by_the_guide, rights.privileges, rights.passwords, *daemon.DRILLS]),
    "senses": (
        Stage.SERVER,
        [install.package, *BAD_INPUT, *senses.DRILLS, install.boot, install.half_an_upgrade, *REMOVAL],
    ),
    "replica": (Stage.PAIR, replica.DRILLS),
    "upkeep": (Stage.PAIR, upkeep.DRILLS),
    "faults": (Stage.PAIR, [*faults.DRILLS, replica.fatal_check]),
    "standalone": (Stage.SERVER, [install.package, standalone.single_server]),
    "release": (Stage.SERVER, [release.from_release]),
    "smoke": (
        Stage.SERVER,
        [install.package, rights.privileges, senses.temperature, notify.notification, install.boot, install.purge],
    ),
}
# The last drill of `replica` leaves sbd on a node.
EVERYTHING = ["senses", "standalone", "install", "upkeep", "faults", "replica"]
