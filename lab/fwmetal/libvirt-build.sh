#!/bin/bash
# libvirt-build.sh IMAGE ARCHIVE: packs the files of libvirt, QEMU and the dependencies that the root IMAGE lacks.
set -euo pipefail
export PATH=$PATH:/usr/sbin:/sbin
image=${1:?usage: libvirt-build.sh IMAGE ARCHIVE}
archive=${2:?usage: libvirt-build.sh IMAGE ARCHIVE}
mkdir -p "${archive%/*}"
work=$(mktemp -d "$archive.XXXXXX")
trap 'rm -rf "$work"' EXIT
cd "$work"

echo "== metal: libvirt"
qemu-img convert -O raw "$image" root
debugfs -R 'dump /var/lib/dpkg/status status' root
apt-get --simulate --no-install-recommends -o Dir::State::status="$work/status" -o Dir::Cache::pkgcache= \
    install libvirt-daemon-system qemu-system-x86 qemu-utils time |
    awk '$1 == "Inst" {print $2}' | xargs apt-get download -qq
for package in *.deb; do
    dpkg-deb --extract "$package" tree
done
# libvirt would spend a minute probing the second emulator and setting up network filters.
rm -rf tree/usr/share/{doc,man,locale} tree/usr/bin/qemu-system-i386 \
    tree/usr/lib/*/libvirt/connection-driver/libvirt_driver_{nwfilter,nodedev,interface}.so
tar -C tree -cf files.tar .
mv files.tar "$archive"
