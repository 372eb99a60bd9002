"""An SMTP server and Debian's Alertmanager in the lab's switch. Alertmanager forwards its alerts to a webhook."""

import contextlib
import json
import shutil
import subprocess
from collections.abc import Iterator

from . import audit, profile
from .shell import LabError, wait_for

ADDRESS = "10.61.0.254"
DIRECTORY = profile.RUN / "receivers"
CHANNELS = f"""
[[channel]]
type = "mail"
url = "smtp://{ADDRESS}:2525"
allow_plaintext = true
from = "forewarn@example.org"
to = ["ops@example.org"]

[[channel]]
type = "alertmanager"
url = "http://{ADDRESS}:9093"
"""
SETTINGS = '[notify]\ngroup_wait = "1s"\nmin_interval = "1s"\nalarm_delay = "2s"\n' + CHANNELS


@contextlib.contextmanager
def server(name: str, *argv: str) -> Iterator[None]:
    command = ["setpriv", "--pdeathsig", "KILL", "nsenter", f"--net=/run/netns/{profile.SWITCH}", *argv]
    with (DIRECTORY / f"{name}.log").open("w") as log, subprocess.Popen(command, stdout=log, stderr=log) as process:
        try:
            yield
        finally:
            process.kill()


@contextlib.contextmanager
def running() -> Iterator[None]:
    if not shutil.which("prometheus-alertmanager"):
        raise LabError("prometheus-alertmanager is not installed; run lab/tools/install-packages")
    shutil.rmtree(DIRECTORY, ignore_errors=True)
    DIRECTORY.mkdir()
    ports, configuration = DIRECTORY / "ports", DIRECTORY / "alertmanager.json"
    ports.touch()
    (DIRECTORY / "received").touch()
    script = str(profile.LAB / "app/receiver.py")
    with server("smtp", "/usr/bin/python3", script, str(DIRECTORY), f"--address={ADDRESS}", "--smtp-port=2525"):
        port = json.loads(wait_for("the SMTP server (python3-aiosmtpd)", ports.read_text, 30))["http"]
        route = {"receiver": "lab", "group_by": ["..."], "group_wait": "0s", "group_interval": "1s"}
        webhook = {"name": "lab", "webhook_configs": [{"url": f"http://{ADDRESS}:{port}/"}]}
        configuration.write_text(json.dumps({"route": route, "receivers": [webhook]}))
        files = [f"--config.file={configuration}", f"--storage.path={DIRECTORY}"]
        addresses = [f"--web.listen-address={ADDRESS}:9093", "--cluster.listen-address="]
        with server("alertmanager", "prometheus-alertmanager", *files, *addresses):
            wait_for("Alertmanager", lambda: "Listening" in (DIRECTORY / "alertmanager.log").read_text(), 30)
            yield


def received() -> list[dict[str, str]]:
    messages = [json.loads(line) for line in (DIRECTORY / "received").read_text().split("\n")[:-1]]
    if auditor := audit.current():
        auditor.hear_mails([message["body"] for message in messages if "subject" in message])
    return messages


def mailed(*words: str) -> list[str]:
    """The notifications in all mails that contain all the words."""
    bodies = [message["body"].replace("\r", "") for message in received() if "subject" in message]
    return [text for body in bodies for text in body.split("\n\n") if all(word in text for word in words)]


def alerted(status: str, *words: str) -> list[str]:
    """Likewise of the alerts that Alertmanager has forwarded as firing or resolved."""
    alerts = [alert for message in received() if "path" in message for alert in json.loads(message["body"])["alerts"]]
    texts = [alert["annotations"]["description"] for alert in alerts if alert["status"] == status]
    return [text for text in texts if all(word in text for word in words)]
