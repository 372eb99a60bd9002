"""The monitor's port gives a local user no more than the daemon's sockets do, over any address of the node."""

import contextlib
import re

import pytest
from fwlab import monitor, profile, tunnel
from fwlab import node as nodes
from fwlab.drill import Drill

NODE, PEER = profile.PAIR
CLIENT: str = f"""import socket, sys
path, *routes = sys.argv[1:]
for route in routes:
    host, source, device = (route.split(",") + ["", ""])[:3]
    family, _, _, _, address = socket.getaddrinfo(host, {tunnel.PAGE_PORT})[0]
    s = socket.socket(family)
    s.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, device.encode())
    if source:
        s.bind((source, 0))
    s.connect(address)
    s.sendall(f"GET {{path}} HTTP/1.1\\r\\nHost: localhost\\r\\n\\r\\n".encode())
    print(s.makefile("rb").read().split()[1].decode())
"""
# The destination, then any source address and device.
ROUTES: dict[str, list[str]] = {
    "0.0.0.0": ["127.0.0.1", "127.0.0.1,127.9.9.9", "10.61.0.1", "10.61.0.1,10.62.0.1"],
    "[::]": ["::1", "127.0.0.1", "10.61.0.1,10.62.0.1", "::ffff:10.61.0.1", "fd61::1,fd61::2", "fe80::61%lo"],
}
# The kernel does not find the owner of a socket that is bound to a device.
BOUND: dict[str, str] = {"0.0.0.0": "127.0.0.1,,lo", "[::]": "fd61::1,fd61::2,lo"}
MEMBERS: dict[str, str] = {"forewarn-read": "daemon", "forewarn-admin": "bin"}


def expect(drill: Drill, node: str, user: str, path: str, routes: list[str], status: str) -> None:
    client: list[str] = ["setpriv", "--reuid", user, "/usr/bin/python3", "-c", CLIENT, path, *routes]
    found: dict[str, str] = dict(zip(routes, nodes.enter(node, client).stdout.split(), strict=True))
    drill.check(set(found.values()) == {status}, f"{user} on {node} should get {status} for {path}: {found}")


@pytest.mark.seconds(10)
def test_port_access(drill: Drill) -> None:
    with contextlib.ExitStack() as stack:
        groups: str = nodes.enter(NODE, ["cat", "/etc/group"]).stdout
        for group, user in MEMBERS.items():
            groups = re.sub(rf"(?m)^{group}:.*", rf"\g<0>{user}", groups)
        nodes.enter(NODE, ["install", "-m", "644", "/dev/stdin", "/run/group"], text_input=groups)
        nodes.enter(NODE, ["mount", "--bind", "/run/group", "/etc/group"])
        stack.callback(nodes.enter, NODE, ["umount", "--lazy", "/etc/group"])
        for address in ("fd61::1/128", "fd61::2/128", "fe80::61/64"):
            nodes.enter(NODE, ["ip", "address", "add", address, "dev", "lo", "nodad"])
            stack.callback(nodes.enter, NODE, ["ip", "address", "del", address, "dev", "lo"])
        for listen, routes in ROUTES.items():
            with monitor.running(NODE, f'[monitor]\nlisten = "{listen}:{tunnel.PAGE_PORT}"'):
                drill.until("the status page", lambda: tunnel.get(NODE, "/v1/overview"), 60)
                for user in ("root", *MEMBERS.values()):
                    expect(drill, NODE, user, "/v1/inventory", routes, "200")
                for path in ("/v1/inventory", "/v1/status", "/v1/journal", "/v1/overview"):
                    expect(drill, NODE, "nobody", path, [*routes, BOUND[listen]], "403")
                expect(drill, NODE, "nobody", "/metrics", routes, "200")
                expect(drill, PEER, "nobody", "/v1/status", ["10.61.0.1"], "200")
