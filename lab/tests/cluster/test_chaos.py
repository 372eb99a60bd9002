"""Two minutes of random faults with a fixed seed."""

import argparse

import pytest
from fwlab import chaos
from fwlab.controller import Controller
from fwlab.drill import Record
from fwtest import results


@pytest.mark.chaos
@pytest.mark.seconds(150)
@pytest.mark.xdist_group("other-topologies")
def test_chaos(request: pytest.FixtureRequest, controller: Controller) -> None:
    assert not controller.is_borrowed, "chaos needs a lab of its own; run: lab/lab down"
    controller.remove()
    code = chaos.command(argparse.Namespace(build=controller.build, minutes=2, seed=7, steps=0))
    assert code == 0, f"a step failed; see {chaos.REPORT}"
    results.publish(request.node, Record("chaos"))
