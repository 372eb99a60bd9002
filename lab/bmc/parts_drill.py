#!/usr/bin/python3 -B
"""parts_drill.py BUILD: a mirrored drive from its first warning to its replacement, at the shipped timings, and the
commands and files that name one part. Every mail is counted. Needs root, and uses loopback only.
"""

import contextlib
import os
import pty
import socket
import subprocess
import sys
from pathlib import Path
from typing import Any

from apply_profile import set_value
from repair_site import DELL, SUPPLY, TAG, Drive, Mirror, Site, run

CONFIG: str = "--config forewarn.toml"


def install(site: Site) -> None:
    site.drives += [Drive(f"sd{name}", f"ZC1B000{n}", array=f"md{n // 2 + 1}") for n, name in enumerate("cdefgh")]
    site.says(f"setup --standalone {CONFIG} --apply", "Applied")
    site.restart("forewarnd")
    # Here both have their sockets in one directory, so they must not start at the same moment.
    site.says(f"doctor {CONFIG}", "NOT READY", "forewarn-monitor", code=1)
    site.restart("forewarn-monitor")
    site.says(f"doctor {CONFIG} --strict", "READY")
    # The mails name the server only once its inventory has been read.
    site.says("inventory", TAG)


def replace_drive(site: Site, page: Any) -> None:
    old = site.drives[1]
    old.pending = 3
    site.next_mail("WARNING server: sdb", "pending sectors 3", old.serial)
    old.pending = 24
    site.next_mail("worse than before", "pending sectors 24")
    page.shows("#drives tr", "sdb", "degraded", old.serial, "4 TB", "34 °C", "2.4 years", "md0, /")
    site.check(len(page.texts("#drives tr")) == 9, "the table does not have one row for each of the eight drives")
    # mdadm --fail --remove; the drive is pulled, and another is added.
    old.array, site.mirror = None, Mirror(1)
    site.next_mail("WARNING server: md0 is degraded")
    site.drives.remove(old)
    site.says("status", "ends by itself when md0 has been rebuilt", f"forewarn clear {old.serial}")
    site.drives.append(Drive("sdb", "ZC1A0003"))
    site.mirror = Mirror(1, 63)
    site.next_mail("UPDATE server: md0 is rebuilding, 63 %")
    site.says("status", "md0 is rebuilding, 63 %")
    page.shows("#findings", "rebuilding, 63 %")
    site.restart("forewarnd")
    site.mirror = Mirror()
    site.until("both ends", lambda: site.says("check", "FOREWARN OK", "findings=0"))
    ends = site.until("the last mails", lambda: last_mails(site, "REPLACED server: sdb", "RESOLVED server: md0"))
    site.check("WARNING" not in ends and "CRITICAL" not in ends, "a correct repair was reported as a fault")
    site.check("pending sectors 24" in ends, "the record lost the worst count")


def last_mails(site: Site, *words: str) -> str:
    """One mail or two, which say these words."""
    mails = site.received("subject")[site.mails_read :]
    text = "\n".join(mail["body"] for mail in mails)
    if not all(word in text for word in words):
        return ""
    site.mark(text)
    site.mails_read += len(mails)
    return text


def name_parts(site: Site, page: Any) -> None:
    module = DELL.sensor("DIMM A3")
    site.says("mute CNLOD0092B0002 --for 1h", "about power supply 2")
    site.says("mute 'power supply 2' --for 2h", "about power supply 2 until")
    set_value(site.directory, SUPPLY, 0x03)
    set_value(site.directory, DELL.sensor("PS Redundancy"), 0x02)
    site.server.log_memory_error(module)
    site.drives[2].pending = 48
    text = site.says("status", "Part: power supply 2", "forewarn clear 'DIMM A3'", "pending sectors 48")
    site.check("PS Redundancy" not in text, "one failed supply is two problems")
    site.check(
        "power supply" not in site.until("a page", lambda: site.received("subject")[site.mails_read])["body"], "muted"
    )
    page.shows("#log", "DIMM A3", "ncorrectable")
    page.capture("parts", height=2100)
    page.capture("parts-phone", 360, 1500, "dark")

    site.says("ack ZC1B0001", "pending-sectors 48")
    site.says("status", "forewarn ack --undo ZC1B0001")
    site.says("ack --undo ZC1B0001", "ended the acknowledgement")
    site.says("status", "pending sectors 48")
    site.drives.pop(2)
    site.says("clear sdd", "Cleared: sdd")
    site.says("clear sdz", "No part is named sdz", code=1)
    site.check("DIMM A3 (memory.uncorrectable-error)" in declined_clear(site), "clear did not name the memory error")
    site.restart("forewarnd")
    site.says("status", "DIMM A3")
    site.says("clear 'dimm a3'", "Cleared: DIMM A3")
    site.restart("forewarnd")
    site.check("DIMM" not in site.says("status", "power supply 2", "health is yellow"), "the memory error came back")
    site.says("history 'processor 2 Temp' --file history.sqlite", "processor 2 Temp (celsius)")
    site.says("history ZC1A0002 --quantity pending-sectors --file history.sqlite", "serial ZC1A0002")


