#!/usr/bin/python3 -B
"""repair_drill.py BUILD: one supply and one drive of a standalone Dell, from the first warning to their replacement.

The BMC is ipmi_sim, read by the real probe. The drives cannot exist here, so this script reports them as the disk probe
would. Mail goes through a real SMTP server, and Chromium shows the page. Needs root, and uses loopback only.
"""

import dataclasses
import sys
from pathlib import Path
from typing import Any

from apply_profile import fit, set_value
from repair_site import DELL, QUICK, SUPPLY, TAG, Drive, Site, run

MARKUP: str = "<img src=x>NEW"


def install(site: Site) -> None:
    site.says("setup --standalone --config forewarn.toml --apply", "standalone = true", "Applied")
    site.says("setup --standalone --config forewarn.toml", "Nothing to change")
    site.restart("forewarnd")
    site.says("doctor --config forewarn.toml", "NOT READY", "forewarn-monitor", code=1)
    site.restart("forewarn-monitor")
    site.says("doctor --config forewarn.toml --strict", "READY: a hardware fault would be reported")
    site.says("inventory", TAG, "CNLOD0092B0002", "ZC1A0002", "TN04")
    site.says("check -t 20", "FOREWARN OK")
    site.says("check -V", "forewarn 0.")
    site.says("check --bogus", "FOREWARN UNKNOWN", code=3)
    site.until("a heartbeat", lambda: site.received("path")[0]["method"] == "GET")


def fail(site: Site, page: Any) -> None:
    page.shows("#verdict", "server: Healthy")
    page.shows("#subsystems tr", "Network", "not monitored")
    page.shows("#subsystems tr", "Power", "healthy", "power supply 2 Status")
    set_value(site.directory, SUPPLY, 0x0B)
    site.next_mail("WARNING server: power supply 2", "serial CNLOD0092B0002", "input lost", "power cord")
    drive = site.drives[1]
    drive.pending = 1
    site.next_mail("WARNING server: sdb", "bay 1", "serial ZC1A0002")
    site.says("ack sdb", "pending-sectors 1")
    site.next_mail("ACKNOWLEDGED server: sdb", "Not repaired")
    site.says("mute --for 1h30m", "muted")
    site.restart("forewarnd")
    status = site.says("status", "muted until", "power supply 2", "Acknowledged on sdb")
    site.check("server: sdb" not in status, "the restart lost the acknowledgement")
    site.says("explain", "root acknowledged", "root muted")
    # The monitor polls, so it would miss a mute that ends at once.
    site.until("the monitor", lambda: '"hidden":{"' in (site.directory / "notifications.json").read_text())
    site.says("unmute", "unmuted")
    site.next_mail("a mute has ended", "Still open: power supply 2")
    drive.pending = 2
    first = site.next_mail("WARNING server: sdb", "pending sectors 2")
    drive.states = ("smart-failed",)
    worse = site.next_mail("sdb (ST4000NM0035) is failing", "worse than before", "FAILED")
    site.check(first["references"] == worse["references"], "the worsening is in another mail thread")
    site.check(site.says("status", "ZC1A0002").count("WARNING") == 2, "status does not state each problem once")
    page.shows("#verdict", "server: Degraded", "sdb")
    page.shows("#findings", "FAILED", "CNLOD0092B0002")
    page.capture("standalone")
    page.capture("standalone-phone", 360, 1500, "dark")
    page.browser.execute_script("document.querySelector('#subsystems a[href*=ZC1A0002]').click()")
    page.shows("dialog[open]", "ZC1A0002", "TN04", "power-cycles")
    site.check(
        "power-cycles" not in "".join(page.texts("dialog figure:has(.badge)")), "a reading without a fault is marked"
    )
    page.shows("dialog figure:has(.badge)", "pending-sectors")
    page.capture("part", height=800)
    page.browser.find_element("id", "close").click()


def repair(site: Site, page: Any) -> None:
    site.server.kill("forewarn-probe")
    site.restart("forewarnd")
    site.next_mail("no longer visible", "CNLOD0092B0002", "last known state")
    fit(site.directory, dataclasses.replace(DELL.frus[2], serial=MARKUP))
    set_value(site.directory, SUPPLY, 0x01)
    site.restart("forewarn-probe", "bmc")
    site.next_mail("RESOLVED server: power supply 2", "CNLOD0092B0002")
    site.drives[1] = Drive("sdb", "ZC1A0003")
    site.next_mail("REPLACED server: sdb", "ZC1A0002")
    site.check("ZC1A0002" not in site.says("inventory", MARKUP, "ZC1A0003"), "the old drive is still listed")
    site.says("events", "acknowledged", "resolved", "replaced", "Status (power supply 2)")
    page.shows("#verdict", "server: Healthy")
    page.shows("#incidents .event", "sdb", "replaced", "ZC1A0002")
    page.capture("repaired")
    page.browser.execute_script(f"document.querySelector('#subsystems a[href$=\"Status%23{SUPPLY.number}\"]').click()")
    page.shows("dialog[open]", MARKUP)
    site.check(len(page.texts("img")) == 1, "FRU text was parsed as HTML")
    site.check(len(site.received("subject")) == site.mails_read, "more mail was sent than expected")


def break_monitoring(site: Site, page: Any) -> None:
    """A sender that the mail server rejects, then a typing error that a restart finds."""
    path = site.directory / "forewarn.toml"
    path.write_text(path.read_text().replace("forewarn@", "denied@"))
    site.restart("forewarn-monitor")
    site.says("notify test --config forewarn.toml", "SendAsDenied", code=1)
    path.write_text(path.read_text() + "tpye = 1\n")
    site.restart("forewarnd")
    site.says("check", "is refused", "channel mail is failing", "SendAsDenied", code=1)
    page.shows("#verdict", "channel is failing")
    errors = [entry for entry in page.browser.get_log("browser") if entry["source"] != "network"]
    site.check(not errors, f"the browser logged {errors}")


def main(build: Path) -> int:
    if not run(build, QUICK, install, (fail, repair, break_monitoring)):
        return 1
    print("ok: a supply and a drive were followed from the first warning to their replacement")
    return 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]).absolute()) if len(sys.argv) == 2 else __doc__)
