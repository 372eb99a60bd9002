"""The disk images of the emulated servers, and their cache."""

import hashlib
import os
import shutil
import subprocess
from pathlib import Path

from fwlab.profile import LAB
from fwlab.shell import run

CACHE: Path = Path(os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache")) / "forewarn"


def digest(contents: list[bytes]) -> str:
    return hashlib.sha256(b"".join(contents)).hexdigest()[:12]


def place(kind: str, sources: list[bytes]) -> Path:
    """The cache folder for what is made from these sources."""
    return CACHE / f"{kind}-{digest(sources)}"


def discard(kind: str) -> None:
    for folder in CACHE.glob(f"{kind}-*"):
        shutil.rmtree(folder)


def root() -> Path:
    script = LAB / "fwmetal/image.sh"
    found = place("metal", [script.read_bytes()])
    if not (found / "root.qcow2").exists():
        # The drives of a pair are what differs from this image.
        discard("pair")
        discard("metal")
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
        for binary in (*tree.glob("usr/sbin/forewarnd"), *tree.glob("usr/lib/forewarn/libforewarn-*.so")):
            binary.write_bytes(binary.read_bytes().replace(f"{version}\0".encode(), f"{later}\0".encode()))
        run(["dpkg-deb", "-Zzstd", "-z1", "--build", tree, folder / "next"], 120)
        shutil.rmtree(tree)
    if (packages / "released").exists():
        shutil.copytree(packages / "released", folder / "released", ignore=shutil.ignore_patterns("bin"))
    run(["mke2fs", "-q", "-t", "ext4", "-O", "^has_journal", "-d", folder, disk, "512M"])
