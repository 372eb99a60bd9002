"""Switched outlets as the second fencing level: fence_apc_snmp under Pacemaker, two strips, two supplies a node."""

import pytest
from fwlab import agent, applog, bmc, cluster, health, profile, strips, supplies
from fwlab import node as nodes
from fwlab.shell import Violation, say
from fwlab.workloads.resources import PATIENCE

from .steps import drain, wait_status
from .stock import A, B, configuration, forewarn, succeed

pytestmark = [pytest.mark.slow, pytest.mark.spoils_lab, pytest.mark.never_retried]
UNCOVERED = "Power loss is not covered"
# Over v2c the fence agent reports a nonexistent outlet as off.
SETUP = ("setup", "--apply", "--outlet-option", "snmp_version=2c")


def protected(drill, covered):
    def check():
        for node in profile.PAIR:
            done = agent.command(node, "status")
            is_right = done.stdout.startswith("PROTECTED") and (UNCOVERED not in done.stdout) == covered
            drill.check(is_right and done.returncode == 0, f"exit code {done.returncode} on {node}: {done.stdout}")
        return done.stdout

    say(drill.until(f"PROTECTED {'without' if covered else 'with'} the note on power loss", check, 60, 1))


def add_outlets(drill, plugs=None):
    succeed(drill, A, *SETUP, *strips.setup_arguments(plugs))
    cluster.wait_settled()
    drill.check(not strips.commands(A) + strips.commands(B), "setup switched an outlet")
    drill.no_move()


def wrong_outlets_are_refused(drill):
    before = configuration()
    for plug, reason in ((9, "reads OFF"), (profile.INDEX[A], "both have outlet")):
        done = forewarn(A, *SETUP, *strips.setup_arguments({B: plug}))
        say(done.stdout + done.stderr)
        drill.refuses(done, reason)
    drill.check(configuration() == before, "a refused run changed the configuration")


def fencer_survives_overlap(drill):
    """A fencing test can coincide with a monitor. With pcmk_action_limit above 1, that crashes Pacemaker 2.1.5."""
    for _ in range(3):
        nodes.enter(B, ["sh", "-c", "stonith_admin --query fence-a & stonith_admin --query fence-a; wait"])
    drill.stays("the fencer lives", 1, lambda: not cluster.log_events(B, "terminated with signal", drill.began))


def prove_cabling(drill, active, standby):
    drill.refuses(forewarn(active, "test-fence", standby, "--outlets"), "is not drained")
    drill.check(not strips.commands(standby), "an outlet of an undrained node was switched")
    drain(drill, standby)
    say(succeed(drill, active, "test-fence", standby, "--outlets"))
    switched = [command[1:] for command in strips.commands(standby)]
    drill.check(switched == [(1, "off"), (1, "on"), (2, "off"), (2, "on")], f"the strips got {switched}")
    drill.check(nodes.running(standby) and not strips.commands(active), "the test did more than prove the cabling")
    drill.no_move()
    health.bring_about(drill.product)


def taken_over(drill, source):
    """The service starts on the peer, but only after both outlets are off."""
    target = profile.other(source)
    drill.mark("service answering", drill.served_by(target, 2 * PATIENCE))
    started = applog.starts(drill.t0)[0].at
    off = {strip for at, strip, state in strips.commands(source) if drill.t0 < at < started and state == "off"}
    if off != set(strips.ADDRESSES):
        raise Violation(f"the service started when only the strips {sorted(off)} had switched {source} off")
    drill.check(supplies.switched_off(source) == [1, 2], f"an outlet of {source} is on again")
    drill.check(not supplies.switched_off(target), f"an outlet of {target} is off")
    drill.close_gap()
    wait_status(drill, target, f"{source} is offline")


@pytest.mark.seconds(150)
def test_power_loss(drill):
    """Setup refuses wrong outlets, test-fence proves the right ones, and pulled plugs then fail over."""
    strips.start()
    source = drill.active()
    protected(drill, covered=False)
    wrong_outlets_are_refused(drill)
    add_outlets(drill)
    fencer_survives_overlap(drill)
    protected(drill, covered=True)
    prove_cabling(drill, source, profile.other(source))

    drill.inject(f"both plugs of {source} are pulled")
    supplies.set_plugs(source, plugged=False)
    drill.check(bmc.power(source) is None, f"the BMC of {source} answers without power")
    taken_over(drill, source)


@pytest.mark.seconds(90)
def test_swapped_outlets(drill):
    """Setup cannot see that each node names the other's outlets. test-fence does, and both nodes keep running."""
    strips.start()
    active = drill.active()
    standby = profile.other(active)
    add_outlets(drill, {A: profile.INDEX[B], B: profile.INDEX[A]})
    drain(drill, standby)
    done = forewarn(active, "test-fence", standby, "--outlets")
    say(done.stdout + done.stderr)
    drill.refuses(done, "Miscabled")
    drill.check(strips.commands(active), "no outlet was switched")
    drill.check(nodes.running(active) and not supplies.switched_off(active), f"an outlet of {active} was left off")
    drill.no_move()
