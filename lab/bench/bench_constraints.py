#!/usr/bin/python3
"""Forewarn's own CPU time for ten times the constraints, node attributes and unknown configuration keys.

Needs no running cluster. The time of crm_simulate is left out.
"""

import argparse
import os
import re
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from bench_doctor import prepare

TARGET: int = 12


def own_cpu_seconds(command: list[str]) -> float:
    """The median of three runs. A process that has ended keeps its own times until it is reaped."""
    times: list[float] = []
    for _ in range(3):
        with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as child:
            os.waitid(os.P_PID, child.pid, os.WEXITED | os.WNOWAIT)
            fields = Path(f"/proc/{child.pid}/stat").read_text().rpartition(")")[2].split()
        times.append(max(1, int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK"))
    return statistics.median(times)


def with_constraints(path: Path, count: int, constraints: Callable[[int, str, str], str]) -> None:
    prepare(path, count)
    text = path.read_text()
    guests = re.findall(r'<primitive id="([^"]+)"(?![^>]*(?:stonith|Stateful))', text)
    added = "".join(constraints(n, *pair) for n, pair in enumerate(zip(guests[1:], guests, strict=False)))
    path.write_text(text.replace("</constraints>", added + "</constraints>"))


def chain(path: Path, count: int) -> None:
    """Each resource is colocated with the previous one, and ordered after it."""
    with_constraints(
        path,
        count,
        lambda n, own, other: f'<rsc_colocation id="with-{n}" rsc="{own}" with-rsc="{other}" score="INFINITY"/>'
        f'<rsc_order id="after-{n}" first="{other}" then="{own}"/>',
    )


def rules(path: Path, count: int) -> None:
    """Each resource is banned from nodes that lack an attribute."""
    with_constraints(
        path,
        count,
        lambda n, own, _: f'<rsc_location id="ban-{n}" rsc="{own}"><rule id="rule-{n}" score="-INFINITY">'
        f'<expression id="test-{n}" attribute="master-copy" operation="not_defined"/></rule></rsc_location>',
    )


def attributes(path: Path, count: int) -> None:
    rules(path, 20)
    pairs = "".join(rf'<nvpair id="\1-{n}" name="a{n}" value="{n}"/>' for n in range(count))
    path.write_text(re.sub(r'<instance_attributes id="([^"]+)-attributes">', rf"\g<0>{pairs}", path.read_text()))


def keys(path: Path, count: int) -> None:
    path.write_text("[policy]\n" + "".join(f"unknown_{n} = 1\n" for n in range(count)))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, help="the directory with forewarn and forewarnd")
    build = parser.parse_args().build.resolve()
    doctor = [str(build / "forewarn"), "doctor", "--cib"]
    check = [str(build / "forewarnd"), "check-config", "--config"]
    cases: list[tuple[Callable[[Path, int], None], int, list[str]]] = [
        (chain, 10, doctor),
        (rules, 20, doctor),
        (attributes, 200, doctor),
        (keys, 20, check),
        (keys, 4000, check),
    ]
    with tempfile.TemporaryDirectory() as directory:
        path = Path(directory, "input")
        for write, count, command in cases:
            times: list[float] = []
            for size in (count, 10 * count):
                write(path, size)
                times.append(own_cpu_seconds([*command, str(path)]))
            figures = f"{times[0]:.2f} and {times[1]:.2f} s; target: {TARGET}"
            print(f"{write.__name__}, {count} and {10 * count}: {times[1] / times[0]:.1f} times ({figures})")


if __name__ == "__main__":
    main()
