"""Reaches the status page of a simulated node from this machine's loopback, as `ssh -L` does for a real one."""

import concurrent.futures
import contextlib
import ctypes
import http.client
import select
import socket
import socketserver
import threading
from collections.abc import Iterator

from . import profile
from .shell import LabError

PAGE_PORT: int = 9746


def connect(node: str, port: int = PAGE_PORT) -> socket.socket:
    """A connection to the node's loopback. A short-lived thread enters the namespace; its socket stays there."""

    def inside() -> socket.socket:
        with open(f"/run/netns/{profile.netns(node)}", "rb") as namespace:
            if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), 0) != 0:
                raise OSError(ctypes.get_errno(), f"cannot enter the network of {node}")
        return socket.create_connection(("127.0.0.1", port), 15)

    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        return pool.submit(inside).result()


def get(node: str, path: str, port: int = PAGE_PORT) -> str:
    try:
        return request(connect(node, port), path)
    except (OSError, http.client.HTTPException) as error:
        raise LabError(f"{node} does not serve {path}: {error}") from None


def request(connected: socket.socket, path: str) -> str:
    with contextlib.closing(http.client.HTTPConnection("localhost")) as connection:
        connection.sock = connected
        connection.request("GET", path)
        response = connection.getresponse()
        body = response.read().decode()
    if response.status != 200:
        raise LabError(f"{path} answered {response.status}: {body.strip()}")
    return body


@contextlib.contextmanager
def page(node: str, port: int = 0) -> Iterator[str]:
    """Yields the page's URL. Any free port is used if `port` is taken."""

    class Relay(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            with contextlib.suppress(OSError), connect(node) as remote:
                other = {remote: self.request, self.request: remote}
                while (ready := select.select(list(other), [], [], 20)[0]) and (data := ready[0].recv(65536)):
                    other[ready[0]].sendall(data)

    class Server(socketserver.ThreadingTCPServer):
        allow_reuse_address = daemon_threads = True
        request_queue_size = 64

    try:
        server = Server(("127.0.0.1", port), Relay)
    except OSError:
        server = Server(("127.0.0.1", 0), Relay)
    with server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_address[1]}/"
        finally:
            server.shutdown()
