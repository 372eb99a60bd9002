"""The faults of `lab/lab chaos`: each is begun on a node and ended again, and says what it may bring about."""

import contextlib
import dataclasses
import os
import pathlib
import signal
import struct
import time
from collections.abc import Callable

from . import bmc, network, profile
from . import node as nodes
from .shell import LabError, run, wait_for

# Ended with SIGKILL or held with SIGSTOP. The first list is ours: whatever happens to it, Pacemaker has no reason to
# stop anything or to switch a node off.
OURS = (
    "forewarnd",
    "forewarn-actuator",
    "forewarn-probe",
)
# pacemakerd starts each of these again; while controld or based is away the node may be fenced.
PACEMAKER = (
    "pacemaker-attrd",
    "pacemaker-schedulerd",
    "pacemaker-fenced",
    "pacemaker-execd",
    "pacemaker-based",
    "pacemaker-controld",
)
STATE = "/var/lib/forewarn"


class Gone(LabError):
    """What a fault was to strike is not there at this moment."""


@dataclasses.dataclass(frozen=True)
class Fault:
    """`begin` and `end` take a node's name. A mild fault gives nobody a reason to switch a node off."""

    name: str
    begin: Callable
    end: Callable
    mild: bool


def killed(process, mild):
    return Fault(f"{process} killed", lambda node: hit(node, process, signal.SIGKILL), lambda _node: None, mild)


def stopped(process, mild):
    return Fault(
        f"{process} stopped",
        lambda node: hit(node, process, signal.SIGSTOP),
        lambda node: hit(node, process, signal.SIGCONT),
        mild,
    )


def attempt(action, node):
    """Begins or ends a fault. False if the process is gone or the node off; any other failure is a LabError."""
    try:
        action(node)
    except Gone:
        return False
    except (LabError, OSError) as error:
        try:
            # A node that is losing its power cannot be entered a moment before it reads off.
            wait_for(f"{node} to be off", lambda: not nodes.running(node), 3)
        except LabError:
            raise LabError(f"the lab could not begin or end a fault on {node}: {error}") from None
        return False
    return True


def hit(node, process, number):
    """A signal to every process of that name."""
    reached = False
    for pid in nodes.processes(node, process):
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)
            reached = True
    if not reached:
        raise Gone(f"no {process} runs on {node}")


def need_running(node):
    if not nodes.running(node):
        raise Gone(f"{node} is off")


def crash(node):
    need_running(node)
    nodes.power(node, "crash")


def hang_bmc(node):
    bmc.hang(node)
    wait_for(f"the BMC of {node} to stand still", lambda: bmc.is_stopped(node), 10)


def sensor(name, value, mild=True):
    return Fault(
        f"{name} at {value}", lambda node: bmc.set_sensor(node, name, value), lambda node: bmc.nominal(node), mild
    )


def every_sensor(raw):
    return Fault(
        f"every sensor at {raw}", lambda node: bmc.set_every_sensor(node, raw), lambda node: bmc.nominal(node), True
    )


def links(*indexes):
    """The switch drops the node's links; management is number 2."""

    def drop(node):
        need_running(node)
        for index in indexes:
            run(["ip", "-n", profile.SWITCH, "link", "set", f"v{node[-1]}{index}", "nomaster"])

    def join(node):
        for index in indexes:
            run(["ip", "-n", profile.SWITCH, "link", "set", f"v{node[-1]}{index}", "master", network.BRIDGES[index]])

    return drop, join


def cut(text, indexes, mild):
    begin, end = links(*indexes)
    return Fault(text, begin, end, mild)


def fill_disk(node):
    """Takes every free block from under the daemon. As on a real disk, a file can still fill up its last block."""
    place = nodes.state_directory(node)
    if not place.is_mount():
        raise LabError(f"{place} is no file system of its own; the machine's is not filled")

    def refused():
        run(["dd", "if=/dev/zero", f"of={place}/filler", "bs=1M", "oflag=append", "conv=notrunc"], check=False)
        words = ["env", "LC_ALL=C", "dd", "if=/dev/zero", f"of={STATE}/filler.proof", "count=1"]
        return "No space left" in nodes.enter(node, words, check=False).stderr

    wait_for(f"a write to {STATE} on {node} to fail", refused, 5)


