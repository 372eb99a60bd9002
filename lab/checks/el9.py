#!/usr/bin/python3
"""el9.py PACKAGES: runs the drills heat and crash with the packaged programs on EL9's C library. Needs micromamba.

Copies of the programs get that library's loader and search path. The C++ runtime is conda-forge's, because Debian's
needs a newer C library. Pacemaker and all other libraries are Debian's.
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from fwlab import health, lab, monitor, profile, topology  # noqa: E402
from fwlab import node as nodes  # noqa: E402
from fwlab.shell import LabError, run, say, wait_for  # noqa: E402

# The sysroot is AlmaLinux 9's glibc. Debian's libxml2 needs version 12 of the C++ runtime.
CONDA_PACKAGES: tuple[str, ...] = ("sysroot_linux-64=2.34", "libstdcxx-ng=12", "libgcc-ng=12")
LOADER: str = "ld-linux-x86-64.so.2"
GLIBC: tuple[str, ...] = (LOADER, "libc.so.6", "libm.so.6", "libresolv.so.2", "libpthread.so.0", "libdl.so.2")


def download() -> Path:
    cache = Path(os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache")) / "forewarn/el9"
    if not (cache / "complete").exists():
        if not shutil.which("micromamba"):
            raise LabError("install micromamba, which fetches the C library from conda-forge")
        shutil.rmtree(cache, ignore_errors=True)
        channel = ["--override-channels", "--channel", "conda-forge"]
        run(["micromamba", "create", "--yes", "--prefix", cache, *channel, *CONDA_PACKAGES], 900)
        (cache / "complete").touch()
    return cache


def prepare(packages: Path, build: Path) -> None:
    """Copies programs and libraries to `build`, where the services' users can read them."""
    cache, system = download(), build / "lib64"
    system.mkdir()
    for folder in (build, system):
        folder.chmod(0o755)
    for name in GLIBC:
        shutil.copy(cache / "x86_64-conda-linux-gnu/sysroot/lib64" / name, system)
    for name in ("libstdc++.so.6", "libgcc_s.so.1"):
        shutil.copy(cache / "lib" / name, system)
    version = run([system / LOADER, system / "libc.so.6"]).stdout.splitlines()[0]
    if "version 2.34" not in version:
        raise LabError(f"{cache} has the wrong C library: {version}")
    say(version)
    for package in packages.glob("*.deb"):
        run(["dpkg-deb", "--extract", package, build / "files"], 120)
    # Unlike RUNPATH, RPATH also applies to indirect dependencies.
    search = ["patchelf", "--force-rpath", "--set-rpath", f"{system}:{build}:/usr/lib/x86_64-linux-gnu"]
    for library in build.glob("files/usr/lib/forewarn/*.so"):
        run(["patchelf", "--remove-rpath", shutil.copy(library, build)])
    for program in build.glob("files/usr/*bin/*"):
        run([*search, "--set-interpreter", system / LOADER, shutil.copy(program, build)])


def uses_el9(node: str, program: str, build: Path) -> bool:
    """False while the program does not run; LabError if it has mapped another C library."""
    pids = nodes.processes(node, program)
    for pid in pids:
        try:
            maps = Path(f"/proc/{pid}/maps").read_text()
        except OSError:
            return False
        mapped = {path for path in map(Path, re.findall(r" (/\S+)", maps)) if path.name in GLIBC}
        if build / "lib64/libc.so.6" not in mapped or any(path.parent != build / "lib64" for path in mapped):
            raise LabError(f"{program} on {node} has mapped {sorted(map(str, mapped))}")
    return bool(pids)


def verify(node: str, build: Path) -> None:
    programs = (*profile.BINARIES, monitor.NAME)
    enter, pipe, nowhere = nodes.enter_argv(node), subprocess.PIPE, subprocess.DEVNULL
    # The two short-lived programs wait for their standard input.
    with (
        monitor.running(node),
        subprocess.Popen([*enter, "fence_forewarn"], stdin=pipe, stdout=nowhere, stderr=nowhere),
        subprocess.Popen([*enter, "forewarn", "assess", "-"], stdin=pipe, stdout=nowhere, stderr=nowhere),
    ):
        wait_for("every program on EL9's C library", lambda: all(uses_el9(node, p, build) for p in programs), 15)
    say(f"{node}: EL9's C library is mapped by {', '.join(programs)}")


def main(packages: Path) -> int:
    if not list(packages.glob("forewarn_*_amd64.deb")):
        raise LabError(f"{packages} holds no amd64 packages; run: make deb")
    with tempfile.TemporaryDirectory(prefix="forewarn-el9-", dir="/tmp") as folder:
        build = Path(folder)
        prepare(packages, build)
        with lab.temporary(build, topology.Topology()):
            health.bring_about(True)
            for node in profile.PAIR:
                verify(node, build)
            return subprocess.call([profile.LAB / "lab", "drill", "heat", "crash"])


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    try:
        sys.exit(main(Path(sys.argv[1])))
    except LabError as error:
        sys.exit(f"el9: {error}")
