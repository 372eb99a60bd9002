"""Invariant I8: the passwords of the BMCs stand in files of their own, and nowhere else."""

import contextlib
import os
import pathlib

import pytest
from fwlab import agent, bmc, profile
from fwlab import node as nodes

SECRETS = (profile.FENCE_PASSWORD, profile.PROBE_PASSWORD)
# As a node sees them; its own files of passwords are left out.
PLACES = (
    "/etc/forewarn",
    "/var/lib/forewarn",
    "/var/lib/forewarn-actuator",
    "/var/lib/forewarn-probe",
    "/var/lib/pacemaker",
    "/var/lib/corosync",
    "/var/log",
    "/run",
    "/dev/shm",
)


@pytest.mark.seconds(5)
def test_secrets(drill):
    """In no argument, environment variable, log, state, core dump or answer; also while the fence agent runs."""
    source = drill.active()
    other = profile.other(source)
    drill.inject(f"the BMC of {other} hangs, so that the fence agent on {source} can be looked at")
    bmc.hang(other)
    try:
        drill.until("the fence agent to wait", lambda: nodes.processes(source, "fence_forewarn"), 25, 0.02)
        processes = sum(look_at_processes(drill, name) for name in profile.PAIR)
        drill.check(nodes.processes(source, "fence_forewarn"), "the fence agent ended before it was looked at")
    finally:
        bmc.resume(other)
    drill.note(f"{processes} processes have no password in arguments and environment, the fence agent among them")
    for name in profile.PAIR:
        for words in (("status",), ("explain",)):
            told = agent.command(name, *words, "-o", "json").stdout
            drill.check(told.startswith("{"), f"forewarn {words[0]} on {name} answers no JSON: {told[:80]}")
            said = any(secret in told for secret in SECRETS)
            drill.check(not said, f"forewarn {words[0]} on {name} tells a password")
        look_at_files(drill, name)
    drill.note("nor has a file, but those of the passwords")
    drill.health(other, "green", 60)
    drill.no_move()
    drill.close_gap()


def look_at_processes(drill, node):
    mine = os.readlink(f"/proc/{nodes.init(node).pid}/ns/pid")
    count = 0
    for place in pathlib.Path("/proc").glob("[0-9]*"):
        # One that ends meanwhile tells nothing any more.
        with contextlib.suppress(OSError):
            if os.readlink(place / "ns/pid") != mine:
                continue
            count += 1
            for name in ("cmdline", "environ"):
                text = (place / name).read_bytes()
                said = any(secret.encode() in text for secret in SECRETS)
                drill.check(not said, f"{node}: {(place / 'comm').read_text().strip()} has a password in its {name}")
    return count


def look_at_files(drill, node):
    patterns = [word for secret in SECRETS for word in ("-e", secret)]
    options = ["-rlFsa", "--devices=skip", "--exclude=*.password"]
    found = nodes.enter(node, ["grep", *options, *patterns, *PLACES], check=False, timeout=60).stdout.split()
    drill.check(not found, f"{node}: a password stands in {', '.join(found[:5])}")
