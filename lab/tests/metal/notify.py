"""The packaged forewarn-monitor delivers notifications under its real unit."""

from fwmetal import profile
from fwmetal.drill import Drill

from .rights import facts

SERVICE = "forewarn-monitor"
TOKEN, HOOK, RECEIVER = "/etc/forewarn/drill.token", "/usr/local/sbin/drill-hook", "/usr/local/sbin/drill-receiver"
BY_HOOK, BY_HTTP, SAVED = "/var/lib/forewarn-monitor/drill-hook.log", "/run/drill-http.log", "/root/before-notify.toml"
SETTINGS = f"""
[notify]
group_wait = "1s"
min_interval = "1s"
alarm_delay = "2s"

[[channel]]
url = "http://localhost:8025/"
token_file = "{TOKEN}"

[[channel]]
type = "hook"
command = "{HOOK}"
"""
# One HTTP request, for socat: the image's Python has no http.server.
RECEIVE = rf"""#!/bin/bash
while IFS=$' \r' read -r name value && [ -n "$name" ]; do
    [ "$name" != Content-Length: ] || length=$value
    echo "$name $value" >>{BY_HTTP}
done
head -c "$length" >>{BY_HTTP}
echo >>{BY_HTTP}
printf 'HTTP/1.1 204 No Content\r\n\r\n'
"""


def notification(drill: Drill) -> None:
    """A test message, overheating and its end reach a webhook and a hook; the service is confined and only reads."""
    server = drill.rack.a

    def arrives(pattern: str) -> None:
        command = f"grep -q '{pattern}' {BY_HOOK} && grep -q '{pattern}' {BY_HTTP}"
        drill.wait(f"a notification like '{pattern}'", lambda: server.attempt(command)[0] == 0)

    server.run(f"systemctl is-enabled {SERVICE} && systemctl is-active {SERVICE} && cp {profile.FILE} {SAVED}")
    try:
        server.write(RECEIVER, RECEIVE)
        server.write(HOOK, f'#!/bin/sh\nprintf "%s\\n" "$FOREWARN_TEXT" >>{BY_HOOK}\n')
        server.write(TOKEN, "drill-token\n")
        server.run(f"chmod 755 {HOOK} {RECEIVER} && chmod 600 {TOKEN} && chown {SERVICE} {TOKEN}")
        listen = "TCP4-LISTEN:8025,bind=127.0.0.1,reuseaddr,fork"
        server.run(f"systemd-run --collect --unit drill-receiver socat {listen} EXEC:{RECEIVER}")
        drill.wait("the receiver", lambda: ":8025" in server.run("ss -Hltn"))
        server.write(profile.FILE, SETTINGS, append=True)
        code, text = server.attempt("forewarn notify test")
        drill.check(code == 1 and "systemctl restart" in text, f"before the restart, the test says: {text}")
        server.run(f"systemctl restart {SERVICE} && forewarn notify test && grep -q 'Bearer drill-token' {BY_HTTP}")
        drill.inject("the CPU is at 93 C")
        server.sensor(1, 93)
        arrives("CRITICAL [^(]*(temperature.upper-critical)")
        drill.mark("notified")
        server.sensor(1, 45)
        arrives("RESOLVED [^(]*(temperature.upper")
        confined(drill)
    finally:
        server.sensor(1, 45)
        server.attempt(f"cp {SAVED} {profile.FILE}; systemctl restart {SERVICE}; systemctl stop drill-receiver")
        server.attempt(f"rm -f {SAVED} {TOKEN} {HOOK} {RECEIVER} {BY_HOOK} {BY_HTTP}")


def confined(drill: Drill) -> None:
    server = drill.rack.a
    found = facts(server, SERVICE)
    rights = (found["Uid"][0], int(found["CapBnd"][0], 16), found["NoNewPrivs"], found["Seccomp"])
    drill.check(rights == (server.run(f"id -u {SERVICE}"), 0, ["1"], ["2"]), f"{SERVICE} runs with {rights}")
    drill.check(server.unit(SERVICE, "NRestarts") == "0", f"{SERVICE} has crashed")
    server.run(f"runuser -u {SERVICE} -- test ! -w /run/forewarn/api.sock")
    code, text = server.attempt(f"runuser -u {SERVICE} -- forewarn --socket /run/forewarn/api.sock.ro clear node-a")
    drill.check(code != 0 and "read-only" in text, f"its user's command was answered with: {text}")
    megabytes = int(found["Pss"][0]) / 1024
    drill.note(f"{SERVICE}: PSS {megabytes:.1f} MB with libcurl loaded{', over the 30 MB target' * (megabytes >= 30)}")
