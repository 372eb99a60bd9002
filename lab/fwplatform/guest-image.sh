#!/bin/bash
# guest-image.sh FOLDER: builds FOLDER/vmlinuz and FOLDER/root, a minimal system with a real kubelet and containerd.
set -euo pipefail
out=${1:?usage: guest-image.sh FOLDER}
[ ! -e "$out/vmlinuz" ] || exit 0
root=$out/root
rm -rf "$out"
mkdir -p "$out/packages" "$root"/{bin,dev,etc,proc,run,sys,tmp,var/lib,var/log}
cd "$out/packages"
# The cloud kernel reads ext4 on NVMe without an initrd.
kernel=$(apt-cache depends linux-image-cloud-amd64 | awk '/Depends: linux-image/ { print $2; exit }')
apt-get download -q "$kernel" containerd runc containernetworking-plugins busybox-static mount socat
for package in *.deb; do dpkg-deb --extract "$package" .; done
for program in usr/bin/{containerd,containerd-shim-runc-v2,ctr,socat} usr/sbin/runc bin/{busybox,mount,umount} \
    usr/lib/cni/{bridge,host-local,loopback} /opt/forewarn-kubernetes/bin/kubelet; do
    install "$program" "$root/bin"
    for library in $(ldd "$program" 2>/dev/null | grep -o '/[^ ]* (0x' | cut -d ' ' -f 1); do
        install -D "$library" "$root$library"
    done
done
for applet in $(bin/busybox --list); do [ -e "$root/bin/$applet" ] || ln -s busybox "$root/bin/$applet"; done
cp -a lib/modules "$root/lib"
depmod --basedir "$root" "$(ls lib/modules)"
mknod "$root/dev/console" c 5 1
ln -s /run "$root/var/run"
echo 'root:x:0:0::/:/bin/sh' >"$root/etc/passwd"
touch "$root"/etc/{resolv.conf,hosts,os-release}
mv boot/vmlinuz-* "$out/vmlinuz"
rm -rf "$out/packages"
