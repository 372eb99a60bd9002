"""The parts of record_fixtures.py that run one probe, and need no cluster."""

import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

from fwlab import profile
from fwlab.shell import wait_for

STORAGE: str = "/redfish/v1/Systems/1/Storage"
HEALTHY: dict[str, object] = {"Status": {"Health": "OK", "State": "Enabled"}}
REDFISH: dict[str, dict[str, object]] = {
    "/redfish/v1/Systems/1": {"Storage": {"@odata.id": STORAGE}},
    STORAGE: {"Members": [{"@odata.id": f"{STORAGE}/R"}]},
    f"{STORAGE}/R": HEALTHY | {"@odata.type": "#Storage.v1_0_0.Storage", "Drives": [{"@odata.id": f"{STORAGE}/R/0"}]},
    f"{STORAGE}/R/0": HEALTHY | {"@odata.type": "#Drive.v1_0_0.Drive", "SerialNumber": "DISK-00"},
}


def record_redfish(build: pathlib.Path, out: pathlib.Path) -> None:
    with tempfile.TemporaryDirectory() as name:
        place = pathlib.Path(name)
        (place / "resources.json").write_text(json.dumps(REDFISH))
        (place / "password").touch(mode=0o600)
        (place / "password").write_text('a "long" pass\\word of 32 letters')
        server_command: list[str] = [sys.executable, str(profile.LAB / "bmc/redfish_server.py"), name]
        with subprocess.Popen(server_command, stdout=subprocess.PIPE, text=True) as server:
            try:
                assert server.stdout
                port, pin = server.stdout.readline().split()
                (place / "forewarn.toml").write_text(
                    f'[paths]\nprobe_socket = "{name}/probe.sock"\n[redfish]\naddress = "127.0.0.1"\nport = {port}\n'
                    f'username = "fence"\npassword_file = "{name}/password"\ntls_pin = "{pin}"\n'
                )
                command: list[str] = [str(build / "forewarn-probe"), "redfish", "--config", f"{name}/forewarn.toml"]
                with subprocess.Popen(command, env=os.environ | {"STATE_DIRECTORY": name}) as probe:
                    try:
                        wait_for("the Redfish probe's IDs", (place / "parts.json").exists, 30)
                    finally:
                        probe.terminate()
            finally:
                server.terminate()
        shutil.copy(place / "parts.json", out)


def record_sysfs(build: pathlib.Path, out: pathlib.Path) -> None:
    """The probes see a made-up /sys, with a btrfs member and a network card that loses half of its lanes."""
    with tempfile.TemporaryDirectory() as name:
        place = pathlib.Path(name)
        (place / "forewarn.toml").write_text(f'[paths]\nprobe_socket = "{name}/probe.sock"\n')
        (place / "kmsg").touch()

        def probe(words: list[str], files: dict[str, str], state: str, sign: str) -> None:
            for path, text in files.items():
                (place / "sys" / path).parent.mkdir(parents=True, exist_ok=True)
                (place / "sys" / path).write_text(text + "\n")
            mount: list[str] = ["unshare", "--mount", "sh", "-ec", 'mount --bind "$0" /sys; exec "$@"', f"{name}/sys"]
            command: list[str] = [*mount, str(build / "forewarn-probe"), *words, "--config", f"{name}/forewarn.toml"]
            with subprocess.Popen(command, env=os.environ | {"STATE_DIRECTORY": name}) as process:
                try:
                    wait_for(state, lambda: (place / state).exists() and sign in (place / state).read_text(), 90)
                finally:
                    process.terminate()

        card: str = "bus/pci/devices/0000:3b:00.0"
        identity: dict[str, str] = {f"{card}/class": "0x020000", f"{card}/vendor": "0x8086", f"{card}/device": "0x1572"}
        for width, sign in (("8", '"widest"'), ("4", '"width":4')):
            files: dict[str, str] = identity | {f"{card}/current_link_width": width}
            probe(["kernel", "--log", f"{name}/kmsg"], files, "kernel.json", sign)
        probe(["disk"], {"fs/btrfs/lab/devinfo/1/error_stats": "write_errs 5\nflush_errs 0"}, "btrfs.json", "5")
        (out / "sysfs").mkdir()
        for state in ("kernel.json", "btrfs.json"):
            shutil.copy(place / state, out / "sysfs")
