"""Second faults with the shipped forewarn.toml, Corosync's default timeouts and a cluster configured by setup."""

import json
from collections.abc import Callable

import pytest
from fwlab import agent, bmc, cluster, health, monitor, network, profile, tunnel
from fwlab import node as nodes
from fwlab.drill import Drill

from .steps import crash_and_fence, expect, memory_error, overheat, wait_protected, wait_status
from .stock import plain_setup

HOOK = '[[channel]]\ntype = "hook"\ncommand = "/usr/bin/true"\n'
IN_DWELL = "is repaired, and has to stay healthy"


def move_and_repair(drill: Drill) -> tuple[str, str]:
    """An overheating. Returns the node that is then in its recovery dwell, and the one with the service."""
    first = drill.active()
    second = profile.other(first)
    overheat(drill, first)
    drill.served_by(second, 60)
    bmc.nominal(first)
    wait_status(drill, second, f"{first} {IN_DWELL}", "Crash recovery: ready. Evacuation: paused until")
    return first, second


def memory(drill: Drill) -> None:
    """The service leaves bad memory for a peer in its dwell, within the move interval."""
    first, second = move_and_repair(drill)
    memory_error(drill, second)
    drill.move_times(second, first, drill.served_by(first, 40))
    off = drill.power_confirmed(second, 90)[0]
    ordered = cluster.log_events(first, f"wants to fence .* '?{second}", drill.t0)[0][0]
    drill.check(off - ordered < 8 * 10**9, "the planned power-off waited for a fencing delay")


def link(drill: Drill) -> None:
    """So it does a dead link. The operator can then drain to the repaired node, and end its dwell."""
    cluster.prefer_ring(1)
    drill.until("both links to count as working", cluster.links_work, 90, 1)
    first, second = move_and_repair(drill)
    drill.inject(f"eth0 of {second} loses its carrier")
    network.set_service_links((second,), "down")
    drill.move_times(second, first, drill.served_by(first, 25))
    network.set_service_links((second,), "up")
    wait_status(drill, first, f"{second} {IN_DWELL}")
    expect(drill, first, f"drain {first}", 0, f"{first} is drained")
    expect(drill, first, f"undrain {first}", 0)
    expect(drill, second, f"clear {second}", 0, f"{second} can take services again")
    drill.until(f"{second} to be in service", lambda: agent.status(second).rung in ("observe", "avoid"), 20)
    drill.check(drill.active() == second, "the service moved back after the drain")
    # The carrier changes count as flapping.
    health.forget()


def ban(drill: Drill) -> None:
    """Every view says that nothing can fail over. The loss, the outage and their ends are sent."""
    active = drill.active()
    standby = profile.other(active)
    rule = f'<rsc_location id="location-svc" rsc="svc" node="{standby}" score="-INFINITY"/>'

    def sent(words: str) -> None:
        drill.until(f"the message '{words}'", lambda: words in monitor.log(standby).read_text(), 150, 1)
        drill.mark(f"sent: {words}")

    with monitor.running(standby, HOOK):
        drill.inject(f"svc is banned from {standby}")
        nodes.enter(active, ["cibadmin", "--create", "--scope", "constraints", "--xml-text", rule])
        for node in profile.PAIR:
            headline = "NOT PROTECTED: app, vip cannot fail over"
            wait_status(drill, node, headline, "Crash recovery: not ready", timeout=50)
        expect(drill, standby, "check", 2, "location-svc", "crash_recovery=0")
        expect(drill, standby, "doctor", 1, "NOT READY", "Crash recovery: not ready", "location-svc")
        drill.check('state="not-protected"} 1' in tunnel.get(standby, "/metrics"), "the metric says protected")
        page = json.loads(tunnel.get(standby, "/v1/overview"))
        drill.check("not-protected" in json.dumps(page), f"the page says {page}")
        sent("not protected:")
        crash_and_fence(drill, active, standby)
        text = wait_status(drill, standby, "is not running: the constraint location-svc bans it")
        drill.check(text.startswith("NOT PROTECTED: vip is not running"), "status does not lead with the outage")
        sent("2 services are down")
        nodes.enter(standby, ["cibadmin", "--delete", "--xml-text", rule])
        drill.served_by(standby)
        sent(f"RESOLVED {standby}: 2 services are down")


@pytest.mark.slow
@pytest.mark.seconds(240)
@pytest.mark.spoils_lab
@pytest.mark.topology(settings="shipped")
@pytest.mark.parametrize("story", [memory, link, ban])
def test_defaults(drill: Drill, story: Callable[[Drill], None]) -> None:
    """An overheating and then a memory error or a dead link; a standby that is banned from the service."""
    with plain_setup(drill):
        wait_protected(drill)
        story(drill)
