#!/usr/bin/python3 -B
"""repair_drill.py BUILD: one supply and one drive of a standalone Dell, from the first warning to their replacement.

The BMC is ipmi_sim, read by the real probe. The drives cannot exist here, so this script reports them as the disk probe
would. Mail goes through a real SMTP server, and Chromium shows the page. Needs root, and uses loopback only.
"""

import contextlib
import dataclasses
import importlib
import json
import os
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from apply_profile import fit, set_value
from profile_server import CONFIGURATION, CheckError, Server
from profiles import PROFILES, PSU

LAB: Path = Path(__file__).absolute().parent.parent
DELL = PROFILES["dell"]
SUPPLY = next(sensor for sensor in DELL.sensors if (sensor.entity, sensor.instance) == (PSU, 2))
TAG: str = "service tag 7XK4Q93"
MARKUP: str = "<img src=x>NEW"
SETTINGS: str = """poll_interval = "2s"
[notify]
group_wait = "1s"
min_interval = "1s"
alarm_delay = "5s"
[monitor]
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

    def readings(self) -> list[dict[str, Any]]:
        component = {"kind": "drive", "id": f"serial-{self.serial}", "name": f"{self.name} (ST4000NM0035)"}
        counts = {"pending-sectors": self.pending, "power-cycles": 12}
        measurement = {
            "component": component,
            "condition": "answered",
            "identity": {
                "model": "ST4000NM0035",
                "serial": self.serial,
                "firmware": "TN04",
                "slot": f"bay {ord(self.name[-1]) - 97}",
            },
            "quantities": [
                {"name": name, "value": value, "unit": "count", "kind": "counter"} for name, value in counts.items()
            ],
            "states": self.states,
            "notes": [],
        }
        mirror = {"kind": "array", "name": "md0", "redundancy": {"members": 2, "working": 2, "needed": 1}}
        use = {"component": component, "carries": [mirror, {"kind": "mount", "name": "/"}]}
        return [{"kind": "measurement", "measurement": measurement}, {"kind": "use", "use": use}]


class Site:
    """The server with its mailbox. It also stands in for the lab's Drill, which Page needs."""

    def __init__(self, build: Path, directory: Path, cleanup: contextlib.ExitStack) -> None:
        self.build, self.directory = build, directory
        self.drives = [Drive("sda", "ZC1A0001"), Drive("sdb", "ZC1A0002")]
        self.mails_read = 0
        self.server = Server(directory, f"127.239.{os.getpid() % 256}", cleanup)
        self.server.spawn("/usr/bin/python3", LAB / "app/receiver.py", directory)
        ports = json.loads(self.until("the mail server", (directory / "ports").read_text))
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.port: int = free.getsockname()[1]
        self.server.start(build, DELL, CONFIGURATION + SETTINGS.format(page=self.port, **ports))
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
                report["readings"] = [reading for drive in self.drives for reading in drive.readings()]
                daemon.sendall(json.dumps(report).encode() + b"\n")

    def restart(self, program: str, *words: str) -> None:
        self.server.kill(program)
        self.server.spawn(self.build / program, *words, "--config", self.directory / "forewarn.toml")

    def until(self, what: str, condition: Callable[[], Any], seconds: float = 90, period: float = 0.5) -> Any:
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
            argv = [str(self.build / "forewarn"), "--socket", "api.sock", *command.split()]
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


def install(site: Site) -> None:
    site.says("setup --standalone --config forewarn.toml --apply", "standalone = true", "Applied")
    site.says("setup --standalone --config forewarn.toml", "Nothing to change")
    site.restart("forewarnd")
    site.says("doctor --config forewarn.toml", "NOT READY", "forewarn-monitor", code=1)
    site.restart("forewarn-monitor")
    site.says("doctor --config forewarn.toml --strict", "READY: a hardware fault would be reported")
    site.says("inventory", TAG, "CNLOD0092B0002", "ZC1A0002", "TN04")
    site.says("check -t 20", "FOREWARN OK")
    site.says("check -V", "forewarn 0.")
    site.says("check --bogus", "FOREWARN UNKNOWN", code=3)
    site.until("a heartbeat", lambda: site.received("path")[0]["method"] == "GET")


