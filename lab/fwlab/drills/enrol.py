"""`forewarn bmc enrol` on a running cluster."""

from .. import agent, bmc, profile
from .. import node as nodes

ANOTHER = "000102030405060708090a0b0c0d0e0f/4753/3842/35"


def enrol(drill):
    """Another BMC is enrolled: refused without the word, recorded with it, and the other node has it."""
    asked = drill.active()
    node = profile.other(asked)
    device = f"fence-{node[-1]}"
    drill.inject(f"another BMC is enrolled for {node}")

    def pin(*words):
        return nodes.enter(node, ["crm_resource", "--resource", device, *words]).stdout.strip()

    def fences():
        return agent.command(asked, "test-fence", node).returncode == 0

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
        drill.mark("enrolled")
        drill.until(f"test-fence on {asked} to succeed", fences, 10)
    finally:
        pin("--set-parameter", "bmc_identity", "--parameter-value", bmc.identity(node))
    drill.no_move()
    drill.close_gap()
