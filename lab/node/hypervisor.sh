#!/bin/bash
# hypervisor.sh VERB INDEX: the parts of a virtualization host, run inside node number INDEX.
#   libvirtd  configures and starts libvirtd; it takes no password, and only the lab's own network reaches it
#   replica   exports an empty replica of the guest's disk
#   mirror    exports the disk that a guest on this node uses: a write returns when every living replica has it
#   watcher   starts the stand-ins for forewarn-abort-migration.path and forewarn-check-host.path
set -euo pipefail
verb=$1 index=$2
mkdir -p /var/log/libvirt

replica_of() {
    echo "{\"driver\": \"nbd\", \"export\": \"replica\","
    echo "\"server\": {\"type\": \"inet\", \"host\": \"10.62.0.$1\", \"port\": \"10809\", \"keep-alive\": true}}"
}

case $verb in
libvirtd)
    cat >/etc/libvirt/libvirtd.conf <<CONF
listen_tls = 0
listen_tcp = 1
auth_tcp = "none"
auth_unix_ro = "none"
auth_unix_rw = "none"
unix_sock_rw_perms = "0700"
host_uuid = "f02e3a24-1111-4000-8000-00000000000$index"
log_outputs = "3:file:/var/log/libvirt/libvirtd.log"
CONF
    cat >/etc/libvirt/qemu.conf <<CONF
user = "root"
group = "root"
security_driver = "none"
cgroup_controllers = []
namespaces = []
remember_owner = 0
stdio_handler = "file"
migration_host = "10.62.0.$index"
CONF
    # The machine's own folder is read-only here.
    mountpoint -q /var/lib/swtpm-localca || mount -t tmpfs -o mode=777 tmpfs /var/lib/swtpm-localca
    libvirtd --daemon --listen
    ;;
replica)
    image=/var/lib/libvirt/images/vm1.img
    rm -f $image
    truncate -s 256M $image
    # A node's crash leaves this machine's page cache intact, so a flush would only measure this machine's disk.
    qemu-nbd --fork --persistent --shared 8 --cache unsafe -f raw -x replica -b "10.62.0.$index" -p 10809 $image
    ;;
mirror)
    qemu-nbd --fork --persistent --shared 8 -x mirror -b 127.0.0.1 -p 10810 \
        "json:{\"driver\": \"quorum\", \"vote-threshold\": 1, \"read-pattern\": \"fifo\",
        \"children\": [$(replica_of "$index"), $(replica_of $((3 - index)))]}"
    ;;
watcher)
    for command in abort-migration check-host; do
        setsid --fork "${0%/*}/path-watcher" $command </dev/null >>/var/log/forewarn/$command.log 2>&1
    done
    ;;
*)
    echo "hypervisor.sh: $verb is not one of libvirtd, replica, mirror, watcher" >&2
    exit 2
    ;;
esac
