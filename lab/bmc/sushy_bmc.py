"""The Redfish emulator of sushy-tools over TLS, with its power wired to a chassis script.

    sushy_bmc.py DIRECTORY ADDRESS UUID CHASSIS_SCRIPT NODE

Serves fence/fencepass on port 443, and writes the pin of its key to DIRECTORY/pin once it listens.
"""

import pathlib
import subprocess
import sys
from importlib import import_module

from redfish_server import make_certificate, tls_context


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
    pin = make_certificate(directory, address)
    server = import_module("werkzeug.serving").make_server(address, 443, app, threaded=True)
    # A node that loses power in mid-handshake must not block the accepting thread.
    server.socket = tls_context(directory).wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    (directory / "pin").write_text(pin)
    server.serve_forever()


if __name__ == "__main__":
    main()