def fail(site: Site, page: Any) -> None:
    page.shows("#verdict", "server: Healthy")
    page.shows("#subsystems tr", "Network", "not monitored")
    page.shows("#subsystems tr", "Power", "healthy", "power supply 2 Status")
    set_value(site.directory, SUPPLY, 0x0B)
    site.next_mail("WARNING server: power supply 2", "serial CNLOD0092B0002", "input lost", "power cord")
    drive = site.drives[1]
    drive.pending = 1
    site.next_mail("WARNING server: sdb", "bay 1", "serial ZC1A0002")
    site.says("ack sdb", "pending-sectors 1")
    site.next_mail("ACKNOWLEDGED server: sdb", "Not repaired")
    site.says("mute --for 1h30m", "muted")
    site.restart("forewarnd")
    site.check(
        "sdb" not in site.says("status", "muted until", "power supply 2"), "the restart lost the acknowledgement"
    )
    site.says("explain", "root acknowledged", "root muted")
    site.says("unmute", "unmuted")
    drive.pending = 2
    first = site.next_mail("WARNING server: sdb", "pending sectors 2")
    drive.states = ("smart-failed",)
    worse = site.next_mail("sdb (ST4000NM0035) is failing", "worse than before", "FAILED")
    site.check(first["references"] == worse["references"], "the worsening is in another mail thread")
    site.check(site.says("status", "ZC1A0002").count("WARNING") == 2, "status does not state each problem once")
    page.shows("#verdict", "server: Degraded", "sdb")
    page.shows("#findings", "FAILED", "CNLOD0092B0002")
    page.capture("standalone")
    page.capture("standalone-phone", 360, 1500, "dark")
    page.browser.execute_script("document.querySelector('#subsystems a[href*=ZC1A0002]').click()")
    page.shows("dialog[open]", "ZC1A0002", "TN04", "power-cycles")
    site.check(
        "power-cycles" not in "".join(page.texts("dialog figure:has(.badge)")), "a reading without a fault is marked"
    )
    page.shows("dialog figure:has(.badge)", "pending-sectors")
    page.capture("part", height=800)
    page.browser.find_element("id", "close").click()


def repair(site: Site, page: Any) -> None:
    site.server.kill("forewarn-probe")
    site.restart("forewarnd")
    site.next_mail("no longer visible", "CNLOD0092B0002", "last known state")
    fit(site.directory, dataclasses.replace(DELL.frus[2], serial=MARKUP))
    set_value(site.directory, SUPPLY, 0x01)
    site.restart("forewarn-probe", "bmc")
    site.next_mail("RESOLVED server: power supply 2", "CNLOD0092B0002")
    site.drives[1] = Drive("sdb", "ZC1A0003")
    site.next_mail("sdb (ST4000NM0035) is missing", "ZC1A0002", "If it was replaced")
    site.says("clear", "Cleared: sdb")
    site.next_mail("CLEARED server: sdb", "ZC1A0002")
    site.check("ZC1A0002" not in site.says("inventory", MARKUP, "ZC1A0003"), "the old drive is still listed")
    site.says("events", "acknowledged", "resolved", "cleared", "Status (power supply 2)")
    page.shows("#verdict", "server: Healthy")
    page.shows("#incidents .event", "sdb", "cleared", "ZC1A0002")
    page.capture("repaired")
    page.browser.execute_script(f"document.querySelector('#subsystems a[href$=\"Status%23{SUPPLY.number}\"]').click()")
    page.shows("dialog[open]", MARKUP)
    site.check(len(page.texts("img")) == 1, "FRU text was parsed as HTML")
    site.check(len(site.received("subject")) == site.mails_read, "more mail was sent than expected")


def break_monitoring(site: Site, page: Any) -> None:
    """A sender that the mail server rejects, then a typing error that a restart finds."""
    path = site.directory / "forewarn.toml"
    path.write_text(path.read_text().replace("forewarn@", "denied@"))
    site.restart("forewarn-monitor")
    site.says("notify test --config forewarn.toml", "SendAsDenied", code=1)
    path.write_text(path.read_text() + "tpye = 1\n")
    site.restart("forewarnd")
    site.says("check", "is refused", "channel mail is failing", "SendAsDenied", code=1)
    page.shows("#verdict", "channel is failing")
    errors = [entry for entry in page.browser.get_log("browser") if entry["source"] != "network"]
    site.check(not errors, f"the browser logged {errors}")


def main(build: Path) -> int:
    sys.path.append(str(LAB))
    with tempfile.TemporaryDirectory(prefix="forewarn-repair-") as directory, contextlib.ExitStack() as cleanup:
        # Where the services keep the last accepted configuration; systemd sets it.
        os.environ["STATE_DIRECTORY"] = directory
        try:
            site = Site(build, Path(directory), cleanup)
            install(site)
            browser = importlib.import_module("tests.cluster.browser")
            page = browser.Page(site, f"http://127.0.0.1:{site.port}/")
            cleanup.callback(page.close)
            for step in (fail, repair, break_monitoring):
                step(site, page)
        except CheckError as error:
            print(f"FAILED: {error}\n{Path(directory, 'log').read_text()[-2000:]}")
            return 1
    print("ok: a supply and a drive were followed from the first warning to their replacement")
    return 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]).absolute()) if len(sys.argv) == 2 else __doc__)
