#!/bin/bash
# init.sh NODE DIRECTORY: process 1 of a simulated node. Gives it its own files, starts Corosync and Pacemaker, and
# supervises Forewarn's services as systemd would: each with its own user, no privilege, restarted a second after its
# end.
node=$1 run=$2 disk=$2/disk
hostname "$node"
mount --make-rprivate /
mount -t proc proc /proc
mount -t tmpfs -o mode=1777 tmpfs /dev/shm
mount -t tmpfs -o mode=755 tmpfs /run
mkdir -p /run/crm /run/corosync /run/resource-agents /run/lock /run/lab
chown hacluster:haclient /run/crm
# As systemd-tmpfiles does. PAF does not create it.
install -d -o postgres /run/postgresql 2>/dev/null
chmod 750 /run/crm

# Namespaces share the kernel's boot id; a node that was switched off and on again must have a new one.
cat /proc/sys/kernel/random/uuid >/run/lab/boot_id
mount --bind /run/lab/boot_id /proc/sys/kernel/random/boot_id || { echo "no boot id of its own"; exit 1; }

# Read-only overlays give the node its own users, programs, agents and mount points; the machine's own files stay as
# they are. A line that is missing here is a node that lies, so a failed mount ends the node.
layer() { mount -t overlay -o "lowerdir=$run/layer$1:$1" overlay "$1" || { echo "no overlay on $1"; exit 1; }; }
disk() { mount --bind "$disk/$1" "$2" || { echo "no disk on $2"; exit 1; }; }
layer /etc
layer /usr/bin
layer /usr/sbin
# Not both: where / is an overlay itself, the kernel allows only one more.
if [ -d "$run/layer/usr/lib/forewarn" ]; then layer /usr/lib; else layer /usr/lib/ocf/resource.d; fi
layer /var/lib
disk pacemaker /var/lib/pacemaker
disk corosync /var/lib/corosync
disk etc-corosync /etc/corosync
disk etc-pacemaker /etc/pacemaker
disk etc-forewarn /etc/forewarn
disk forewarn /var/lib/forewarn
disk forewarn-probe /var/lib/forewarn-probe
disk forewarn-actuator /var/lib/forewarn-actuator
for workload in libvirt postgresql mysql redis; do
    disk $workload /var/lib/$workload
    disk etc-$workload /etc/$workload
done
disk cache /var/cache
# A slow disk that a drill has given to a node is no file system of the others.
findmnt --raw --noheadings --output TARGET --types ext4 | grep '/node-./disk/' | xargs -r umount --lazy
# The node sees its own links there, not the machine's.
mount -t sysfs sysfs /sys || { echo "no sysfs of its own"; exit 1; }
# The machine's cool processors are not the node's: they would contradict the heat that a drill puts into its BMC.
[ ! -d /sys/class/hwmon ] || mount -t tmpfs -o ro,mode=755 tmpfs /sys/class/hwmon || { echo "hwmon stays"; exit 1; }
# Nor is its UUID, which no simulated BMC has.
[ ! -d /sys/class/dmi ] || mount -t tmpfs -o ro,mode=755 tmpfs /sys/class/dmi || { echo "the UUID stays"; exit 1; }
disk log /var/log
exec </dev/null
export PCMK_logfile=/var/log/pacemaker/pacemaker.log PCMK_logfacility=none PCMK_fail_fast=no HA_logfacility=none
export PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root
unset FOREWARN_LAB FOREWARN_LAB_RUN FOREWARN_LAB_PREFIX
ulimit -c 0
if [ -e /usr/sbin/wall-clock.so ]; then
    truncate -s 8 /run/lab/clock
    export LD_PRELOAD=/usr/sbin/wall-clock.so
fi

# supervise NAME USER GROUPS CAPABILITIES COMMAND...: /run/lab/NAME.pid is the service; while /run/lab/NAME.hold exists
# it is not started again. CAPABILITIES as "+sys_rawio,+sys_admin" or "".
supervise() {
    local name=$1 user=$2 groups=$3 rights="--bounding-set -all --inh-caps -all"
    [ -z "$4" ] || rights="--bounding-set -all,$4 --inh-caps -all,$4 --ambient-caps $4"
    shift 4
    local group=$user
    [ "$user" != forewarn-actuator ] || group=haclient
    export HOME=/var/lib/$user
    while :; do
        while [ -e "/run/lab/$name.hold" ]; do sleep 0.2; done
        setpriv --reuid "$user" --regid "$group" $groups --no-new-privs $rights "$@" \
            >>"/var/log/forewarn/$name.log" 2>&1 &
        echo $! >"/run/lab/$name.pid"
        wait $!
        echo "$EPOCHREALTIME $name ended with $?" >>/var/log/forewarn/init.log
        sleep 1
    done
}

