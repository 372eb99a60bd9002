"""DRBD holds the data: no move onto a copy that is not whole, and no acknowledged write lost."""

from .. import workload
from ..server import REPLICATION


def refused(drill, active, why, word):
    """The node is to be left, and the replica stands in the way; for longer than the loop's period."""

    def closed():
        gate = active.status().get("decision", {}).get("gate", [])
        found = [answer for answer in gate if answer["question"] == "replica-in-sync" and answer["verdict"] != "yes"]
        return [answer for answer in found if word in answer["evidence"]]

    answer = drill.wait(f"the gate to be closed while {why}", closed)[0]
    drill.nothing_moved(active, 20)
    drill.note(f"refused while {why}: {answer['evidence']}")


def gate(drill):
    active, standby = drill.serve()
    # At the switch: with a carrier lost the standby would be no better, whatever its copy is.
    drill.inject("the replication's link carries nothing, and the primary gets hot")
    drill.rack.connect(standby, REPLICATION, False)
    drill.wait("DRBD to give the link up", lambda: active.run("drbdadm cstate records") == "WFConnection")
    active.sensor(1, 93)
    refused(drill, active, "the link is down", "disconnected")

    standby.run("drbdadm pause-sync records")
    drill.rack.connect(standby, REPLICATION, True)
    drill.wait("a resync", lambda: active.run("drbdadm cstate records") == "PausedSyncS")
    refused(drill, active, "the peer is Inconsistent", "Inconsistent")

    standby.run("drbdadm resume-sync records")
    drill.wait("the end of the resync", lambda: active.run("drbdadm dstate records") == "UpToDate/UpToDate")
    drill.inject("the peer is UpToDate")
    drill.served_by(standby)
    active.sensor(1, 45)
    drill.nothing_lost()


def loss(drill, fault, inject):
    active, standby = drill.serve()
    drill.wait("fifty records", lambda: len(drill.client.acknowledged) >= 50)
    drill.inject(fault)
    inject(active)
    drill.fenced(active)
    off = drill.times[f"{active.name} off"]
    drill.served_by(standby)
    first = next(at for _, node, at in drill.client.acknowledged if node == standby.name)
    drill.check((first - drill.t0) / 1e6 > off, f"{standby.name} served before {active.name} was off")
    drill.nothing_lost()
    console = active.console()
    drill.switch_on(active)
    return console


def freeze(drill):
    loss(drill, "the primary freezes", lambda server: server.monitor("stop"))


def fatal_check(drill):
    """The kernel ends, so that it is the peer that sees it."""
    fatal = "mce 0 4 0xbe00000000070f0f 0x5 0x1000 0x0"
    console = loss(drill, "a fatal machine check on the primary", lambda server: server.human_monitor(fatal))
    drill.check("Machine Check Exception" in console, "the kernel has seen no machine check")


DRILLS = [gate, freeze, fatal_check]
