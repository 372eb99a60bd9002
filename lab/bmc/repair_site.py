"""A standalone Dell with its mailbox. Its drives cannot exist here, so they are reported as the disk probe would."""

import contextlib
import dataclasses
import importlib
import json
import os
import shlex
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

from profile_server import CONFIGURATION, CheckError, Server
from profiles import PROFILES, PSU

LAB: Path = Path(__file__).absolute().parent.parent
DELL = PROFILES["dell"]
SUPPLY = next(sensor for sensor in DELL.sensors if (sensor.entity, sensor.instance) == (PSU, 2))
TAG: str = "service tag 7XK4Q93"
QUICK: str = """poll_interval = "2s"
[notify]
group_wait = "1s"
min_interval = "1s"
alarm_delay = "5s"
"""
SETTINGS: str = """[monitor]
listen = "127.0.0.1:{page}"
state_directory = "{{directory}}"
[[channel]]
type = "mail"
url = "smtp://127.0.0.1:{smtp}"
from = "forewarn@example.org"
to = ["ops@example.org"]
[[channel]]
type = "heartbeat"
url = "http://127.0.0.1:{http}/ping"
"""


@dataclasses.dataclass
class Drive:
    name: str
    serial: str
    pending: int = 0
    states: tuple[str, ...] = ()
    array: str | None = "md0"

    def readings(self, working: int) -> list[dict[str, Any]]:
        component = {"kind": "drive", "id": f"serial-{self.serial}", "name": f"{self.name} (ST4000NM0035)"}
        counts = {"pending-sectors": self.pending, "power-cycles": 12}
        measurement = {
            "component": component,
            "condition": "answered",
            "identity": {
                "model": "ST4000NM0035",
                "serial": self.serial,
                "firmware": "TN04",
                "size": "4000787030016",
                "slot": f"bay {ord(self.name[-1]) - 97}",
            },
            "quantities": [
                {"name": name, "value": value, "unit": "count", "kind": "counter"} for name, value in counts.items()
            ]
            + [
                {"name": "temperature", "value": 34, "unit": "celsius", "kind": "gauge"},
                {"name": "power-on-hours", "value": 21000, "unit": "hours", "kind": "counter"},
            ],
            "states": self.states,
            "notes": [],
        }
        mirror = {"kind": "array", "name": self.array, "redundancy": {"members": 2, "working": working, "needed": 1}}
        mount = {"kind": "mount", "name": "/" if self.array == "md0" else f"/srv/{self.array}"}
        use = {"component": component, "carries": [mirror, mount] if self.array else []}
        return [{"kind": "measurement", "measurement": measurement}, {"kind": "use", "use": use}]


@dataclasses.dataclass
class Mirror:
    """md0."""

    working: int = 2
    rebuilt_percent: int | None = None

    def reading(self) -> dict[str, Any]:
        values = [("array-members", 2, "count"), ("array-members-working", self.working, "count")]
        states = ["array-degraded"] if self.working < 2 else []
        if self.rebuilt_percent is not None:
            values.append(("rebuild-progress", self.rebuilt_percent, "percent"))
            states.append("array-rebuilding")
        measurement = {
            "component": {"kind": "array", "id": "md0", "name": "md0"},
            "condition": "answered",
            "identity": {"driver": "md"},
            "quantities": [
                {"name": name, "value": value, "unit": unit, "kind": "gauge"} for name, value, unit in values
            ],
            "states": states,
            "notes": [],
        }
        return {"kind": "measurement", "measurement": measurement}


