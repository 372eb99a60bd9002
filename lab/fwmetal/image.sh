#!/bin/bash
# image.sh OUT: what an emulated server boots: OUT/root.qcow2 (Debian 12), OUT/vmlinux and OUT/initrd.
#
# Takes a few minutes and 2 GB. Nothing is mounted, and no loop device is used: mke2fs(8) fills the file system itself.
set -euo pipefail
out=${1:?"image.sh OUT"}
mkdir -p "$out"
work=$(mktemp -d "$out/work-XXXXXX")
trap 'rm -rf "$work"' EXIT

echo "== metal: Debian 12"
tree=$work/tree
packages=systemd-sysv,udev,dbus,kmod,iproute2,procps,util-linux,busybox-static
packages=$packages,libipmimonitoring6,libfreeipmi17,libsensors5,libsqlite3-0,libxml2,libarchive13,libstdc++6,i2c-tools
packages=$packages,openssh-server,openssh-client,drbd-utils,mdadm,dmsetup,e2fsprogs,python3-minimal,socat,pciutils
packages=$packages,rasdaemon,sdparm,libcurl4
# Installed here, because an emulated processor would compile its Python modules for minutes.
packages=$packages,pcs
# What a person installs. These go into an archive on the server's disk, and only what they depend on stays installed:
# unpacking that would take an emulated processor many minutes, and prove nothing of ours.
later="corosync pacemaker pacemaker-cli-utils resource-agents ipmitool sbd smartmontools"
packages=$packages,${later// /,}
# The archive that this machine uses; its apt knows the way there.
sources=${SOURCES:-/etc/apt/sources.list.d/debian.sources}
[ -e "$sources" ] || sources=/etc/apt/sources.list
mmdebstrap --mode=root --variant=minbase --include="$packages" \
    --dpkgopt='path-exclude=/usr/share/man/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
    --dpkgopt='path-exclude=/usr/share/doc/*' --aptopt='APT::Install-Recommends "false"' \
    bookworm "$tree" "$sources" >"$out/mmdebstrap.log" 2>&1 || { tail -n 20 "$out/mmdebstrap.log" >&2; exit 1; }

echo "== metal: archive"
archive=$tree/srv/archive
mkdir -p "$archive"
printf '#!/bin/sh\nexit 101\n' >"$tree/usr/sbin/policy-rc.d"
chmod 755 "$tree/usr/sbin/policy-rc.d"
# shellcheck disable=SC2086
gone=$(chroot "$tree" apt-get --simulate purge $later | awk '$1 == "Purg" {print $2}')
# shellcheck disable=SC2086
(cd "$archive" && apt-get download -q $gone && dpkg-scanpackages . >Packages &&
    chroot "$tree" dpkg --purge $gone) >>"$out/mmdebstrap.log" 2>&1 || { tail "$out/mmdebstrap.log" >&2; exit 1; }
rm -f "$tree/usr/sbin/policy-rc.d" "$tree"/etc/apt/sources.list "$tree"/etc/apt/sources.list.d/*
echo 'deb [trusted=yes] file:/srv/archive ./' >"$tree/etc/apt/sources.list"

echo "== metal: kernel"
# Unpacked, not installed: its postinst would make an initramfs, which needs more than it gives here.
kernel=$(apt-cache depends linux-image-amd64 | awk '/Depends: linux-image/ {print $2; exit}')
[ -n "$kernel" ] || { echo "metal: apt knows no linux-image-amd64; run apt-get update" >&2; exit 69; }
(cd "$work" && apt-get download -q "$kernel" && dpkg-deb -x "$kernel"_*.deb kernel)
version=$(ls "$work/kernel/lib/modules")
modules=$tree/lib/modules/$version
mkdir -p "$tree/lib/modules"
cp -a "$work/kernel/lib/modules/$version" "$tree/lib/modules/"
rm -rf "$modules"/kernel/{sound,drivers/{gpu,media,infiniband,staging,iio,bluetooth,isdn,comedi,net/wireless}}
depmod -b "$tree" "$version"
# The kernel's SAS drive can only predict the false failure of a test, 5D/FF. In this copy it is 5D/10, that of a real
# drive (SPC-4, annex D). Without its signature, which fits no longer.
objcopy --dump-section .rodata.cst2="$work/constants" "$modules/kernel/drivers/scsi/scsi_debug.ko" "$work/drive.ko"
LC_ALL=C sed -i 's/\x5d\xff/\x5d\x10/' "$work/constants"
objcopy --update-section .rodata.cst2="$work/constants" "$work/drive.ko" "$tree/srv/scsi_debug.ko"
# Unpacked here, or the emulated processor would at every boot; QEMU starts it by its PVH entry.
python3 -c 'import lzma, sys
packed = sys.stdin.buffer.read()
sys.stdout.buffer.write(lzma.LZMADecompressor().decompress(packed[packed.index(b"\xfd7zXZ\0") :]))' \
    <"$work/kernel/boot/vmlinuz-$version" >"$out/vmlinux"

echo "== metal: configuration"
# Its name and its addresses come with the kernel's command line.
rm -f "$tree/etc/hostname"
: >"$tree/etc/machine-id"
# The initrd has mounted the root; an entry would make systemd wait for its device.
: >"$tree/etc/fstab"
printf '127.0.0.1 localhost\n10.0.0.1 node-a\n10.0.0.2 node-b\n' >"$tree/etc/hosts"
mkdir -p "$tree"/etc/systemd/{journald.conf.d,system/multi-user.target.wants,system/sysinit.target.wants}
printf '[Journal]\nStorage=volatile\n' >"$tree/etc/systemd/journald.conf.d/metal.conf"
cat >"$tree/etc/systemd/system/metal-shell.service" <<'UNIT'
[Unit]
Description=Root shell on a virtio console, for whoever drives this server
DefaultDependencies=no
After=systemd-udevd.service
[Service]
# With a terminal as its standard error it would be interactive: prompts, echoes and completion.
ExecStart=/bin/bash -c 'exec </dev/hvc0 >/dev/hvc0; stty raw -echo; exec bash'
WorkingDirectory=/root
Environment=HOME=/root
OOMScoreAdjust=-900
Restart=always
RestartSec=1
UNIT
cat >"$tree/etc/systemd/system/metal-ready.service" <<'UNIT'
[Unit]
Description=Says on the console that the server is up
After=multi-user.target
[Service]
Type=oneshot
ExecStart=/bin/sh -c 'echo "METAL-READY $(cut -d" " -f1 /proc/uptime)" >/dev/ttyS0'
UNIT
cat >"$tree/usr/local/sbin/metal-network" <<'SCRIPT'
#!/bin/bash
# The fourth byte of a card's address is its network, the last one the server's number.
shopt -s nullglob
until cards=(/sys/class/net/eth*) && [ ${#cards[@]} -ge 3 ]; do sleep 0.5; done
for card in "${cards[@]}"; do
    IFS=: read -r _ _ _ network _ number <"$card/address"
    # The BMCs have the low addresses of their network.
    [ "$network" != 09 ] || number=1${number#0}
    echo "address add 10.0.${network#0}.${number#0}/24 dev ${card##*/}"
    echo "link set ${card##*/} up"
