"""Steps that the drills of the storage group share."""

import re

from fwmetal import profile

# Several readings, at the interval that `configure` sets.
PATIENCE = 45


def mount(server, device, name):
    """Below /srv, because a fault of storage that nothing needs is only advisory."""
    server.run(f"mke2fs -q -t ext4 -E nodiscard {device} 8M && mount --mkdir {device} /srv/{name}")


def configure(server):
    """Arrays are read every 5 s. Without a cluster, `forewarn clear` works only on a standalone server."""
    if server.attempt(f"grep -q ^standalone {profile.FILE}")[0] == 0:
        return
    server.write(profile.FILE, "[node]\nstandalone = true\n", append=True)
    server.run(f"""sed -i 's/^close_interval = .*/close_interval = "5s"/' {profile.FILE}""")
    server.run("systemctl restart forewarnd")


def start(drill):
    """Checks that the new storage is healthy. The restart gives the unit a /dev/zfs that did not exist at boot."""
    server = drill.rack.a
    configure(server)
    server.run("journalctl -n 1 --cursor-file /run/drill.cursor >/dev/null; systemctl restart forewarn-probe@disk")
    for _ in range(2):
        drill.passes(server, "disk")
    drill.check(server.status()["health"] == "green", f"healthy storage gives {server.findings()}")


def warning(drill, rule, component="", member="", innocent=None):
    """Waits for a finding that makes the node yellow. Its evidence must name the member, but not the innocent one."""
    server = drill.rack.a

    def matching():
        # A pool's state is reported at once, and its failed member when zpool has answered.
        named = [each for each in server.findings() if member in "; ".join(each["evidence"])]
        return [each for each in named if each["rule"] == rule and component in each["component"]]

    found = drill.wait(f"{rule} that names {component} {member}", matching, PATIENCE)[0]
    evidence = "; ".join(found["evidence"])
    drill.mark(f"{rule} on {found['component']}")
    drill.note(evidence)
    drill.check(innocent is None or innocent not in evidence, f"{innocent} works, but is named")
    drill.check(found["severity"] == "degraded", f"{found['id']} is {found['severity']}")
    drill.check(server.status()["health"] == "yellow", "the node is not yellow")


def never_red(drill):
    """Since `start`, and for another reading."""
    server = drill.rack.a
    drill.passes(server, "disk")
    log = server.run('journalctl -o cat -u forewarnd --cursor "$(</run/drill.cursor)"')
    healths = re.findall(r"This node is (\w+), it was", log)
    drill.check("yellow" in healths and "red" not in healths, f"the node was {healths}")


def ends(drill, rule, patience=PATIENCE):
    """Without `forewarn clear`."""
    server = drill.rack.a

    def is_over():
        return not any(each["rule"].startswith(rule) for each in server.status()["assessment"]["findings"])

    drill.wait(f"the end of {rule}", is_over, patience)
    drill.mark("ended after the repair")


def cleared(drill):
    server = drill.rack.a
    server.run("forewarn clear")
    drill.wait("a green node", lambda: server.status()["health"] == "green", PATIENCE)
    drill.mark("green")
