"""What must be there before anything is started; each lack is one sentence that says what to do."""

import os
import shutil
import subprocess
import time

from . import profile
from .shell import LabError

# Program -> Debian package. What the Makefile installs is a superset: this is what the lab itself runs.
PROGRAMS = {
    "ip": "iproute2",
    "nsenter": "util-linux",
    "unshare": "util-linux",
    "setpriv": "util-linux",
    "flock": "util-linux",
    "corosync": "corosync",
    "pacemakerd": "pacemaker",
    "crm_mon": "pacemaker-cli-utils",
    "ipmi_sim": "openipmi",
    "sdrcomp": "openipmi",
    "ipmitool": "ipmitool",
}
# For the VM and database drills only.
WORKLOAD_PROGRAMS: dict[str, str] = {
    "qemu-system-x86_64": "qemu-system-x86",
    "qemu-nbd": "qemu-utils",
    "libvirtd": "libvirt-daemon",
    "virsh": "libvirt-clients",
    "virt-install": "virtinst",
    "swtpm_setup": "swtpm-tools",
    "busybox": "busybox-static",
    "cpio": "cpio",
    "depmod": "kmod",
    "pg_createcluster": "postgresql",
    "redis-server": "redis-server",
    "mariadbd": "mariadb-server",
    "mariadb-backup": "mariadb-backup",
}
FILES = {
    "/usr/lib/ocf/resource.d/heartbeat/IPaddr2": "resource-agents",
}


def standardise() -> None:
    """The lab and its nodes do not depend on the caller's umask, locale or time zone."""
    os.umask(0o022)
    os.environ.update(LC_ALL="C.UTF-8", TZ="UTC0")
    os.environ.pop("LANGUAGE", None)
    time.tzset()


def missing_packages(programs: dict[str, str], files: dict[str, str]) -> str | None:
    path = "/usr/sbin:/usr/bin:/sbin:/bin"
    lacks = {package for program, package in programs.items() if not shutil.which(program, path=path)}
    names = " ".join(sorted(lacks | {package for file, package in files.items() if not os.path.exists(file)}))
    return f"missing Debian packages: {names}; run: make packages" if names else None


def require_workloads() -> None:
    if found := missing_packages(WORKLOAD_PROGRAMS, {}):
        raise LabError(found)


def environment_problem():
    """Why no lab can run on this machine, or None. Not about packages."""
    trial = subprocess.run([profile.LAB / "tools/requirements", "lab"], capture_output=True, text=True, check=False)
    return (trial.stdout + trial.stderr).strip() if trial.returncode != 0 else None


def problem():
    """The first thing that forbids `up`, or None."""
    return environment_problem() or missing_packages(PROGRAMS, FILES)
