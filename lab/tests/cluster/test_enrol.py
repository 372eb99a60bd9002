"""`forewarn bmc enrol` on a running cluster."""

import uuid

import pytest
from fwlab import agent, bmc, profile
from fwlab import node as nodes

from .stock import WITH_UUID

ANOTHER = "000102030405060708090a0b0c0d0e0f/4753/3842/35"


@pytest.mark.seconds(5)
def test_enrol(drill):
    """Another BMC is enrolled: refused without the word, recorded with it, and the other node has it."""
    asked = drill.active()
    node = profile.other(asked)
    device = f"fence-{node[-1]}"
    drill.inject(f"another BMC is enrolled for {node}")

    def pin(*words):
        return nodes.enter(node, ["crm_resource", "--resource", device, *words]).stdout.strip()

    def fences():
        return agent.command(asked, "test-fence", node).returncode == 0

    def on_itself(guid):
        words = ["forewarn", "bmc", "enrol", node, "--replace"]
        return nodes.enter(node, ["unshare", "-m", "sh", "-c", WITH_UUID, uuid.UUID(guid), *words], check=False)

    pin("--set-parameter", "bmc_identity", "--parameter-value", ANOTHER)
    try:
        drill.until(f"test-fence on {asked} to refuse", lambda: not fences(), 10)
        # Asked on the other node, which cannot compare the BMC with the machine.
        for words, code in ((("--unproven",), 1), (("--replace",), 1), (("--replace", "--dry-run"), 0)):
            done = agent.command(asked, "bmc", "enrol", node, *words)
            drill.check(done.returncode == code, f"enrol {words} ended with {done.returncode}")
            drill.check(pin("--get-parameter", "bmc_identity") == ANOTHER, f"enrol {words} changed the pin")
        done = agent.command(asked, "bmc", "enrol", node, "--replace", "--unproven")
        drill.check(done.returncode == 0, f"enrol --replace ended with {done.returncode}: {done.stderr}")
        drill.check(pin("--get-parameter", "bmc_identity") == bmc.identity(node), f"{node} does not have the new pin")
        # The usual way: on the node itself, whose UUID has to be its BMC's.
        pin("--set-parameter", "bmc_identity", "--parameter-value", ANOTHER)
        for machine, code, expected in ((asked, 1, ANOTHER), (node, 0, bmc.identity(node))):
            done = on_itself(bmc.identity(machine).partition("/")[0])
            what = f"enrol on {node} with the UUID of {machine}"
            drill.check(done.returncode == code, f"{what} ended with {done.returncode}: {done.stderr}")
            drill.check(pin("--get-parameter", "bmc_identity") == expected, f"{what} left the wrong pin")
        drill.mark("enrolled")
        drill.until(f"test-fence on {asked} to succeed", fences, 10)
    finally:
        pin("--set-parameter", "bmc_identity", "--parameter-value", bmc.identity(node))
    drill.no_move()
    drill.close_gap()
