"""One server without a cluster: a simulated BMC with a profile, and the real probe and daemon at their defaults."""

import contextlib
import http.client
import json
import socket
import subprocess
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from apply_profile import apply
from profiles import BMC, MEMORY, SPECIFIC, Profile, Sensor
from slow_link import IPMI_PORT, SlowLink

CONSOLE_PORT = 9001
TIMEOUT_SECONDS = 180
CONFIGURATION = """[node]
name = "server"
[paths]
state_directory = "{directory}/daemon"
probe_socket = "{directory}/probe.sock"
api_socket = "{directory}/api.sock"
actuator_socket = "{directory}/no-actuator.sock"
[access]
bmc_user = "root"
admin_group = "root"
[bmc]
driver = "lan"
address = "{address}"
username = "monitor"
password_file = "{directory}/password"
cipher_suite = 3
workaround_flags = ["opensesspriv"]
sdr_cache_directory = "{directory}/cache"
"""


class CheckError(Exception):
    pass


@dataclass
class Status:
    health: str
    is_fresh: bool
    # Ids of the confirmed findings above advisory: RULE/KIND/COMPONENT.
    faults: list[str]

    def rule(self, sensor: Sensor) -> str | None:
        """The rule that has found a fault on exactly this sensor."""
        component = f"/{sensor.name}#{sensor.number}"
        if (sensor.owner, sensor.lun) != (BMC, 0):
            component += f"@0x{sensor.owner:02X}" + (f".{sensor.lun}" if sensor.lun else "")
        return next((fault.partition("/")[0] for fault in self.faults if fault.endswith(component)), None)


class Server:
    def __init__(self, directory: Path, network: str, cleanup: contextlib.ExitStack) -> None:
        self.directory: Path = directory
        self.bmc: str = f"{network}.1"
        self.relay: str = f"{network}.2"
        self.cleanup: contextlib.ExitStack = cleanup
        self.processes: list[subprocess.Popen[bytes]] = []
        # Set once the first sweep has arrived.
        self.must_be_fresh: bool = False

    def start(self, binaries: Path, profile: Profile | str, template: str = CONFIGURATION) -> None:
        """A profile may also be the text of ipmi_sim's command file."""
        generator = Path(__file__).with_name("generate.py")
        subprocess.check_call(
            [sys.executable, generator, self.directory, "bmc", self.bmc, str(IPMI_PORT), str(CONSOLE_PORT), "/bin/true"]
        )
        if isinstance(profile, str):
            (self.directory / "sim.emu").write_text(profile)
            (self.directory / "state/ipmi_sim/bmc/sdr.20.main").unlink()
        else:
            apply(self.directory, "bmc", profile)
        answer_seconds = 0 if isinstance(profile, str) else profile.answer_seconds
        self.spawn("ipmi_sim", "-c", "lan.conf", "-f", "sim.emu", "-s", "state", "-n")
        # A BMC in service dates its log entries. ipmitool retries until the simulator listens.
        login = ["-I", "lanplus", "-C", "3", "-H", self.bmc, "-p", str(IPMI_PORT), "-U", "admin", "-P", "labpass"]
        if not isinstance(profile, str):
            subprocess.run(["ipmitool", *login, "sel", "time", "set", "now"], capture_output=True, check=True)
        link = SlowLink(self.relay, self.bmc, 0) if answer_seconds else None
        (self.directory / "daemon").mkdir()
        (self.directory / "password").touch(0o600)
        (self.directory / "password").write_text("monpass\n")
        configuration = self.directory / "forewarn.toml"
        address = self.relay if answer_seconds else self.bmc
        text = template.format(directory=self.directory, address=address)
        # The simulated BMC does not have this machine's UUID.
        with contextlib.suppress(OSError):
            machine = Path("/sys/class/dmi/id/product_uuid").read_text().strip()
            text = text.replace("[bmc]\n", f'[bmc]\nsystem_uuid = "{machine}"\n')
        configuration.write_text(text)
        self.spawn(binaries / "forewarnd", "--config", configuration)
        if link:
            # The SDR is downloaded at full speed: that is rarely needed, and would double this check.
            subprocess.run(
                [binaries / "forewarn-probe", "bmc", "--config", configuration, "--once"], stdout=subprocess.DEVNULL
            )
            link.seconds = answer_seconds
        self.spawn(binaries / "forewarn-probe", "bmc", "--config", configuration)
        self.wait("the first sweep", lambda status: status.is_fresh and status.health != "unknown")
        self.must_be_fresh = True

    def update_firmware(self, commands: str) -> None:
        """Restarts the BMC with another command file, and so with a new sensor repository."""
        (self.directory / "sim.emu").write_text(commands)
        (self.directory / "state/ipmi_sim/bmc/sdr.20.main").unlink(missing_ok=True)
        self.restart_bmc()

    def restart_bmc(self) -> None:
        simulator = self.processes.pop(0)
        simulator.kill()
        simulator.wait()
        self.must_be_fresh = False
        self.spawn("ipmi_sim", "-c", "lan.conf", "-f", "sim.emu", "-s", "state", "-n")

    def spawn(self, *command: str | Path) -> None:
        with open(self.directory / "log", "ab") as log:
            process = subprocess.Popen(command, cwd=self.directory, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.processes.append(process)
        self.cleanup.callback(process.wait)
        self.cleanup.callback(process.kill)

    def kill(self, program: str) -> None:
        for process in [process for process in self.processes if f"/{program}'" in str(process.args)]:
            self.processes.remove(process)
            process.kill()
            process.wait()

    def log_memory_error(self, sensor: Sensor) -> None:
        """An uncorrectable error that only the SEL shows."""
        entry = f"{sensor.owner} {sensor.lun} 4 {MEMORY} {sensor.number} {SPECIFIC} 1 0xff 0xff"
        self.command(f"sel_add {BMC} 2 0 0 0 0 {entry}")

    def command(self, *lines: str) -> None:
        with socket.create_connection((self.bmc, CONSOLE_PORT), 20) as console:
            console.sendall("".join(f"{line}\n" for line in lines).encode())
            # ipmi_sim dies of SIGPIPE unless it is the one that closes.
            console.shutdown(socket.SHUT_WR)
            console.makefile("rb").read()

    def get(self, path: str) -> dict[str, Any] | None:
        """None while the daemon does not listen."""
        with socket.socket(socket.AF_UNIX) as channel:
            channel.settimeout(30)
            if channel.connect_ex(str(self.directory / "api.sock")):
                return None
            connection = http.client.HTTPConnection("forewarn")
            connection.sock = channel
            connection.request("GET", path)
            document: dict[str, Any] = json.load(connection.getresponse())
            return document

    def status(self) -> Status:
        document = self.get("/v1/status") or {"health": "unknown"}
        assessment = document.get("assessment", {})
        return Status(
            document["health"],
            any(probe["probe"] == "bmc" and probe["freshness"] == "fresh" for probe in assessment.get("senses", [])),
            [
                finding["id"]
                for finding in assessment.get("findings", [])
                if finding["confidence"] == "confirmed" and finding["severity"] != "advisory"
            ],
        )

    def wait(self, what: str, condition: Callable[[Status], object], period: float = 0.5) -> Status:
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while True:
            status = self.status()
            if any(process.poll() is not None for process in self.processes):
                raise CheckError(f"a process ended while waiting for {what}")
            if self.must_be_fresh and not status.is_fresh:
                raise CheckError(f"the probe went stale while waiting for {what}")
            if condition(status):
                return status
            if time.monotonic() > deadline:
                raise CheckError(f"timed out waiting for {what}: {status}")
            time.sleep(period)
