"""Selects drills by name and orders them."""

import random

import pytest

from .options import is_worker


def name(item: pytest.Item) -> str:
    """test_vm_heat is vm-heat, and test_crash[redfish] is crash:redfish."""
    text = item.name.removeprefix("test_").removesuffix("[default]").removesuffix("]")
    return text.replace("_", "-").replace("[", ":")


def named(items: list[pytest.Item], wanted: str) -> list[pytest.Item]:
    """The drill with this name, else the group, else the first GROUP:NAME on emulated servers."""
    found = (
        [item for item in items if name(item) == wanted]
        or [item for item in items if name(item).startswith(f"{wanted}:")]
        or [item for item in items if name(item).endswith(f":{wanted}") and item.get_closest_marker("stage")][:1]
    )
    if not found:
        raise pytest.UsageError(f"no drill {wanted}; there are {', '.join(map(name, items))}")
    return found


def seconds(item: pytest.Item) -> int:
    marker = item.get_closest_marker("seconds")
    return int(marker.args[0]) if marker else 30


def shape(item: pytest.Item) -> str:
    """Equal for drills that can share a lab; empty for the default pair."""
    marker = item.get_closest_marker("topology")
    return "-".join(map(str, marker.kwargs.values())) if marker else ""


def rank(group: list[pytest.Item]) -> tuple[bool, int]:
    """Short drills that spoil their lab go last, where it often need not be rebuilt."""
    total = sum(map(seconds, group))
    return total <= 60 and bool(group[-1].get_closest_marker("spoils_lab")), -total


def longest_first(items: list[pytest.Item]) -> None:
    """xdist hands out groups in this order, so the labs finish at about the same time."""
    groups: dict[str, list[pytest.Item]] = {}
    for item in items:
        if shape(item):
            item.add_marker(pytest.mark.xdist_group("other-topologies"))
        marker = item.get_closest_marker("xdist_group")
        groups.setdefault(marker.args[0] if marker else item.nodeid, []).append(item)
    items[:] = [item for group in sorted(groups.values(), key=rank) for item in group]


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Runs before xdist reads the group markers."""
    measurements = {item: marker for item in items if (marker := item.get_closest_marker("numbers"))}
    drills = [item for item in items if item not in measurements]
    if names := config.getoption("drill"):
        items[:] = dict.fromkeys(item for wanted in names for item in named(drills, wanted))
    else:
        items[:] = sorted(drills, key=shape)
    if is_worker(config):
        longest_first(items)
    if (seed := config.getoption("shuffle")) is not None:
        random.Random(seed).shuffle(items)
    if config.getoption("numbers") != "none":
        chosen = {None, *map(name, items)}
        items += [item for item, marker in measurements.items() if marker.kwargs.get("after") in chosen]
