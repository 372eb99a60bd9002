#!/usr/bin/python3 -B
"""The wall clock is set back, and the probe and the fence agent still end their waits.

Needs root. Runs in network and mount namespaces of its own, with the wall clock of lab/node/wall-clock.c.
"""

import argparse
import contextlib
import os
import signal
import socket
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

from apply_profile import set_value
from check_doubtful import becomes, board
from profile_server import CheckError, Server
from slow_link import IPMI_PORT

CLOCK: Path = Path("/run/lab/clock")
HOUR: int = 3600


def set_clock(offset: int) -> None:
    """In place, because the programs have mapped the file."""
    with CLOCK.open("r+b") as file:
        file.write(struct.pack("q", offset))


def busy_probe(server: Server, binaries: Path) -> None:
    """The kernel's clock does not move, so a deadline that is taken while the clock is ahead lies an hour away."""
    profile = board()
    server.start(binaries, profile)
    set_clock(HOUR)
    set_value(server.directory, profile.sensor("CPU Temp"), 87)
    becomes(server, "temperature.upper-non-critical")
    set_clock(0)
    set_value(server.directory, profile.sensor("CPU Temp"), 97)
    becomes(server, "temperature.upper-critical")


def silent_bmc(server: Server, binaries: Path) -> None:
    """The BMC restarts, so it never answers in the probe's session again."""
    profile = board()
    server.start(binaries, profile)
    server.processes[0].send_signal(signal.SIGSTOP)
    set_clock(-HOUR)
    server.restart_bmc()
    set_value(server.directory, profile.sensor("CPU Temp"), 97)
    becomes(server, "temperature.upper-critical")


def fence_agent(server: Server, binaries: Path) -> None:
    """It has to fail in time, or Pacemaker tries the next fencing level late."""
    silent = server.cleanup.enter_context(socket.socket(socket.AF_INET, socket.SOCK_DGRAM))
    silent.bind((server.bmc, IPMI_PORT))
    silent.settimeout(60)
    login = [f"--ip={server.bmc}", f"--ipport={IPMI_PORT}", "--username=fence", "--password=fencepass"]
    server.spawn(binaries / "fence_forewarn", *login, "--action=off")
    silent.recv(1024)
    set_clock(-HOUR)
    try:
        if server.processes[0].wait(60) == 0:
            raise CheckError("it confirms the power-off of a silent BMC")
    except subprocess.TimeoutExpired:
        raise CheckError("it still waits for a silent BMC after a minute") from None


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binaries", type=Path, help="the directory with the programs")
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    if not arguments.inside:
        os.execvp("unshare", ["unshare", "--net", "--mount", *sys.argv, "--inside"])
    subprocess.check_call(["ip", "link", "set", "lo", "up"])
    subprocess.check_call(["mount", "-t", "tmpfs", "run", "/run"])
    CLOCK.parent.mkdir()
    CLOCK.touch()
    library, source = CLOCK.with_name("wall-clock.so"), Path(__file__).parent.parent / "node/wall-clock.c"
    subprocess.check_call(["gcc", "-O2", "-shared", "-fPIC", "-o", library, source])
    os.environ["LD_PRELOAD"] = str(library)
    has_failed = False
    for case in (busy_probe, silent_bmc, fence_agent):
        set_clock(0)
        with tempfile.TemporaryDirectory(prefix="forewarn-clock-") as directory, contextlib.ExitStack() as cleanup:
            server = Server(Path(directory), "127.0.1", cleanup)
            try:
                case(server, arguments.binaries.absolute())
                print(f"ok {case.__name__} after a step of the clock", flush=True)
            except CheckError as error:
                print(f"FAILED {case.__name__}: {error}\n{(server.directory / 'log').read_text()[-2000:]}", flush=True)
                has_failed = True
    return int(has_failed)


if __name__ == "__main__":
    sys.exit(main())
