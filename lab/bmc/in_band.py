"""Passes the requests of node/in-band.c to ipmi_sim's system interface, one at a time and 5 ms late.

    in_band.py ADDRESS PORT SOCKET...

Prints a line for each request: the name of its socket, and its bytes.
"""

import pathlib
import re
import select
import socket
import sys
import time

REQUEST_SECONDS: float = 0.005


def listen(path: str) -> socket.socket:
    listener = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    listener.bind(path)
    pathlib.Path(path).chmod(0o666)
    listener.listen()
    return listener


def ask(bmc: socket.socket, request: bytes) -> bytes:
    """In the codec for virtual machines: A0h ends a message, A1h ends a control command, and AAh escapes."""
    message = bytes([0, request[0] << 2]) + request[1:]
    message += bytes([-sum(message) & 0xFF])
    bmc.sendall(re.sub(b"[\xa0\xa1\xaa]", lambda found: bytes([0xAA, found[0][0] | 0x10]), message) + b"\xa0")
    received = b""
    while b"\xa0" not in received:
        received += bmc.recv(512) or sys.exit("the BMC has gone")
    escaped = received.partition(b"\xa0")[0].rpartition(b"\xa1")[2]
    answer = re.sub(b"(?s)\xaa(.)", lambda found: bytes([found[1][0] & ~0x10]), escaped)
    return bytes([answer[1] >> 2]) + answer[2:-1]


def main(address: str, port: str, *paths: str) -> None:
    bmc = socket.create_connection((address, int(port)))
    bmc.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    listeners = {listen(path): pathlib.Path(path).stem for path in paths}
    clients: dict[socket.socket, str] = {}
    while True:
        for ready in select.select([*listeners, *clients], [], [])[0]:
            if ready in listeners:
                clients[ready.accept()[0]] = listeners[ready]
                continue
            try:
                if not (request := ready.recv(512)):
                    raise ConnectionError
                print(clients[ready], request.hex(), flush=True)
                time.sleep(REQUEST_SECONDS)
                ready.send(ask(bmc, request))
            except ConnectionError:
                del clients[ready]
                ready.close()


if __name__ == "__main__":
    main(*sys.argv[1:])
