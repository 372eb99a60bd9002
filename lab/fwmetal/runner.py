"""Brings the rack into the state that a drill needs, runs the drill, and reports."""

import contextlib
import hashlib
import logging
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import time

from fwlab.profile import LAB, REPORT
from fwlab.report import Report
from fwlab.runner import crowding, processor_ticks, words
from fwlab.shell import LabError, run, say

from . import guide, profile, secrets, workload
from .drill import Drill
from .drills import GROUPS, REMOVAL, Stage, install
from .rack import Rack

CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME", pathlib.Path.home() / ".cache")) / "forewarn"
# Every command of the last run with its time, and what a drill that failed has left to look at.
EVIDENCE = LAB / "run-metal"


def place(kind, files):
    """In the cache, for what is made of these files. What was made of others goes."""
    found = CACHE / f"{kind}-{hashlib.sha256(b''.join(file.read_bytes() for file in files)).hexdigest()[:12]}"
    for other in set(CACHE.glob(f"{kind}-*")) - {found}:
        shutil.rmtree(other)
    return found


def image():
    script = LAB / "fwmetal/image.sh"
    found = place("metal", [script])
    if not (found / "root.qcow2").exists():
        # The drives of a pair are what differs from this image.
        place("pair", [])
        subprocess.run([script, found], check=True)
    return found


def plan(names):
    """(group, stage, drill) for these groups and drills."""
    known = [(group, stage, drill) for group, (stage, drills) in GROUPS.items() for drill in drills]
    chosen = []
    for name in names:
        found = [row for row in known if row[0] == name] or [row for row in known if title(row[2]) == name][:1]
        if not found:
            drills = ", ".join(dict.fromkeys(title(row[2]) for row in known))
            raise LabError(f"no group or drill {name}; the groups are {', '.join(GROUPS)}, the drills {drills}")
        chosen += found
    return chosen


def title(drill):
    return drill.__name__.replace("_", "-")


class Runner:
    def __init__(self, directory, packages):
        self.rack, self.report = Rack(directory), Report("metal", profile.SHOWN)
        self.image, self.disk = image(), directory / "packages.img"
        # Seconds that went into making the pair, or into booting the one that was kept.
        self.stage, self.pairing = None, 0
        made_of = [*sorted(packages.glob("*.deb")), guide.GUIDE]
        made_of += [LAB / "fwmetal" / name for name in ("guide.py", "profile.py", "workload.py", "guest/records.py")]
        self.pair = place("pair", made_of)
        pack(packages, directory / "packages", self.disk)
        self.rack.wire()

    def perform(self, stage, work):
        # These two set a stage themselves.
        if work in (install.by_the_guide, install.package):
            return self.set_up(stage, work)
        if self.stage is not stage and not self.bring_about(stage):
            drill = Drill(title(work), self.rack)
            drill.failure = "not tried, because the installation failed"
            return self.report.drills.append(drill)
        self.attempt(work)
        if work in REMOVAL:
            self.stage = None

    def bring_about(self, stage):
        makers = [install.pair, install.by_the_guide] if stage is Stage.PAIR else [install.package]
        if any(drill.name in map(title, makers) and drill.failure for drill in self.report.drills):
            return False
        if stage is Stage.SERVER or not self.pair.exists():
            self.set_up(stage, makers[0])
            return self.stage is stage
        say("== the pair boots as docs/guide/install.md has left it")
        began = time.monotonic()
        self.boot(self.rack.servers, self.pair)
        self.stage = stage
        self.recover()
        self.pairing += time.monotonic() - began
        return True

    def set_up(self, stage, work):
        """On empty servers. A pair is kept as it then is, so that no other group has to install it again."""
        began = time.monotonic()
        self.boot(self.rack.servers if stage is Stage.PAIR else [self.rack.a])
        self.stage = stage
        self.attempt(work)
        if self.stage is Stage.PAIR:
            self.rack.both(profile.give)
            self.recover()
            self.rack.keep(self.pair)
            self.pairing += time.monotonic() - began

    def boot(self, servers, earlier=None):
        self.rack.clear()
        self.rack.boot(self.image, self.disk, servers, earlier)

    def recover(self):
        if self.stage is Stage.PAIR:
            self.rack.online()
            workload.in_sync(self.rack.a)
            self.rack.protected("act")

    def attempt(self, work):
        """Whatever goes wrong is the drill's verdict, and the next one gets other servers."""
        drill, began, ticks = Drill(title(work), self.rack), time.monotonic(), processor_ticks()
        self.report.drills.append(drill)
        say(f"== {drill.name}")
        logging.info("== %s", drill.name)
        try:
            work(drill)
            self.recover()
            if self.stage is Stage.PAIR:
                self.rack.both(secrets.nowhere_else)
        except Exception as error:
            drill.failure, self.stage = words(error), None
            drill.notes.append(crowding(ticks, processor_ticks()))
            say(f"  DOES NOT HOLD: {drill.failure}")
            self.examine(drill)
        finally:
            drill.client.stop()
        say(f"== {drill.name}: {'fail' if drill.failure else 'pass'} ({time.monotonic() - began:.0f} s)")

    def examine(self, drill):
        for server in self.rack.servers:
            text = server.console()
            with contextlib.suppress(LabError):
                text += server.attempt("forewarn explain; crm_mon -1Af; journalctl -n 3000 -o short-monotonic", 60)[1]
            (EVIDENCE / f"{drill.name}-{server.name}.log").write_text(text)
        say(f"  consoles and journals: {EVIDENCE}")


