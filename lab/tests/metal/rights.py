"""Who may do what, as it really is; and where the passwords are."""

from fwmetal import profile, secrets
from fwmetal.guide import BMC_OPTIONS, PASSWORDS

# From capability.h.
CAPABILITIES = {"sys_rawio": 1 << 17, "sys_admin": 1 << 21, "syslog": 1 << 34}
# User, groups beside the user's own, and capabilities.
RIGHTS = {
    "forewarnd": ("forewarn", {"forewarn-admin", "forewarn-read"}, 0),
    "forewarn-actuator": ("forewarn-actuator", {"haclient"}, 0),
    "forewarn-probe@bmc": ("forewarn-probe", {"forewarn-bmc"}, 0),
    "forewarn-probe@disk": ("forewarn-disk", {"disk"}, CAPABILITIES["sys_rawio"] | CAPABILITIES["sys_admin"]),
    "forewarn-probe@host": ("forewarn-host", set(), 0),
    "forewarn-probe@kernel": ("forewarn-kernel", set(), CAPABILITIES["syslog"]),
    "forewarn-probe@extensions": ("forewarn-extensions", set(), 0),
}
# What each listens on; the probes on nothing.
SOCKETS = {
    "forewarnd": {"/run/forewarn/probe.sock", "/run/forewarn/api.sock", "/run/forewarn/api.sock.ro"},
    "forewarn-actuator": {"/run/forewarn-actuator/actuator.sock"},
}
# Its service starts only if there is one.
EXTENSION = "/etc/forewarn/probes.d/nothing"
NO_READINGS = """#!/bin/sh\necho '{"schema":"forewarn.probe/1","readings":[]}'\n"""
# Who is let in is told that this is no request.
KNOCK = "echo | socat -t 10 - UNIX:/run/forewarn-actuator/actuator.sock | grep -q -m 1 bad-request"
# What is tried in the place of each service, and the only ones that may.
TRIES = {
    "open the BMC": ("exec 3<>/dev/ipmi0", {"forewarn-probe@bmc"}),
    "read a drive": ("exec 3</dev/vda", {"forewarn-probe@disk"}),
    "read an NVMe controller": ("exec 3</dev/nvme0", {"forewarn-probe@disk"}),
    "write to a drive": ("exec 3>/dev/nvme0n1", set()),
    "read the kernel log": ("exec 3</dev/kmsg", {"forewarn-probe@kernel"}),
    "write to the kernel log": ("test -c /dev/kmsg && exec 3>/dev/kmsg", set()),
    "open the watchdog": ("exec 3</dev/watchdog", set()),
    "read the daemon's state": ("ls /var/lib/forewarn/", {"forewarnd"}),
    "send to the network": ("echo >/dev/udp/10.0.0.200/9", {"forewarn-probe@bmc", "forewarn-probe@extensions"}),
    "speak to the actuator": (KNOCK, {"forewarnd"}),
}
CLUSTER_TRIES = {
    "reach the cluster": ("HOME=/tmp timeout 20 cibadmin --query --scope nodes", {"forewarn-actuator"}),
    "read a fence device's password": ("exec 3</etc/forewarn/bmc-node-b.password", set()),
}
# Where the BMC probe could write one, and systemd would not take it away.
CORE = "/var/lib/forewarn-probe/core"
PSS_MB, DIRTY_MB = 90, 22
MEMORY = ("Pss", "Private_Dirty", "AnonHugePages")


def facts(server, service):
    """/proc/PID/status and smaps_rollup, by their keys."""
    pid = server.unit(service, "MainPID")
    lines = server.run(f"cat /proc/{pid}/{{status,smaps_rollup}}").splitlines()
    return {key: value.split() for key, _, value in (line.partition(":") for line in lines)}


def listens_on(server, pid):
    """Where it waits for anybody, in its own network namespace. ss(8) has * for a socket without a name."""
    lines = server.run(f"nsenter -t {pid} -n ss -Hlxtunp").splitlines()
    return {line.split()[4] for line in lines if f"pid={pid}," in line} - {"*"}


def in_place_of(server, service, script):
    """What a script prints in the service's control group and namespaces, with its ids and capabilities."""
    found = facts(server, service)
    capabilities = ",".join(f"+{name}" for name, bit in CAPABILITIES.items() if RIGHTS[service][2] & bit) or "-all"
    enter = f"echo $BASHPID >'/sys/fs/cgroup{server.unit(service, 'ControlGroup')}/cgroup.procs'"
    enter += f" && exec nsenter -t {found['Pid'][0]} -m -n setpriv --reuid {found['Uid'][0]} --regid {found['Gid'][0]}"
    enter += f" --groups {','.join(found['Groups'])} --inh-caps={capabilities} --ambient-caps={capabilities} bash"
    return server.run(f"({enter})", typed=script)


def allowed(server, service, tries):
    """Which of these succeed in its place."""
    script = "".join(f'({command}) >/dev/null 2>&1 && echo "{what}"\n' for what, (command, _) in tries.items())
    return set(in_place_of(server, service, script + "true").splitlines())


