"""Rerunning `forewarn setup` repairs fencing after a changed BMC password and after a new mainboard."""

import uuid

import pytest
from fwlab import agent, bmc, cluster, profile
from fwlab import node as nodes
from fwlab.workloads import resources
from fwlab.workloads.resources import PATIENCE

from .steps import expect, wait_protected
from .stock import WITH_UUID, forewarn

PASSWORD_FILE = "/etc/forewarn/fence.password"
OLD_BOARD = "000102030405060708090a0b0c0d0e0f/4753/3842/0"


def device_fails(drill, node, peer):
    name = f"fail-count-fence-{node[-1]}#start_0"
    drill.until("the fence device to fail", lambda: cluster.attribute(peer, name, peer), PATIENCE, 1)
    resources.wait_idle()


def set_parameter(node, *words):
    resources.command("crm_resource", "--resource", f"fence-{node[-1]}", *words)


@pytest.mark.seconds(60)
@pytest.mark.spoils_lab
@pytest.mark.slow
def test_setup_password(drill):
    """The password is in the CIB, as after a conversion."""
    peer = drill.active()
    node = profile.other(peer)
    drill.inject(f"the fence device of {node} has an old password")
    set_parameter(node, "--delete-parameter", "password_file")
    set_parameter(node, "--set-parameter", "password", "--parameter-value", "old-secret")
    device_fails(drill, node, peer)
    file = f"/etc/forewarn/bmc-{node}.password"
    expect(drill, peer, "setup --apply", 1, "rejects the password", file)
    typed = forewarn(peer, "setup", typed=f"{profile.FENCE_PASSWORD}\nn\n").stdout
    drill.check(f"BMC password of {node}" in typed and "store the new BMC password" in typed, typed)
    nodes.enter(peer, ["install", "-m", "600", PASSWORD_FILE, file])
    expect(drill, peer, "setup", 0, "store the new BMC password", "not applied")
    drill.check("old-secret" in resources.command("cibadmin", "--query"), "a plan changed the password")
    told = expect(drill, peer, "setup --apply", 0, "was restarted")
    drill.check(profile.FENCE_PASSWORD not in told, "setup printed the password")
    wait_protected(drill)
    drill.no_move()


@pytest.mark.seconds(60)
@pytest.mark.spoils_lab
@pytest.mark.slow
def test_setup_mainboard(drill):
    """It takes leave, rejoin and setup."""
    peer = drill.active()
    node = profile.other(peer)
    expect(drill, node, "leave", 0)
    nodes.power(node, "off")
    drill.inject(f"{node} has a new mainboard")
    set_parameter(node, "--set-parameter", "bmc_identity", "--parameter-value", OLD_BOARD)
    device_fails(drill, node, peer)
    nodes.power(node, "on")
    drill.until(f"{node} to boot", lambda: agent.status(node), PATIENCE, 1)
    expect(drill, node, "rejoin", 0)
    expect(drill, peer, "setup --apply", 1, f"run forewarn setup on {node}")
    for machine, code in ((peer, 1), (node, 0)):
        guid = uuid.UUID(bmc.identity(machine).partition("/")[0])
        words = ["unshare", "-m", "sh", "-c", WITH_UUID, guid, "forewarn", "setup", "--apply"]
        done = nodes.enter(node, words, timeout=PATIENCE, check=False)
        drill.check(done.returncode == code, f"with the UUID of {machine}: {done.stdout}{done.stderr}")
    drill.check(agent.command(peer, "test-fence", node).returncode == 0, f"{node} cannot be fenced")
    wait_protected(drill)
    drill.no_move()