runtime() {
    mkdir -p "/run/$1"
    chown "$1:$1" "/run/$1"
    chmod 755 "/run/$1"
}

# As `systemctl enable --now forewarn-probe@ups`, once a UPS is configured.
start_ups_probe() {
    [ ! -e /run/lab/forewarn-probe-ups.pid ] && grep -qxF '[ups]' "$config" || return 0
    supervise forewarn-probe-ups forewarn-host "--clear-groups" "" "$probe" ups --config "$config" &
}

# Older builds lack this probe. It reads a FIFO, held open here, instead of the host's log. Its state is lost with the
# power, so that the crashes of unrelated drills do not add up to boot.unclean-restarts.
start_kernel_probe() {
    runtime forewarn-kernel
    "$probe" --help | grep -q '^  kernel ' || return 0
    mkfifo -m 644 /run/lab/kmsg
    STATE_DIRECTORY=/run/forewarn-kernel supervise forewarn-probe-kernel forewarn-kernel "--clear-groups" "" \
        "$probe" kernel --config "$config" --log /run/lab/kmsg 3<>/run/lab/kmsg &
}

# Not /usr/sbin/forewarnd, which this machine's own package would supply.
if [ -x "$run/layer/usr/sbin/forewarnd" ]; then
    runtime forewarn
    runtime forewarn-actuator
    config=/etc/forewarn/forewarn.toml
    RUNTIME_DIRECTORY=/run/forewarn-actuator supervise forewarn-actuator forewarn-actuator "--groups haclient" "" \
        /usr/sbin/forewarn-actuator --config $config &
    # Older builds lack it. The capability stands for its unit's LimitMEMLOCK=.
    if [ -x "$run/layer/usr/sbin/forewarn-stall" ]; then
        supervise forewarn-stall forewarn-actuator "--clear-groups" "+ipc_lock" /usr/sbin/forewarn-stall &
    fi
    RUNTIME_DIRECTORY=/run/forewarn supervise forewarnd forewarn "--groups forewarn-admin,forewarn-read" "" \
        /usr/sbin/forewarnd --config $config &
    probe=/usr/sbin/forewarn-probe
    supervise forewarn-probe forewarn-probe "--clear-groups" "" /bin/sh -c \
        '[ ! -e /var/cache/in-band.so ] || export LD_PRELOAD=/var/cache/in-band.so; exec "$@"' \
        - $probe bmc --config $config &
    supervise forewarn-probe-disk forewarn-disk "--groups disk" "+sys_rawio,+sys_admin" $probe disk --config $config &
    supervise forewarn-probe-host forewarn-host "--clear-groups" "" $probe host --config $config &
    [ -z "$(ls /etc/forewarn/probes.d)" ] ||
        supervise forewarn-probe-extensions forewarn-extensions "--clear-groups" "" $probe extensions --config $config &
    for service in rejoin check-fenced; do
        "${0%/*}/path-watcher" $service >>/var/log/forewarn/$service.log 2>&1 &
    done
    # A hypervisor has a watcher of its own for this service.
    "${0%/*}/path-watcher" check-host databases >>/var/log/forewarn/check-host.log 2>&1 &
    start_kernel_probe
    start_ups_probe
    trap start_ups_probe USR1
fi

# The systemctl stand-in finds these daemons by their pid files.
launch() {
    "$2" -f &
    echo $! >"/run/lab/$1.pid"
}

enabled() { [ -e "/var/cache/enabled-units/$1" ]; }

# As under systemd, the units that require Corosync start it even if it is disabled.
if enabled corosync || enabled corosync-qdevice || enabled pacemaker; then
    # Its threads hand the kernel deadlines by the wall clock, and the kernel has the machine's.
    LD_PRELOAD='' launch corosync corosync
    for _ in $(seq 100); do
        corosync-cfgtool -s >/dev/null 2>&1 && break
        sleep 0.1
    done
fi
if enabled corosync-qdevice; then
    mkdir /run/corosync-qdevice
    LD_PRELOAD='' launch corosync-qdevice corosync-qdevice
fi
if enabled pacemaker; then
    # As forewarn-crash-recovery.service, but only where PostgreSQL has data.
    ! compgen -G '/var/lib/postgresql/*/main' >/dev/null || forewarn rejoin --before-pacemaker
    # Killed, it is started again after a second, as by pacemaker.service, and adopts the daemons that it finds.
    while launch pacemaker pacemakerd; wait $!; [ $? = 137 ]; do sleep 1; done &
fi
touch /run/lab/booted
trap '' HUP
while :; do wait -n 2>/dev/null || sleep 1; done
