"""A standalone server: a simulated BMC, and the real probe and daemon."""

import contextlib
import dataclasses
import json
import os
import re
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from apply_profile import set_value
from fwlab import slow_disk
from profile_server import CONFIGURATION, Server
from profiles import MEMORY, PROFILES

from .processes import BUILD, run, until

BOARD = PROFILES["supermicro"]
# Its empty fan headers would keep the server degraded.
PROFILE = dataclasses.replace(BOARD, sensors=[s for s in BOARD.sensors if s.name not in ("FAN4", "FAN5", "FAN6")])
# The dwell is the only shortened setting. VerdictTrackerTests has the shipped one.
POLICY: str = '[policy]\nmode = "act"\nrecovery_dwell = "20s"\n'


class Hardware:
    def __init__(self, name: str, platform: str, parent: Path, cleanup: contextlib.ExitStack) -> None:
        self.directory = parent / name
        self.directory.mkdir(0o755)
        self.server = Server(self.directory, f"127.240.{name[1:]}", cleanup)
        template = CONFIGURATION.replace('name = "server"', f'name = "{name}"\nplatform = "{platform}"')
        self.server.start(BUILD, PROFILE, template + POLICY)

    def command(self, *words: str) -> list[str | Path]:
        return [BUILD / "forewarn", "--socket", self.directory / "api.sock", *words]

    def forewarn(self, *words: str) -> str:
        return run(*self.command(*words))

    def check(self) -> tuple[int, str]:
        done = subprocess.run(self.command("check", "--hardware"), capture_output=True, text=True)
        return done.returncode, done.stdout.strip()

    def verdict(self) -> dict[str, Any]:
        verdict: dict[str, Any] = json.loads(self.forewarn("status", "--output", "json"))["verdict"]
        return verdict

    def wait_for(self, *states: str) -> None:
        until(f"the verdict {states} of {self.directory.name}", lambda: self.verdict()["state"] in states)

    def heat(self, celsius: float = 93, sensor: str = "CPU Temp") -> None:
        set_value(self.directory, PROFILE.sensor(sensor), celsius)

    def cool(self) -> None:
        self.heat(41)
        self.heat(30, "System Temp")

    def repair(self) -> None:
        self.cool()
        self.wait_for("recovering", "healthy")
        self.forewarn("clear")
        self.wait_for("healthy")

    def corrupt_memory(self) -> None:
        self.server.log_memory_error(next(sensor for sensor in PROFILE.sensors if sensor.kind == MEMORY))

    def lose_gpu(self) -> None:
        """Starts the kernel probe on a log in which a GPU leaves its bus."""
        log = self.directory / "kmsg"
        os.mkfifo(log)
        self.server.spawn(
            BUILD / "forewarn-probe", "kernel", "--config", self.directory / "forewarn.toml", "--log", log
        )
        line = "NVRM: Xid (PCI:0000:3b:00): 79, pid=0, GPU has fallen off the bus."
        log.write_text(f"3,0,{time.monotonic_ns() // 1000},-;{line}\n")

    @contextlib.contextmanager
    def slow_drive(self) -> Iterator[slow_disk.SlowDisk]:
        """Starts the disk probe, which watches a drive that has a writer."""
        settings = self.directory / "forewarn.toml"
        earlier = settings.read_text()
        with slow_disk.attached() as disk, disk.written(4):
            text = earlier.replace("[access]\n", '[access]\ndisk_user = "root"\n')
            settings.write_text(f'{text}[disk]\nalso = ["{disk.name}"]\n')
            self.stop_daemon()
            self.start_daemon()
            self.server.spawn(BUILD / "forewarn-probe", "disk", "--config", settings)
            probe = self.server.processes[-1]
            time.sleep(15)
            try:
                yield disk
            finally:
                probe.kill()
                self.server.processes.remove(probe)
                settings.write_text(earlier)
                self.stop_daemon()
                self.start_daemon()

    def set_mode(self, mode: str) -> None:
        settings = self.directory / "forewarn.toml"
        settings.write_text(re.sub(r'mode = "\w+"', f'mode = "{mode}"', settings.read_text()))
        self.stop_daemon()
        self.start_daemon()
        self.wait_for("healthy")

    def stop_daemon(self) -> None:
        self.server.kill("forewarnd")

    def start_daemon(self) -> None:
        self.server.spawn(BUILD / "forewarnd", "--config", self.directory / "forewarn.toml")
