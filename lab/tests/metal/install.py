"""The packages on one server, from installation to purge."""

import re

from fwmetal import profile
from fwmetal.rack import SERVICES

from .daemon import STATE
from .rights import EXTENSION

PACKAGE_MB, INSTALLED_MB, ASSESSED_SECONDS = 60, 150, 30
SENSES = {"bmc", "disk", "kernel", "memory", "nic", "sensors", "system"}
UNITS = "forewarnd forewarn-probes.target forewarn-actuator"


def unpack(server):
    """The packages, where a person has copied them."""
    server.run("mount -o ro /dev/vdb /mnt && cp /mnt/*.deb /root && umount /mnt")


def every_sense(drill, server, senses=SENSES):
    drill.until("every sense", lambda: {(name, "fresh") for name in senses} <= server.senses().items(), 300, 1)
    drill.check(server.status()["assessment"]["complete"], "the assessment is not complete")


def assessed(drill, server):
    """Reports the time since apt began, and since the first service started."""
    # Awaited, since each `forewarn status` takes a processor from the probes. Green needs every sense.
    server.run("grep -q -m 1 'This node is green' <(exec journalctl -f -n all -o cat -u forewarnd)", 300)
    drill.mark("first full assessment")
    uptime = float(server.run("cut -d' ' -f1 /proc/uptime"))
    drill.check(server.status()["assessment"]["complete"], "the node is green before its assessment is complete")
    every_sense(drill, server)
    started = min(map(int, server.unit(" ".join(SERVICES), "ExecMainStartTimestampMonotonic").split())) / 1e6
    seconds = uptime - started
    sizes = server.run("dpkg-query -W -f '${Installed-Size}\\n' forewarn forewarn-fence")
    installed = sum(map(int, sizes.split())) / 1024
    package = sum(map(int, server.run("stat -c %s /root/*.deb").split())) / 2**20
    drill.note(f"{seconds:.0f} s after the first start; packages {package:.0f}, installed {installed:.0f} MB")
    if drill.times["first full assessment"] >= ASSESSED_SECONDS * 1000:
        drill.note(f"with apt's own time the limit of {ASSESSED_SECONDS} s is MISSED on this machine")
    drill.check(package < PACKAGE_MB and installed < INSTALLED_MB, f"the limits are {PACKAGE_MB} and {INSTALLED_MB} MB")


def package(drill):
    """On one server without a cluster: it installs without a complaint, and reads the BMC in band."""
    server = drill.rack.a
    unpack(server)
    server.run("apt-get update")
    drill.inject("apt installs the packages")
    told = server.run("apt-get install -y ./forewarn*.deb", 600)
    drill.mark("apt has ended")
    complaints = [line for line in told.splitlines() if any(word in line for word in ("Failed", "error:", "warning:"))]
    drill.check(not complaints, f"the installation says: {'; '.join(complaints[:3])}")
    assessed(drill, server)
    drill.check(server.senses().get("bmc") == "fresh", f"the BMC is not read over KCS: {server.senses()}")
    drill.check(server.status()["health"] == "green", f"a server that is well is not green: {server.findings()}")
    drill.check("thread priority" not in server.run("journalctl -n 200"), "libdispatch writes into the journal")
    rules(drill, server)
    server.write(profile.FILE, profile.senses() + '[nic]\nservice = ["10.0.0.0/24"]\n', append=True)
    server.write(profile.FILE, '[policy]\nmode = "act"\n', append=True)
    server.run(f"systemctl restart {' '.join(SERVICES)}")
    drill.wait("a green node", lambda: server.status().get("health") == "green")


def rules(drill, server):
    """udev's, as they were applied and by `udevadm test`: Debian 12 has no `udevadm verify`."""
    modes = server.run("stat -c '%G %a' /dev/ipmi0 /dev/nvme0").splitlines()
    drill.check(modes == ["forewarn-bmc 660", "disk 640"], f"BMC and NVMe controller have {modes}")
    for device, is_tagged in (("ipmi/ipmi0", True), ("block/nvme0n1", True), ("net/eth0", True), ("tty/tty1", False)):
        lines = server.run(f"udevadm test --action=change /sys/class/{device}").splitlines()
        tags = [line for line in lines if line.startswith("CURRENT_TAGS=") and ":forewarn:" in line]
        drill.check(bool(tags) == is_tagged, f"{device} has the tags {tags}")
        # Nothing is refused, run or imported.
        said = [line for line in lines if "70-forewarn.rules:" in line and not re.search(r" (GROUP|MODE) \d+$", line)]
        drill.check(not said, f"udevadm test says of {device}: {said}")


def boot(drill):
    """Everything comes back by itself, and nothing else waits for it."""
    server = drill.rack.a
    latched = server.latched()
    drill.reboot(server)
    drill.mark("booted")
    drill.wait("the BMC to be read", lambda: server.senses().get("bmc") == "fresh")
    drill.mark("BMC read")
    drill.check(latched <= server.latched(), f"the boot has lifted one of {latched}")
    chain = server.run("systemd-analyze critical-chain --no-pager multi-user.target")
    drill.check("basic.target" in chain and "forewarn" not in chain, f"the boot's critical chain is {chain}")
    waiting = {unit for unit in server.unit(" ".join(SERVICES), "Before").split() if not unit.startswith("forewarn")}
    drill.check(waiting <= {"shutdown.target"}, f"these wait for Forewarn: {waiting}")
    failed = server.run("systemctl --failed --plain --no-legend")
    drill.check("forewarn" not in failed, f"failed units: {failed}")


