"""Fixtures for drills on emulated servers. After a failure, the next drill gets new servers."""

import collections
import logging
import os
import shutil
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from fwlab import evidence
from fwlab.shell import LabError, run, say
from fwmetal import profile
from fwmetal.drill import Drill
from fwmetal.stages import EVIDENCE, Stage, Stages
from fwtest import options, results, selection

from . import forming, install, vm_drbd

Work = Callable[[Drill], None]
# These start on empty servers and create their stage.
INSTALLERS: tuple[Work, ...] = (install.package, forming.pair, forming.by_the_guide)


def title(work: Work) -> str:
    return work.__name__.replace("_", "-")


@pytest.fixture(scope="session")
def stages(pytestconfig: pytest.Config) -> Stages:
    """Needs no teardown: the servers, their network and their drives end with the namespaces of lab/metal."""
    if os.getpid() != 1:
        raise LabError("these drills need their own namespaces; run them with lab/metal")
    pytestconfig.stash[results.REPORT].settings = profile.SHOWN
    directory = Path("/run/forewarn-metal")
    run(["mount", "-t", "tmpfs", "-o", "size=8G", "metal", directory.parent])
    directory.mkdir()
    shutil.rmtree(EVIDENCE, ignore_errors=True)
    EVIDENCE.mkdir()
    logging.basicConfig(filename=EVIDENCE / "commands.log", format="%(asctime)s %(message)s", level=logging.INFO)
    return Stages(directory, options.directory(pytestconfig, "packages"))


@pytest.fixture(scope="session")
def seconds(pytestconfig: pytest.Config) -> Iterator[dict[str, float]]:
    """The time of each group; installing or booting the pair counts as "pair"."""
    spent: dict[str, float] = collections.defaultdict(float)
    yield spent
    pytestconfig.stash[results.REPORT].numbers |= {
        "seconds to get the pair": round(spent.pop("pair", 0)),
        "seconds of each group without that": {group: round(value) for group, value in spent.items()},
    }


@pytest.fixture
def perform(
    request: pytest.FixtureRequest, stages: Stages, seconds: dict[str, float], work: Work
) -> Iterator[Callable[[Work], None]]:
    """Brings the rack to the drill's stage, and yields the function that runs and verifies the drill."""
    item = request.node
    stage: Stage = item.get_closest_marker("stage").args[0]
    group = selection.name(item).partition(":")[0]
    began = time.monotonic()
    needed = Stage.PAIR if work is vm_drbd.protect else stage
    if work not in INSTALLERS and stages.current is not needed:
        reach(item, stages, needed, settle=stage is Stage.PAIR)
    ready = time.monotonic()
    seconds["pair" if needed is Stage.PAIR else group] += ready - began
    yield lambda body: attempt(item, stages, stage, body)
    seconds["pair" if work is forming.by_the_guide else group] += time.monotonic() - ready
    if item.get_closest_marker("spoils_lab"):
        stages.current = None


def reach(item: pytest.Item, stages: Stages, stage: Stage, settle: bool) -> None:
    if stage in stages.unreachable:
        raise LabError("not tried, because the installation failed")
    if stage is Stage.GUEST:
        if stages.current is not Stage.PAIR:
            reach(item, stages, Stage.PAIR, settle=False)
        attempt(item, stages, stage, vm_drbd.protect)
        return
    if stage is Stage.SERVER or not stages.snapshot.exists():
        attempt(item, stages, stage, forming.pair if stage is Stage.PAIR else install.package)
        return
    try:
        stages.restore_pair(settle)
    except Exception:
        stages.unreachable.add(stage)
        stages.save_evidence("lab")
        raise


def attempt(item: pytest.Item, stages: Stages, stage: Stage, work: Work) -> None:
    drill, began, ticks = Drill(title(work), stages.rack), time.monotonic(), evidence.processor_ticks()
    say(f"\n== {drill.name}")
    logging.info("== %s", drill.name)
    try:
        if work in INSTALLERS:
            stages.boot(stage)
            # The drill's times do not include the boot.
            drill = Drill(drill.name, stages.rack)
        work(drill)
        stages.verify(stage, is_new=work in INSTALLERS)
    except Exception as error:
        results.fail(drill, error)
        drill.notes.append(evidence.crowding(ticks, evidence.processor_ticks()))
        stages.current = None
        if work in (*INSTALLERS, vm_drbd.protect):
            stages.unreachable.add(stage)
        results.publish(item, drill)
        stages.save_evidence(drill.name)
        raise
    finally:
        drill.client.stop()
    results.publish(item, drill)
    say(f"== {drill.name}: pass ({time.monotonic() - began:.0f} s)")
