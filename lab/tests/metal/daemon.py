"""The daemon under its unit, while a client writes: a reload, a state that is damaged, a hang and a crash loop."""

from fwmetal import profile
from fwmetal.rack import SERVICES

STATE = "/var/lib/forewarn/decision.state"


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
    drill.wait("the alarm", lambda: "configuration-refused" in str(server.status()["alarmDetails"]))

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


def daemon_hangs(drill):
    """With the shipped WatchdogSec=."""
    active, standby = drill.serve()
    pid = active.unit("forewarnd", "MainPID")
    drill.inject("forewarnd is stopped by SIGSTOP")
    active.run(f"kill -STOP {pid}")
    drill.wait("the peer to miss it", lambda: standby.status()["peer"][0]["freshness"] == "stale")
    drill.mark("missed by the peer")
    drill.wait("another daemon", lambda: active.unit("forewarnd", "MainPID") not in (pid, "0"))
    drill.mark("started anew")
    drill.check("Watchdog timeout" in active.run("journalctl -u forewarnd"), "it was not the watchdog")
    drill.nothing_moved(active)


def daemon_dies(drill):
    active = drill.serve()[0]
    drill.inject("forewarnd is killed five times")
    for _ in range(5):
        pid = active.unit("forewarnd", "MainPID")
        active.run(f"kill -KILL {pid}")
        drill.wait("another daemon", lambda: active.unit("forewarnd", "MainPID") != pid and active.status())
    drill.observes_only(active, "has failed 5 times")
    drill.acts_again(active)
    drill.nothing_moved(active)