def free_disk(node):
    for path in nodes.state_directory(node).glob("filler*"):
        path.unlink()


def clock_offset(seconds):
    """A step of the wall clock of Forewarn and Pacemaker on one node (node/wall-clock.c), and one back."""

    def step(node, offset):
        octets = "".join(f"\\{byte:03o}" for byte in struct.pack("q", offset))
        nodes.enter(node, ["sh", "-c", f"printf '{octets}' 1<>/run/lab/clock"])
        before = int(time.time())
        read = int(nodes.enter(node, ["env", "LD_PRELOAD=/usr/sbin/wall-clock.so", "date", "+%s"]).stdout)
        if not before <= read - offset <= time.time():
            raise LabError(f"the clock of {node} is off by {read - before:+} s, not by {offset:+} s")
        wait_for(f"the daemons of {node} to go by its clock", lambda: follow_clock(node), 10)

    return Fault(f"clock off by {seconds:+} s", lambda node: step(node, seconds), lambda node: step(node, 0), True)


def follow_clock(node):
    pids = nodes.processes(node, "forewarnd") + nodes.processes(node, "pacemaker-controld")
    try:
        # A process that has ended and is not yet reaped has no maps at all.
        maps = [pathlib.Path(f"/proc/{pid}/maps").read_text() for pid in pids]
    except OSError:
        return False
    return all("/lab/clock" in text for text in maps if text)


def spoil_memory(node):
    def logged():
        return bmc.ipmitool(node, "sel", "list").stdout.count("Uncorrectable ECC")

    # In a list, for none is an answer too.
    [before] = wait_for(f"the SEL of {node}", lambda: [logged()], 15)
    bmc.add_sel(node, bmc.UNCORRECTABLE_MEMORY)
    wait_for(f"the memory error in the SEL of {node}", lambda: logged() > before, 15)


# It has no end: the finding is latched until a person clears it.
MEMORY = Fault("uncorrectable memory error", spoil_memory, lambda _node: None, False)
# By where they strike; a step draws the place first, so that what is rarely said is not rarely tried.
HARDWARE = (
    sensor("CPU Temp", 88),
    sensor("CPU Temp", 97),
    sensor("Inlet Temp", 60),
    sensor("FAN 1", 0),
    sensor("P12V", 9.0),
    sensor("PSU1 Status", "0x2"),
    every_sensor(0),
    every_sensor(255),
    Fault("BMC hangs", hang_bmc, bmc.resume, True),
    MEMORY,
)
AGENT = (
    *(killed(name, True) for name in OURS),
    *(stopped(name, True) for name in OURS),
    Fault("state disk full", fill_disk, free_disk, True),
    clock_offset(-3600),
    clock_offset(86400),
)
CLUSTER = (
    # execd ends all monitors with it, and the DC's controller exits with its scheduler: reasons for Pacemaker to fence.
    *(killed(name, name in ("pacemaker-attrd", "pacemaker-fenced")) for name in PACEMAKER),
    *(stopped(name, False) for name in PACEMAKER),
    # Without pacemakerd a daemon that ends is not started again.
    killed("pacemakerd", False),
    stopped("pacemakerd", False),
    killed("corosync", False),
    stopped("corosync", False),
)
NETWORK = (
    cut("management network cut", (2,), True),
    cut("ring 1 cut", (1,), True),
    cut("both rings cut", (0, 1), False),
)
NODE = (Fault("node crashes", crash, lambda _node: None, False),)
PLACES = {HARDWARE: 4, AGENT: 3, CLUSTER: 2, NETWORK: 3, NODE: 1}
FAULTS = tuple(fault for place in PLACES for fault in place)
