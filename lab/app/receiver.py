"""An SMTP server (aiosmtpd) and an HTTP server for testing notifications. Run it with Debian's /usr/bin/python3.

It writes its ports to DIRECTORY/ports, and each decoded message as a line of JSON to DIRECTORY/received.
A recipient named gone is rejected, one named later is deferred once, and mail from denied is rejected after DATA.
The path /status/NNN is answered with that status, and below /ahead the server's clock is 15 minutes ahead.
"""

import argparse
import asyncio
import email
import email.policy
import email.utils
import http.server
import importlib
import json
import ssl
import subprocess
import threading
import time
from pathlib import Path
from typing import Any

# Debian's package is not visible to the type checker.
smtp = importlib.import_module("aiosmtpd.smtp")


class Mailbox:
    """The handler of aiosmtpd, and the record of both servers."""

    def __init__(self, directory: Path) -> None:
        self.path = directory / "received"
        self.has_deferred = False
        self.handle_RCPT, self.handle_DATA = self.recipient, self.data

    def record(self, fields: dict[str, str]) -> None:
        with self.path.open("ab", buffering=0) as file:
            file.write(json.dumps(fields).encode() + b"\n")

    async def recipient(self, _server: Any, _session: Any, envelope: Any, address: str, _options: Any) -> str:
        if address.startswith("gone@"):
            return "550 No such user"
        if address.startswith("later@") and not self.has_deferred:
            self.has_deferred = True
            return "450 Greylisted"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def data(self, _server: Any, session: Any, envelope: Any) -> str:
        if envelope.mail_from.startswith("denied@"):
            return "554 SendAsDenied"
        message: Any = email.message_from_bytes(envelope.content, policy=email.policy.strict)
        headers = {name.lower(): str(value) for name, value in message.items()}
        transport = {"recipients": " ".join(envelope.rcpt_tos), "login": session.auth_data or ""}
        self.record(headers | transport | {"body": message.get_content()})
        return "250 OK"


def web_server(mailbox: Mailbox, address: str, tls: ssl.SSLContext | None) -> int:
    class Handler(http.server.BaseHTTPRequestHandler):
        def date_time_string(self, timestamp: float | None = None) -> str:
            return email.utils.formatdate(time.time() + (900 if self.path.startswith("/ahead") else 0), usegmt=True)

        def do_GET(self) -> None:
            self.do_POST()

        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
            headers = {name.lower(): value for name, value in self.headers.items()}
            mailbox.record(headers | {"method": self.command, "path": self.path, "body": body})
            self.send_response(int(self.path[-3:]) if self.path.startswith("/status/") else 200)
            self.send_header("Content-Length", "0")
            if self.path == "/status/429":
                self.send_header("Retry-After", "60")
            self.end_headers()

    server = http.server.ThreadingHTTPServer((address, 0), Handler)
    if tls:
        server.socket = tls.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server.server_port


def certificate(directory: Path, address: str) -> ssl.SSLContext:
    """Self-signed, in DIRECTORY/ca.pem."""
    public, private = directory / "ca.pem", directory / "key.pem"
    request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=receiver"
    files = ["-addext", f"subjectAltName=IP:{address}", "-out", str(public), "-keyout", str(private)]
    subprocess.run([*request.split(), *files], check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(public, private)
    return context


def accept_login(_server: Any, _session: Any, _envelope: Any, _mechanism: str, data: Any) -> Any:
    return smtp.AuthResult(success=True, auth_data=f"{data.login.decode()}:{data.password.decode()}")


async def serve(directory: Path, address: str, smtp_port: int) -> None:
    mailbox, tls = Mailbox(directory), certificate(directory, address)

    async def mail_server(port: int, implicit: ssl.SSLContext | None, **options: Any) -> int:
        server = await asyncio.get_running_loop().create_server(
            lambda: smtp.SMTP(mailbox, hostname="receiver", **options), address, port, ssl=implicit
        )
        return int(server.sockets[0].getsockname()[1])

    ports = {
        "smtp": await mail_server(smtp_port, None),
        "starttls": await mail_server(0, None, tls_context=tls, require_starttls=True, authenticator=accept_login),
        "smtps": await mail_server(0, tls),
        "http": web_server(mailbox, address, None),
        "https": web_server(mailbox, address, tls),
    }
    (directory / "ports").write_text(json.dumps(ports))
    await asyncio.Event().wait()


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", type=Path)
    parser.add_argument("--address", default="127.0.0.1")
    parser.add_argument("--smtp-port", type=int, default=0)
    arguments = parser.parse_args()
    asyncio.run(serve(arguments.directory, arguments.address, arguments.smtp_port))
