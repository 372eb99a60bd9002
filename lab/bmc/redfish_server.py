"""A scripted Redfish service over TLS on loopback, for behaviour that sushy-tools cannot show.

    redfish_server.py DIRECTORY [SETTING=VALUE ...]

Prints its port and the pin of its key. DIRECTORY receives cert.pem, `requests` (one per line) and `power` (the true
state). If DIRECTORY/resources.json exists, it maps paths to further members of a resource, or to an HTTP status.
"""

import base64
import dataclasses
import hashlib
import http.server
import json
import pathlib
import ssl
import subprocess
import sys
import threading
import time
from typing import Any

SYSTEMS = "/redfish/v1/Systems"
SYSTEM = f"{SYSTEMS}/1"
RESET = f"{SYSTEM}/Actions/ComputerSystem.Reset"
CHASSIS = "/redfish/v1/Chassis/1"
SESSIONS = "/redfish/v1/SessionService/Sessions"
ACCOUNTS = "/redfish/v1/AccountService/Accounts"
USER, PASSWORD = "fence", 'a "long" pass\\word of 32 letters'
Reply = tuple[int, object, dict[str, str]]


@dataclasses.dataclass
class Script:
    power: str = "On"
    # Reported instead of the true state for `cached_for` seconds after the first request. Commands are judged by it.
    cached: str = ""
    cached_for: float = 3600.0
    # Seconds from an accepted ForceOff to the loss of power.
    cut_takes: float = 0.0
    # The status for a ForceOff while the reported state is Off.
    already_off: int = 409
    # A status that answers every command, without effect.
    reset: int = 0
    # So many requests get 503 first.
    busy: int = 0
    # The request with this number, counted from 1, gets 503.
    busy_at: int = 0
    # Seconds that every request takes.
    latency: float = 0.0
    # The first command is lost in a restart: 503 for so many seconds, then a default state of Off for three.
    restart: float = 0.0
    # The status for that command.
    lost: int = 204
    role: str = "Operator"
    chassis: str = ""
    # One per page.
    systems: int = 1
    uuid: str = "00112233-4455-6677-8899-aabbccddeeff"
    # silent, drip, oversized, html, sessions, slash, loop or elsewhere.
    quirk: str = ""


def link(path: str) -> dict[str, str]:
    return {"@odata.id": path}


