"""The cached disks of a formed pair, for the drills that do not test installation."""

import shutil
from pathlib import Path

from fwlab.profile import LAB

from . import guide, images
from .rack import Rack

# What determines the disks, besides the guide's commands. The packages are left out: they are replaced after the boot.
RECIPE: tuple[str, ...] = (
    "bmc/generate.py",
    "fwmetal/guest/corosync.conf",
    "fwmetal/guest/records.py",
    "fwmetal/guide.py",
    "fwmetal/image.sh",
    "fwmetal/profile.py",
    "fwmetal/server.py",
    "fwmetal/workload.py",
    "tests/metal/forming.py",
)


class Snapshot:
    def __init__(self, packages: Path) -> None:
        commands = repr(guide.blocks(guide.GUIDE.read_text())).encode()
        self.place = images.place("pair", [commands, *((LAB / name).read_bytes() for name in RECIPE)])
        self.packages = images.digest([file.read_bytes() for file in sorted(packages.glob("*.deb"))])

    def exists(self) -> bool:
        return self.place.exists()

    def has_other_packages(self) -> bool:
        return (self.place / "packages").read_text() != self.packages

    def save(self, rack: Rack) -> None:
        """Earlier snapshots are deleted only once this one is complete."""
        new = images.CACHE / "new-pair"
        shutil.rmtree(new, ignore_errors=True)
        rack.keep(new)
        (new / "packages").write_text(self.packages)
        images.discard("pair")
        new.rename(self.place)
