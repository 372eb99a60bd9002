"""Fixtures for drills on nodes in namespaces. Every drill starts and ends with a verified healthy cluster."""

import contextlib
import dataclasses
import shutil
import time
from collections.abc import Iterator

import pytest
from fwlab import audit, evidence, lab, profile
from fwlab.controller import Controller
from fwlab.drill import Drill
from fwlab.shell import Violation, boottime, say
from fwlab.topology import Topology
from fwtest import options, results, retry, selection

VARIANTS: dict[str, dict[str, str]] = {
    "redfish": {"transport": "redfish"},
    "quorum-device": {"quorum": "device"},
}
CONTROLLER: pytest.StashKey[Controller] = pytest.StashKey()


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    if marker := metafunc.definition.get_closest_marker("variants"):
        variants = [
            pytest.param(name, marks=[pytest.mark.variant, pytest.mark.topology(**VARIANTS[name]), *marks])
            for names, marks in ((marker.args, []), (marker.kwargs.get("slow", ()), [pytest.mark.slow]))
            for name in names
        ]
        metafunc.parametrize("topology", ["default", *variants], indirect=True)


@pytest.fixture(scope="session")
def controller(pytestconfig: pytest.Config) -> Iterator[Controller]:
    # A retry of the last drill sets this fixture up a second time.
    if CONTROLLER not in pytestconfig.stash:
        shutil.rmtree(profile.RUN / "failed", ignore_errors=True)
        pytestconfig.stash[CONTROLLER] = Controller(options.directory(pytestconfig, "build"))
    controller = pytestconfig.stash[CONTROLLER]
    yield controller
    if not controller.is_borrowed and not pytestconfig.getoption("keep"):
        controller.remove()


@pytest.fixture
def topology(request: pytest.FixtureRequest, controller: Controller) -> Topology:
    """A running, healthy cluster. The drill's `topology` marker overrides the environment."""
    marker = request.node.get_closest_marker("topology")
    shape = dataclasses.replace(controller.default, **{"size": 2} | (marker.kwargs if marker else {}))
    say(f"\n== {selection.name(request.node)}")
    controller.provide(shape)
    return shape


@pytest.fixture
def drill(request: pytest.FixtureRequest, controller: Controller, topology: Topology) -> Iterator[Drill]:
    item = request.node
    drill = Drill(selection.name(item), controller.has_product, options.is_long(request.config))
    began, ticks = time.monotonic(), evidence.processor_ticks()
    if retry.REASON in item.stash:
        drill.note(item.stash[retry.REASON])
    request.addfinalizer(drill.client.stop)
    drill.client.start()
    drill.until("the client being served", drill.client.last, 10)
    drill.began = drill.t0 = boottime()
    # `audit_afterwards` reports what the end of this block would raise.
    with contextlib.suppress(Violation), audit.watching() as auditor:
        yield drill
        drill.client.stop()
        if results.OUTCOME in item.stash:
            audit_afterwards(drill, auditor, item.stash[results.OUTCOME])
    if results.OUTCOME not in item.stash:
        return
    dead: list[str] = []
    if error := item.stash[results.OUTCOME]:
        results.fail(drill, error)
        dead = examine(drill)
    check_afterwards(drill, controller)
    if drill.failure:
        drill.notes.append(evidence.crowding(ticks, evidence.processor_ticks()))
    if drill.failure or item.get_closest_marker("spoils_lab"):
        controller.discard()
    retry.consider(item, drill, dead)
    results.publish(item, drill)
    say(f"== {drill.name}: {'fail' if drill.failure else 'pass'} ({time.monotonic() - began:.0f} s)")
    if drill.failure and not error:
        examine(drill)
        pytest.fail(drill.failure, pytrace=False)


def audit_afterwards(drill: Drill, auditor: audit.Auditor, error: BaseException | None) -> None:
    """Before the healing, which would hide what the drill left. A false claim comes before the error that it caused."""
    try:
        if error is None:
            auditor.check()
        elif not any(violation in str(error) for violation in auditor.violations):
            auditor.raise_violations()
    except Exception as violation:
        results.fail(drill, violation)


def check_afterwards(drill: Drill, controller: Controller) -> None:
    """The single-writer check covers the drill and the healing, even if either failed."""
    for check, context in ((controller.heal, "no healthy state afterwards: "), (drill.one_writer, "")):
        try:
            check()
        except Exception as error:
            results.fail(drill, error, context)


def examine(drill: Drill) -> list[str]:
    """Shows and saves the evidence, and returns the dead simulators. An error here does not change the verdict."""
    dead: list[str] = []
    try:
        dead = evidence.dead_simulators()
        evidence.show(drill.product, drill.t0)
        say(f"  logs: {profile.RUN}/failed/{drill.name}")
        lab.save_logs(f"failed/{drill.name}")
    except Exception as error:
        say(f"  no more evidence: {evidence.words(error)}")
    return dead
