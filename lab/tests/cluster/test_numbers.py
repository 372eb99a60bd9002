"""The paired measurements of --numbers. A missed target is reported; a measurement that cannot be made fails."""

from collections.abc import Callable
from typing import Any

import pytest
from fwlab import fencing, numbers, workload_numbers
from fwtest import options, results


@pytest.mark.usefixtures("topology")
@pytest.mark.parametrize(
    ("section", "measure"),
    [
        pytest.param("fencing", fencing.measure, marks=pytest.mark.numbers),
        pytest.param("numbers", numbers.measure, marks=pytest.mark.numbers),
        pytest.param("workloads", workload_numbers.migrations, marks=pytest.mark.numbers(after="vm-heat")),
    ],
    ids=["fencing", "moves", "migrations"],
)
def test_numbers(request: pytest.FixtureRequest, section: str, measure: Callable[[bool], dict[str, Any]]) -> None:
    results.publish_numbers(request.node, section, measure(options.is_long(request.config)))
