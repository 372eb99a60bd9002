"""Tracks and changes the state of the rack between drills."""

import contextlib
import enum
from pathlib import Path

from fwlab.profile import RUN
from fwlab.shell import LabError, say, wait_for

from . import extras, images, libvirt, nested, profile, secrets, workload, zfs
from .rack import PATIENCE, Rack
from .server import Server
from .snapshot import Snapshot

# Every command of the last run, and the consoles and journals of its failed drills.
EVIDENCE: Path = RUN.with_name(f"{RUN.name}-metal")
CRASHES: str = "boot.unclean-restarts"
DIAGNOSTICS: tuple[str, ...] = (
    "forewarn explain; crm_mon -1Af; journalctl -n 3000 -o short-monotonic",
    "forewarn status -o json",
    "forewarn sensors --all -o json",
    "journalctl -n 200 -o short-monotonic -u 'forewarn-probe@*'",
    "forewarn-probe disk --once",
)


class Stage(enum.Enum):
    SERVER = "node-a alone, with the packages and without a cluster"
    PAIR = "both, protected, in mode act, with a service on DRBD"
    GUEST = "the pair with a virtual machine on DRBD instead of that service"


def replace_packages(server: Server) -> None:
    """Also with another build of the same version, or with an older version."""
    # The installation starts them again.
    server.run("systemctl stop 'forewarn*'", 300)
    server.run("mount -o ro /dev/vdb /mnt && dpkg --install --force-confold /mnt/*.deb && umount /mnt", 900)


def acknowledge_crashes(server: Server) -> None:
    """Drills share a pair, so their crashes add up to a warning. It is cleared only if that hides no other."""
    wait_for(f"the kernel probe of {server.name}", lambda: server.senses().get("kernel") == "fresh", PATIENCE, 3)
    findings = server.status()["assessment"]["findings"]
    latched = {finding["rule"] for finding in findings if finding["latched"] and finding["severity"] != "advisory"}
    if latched <= {CRASHES} and any(finding["rule"] == CRASHES for finding in findings):
        wait_for(f"clear to succeed on {server.name}", lambda: server.run("forewarn clear"), PATIENCE, 3)


class Stages:
    def __init__(self, directory: Path, packages: Path) -> None:
        self.rack = Rack(directory)
        self.image, self.disk = images.root(), directory / "packages.img"
        self.snapshot = Snapshot(packages)
        self.current: Stage | None = None
        # Stages whose installation has failed and is not tried again.
        self.unreachable: set[Stage] = set()
        extras.add_to(directory / "packages")
        zfs.add_to(directory / "packages")
        libvirt.add_to(directory / "packages")
        images.pack(packages, directory / "packages", self.disk)
        self.rack.wire()

    def boot(self, stage: Stage, drives: Path | None = None) -> None:
        """Boots the stage's servers, empty or from saved drives."""
        self.current = None
        self.rack.clear()
        self.rack.boot(self.image, self.disk, self.rack.servers if stage is Stage.PAIR else [self.rack.a], drives)

    def restore_pair(self, settle: bool) -> None:
        """`settle`: wait for the service and its protection."""
        say(f"== the pair boots from {self.snapshot.place}; delete that folder to form it again")
        self.boot(Stage.PAIR, self.snapshot.place)
        if self.snapshot.has_other_packages():
            say("  installing the packages under test")
            self.rack.both(replace_packages)
        if settle:
            self.wait_protected(Stage.PAIR)
        self.current = Stage.PAIR

    def wait_protected(self, stage: Stage) -> None:
        self.rack.online()
        if stage is Stage.GUEST:
            nested.wait_replicated(self.rack.a)
        else:
            workload.in_sync(self.rack.a)
        self.rack.both(acknowledge_crashes)
        self.rack.protected("act")

    def verify(self, stage: Stage, is_new: bool) -> None:
        """Checks a pair after a drill. A new pair is saved first, so that a failed check does not lose it."""
        if stage is not Stage.SERVER:
            if is_new:
                self.rack.both(profile.give)
                self.snapshot.save(self.rack)
            self.wait_protected(stage)
            self.rack.both(secrets.nowhere_else)
        self.current = stage

    def save_evidence(self, name: str) -> None:
        for server in self.rack.servers:
            text = server.console()
            with contextlib.suppress(LabError):
                for command in DIAGNOSTICS:
                    text += f"\n$ {command}\n{server.attempt(command, 60)[1]}"
            (EVIDENCE / f"{name}-{server.name}.log").write_text(text)
        say(f"  consoles and journals: {EVIDENCE}")
