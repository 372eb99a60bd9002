#!/bin/bash
# units-check.sh [BUILD]: starts Forewarn's services by their own units, under a systemd in namespaces of its own.
#
# The lab starts the services by hand, and so without what systemd takes away from them. Asserted: ten seconds after the
# start every service runs, none was started a second time, forewarnd answers, a probe counts its short lives, and all
# start again on a read-only /var/lib, where a hold survives a restart.
# There is no cluster and no BMC, and
# nothing of this machine is touched. Needs root, and systemd as a program, not as process 1.
set -euo pipefail
lab=$(cd "$(dirname "$0")/.." && pwd)
services=(forewarnd forewarn-actuator forewarn-probe@{bmc,disk,host,kernel,extensions} forewarn-monitor)

if [ -z "${UNITS_CHECK_WORK:-}" ]; then
    build=$(realpath "${1:-$lab/../.build/release}")
    fail() {
        echo "units-check: $2" >&2
        exit "$1"
    }
    [ "$(id -u)" = 0 ] || fail 77 "run as root: it needs namespaces of its own"
    [ -x /lib/systemd/systemd ] || fail 69 "systemd is missing; run: apt-get install systemd"
    [ -x "$build/forewarnd" ] || fail 69 "there is no $build/forewarnd; build first (make build)"
    work=$(mktemp -d /tmp/forewarn-units-XXXXXX)
    UNITS_CHECK_WORK=$work UNITS_CHECK_BUILD=$build unshare --mount "$0" >"$work/log" 2>&1 &
    boot=$!
    finish() {
        # unshare(1) ignores SIGTERM while it waits; its child, systemd, goes with it.
        kill -KILL $boot 2>/dev/null || true
        wait $boot 2>/dev/null || true
        sleep 0.5
        unshare --mount sh -c 'mount -t cgroup2 none "$1" && find "$1/forewarn-units" -depth -type d -delete' \
            sh "$work/cgroup" 2>/dev/null || true
        rm -rf "$work"
    }
    trap finish EXIT
    trap 'exit 130' INT TERM
    for _ in $(seq 200); do
        [ -e "$work/verdict" ] && break
        kill -0 $boot 2>/dev/null || break
        sleep 0.5
    done
    [ -e "$work/verdict" ] || { echo "units-check: systemd did not start:"; tail -n 20 "$work/log"; exit 1; } >&2
    cat "$work/report"
    exit "$(cat "$work/verdict")"
fi

work=$UNITS_CHECK_WORK
if [ -z "${UNITS_CHECK_INSIDE:-}" ]; then
    # A control group of its own, which the systemd inside takes for the root.
    mount --make-rprivate /
    mkdir "$work/cgroup"
    mount -t cgroup2 none "$work/cgroup"
    mkdir -p "$work/cgroup/forewarn-units"
    echo $$ >"$work/cgroup/forewarn-units/cgroup.procs"
    UNITS_CHECK_INSIDE=1 exec unshare --mount --pid --net --uts --ipc --cgroup --fork --kill-child "$0"
fi

# --- inside, as process 1 ---
umount "$work/cgroup"
umount -R -l /sys/fs/cgroup 2>/dev/null || true
mount -t proc proc /proc
# systemd raises limits there, and they are everybody's.
mount --bind /proc/sys /proc/sys
mount -o remount,ro,bind /proc/sys
mount -t tmpfs -o mode=755 tmpfs /run
mount -t tmpfs -o mode=1777 tmpfs /dev/shm
mkdir "$work/layer"
mount -t tmpfs -o mode=755 tmpfs "$work/layer"
for place in etc usr/sbin var/lib; do
    mkdir -p "$work/layer/$place/upper" "$work/layer/$place/scratch"
    layer=$work/layer/$place
    mount -t overlay overlay -o "lowerdir=/$place,upperdir=$layer/upper,workdir=$layer/scratch" "/$place"
done
id=64200
for name in forewarn forewarn-actuator forewarn-probe forewarn-disk forewarn-host forewarn-extensions forewarn-admin \
    forewarn-bmc forewarn-kernel forewarn-monitor; do
    id=$((id + 1))
    echo "$name:x:$id:" >>/etc/group
    echo "$name:x:$id:$id::/:/usr/sbin/nologin" >>/etc/passwd
