"""The benchmark's node: shipped settings, mode act, 120 sensors in band, and the monitor with one channel."""

import contextlib
import os
import pathlib
import subprocess
from collections.abc import Iterator

from . import health, lab, monitor, product, profile, receivers, settings
from . import node as nodes
from .shell import run, wait_for
from .topology import Topology

NODE: str = "node-a"
SENSORS: int = 120
REQUESTS: pathlib.Path = profile.RUN / "requests.log"
CHANNEL: str = receivers.CHANNELS.rpartition("[[channel]]")[0]


def shared(name: str) -> pathlib.Path:
    """In the node's /var/cache, which outlasts a power-off."""
    return monitor.disk(NODE) / "cache" / name


def requests(client: str) -> list[str]:
    """In hexadecimal, all that the BMC has got in band from "forewarn" or "exporter"."""
    return [line.partition(" ")[2] for line in REQUESTS.read_text().splitlines() if line.startswith(client)]


def exporter_environment() -> dict[str, str]:
    return {**os.environ, "LD_PRELOAD": str(shared("in-band.so")), "IN_BAND_SOCKET": str(shared("exporter.sock"))}


@contextlib.contextmanager
def in_band() -> Iterator[None]:
    run(["gcc", "-O2", "-Wall", "-shared", "-fPIC", "-o", shared("in-band.so"), profile.LAB / "node/in-band.c"])
    sockets = [shared(f"{client}.sock") for client in ("forewarn", "exporter")]
    argv = ["nsenter", f"--net=/run/netns/{profile.SWITCH}", "/usr/bin/python3", str(profile.LAB / "bmc/in_band.py")]
    with REQUESTS.open("w") as log:
        relay = subprocess.Popen([*argv, profile.BMCS[NODE], "9002", *map(str, sockets)], stdout=log)
    try:
        wait_for("the in-band relay", sockets[-1].exists, 30)
        yield
    finally:
        relay.kill()
        relay.wait()


def install_as_shipped() -> None:
    """Without the lab's [bmc] section."""
    path = nodes.directory(NODE) / "disk/etc-forewarn/forewarn.toml"
    path.write_text((profile.ROOT / "debian/forewarn.toml").read_text() + '\n[policy]\nmode = "act"\n')
    settings.restart(NODE)


@contextlib.contextmanager
def running(build: pathlib.Path) -> Iterator[None]:
    os.environ["SENSORS"] = str(SENSORS)
    product.HAS_EXTENSION = False
    with lab.temporary(build, Topology(settings="shipped")), in_band(), receivers.running():
        install_as_shipped()
        health.bring_about(True, 180)
        with monitor.running(NODE, CHANNEL):
            yield
