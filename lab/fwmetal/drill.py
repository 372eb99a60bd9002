"""What a drill on emulated servers has in its hands."""

import re
import time

from fwlab.drill import Record
from fwlab.shell import LabError, Violation, boottime, wait_for

from . import secrets
from .rack import PATIENCE
from .workload import Client

# docs/design/failover.md: a health value below this one evacuates.
AVOID = -500
# DRBD waits 15 s for a peer that is gone, and then for Pacemaker.
LONGEST_STALL_MS = 60_000


class Drill(Record):
    """One run of one drill on the rack."""

    def __init__(self, name, rack):
        super().__init__(name)
        self.rack, self.client = rack, Client()

    def wait(self, what, predicate, patience=PATIENCE):
        """Asks seldom: every question costs the emulated processor about a second."""
        return wait_for(what, predicate, patience, 2)

    def finding(self, server, rule, patience=PATIENCE, besides=(), naming=""):
        """Waits for a confirmed one whose rule begins so, that is none of `besides`, and has `naming` in it."""

        def found():
            new = [finding for finding in server.findings() if finding["id"] not in besides]
            for finding in new:
                if finding["rule"].startswith(rule) and naming in str(finding):
                    return finding
            raise LabError(f"there is {[finding['id'] for finding in new]}")

        return wait_for(f"a finding {rule}", found, patience, 1)

    def passes(self, server, sense):
        """Waits for a report of that sense which is younger than this call."""
        began = time.monotonic()

        def is_younger():
            waited = (time.monotonic() - began) * 1000
            senses = server.status().get("assessment", {}).get("senses", [])
            return any(each["probe"] == sense and each.get("ageMilliseconds", waited) < waited for each in senses)

        self.wait(f"a pass of the sense {sense}", is_younger)

    def observes_only(self, server, why):
        """It still sees, and says in one sentence why it does nothing."""

        def holds():
            status = server.status()
            found = [status.get(key) for key in ("mode", "health", "alarms")]
            if found[:2] != ["shadow", "green"] or len(found[2]) != 1 or why not in found[2][0]:
                raise LabError(f"mode, health and alarms are {found}")
            return found[2][0]

        self.note(self.wait(f"{server.name} to observe only", holds))

    def says(self, server, why):
        """As `observes_only`, on a server that has no cluster and so other alarms too."""

        def found():
            status = server.status()
            alarms = status["alarms"] if status.get("mode") == "shadow" else []
            return [alarm for alarm in alarms if why in alarm and "only observes" in alarm]

        self.note(self.wait(f"mode shadow, and a sentence with {why}", found, 120)[0])

    def stays_in_the_heat(self, active):
        """It is sick for longer than the loop's period, and well again in the end."""
        active.sensor(1, 93)
        self.finding(active, "temperature.upper-critical")
        self.nothing_moved(active, 20)
        active.sensor(1, 45)
        self.wait("the heat to be over", lambda: active.status()["health"] == "green")

    def acts_again(self, server):
        # The API answers before the first turn has ended, and systemd merges a reload into a start that is under way.
        self.wait("the end of the start", lambda: server.unit("forewarnd", "ActiveState") == "active")
        server.run("systemctl reload forewarnd")
        self.wait("mode act", lambda: server.status()["mode"] == "act")

    def reboot(self, server):
        boots = len(server.boots())
        secrets.nowhere_else(server)
        self.inject(f"{server.name} reboots")
        server.begin("systemctl reboot")
        server.wait_ready(boots + 1)

    def serve(self):
        """Starts the client; the server that answers it, and the other one."""
        self.client.start()
        active = self.rack.named(self.client.served()[1])
        return active, self.rack.other(active)

    def served_by(self, server):
        self.mark(f"service answers from {server.name}", self.client.served(server.name)[2])

    def nothing_moved(self, active, seconds=0):
        """After so long nobody but `active` ever answered, and nothing was tried against it; both servers are on."""
        time.sleep(seconds)
        self.client.served()
        if any(node != active.name for _, node, _ in self.client.acknowledged):
            raise Violation(f"the service left {active.name}, and nothing was to move")
        self.check(self.client.gap_ms() < LONGEST_STALL_MS, f"the client has waited {self.client.gap_ms()} ms")
        # Pacemaker may have refused what Forewarn should not have asked for.
        names = "@name='forewarn-level' or @name='standby'"
        xpath = f"//*[@uname='{active.name}']//nvpair[{names}]"
        values = re.findall(r' value="([^"]*)"', active.run(f'cibadmin --query --xpath "{xpath}"'))
        self.check(all(v == "off" or v != "on" and int(v) >= AVOID for v in values), f"it is evacuated: {values}")
        for server in self.rack.servers:
            if not server.is_on():
                raise Violation(f"{server.name} was switched off without cause")

    def nothing_lost(self):
        self.note(f"all {self.client.compare()} acknowledged records are there")
        self.gap_ms = self.client.gap_ms()

    def fenced(self, server):
        self.until(f"{server.name} to be switched off", lambda: not server.is_on(), PATIENCE)
        self.mark(f"{server.name} off")

    def switch_on(self, server):
        boots = len(server.boots())
        server.power(True)
        server.wait_ready(boots + 1)

    def seconds(self):
        """Since the fault."""
        return (boottime() - self.t0) / 1e9
