"""The Redfish emulator of sushy-tools over TLS, with its power wired to a chassis script.

    sushy_bmc.py DIRECTORY ADDRESS UUID CHASSIS_SCRIPT NODE

Serves fence/fencepass on port 443, and writes the pin of its key to DIRECTORY/pin once it listens.
DIRECTORY/behaviour.json, which may be replaced at any time, makes it slow or busy (see `Misbehaviour`).
DIRECTORY/log has the entries of the system's event log, one JSON object per line.
"""

import io
import json
import pathlib
import subprocess
import sys
import time
from collections.abc import Callable, Iterable
from datetime import UTC, datetime
from importlib import import_module
from typing import Any
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment

from redfish_server import make_certificate, tls_context


class Misbehaviour:
    """Adds what real BMCs do and sushy-tools does not, if behaviour.json exists.

    Every request takes `latency` seconds, and ForceOff gets 409 while the chassis is off, as from an iDRAC. Unless
    `busy_after` is null, one request gets 503: the first that comes so many seconds after the first ForceOff.
    These errors are appended to DIRECTORY/errors.
    """

    def __init__(self, app: WSGIApplication, directory: pathlib.Path, is_off: Callable[[], bool]) -> None:
        self.app: WSGIApplication = app
        self.directory: pathlib.Path = directory
        self.is_off: Callable[[], bool] = is_off
        self.version: int = 0
        self.busy_at: float | None = None

    def error(self, environ: WSGIEnvironment) -> str | None:
        file = self.directory / "behaviour.json"
        if not file.exists():
            return None
        if (version := file.stat().st_mtime_ns) != self.version:
            self.version, self.busy_at = version, None
        behaviour = json.loads(file.read_text())
        body = environ["wsgi.input"].read(int(environ.get("CONTENT_LENGTH") or 0))
        environ["wsgi.input"] = io.BytesIO(body)
        time.sleep(behaviour["latency"])
        if self.busy_at is not None and time.monotonic() >= self.busy_at:
            self.busy_at = float("inf")
            return "503 Service Unavailable"
        if b"ForceOff" not in body:
            return None
        if self.busy_at is None and behaviour["busy_after"] is not None:
            self.busy_at = time.monotonic() + behaviour["busy_after"]
        return "409 Conflict" if self.is_off() else None

    def __call__(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        if (status := self.error(environ)) is None:
            return self.app(environ, start_response)
        with (self.directory / "errors").open("a") as log:
            print(status.split()[0], file=log)
        start_response(status, [("Content-Length", "0")])
        return []


def add_event_log(app: Any, system: str, file: pathlib.Path) -> None:
    """sushy-tools has no LogService."""
    services = f"{system}/LogServices"

    def service() -> dict[str, object]:
        now = datetime.now(UTC).isoformat(timespec="seconds")
        return {"Id": "SEL", "DateTime": now, "Entries": {"@odata.id": f"{services}/SEL/Entries"}}

    def entries() -> dict[str, object]:
        return {"Members": [json.loads(line) for line in file.read_text().splitlines()]}

    def link(response: Any) -> Any:
        if (body := response.get_json(silent=True)) and body.get("@odata.id") == system:
            response.set_data(json.dumps(body | {"LogServices": {"@odata.id": services}}))
        return response

    file.touch()
    app.add_url_rule(services, "services", lambda: {"Members": [{"@odata.id": f"{services}/SEL"}]})
    app.add_url_rule(f"{services}/SEL", "service", service)
    app.add_url_rule(f"{services}/SEL/Entries", "entries", entries)
    app.after_request(link)


def main() -> None:
    directory = pathlib.Path(sys.argv[1])
    address, uuid, script, node = sys.argv[2:]

    def chassis(*words: str) -> str:
        return subprocess.run([script, node, *words], check=True, capture_output=True, text=True).stdout.strip()

    # These packages exist only in the virtual environment that fwlab/redfish.py creates.
    bcrypt = import_module("bcrypt")
    app = import_module("sushy_tools.emulator.main").app
    driver = import_module("sushy_tools.emulator.resources.systems.fakedriver").FakeDriver
    driver.get_power_state = lambda *_: {"power:1": "On", "power:0": "Off"}[chassis("get", "power")]
    driver.set_power_state = lambda _self, _system, state: chassis("set", "power", {"On": "1", "ForceOff": "0"}[state])

    (directory / "users").write_bytes(b"fence:" + bcrypt.hashpw(b"fencepass", bcrypt.gensalt(4)) + b"\n")
    app.configure(
        extra_config={
            "SUSHY_EMULATOR_FAKE_DRIVER": True,
            "SUSHY_EMULATOR_FAKE_SYSTEMS": [{"uuid": uuid, "name": node, "power_state": "Off", "nics": []}],
            "SUSHY_EMULATOR_STATE_DIR": str(directory),
            "SUSHY_EMULATOR_AUTH_FILE": str(directory / "users"),
        }
    )
    add_event_log(app, f"/redfish/v1/Systems/{uuid}", directory / "log")
    pin = make_certificate(directory, address)
    service = Misbehaviour(app, directory, lambda: chassis("get", "power") == "power:0")
    server = import_module("werkzeug.serving").make_server(address, 443, service, threaded=True)
    # A node that loses power in mid-handshake must not block the accepting thread.
    server.socket = tls_context(directory).wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    (directory / "pin").write_text(pin)
    server.serve_forever()


if __name__ == "__main__":
    main()
