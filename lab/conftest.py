"""Loads the lab's pytest plugins."""

pytest_plugins: list[str] = [
    "fwtest.options",
    "fwtest.selection",
    "fwtest.portions",
    "fwtest.results",
    "fwtest.retry",
    "fwtest.workers",
]
