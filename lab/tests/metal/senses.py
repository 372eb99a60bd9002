"""A fault of the hardware becomes the right finding in time, as Debian's kernel and a BMC on KCS tell it."""

import json
import struct

from fwlab.profile import ROOT
from fwmetal.profile import PERIOD
from fwmetal.server import CLUSTER

from .rights import in_place_of

# What the kernel or udev announces is not waited for; these seconds are the emulated processor's.
AT_ONCE = 20


def becomes(drill, fault, inject, rule, severity, sense=None):
    """Within the two readings of that sense which confirm a finding, or at once; the finding."""
    server = drill.rack.a
    known = {finding["id"] for finding in server.findings()}
    limit = AT_ONCE + 2 * PERIOD.get(sense, 0)
    drill.inject(fault)
    inject()
    found = drill.finding(server, rule, limit, besides=known)
    drill.mark(rule)
    drill.check(found["severity"] == severity, f"{found['id']} is {found['severity']}, not {severity}")
    return found


def ends(drill, finding, mend):
    server = drill.rack.a
    mend()
    drill.wait(f"the end of {finding['id']}", lambda: finding["id"] not in {f["id"] for f in server.findings()})


def sensor(drill, fault, number, bad, good, rule, severity):
    """One of lab/bmc/generate.py, with raw values. The BMC writes it into its event log too."""
    server = drill.rack.a
    found = becomes(drill, fault, lambda: server.sensor(number, bad), rule, severity, "bmc")
    ends(drill, found, lambda: server.sensor(number, good))


def temperature(drill):
    sensor(drill, "the CPU is at 93 C", 1, 93, 45, "temperature.upper-critical", "failing")


def fan(drill):
    sensor(drill, "a fan turns at 400 RPM", 4, 4, 80, "fan.lower-critical", "degraded")


def power_supply(drill):
    sensor(drill, "a power supply fails", 8, 3, 1, "power-supply.failed", "degraded")


def drive_slot(drill):
    sensor(drill, "the backplane says drive fault", 12, 3, 1, "drive-slot.fault", "degraded")


def event_log(drill):
    """An error that no sensor shows: uncorrectable ECC (IPMI 2.0, table 42-3, type 0Ch), by Add SEL Entry."""
    server = drill.rack.a
    server.install("ipmitool")
    # Whoever opens the device first gets the events that the kernel has kept, which ipmitool takes for its answers.
    drill.wait("ipmitool to get its own answers", lambda: "unexpected" not in server.run("ipmitool mc info"))
    inject = lambda: server.run("ipmitool raw 0x0a 0x44 0 0 2 0 0 0 0 0x20 0 4 0x0c 11 0x6f 1 0xff 0xff")  # noqa: E731
    found = becomes(drill, "an uncorrectable memory error is logged", inject, "memory.uncorrectable", "failed", "bmc")
    drill.check(found["latched"], f"{found['id']} is not latched")
    # From now on only the daemon's state knows of it.
    server.run("ipmitool sel clear")


def hwmon(drill):
    """An LM75 at 26 C, with its limit at 80 and the hysteresis at 75; its registers are big-endian words."""
    server = drill.rack.a
    server.run("modprobe -a i2c-dev lm75 && modprobe i2c-stub chip_addr=0x48")
    bus = server.run("i2cdetect -l | awk '/stub/ {print substr($1, 5)}'")

    def register(number, degrees):
        server.run(f"i2cset -f -y {bus} 0x48 {number} {degrees} w")

    for number, degrees in ((0, 26), (2, 75), (3, 80)):
        register(number, degrees)
    server.run(f"echo lm75 0x48 >/sys/bus/i2c/devices/i2c-{bus}/new_device")
    found = becomes(drill, "it is at 90 C", lambda: register(0, 90), "hwmon.temperature-high", "degraded", "sensors")
    ends(drill, found, lambda: register(0, 26))


def link(drill):
    server = drill.rack.a
    cut = lambda: server.link(CLUSTER, False)  # noqa: E731
    found = becomes(drill, "the service's cable is pulled", cut, "link.carrier-lost", "failing", "link")
    drill.check(drill.seconds() > 30, "a switch that starts has 30 s (docs/reference/rules.md)")
    ends(drill, found, lambda: server.link(CLUSTER, True))


def machine_check(drill):
    """Without EDAC only rasdaemon counts a corrected one; docs/reference/probes/memory.md has its settings."""
    server = drill.rack.a
    server.run("echo 1 >/sys/devices/system/machinecheck/machinecheck0/check_interval")
    lines = (ROOT / "docs/reference/probes/memory.md").read_text().partition("    [Service]")[2].partition("\n\n")[0]
    server.drop_in("rasdaemon", "[Service]" + lines)
    server.run("systemctl restart rasdaemon")
    drill.wait("rasdaemon", lambda: "Listening to events" in server.run("journalctl -u rasdaemon"))
    server.run("systemctl restart forewarn-probe@host")
    inject = lambda: server.human_monitor("mce 0 5 0x9c00000000000151 0x0 0x12345000 0x8c")  # noqa: E731
    becomes(drill, "a corrected machine check", inject, "memory.recorded-machine-checks", "advisory", "memory")


