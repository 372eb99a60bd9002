"""The shipped playbooks, run by Debian's Ansible."""

import re

import pytest
from fwlab import cluster, pcsd, playbook, profile
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.shell import say
from fwlab.workloads import hypervisor, vm
from fwlab.workloads.resources import PATIENCE

from .stock import configuration, restore, stock_cluster

COMMAND = 'echo "it\'s $(hostname)" >>/var/log/patches; test ! -e /run/lab/patch-fails'


def patches(node: str) -> int:
    """How often the operator's command has run on the node."""
    log = nodes.directory(node) / "disk/log/patches"
    return log.read_text().count(f"it's {node}\n") if log.exists() else 0


def is_out(node: str) -> bool:
    return not nodes.processes(node, "corosync") and node not in cluster.view(profile.other(node)).online


@pytest.mark.seconds(180)
@pytest.mark.xdist_group("heavy")
@pytest.mark.slow
@pytest.mark.spoils_lab
def test_rolling(drill: Drill) -> None:
    """Both nodes are patched and rebooted under a guest. The patch fails once on each, and the next run resumes."""
    first = drill.active()
    second = profile.other(first)
    fencings = [cluster.fenced(node) for node in profile.PAIR]
    reboots: list[str] = []

    def after_boot(node: str) -> None:
        reboots.append(node)
        hypervisor.boot(node)
        drill.stays(f"{node} is out of the cluster after its reboot", 3, lambda: is_out(node))

    def roll(inventory: list[str], fails_on: str | None, patched: list[int], rebooted: list[str]) -> None:
        variables = {"forewarn_command": COMMAND, "forewarn_reboot": True, "forewarn_timeout": f"{PATIENCE}s"}
        variables |= {"forewarn_wait_seconds": PATIENCE, "forewarn_reboot_seconds": PATIENCE}
        if fails_on:
            playbook.flag(fails_on, "patch-fails").touch()
        done = playbook.play("rolling.yml", inventory, variables, after_boot=after_boot)
        say(done.stdout + done.stderr)
        drill.check(done.returncode == (2 if fails_on else 0), f"the playbook ended with {done.returncode}")
        counts = [patches(first), patches(second)]
        drill.check(counts == patched, f"the command ran {counts} times on {first} and {second}, not {patched}")
        drill.check(reboots == rebooted, f"{reboots} rebooted instead of {rebooted}")
        if fails_on:
            drill.check(is_out(fails_on), f"{fails_on} is in the cluster after its command failed")
            playbook.flag(fails_on, "patch-fails").unlink()

    with vm.running(first, is_shared=True) as machine:
        drill.inject("rolling maintenance")
        roll([first, second], fails_on=first, patched=[1, 0], rebooted=[])
        roll([second, first], fails_on=second, patched=[2, 1], rebooted=[first])
        roll([first, second], fails_on=None, patched=[2, 2], rebooted=[first, second])
        drill.mark("both nodes rebooted")
        view = cluster.view()
        drill.check(view.online - view.standby == {first, second}, f"not both nodes are in service: {view}")
        machine.check_uninterrupted(first, second, first)
        drill.gap_ms = machine.client.gap_ms(drill.t0)
        drill.note(f"one connection, one boot, {len(machine.client.acknowledged)} writes on the shared disk")
    drill.check([cluster.fenced(node) for node in profile.PAIR] == fencings, "a node was fenced")
    for node in profile.PAIR:
        nodes.enter(node, ["systemctl", "is-enabled", "corosync", "pacemaker"])
        left = {"left-cluster", "rolling-progress"} & set(nodes.enter(node, ["ls", "/etc/forewarn"]).stdout.split())
        drill.check(not left, f"{node} still has {left}")


def install(drill: Drill, tags: str, is_new: bool) -> list[str]:
    """Runs install.yml, and returns the number of changes on each node."""
    text = f'[bmc]\nusername = "{profile.FENCE_USER}"\n'
    for node in profile.PAIR:
        text += f'[nodes.{node}]\nbmc.ip = "{profile.BMCS[node]}"\n'
        if is_new:
            text += f'addresses = ["10.61.0.{profile.INDEX[node]}", "10.62.0.{profile.INDEX[node]}"]\n'
    pair = profile.RUN / "pair.toml"
    pair.write_text(text)
    variables = {
        "forewarn_pair": str(pair),
        "forewarn_bmc_passwords": dict.fromkeys(profile.PAIR, profile.FENCE_PASSWORD),
        # The lab's nodes have no firmware UUID.
        "forewarn_setup_options": ["--unproven"],
    }
    if is_new:
        variables["forewarn_hacluster_password"] = pcsd.PASSWORD
    done = playbook.play("install.yml", profile.PAIR, variables, f"--tags={tags}", "--diff", "-vvv")
    drill.check(done.returncode == 0, f"the playbook failed: {done.stdout[-4000:]}{done.stderr}")
    for password in (profile.FENCE_PASSWORD, pcsd.PASSWORD):
        drill.check(password not in done.stdout + done.stderr, f"Ansible printed the password {password}")
    return re.findall(r" changed=(\d+) ", done.stdout)


def install_twice(drill: Drill, is_new: bool) -> None:
    install(drill, "setup,doctor", is_new)
    configured = configuration()
    drill.check(configured["resources"].count('type="fence_forewarn"') == 2, "a fence device is missing")
    for node in profile.PAIR:
        own = nodes.directory(node) / f"disk/etc-forewarn/bmc-{node}.password"
        drill.check(not own.exists(), f"{node} has the password of its own BMC")
    changes = install(drill, "setup", is_new)
    drill.check(changes == ["0", "0"] and configuration() == configured, "a second run made changes")


@pytest.mark.seconds(180)
@pytest.mark.slow
@pytest.mark.spoils_lab
def test_ansible_setup(drill: Drill) -> None:
    """install.yml adds fencing to a cluster, then creates one. It logs no password, and a rerun changes nothing."""
    with stock_cluster(""):
        drill.inject("install.yml runs on a cluster without fencing")
        install_twice(drill, is_new=False)
        drill.no_move()

    original = configuration()
    drill.inject("install.yml runs on servers without a cluster")
    pcsd.replace_cluster()
    install_twice(drill, is_new=True)
    drill.check(cluster.view().online == set(profile.PAIR), "the new cluster lacks a node")
    restore(original)
