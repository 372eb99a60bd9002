"""A standby whose BMC hangs is a target only for an urgent fault, or on the operator's word."""

import pytest
from fwlab import agent, bmc, cluster, product, profile
from fwlab import node as nodes
from fwlab.shell import say
from fwlab.workloads.resources import PATIENCE, wait_idle

from .steps import drain, memory_error, moved_once, not_powered_off, overheat, unfenced, wait_status

pytestmark = [pytest.mark.slow, pytest.mark.never_retried]
OVERRIDE = "--skip-check peer-better"


def hang_standby(drill):
    source = drill.active()
    standby = profile.other(source)
    unfenced(drill, standby)
    drill.inject(f"the BMC of {standby} hangs")
    bmc.hang(standby)
    drill.until(f"{standby} to be unknown", lambda: agent.status(source).peer_health == "unknown", 40, 0.5)
    device = f"fence-{standby[-1]}"
    drill.until(f"Pacemaker to stop {device}", lambda: not cluster.view().running[device], PATIENCE, 1)
    wait_idle()
    return source, standby


@pytest.mark.seconds(100)
def test_hung_bmc(drill):
    """Heat moves nothing. A memory error moves the service, but the only fully known node is not powered off."""
    source, standby = hang_standby(drill)
    overheat(drill, source)
    drill.health(source, "red")
    drill.holds_still(10)
    wait_status(drill, source, "CPU Temp", standby)
    bmc.nominal(source)
    drill.health(source, "green", 40)
    drill.no_move()

    memory_error(drill, source)
    drill.move_times(source, standby, drill.served_by(standby, 60))
    not_powered_off(drill, source)
    moved_once(drill, source, [standby])
    drill.close_gap()
    # Otherwise the power-off follows as soon as the BMC answers.
    agent.command(source, "clear", source, check=True)


@pytest.mark.seconds(80)
def test_hung_bmc_drain(drill):
    """A drain to that standby is refused, and works with the flag that the refusal names."""
    source, standby = hang_standby(drill)
    refused = agent.command(source, "drain", source)
    text = refused.stdout + refused.stderr
    say(text)
    drill.check(refused.returncode != 0 and OVERRIDE in text, f"exit code {refused.returncode}: {text}")
    drill.no_move()
    drain(drill, source, *OVERRIDE.split())
    drill.served_by(standby)
    moved_once(drill, source, [standby])
    drill.close_gap()


def test_bmc_reset(drill):
    """ipmi_sim has no Cold Reset. Its refusal and a hung BMC are each reported, and the server keeps serving."""
    node = drill.active()
    product.write_secret(node, "admin.password", "labpass", 0)
    options = ("--username", "admin", "--password-file", "/etc/forewarn/admin.password")

    def reset():
        done = nodes.enter(node, ["forewarn", "bmc", "reset", "--timeout", "5", *options], check=False, timeout=60)
        say(done.stdout + done.stderr)
        return done

    drill.inject(f"forewarn bmc reset on {node}")
    drill.refuses(reset(), "does not have that command")
    bmc.hang(node)
    drill.refuses(reset(), "does not answer over LAN")
    drill.holds_still(2)