class Machine:
    def __init__(self, directory: pathlib.Path, script: Script) -> None:
        self.directory, self.script = directory, script
        self.began = 0.0
        self.back_at = 0.0
        self.switch(script.power)

    def switch(self, state: str) -> None:
        (self.directory / "power").write_text(state)
        self.script.power = state

    def reported(self) -> str:
        self.began = self.began or time.monotonic()
        if time.monotonic() < self.back_at + 3:
            return "Off"
        is_cached = self.script.cached and time.monotonic() - self.began < self.script.cached_for
        return self.script.cached if is_cached else self.script.power

    def reset(self, kind: str) -> int:
        if self.script.restart and not self.back_at:
            self.back_at = time.monotonic() + self.script.restart
            return self.script.lost
        if self.script.reset:
            return self.script.reset
        if kind == "On":
            self.switch("On")
        elif kind != "ForceOff":
            return 400
        elif self.reported() == "Off" and self.script.already_off != 204:
            return self.script.already_off
        elif self.script.power == "On":
            self.switch("PoweringOff")
            threading.Timer(self.script.cut_takes, self.switch, ["Off"]).start()
        return 204

    def get(self, path: str) -> Reply:
        resources: dict[str, dict[str, Any]] = {
            "/redfish/v1": {"Systems": link(SYSTEMS)},
            ACCOUNTS: {"Members": [link(f"{ACCOUNTS}/1"), link(f"{ACCOUNTS}/2")]},
            f"{ACCOUNTS}/2": {"UserName": USER, "RoleId": self.script.role},
            SYSTEM: {
                "UUID": self.script.uuid,
                "PowerState": self.reported(),
                "Actions": {"#ComputerSystem.Reset": {"target": RESET}},
                "Links": {"Chassis": [link(CHASSIS)]},
            },
            CHASSIS: {
                "ChassisType": "RackMount",
                "PowerState": self.script.chassis or self.reported(),
                "Links": {"ComputerSystems": [link(SYSTEM)]},
            },
        }
        for index in range(self.script.systems):
            page: dict[str, Any] = {"Members": [link(f"{SYSTEMS}/{index + 1}")]}
            if index + 1 < self.script.systems:
                page["Members@odata.nextLink"] = f"{SYSTEMS}?$skip={index + 1}"
            resources[f"{SYSTEMS}?$skip={index}" if index else SYSTEMS] = page
        file = self.directory / "resources.json"
        more = json.loads(file.read_text()).get(path, {}) if file.exists() else {}
        if isinstance(more, int):
            return more, {}, {}
        return 200 if more or path in resources else 404, {**link(path), **resources.get(path, {}), **more}, {}


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    machine: Machine

    def log_message(self, *_: object, **__: object) -> None:
        pass

    def is_authorised(self) -> bool:
        if self.machine.script.quirk == "sessions":
            return self.headers.get("X-Auth-Token") == "secret-token"
        return self.headers.get("Authorization") == "Basic " + base64.b64encode(f"{USER}:{PASSWORD}".encode()).decode()

    def reply(self, body: dict[str, str]) -> Reply:
        script, path = self.machine.script, self.path.rstrip("/")
        script.busy -= 1
        script.busy_at -= 1
        if script.busy >= 0 or script.busy_at == 0 or time.monotonic() < self.machine.back_at:
            return 503, {}, {}
        if path == SESSIONS and body == {"UserName": USER, "Password": PASSWORD}:
            return 201, {}, {"X-Auth-Token": "secret-token", "Location": f"{SESSIONS}/1"}
        if not self.is_authorised():
            return 401, {}, {}
        if script.quirk == "loop" or (script.quirk == "slash" and path == self.path):
            return 308, {}, {"Location": f"https://{self.headers['Host']}{path}/"}
        if script.quirk == "elsewhere":
            # This same server under another name, so that a followed redirect shows in its log.
            return 307, {}, {"Location": f"https://localhost:{self.connection.getsockname()[1]}/followed"}
        if self.command == "GET":
            return self.machine.get(path)
        status = self.machine.reset(body["ResetType"]) if path == RESET else 204
        return status, {"error": {"@Message.ExtendedInfo": [{"Message": "Not in this state"}]}}, {}

    def answer(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or "{}")
        with (self.machine.directory / "requests").open("a") as log:
            print(self.command, body.get("ResetType", self.path), file=log)
        time.sleep(self.machine.script.latency)
        status, document, headers = self.reply(body)
        data = b"" if status == 204 else json.dumps(document).encode()
        quirk = self.machine.script.quirk
        if quirk == "silent":
            threading.Event().wait()
        if quirk == "html":
            data = b"<html>Off</html>"
        if quirk in ("oversized", "drip"):
            data += b" " * (2 << 20)
        self.send_response(status)
        for name, value in {**headers, "Content-Length": str(len(data))}.items():
            self.send_header(name, value)
        self.end_headers()
        while quirk == "drip":
            self.wfile.write(b" ")
            time.sleep(0.1)
        self.wfile.write(data)

    do_GET = do_POST = do_DELETE = answer


def make_certificate(directory: pathlib.Path, address: str) -> str:
    """Writes key.pem and a self-signed cert.pem, and returns the key's pin."""

    def openssl(words: str) -> bytes:
        return subprocess.run(["openssl", *words.split()], cwd=directory, check=True, capture_output=True).stdout

    openssl(
        "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out cert.pem -subj /CN=bmc"
        f" -addext subjectAltName=IP:{address}"
    )
    digest = hashlib.sha256(openssl("pkey -in key.pem -pubout -outform DER")).digest()
    return "sha256//" + base64.b64encode(digest).decode()


def tls_context(directory: pathlib.Path) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(directory / "cert.pem", directory / "key.pem")
    return context


def main() -> None:
    directory, script = pathlib.Path(sys.argv[1]), Script()
    for name, value in (setting.split("=") for setting in sys.argv[2:]):
        setattr(script, name, type(getattr(script, name))(value))
    Handler.machine = Machine(directory, script)
    pin = make_certificate(directory, "127.0.0.1")
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    server.socket = tls_context(directory).wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    print(f"{server.server_port} {pin}", flush=True)
    server.serve_forever()


if __name__ == "__main__":
    main()
