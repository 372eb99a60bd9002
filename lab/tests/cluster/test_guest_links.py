"""A link dies that a guest or its migration uses."""

import re

import pytest
from fwlab import agent, cluster, health, network, profile
from fwlab import node as nodes
from fwlab.drill import Drill
from fwlab.workloads import hypervisor, resources, vm

from .steps import wait_protected, wait_status
from .test_virtual_machine import migrated

pytestmark = [pytest.mark.slow, pytest.mark.spoils_lab, pytest.mark.xdist_group("heavy")]


def links_count(drill: Drill) -> None:
    drill.until("both nodes' links to count as working", cluster.links_work, 90, 0.5)
    wait_protected(drill)


def doctor(node: str, check: str) -> str:
    """The lines of one check, on one line."""
    text = nodes.enter(node, ["forewarn", "doctor"], check=False, timeout=180).stdout
    return " ".join(" ".join(re.findall(rf"^\w+ +{check}:.*(?:\n +.*)*", text, re.MULTILINE)).split())


@pytest.mark.seconds(120)
def test_vm_uplink_dies(drill: Drill) -> None:
    """A dead switch moves nothing. A dead port does, and the guest keeps its connection."""
    source = drill.active()
    target = profile.other(source)
    with vm.running(source) as machine:
        hypervisor.watch_uplinks()
        links_count(drill)
        drill.inject("both uplinks of the guests lose their carrier")
        for node in profile.PAIR:
            hypervisor.set_uplink(node, "down")
        drill.holds_still(15)
        for node in profile.PAIR:
            hypervisor.set_uplink(node, "up")
        machine.client.wait_served()
        drill.until("the links to count again", lambda: agent.status(source).health != "red", 60, 1)
        drill.holds_still(35)
        drill.inject(f"the guests' uplink on {source} loses its carrier")
        hypervisor.set_uplink(source, "down")
        migrated(drill, machine, source, target)
        wait_status(drill, source, "eth3", timeout=20)
        hypervisor.set_uplink(source, "up")
    health.forget()


@pytest.mark.seconds(150)
def test_vm_name_is_cut_off(drill: Drill) -> None:
    """The guest starts under the stock agent, as 0.5.0 left it. The nodes' names are on the link that then dies."""
    source = drill.active()
    target = profile.other(source)
    cluster.prefer_ring(1)
    with vm.running(source, {'provider="forewarn"': 'provider="heartbeat"'}) as machine:
        told = doctor(source, "guest-agent")
        drill.check(f"forewarn protect vm {vm.NAME}" in told, f"doctor says: {told}")
        for node in profile.PAIR:
            nodes.enter(node, ["forewarn", "check-host"], timeout=120, check=True)
        for options, provider in (((), "forewarn"), (("--undo",), "heartbeat"), ((), "forewarn")):
            nodes.enter(source, ["forewarn", "protect", "vm", vm.NAME, "--apply", *options], timeout=300, check=True)
            shown = resources.command("crm_resource", "--query-xml", "--resource", vm.NAME)
            drill.check(f"ocf:{provider}:VirtualDomain" in str(shown), f"the resource is {shown}")
        told = doctor(source, "migration-link")
        drill.check(f"If eth0 dies, guests migrate to {target} over eth1" in told, f"doctor says: {told}")
        rule = ["to", "10.62.0.0/24", "ipproto", "tcp", "dport", "16509", "prohibit"]
        nodes.enter(source, ["ip", "rule", "add", *rule])
        told = doctor(source, "migration-link")
        nodes.enter(source, ["ip", "rule", "delete", *rule])
        drill.check(f"If eth0 dies, no guest can migrate from {source}" in told, f"doctor says: {told}")
        links_count(drill)
        drill.inject(f"eth0 of {source} loses its carrier")
        network.set_service_links((source,), "down")
        migrated(drill, machine, source, target)


@pytest.mark.seconds(90)
def test_vm_without_agent(drill: Drill) -> None:
    """The guest's node lacks Forewarn's agent, as before its upgrade. Pacemaker would take the guest for stopped."""
    source, target = profile.PAIR
    hide = "cp -a $0 /var/cache/agents; rm /var/cache/agents/VirtualDomain; mount --bind /var/cache/agents $0"
    with vm.outside_cluster(source) as machine:
        nodes.enter(source, ["sh", "-ec", hide, "/usr/lib/ocf/resource.d/forewarn"])
        for node in profile.PAIR:
            nodes.enter(node, ["forewarn", "protect", "vm", vm.NAME, "--transport", "tcp", "--apply"], timeout=300)
        machine.wait_on(source)
        drill.inject("the resource is given the agent by hand")
        xml = f'<primitive id="{vm.NAME}" provider="forewarn"/>'
        resources.command("crm_attribute", "--name", "maintenance-mode", "--update", "true")
        resources.command("cibadmin", "--modify", "--scope", "resources", "--xml-text", xml)
        resources.command("crm_resource", "--refresh", "--resource", vm.NAME)
        resources.wait_idle()
        resources.command("crm_attribute", "--name", "maintenance-mode", "--delete")
        drill.until("the refused start", lambda: "fail-count" in resources.command("crm_mon", "-1f"), 90, 1)
        drill.check(not hypervisor.virsh(target, "list", "--name"), "the guest runs twice")
        machine.check_uninterrupted(source)
        resources.command("crm_resource", "--delete", "--resource", vm.NAME, "--resource-type", "primitive")
        resources.command("crm_resource", "--cleanup")