class Site:
    """The server with its mailbox. It also stands in for the lab's Drill, which Page needs."""

    def __init__(self, build: Path, directory: Path, cleanup: contextlib.ExitStack, timings: str) -> None:
        self.mirror = Mirror()
        self.build, self.directory = build, directory
        self.drives = [Drive("sda", "ZC1A0001"), Drive("sdb", "ZC1A0002")]
        self.mails_read = 0
        self.server = Server(directory, f"127.239.{os.getpid() % 256}", cleanup)
        self.server.spawn("/usr/bin/python3", LAB / "app/receiver.py", directory)
        ports = json.loads(self.until("the mail server", (directory / "ports").read_text))
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.port: int = free.getsockname()[1]
        self.server.start(build, DELL, CONFIGURATION + timings + SETTINGS.format(page=self.port, **ports))
        threading.Thread(target=self.report_drives, daemon=True).start()

    def report_drives(self) -> None:
        while True:
            with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX) as daemon:
                time.sleep(1)
                daemon.connect(str(self.directory / "probe.sock"))
                now = time.clock_gettime_ns(time.CLOCK_BOOTTIME)
                report = {
                    "schema": "forewarn.probe/1",
                    "probe": "disk",
                    "source": "drill",
                    "sequence": now,
                    "observedAt": now,
                }
                report |= {"wallTime": time.time(), "durationMilliseconds": 1, "outcome": {"status": "complete"}}
                report["readings"] = [self.mirror.reading()] + [
                    reading
                    for drive in self.drives
                    for reading in drive.readings(self.mirror.working if drive.array == "md0" else 2)
                ]
                daemon.sendall(json.dumps(report).encode() + b"\n")

    def restart(self, program: str, *words: str) -> None:
        self.server.kill(program)
        self.server.spawn(self.build / program, *words, "--config", self.directory / "forewarn.toml")

    def until(self, what: str, condition: Callable[[], Any], seconds: float = 150, period: float = 0.5) -> Any:
        deadline, cause = time.monotonic() + seconds, ""
        while time.monotonic() < deadline:
            try:
                if result := condition():
                    return result
            except Exception as error:
                cause = str(error)
            time.sleep(period)
        raise CheckError(f"timed out waiting for {what}. {cause}")

    def check(self, holds: object, complaint: str) -> None:
        if not holds:
            raise CheckError(complaint)

    def mark(self, text: str) -> None:
        print(text, flush=True)

    def says(self, command: str, *words: str, code: int = 0) -> str:
        """Repeats a command until it has this exit code and prints these words."""

        def attempt() -> str:
            argv = [str(self.build / "forewarn"), "--socket", "api.sock", *shlex.split(command)]
            done = subprocess.run(argv, cwd=self.directory, stdin=subprocess.DEVNULL, capture_output=True, text=True)
            text = done.stdout + done.stderr
            self.check(done.returncode == code and all(word in " ".join(text.split()) for word in words), text)
            return text

        text: str = self.until(f"forewarn {command} to print {words}", attempt)
        self.mark(f"$ forewarn {command}\n{text}")
        return text

    def received(self, key: str) -> list[dict[str, str]]:
        return [
            entry for entry in map(json.loads, (self.directory / "received").read_text().splitlines()) if key in entry
        ]

    def next_mail(self, subject: str, *words: str) -> dict[str, str]:
        """Every mail is expected, so a false or repeated one fails the drill."""
        mail: dict[str, str] = self.until(f"the mail {subject}", lambda: self.received("subject")[self.mails_read])
        self.mails_read += 1
        self.mark(f"Subject: {mail['subject']}\n{mail['body']}")
        self.check(
            subject in mail["subject"] and all(word in mail["body"] for word in (TAG, *words)),
            f"expected {subject} with {words}",
        )
        return mail


def run(
    build: Path, timings: str, install: Callable[[Site], None], steps: Iterable[Callable[[Site, Any], None]]
) -> bool:
    """Each step also gets the status page in Chromium."""
    sys.path.append(str(LAB))
    with tempfile.TemporaryDirectory(prefix="forewarn-repair-") as directory, contextlib.ExitStack() as cleanup:
        # Where the services keep the last accepted configuration; systemd sets it.
        os.environ["STATE_DIRECTORY"] = directory
        try:
            site = Site(build, Path(directory), cleanup, timings)
            install(site)
            page = importlib.import_module("tests.cluster.browser").Page(site, f"http://127.0.0.1:{site.port}/")
            cleanup.callback(page.close)
            for step in steps:
                step(site, page)
        except CheckError as error:
            # The drive reports connect every second, and would push a program's last words out.
            lines = [line for line in Path(directory, "log").read_text().splitlines() if "probe connected" not in line]
            print(f"FAILED: {error}", *lines[-40:], sep="\n")
            return False
    return True