def privileges(drill):
    """Each service has exactly what docs/design/failover.md says: by /proc, and tried in its place."""
    server = drill.rack.a
    tries = TRIES | (CLUSTER_TRIES if drill.rack.b.is_on() else {})
    users, groups = (
        {line.split(":")[2]: line.split(":")[0] for line in server.run(f"getent {table}").splitlines()}
        for table in ("passwd", "group")
    )
    server.run(f"install -D /dev/null {EXTENSION}")
    server.write(EXTENSION, NO_READINGS)
    server.run("systemctl restart forewarn-probe@extensions")
    drill.wait("the extension's report", lambda: any("nothing" in sense for sense in server.senses()))
    if not drill.rack.b.is_on():
        quota = server.unit("forewarn-probe@extensions", "CPUQuotaPerSecUSec")
        drill.check(quota == "infinity", f"a CPU quota of {quota} can freeze this server; see disable_cpu_quotas")
    pss = dirty = huge = 0
    for service, (user, others, capabilities) in RIGHTS.items():
        found = facts(server, service)
        has = ({users[uid] for uid in found["Uid"]}, {groups[gid] for gid in found["Groups"]} - {user})
        drill.check(has == ({user}, others), f"user and groups of {service} are {has}")
        sets = {int(found[key][0], 16) for key in ("CapEff", "CapPrm", "CapBnd", "CapAmb")}
        drill.check(sets == {capabilities}, f"{service} has the capabilities {[hex(bits) for bits in sets]}")
        drill.check((found["NoNewPrivs"], found["Seccomp"]) == (["1"], ["2"]), f"{service} has no filter")
        sockets = listens_on(server, found["Pid"][0])
        drill.check(sockets == SOCKETS.get(service, set()), f"{service} listens on {sorted(sockets)}")
        may, due = allowed(server, service, tries), {what for what, row in tries.items() if service in row[1]}
        drill.check(may == due, f"{service} may {sorted(may)}, and is to {sorted(due)}")
        pss, dirty = pss + int(found["Pss"][0]) / 1024, dirty + int(found["Private_Dirty"][0]) / 1024
        huge += int(found["AnonHugePages"][0]) / 1024
        drill.note(f"{service}: " + ", ".join(f"{key} {found[key][0]} kB" for key in MEMORY))
    drill.check("forewarn" not in server.run("getent group haclient"), "a user of ours is in haclient by itself")
    ports = {line.split()[4] for line in server.run("ss -Hltunp").splitlines() if "forewarn" in line}
    drill.check(ports <= {"127.0.0.1:9746"}, f"a service listens on the network: {ports}")
    for user in ("forewarn-probe", "forewarn-extensions", "nobody"):
        drill.check(server.attempt(f"runuser -u {user} -- forewarn status")[0] not in (0, 3), f"{user} may ask the API")
    server.attempt("runuser -u nobody -- socat -u /dev/null UNIX:/run/forewarn/probe.sock")
    drill.wait("a stranger to be refused", lambda: server.run("journalctl -u forewarnd -g 'uid=65534.*refused'"), 30)
    drill.note(f"{len(tries)} things tried in the place of {len(RIGHTS)} services; PSS {pss:.1f}, dirty {dirty:.1f} MB")
    # How many transparent huge pages the kernel hands out differs from boot to boot.
    drill.check(pss - huge < PSS_MB and dirty - huge < DIRTY_MB, f"the limits are {PSS_MB} and {DIRTY_MB} MB")


def passwords(drill):
    """From cibsecret and from systemd's credentials; and in no process while they are used, nor in a core dump."""
    server, peer = drill.rack.servers
    own = PASSWORDS[server.name]
    server.run(f"echo {own} >/tmp/planted; (exec -a {own} sleep 300) & disown; planted=$!")
    drill.check(len(secrets.found(server)) == 2, "the search does not find a password in a file and in an argument")
    server.run("rm /tmp/planted; kill $planted")

    # cibsecret(8) copies it to the nodes that answer a ping.
    server.run("ln -s /bin/busybox /usr/local/bin/ping")
    server.run(f"cibsecret set fence-{peer.name} password", 300, typed=PASSWORDS[peer.name])
    server.run(f"crm_resource --resource fence-{peer.name} --delete-parameter password_file")
    server.run(f"crm_resource --wait && crm_resource --resource fence-{peer.name} --cleanup", 300)
    server.run("crm_resource --wait", 300)
    server.run(f"(while :; do {secrets.PROCESSES}; done) >/run/seen & disown; search=$!")
    server.run(f"forewarn test-fence {peer.name} && stonith_admin --query fence-{peer.name}", 300)
    drill.note("a password that cibsecret keeps serves Pacemaker's fencer and forewarn test-fence")

    keys = {"driver": '"lan"', "address": f'"{server.bmc}"', "username": '"fence"'}
    keys |= {"cipher_suite": BMC_OPTIONS["cipher"], "workaround_flags": f'["{BMC_OPTIONS["workaround_flags"]}"]'}
    keys["password_file"] = '"/run/credentials/forewarn-probe@bmc.service/forewarn.bmc-password"'
    server.run(f"cp {profile.FILE} /root/before.toml")
    server.write(profile.FILE, "[bmc]\n" + profile.lines(keys), append=True)
    server.run("systemctl restart forewarnd forewarn-probe@bmc")
    drill.says(server, "put it into /etc/credstore")
    server.run("install -D -m 600 /dev/null /etc/credstore/forewarn.bmc-password")
    server.write("/etc/credstore/forewarn.bmc-password", own + "\n")
    server.run("systemctl restart forewarn-probe@bmc")
    drill.wait("the BMC to be read over the network", lambda: server.senses().get("bmc") == "fresh")
    drill.note("one that is root's serves the BMC probe as a credential")
    server.run(f"echo {CORE} >/proc/sys/kernel/core_pattern; systemctl kill -s ABRT forewarn-probe@bmc")
    drill.wait("the probe to be started again", lambda: server.unit("forewarn-probe@bmc", "NRestarts") == "1")
    seen = server.run(f"kill $search; cat /run/seen; find /var/lib -path '{CORE}*'")
    drill.check(not seen, f"a password was to be seen in {seen}")
    secrets.nowhere_else(server)
    server.run(f"cp /root/before.toml {profile.FILE}; systemctl restart forewarnd forewarn-probe@bmc")
