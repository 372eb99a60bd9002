"""What explains a failed drill: the cluster's state, dead simulators and the machine's load."""

import pathlib
import traceback

from . import agent, bmc, cluster, profile, topology
from . import node as nodes
from .shell import LabError, say


def dead_simulators() -> list[str]:
    """BMCs that answer nobody, although nobody stopped them or used up their sessions on purpose.

    One that gives an independent reader no session, and answers what needs none, lives: its sessions were used up, and
    that may be the product's doing.
    """
    silent = [found for found in topology.bmcs() if bmc.power(found) is None and not bmc.is_stopped(found)]
    alive = [found for found in silent if bmc.answers_without_session(found)]
    for found in alive:
        say(f"  the BMC {found} opens no session, and its simulator lives: no excuse")
    return [found for found in silent if found not in alive]


def processor_ticks() -> list[int]:
    """User, nice, system, idle, iowait, irq, softirq and steal of all processors since the boot (proc(5))."""
    return [int(word) for word in pathlib.Path("/proc/stat").read_text().split()[1:9]]


def crowding(before: list[int], after: list[int]) -> str:
    """How much room the machine had between two `processor_ticks`. It explains a failure and never excuses one."""
    spent = [late - early for early, late in zip(before, after, strict=True)]
    total = max(sum(spent), 1)
    return f"meanwhile the processors were idle {spent[3] / total:.0%}, and taken by the host {spent[7] / total:.0%}"


def words(error: BaseException) -> str:
    """The sentence of a check that did not hold; of anything else the last line of its traceback, which is printed."""
    if isinstance(error, LabError):
        return str(error)
    say("".join(traceback.format_exception(error)))
    return traceback.format_exception_only(error)[-1].strip()


def show(product: bool, since: int) -> None:
    """What a person needs to see when a drill does not hold."""
    say("  -- crm_mon")
    say(cluster.text())
    for name in topology.nodes():
        say(f"  -- {name}: chassis {bmc.power(name)}, kernel {'runs' if nodes.running(name) else 'does not run'}")
        if product:
            if nodes.running(name):
                say(agent.status_text(name))
            for service in profile.SERVICES:
                for line in agent.service_log_tail(name, service):
                    say(f"  {service}: {line}")
            for line in agent.journal_tail(name, since):
                say(f"  journal: {line}")
