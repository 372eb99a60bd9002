#!/bin/bash
# build.sh DIRECTORY: writes the guest's vmlinuz and initrd there. Debian's cloud kernel is downloaded once and
# unpacked, not installed; the parts that the guest needs are cached.
set -euo pipefail
export PATH=$PATH:/usr/sbin:/sbin
here=$(cd "$(dirname "$0")" && pwd)
output=${1:?usage: build.sh DIRECTORY}
cache=${XDG_CACHE_HOME:-$HOME/.cache}/forewarn/guest-kernel
mkdir -p "${cache%/*}"
work=$(mktemp -d "$cache.XXXXXX")
trap 'rm -rf "$work"' EXIT

download() {
    local package
    package=$(apt-cache depends linux-image-cloud-amd64 | awk '/: linux-image/ && !seen++ {print $2}') &&
        (cd "$work" && apt-get download -q "$package")
}

cache_kernel() {
    local version module
    # The package lists may be missing, or name a kernel that has left the archive.
    download || { apt-get update -q && download; }
    dpkg-deb -x "$work"/linux-image-*.deb "$work/package"
    version=$(ls "$work/package/lib/modules")
    depmod -b "$work/package" "$version"
    mkdir -p "$work/kernel/modules"
    cp "$work/package/boot/vmlinuz-$version" "$work/kernel/vmlinuz"
    modprobe -d "$work/package" -S "$version" --show-depends -a virtio_pci virtio_blk virtio_net |
        awk '$1 == "insmod" && !seen[$2]++ {print $2}' | while read -r module; do
        cp "$module" "$work/kernel/modules"
        basename "$module"
    done >"$work/kernel/modules/order"
    mv "$work/kernel" "$cache"
}

# Labs that run side by side share the cache.
exec 9>"$cache.lock"
flock 9
[ -d "$cache" ] || cache_kernel

mkdir -p "$work"/root/{bin,dev,proc} "$output"
cp -r "$cache/modules" "$work/root"
cp /bin/busybox "$work/root/bin"
ln -s busybox "$work/root/bin/sh"
install -m 755 "$here/init.sh" "$work/root/init"
gcc -O2 -Wall -static -s -o "$work/root/bin/recorder" "$here/recorder.c"
cp "$cache/vmlinuz" "$output"
(cd "$work/root" && find . | cpio -o -H newc --quiet) >"$output/initrd"
