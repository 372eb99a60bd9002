#!/bin/sh
# Process 1 of the lab's guest.
busybox mount -t proc proc /proc
busybox mount -t devtmpfs dev /dev
while read -r module; do busybox insmod "/modules/$module"; done </modules/order
busybox ip address add 10.64.0.100/24 dev eth0
busybox ip link set eth0 up
until [ -b /dev/vda ]; do busybox sleep 0.1; done
busybox arping -q -U -c 1 -I eth0 10.64.0.100 &
exec /bin/recorder "$@"
