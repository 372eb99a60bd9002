"""The lab's options on pytest's command line."""

import os
import signal
from pathlib import Path

import pytest
from fwlab import profile


def pytest_addoption(parser: pytest.Parser) -> None:
    add = parser.getgroup("lab").addoption
    build = os.environ.get("FOREWARN_BUILD", str(profile.default_build()))
    add("--build", default=build, help="the directory of the programs")
    add("--packages", default=str(profile.ROOT / "deb"), help="the directory of the packages for emulated servers")
    add("--drill", action="append", default=[], metavar="NAME", help="run this drill or group; may be repeated")
    add("--shuffle", type=int, metavar="SEED", help="run the drills in a random order")
    add("--numbers", choices=["none", "drill", "long"], default="none", help="add the paired measurements")
    add("--long", action="store_true", help="run the drills with their repetitions")
    add("--share", default="1/1", metavar="K/N", help="run only the Kth of N shares of the drills")
    add("--resume", action="store_true", help="skip the drills that passed in an unfinished or failed run")
    add("--keep", action="store_true", help="leave the lab up at the end")


def pytest_configure(config: pytest.Config) -> None:
    """SIGTERM tears the fixtures down as Ctrl-C does. Workers are ended by their controller."""
    if not is_worker(config):
        for number in (signal.SIGTERM, signal.SIGINT):
            signal.signal(number, signal.default_int_handler)


def is_worker(config: pytest.Config) -> bool:
    return hasattr(config, "workerinput")


def is_long(config: pytest.Config) -> bool:
    return bool(config.getoption("long") or config.getoption("numbers") == "long")


def directory(config: pytest.Config, option: str) -> Path:
    return Path(config.getoption(option)).absolute()
