"""From two empty servers to a protected pair, by the install guide. A change here invalidates the cached pair."""

import functools

from fwlab.shell import boottime
from fwmetal import guide, profile, secrets, workload
from fwmetal.drill import Drill

from .install import every_sense, unpack


def pair(drill: Drill) -> None:
    """For a group that is run alone: the document without its trial crash, which sets nothing up and takes minutes."""
    by_the_guide(drill, crash=False)


def by_the_guide(drill: Drill, crash: bool = True) -> None:
    """Every block of the document, and between them what its prose asks for."""
    rack = drill.rack

    def installed() -> None:
        every_sense(drill, rack.a)
        rack.both(profile.slow_down)

    def protected() -> None:
        # pcsd is needed only to create the cluster, and would take memory and processor time from the drills.
        rack.both(lambda server: server.run("systemctl stop pcsd pcsd-ruby", 300))
        rack.online()
        rack.protected()

    def switch_on() -> None:
        drill.check(not rack.b.is_on(), "test-fence --power-off succeeded, and node-b is on")
        rack.offline(rack.b)
        drill.switch_on(rack.b)
        rack.online()
        rack.protected()

    def services() -> None:
        workload.add(rack)
        drill.check(drill.serve()[0] is rack.a, "the service did not start on node-a")
        rack.protected()
        seconds = (boottime() - drill.began) / 1e9
        drill.note(f"protected, with a service on DRBD, after {seconds:.0f} s")
        workload.in_sync(rack.a)
        # DRBD's resource agent reports that at its next monitor.
        for server in rack.servers:
            drill.wait(f"doctor on {server.name}", functools.partial(server.run, "forewarn doctor", 300))

    def checked() -> None:
        secrets.nowhere_else(rack.a)
        if crash:
            drill.inject("the kernel of node-a crashes")

    def failover() -> None:
        drill.fenced(rack.a)
        drill.served_by(rack.b)
        drill.nothing_lost()

    def back() -> None:
        rack.a.wait_ready(2)
        rack.online()
        workload.in_sync(rack.b)

    rack.both(unpack)
    steps = {"assessed": installed, "protected": protected, "checked": checked}
    steps |= {"switch-on": switch_on, "services": services, "failover": failover, "back": back}
    steps |= {"secrets": lambda: secrets.nowhere_else(rack.b), "act": lambda: rack.protected("act")}
    guide.follow(rack, steps, without=() if crash else ("failover", "back"))
