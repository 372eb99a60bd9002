"""A Redfish service (sushy-tools) beside a simulated BMC. Both switch the same chassis, so IPMI can check Redfish."""

import fcntl
import json
import os
import pathlib
import subprocess
import uuid
from datetime import UTC, datetime

from . import bmc, profile
from .shell import Recorded, run, wait_for

VERSION = "2.2.0"


def interpreter() -> pathlib.Path:
    """A Python with sushy-tools, which Debian does not package. Installs it from PyPI on first use."""
    cache = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache")
    place = cache / f"forewarn/sushy-tools-{VERSION}"
    place.mkdir(parents=True, exist_ok=True)
    with (place / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (place / "complete").exists():
            run(["/usr/bin/python3", "-m", "venv", "--clear", place / "venv"], timeout=300)
            run([place / "venv/bin/pip", "install", "--quiet", "--no-compile", f"sushy-tools=={VERSION}"], timeout=600)
            (place / "complete").touch()
    return place / "venv/bin/python3"


def directory(name: str) -> pathlib.Path:
    return profile.RUN / name / "redfish"


def system(name: str) -> uuid.UUID:
    return uuid.UUID(bmc.identity(name).partition("/")[0])


def start(name: str) -> None:
    place = directory(name)
    place.mkdir()
    pin = place / "pin"
    pin.touch()
    server = [str(interpreter()), str(profile.LAB / "bmc/sushy_bmc.py"), str(place), profile.BMCS[name]]
    with (place.parent / "redfish.log").open("ab") as log:
        child = subprocess.Popen(
            ["nsenter", f"--net=/run/netns/{profile.SWITCH}", *server, str(system(name)), bmc.chassis(name), name],
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
            env=bmc.environment(),
            start_new_session=True,
        )
    Recorded(place / "pid").save(child.pid)
    wait_for(f"the Redfish service of {name}", pin.read_text, 60, 0.1)


def stop(name: str) -> None:
    Recorded(directory(name) / "pid").end()


def misbehave(name: str, latency: float, busy_after: float | None) -> None:
    """From now on the service is slow and rejects a needless ForceOff; see `Misbehaviour` in bmc/sushy_bmc.py."""
    (directory(name) / "errors").write_text("")
    bmc.write(directory(name) / "behaviour.json", json.dumps({"latency": latency, "busy_after": busy_after}))


def log_critical(name: str, message: str) -> None:
    created = datetime.now(UTC).isoformat(timespec="seconds")
    with (directory(name) / "log").open("a") as log:
        print(json.dumps({"Id": created, "Severity": "Critical", "Message": message, "Created": created}), file=log)


def errors(name: str) -> list[int]:
    """The HTTP errors that the last `misbehave` has caused."""
    return [int(word) for word in (directory(name) / "errors").read_text().split()]


def enrolment(name: str) -> dict[str, str]:
    """The options of an enrolled fence device."""
    return {
        "transport": "redfish",
        "systems_uri": f"/redfish/v1/Systems/{system(name)}",
        "bmc_identity": f"{system(name).hex}/0/0/0",
        "tls_pin": (directory(name) / "pin").read_text(),
    }