def missing(drill):
    """Without one of its groups, or without the BMC's device: it only observes, and says what is missing."""
    server = drill.rack.a

    def state():
        status = server.status()
        return status.get("health"), status.get("mode")

    for fault, words, health, mend in (
        ("groupdel forewarn-bmc", "may not open", "unknown", "dpkg-reconfigure forewarn"),
        ("groupdel forewarn-admin", "forewarn-admin", "green", "dpkg-reconfigure forewarn"),
        ("groupdel --force haclient", "haclient", "green", "dpkg-reconfigure forewarn"),
        ("rmmod acpi_ipmi ipmi_si", "There is no BMC", "unknown", "modprobe ipmi_si"),
    ):
        drill.inject(fault)
        server.run(f"systemctl stop forewarn-probe@bmc && {fault} && systemctl restart forewarnd forewarn-probe@bmc")
        drill.says(server, words)
        drill.wait(f"health {health} in mode shadow", lambda: state() == (health, "shadow"), 30)
        server.run(mend)
        drill.wait("a green node in mode act", lambda: state() == ("green", "act"), 120)


def never_started(drill):
    """A new node whose drives nobody has looked at is not green."""
    server = drill.rack.a
    drill.inject("the daemon has its first start, and the disk probe none")
    server.run(f"systemctl stop forewarnd forewarn-probe@disk && rm {STATE} && systemctl start forewarnd")
    due = dict.fromkeys(SENSES, "fresh") | {"disk": "never"}
    drill.wait("all other senses", lambda: server.senses() == due, 60)
    drill.check(server.status()["health"] == "unknown", "it has a health without its drives")
    drill.check("disk probe has not reported" in server.attempt("forewarn status")[1], "it does not say why")
    server.run("systemctl start forewarn-probe@disk")
    drill.wait("a green node", lambda: server.status()["health"] == "green", 60)
    drill.says(server, "decision.state is missing")
    drill.acts_again(server)


def newer_file(drill):
    """The file is of a newer version, and no service has a copy of an earlier one: the daemon is there to say so."""
    server = drill.rack.a
    drill.inject("every service starts without a configuration that it can use")
    server.run(f"sed -i 's/^version = 1/version = 2/' {profile.FILE}; rm /var/lib/forewarn*/accepted.toml")
    server.attempt("systemctl restart 'forewarn*'")
    drill.says(server, "is of a newer version")
    drill.check(server.status()["health"] == "unknown", "it has a health, and nothing is read")
    server.run(f"sed -i 's/^version = 2/version = 1/' {profile.FILE}; systemctl restart 'forewarn*'")
    every_sense(drill, server)
    drill.check(server.status()["mode"] == "act", "it only observes on the mended file")


def half_an_upgrade(drill):
    """dpkg is killed while it unpacks; the next time the power goes before it configures. With a latched finding."""
    server = drill.rack.a
    latched = server.latched()
    drill.inject("dpkg is killed while it unpacks")
    server.run("mount -o ro /dev/vdb /mnt; dpkg --unpack /mnt/next/*.deb >/dev/null 2>&1 & dpkg=$!")
    server.run("until [ -e /usr/bin/forewarn.dpkg-new ]; do sleep 0.1; done; kill -KILL $dpkg")
    state = server.run("dpkg-query -W -f '${db:Status-Status}' forewarn")
    drill.check("half-installed" in state, f"the kill came too late: the package is {state}")
    drill.says(server, "Incomplete upgrade")
    server.run("dpkg --unpack /mnt/next/*.deb && sync", 300)
    drill.inject("the power goes in the middle of an upgrade")
    server.power(False)
    drill.switch_on(server)
    drill.says(server, "Incomplete upgrade")
    server.run("dpkg --configure --pending", 300)
    every_sense(drill, server)
    drill.check(server.status()["mode"] == "act", "it only observes after the end of the upgrade")
    drill.check(latched <= server.latched(), f"the upgrade has lifted one of {latched}")
    drill.note(f"still latched: {', '.join(latched) or 'nothing was'}")


def purge(drill):
    server = drill.rack.a
    server.run(f"rm -f {EXTENSION}")
    server.run("systemctl disable --now forewarn-actuator && dpkg-reconfigure forewarn")
    states = server.run(f"systemctl is-enabled {UNITS}; systemctl is-active {UNITS}").split()
    due = ["enabled", "enabled", "disabled", "active", "active", "inactive"]
    drill.check(states == due, f"a person has disabled the actuator, and the package leaves {UNITS} {states}")
    leaves_nothing(drill, server)


def masked(drill):
    """The daemon was masked before the installation and is enabled by hand, so debhelper knows none of the links."""
    server = drill.rack.a
    server.run("dpkg --purge forewarn forewarn-fence", 300)
    unpack(server)
    drill.inject("the packages are installed while the daemon is masked")
    server.run("systemctl mask forewarnd && apt-get install -y ./forewarn*.deb", 600)
    drill.check(server.unit("forewarnd", "ActiveState") == "inactive", "a masked daemon was started")
    server.run(f"systemctl unmask forewarnd && systemctl enable --now {UNITS}")
    every_sense(drill, server)
    leaves_nothing(drill, server)


def leaves_nothing(drill, server):
    server.run("DEBIAN_FRONTEND=noninteractive apt-get purge -y forewarn forewarn-fence", 300)
    _, left = server.attempt(
        "rm /root/*.deb; getent passwd | grep ^forewarn; getent group | grep ^forewarn;"
        " find / -xdev -name '*forewarn*' -not -path '/var/lib/dpkg/*' -not -path '/var/log/*'"
    )
    drill.check(not left.strip(), f"a purge leaves {left.split()}")
    drill.note("no user, group or file is left")
