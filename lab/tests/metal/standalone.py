"""The single-server guide, with the packaged units."""

from fwmetal import profile
from fwmetal.drill import Drill

from .install import every_sense

SAVED: str = "/root/before-standalone.toml"
CHANNEL: str = '[[channel]]\ntype = "hook"\ncommand = "/usr/bin/true"\n'
SELF_TEST: str = "forewarn-self-test@short.service"


def single_server(drill: Drill) -> None:
    """Setup and doctor work, serial numbers come from SMBIOS and the drives, and a SATA self-test runs."""
    server = drill.rack.a
    server.run(f"cp {profile.FILE} {SAVED}")
    try:
        server.write(profile.FILE, CHANNEL, append=True)
        said = server.run("forewarn setup --standalone --apply", 300)
        drill.check("services are restarted" in said, f"setup says: {said}")
        every_sense(drill, server)
        drill.wait("doctor", lambda: server.run("forewarn doctor").startswith("READY"))
        listed = server.run("forewarn inventory")
        drill.check(all(f"{name}{server.number}" in listed for name in ("TAG", "RAM", "SATA", "NVME")), listed)
        saved = server.run(
            "rm -f /root/scan.json; forewarn scan --save /root/scan.json >/dev/null; cat /root/scan.json", 300
        )
        drill.check(
            not any(f"{name}{server.number}" in saved for name in ("TAG", "RAM", "SATA")), "a scan has a serial"
        )
        server.install("--no-install-recommends smartmontools")
        server.run(
            "systemctl disable --now smartmontools; systemctl enable --now forewarn-self-test-{short,long}.timer"
        )
        drill.check(SELF_TEST in server.run("systemctl list-timers"), "no short test is scheduled")
        # Only QEMU's SATA drive has self-tests, so the unit fails for the others.
        server.attempt(f"systemctl start {SELF_TEST}", 400)
        log = server.run(f"journalctl -o cat -u {SELF_TEST}")
        drill.check("completed without error" in log and "thread priority" not in log, log)
        hinted = [line.split()[0] for line in log.splitlines() if "NVMe needs smartctl 7.4" in line]
        drill.check(hinted == ["nvme0"], log)
    finally:
        server.attempt("systemctl disable --now forewarn-self-test-{short,long}.timer; systemctl reset-failed")
        server.attempt(f"mv {SAVED} {profile.FILE}; systemctl restart forewarnd forewarn-monitor", 300)
