"""The drills on emulated servers, a module for each group."""

import enum

from . import faults, install, replica, rights, senses, upkeep


class Stage(enum.Enum):
    """What a drill finds."""

    SERVER = "node-a alone, with the packages and without a cluster"
    PAIR = "both, protected, in mode act, with a service on DRBD"


GROUPS = {
    "install": (Stage.PAIR, [install.by_the_guide, rights.privileges, rights.passwords]),
    "senses": (Stage.SERVER, [install.package, install.missing, *senses.DRILLS, install.boot, install.purge]),
    "replica": (Stage.PAIR, replica.DRILLS),
    "upkeep": (Stage.PAIR, upkeep.DRILLS),
    "faults": (Stage.PAIR, faults.DRILLS),
    "smoke": (Stage.SERVER, [install.package, rights.privileges, senses.temperature, install.boot, install.purge]),
}
EVERYTHING = ["senses", "install", "replica", "upkeep", "faults"]
