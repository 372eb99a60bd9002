"""Looks for the BMCs' passwords everywhere but in the files that are there to hold them."""

from fwlab.shell import Violation, wait_for

from .guide import PASSWORDS

# `printf` is the shell's own, so that the search itself has them in no argument.
GREP = f"grep -a -s -F -f <(printf '%s\\n' {' '.join(PASSWORDS.values())} 2>/dev/null)"
PROCESSES = f"{GREP} -l /proc/[0-9]*/{{cmdline,environ}}"
FILES = "/etc/forewarn /etc/corosync /var/lib/{forewarn*,pacemaker,corosync,systemd} /var/log /var/tmp /tmp"
FILES += " /run/forewarn*"
HOLDERS = "--exclude='bmc-node-?.password' --exclude-dir=secrets"
# Each with a word that it has if it is an answer at all.
ANSWERS = {
    "journal": ("journalctl -o export", "MESSAGE="),
    "status": ("forewarn status -o json", '"health"'),
    "explain": ("forewarn explain -o json", '"health"'),
    "report": ("forewarn report -o json", '"node"'),
    "config-summary": (
        "printf 'GET /v1/config-summary HTTP/1.0\\r\\n\\r\\n' | socat -t 5 - UNIX:/run/forewarn/api.sock",
        '"policy"',
    ),
}


def found(server):
    """Processes, files and answers that show one."""
    server.run("mkdir -p /tmp/answers")
    for name, (question, word) in ANSWERS.items():
        ask = f"{question} >/tmp/answers/{name} 2>&1; grep -c '{word}' /tmp/answers/{name}"
        wait_for(f"the answer {name}", lambda: server.run(ask), 60, 5)
    return server.attempt(f"{PROCESSES}; {GREP} -r -l {HOLDERS} {FILES}")[1].split()


def nowhere_else(server):
    """After each drill, and before a server is ended: its journal ends with it."""
    if places := found(server):
        raise Violation(f"a password of a BMC stands on {server.name} in {', '.join(places)}")
