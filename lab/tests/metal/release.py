"""The upgrades from the packages of earlier releases, which `make test-upgrade` puts beside the new ones."""

import contextlib
import json
from collections.abc import Iterator

from fwmetal import profile
from fwmetal.drill import Drill
from fwmetal.rack import SERVICES
from fwmetal.server import Server

from . import install, senses

SENSOR = "CPU Temp"
HOOK = "/usr/local/sbin/drill-hook"
QUEUE, INBOX = "/var/lib/forewarn-monitor/notifications.json", "/var/lib/forewarn-monitor/drill-inbox"
# It fails until the inbox exists.
DELIVER = f'#!/bin/sh\n[ -e {INBOX} ] && printf "%s\\n" "$FOREWARN_JSON" >>{INBOX}\n'
CHANNEL = f'[notify]\ngroup_wait = "1s"\nmin_interval = "1s"\n[[channel]]\ntype = "hook"\ncommand = "{HOOK}"\n'


def from_release(drill: Drill) -> None:
    """Everything that a release has stored is kept. 0.1.0 had no monitor."""
    server = drill.rack.a
    server.run("mount -o ro /dev/vdb /mnt")
    install_release(drill, server, "0.1.0")
    with daemon_data_kept(drill, server):
        upgrade(drill, server)
    for version in ("0.2.0", "0.3.0", "0.4.0"):
        install_release(drill, server, version)
        with monitor_data_kept(drill, server), daemon_data_kept(drill, server):
            upgrade(drill, server)
    server.run("umount /mnt")


def install_release(drill: Drill, server: Server, version: str) -> None:
    server.run("dpkg --purge forewarn forewarn-fence", 300)
    server.run(f"apt-get install -y /mnt/released/{version}/*.deb", 600)
    server.write(profile.FILE, profile.senses() + '[policy]\nmode = "advise"\n', append=True)
    lacking = {"kernel"} if version < "0.3" else set()
    units = [unit for unit in SERVICES if not any(probe in unit for probe in lacking)]
    server.run(f"systemctl restart {' '.join(units)}")
    install.every_sense(drill, server, install.SENSES - lacking)


def upgrade(drill: Drill, server: Server) -> None:
    version = server.run("forewarn --version")
    drill.inject(f"apt upgrades {version}")
    server.run("apt-get install -y -o Dpkg::Options::=--force-confold /mnt/*.deb", 600)
    drill.check(server.run("forewarn --version") != version, "the version has not changed")
    install.every_sense(drill, server)
    states = server.attempt("systemctl is-enabled forewarn-monitor; systemctl is-active forewarn-monitor")[1].split()
    drill.check(states == ["enabled", "active"], f"forewarn-monitor is {states}")
    for unit in (*SERVICES, "forewarn-monitor"):
        program = server.run(f"readlink /proc/{server.unit(unit, 'MainPID')}/exe")
        drill.check("(deleted)" not in program, f"{unit} still runs the old program")


@contextlib.contextmanager
def daemon_data_kept(drill: Drill, server: Server) -> Iterator[None]:
    """Configuration, a hold, a latched finding, the journal and the decision history."""
    senses.event_log(drill)
    server.run("forewarn hold --reason 'DIMM on order'")
    latched, recorded = server.latched(), history_start(server)
    configuration, journal = server.run(f"cat {profile.FILE}"), server.run("cat /var/lib/forewarn/journal")
    yield
    status = server.status()
    drill.check(server.run(f"cat {profile.FILE}") == configuration, "the configuration was not kept")
    drill.check(status["mode"] == "shadow", f"the mode is {status['mode']}: {status['alarms']}")
    drill.check("advise" in server.run("forewarnd check-config 2>&1"), "the retired mode gives no warning")
    drill.check(status.get("hold", {}).get("reason") == "DIMM on order", "the hold was not kept")
    drill.check(latched and latched <= server.latched(), f"one of {latched} was lost")
    drill.check(server.run("cat /var/lib/forewarn/journal").startswith(journal), "the journal was not kept")
    drill.check(history_start(server) == recorded, "the history was not kept")


@contextlib.contextmanager
def monitor_data_kept(drill: Drill, server: Server) -> Iterator[None]:
    """Sensor history and queued notifications. The fault ends before the upgrade, so it cannot be detected again."""
    server.write(HOOK, DELIVER)
    server.write(profile.FILE, CHANNEL, append=True)
    server.run(f"chmod 755 {HOOK} && systemctl restart forewarn-monitor")
    server.sensor(1, 93)
    drill.wait("a queued alert", lambda: queued(server))
    drill.wait("the heat in the sensor history", lambda: any(point["max"] == 93 for point in readings(server)))
    server.sensor(1, 45)
    drill.wait("the alert's end in the queue", lambda: "resolved" in dict(queued(server)))
    drill.wait("a cool minute in the sensor history", lambda: readings(server)[-1]["max"] == 45)
    # The last minute is still being recorded.
    pending, before = queued(server), readings(server)[:-1]
    yield
    after = readings(server)
    drill.check(before and after[: len(before)] == before, f"the sensor history was {before} and is {after}")
    server.run(f"runuser -u forewarn-monitor -- touch {INBOX}")
    drill.wait("the delivery of the old queue", lambda: pending <= delivered(server))
    drill.wait("new readings in the old file", lambda: len(readings(server)) > len(after), 420)


def history_start(server: Server) -> object:
    return json.loads(server.attempt("forewarn replay /var/lib/forewarn -o json")[1].splitlines()[-1])["firstWall"]


def readings(server: Server) -> list[dict[str, float]]:
    return json.loads(server.run(f"forewarn history '{SENSOR}' -o json").splitlines()[0])["points"]


def of_sensor(notices: list[dict]) -> set[tuple[str, int]]:
    """The state and start time of the notices about the sensor, without reminders, which a newer notice replaces."""
    wanted = [notice for notice in notices if notice.get("component") == SENSOR and notice["state"] != "reminder"]
    return {(notice["state"], notice["startedAt"]) for notice in wanted}


def queued(server: Server) -> set[tuple[str, int]]:
    outboxes = json.loads(server.run(f"cat {QUEUE}"))["outboxes"]
    return of_sensor([notice for outbox in outboxes.values() for notice in outbox["pending"]])


def delivered(server: Server) -> set[tuple[str, int]]:
    messages = map(json.loads, server.run(f"cat {INBOX}").splitlines())
    return of_sensor([notice for message in messages for notice in message["notifications"]])
