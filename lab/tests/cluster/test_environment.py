"""A power cut and a hot room, with environment_plan = "consolidate"."""

import pytest
from fwlab import agent, applog, bmc, cluster, health, profile, settings, supplies, ups
from fwlab import node as nodes
from fwlab.profile import PAIR
from fwlab.shell import boottime
from fwlab.workloads.resources import PATIENCE

from .steps import unfenced, wait_status

pytestmark = [pytest.mark.slow, pytest.mark.spoils_lab, pytest.mark.seconds(150)]
DELAY = 15
# Long enough for a wrong action to follow the delay.
QUIET = 2 * DELAY


def opt_in(drill, with_ups=True):
    """Returns the active node and the standby."""
    for node in PAIR:
        unfenced(drill, node)
    if with_ups:
        ups.connect()
    for node in PAIR:
        settings.change(node, {"policy": {"environment_plan": "consolidate", "environment_delay": f"{DELAY}s"}})
    health.wait_for_agents(PATIENCE)
    active = drill.active()
    return active, profile.other(active)


def after_delay(drill, what, at):
    drill.mark(what, at)
    drill.check(at - drill.t0 >= DELAY * 1e9, f"{what} before environment_delay had passed")


def consolidates(drill, survivor, shed):
    drill.until("a node to be powered off", lambda: not all(map(nodes.running, PAIR)), PATIENCE)
    drill.check(nodes.running(survivor), f"{survivor} was powered off, although it ran the service")
    after_delay(drill, f"{shed} went off", drill.power_confirmed(shed)[0])
    drill.until(f"{survivor} to record the power-off", lambda: agent.first(survivor, "fence", drill.t0), 30)
    drill.holds_still(3)
    wait_status(drill, survivor, "NOT PROTECTED", shed)


def stops_workload(drill, node):
    drill.mark("service stopped", drill.until("a clean stop", lambda: applog.stops(drill.t0), PATIENCE)[0].at)
    drill.until("the cluster at rest", cluster.idle, PATIENCE, 0.5)
    view = cluster.view(node)
    drill.check(node in view.standby and not view.running["vip"] and not view.failures, f"the cluster shows {view}")
    wait_status(drill, node, "batter")


def returns(drill, shed):
    """The pair is protected again, without help from the lab."""
    drill.until(f"{shed} to be powered on", lambda: nodes.running(shed), PATIENCE)
    after_delay(drill, f"{shed} came on", boottime())
    cluster.wait_settled(PATIENCE)
    health.wait_for_agents(PATIENCE)
    drill.until("PROTECTED", lambda: agent.status_text(shed).startswith("PROTECTED"), PATIENCE, 1)


def test_ups(drill):
    """Consolidation on battery, a clean stop at low battery, and the return once mains and charge are back."""
    survivor, shed = opt_in(drill)
    drill.inject("both UPSes are on battery")
    ups.set_state(PAIR, "battery")
    consolidates(drill, survivor, shed)

    drill.inject("the batteries are low")
    ups.set_state(PAIR, "low")
    stops_workload(drill, survivor)

    drill.inject("mains is back, with a charge of 40 %")
    ups.set_state(PAIR, "mains", charge=40)
    drill.stays(f"{shed} is off", QUIET, lambda: not nodes.running(shed))
    drill.no_move()

    drill.inject("the charge reaches 50 %")
    ups.set_state(PAIR, "mains", charge=50)
    after_delay(drill, "the service answered", drill.served_by(survivor, PATIENCE))
    returns(drill, shed)
    drill.check(len(applog.starts(drill.began)) == 1, "the service was started more than once")


def test_ups_reboot(drill):
    """The battery runs out. The survivor boots alone, without quorum, and still brings back its peer and service."""
    survivor, shed = opt_in(drill)
    drill.inject("both UPSes are on battery")
    ups.set_state(PAIR, "battery")
    consolidates(drill, survivor, shed)
    drill.inject("the batteries are low")
    ups.set_state(PAIR, "low")
    stops_workload(drill, survivor)

    drill.inject(f"both nodes lose power; it returns with empty batteries, and only {survivor} boots")
    for plugged in (False, True):
        for node in PAIR:
            supplies.set_plugs(node, plugged)
    ups.set_state(PAIR, "mains", charge=10)
    bmc.set_power(survivor, "on")
    drill.until(f"{survivor} online", lambda: survivor in cluster.view().online, PATIENCE, 0.5)
    drill.stays(f"{shed} is off", QUIET, lambda: not nodes.running(shed))
    drill.check(not cluster.view().quorate, f"{survivor} has quorum alone")
    wait_status(drill, survivor, shed)

    drill.inject("the batteries are charged")
    ups.set_state(PAIR, "mains")
    returns(drill, shed)
    drill.check(drill.client.last(), "the service does not answer")
    drill.check(len(applog.starts(drill.began)) == 1, "the service was started more than once")


def test_ups_stale(drill):
    """The drivers die after reporting a power cut, and again after reporting its end. Neither report is acted on."""
    survivor, shed = opt_in(drill)
    drill.inject("both UPSes are on battery, and then their drivers die")
    ups.set_state(PAIR, "battery")
    for node in PAIR:
        drill.health(node, "yellow")
    ups.kill_drivers(PAIR)
    drill.holds_still(QUIET)
    view = cluster.view()
    drill.check(view.online == set(PAIR) and not view.standby, f"stale data led to {view}")
    wait_status(drill, survivor, "UPS")

    drill.inject("the drivers run again")
    ups.set_state(PAIR, "battery")
    drill.power_confirmed(shed, PATIENCE)

    drill.inject("mains is back, and then the drivers die")
    ups.set_state(PAIR, "mains")
    drill.holds_still(4)
    ups.kill_drivers(PAIR)
    drill.stays(f"{shed} is off", QUIET, lambda: not nodes.running(shed))
    drill.check(not applog.stops(drill.began), "the service was stopped")


def test_ups_manual_off(drill):
    """A short runtime stops the workload too. A node that a person powered off stays off after the power cut."""
    survivor, stopped = opt_in(drill)
    drill.inject(f"the operator shuts {stopped} down, and both UPSes go on battery")
    cluster.shut_down(stopped)
    ups.set_state(PAIR, "battery")
    drill.holds_still(DELAY + 5)

    drill.inject("60 s of runtime are left, without the low-battery flag")
    ups.set_state(PAIR, "battery", charge=60, runtime=60)
    stops_workload(drill, survivor)

    drill.inject("mains and charge are back")
    ups.set_state(PAIR, "mains")
    after_delay(drill, "the service answered", drill.served_by(survivor, PATIENCE))
    drill.stays(f"{stopped} is off", QUIET, lambda: not nodes.running(stopped))


def test_hot_room(drill):
    """The pair consolidates, and the shed node returns once the room has cooled."""
    survivor, shed = opt_in(drill, with_ups=False)
    drill.inject("Inlet Temp of both nodes: 44 celsius")
    for node in PAIR:
        bmc.set_sensor(node, "Inlet Temp", 44)
    consolidates(drill, survivor, shed)
    drill.stays(f"{shed} is off", QUIET, lambda: not nodes.running(shed))

    drill.inject("the room has cooled")
    for node in PAIR:
        bmc.nominal(node)
    returns(drill, shed)
    drill.no_move(drill.began)
    drill.close_gap(drill.began)
