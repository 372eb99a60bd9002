"""A simulated BMC that switches a Kubernetes node."""

import contextlib
import os
import re
import shutil
import subprocess
import sys
import uuid
from pathlib import Path

from profile_server import CONSOLE_PORT, Server

from .processes import ROOT, Service, run

LOGIN: str = "username=fence\npassword=fencepass\ncipher=3\nworkaround_flags=opensesspriv\n"


class BMC:
    def __init__(self, directory: Path, number: int, cleanup: contextlib.ExitStack) -> None:
        self.directory = directory
        # Not a loopback address, so that a guest's pods reach it too.
        self.address = f"10.75.0.{number}"
        run("ip", "address", "replace", f"{self.address}/32", "dev", "lo")
        generator = [sys.executable, str(ROOT / "lab/bmc/generate.py"), str(directory), "bmc", self.address, "623"]
        subprocess.check_call([*generator, str(CONSOLE_PORT)], env=os.environ | {"POLL": "600000"})
        shutil.copy(ROOT / "lab/bmc/test-chassis.sh", directory / "chassis.sh")
        (directory / "chassis.sh").chmod(0o755)
        (directory / "chassis.mode").write_text("normal\n")
        (directory / "chassis.log").touch()
        self.set_power(True)
        self.service = Service(directory / "log", *"ipmi_sim -c lan.conf -f sim.emu -s state -n".split())
        cleanup.callback(self.service.kill)
        guid = bytes.fromhex(re.findall(r"guid (\w+)", (directory / "lan.conf").read_text())[0])
        # Vendors send the UUID in four byte orders.
        sent = guid[::-1] if number % 2 else guid
        self.uuid = str(uuid.UUID(bytes=sent) if number % 4 < 2 else uuid.UUID(bytes_le=sent))

    @property
    def reads_on(self) -> bool:
        return (self.directory / "power.state").read_text().strip() == "1"

    @property
    def power_offs(self) -> int:
        return (self.directory / "chassis.log").read_text().count("set power 0")

    def set_power(self, is_on: bool) -> None:
        (self.directory / "power.set").write_text(f"{int(is_on)}\n")
        (self.directory / "power.set").replace(self.directory / "power.state")

    def ipmitool(self, *words: str) -> None:
        run(*f"ipmitool -I lanplus -C 3 -H {self.address} -U admin -P labpass".split(), *words)

    def log_memory_error(self) -> None:
        self.ipmitool("sel", "time", "set", "now")
        console = Server(self.directory, "", contextlib.ExitStack())
        console.bmc = self.address
        console.command("sel_add 0x20 2 0 0 0 0 0x20 0 4 12 11 0x6f 1 0xff 0xff")
