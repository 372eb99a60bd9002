"""One resource is banned from the peer, as a backup job or a VM with a passed-through device would be."""

import pytest
from fwlab import agent, bmc, cluster, health, profile
from fwlab.drill import Drill
from fwlab.workloads import resources
from fwlab.workloads.resources import PATIENCE

from .steps import drain, overheat, wait_alarm, wait_plan

NAME, CONSTRAINT = "backup", "tape-drive-is-local"
CONFIGURATION = """<configuration>
 <resources><primitive id="{name}" class="ocf" provider="pacemaker" type="Dummy"/></resources>
 <constraints><rsc_location id="{constraint}" rsc="{name}" node="{banned}" score="-INFINITY"/></constraints>
</configuration>"""


@pytest.mark.seconds(35)
@pytest.mark.slow
def test_pinned(drill: Drill) -> None:
    """The service moves and the pinned resource keeps running, until an operator accepts that it stops."""
    source = drill.active()
    target = profile.other(source)

    def is_running() -> bool:
        return resources.instances(NAME) == {source: "Started"}

    with resources.configured(CONFIGURATION.format(name=NAME, constraint=CONSTRAINT, banned=target)):
        drill.until(f"{NAME} to start", is_running, PATIENCE)
        overheat(drill, source)
        drill.mark("service answering", drill.served_by(target, PATIENCE))
        drill.close_gap()
        wait_alarm(drill, source, NAME, CONSTRAINT)

        # Without the pinned resource this error leads to a standby and a power-off.
        drill.inject(f"uncorrectable memory error in the SEL of {source}")
        bmc.add_sel(source, bmc.UNCORRECTABLE_MEMORY)
        drill.until("the error to be found", lambda: health.is_latched(source), PATIENCE, 0.5)
        drill.stays(f"{NAME} running on {source}", 8, is_running, 0.5)
        drill.check(source not in cluster.view().standby, f"{source} was put in standby")
        health.bring_about(True, PATIENCE)

        wait_plan(drill, source, 1, CONSTRAINT)
        drill.refuses(agent.command(source, "drain", source), CONSTRAINT)
        stops = cluster.log_events(source, rf"stop operation for {NAME}", drill.began)
        drill.check(not stops, f"{NAME} was stopped")

        wait_plan(drill, source, 0, NAME, "stops", options=("--allow-stop",))
        drain(drill, source, "--allow-stop")
        drill.check(not resources.instances(NAME), f"{NAME} still runs after the drain")
        drill.check(bmc.power(source) == "on", f"{source} was powered off")