def declined_clear(site: Site) -> str:
    """What a plain clear prints on a terminal before it is told no."""
    ours, theirs = pty.openpty()
    os.write(ours, b"n\n")
    argv = [str(site.build / "forewarn"), "--socket", "api.sock", "clear"]
    done = subprocess.run(argv, cwd=site.directory, stdin=theirs, stdout=theirs, stderr=theirs, timeout=30)
    site.check(done.returncode == 1, f"a declined clear ended with {done.returncode}")
    return os.read(ours, 4096).decode()


def edit_files(site: Site, page: Any) -> None:
    path = site.directory / "forewarn.toml"
    good = path.read_text()

    def check_config(content: bytes, *words: str) -> None:
        (site.directory / "draft.toml").write_bytes(content)
        argv = [str(site.build / "forewarnd"), "check-config", str(site.directory / "draft.toml")]
        text = subprocess.run(argv, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True).stdout
        site.check(all(word in text for word in words), f"check-config said: {text}")

    for encoding in ("utf-8", "utf-16-le", "utf-16-be"):
        check_config(("\ufeff" + good.replace("\n", "\r\n")).encode(encoding), "ok: ")
    check_config(("# " + "." * 70 + "\n").encode() * 60, "ok: ")
    check_config(b"[policy]\nmode = act\n", 'mode = "act"')
    check_config(b"[paths]\napi_socket = '/" + b"a" * 105 + b"'", "104 bytes")
    check_config(b"[[channel]]\ntype = 'mail'\nurl = 'localhost'\nto = ['root']", "smtp://localhost", "root@localhost")
    check_config(b"[[channel]]\ntype = 'hook'\ncommand = '/usr/bin/logger -t x'", "takes no arguments")
    check_config(b"[[override]]\ncomponent = 'sdc'\nignore = true\nreason = 'x'", "use the serial number")

    login = good.replace('type = "mail"', f'type = "mail"\nusername = "u"\npassword_file = "{site.directory}/none"')
    check_config(login.encode(), "does not exist")
    path.write_text(login)
    site.restart("forewarn-monitor")
    site.says(f"doctor {CONFIG}", "NOT READY", "password_file", code=1)
    path.write_text(good.replace("forewarn@", "denied@"))
    site.restart("forewarn-monitor")
    site.says(f"notify test {CONFIG}", "mail: FAILED", code=1)
    site.says(f"doctor {CONFIG}", "NOT READY", "channel mail is failing", code=1)
    path.write_text(good)
    site.restart("forewarn-monitor")
    site.says(f"notify test {CONFIG}", "mail: delivered")
    site.says(f"doctor {CONFIG}", "READY: a hardware fault would be reported")
    path.write_text(good + "min_severty = 1\n")
    site.restart("forewarn-monitor")
    with contextlib.ExitStack() as idle:
        for _ in range(200):
            idle.enter_context(socket.socket(socket.AF_UNIX)).connect(str(site.directory / "api.sock.ro"))
        site.says("--socket api.sock.ro check", "forewarn-monitor has refused the configuration", code=1)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    sys.exit(not run(Path(sys.argv[1]).absolute(), "", install, (replace_drive, name_parts, edit_files)))
