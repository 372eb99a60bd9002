"""DRBD holds the data: no move onto a copy that is not whole, and no acknowledged write lost."""

from fwmetal.server import NETWORKS, REPLICATION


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


def sbd(drill):
    """The standby loses every network and its disk of sbd, and its peer cannot reach its BMC."""
    active, server = drill.serve()
    disk = server.run(f"echo /dev/disk/by-id/scsi-*SAS1{server.number}")
    server.install("sbd")
    server.run(f"sbd -d {disk} -1 20 -4 40 create")
    # docs/guide/sbd.md says why it is not to ask Pacemaker.
    server.write("/etc/default/sbd", f"SBD_DEVICE={disk}\nSBD_PACEMAKER=no\nSBD_SYNC_RESOURCE_STARTUP=no\n")
    server.run("systemctl stop pacemaker corosync && systemctl enable --no-reload sbd", 300)
    # sbd first asks the kernel for a reset, by SysRq and then by reboot(2). Without both, only the watchdog is left.
    server.drop_in("sbd", "[Service]\nReadOnlyPaths=/proc/sysrq-trigger\nCapabilityBoundingSet=~CAP_SYS_BOOT")
    server.run("systemctl start corosync pacemaker", 300)
    drill.rack.online()
    drill.rack.protected()
    holder = server.run("ps -o comm= -p $(fuser /dev/watchdog 2>/dev/null)")
    drill.check(holder == "sbd", f"the watchdog is held by {holder or 'nobody'}")
    drill.inject(f"{server.name} loses everything")
    server.hang_bmc(True)
    try:
        for network in NETWORKS:
            drill.rack.connect(server, network, False)
        server.monitor("device_del", id="sas1")
        server.event("WATCHDOG", 120)
        drill.mark("reset by the watchdog")
    finally:
        server.hang_bmc(False)
    server.power(False)
    for network in NETWORKS:
        drill.rack.connect(server, network, True)
    active.run("crm_resource --cleanup")
    drill.rack.offline(server)
    drill.switch_on(server)
    drill.nothing_moved(active)
