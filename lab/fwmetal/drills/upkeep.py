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
    active.begin("systemctl poweroff")
    drill.until(f"{active.name} to be off", lambda: not active.is_on(), 300)
    drill.mark("off")
    boots = len(active.boots())
    options = f"--ip={active.bmc} --username=fence --password-file=/etc/forewarn/bmc-{active.name}.password"
    guide.enter(standby, f"fence_forewarn {options} -o on")
    active.wait_ready(boots + 1)
    drill.rack.online()
    drill.check(active.name in standby.run("crm_mon -1 | grep standby"), "the drain did not outlive the power-off")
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
    """The standby first, with an interruption between unpacking and configuring. A hold stands for the state."""
    active, standby = drill.serve()
    active.run("forewarn hold --reason upgrade")
    drill.inject("a later version is installed")
    for server in (standby, active):
        before = server.run(f"cat {profile.FILE}"), server.unit(" ".join(SERVICES), "MainPID").split()
        server.run("mount -o ro /dev/vdb /mnt")
        if server is standby:
            server.run("dpkg --unpack /mnt/next/*.deb", 300)
            drill.check(server.status().get("health") == "green", "half an upgrade has ended the old agent")
            server.run("dpkg --configure --pending", 300)
        else:
            server.run("apt-get install -y /mnt/next/*.deb", 300)
        server.run("umount /mnt")
        drill.wait("a complete assessment", lambda: server.status().get("assessment", {}).get("complete"))
        drill.mark(f"{server.name} assessed anew")
        drill.check(server.run(f"cat {profile.FILE}") == before[0], "the configuration was not kept")
        old = set(before[1]) & set(server.unit(" ".join(SERVICES), "MainPID").split())
        drill.check(not old, f"the processes {old} of the old version still run")
    drill.check(active.status().get("hold", {}).get("reason") == "upgrade", "the hold was not kept")
    active.run("forewarn unhold")
    drill.nothing_moved(active)
    drill.nothing_lost()


def reload(drill):
    """The same process in another mode; a file that is wrong changes nothing."""
    server = drill.serve()[0]
    pid = server.unit("forewarnd", "MainPID")
    for old, new in (("act", "shadow"), ("shadow", "act")):
        server.run(f"""sed -i 's/^mode = "{old}"/mode = "{new}"/' {profile.FILE}; systemctl reload forewarnd""")
        drill.wait(f"mode {new}", lambda: server.status()["mode"] == new)
    server.write(profile.FILE, "key_of_a_newer_version = 1\n", append=True)
    drill.check(server.attempt("systemctl reload forewarnd")[0] != 0, "a reload of a wrong file succeeds")
    drill.check((server.unit("forewarnd", "MainPID"), server.status()["mode"]) == (pid, "act"), "it did not stand")

    drill.inject("every service starts with a key of a newer version")
    server.run(f"systemctl restart {' '.join(SERVICES)}")
    drill.observes_only(server, "key_of_a_newer_version")
    server.run(f"sed -i /key_of_a_newer_version/d {profile.FILE}")
    drill.acts_again(server)
    drill.nothing_moved(server)


def damaged_state(drill):
    server = drill.serve()[0]
    drill.inject("the daemon starts on a damaged state")
    server.run(f"systemctl stop forewarnd && test -s {STATE} && shred -n 1 -x {STATE} && systemctl start forewarnd")
    drill.observes_only(server, "is damaged")
    server.run("systemctl restart forewarnd")
    drill.nothing_moved(server)


def two_versions(drill):
    """The peer speaks a later format: nothing is moved to it, also from a node that is sick."""
    active, standby = drill.serve()
    standby.run("systemctl stop forewarnd")
    both = standby.run("attrd_updater --name forewarn-agent --query").splitlines()
    said = next(line for line in both if f'host="{standby.name}"' in line).partition('value="')[2][:-1]
    drill.check('"v":1' in said, f"no statement of format 1: {said}")
    drill.inject("the peer's statement has format 2, and the primary gets hot")
    later = said.replace('"v":1', '"v":2')
    standby.run('attrd_updater --name forewarn-agent --private --update "$(cat)"', typed=later)
    active.sensor(1, 93)
    alarm = drill.wait("an alarm", lambda: [each for each in active.status()["alarms"] if "has version 2" in each])
    drill.finding(active, "temperature.upper-critical")
    drill.nothing_moved(active, 20)
    drill.note(alarm[0])
    active.sensor(1, 45)
    drill.wait("the heat to be over", lambda: active.status()["health"] == "green")
    standby.run("systemctl start forewarnd")


DRILLS = [maintenance, reboots, upgrade, reload, damaged_state, two_versions]
