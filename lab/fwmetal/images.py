"""The disk images of the emulated servers, and their cache."""

import hashlib
import os
import shutil
import subprocess
from pathlib import Path

from fwlab.profile import LAB
from fwlab.shell import run

from . import guide

CACHE: Path = Path(os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache")) / "forewarn"


def place(kind: str, files: list[Path]) -> Path:
    """In the cache, for what is made of these files. What was made of others goes."""
    found = CACHE / f"{kind}-{hashlib.sha256(b''.join(file.read_bytes() for file in files)).hexdigest()[:12]}"
    for other in set(CACHE.glob(f"{kind}-*")) - {found}:
        shutil.rmtree(other)
    return found


def root() -> Path:
    script = LAB / "fwmetal/image.sh"
    found = place("metal", [script])
    if not (found / "root.qcow2").exists():
        # The drives of a pair are what differs from this image.
        place("pair", [])
        subprocess.run([script, found], check=True)
    return found


def pack(packages: Path, folder: Path, disk: Path) -> None:
    """The disk that brings the packages, and in `next/` the same as a later version, which the daemon says too."""
    (folder / "next").mkdir(parents=True)
    for package in packages.glob("*.deb"):
        shutil.copy(package, folder)
        tree = folder / "tree"
        run(["dpkg-deb", "--raw-extract", package, tree], 120)
        version = run(["dpkg-deb", "--field", package, "Version"]).stdout.strip()
        # As long as the old one, so that it fits into the program.
        later = "9" + version[1:]
        control = tree / "DEBIAN/control"
        control.write_text(control.read_text().replace(version, later))
        for daemon in tree.glob("usr/sbin/forewarnd"):
            daemon.write_bytes(daemon.read_bytes().replace(f"{version}\0".encode(), f"{later}\0".encode()))
        run(["dpkg-deb", "-Zzstd", "-z1", "--build", tree, folder / "next"], 120)
        shutil.rmtree(tree)
    if (packages / "released").exists():
        shutil.copytree(packages / "released", folder / "released", ignore=shutil.ignore_patterns("bin"))
    run(["mke2fs", "-q", "-t", "ext4", "-O", "^has_journal", "-d", folder, disk, "512M"])


def installed_pair(packages: Path) -> Path:
    """Where the drives of a pair with these packages are cached."""
    sources = [LAB / "fwmetal" / name for name in ("guide.py", "profile.py", "workload.py", "guest/records.py")]
    return place("pair", [*sorted(packages.glob("*.deb")), guide.GUIDE, *sources])
