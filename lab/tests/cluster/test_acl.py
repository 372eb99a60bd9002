"""A cluster with Pacemaker's access control lists."""

import json

import pytest
from fwlab import agent
from fwlab import node as nodes
from fwlab.drill import Drill

from .steps import evacuate_by_heat, wait_protected, wait_status


@pytest.mark.slow
@pytest.mark.spoils_lab
def test_acl(drill: Drill) -> None:
    """Doctor names the missing role, and after its command an evacuation works."""
    node = drill.active()
    drill.inject("ACLs are enabled")
    nodes.enter(node, ["crm_attribute", "-n", "enable-acl", "-v", "true"])
    wait_status(drill, node, "NOT PROTECTED")
    results = json.loads(agent.command(node, "doctor", "-o", "json").stdout)["results"]
    commands = [command for row in results if row["check"] == "acl" for command in row["commands"]]
    drill.check(commands, f"doctor does not name the ACLs: {results}")
    nodes.enter(node, ["sh", "-c", commands[0]])
    wait_protected(drill)
    evacuate_by_heat(drill)
