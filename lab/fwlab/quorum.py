"""A quorum device: corosync-qnetd on the management network. FOREWARN_LAB_QUORUM=device turns it on."""

import os
import subprocess

from . import profile, topology
from .shell import Recorded

ADDRESS: str = "10.63.0.254"
# Without it, the first majority to start would fence the nodes that are still booting.
WAIT_FOR_ALL: str = "  wait_for_all: 1\n"
TWO_NODE: str = f"  two_node: 1\n{WAIT_FOR_ALL}"
# A dead node keeps its vote for 1.2 times the timeout. The default of 10 s is shortened here, as the token is.
SHORT_TIMEOUT: str = "    timeout: 2000\n"
DEVICE: str = f"""  device {{
    model: net
    votes: 1
{SHORT_TIMEOUT}    net {{
      host: {ADDRESS}
      algorithm: ffsplit
      tls: off
    }}
  }}
"""
# ffsplit's default tie breaker is the lowest node ID.
WINNER: str = profile.PAIR[0]


def has_device() -> bool:
    return topology.current().quorum == "device"


def has_default_timeouts() -> bool:
    """Corosync's token and consensus and the quorum device's timeout are not shortened."""
    return os.environ.get("FOREWARN_LAB_TIMEOUTS") == "default" or topology.current().settings == "shipped"


def section() -> str:
    """The body of `quorum` in corosync.conf."""
    if not has_device():
        return TWO_NODE if topology.current().size == 2 else WAIT_FOR_ALL
    return DEVICE.replace(SHORT_TIMEOUT, "") if has_default_timeouts() else DEVICE


def start() -> None:
    if not has_device():
        return
    files = f"lock_file={profile.RUN}/qnetd.lock,local_socket_file={profile.RUN}/qnetd.sock"
    server = ["corosync-qnetd", "-f", "-s", "off", "-l", ADDRESS, "-S", files]
    with (profile.RUN / "qnetd.log").open("ab") as log:
        child = subprocess.Popen(
            ["nsenter", f"--net=/run/netns/{profile.SWITCH}", *server],
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
            start_new_session=True,
        )
    Recorded(profile.RUN / "qnetd.pid").save(child.pid)


def stop() -> None:
    Recorded(profile.RUN / "qnetd.pid").end()
