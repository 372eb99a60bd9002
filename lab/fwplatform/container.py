#!/usr/bin/python3
"""container.py DESCRIPTION: becomes a pod's program, in its image and with its mounts, user and capabilities."""

import ctypes
import json
import os
import subprocess
import sys
from pathlib import Path

CAPABILITIES: dict[str, int] = {"SETGID": 6, "SETUID": 7}
PR_CAPBSET_DROP: int = 24


def main() -> None:
    description = json.loads(sys.argv[1])
    root, security = description["root"], description["security"]
    for target, source in (description["mounts"] | {"/proc": "/proc", "/dev": "/dev"}).items():
        os.makedirs(root + target, exist_ok=True)
        subprocess.check_call(["mount", "--rbind", source, root + target])
    subprocess.check_call(["mount", "--rbind", "--read-only", root, root])
    kept = [CAPABILITIES[name] for name in security["capabilities"].get("add", [])]
    last = int(Path("/proc/sys/kernel/cap_last_cap").read_text())
    os.chroot(root)
    os.chdir("/")
    for capability in set(range(last + 1)).difference(kept):
        ctypes.CDLL(None).prctl(PR_CAPBSET_DROP, capability, 0, 0, 0)
    os.setgid(security.get("runAsGroup", 0))
    os.setuid(security.get("runAsUser", 0))
    os.execve(description["command"][0], description["command"], description["environment"])


if __name__ == "__main__":
    main()