def pack(packages, folder, disk):
    """The disk that brings the packages, and in `next/` the same as a later version, which the daemon says too."""
    (folder / "next").mkdir(parents=True)
    for package in packages.glob("*.deb"):
        shutil.copy(package, folder)
        tree = folder / "tree"
        run(["dpkg-deb", "--raw-extract", package, tree], 120)
        version = run(["dpkg-deb", "--field", package, "Version"]).stdout.strip()
        # As long as the old one, so that it fits into the program.
        later = "9" + version[1:]
        control = tree / "DEBIAN/control"
        control.write_text(control.read_text().replace(version, later))
        for daemon in tree.glob("usr/sbin/forewarnd"):
            daemon.write_bytes(daemon.read_bytes().replace(f"{version}\0".encode(), f"{later}\0".encode()))
        run(["dpkg-deb", "-Zzstd", "-z1", "--build", tree, folder / "next"], 120)
        shutil.rmtree(tree)
    if (packages / "released").exists():
        shutil.copytree(packages / "released", folder / "released", ignore=shutil.ignore_patterns("bin"))
    run(["mke2fs", "-q", "-t", "ext4", "-O", "^has_journal", "-d", folder, disk, "512M"])


def work(chosen, packages):
    """As process 1 of namespaces of its own, which hears only the signals that it asks for."""
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: sys.exit(130))
    # The drives are in memory, and gone with the namespace.
    directory = pathlib.Path("/run/forewarn-metal")
    run(["mount", "-t", "tmpfs", "-o", "size=8G", "metal", directory.parent])
    directory.mkdir()
    shutil.rmtree(EVIDENCE, ignore_errors=True)
    EVIDENCE.mkdir()
    logging.basicConfig(filename=EVIDENCE / "commands.log", format="%(asctime)s %(message)s", level=logging.INFO)
    runner, began = Runner(directory, packages), time.monotonic()
    report, seconds = runner.report, {}
    try:
        for group, stage, drill in chosen:
            since = time.monotonic() - runner.pairing
            runner.perform(stage, drill)
            seconds[group] = seconds.get(group, 0) + time.monotonic() - runner.pairing - since
    except Exception as error:
        report.problems.append(f"the lab: {words(error)}")
        runner.examine(Drill("lab", runner.rack))
    report.numbers["seconds to get the pair"] = round(runner.pairing)
    report.numbers["seconds of each group without that"] = {group: round(spent) for group, spent in seconds.items()}
    report.seconds = round(time.monotonic() - began)
    report.show()
    report.write(REPORT)
    return 0 if report.held() else 1
