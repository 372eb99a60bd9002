#!/usr/bin/python3
"""redfish_fencing.py BUILD [CASE...]: Pacemaker fences through a slow Redfish BMC, as `forewarn setup` configures it.

A case is SECONDS-running or SECONDS-off, with -503 appended for one busy answer: for example 1.5-off-503. SECONDS is
the time of each request. With `running` the active node's kernel dies; with `off` it loses power, and its BMC rejects
ForceOff. The first fencing attempt must succeed, not before the chassis is off, and the service must fail over.
"""

import dataclasses
import pathlib
import re
import sys
from xml.etree import ElementTree

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from fwlab import bmc, cib, cluster, health, lab, profile, redfish, topology  # noqa: E402
from fwlab import node as nodes  # noqa: E402
from fwlab.drill import Drill  # noqa: E402
from fwlab.shell import LabError, say  # noqa: E402
from tests.cluster import stock  # noqa: E402

CASES: str = "0.3-running 0.3-off 1.5-running 1.5-off 4-running 4-off 4-running-503 4-off-503"
# The chassis stays on for so long after an accepted command, so that a premature "off" shows.
CUT_SECONDS: int = 2
# The default of power_cache_time.
CACHE_SECONDS: int = 30


@dataclasses.dataclass(frozen=True)
class Case:
    name: str
    latency: float
    is_off: bool
    is_busy: bool

    @staticmethod
    def parse(name: str) -> "Case":
        if not (parts := re.fullmatch(r"(\d+(?:\.\d+)?)-(running|off)(-503)?", name)):
            sys.exit(__doc__)
        return Case(name, float(parts[1]), parts[2] == "off", parts[3] is not None)

    def prepare(self) -> None:
        """The 503 comes at the end of the wait for a cached state, where it costs most, or right after the command."""
        busy_after = (CACHE_SECONDS if self.is_off else 0) if self.is_busy else None
        for node in profile.PAIR:
            redfish.misbehave(node, self.latency, busy_after)


def run_setup(drill: Drill) -> None:
    """Replaces the lab's fence devices and cluster options by those of `forewarn setup`."""
    service = ElementTree.fromstring(stock.configuration()["resources"]).findall("group")[0]
    options = cib.pairs("option", {"dc-deadtime": "2s", "stonith-enabled": "false"})
    for section, content in (
        ("crm_config", f'<cluster_property_set id="cib-bootstrap-options">{options}</cluster_property_set>'),
        ("constraints", ""),
        ("resources", ElementTree.tostring(service, "unicode")),
    ):
        stock.replace(section, f"<{section}>{content}</{section}>")
    cluster.wait_settled()
    for node in profile.PAIR:
        peer = profile.other(node)
        words = ["--redfish", "--bmc-user", profile.FENCE_USER, "--bmc", f"{peer}={profile.BMCS[peer]}"]
        stock.succeed(drill, node, "setup", "--apply", *words, typed=f"{profile.FENCE_PASSWORD}\n")
    written = ElementTree.fromstring(nodes.enter(stock.A, ["cibadmin", "--query", "--scope", "configuration"]).stdout)
    for pair in written.iter("nvpair"):
        if re.search("timeout|delay|stonith", pair.get("name", "")):
            say(f"  {pair.get('id')}: {pair.get('name')}={pair.get('value')}")


def fence(drill: Drill, case: Case) -> float:
    """Returns the outage in seconds."""
    victim = drill.active()
    survivor = profile.other(victim)
    (bmc.directory(victim) / "power-off-seconds").write_text(f"{CUT_SECONDS}\n")
    drill.inject(f"{victim} {'loses power' if case.is_off else 'crashes'}")
    nodes.power(victim, "off" if case.is_off else "crash")
    pattern = rf"Operation '(off|reboot)'.* targeting {victim} "
    results = drill.until("a fencing result", lambda: cluster.log_events(survivor, pattern, drill.t0), 300, 1)
    reported, result = results[0]
    drill.check(re.search(r"returned 0\b|: OK", result), f"the first fencing attempt failed: {result}")
    errors = redfish.errors(victim)
    drill.check(errors.count(503) == int(case.is_busy), f"the BMC's errors were {errors}")
    if case.is_off:
        drill.check(409 in errors and bmc.power(victim) == "off", f"ForceOff was not rejected: {errors}")
        drill.check(reported - drill.t0 >= CACHE_SECONDS * 10**9, "a possibly cached state was not waited out")
    else:
        drill.check(drill.power_confirmed(victim)[0] <= reported, "fencing was reported while the chassis was on")
    drill.mark("fencing reported", reported)
    answered: int = drill.served_by(survivor, 60)
    drill.check(answered >= reported, f"{survivor} served before fencing was reported")
    drill.mark(f"service answers from {survivor}", answered)
    (bmc.directory(victim) / "power-off-seconds").unlink()
    return float(answered - drill.t0) / 1e9


def main(build: pathlib.Path, cases: list[Case]) -> None:
    drill = Drill("redfish-fencing", True)
    outages: list[tuple[str, float]] = []
    lab.up(build)
    try:
        if topology.current().transport != "redfish":
            for node in profile.PAIR:
                redfish.start(node)
        drill.client.start()
        for case in cases:
            say(case.name)
            # First, so that setup and the start of a fence device meet the slow BMC too.
            case.prepare()
            if not outages:
                run_setup(drill)
            # Not health.bring_about, which would clean up a failed start or monitor of a fence device.
            for node in profile.PAIR:
                health.revive(node)
            cluster.wait_settled(120)
            outages.append((case.name, fence(drill, case)))
        drill.one_writer()
    finally:
        drill.client.stop()
        lab.down()
    for name, seconds in outages:
        say(f"{name:16}{seconds:6.1f} s outage")


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    try:
        main(pathlib.Path(sys.argv[1]).absolute(), [Case.parse(name) for name in sys.argv[2:] or CASES.split()])
    except LabError as error:
        sys.exit(f"redfish_fencing: {error}")
