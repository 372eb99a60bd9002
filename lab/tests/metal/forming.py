"""From two empty servers to a protected pair, by the install guide. A change here invalidates the cached pair."""

import functools
import os

from fwlab.profile import LAB
from fwlab.shell import boottime
from fwmetal import guide, profile, secrets, workload
from fwmetal.drill import Drill
from fwmetal.rack import Rack
from fwmetal.server import Server

from .install import UNITS, every_sense, unpack

# The steps of the guide that measure or test, and that no drill depends on.
TRIALS: tuple[str, ...] = ("switch-on", "secrets", "checked", "failover", "back")


def start_cluster(rack: Rack) -> None:
    """Replaces Debian's example cluster without pcsd, which costs the emulated processors many minutes."""
    configuration = (LAB / "fwmetal/guest/corosync.conf").read_text().replace("@TOKEN@", str(profile.TOKEN_MS))
    key = os.urandom(128).hex()

    def start(server: Server) -> None:
        server.run("systemctl stop pacemaker corosync && rm -f /var/lib/pacemaker/cib/*", 300)
        server.write("/etc/corosync/corosync.conf", configuration)
        server.write("/etc/corosync/authkey", key)
        server.run("systemctl start pacemaker", 300)

    rack.both(start)
    rack.online()


def pair(drill: Drill) -> None:
    """For the groups that do not test installation: the guide without pcs and without its trials.

    The agents are stopped until the service runs, which leaves the processors to Pacemaker.
    """
    rack = drill.rack

    def stop_agents() -> None:
        rack.both(profile.slow_down)
        rack.both(lambda server: server.run("systemctl stop 'forewarn*'", 300))

    def add_service() -> None:
        workload.add(rack)
        drill.serve()

    def start_agents() -> None:
        rack.both(lambda server: server.run(f"systemctl start {UNITS} forewarn-monitor", 300))

    rack.both(unpack)
    steps = {"assessed": stop_agents, "protected": add_service, "services": start_agents}
    steps |= {"act": lambda: workload.in_sync(rack.a)}
    guide.follow(rack, steps, without=TRIALS, instead={"pcs cluster destroy": start_cluster})


def by_the_guide(drill: Drill) -> None:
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
    guide.follow(rack, steps, without=(), instead={})
