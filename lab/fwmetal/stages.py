"""Tracks and changes the state of the rack between drills."""

import contextlib
import enum
from pathlib import Path

from fwlab.profile import LAB
from fwlab.shell import LabError, say

from . import images, profile, secrets, workload
from .rack import Rack

# Every command of the last run, and the consoles and journals of its failed drills.
EVIDENCE: Path = LAB / "run-metal"


class Stage(enum.Enum):
    SERVER = "node-a alone, with the packages and without a cluster"
    PAIR = "both, protected, in mode act, with a service on DRBD"


class Stages:
    def __init__(self, directory: Path, packages: Path) -> None:
        self.rack = Rack(directory)
        self.image, self.disk = images.root(), directory / "packages.img"
        self.cached_pair = images.installed_pair(packages)
        self.current: Stage | None = None
        # Stages whose installation has failed and is not tried again.
        self.unreachable: set[Stage] = set()
        images.pack(packages, directory / "packages", self.disk)
        self.rack.wire()

    def boot(self, stage: Stage, drives: Path | None = None) -> None:
        """Boots the stage's servers, empty or from saved drives."""
        self.current = None
        self.rack.clear()
        self.rack.boot(self.image, self.disk, self.rack.servers if stage is Stage.PAIR else [self.rack.a], drives)

    def restore_pair(self) -> None:
        say("== the pair boots as docs/guide/install.md has left it")
        self.boot(Stage.PAIR, self.cached_pair)
        self.wait_protected()
        self.current = Stage.PAIR

    def wait_protected(self) -> None:
        self.rack.online()
        workload.in_sync(self.rack.a)
        self.rack.protected("act")

    def verify(self, stage: Stage, is_new: bool) -> None:
        """Checks a pair after a drill. A newly installed pair is cached for the other groups."""
        if stage is Stage.PAIR:
            self.wait_protected()
            self.rack.both(secrets.nowhere_else)
            if is_new:
                self.rack.both(profile.give)
                self.wait_protected()
                self.rack.keep(self.cached_pair)
        self.current = stage

    def save_evidence(self, name: str) -> None:
        for server in self.rack.servers:
            text = server.console()
            with contextlib.suppress(LabError):
                text += server.attempt("forewarn explain; crm_mon -1Af; journalctl -n 3000 -o short-monotonic", 60)[1]
            (EVIDENCE / f"{name}-{server.name}.log").write_text(text)
        say(f"  consoles and journals: {EVIDENCE}")
