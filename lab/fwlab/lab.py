"""The lab as a whole: up, down, and what it remembers between two commands."""

import contextlib
import json
import pathlib
import shutil
import signal
import time
from collections.abc import Iterator

from . import appliance, applog, bmc, cib, cluster, network, preflight, profile, quorum, redfish, topology
from . import node as nodes
from .shell import LabError, run, say

STATE = profile.RUN / "lab.json"
# Whose namespaces those with our prefix are: two checkouts on one machine must not tear down each other's lab.
OWNER = pathlib.Path(f"/run/{profile.PREFIX}.owner")


def foreign_owner():
    """The run directory of another checkout whose lab is up under our prefix, or None."""
    try:
        owner = OWNER.read_text().strip()
    except OSError:
        return None
    return owner if owner != str(profile.RUN) and (pathlib.Path(owner) / STATE.name).exists() else None


def remembered():
    """How the lab that is up was brought up; LabError when none is."""
    try:
        return json.loads(STATE.read_text())
    except FileNotFoundError:
        raise LabError("the lab is not up; run: lab/lab up") from None


def up(
    build=None,
    fence="fence_forewarn",
    stock=False,
    quiet=False,
    schedules="lab",
    for_chaos=False,
    shape=None,
    with_tools: bool = True,
):
    """Brings up the BMCs, the nodes and the service.

    `stock`: no agents, for work on the lab itself. `schedules`: "lab", "shipped" for the defaults of the product,
    or "demo" for the lab's polling with the shipped move interval, budget and dwell.
    `for_chaos`: each node has a wall clock that can be set and a state disk that can be filled.
    `shape`: a Topology; by default the one that the environment asks for.
    `with_tools`: compile the programs of `compile_tools`, which needs gcc and FreeIPMI's headers.
    """
    preflight.standardise()
    if found := preflight.problem():
        raise LabError(found)
    shape = shape or topology.from_environment()
    if shape.settings == "shipped":
        schedules = "shipped"
    if owner := foreign_owner():
        raise LabError(f"a lab of {owner} is up; end it there, or set FOREWARN_LAB_PREFIX for a second one")
    if STATE.exists() and not network.exists(profile.SWITCH):
        # The machine was restarted while one was up: namespaces and processes went, its files did not.
        down()
    if STATE.exists() or network.exists(profile.SWITCH):
        raise LabError("the lab is up already, or was left half up; run: lab/lab down")
    binaries = profile.BINARIES if not stock else [fence] if fence == "fence_forewarn" else []
    nodes.check_binaries(build, binaries)
    began = time.monotonic()
    profile.RUN.mkdir(parents=True, exist_ok=True)
    OWNER.write_text(f"{profile.RUN}\n")
    shape.save()
    STATE.write_text(json.dumps({"build": str(build), "fence": fence, "stock": stock, "schedules": schedules}))
    tell = (lambda _text: None) if quiet else say
    tell(f"lab: switch {profile.SWITCH} and {len(topology.bmcs())} BMCs")
    network.up()
    quorum.start()
    applog.PATH.touch()
    for name in topology.bmcs():
        bmc.prepare(name)
        bmc.start(name)
        if shape.transport == "redfish" and name in shape.nodes:
            redfish.start(name)
    if with_tools:
        compile_tools()
    # docs/guide/install.md has a minute.
    document = cib.document(fence, "60s" if schedules == "shipped" else "10s")
    for name in shape.nodes:
        if for_chaos:
            nodes.mount_state_disk(name)
        nodes.prepare(name, build, binaries, document, schedules)
        if with_tools:
            shutil.copy2(profile.RUN / "bin/fence_trivial", nodes.directory(name) / "layer/usr/sbin/fence_trivial")
        if for_chaos:
            library = nodes.directory(name) / "layer/usr/sbin/wall-clock.so"
            run(["gcc", "-O2", "-Wall", "-shared", "-fPIC", "-o", library, profile.LAB / "node/wall-clock.c"])
    tell(f"lab: power on {', '.join(shape.nodes)}")
    for name in shape.nodes:
        bmc.set_power(name, "on")
    cluster.wait_settled(90)
    tell(f"lab: up in {time.monotonic() - began:.1f} s; the service runs on {cluster.active()}")


@contextlib.contextmanager
def temporary(build: pathlib.Path, shape: topology.Topology, schedules: str = "lab") -> Iterator[None]:
    """A new lab that is removed at the end, also if it came only half up."""
    if STATE.exists():
        raise LabError("the lab is up already; run: lab/lab down")
    try:
        up(build, quiet=True, schedules=schedules, shape=shape)
        yield
    finally:
        down()


def compile_tools():
    """The C programs of lab/trivial-fence: a fence agent that only calls libfreeipmi, and a meter."""
    place = profile.RUN / "bin"
    place.mkdir(exist_ok=True)
    source = profile.LAB / "trivial-fence"
    run(["gcc", "-O2", "-Wall", "-o", place / "fence_trivial", source / "fence_trivial.c", "-lfreeipmi"], timeout=120)
    run(["gcc", "-O2", "-Wall", "-o", place / "measure", source / "measure.c"], timeout=120)


def down(keep_logs=True):
    """Removes everything of this lab, whatever state it is in. Only processes that it recorded itself are signalled."""
    for path in sorted(profile.RUN.glob("client/*.pid")):
        nodes.Recorded(path).end()
    appliance.stop_all()
    for name in profile.INDEX:
        record = nodes.init(name)
        if record.pid is not None:
            try:
                nodes.power(name, "off")
            except LabError:
                record.signal(signal.SIGKILL)
        record.end()
    for name in profile.BMCS:
        bmc.stop(name)
        redfish.stop(name)
    quorum.stop()
    if foreign_owner() is None:
        network.down()
        OWNER.unlink(missing_ok=True)
    if keep_logs:
        save_logs()
    for place in map(nodes.state_directory, profile.INDEX):
        if place.is_mount():
            run(["umount", "--lazy", place])
    for path in profile.RUN.glob("*"):
        if path.name not in ("last", "failed"):
            shutil.rmtree(path) if path.is_dir() and not path.is_symlink() else path.unlink()


def save_logs(folder="last"):
    """Logs and journals for the reader of a failed drill, into a folder of the run directory."""
    if not STATE.exists():
        return
    last = profile.RUN / folder
    shutil.rmtree(last, ignore_errors=True)
    for name in profile.INDEX:
        disk = nodes.directory(name) / "disk"
        for source in (disk / "log", disk / "forewarn"):
            if source.exists():
                shutil.copytree(source, last / name / source.name, dirs_exist_ok=True)
        console = nodes.directory(name) / "console.log"
        if console.exists():
            shutil.copy2(console, last / name / "console.log")
    for name in profile.BMCS:
        for file in ("chassis.log", "sim.log", "redfish.log", "outlets.log"):
            source = bmc.directory(name) / file
            if source.exists():
                (last / name).mkdir(parents=True, exist_ok=True)
                shutil.copy2(source, last / name / file)
