"""Power: the UPS probe under its unit, a BMC reset, and the loss of a server together with its BMC."""

import json

from fwmetal import extras, profile, workload

from .install import UNITS

# sbd's default of 5 s would take a stall of the emulated processor for a hang.
WATCHDOG_SECONDS = 30
UPS_PROBE = "forewarn-probe@ups"
NUT = "/run/dummy-ups"


def ups_probe(drill):
    """As in docs/guide/ups.md, with NUT's dummy driver."""
    active, server = drill.serve()

    def report(status):
        server.write(f"{NUT}/rack.dev", f"ups.status: {status}\nbattery.charge: 100\nbattery.runtime: 1800\n")

    extras.unpack(server, extras.NUT)
    server.run(f"mkdir {NUT} && touch {NUT}/upsd.users && cp {profile.FILE} {NUT}/saved.toml")
    server.write(f"{NUT}/ups.conf", "[rack]\ndriver=dummy-ups\nport=rack.dev\n")
    server.write(f"{NUT}/upsd.conf", "LISTEN 127.0.0.1\n")
    report("OL")
    start = f"systemd-run --setenv=NUT_{{CONF,STATE,ALTPID}}PATH={NUT}"
    server.run(f"{start} --unit dummy-ups /lib/nut/dummy-ups -a rack -u root -F")
    server.run(f"{start} --unit upsd /lib/nut/upsd -u root -F")
    drill.wait("NUT", lambda: server.run("upsc rack@localhost ups.status").endswith("OL"))
    server.write(profile.FILE, '[ups]\ndevices = ["rack@localhost"]\n', append=True)
    server.run(f"systemctl enable {UPS_PROBE} && systemctl restart 'forewarn*'", 300)
    drill.wait("the UPS to be read", lambda: server.senses().get("ups") == "fresh")
    drill.wait("a green node", lambda: server.status().get("health") == "green")

    drill.inject("the UPS runs on battery")
    report("OB")
    drill.mark(drill.finding(server, "battery.on-battery")["id"])
    drill.wait("a yellow node", lambda: server.status()["health"] == "yellow")
    report("OL")
    drill.wait("a green node", lambda: server.status()["health"] == "green")
    drill.check(server.unit(UPS_PROBE, "NRestarts") == "0", "the probe has failed under its unit")
    drill.nothing_moved(active)
    server.run(f"cp {NUT}/saved.toml {profile.FILE} && systemctl disable --now {UPS_PROBE}")
    server.run("systemctl stop upsd dummy-ups && systemctl restart forewarnd", 300)


def bmc_reset(drill):
    """In band. ipmi_sim has no Cold Reset, so the drill ends the hang."""
    active, server = drill.serve()
    code, said = server.attempt("forewarn bmc reset 2>&1", 300)
    drill.check(code != 0 and "refused" in said, f"an unknown command was not reported: {said}")
    drill.inject("the BMC hangs")
    server.hang_bmc(True)
    try:
        server.run("setsid --fork forewarn bmc reset >/run/reset 2>&1 </dev/null")
        drill.wait("the reset to be sent", lambda: "Waiting up to" in server.run("cat /run/reset"))
        drill.stays("no success", 20, lambda: "answers" not in server.run("cat /run/reset"), 3)
    finally:
        drill.note(server.run("cat /run/reset"))
        server.hang_bmc(False)
    drill.wait("the BMC to answer", lambda: "answers again" in server.run("cat /run/reset"))
    drill.nothing_moved(active)


def set_up_sbd(drill, disk):
    """Setup prepares each node. The cluster is then restarted node by node, and setup runs there again."""
    rack, command = drill.rack, f"forewarn setup --sbd {disk} --apply"

    def install(server):
        server.install("sbd")
        # The package has enabled its unit, but the offline installation skipped the reload.
        server.run("systemctl daemon-reload", 300)
        extras.unpack(server, extras.FENCE_SBD)
        server.run(f"sed -i '/^SBD_WATCHDOG_TIMEOUT=/s/=.*/={WATCHDOG_SECONDS}/' /etc/default/sbd")

    rack.both(install)
    active, standby = drill.serve()
    for server in (standby, active):
        drill.note(server.run(command, 600))
    for server in (standby, active):
        drill.check("fence_sbd" not in server.run("cibadmin --query"), f"sbd counts before it runs on {server.name}")
        server.run("systemctl restart corosync pacemaker", 600)
        rack.online()
        workload.in_sync(server)
        # The restart has moved the service, and setup refuses a cluster that is still starting it.
        server.run("crm_resource --wait", 600)
        drill.note(server.run(command, 600))


def sbd_power_loss(drill):
    """The agents take no part in this recovery. They are stopped meanwhile, to leave the processors to Pacemaker."""
    drill.rack.both(lambda server: server.run("systemctl stop 'forewarn*'", 300))
    disk = drill.rack.share_disk()
    set_up_sbd(drill, disk)
    drill.client.served()
    drill.nothing_lost()
    # The restarts have moved the service, which must not count as the outage.
    drill.client = workload.Client()
    lose_power(drill, disk)
    drill.rack.both(lambda server: server.run(f"systemctl start {UNITS} forewarn-monitor", 300))


def lose_power(drill, disk):
    active, standby = drill.serve()
    doctor = standby.attempt("forewarn doctor -o json", 300)[1]
    verdicts = {(row["check"], row["status"]) for row in json.loads(doctor)["results"]}
    drill.check(("second-level", "ok") in verdicts and ("sbd", "fail") not in verdicts, f"doctor says: {doctor}")
    drill.inject(f"{active.name} and its BMC lose power")
    drill.rack.unplug(active)
    drill.wait("sbd's message", lambda: f"{active.name}\toff" in standby.run(f"sbd -d {disk} list"))
    drill.mark("sbd's message is on the disk")
    # A node that was only cut off could still write until its watchdog expires.
    drill.stays("no promotion", WATCHDOG_SECONDS, lambda: "ro:Secondary/" in standby.run("cat /proc/drbd"), 3)
    drill.rack.offline(active)
    drill.mark("fenced")
    drill.served_by(standby)

    drill.rack.plug_in(active)
    standby.run(f"crm_resource --cleanup --resource fence-{active.name}")
    drill.switch_on(active)
    drill.rack.online()
    # After two writers, DRBD would refuse to connect.
    workload.in_sync(standby)
    drill.client.served()
    drill.nothing_lost()
