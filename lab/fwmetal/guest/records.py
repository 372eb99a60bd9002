#!/usr/bin/python3
"""The service of the emulated pair: appends numbered records to a file, and acknowledges each after fsync(2).

A line `N` is answered by `N NODE`, a line `all` by every record on one line.
"""

import os
import socket

FILE = "/srv/records/records"

records = os.open(FILE, os.O_WRONLY | os.O_APPEND | os.O_CREAT)
os.fsync(os.open(os.path.dirname(FILE), os.O_RDONLY))
listener = socket.create_server(("", 7000))
while True:
    connection, _ = listener.accept()
    connection.settimeout(30)
    try:
        with connection, connection.makefile("rb") as lines:
            for line in lines:
                if line == b"all\n":
                    with open(FILE, "rb") as file:
                        connection.sendall(b" ".join(file.read().split()) + b"\n")
                elif line.endswith(b"\n"):
                    os.write(records, line)
                    os.fsync(records)
                    connection.sendall(line.strip() + f" {socket.gethostname()}\n".encode())
    except (ConnectionError, TimeoutError):
        pass
