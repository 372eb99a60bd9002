"""What makes an agent's life hard: its loop keeps its period, and nothing moves without cause."""

import time

from fwlab.shell import wait_for
from fwmetal.profile import HEARTBEAT_SECONDS

SECONDS = 60
HOG = "while :; do choom -n 1000 -- python3 -c 'kept = []\nwhile True: kept.append(b\"x\" * 2**20)'; done"


def endures(drill, active, seconds=SECONDS):
    """By systemd's watchdog, which the loop feeds after each turn."""
    longest, pid, end = 0, active.unit("forewarnd", "MainPID"), time.monotonic() + seconds
    while time.monotonic() < end:
        times = active.run("cut -d' ' -f1 /proc/uptime; systemctl show --value -p WatchdogTimestampMonotonic forewarnd")
        now, fed = map(float, times.split())
        longest = max(longest, now - fed / 1e6)
        time.sleep(2)
    drill.note(f"at most {longest:.0f} s after a turn of the loop, whose period is {HEARTBEAT_SECONDS} s")
    drill.check(longest < 2 * HEARTBEAT_SECONDS, "the loop has missed a turn")
    drill.check(active.unit("forewarnd", "MainPID") == pid, "the daemon was started anew")
    drill.nothing_moved(active)


def disk_full(drill):
    active = drill.serve()[0]
    drill.inject("the root file system is full")
    active.attempt("fallocate -l 4G /var/fill; cat /dev/zero >/var/rest")
    drill.check(active.run("df --output=avail / | tail -n 1") == "0", "there is room left")
    endures(drill, active)
    drill.note(drill.finding(active, "file-system.")["id"])
    active.run("rm /var/fill /var/rest")


def memory_pressure(drill):
    active = drill.serve()[0]
    drill.inject("a program takes all memory, again and again")
    active.write("/run/hog", HOG)
    active.run("systemd-run --unit hog --property OOMPolicy=continue bash /run/hog")
    endures(drill, active)
    kills = int(active.run("systemctl stop hog; awk '/oom_kill/ {print $2}' /proc/vmstat"))
    drill.note(f"the kernel has killed {kills} times")
    drill.check(kills > 0, "memory was never out")
    drill.finding(active, "memory-use.oom-kills")
    # It lasts for ten minutes, also across a restart.
    active.run("systemctl restart forewarnd")
    drill.finding(active, "memory-use.oom-kills")
    wait_for("the finding to end", lambda: active.status()["health"] == "green", 720, 15)


def blocked_disk(drill):
    """A drive that the workload does not use answers each command after ten minutes."""
    active = drill.serve()[0]
    device, delay = active.simulated_drive(), "/sys/bus/pseudo/drivers/scsi_debug/delay"
    drill.passes(active, "disk")
    drill.inject("a drive hangs")
    active.run(f"echo 150000 >{delay}")
    active.run(f"dd if={device} of=/dev/null iflag=direct count=1 2>/dev/null & disown; reader=$!")
    drill.wait("a reader in state D", lambda: active.run("ps -o state= -p $reader") == "D")
    endures(drill, active)
    drill.note(drill.finding(active, "drive.")["id"])
    drill.nothing_moved(active)
    active.run(f"echo 1 >/sys/block/{device[5:]}/device/delete", 300)
    drill.wait("clear to succeed", lambda: active.run(f"forewarn clear {active.name}"))


def bmc_hang(drill):
    active = drill.serve()[0]
    drill.inject("the BMC hangs")
    active.hang_bmc(True)
    try:
        endures(drill, active)
        drill.wait("the node's health to be unknown", lambda: active.status()["health"] == "unknown")
        endures(drill, active)
    finally:
        active.hang_bmc(False)
    # Without its cache of the sensor data records the probe would rest for minutes first.
    drill.inject("the BMC is back")
    drill.wait("the BMC to be read again", lambda: active.senses().get("bmc") == "fresh", 50)
    drill.mark("read again")
    # Its fence device has failed meanwhile; docs/guide/maintenance.md, "Change a BMC password".
    active.run(f"crm_resource --cleanup --resource fence-{active.name}")
    drill.nothing_moved(active)


def clock_step(drill):
    active = drill.serve()[0]
    for step in ("+400 days", "-400 days"):
        drill.inject(f"the clock steps by {step}")
        active.run(f"date --set '{step}'")
        endures(drill, active, 2 * HEARTBEAT_SECONDS + 5)
        status = active.status()
        drill.check(status["assessment"]["complete"], "a reading has become stale by the clock")
        drill.check(status["peer"][0]["freshness"] == "fresh", "the peer has become stale by the clock")
