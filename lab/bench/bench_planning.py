#!/usr/bin/python3
"""Compares planning an evacuation on 2 and 16 nodes with a bare crm_simulate. Needs no running cluster."""

import argparse
import json
import os
import re
import shlex
import statistics
import string
import subprocess
import tempfile
import time
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

RESOURCES: int = 50
SIMULATE: str = "/usr/sbin/crm_simulate"
# All guests have the same parameters, so that a copied history matches. Otherwise Pacemaker would restart them.
GUEST: str = """<primitive id="vm{n}" class="ocf" provider="heartbeat" type="VirtualDomain">
<instance_attributes id="i{n}"><nvpair id="c{n}" name="config" value="/etc/vm.xml"/></instance_attributes>
<meta_attributes id="m{n}"><nvpair id="a{n}" name="allow-migrate" value="true"/></meta_attributes>
<operations><op id="o{n}" name="monitor" interval="10s"/>
<op id="t{n}" name="migrate_to" interval="0" timeout="600s" on-fail="block"/></operations></primitive>"""
CIB: str = """<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"
have-quorum="1" dc-uuid="1"><configuration><crm_config><cluster_property_set id="options">
<nvpair id="fencing" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes><resources>{resources}</resources>
<constraints><rsc_location id="home" rsc-pattern="vm" node="a" score="100"/></constraints>
</configuration><status/></cib>"""
STICKINESS: str = """<rsc_defaults><meta_attributes id="defaults">
<nvpair id="stickiness" name="resource-stickiness" value="1000"/></meta_attributes></rsc_defaults>"""


class Case(NamedTuple):
    nodes: int
    resources: int
    # The guests are spread evenly over this many nodes.
    hosts: int
    target: int


CASES: tuple[Case, ...] = (Case(2, RESOURCES, 1, 4), Case(2, 500, 1, 4), Case(16, 200, 16, 5), Case(16, 200, 1, 5))


def configuration(nodes: str, count: int) -> str:
    members = "".join(f'<node id="{index}" uname="{node}"/>' for index, node in enumerate(nodes, start=1))
    text = CIB.format(resources="".join(GUEST.format(n=n) for n in range(count)))
    return re.sub("<nodes>.*</nodes>", f"<nodes>{members}</nodes>", text)


def status(scratch: Path, nodes: str, hosts: list[str]) -> str:
    """Guest n runs on hosts[n]. One guest's history is repeated, since crm_simulate needs minutes to start hundreds."""
    command = [SIMULATE, "-QSp", *(f"--node-up={node}" for node in nodes), "-O", str(scratch)]
    subprocess.run(command, input=configuration(nodes, 1), text=True, check=True)
    section = ElementTree.parse(scratch).findall("status")[0]
    started, probed = (
        ElementTree.tostring(section.findall(f"*[@uname='{node}']//lrm_resource")[0], "unicode") for node in "ab"
    )
    for node in nodes:
        section.findall(f"*[@uname='{node}']//lrm_resources")[0][:] = [
            ElementTree.fromstring((started if host == node else probed).replace("vm0", f"vm{n}"))
            for n, host in enumerate(hosts)
        ]
    return ElementTree.tostring(section, "unicode")


def prepare(directory: Path, actuator: Path, case: Case) -> tuple[list[str], list[str]]:
    """Returns Forewarn's command and the bare one for emptying node a."""
    cib, standby, config = directory / "cib.xml", directory / "standby.xml", directory / "forewarn.toml"
    nodes = string.ascii_lowercase[: case.nodes]
    hosts = [nodes[n % case.hosts] for n in range(case.resources)]
    count = hosts.count("a")
    empty = configuration(nodes, case.resources)
    if case.hosts > 1:
        empty = empty.replace("</configuration>", f"{STICKINESS}</configuration>")
    cib.write_text(empty.replace("<status/>", status(cib, nodes, hosts)))
    standby.write_bytes(cib.read_bytes())
    change = ["/usr/sbin/crm_attribute", "-N", "a", "-n", "standby", "-v", "on"]
    subprocess.run(change, env={**os.environ, "CIB_file": str(standby)}, check=True)
    # The actuator passes no environment to its commands.
    wrapper = directory / "cibadmin"
    wrapper.write_text(f'#!/bin/sh\nCIB_file={shlex.quote(str(cib))} exec /usr/sbin/cibadmin "$@"\n')
    wrapper.chmod(0o755)
    (directory / "crm_simulate").symlink_to(SIMULATE)
    config.write_text(f"[cluster]\npacemaker_bin = {json.dumps(str(directory))}\n")
    config.chmod(0o644)
    plan = [str(actuator), "--config", str(config), "--state-directory", str(directory / "state")]
    plan += ["--once", "preview-health", "--value=-60000", "--node", "a"]
    migrations = json.loads(subprocess.check_output(plan)).get("migrations", [])
    if len(migrations) != count:
        raise SystemExit(f"The plan has {len(migrations)} migrations instead of {count}.")
    return plan, [SIMULATE, "--run", "--output-as=xml", "--xml-file", str(standby)]


def milliseconds(command: list[str]) -> float:
    start = time.perf_counter()
    subprocess.run(command, stdout=subprocess.DEVNULL, check=True)
    return (time.perf_counter() - start) * 1000


def peak_megabytes(command: list[str]) -> float:
    """The peak resident size of the process alone; getrusage would include its children."""
    peak = 0
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as process:
        while process.poll() is None:
            if found := re.search(r"VmHWM:\s+(\d+)", Path(f"/proc/{process.pid}/status").read_text()):
                peak = int(found[1])
            time.sleep(0.0005)
    return peak * 1024 / 1e6


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, help="the directory with forewarn-actuator")
    parser.add_argument("--runs", type=int, default=5)
    arguments = parser.parse_args()
    actuator = arguments.build.resolve() / "forewarn-actuator"
    if not actuator.is_file():
        parser.error(f"{actuator} does not exist; build it first")
    if arguments.runs < 1:
        parser.error("--runs must be at least 1")
    for case in CASES:
        with tempfile.TemporaryDirectory() as directory:
            plan, bare = prepare(Path(directory), actuator, case)
            pairs = [(milliseconds(plan), milliseconds(bare)) for _ in range(arguments.runs)]
            ours, theirs = (statistics.median(times) for times in zip(*pairs, strict=True))
            print(f"== {case.nodes} nodes, {case.resources} resources on {case.hosts} of them")
            print(f"median of {arguments.runs}: plan {ours:.0f} ms, crm_simulate {theirs:.0f} ms")
            print(f"time ratio: {ours / theirs:.2f} (target: at most {case.target})")
            print(f"peak memory of the actuator: {peak_megabytes(plan):.1f} MB", flush=True)


if __name__ == "__main__":
    main()
