"""Gives each xdist worker a lab of its own, and removes it even if the worker is killed."""

import fcntl
import functools
import os
import subprocess
from pathlib import Path
from typing import Any

import pytest
from fwlab import profile


def remove_lab(environment: dict[str, str]) -> None:
    # In its own session, so that a second Ctrl-C does not reach it.
    subprocess.run([profile.LAB / "lab", "down"], env=os.environ | environment, check=True, start_new_session=True)


def pytest_xdist_setupnodes(config: pytest.Config, specs: list[Any]) -> None:
    lock = Path(__file__).open()
    config.add_cleanup(lock.close)
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise pytest.UsageError("parallel labs already run in this checkout; wait until they end") from None
    for number, spec in enumerate(specs, start=1):
        spec.env.update(FOREWARN_LAB_PREFIX=f"{profile.PREFIX}-{number}", FOREWARN_LAB_RUN=f"{profile.RUN}-{number}")
        # A living run would hold the lock, so a lab with this name was left by a killed one.
        remove_lab(spec.env)
        config.add_cleanup(functools.partial(remove_lab, spec.env))
