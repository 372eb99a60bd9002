"""Two emulated servers, the switches between them, and what is asked of both."""

import concurrent.futures
import shutil
import xml.etree.ElementTree

from fwlab.profile import PAIR
from fwlab.shell import LabError, run, wait_for

from .sectors import Ledger
from .server import CLUSTER, MANAGEMENT, NETWORKS, Server

SERVICES = ("forewarnd", "forewarn-actuator", *(f"forewarn-probe@{name}" for name in ("bmc", "disk", "host", "kernel")))
# One emulated processor takes this long for what a real one does in a few seconds.
PATIENCE = 300
# Of all servers together, as many as the lab asks of its host. One that runs alone has both: as on a real server,
# its services then start and run side by side.
PROCESSORS = 2


def nodes(asked, **flags):
    """The names of those to which that server's crm_mon gives these attributes."""
    found = xml.etree.ElementTree.fromstring(asked.run("crm_mon --output-as=xml")).findall("nodes/node")
    return {node.get("name") for node in found if flags.items() <= node.attrib.items()}


class Rack:
    """Lives in a network namespace of its own, whose switches it makes."""

    def __init__(self, place):
        self.place = place
        self.servers = self.a, self.b = [Server(name, place / name) for name in PAIR]
        self.ledger: Ledger | None = None

    def wire(self):
        orders = ["link set lo up"]
        for network in NETWORKS:
            orders += [f"link add name switch{network} up type bridge"]
            for port in (server.port(network) for server in self.servers):
                orders += [f"tuntap add {port} mode tap", f"link set {port} master switch{network} up"]
        # The BMCs answer also while their servers are off; the last address is the client's.
        orders += [f"address add {server.bmc}/24 dev switch{MANAGEMENT}" for server in self.servers]
        orders += [f"address add 10.0.{CLUSTER}.200/24 dev switch{CLUSTER}"]
        run(["ip", "-batch", "-"], text_input="\n".join(orders) + "\n")

    def connect(self, server, network, carries):
        """Whether the switch passes the frames of that port on. The carrier stays."""
        run(["ip", "link", "set", server.port(network), *(["master", f"switch{network}"] if carries else ["nomaster"])])

    def share_disk(self) -> str:
        """Gives both servers one blank disk. Returns its path in them."""
        file = self.place / "shared"
        file.write_bytes(bytes(8 << 20))
        return str(self.both(lambda server: server.add_disk("shared", file))[0])

    def unplug(self, server: Server) -> None:
        """Ends the server and its BMC. The rule keeps the lab's kernel from refusing packets in the BMC's name."""
        run(["ip", "rule", "add", "from", server.bmc, "blackhole"])
        server.take_apart()

    def plug_in(self, server: Server) -> None:
        """The BMC starts; the server stays off."""
        run(["ip", "rule", "del", "from", server.bmc, "blackhole"])
        server.start_bmc()

    def boot(self, image, packages, servers, earlier=None):
        """Those servers, new or as `keep` left them, up to the end of their boot."""
        processors: int = PROCESSORS // len(servers)
        for server in servers:
            server.assemble(image, packages, processors, earlier and earlier / server.name)
            server.power(True)
        for server in servers:
            server.wait_ready()
            if processors > 1:
                server.disable_cpu_quotas()

    def keep(self, place):
        """Copies the drives as a loss of mains would leave them. Both servers stand still meanwhile, and go on."""
        self.both(lambda server: server.run("sync"))
        self.both(lambda server: server.monitor("stop"))
        self.both(lambda server: server.keep(place / server.name))
        self.both(lambda server: server.monitor("cont"))

    def clear(self):
        if self.ledger:
            self.ledger.close()
            self.ledger = None
        for server in self.servers:
            if server.place.exists():
                run(["ip", "rule", "del", "from", server.bmc, "blackhole"], check=False)
                server.take_apart()
                shutil.rmtree(server.place)

    def other(self, server):
        return self.b if server is self.a else self.a

    def named(self, name):
        return self.a if name == self.a.name else self.b

    def both(self, work):
        """On both at the same time; the two results."""
        with concurrent.futures.ThreadPoolExecutor(2) as pool:
            return list(pool.map(work, self.servers))

    # What is waited for

    def online(self):
        # One that has yet to join the controllers is called online too.
        wait_for("both to be online", lambda: nodes(self.a, online="true", pending="false") >= set(PAIR), PATIENCE, 3)

    def offline(self, server):
        """Its peer has fenced it, so that no power-off is still to come."""

        def holds():
            return server.name in nodes(self.other(server), online="false", unclean="false")

        wait_for(f"{server.name} to be offline", holds, PATIENCE, 3)

    def protected(self, mode=None):
        """By its own word each node is green, hears its peer, can be fenced, and has no alarm; in that mode, or any."""

        def holds(server):
            status = server.status()
            peers = [peer["health"] for peer in status.get("peer", [])]
            proved = {path["target"] for path in status.get("fencing", []) if path["proved"]}
            state = (status.get("health"), peers, sorted(proved), status.get("alarms"))
            if state != ("green", ["green"], sorted(PAIR), []):
                raise LabError(f"health, peer, proved fence paths and alarms of {server.name} are {state}")
            if mode not in (None, status["mode"]):
                raise LabError(f"{server.name} is in mode {status['mode']}")
            if "has not been checked yet" in str(status.get("protection")):
                raise LabError(f"{server.name} has not simulated a crash yet")
            return status["cluster"].get("transition") == "idle"

        wait_for("the pair to be protected", lambda: all(map(holds, self.servers)), PATIENCE, 5)
