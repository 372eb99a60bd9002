"""The guest's disk on an NBD server outside the nodes. Unlike the mirror, it survives a reboot of both."""

import contextlib
import pathlib
from collections.abc import Iterator

from .. import appliance, network, profile
from ..shell import run, wait_for
from .resources import PATIENCE

NAME: str = "shared-disk"
ADDRESS: str = "10.62.0.254"
IMAGE: pathlib.Path = profile.RUN / "shared-disk.img"
# Replacements for guest/domain.xml.
DOMAIN: dict[str, str] = {'"mirror"><host name="127.0.0.1" port="10810"': f'"{NAME}"><host name="{ADDRESS}"'}


@contextlib.contextmanager
def exported(name: str = NAME, port: int = 10809, disk_format: str = "raw") -> Iterator[pathlib.Path]:
    """Like a SAN disk, it has no lock against a second writer. The guest's QEMU interprets the format."""
    image = profile.RUN / f"{name}.img"
    run(["qemu-img", "create", "-f", disk_format, image, "256M"])
    if disk_format != "raw":
        run(["truncate", "--size=300M", image])
    address = ["-b", ADDRESS, "-p", str(port)]
    options = ["--persistent", "--shared=8", "--cache=unsafe", "--format=raw", "-x", name, *address]
    appliance.start(name, ["/usr/bin/qemu-nbd", *options, str(image)], {})
    try:
        wait_for("the shared disk", lambda: network.in_switch(["qemu-nbd", "--list", *address]), PATIENCE)
        yield image
    finally:
        appliance.process(name).end()
        image.unlink()