done | ip -batch -
SCRIPT
chmod 755 "$tree/usr/local/sbin/metal-network"
cat >"$tree/etc/systemd/system/metal-network.service" <<'UNIT'
[Unit]
Description=Addresses of the cluster's, the replication's and the BMCs' network
Wants=network.target
Before=network.target network-online.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/local/sbin/metal-network
UNIT
ln -s ../metal-network.service "$tree/etc/systemd/system/multi-user.target.wants/"
# Root may go from one server to the other, as cibsecret(8) needs.
install -d -m 700 "$tree/root/.ssh"
chroot "$tree" ssh-keygen -q -t ed25519 -N '' -C metal -f /root/.ssh/id_ed25519
cp "$tree/root/.ssh/id_ed25519.pub" "$tree/root/.ssh/authorized_keys"
printf 'StrictHostKeyChecking accept-new\n' >"$tree/root/.ssh/config"
# One watchdog, so that /dev/watchdog is known to be the i6300esb.
printf 'blacklist iTCO_wdt\n' >"$tree/etc/modprobe.d/metal.conf"
ln -s ../metal-ready.service "$tree/etc/systemd/system/multi-user.target.wants/"
ln -s ../metal-shell.service "$tree/etc/systemd/system/sysinit.target.wants/"
# What an emulated processor would spend its time on.
for unit in apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer fstrim.timer e2scrub_all.timer \
    e2scrub_reap.service getty@tty1.service serial-getty@{ttyS0,hvc0}.service \
    systemd-binfmt.service systemd-machine-id-commit.service systemd-journal-flush.service \
    systemd-{logind,user-sessions,update-utmp,update-utmp-runlevel,random-seed,pstore,firstboot,repart}.service \
    systemd-ask-password-{console,wall}.path systemd-tmpfiles-clean.timer getty.target {logd,ldconfig}.service \
    modprobe@{drm,efi_pstore,fuse,loop,configfs,dm_mod}.service \
    {dev-hugepages,dev-mqueue,sys-fs-fuse-connections,sys-kernel-config}.mount; do
    ln -sf /dev/null "$tree/etc/systemd/system/$unit"