done
sed -i 's/^forewarn-admin:.*/&forewarn/; s/^forewarn-bmc:.*/&forewarn-probe/' /etc/group
getent group haclient >/dev/null || echo "haclient:x:$((id + 1)):" >>/etc/group
mkdir -p /etc/forewarn/probes.d
# An overlay is asked by a process of its own, which the sandbox has to allow.
printf '[system]\nwrites = ["/var/lib"]\n' >/etc/forewarn/forewarn.toml
printf '#!/bin/sh\n' >/etc/forewarn/probes.d/silent
chmod 755 /etc/forewarn /etc/forewarn/probes.d /etc/forewarn/probes.d/silent
cp "$UNITS_CHECK_BUILD"/{forewarnd,forewarn,forewarn-actuator,forewarn-probe,forewarn-monitor} /usr/sbin/

units=$work/layer/units
mkdir "$units"
cp -r "$lab"/../systemd/* "$units/"
# The real kernel log is this machine's.
mkfifo -m 644 /run/kmsg
printf '[Service]\nExecStart=\nExecStart=/usr/sbin/forewarn-probe kernel --log /run/kmsg\n' \
    >"$units/forewarn-probe@kernel.service.d/90-check.conf"
for target in basic sysinit multi-user shutdown network check; do
    printf '[Unit]\nDefaultDependencies=no\n' >"$units/$target.target"
done
printf 'Wants=%s.service\n' "${services[@]}" >>"$units/check.target"

# Becomes a child of systemd, and looks at it from there.
(
    exec 3<>/run/kmsg
    until systemctl is-active --quiet check.target 2>/dev/null; do sleep 0.2; done
    sleep 10
    verdict=0
    for service in "${services[@]}"; do
        state=$(systemctl is-active "$service" || true)
        restarts=$(systemctl show --value -p NRestarts "$service")
        echo "$service: $state, $restarts restarts"
        [ "$state $restarts" = "active 0" ] || verdict=1
    done
    # 3: it answers, and knows neither cluster nor health.
    code=0
    told=$(forewarn status --verbose 2>&1) || code=$?
    echo "forewarn status: exit code $code"
    [ $code = 3 ] || verdict=1
    grep 'system: fresh' <<<"$told" || verdict=1
    grep 'kernel: fresh' <<<"$told" || verdict=1
    if grep 'read.silent/file-system' <<<"$told"; then verdict=1; fi
    # One that is killed waits before it begins again, and a person's restart does not.
    probe=forewarn-probe@host
    failures() { grep -o '"shortLives":[0-9]*' /run/${probe/@/-}/life | cut -d: -f2 || true; }
    counts() {
        for _ in $(seq 150); do
            [ "$(failures)" = "$1" ] && return
            sleep 0.2
        done
        verdict=1
    }
    systemctl kill --signal=KILL $probe
    counts 1
    echo "$probe: $(failures) short life after a kill"
    systemctl restart $probe
    counts 0
    echo "$probe: $(failures) after systemctl restart"
    forewarn hold --reason on-the-disk || verdict=1
    systemctl stop "${services[@]}"
    for place in /var/lib /var/tmp; do
        mount --bind $place $place
        mount -o remount,ro,bind $place
    done
    systemctl start "${services[@]}" || verdict=1
    sleep 10
    for service in "${services[@]}"; do
        state=$(systemctl is-active "$service" || true)
        restarts=$(systemctl show --value -p NRestarts "$service")
        echo "$service on a read-only /var/lib: $state, $restarts restarts"
        [ "$state $restarts" = "active 0" ] || verdict=1
    done
    told=$(forewarn status --verbose 2>&1) || true
    grep 'kernel: fresh' <<<"$told" || verdict=1
    is_held() { grep "\"reason\" *: *\"$1\"" -o <<<"$(forewarn status -o json)"; }
    is_held on-the-disk || verdict=1
    # Both exit with 1, because a reboot would undo them.
    forewarn unhold || true
    forewarn hold --reason only-in-run || true
    systemctl restart forewarnd
    is_held only-in-run || verdict=1
    echo "units-check: $([ $verdict = 0 ] && echo "every service runs under its unit" || echo "NOT every service runs")"
    echo $verdict >"$work/verdict.new"
    mv "$work/verdict.new" "$work/verdict"
) >"$work/report" 2>&1 &
exec env -i container=forewarn PATH=/usr/sbin:/usr/bin:/sbin:/bin SYSTEMD_UNIT_PATH="$units" \
    /lib/systemd/systemd --system --unit=check.target --log-target=console --show-status=0 </dev/null
