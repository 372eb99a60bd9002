"""A virtual machine under Pacemaker, configured by the shipped example, with its client."""

import contextlib
import re
import select
import socket
import threading
from collections.abc import Callable, Iterator

from .. import audit, profile, topology
from ..shell import Violation, boottime, wait_for
from . import hypervisor, resources, shared_disk
from .resources import PATIENCE
from .writer import Writer, in_background

NAME = "vm1"
SERVICE = ("10.64.0.100", 7000)
PULSES = ("10.63.0.254", 7001)
SECTOR = 512
# The nodes have no SSH, and the guest ignores its power button.
LAB_SETTINGS = {'value="ssh"': 'value="tcp"', '"force_stop" value="false"': '"force_stop" value="true"'}


class GuestClient(Writer):
    """Talks to guest/recorder.c. It keeps its connection until the guest resets it."""

    @contextlib.contextmanager
    def connect(self, done: threading.Event) -> Iterator[Callable[[int], str]]:
        with socket.create_connection(SERVICE, timeout=1) as connection:
            # Keepalives find a restarted guest when a request had arrived and its answer was lost.
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
            for option, value in ((socket.TCP_KEEPIDLE, 1), (socket.TCP_KEEPINTVL, 1), (socket.TCP_KEEPCNT, PATIENCE)):
                connection.setsockopt(socket.IPPROTO_TCP, option, value)

            def write(number: int) -> str:
                connection.sendall(b"%d\n" % number)
                while not done.is_set():
                    if select.select([connection], [], [], 0.2)[0]:
                        return connection.recv(SECTOR).decode().strip()
                return ""

            yield write


class Machine:
    """The guest as seen from outside the cluster."""

    def __init__(self, is_shared: bool) -> None:
        self.is_shared = is_shared
        self.client = GuestClient()
        # A node and the time at which the guest began to execute there. Two live guests would alternate in it.
        self.hosts: list[tuple[str, int]] = []

    def watch(self, done: threading.Event) -> None:
        """QEMU sends the guest's serial pulse from the address of the node that it runs on."""
        senders = {f"10.63.0.{index}": node for node, index in topology.node_ids().items()}
        with socket.socket(type=socket.SOCK_DGRAM) as pulses:
            pulses.bind(PULSES)
            while not done.is_set():
                if select.select([pulses], [], [], 0.2)[0]:
                    node = senders[pulses.recvfrom(16)[1][0]]
                    if not self.hosts or self.host != node:
                        self.hosts.append((node, boottime()))

    @property
    def host(self) -> str:
        return self.hosts[-1][0]

    def wait_on(self, node: str) -> int:
        """Waits until the guest serves from a node and Pacemaker agrees. Returns when it began to execute there."""
        wait_for(f"the guest to execute on {node}", lambda: self.hosts and self.host == node, 2 * PATIENCE)
        self.client.wait_served()
        wait_for(f"{NAME} started on {node}", lambda: resources.instances(NAME) == {node: "Started"}, PATIENCE, 0.3)
        resources.wait_idle()
        return self.hosts[-1][1]

    def throttle(self, enabled: bool) -> None:
        """At 1 MiB/s a migration takes over a minute, and that of a busy guest never ends."""
        hypervisor.virsh(self.host, "migrate-setspeed", NAME, "1" if enabled else "10000")

    def wait_migrating(self) -> None:
        def is_copying() -> bool:
            return bool(re.search(r"Memory processed: +[1-9]", hypervisor.virsh(self.host, "domjobinfo", NAME)))

        wait_for("the migration to copy memory", is_copying, PATIENCE, 0.3)

    def check_hosts(self, *expected: str) -> None:
        seen = tuple(node for node, _ in self.hosts)
        if seen != expected:
            raise Violation(f"the guest executed on {', '.join(seen[:12])}; expected: {', '.join(expected)}")

    def check_replica(self, node: str) -> int:
        """The disk that the node uses has every acknowledged write. Returns how many there are."""

        def read() -> set[int]:
            count = self.client.acknowledged[-1].number + 1
            with open(shared_disk.IMAGE if self.is_shared else hypervisor.images(node) / "vm1.img", "rb") as disk:
                return {number for number in range(count) if disk.read(SECTOR).startswith(b"%d\n" % number)}

        return self.client.check_stored(node, read)

    def check_uninterrupted(self, *hosts: str) -> None:
        """One boot, one TCP connection, a counter without a jump, and every write on both replicas."""
        self.client.check_one_connection()
        self.check_hosts(*hosts)
        first, boot = self.client.acknowledged[0].answer.split()
        for counter, entry in enumerate(list(self.client.acknowledged), start=int(first)):
            if entry.answer != f"{counter} {boot}":
                raise Violation(f"the guest answered '{entry.answer}' instead of '{counter} {boot}'")
        for node in profile.PAIR:
            self.check_replica(node)


def domain_xml(replacements: dict[str, str]) -> str:
    text: str = (profile.LAB / "guest/domain.xml").read_text()
    for old, new in replacements.items():
        text = text.replace(old, new)
    return text


@contextlib.contextmanager
def outside_cluster(node: str) -> Iterator[Machine]:
    """The guest serves its client from the shared disk. Only libvirt on `node` knows it."""
    machine = Machine(is_shared=True)
    with (
        shared_disk.exported(),
        hypervisor.running(None, is_mirrored=False),
        in_background(machine.watch),
        in_background(machine.client.run),
    ):
        hypervisor.define(node, domain_xml(shared_disk.DOMAIN))
        hypervisor.virsh(node, "start", NAME)
        machine.client.wait_served()
        wait_for(f"the guest to execute on {node}", lambda: machine.hosts, PATIENCE)
        with audit.registered(audit.Guest(NAME, machine.client)):
            yield machine


@contextlib.contextmanager
def running(
    node: str, resource: dict[str, str] | None = None, domain: dict[str, str] | None = None, is_shared: bool = False
) -> Iterator[Machine]:
    """The guest serves its client from `node`. `resource` and `domain` replace text in the two definitions."""
    definition = domain_xml((shared_disk.DOMAIN if is_shared else {}) | (domain or {}))
    # Weaker than the stickiness, so it decides the first start only.
    first = f'<constraints><rsc_location id="vm1-first" rsc="{NAME}" node="{node}" score="100"/></constraints>'
    settings = LAB_SETTINGS | {"<constraints/>": first} | (resource or {})
    machine = Machine(is_shared)
    with (
        shared_disk.exported() if is_shared else contextlib.nullcontext(),
        hypervisor.running(definition, not is_shared),
        resources.configured(resources.example("virtual-machine.xml", settings)),
        in_background(machine.watch),
        in_background(machine.client.run),
    ):
        machine.wait_on(node)
        with audit.registered(audit.Guest(NAME, machine.client)):
            yield machine
