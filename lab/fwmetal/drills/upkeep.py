"""What a person does to a pair that works, and what he gets wrong, while a client writes."""

from .. import guide, profile, workload
from ..rack import SERVICES

STATE = "/var/lib/forewarn/decision.state"


def maintenance(drill):
    """As docs/operations.md has it."""
    active, standby = drill.serve()
    drill.inject(f"{active.name} is drained")
    active.run(f"forewarn drain {active.name} --reason firmware", 300)
    drill.served_by(standby)
    active.run("systemctl disable --now pacemaker corosync", 300)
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
        drill.observes_only(standby, "Half an upgrade")
        standby.run("dpkg --configure --pending", 300)

    standby.run("forewarn hold --reason upgrade")
    drill.inject("a later version is installed")
    replace(standby, in_two_halves)
    drill.check(standby.status().get("hold", {}).get("reason") == "upgrade", "the hold was not kept")
    standby.run("forewarn unhold")
    for server in drill.rack.servers:
        drill.observes_only(server, "until both run the same")
    drill.stays_in_the_heat(active)
    replace(active, lambda: active.run("apt-get install -y /mnt/next/*.deb", 300))
    drill.rack.protected("act")
    drill.nothing_moved(active)
    drill.nothing_lost()


def reload(drill):
    """The same process in another mode; a file that is wrong changes nothing."""
    server = drill.serve()[0]
    pid = server.unit("forewarnd", "MainPID")
    for old, new in (("act", "shadow"), ("shadow", "act")):
        server.run(f"""sed -i 's/^mode = "{old}"/mode = "{new}"/' {profile.FILE}; systemctl reload forewarnd""")
        drill.wait(f"mode {new}", lambda: server.status()["mode"] == new)
    server.run(f"sed -i 's/^version = 1/version = 2/' {profile.FILE}")
    drill.check(server.attempt("systemctl reload forewarnd")[0] != 0, "a reload of a wrong file succeeds")
    drill.check((server.unit("forewarnd", "MainPID"), server.status()["mode"]) == (pid, "act"), "it did not stand")

    drill.inject("every service starts with a file of a newer version")
    server.run(f"systemctl restart {' '.join(SERVICES)}")
    drill.observes_only(server, "is of a newer version")
    server.run(f"sed -i 's/^version = 2/version = 1/' {profile.FILE}")
    drill.acts_again(server)
    drill.nothing_moved(server)


def damaged_state(drill):
    server = drill.serve()[0]
    drill.inject("the daemon starts on a damaged state")
    server.run(f"systemctl stop forewarnd && test -s {STATE} && shred -n 1 -x {STATE} && systemctl start forewarnd")
    drill.observes_only(server, "is damaged")
    server.run("systemctl restart forewarnd")
    drill.observes_only(server, "is damaged")
    drill.stays_in_the_heat(server)
    drill.acts_again(server)


DRILLS = [maintenance, reboots, reload, damaged_state, upgrade]