done
mkdir -p "$tree"/etc/systemd/{system-generators,system/systemd-udev-trigger.service.d}
for generator in "$tree"/lib/systemd/system-generators/*; do
    ln -s /dev/null "$tree/etc/systemd/system-generators/${generator##*/}"
done
printf 'blacklist %s\n' kvm_amd pcspkr psmouse serio_raw evdev qemu_fw_cfg powernow_k8 acpi_cpufreq pcc_cpufreq \
    >>"$tree/etc/modprobe.d/metal.conf"
# Of 400 devices that udev is told of at a boot, most are no hardware.
printf '[Service]\nExecStart=\nExecStart=udevadm trigger --action=add%s\n' \
    "$(printf ' --subsystem-nomatch=%s' tty vc vtconsole wakeup bdi workqueue memory event_source input serio)" \
    >"$tree/etc/systemd/system/systemd-udev-trigger.service.d/metal.conf"
chroot "$tree" systemctl -q disable ssh.service rasdaemon.service ras-mc-ctl.service pcsd.service pcsd-ruby.service
echo PCSD_WORKER_COUNT=1 >>"$tree/etc/default/pcsd"
# `pcs cluster setup` has no option for this.
echo 'default_request_timeout = 300' >>"$tree/usr/lib/python3/dist-packages/pcs/settings.py"
for unit in pcsd pcsd-ruby; do
    mkdir -p "$tree/etc/systemd/system/$unit.service.d"
    printf '[Service]\nTimeoutStartSec=500\n' >"$tree/etc/systemd/system/$unit.service.d/metal.conf"
done
chroot "$tree" systemctl -q enable ssh.socket
rm -rf "$tree"/var/cache/apt/*

echo "== metal: initrd"
initrd=$work/initrd
mkdir -p "$initrd"/{bin,modules,proc,dev,sys,newroot}
cp "$tree/bin/busybox" "$initrd/bin/"
ln -s busybox "$initrd/bin/sh"
for module in virtio_pci virtio_blk virtio_console crc32c_generic ext4; do
    modprobe -d "$tree" -S "$version" --show-depends $module | awk '$1 == "insmod" {print $2}'
done | awk '!seen[$0]++' | while read -r file; do
    cp "$file" "$initrd/modules/"
    strip --strip-debug "$initrd/modules/${file##*/}"
    echo "${file##*/}" >>"$initrd/modules/order"
done
cat >"$initrd/init" <<'INIT'
#!/bin/sh
B=/bin/busybox
$B mount -t proc p /proc; $B mount -t devtmpfs d /dev; $B mount -t sysfs s /sys
while read -r module; do $B insmod /modules/$module; done </modules/order
tries=0
while [ ! -b /dev/vda ] && [ $tries -lt 300 ]; do $B sleep 0.1; tries=$((tries + 1)); done
$B mount -t ext4 -o rw,noatime /dev/vda /newroot
for place in dev proc sys; do $B mount --move /$place /newroot/$place; done
exec $B switch_root /newroot /lib/systemd/systemd
INIT
chmod 755 "$initrd/init"
# Not compressed: the emulated processor would pay for every byte.
(cd "$initrd" && find . | cpio -o -H newc --quiet) >"$out/initrd"

echo "== metal: file system"
truncate -s 3G "$work/root.img"
# With a journal: these servers lose their power.
mke2fs -q -t ext4 -O ^metadata_csum -L root -d "$tree" "$work/root.img"
qemu-img convert -O qcow2 "$work/root.img" "$work/root.qcow2"
mv "$work/root.qcow2" "$out/root.qcow2"
