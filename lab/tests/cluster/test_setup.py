"""`forewarn setup` and `forewarn doctor` on a cluster that was configured without Forewarn."""

import json

import pytest
from fwlab import bmc, cluster, health, profile
from fwlab import node as nodes
from fwlab.drill import Drill

from .stock import A, B, configuration, forewarn, ipmilan, stock_cluster, succeed

UNFENCED = "No fence device is left"


def verify_and_undo(drill: Drill, stock: dict[str, str], words: list[str]) -> None:
    configured = configuration()
    drill.check("node-health" not in configured["crm_config"], "setup set a node health option")
    drill.check('value="1000"' not in configured["rsc_defaults"], "setup raised the stickiness")
    for node in profile.PAIR:
        drill.check(bmc.identity(node) in configured["resources"], f"the BMC of {node} is not enrolled")
        drill.check("Nothing to change" in succeed(drill, node, *words), f"a second run on {node} has a plan")
    drill.check(configuration() == configured, "a second run changed the configuration")
    health.wait_for_agents(90)
    # On a busy machine a heartbeat can miss the lab's 6 s, and doctor rightly reports that.
    results = json.loads(drill.until("doctor", lambda: succeed(drill, A, "doctor", "-o", "json"), 60, 1))["results"]
    passed = {(result["check"], result["subject"]) for result in results if result["status"] == "ok"}
    wanted = {(check, node) for check in ("crash", "evacuation", "fencing") for node in profile.PAIR}
    drill.check(passed >= wanted | {("fencing-delays", "")}, f"doctor reports {results}")
    undone = succeed(drill, A, "setup", "--undo", "--apply")
    drill.check(UNFENCED not in undone, f"undo says: {undone}")
    drill.check(configuration() == stock, f"undo left {configuration()} instead of {stock}")
    cluster.wait_settled()
    drill.no_move()
    drill.check(drill.close_gap().milliseconds < 1000, "the client was not served throughout")


@pytest.mark.seconds(30)
@pytest.mark.spoils_lab
@pytest.mark.core
def test_setup(drill: Drill) -> None:
    """From fence_ipmilan: no client gap, a second run changes nothing, and undo restores the configuration."""
    with stock_cluster(ipmilan(A) + ipmilan(B)) as stock:
        drill.inject("forewarn setup runs on a stock cluster with fence_ipmilan")
        advice = forewarn(A, "doctor").stdout
        drill.check("stonith-action" in advice and "node-health" not in advice, f"doctor reports {advice}")
        succeed(drill, A, "setup", "--convert")
        drill.check(configuration() == stock, "a plan changed the configuration without --apply")
        words = ["setup", "--convert", "--apply"]
        for node in profile.PAIR:
            succeed(drill, node, *words)
        drill.mark("configured")
        drill.check("fence_ipmilan" not in configuration()["resources"], "a device was not converted")
        verify_and_undo(drill, stock, words)


@pytest.mark.seconds(25)
@pytest.mark.spoils_lab
def test_setup_bad_input(drill: Drill) -> None:
    """Without fence devices: each mistake is refused, and the corrected run finishes."""

    def words(address: str = profile.BMCS[B]) -> list[str]:
        return ["setup", "--apply", "--bmc-user", profile.FENCE_USER, "--bmc", f"{B}={address}"]

    password = f"{profile.FENCE_PASSWORD}\n"
    for node in profile.PAIR:
        nodes.enter(node, ["rm", "-f", f"/etc/forewarn/bmc-{profile.other(node)}.password"])
    bmc.set_power("bmc-z", "on")
    with stock_cluster("") as stock:
        drill.inject("forewarn setup gets wrong input")
        drill.refuses(nodes.enter(A, ["setpriv", "--reuid=65534", "forewarn", "setup"], check=False), "needs root")
        drill.refuses(forewarn(A, *words(), "--node", "node-c=10.61.0.3"), "already in the cluster lab")
        drill.refuses(forewarn(A, *words()), "password of node-b is missing")
        drill.refuses(forewarn(A, *words(), typed="wrong\n"), "cannot be used from this node")
        drill.refuses(forewarn(A, *words(profile.BMCS[A]), typed=password), "swapped")
        drill.check(configuration() == stock, "a refused run changed the configuration")
        # Only node-b can detect that the BMC of a third server is not its own.
        succeed(drill, A, *words(profile.BMCS["bmc-z"]), typed=password)
        answers = f"{profile.BMCS[A]}\n{profile.FENCE_USER}\n{password}y\n"
        drill.refuses(forewarn(B, "setup", typed=answers), "may control another server")
        drill.check("stonith" not in configuration()["resources"], "a device for the wrong BMC was created")
        succeed(drill, A, *words())
        succeed(drill, B, "setup", typed=answers)
        for node in profile.PAIR:
            shown = forewarn(node, "status").stdout
            drill.check("no fence device" not in shown and "fencing lost" not in shown, f"after setup: {shown}")
        # As on a node that has been reinstalled.
        nodes.enter(A, ["rm", f"/etc/forewarn/bmc-{B}.password"])
        drill.refuses(forewarn(A, "setup", "--apply"), "password of node-b is missing")
        succeed(drill, A, "setup", "--apply", typed=password)
        verify_and_undo(drill, stock, words())
        # As in a new cluster, fencing is enabled before there is a device.
        nodes.enter(A, ["crm_attribute", "--name", "stonith-enabled", "--update", "true"])
        succeed(drill, A, *words())
        succeed(drill, B, "setup", "--apply", "--bmc-user", profile.FENCE_USER, "--bmc", f"{A}={profile.BMCS[A]}")
        drill.check(UNFENCED in succeed(drill, A, "setup", "--undo"), "undo does not warn that nothing will start")
