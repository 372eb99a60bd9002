"""Looks for the BMCs' passwords everywhere but in the files that are there to hold them."""

from fwlab.shell import Violation

from .guide import PASSWORDS

# `printf` is the shell's own, so that the search itself has them in no argument.
GREP = f"grep -a -s -F -f <(printf '%s\\n' {' '.join(PASSWORDS.values())})"
PROCESSES = f"{GREP} -l /proc/[0-9]*/{{cmdline,environ}}"
FILES = "/etc/forewarn /etc/corosync /var/lib/{forewarn*,pacemaker,corosync,systemd} /var/log /var/tmp /tmp"
FILES += " /run/forewarn*"
HOLDERS = "--exclude='bmc-node-?.password' --exclude-dir=secrets"
ANSWERS = (
    "journalctl -o export",
    "forewarn explain -o json",
    "forewarn report -o json",
    "printf 'GET /v1/config-summary HTTP/1.0\\r\\n\\r\\n' | socat -t 5 - UNIX:/run/forewarn/api.sock",
)


def found(server):
    """Processes, files and answers that show one."""
    search = [PROCESSES, f"{GREP} -r -l {HOLDERS} {FILES}"]
    search += [f'{answer} 2>&1 | {GREP} -q && echo "answer-{number}"' for number, answer in enumerate(ANSWERS)]
    return server.attempt("; ".join(search))[1].split()


def nowhere_else(server):
    if places := found(server):
        raise Violation(f"a password of a BMC stands on {server.name} in {', '.join(places)}")
