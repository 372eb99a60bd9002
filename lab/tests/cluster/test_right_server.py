"""Only the right server is read and loses power, and only while it asks for that."""

import uuid

import pytest
from fwlab import agent, bmc, cluster, profile
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.shell import LabError, say
from fwlab.workloads.resources import PATIENCE

from . import stock
from .steps import memory_error, unfenced, wait_protected, wait_status

CONFIGURATION: str = "/etc/forewarn/forewarn.toml"


@pytest.mark.seconds(30)
@pytest.mark.slow
@pytest.mark.spoils_lab
def test_bound_bmc(drill: Drill) -> None:
    """A configuration that is copied from the peer reads nothing, and a replaced server's BMC gets no command."""
    host = drill.active()
    peer = profile.other(host)
    drill.check("CPU Temp" in stock.forewarn(host, "scan", "-o", "json").stdout, "scan does not read its own BMC")
    drill.inject(f"{host} gets the configuration of {peer}")
    nodes.enter(host, ["tee", "/run/lab/copied.toml"], text_input=nodes.enter(peer, ["cat", CONFIGURATION]).stdout)
    done = stock.forewarn(host, "scan", "--config", "/run/lab/copied.toml", "-o", "json")
    drill.check("does not have this server's UUID" in done.stdout, f"scan does not name the cause: {done.stdout[:900]}")
    drill.check("CPU Temp" not in done.stdout, "scan reports the peer's sensors")

    argv = ["unshare", "-m", "sh", "-c", stock.WITH_UUID, uuid.UUID(int=0x1234 << 64), "forewarn", "check-host"]
    drill.inject(f"{peer} has another UUID than the BMC that release 0.5.0 has enrolled")
    nodes.enter(peer, argv, timeout=PATIENCE)
    drill.check(wait_status(drill, host, "does not have the UUID").startswith("NOT PROTECTED"), "it says PROTECTED")
    stock.succeed(drill, peer, "check-host")
    wait_protected(drill)
    drill.inject(f"another server has the name {peer}, and the old one's BMC still answers")
    say(nodes.enter(peer, argv, timeout=PATIENCE).stdout)
    drill.until("NOT PROTECTED", lambda: agent.status_text(host).startswith("NOT PROTECTED"), PATIENCE, 1)
    fencing = nodes.enter(host, ["stonith_admin", "--fence", peer, "--timeout", "20"], check=False, timeout=PATIENCE)
    drill.check(fencing.returncode != 0 and bmc.power(peer) == "on", "the old server was powered off")

    drill.inject("the BMC at that address is the node's own again")
    stock.succeed(drill, peer, "check-host")
    cluster.cleanup()


@pytest.mark.seconds(60)
@pytest.mark.slow
@pytest.mark.spoils_lab
@pytest.mark.parametrize("moment", ["standby", "request"])
def test_late_clear(drill: Drill, moment: str) -> None:
    """`forewarn clear` comes just before or after the order to power off. If it succeeds, the power stays."""
    host = drill.active()
    unfenced(drill, profile.other(host))
    memory_error(drill, host)
    sign = "Standby before the power-off" if moment == "standby" else "to power this node off"
    drill.until(f"the {moment}", lambda: sign in str(agent.journal(host)), PATIENCE, 0.05)
    try:
        done = agent.command(host, "clear", timeout=PATIENCE)
    except LabError as error:
        drill.note(f"the power went first: {error}")
        return
    drill.note(f"clear ended with {done.returncode}: {done.stdout} {done.stderr}")
    if done.returncode == 0:
        drill.stays(f"{host} has power", 20, lambda: bmc.power(host) == "on", 0.5)
    else:
        drill.check("can take services again" not in done.stdout, "a failed clear promises services")
        drill.until("the power-off", lambda: bmc.power(host) == "off", PATIENCE, 0.5)
