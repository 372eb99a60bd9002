"""A UDP relay that makes a BMC answer one request at a time, each after a fixed delay."""

import socket
import threading
import time

IPMI_PORT = 623
Address = tuple[str, int]


class SlowLink:
    def __init__(self, address: str, bmc: str, seconds: float) -> None:
        self.bmc: Address = (bmc, IPMI_PORT)
        self.seconds: float = seconds
        self.socket: socket.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.bind((address, IPMI_PORT))
        threading.Thread(target=self.relay, daemon=True).start()

    def relay(self) -> None:
        """Answers go to whoever asked last: the probe has one session at a time."""
        client: Address | None = None
        while True:
            datagram, sender = self.socket.recvfrom(2048)
            if sender != self.bmc:
                client = sender
                time.sleep(self.seconds)
                self.socket.sendto(datagram, self.bmc)
            elif client:
                self.socket.sendto(datagram, client)