def pcie(drill):
    server = drill.rack.a
    port = server.run("basename $(dirname $(readlink -f /sys/class/nvme/nvme0/device))")
    slot = int(port[8:10], 16)
    # struct aer_error_inj of drivers/pci/pcie/aer_inject.c; 0x40 is a bad TLP.
    error = "".join(f"\\x{byte:02x}" for byte in struct.pack("<3Bx7I", 0, slot, 0, 0, 0x40, 0, 0, 0, 0, 0))
    inject = lambda: server.human_monitor("pcie_aer_inject_error port1 COMP_TIME")  # noqa: E731
    corrected = lambda: server.run(f"modprobe aer_inject && printf '{error}' | cat >/dev/aer_inject")  # noqa: E731
    becomes(drill, "a corrected error of a root port", corrected, "pci.corrected", "advisory", "memory")
    server.run("rmmod aer_inject")
    becomes(drill, "and a completion timeout", inject, "pci.uncorrected", "degraded", "memory")


def use(drill, device, name):
    """Mounted, and known to be: what stands on a drive is looked at once in each pass."""
    server = drill.rack.a
    server.run(f"mke2fs -q -t ext4 {device} && mkdir /srv/{name} && mount {device} /srv/{name}")
    drill.passes(server, "disk")


def temperatures(server):
    """Of each drive that has passed its own test, by its model, with no more rights than the disk probe has."""
    report = json.loads(in_place_of(server, "forewarn-probe@disk", "forewarn-probe disk --once 2>/dev/null"))
    drives = [reading["measurement"] for reading in report["readings"] if "measurement" in reading]
    return {
        drive["identity"]["model"]: quantity["value"]
        for drive in drives
        for quantity in drive["quantities"]
        if quantity["name"] == "temperature" and "smart-passed" in drive["states"]
    }


def sas(drill):
    """The kernel's own SAS drive. It keeps no log of its errors, so that they are seen by what they do."""
    server = drill.rack.a
    device = server.simulated_drive()
    use(drill, device, "sas")
    # The constants of QEMU's SATA drive, of scsi_debug and of QEMU's NVMe drive.
    found = temperatures(server)
    drill.check(sorted(found.values()) == [31, 38, 50], f"the health of SATA, SAS and NVMe is read as {found}")

    def read():
        # Its journal would keep the new folder in memory.
        server.run(f"mkdir /srv/sas/folder && umount /srv/sas && mount {device} /srv/sas && ls /srv/sas")
        for name, value in (("medium_error_start", 0), ("medium_error_count", 16384), ("opts", 2)):
            server.run(f"echo {value} >/sys/module/scsi_debug/parameters/{name}")
        server.run("! ls /srv/sas/folder && dmesg | grep -q 'critical medium error'")

    becomes(drill, "its sectors cannot be read", read, "file-system.error", "degraded", "disk")
    server.run("echo 0 >/sys/module/scsi_debug/parameters/opts")
    # SPC-4, Informational Exceptions Control: with TEST it predicts its failure, and image.sh has made that a true one.
    predict = lambda: server.run(f"sdparm --set TEST=1,MRIE=6 {device}")  # noqa: E731
    becomes(drill, "it predicts its failure", predict, "drive.smart-failed", "failing", "disk")


def pulled(drill, name, severity):
    """Right after a pass, so that it is udev's event that tells of it, and not the next pass."""
    server = drill.rack.a
    drill.passes(server, "disk")
    drill.inject(f"{name} is pulled out")
    server.monitor("device_del", id=name)
    found = drill.finding(server, "drive.removed", AT_ONCE, naming=f"{name.upper()}{server.number}")
    drill.mark("drive.removed")
    drill.check(drill.seconds() < 12, "it may have been found by the next pass, 15 s after the last")
    drill.check(found["severity"] == severity, f"{found['id']} is {found['severity']}, not {severity}")


def nvme(drill):
    server = drill.rack.a
    use(drill, "/dev/nvme0n1", "nvme")
    warning = {"path": "/machine/peripheral/nvme", "property": "smart_critical_warning", "value": 4}
    warn = lambda: server.monitor("qom-set", **warning)  # noqa: E731
    becomes(drill, "the NVMe drive calls itself unreliable", warn, "nvme.reliability-degraded", "failing", "disk")
    pulled(drill, "nvme", "failing")


def mirror(drill):
    """One drive of two is a loss of redundancy; the last one is the loss of the data."""
    server = drill.rack.a
    members = "/dev/disk/by-id/scsi-*SAS?1"
    server.run(f"mdadm --create /dev/md0 --run --level 1 --raid-devices 2 --assume-clean {members}")
    use(drill, "/dev/md0", "mirror")
    pulled(drill, "sas0", "degraded")
    server.run("touch /srv/mirror/file; sync /srv/mirror")
    found = drill.finding(server, "array.degraded", AT_ONCE)
    drill.mark("array.degraded")
    drill.check(found["severity"] == "degraded", f"{found['id']} is {found['severity']}, and the mirror still works")
