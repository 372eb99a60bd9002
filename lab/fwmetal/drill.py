"""What a drill on emulated servers has in its hands."""

import time

from fwlab.drill import Record
from fwlab.shell import LabError, Violation, boottime, wait_for

from .rack import PATIENCE
from .workload import Client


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

    def acts_again(self, server):
        server.run("systemctl reload forewarnd")
        self.wait("mode act", lambda: server.status()["mode"] == "act")

    def reboot(self, server):
        boots = len(server.boots())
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
        """After so long the client is served, and nobody but `active` ever answered; both servers are on."""
        time.sleep(seconds)
        self.client.served()
        if any(node != active.name for _, node, _ in self.client.acknowledged):
            raise Violation(f"the service left {active.name}, and nothing was to move")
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
