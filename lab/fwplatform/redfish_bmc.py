"""A scripted Redfish BMC that takes the place of a Kubernetes node's IPMI one."""

import contextlib
import http.server
import json
import threading
from datetime import UTC, datetime
from pathlib import Path

from redfish_server import PASSWORD, SYSTEM, Handler, Machine, Script, link, make_certificate, tls_context

ADDRESS: str = "127.0.0.1"
LOG: str = f"{SYSTEM}/LogServices"


class RedfishBMC:
    def __init__(self, directory: Path, uuid: str, cleanup: contextlib.ExitStack) -> None:
        directory.mkdir()
        (directory / "requests").touch()
        self.directory, self.uuid, self.script = directory, uuid, Script(uuid=uuid)
        self.machine = Machine(directory, self.script)
        self.pin = make_certificate(directory, ADDRESS)
        self.set_log()
        server = http.server.ThreadingHTTPServer((ADDRESS, 0), type("Own", (Handler,), {"machine": self.machine}))
        server.socket = tls_context(directory).wrap_socket(server.socket, True, do_handshake_on_connect=False)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        cleanup.callback(server.server_close)
        cleanup.callback(server.shutdown)
        # Its key in the Secret, without the option that verifies the certificate.
        self.options = f"transport=redfish\nip={ADDRESS}\nipport={server.server_port}\npassword={PASSWORD}\n"

    @property
    def reads_on(self) -> bool:
        """The true state, whatever the script reports."""
        return self.script.power != "Off"

    @property
    def power_offs(self) -> int:
        return (self.directory / "requests").read_text().count("ForceOff")

    def set_power(self, is_on: bool) -> None:
        self.machine.switch("On" if is_on else "Off")

    def set_log(self, *critical: str) -> None:
        now = datetime.now(UTC).isoformat(timespec="seconds")
        entries = [{"Id": text, "Severity": "Critical", "Message": text, "Created": now} for text in critical]
        resources = {
            SYSTEM: {"LogServices": link(LOG)},
            LOG: {"Members": [link(f"{LOG}/SEL")]},
            f"{LOG}/SEL": {"Id": "SEL", "DateTime": now, "Entries": link(f"{LOG}/SEL/Entries")},
            f"{LOG}/SEL/Entries": {"Members": entries},
        }
        (self.directory / "resources.new").write_text(json.dumps(resources))
        (self.directory / "resources.new").replace(self.directory / "resources.json")
