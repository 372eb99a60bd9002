"""What a person does to a pair that works, while a client writes."""

from fwmetal import guide, profile, secrets, workload
from fwmetal.rack import SERVICES
from fwmetal.server import Server


def maintenance(drill):
    """As docs/guide/maintenance.md has it."""
    active, standby = drill.serve()
    drill.inject(f"{active.name} is drained")
    active.run(f"forewarn drain {active.name} --reason firmware", 480)
    drill.served_by(standby)
    # Two of them confirm what is missed.
    for _ in range(2):
        drill.passes(active, "system")
    missed = [finding["id"] for finding in active.findings() if "/file-system/" in finding["id"]]
    drill.check(not missed, f"what Pacemaker has unmounted counts against {active.name}: {missed}")
    active.run("systemctl disable --now pacemaker corosync", 300)
    secrets.nowhere_else(active)
    active.begin("systemctl poweroff")
    drill.until(f"{active.name} to be off", lambda: not active.is_on(), 300)
    drill.mark("off")
    boots = len(active.boots())
    options = f"--ip={active.bmc} --username=fence --password-file=/etc/forewarn/bmc-{active.name}.password"
    guide.enter(standby, f"fence_forewarn {options} -o on")
    active.wait_ready(boots + 1)
    active.run("systemctl enable --now corosync pacemaker", 300)
    drill.rack.online()
    drill.check(f"{active.name}: standby" in standby.run("crm_mon -1"), "the drain did not outlive the power-off")
    drill.wait("undrain to succeed", lambda: active.run(f"forewarn undrain {active.name}", 300))
    drill.mark("undrained")
    workload.in_sync(active)
    drill.nothing_lost()


def reboots(drill):
    """A node that leaves in order is not fenced. The standby's reboot moves nothing."""
    active, standby = drill.serve()
    for server in (standby, active):
        switched = server.switched()
        drill.reboot(server)
        drill.rack.online()
        workload.in_sync(server)
        drill.mark(f"{server.name} back")
        drill.check(server.switched() == switched, f"{server.name} was fenced")
        if server is standby:
            drill.nothing_moved(active)
    drill.served_by(standby)
    drill.nothing_lost()


def acts_with_warning(server: Server) -> bool:
    status = server.status()
    return status.get("mode") == "act" and any(alarm["code"] == "version-differs" for alarm in status["alarmDetails"])


def upgrade(drill):
    """The standby first, with an interruption between unpacking and configuring. Its hold stands for the state."""
    active, standby = drill.serve()

    def replace(server, install):
        before = server.run(f"cat {profile.FILE}"), server.unit(" ".join(SERVICES), "MainPID").split()
        server.run("mount -o ro /dev/vdb /mnt")
        install()
        server.run("umount /mnt")
        drill.wait("a complete assessment", lambda: server.status().get("assessment", {}).get("complete"))
        drill.mark(f"{server.name} assessed anew")
        drill.check(server.run(f"cat {profile.FILE}") == before[0], "the configuration was not kept")
        old = set(before[1]) & set(server.unit(" ".join(SERVICES), "MainPID").split())
        drill.check(not old, f"the processes {old} of the old version still run")

    def in_two_halves():
        standby.run("dpkg --unpack /mnt/next/*.deb", 300)
        drill.observes_only(standby, "Incomplete upgrade")
        standby.run("dpkg --configure --pending", 300)

    standby.run("forewarn hold --reason upgrade")
    drill.inject("a later version is installed")
    replace(standby, in_two_halves)
    drill.check(standby.status().get("hold", {}).get("reason") == "upgrade", "the hold was not kept")
    standby.run("forewarn unhold")
    drill.wait("mode act with a version warning", lambda: all(map(acts_with_warning, drill.rack.servers)))
    replace(active, lambda: active.run("apt-get install -y /mnt/next/*.deb", 300))
    drill.rack.protected("act")
    drill.nothing_moved(active)
    drill.nothing_lost()
