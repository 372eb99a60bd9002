#!/bin/bash
# fencer-check.sh [AGENT]
#
# Lets Pacemaker's own fencer (pacemaker-fenced with Corosync, alone in its cluster) use the built fence agent against a
# simulated BMC: register, metadata, validate, list, monitor, off, on, reboot, a BMC that lies, a second level that
# takes over, the history. Prints one line a check and ends with 0 only if all hold. Everything runs in namespaces of
# its own (network, mounts, processes), so it does not touch a cluster of this machine and leaves nothing behind. Needs
# root and the packages pacemaker, pacemaker-cli-utils, corosync, openipmi, libxml2-utils.
set -u -o pipefail
lab=$(cd "$(dirname "$0")/.." && pwd)
agent=${1:-$lab/../.build/debug/fence_forewarn}

say() { printf '%s\n' "$*"; }
fail() {
    say "fencer-check: $*" >&2
    exit 1
}

if [ "${FENCER_CHECK_INSIDE:-}" != 1 ]; then
    [ "$(id -u)" = 0 ] || fail "must run as root: it needs namespaces of its own."
    [ -x "$agent" ] || fail "$agent is not there; run swift build first."
    for program in /usr/lib/pacemaker/pacemaker-fenced stonith_admin corosync ipmi_sim sdrcomp xmllint unshare; do
        command -v "$program" >/dev/null ||
            fail "$program is missing; apt-get install pacemaker pacemaker-cli-utils corosync openipmi libxml2-utils."
    done
    unshare --net --mount --pid --fork true 2>/dev/null || fail "namespaces cannot be made here."
    # When this shell ends, however it ends, the kernel ends every process of the new process namespace.
    FENCER_CHECK_INSIDE=1 exec unshare --net --mount --pid --fork --kill-child --mount-proc "$0" "$(realpath "$agent")"
fi

# --- inside ---
set -e
mount --make-rprivate /
work=/run/fencer-check
for directory in /run /dev/shm /var/log /var/lib/pacemaker /var/lib/corosync /etc/corosync; do
    mount -t tmpfs none "$directory"
done
mkdir -p $work/{upper,scratch,bmc} /var/log/pacemaker /run/lock
install -d -o hacluster -g haclient /run/crm /var/lib/pacemaker/{cib,pengine,cores,blackbox}
ip link set lo up
# Pacemaker looks for agents in /usr/sbin and nowhere else.
mkdir -p $work/sbin $work/original
mount --bind /usr/sbin $work/original
for file in $work/original/*; do ln -s "$file" $work/sbin/; done
rm -f $work/sbin/fence_forewarn
cp "$agent" $work/sbin/fence_forewarn
# A second level: a power strip that needs no BMC, as simple as an agent can be.
cat >$work/sbin/fence_strip <<'END'
#!/bin/bash
action=reboot
while IFS='=' read -r name value; do [ "$name" != action ] || action=$value; done
power=/run/fencer-check/bmc/power.state
case $action in
metadata)
    echo '<?xml version="1.0"?><resource-agent name="fence_strip" shortdesc="strip"><longdesc>strip</longdesc>
    <parameters><parameter name="action" unique="0" required="1"><getopt mixed="-o"/><content type="string"/>
    </parameter></parameters><actions><action name="off"/><action name="reboot"/><action name="monitor"/>
    <action name="metadata"/></actions></resource-agent>'
    ;;
off) echo 0 >$power ;;
monitor) ;;
*) exit 1 ;;
esac
END
chmod +x $work/sbin/fence_strip
mount --bind $work/sbin /usr/sbin

python3 "$lab/bmc/generate.py" $work/bmc bmc-check 127.0.0.2 623 9001
cp "$lab/bmc/test-chassis.sh" $work/bmc/chassis.sh
chmod +x $work/bmc/chassis.sh
echo 1 >$work/bmc/power.state
echo obedient 0 >$work/bmc/chassis.mode
ipmi_sim -c $work/bmc/lan.conf -f $work/bmc/sim.emu -s $work/bmc/state -n -d </dev/null >$work/sim.log 2>&1 &
simulator=$!
# Alone in its cluster: without Corosync the fencer knows neither levels nor a history.
cat >/etc/corosync/corosync.conf <<'END'
totem {
    version: 2
    cluster_name: fencer-check
    transport: udpu
}
nodelist {
    node {
        ring0_addr: 127.0.0.1
        name: node-a
        nodeid: 1
    }
}
quorum {
    provider: corosync_votequorum
}
logging {
    to_syslog: no
    to_stderr: yes
}
END
corosync -f </dev/null >$work/corosync.log 2>&1 &
set +e

wait_for() { # wait_for WHAT COMMAND...: until it succeeds, at most 20 s
    local what=$1 end=$((SECONDS + 20))
    shift
    until "$@" >/dev/null 2>&1; do
        [ $SECONDS -lt $end ] || {
            tail -n 20 $work/{fenced,corosync,sim}.log $work/fenced.out >&2
            fail "$what did not come up within 20 s."
        }
        sleep 0.05
    done
}
power() { cat $work/bmc/power.state; }
bmc=(ip=127.0.0.2 username=fence password=fencepass cipher=3 workaround_flags=opensesspriv)
options=()
for option in "${bmc[@]}"; do options+=(-o "$option"); done
bad=0
check() { # check WHAT EXPECTED-CODE COMMAND...: and, if $expect is set, the output must contain it
    local what=$1 code=$2 output got start=${EPOCHREALTIME/./}
    shift 2
    output=$("$@" 2>&1)
    got=$?
    local took=$(((${EPOCHREALTIME/./} - start) / 1000))
    if { [ "$code" = fails ] && [ $got != 0 ]; } || [ "$got" = "$code" ]; then
        case $output in *"${expect:-}"*)
            say "ok    $what ($took ms)"
            return
            ;;
        esac
    fi
    bad=$((bad + 1))
    say "FAIL  $what: code $got, expected $code${expect:+ and \"$expect\"}: $output"
}
check_power() { # check_power WHAT 0|1
    if [ "$(power)" = "$2" ]; then say "ok    $1"; else
        bad=$((bad + 1))
        say "FAIL  $1: the chassis power is $(power)"
    fi
}

agent_status() {
    printf '%s\n' "${bmc[@]}" action=status | fence_forewarn
}
wait_for "the simulated BMC" agent_status
wait_for "corosync" corosync-quorumtool -s
PCMK_logfacility=none PCMK_logfile=$work/fenced.log /usr/lib/pacemaker/pacemaker-fenced --stand-alone-w-cpg \
    --logfile=$work/fenced.log </dev/null >$work/fenced.out 2>&1 &
wait_for "pacemaker-fenced" stonith_admin --list-registered

expect='name="fence_forewarn"' check "stonith_admin --metadata" 0 stonith_admin --metadata -a fence_forewarn
metadata_is_valid() {
    fence_forewarn -o metadata | xmllint --noout --relaxng /usr/share/cluster/relaxng/metadata.rng - 2>&1
}
[ ! -e /usr/share/cluster/relaxng/metadata.rng ] || check "the agent's metadata validates" 0 metadata_is_valid
if command -v pcs >/dev/null; then
    expect=bmc_identity check "pcs stonith describe" 0 pcs stonith describe fence_forewarn
else
    say "--    pcs stonith describe: pcs is not installed"
fi
expect='valid="true"' check "stonith_admin --validate" 0 \
    stonith_admin --validate -a fence_forewarn "${options[@]}" --output-as=xml
expect='valid="false"' check "stonith_admin --validate without a password" fails \
    stonith_admin --validate -a fence_forewarn -o ip=127.0.0.2 -o username=fence --output-as=xml
check "register" 0 stonith_admin -R device -a fence_forewarn "${options[@]}" -o pcmk_host_list=node-b \
    -o pcmk_list_action=monitor
check "register one without a list of nodes" 0 stonith_admin -R unlisted -a fence_forewarn "${options[@]}"
expect=device check "list the devices of a node" 0 stonith_admin --list node-b
expect="0 fence devices" check "a device without a list of nodes fences nobody" 0 stonith_admin --list node-x
check "monitor" 0 stonith_admin --query device
kill -STOP $simulator
check "monitor of a BMC that is silent" fails stonith_admin --query device --timeout 6
kill -CONT $simulator
check "fence" 0 stonith_admin --fence node-b --timeout 30
check_power "the chassis is off" 0
check "fence again: already off" 0 stonith_admin --fence node-b --timeout 30
check "monitor while the node is off" 0 stonith_admin --query device
check "unfence (on)" 0 stonith_admin --unfence node-b --timeout 30
check_power "the chassis is on" 1
check "reboot" 0 stonith_admin --reboot node-b --timeout 30
check_power "the chassis is on again" 1
echo stays-on 0 >$work/bmc/chassis.mode
check "a second device that gives up early" 0 \
    stonith_admin -R device -a fence_forewarn "${options[@]}" -o pcmk_host_list=node-b -o power_timeout=2
check "a BMC that accepts off and stays on: fencing fails" fails stonith_admin --fence node-b --timeout 10
check_power "the chassis is still on" 1
echo obedient 0 >$work/bmc/chassis.mode
check "and succeeds once it obeys" 0 stonith_admin --fence node-b --timeout 30
check_power "the chassis is off" 0
history() { stonith_admin --history node-b --verbose; }
expect="turning off of node-b failed" check "the history has the failure" 0 history
expect="6 events found" check "and what succeeded before and after it" 0 history
# The BMC answers no more, as one that died with the mains of its node: the second level has to do it.
check "unfence once more" 0 stonith_admin --unfence node-b --timeout 30
check "register a power strip" 0 stonith_admin -R strip -a fence_strip -o pcmk_host_list=node-b
check "the BMC is the first level" 0 stonith_admin --register-level node-b --index 1 --device device
check "the power strip is the second" 0 stonith_admin --register-level node-b --index 2 --device strip
kill -STOP $simulator
check "topology: the first level fails and the second succeeds" 0 stonith_admin --fence node-b --timeout 60
kill -CONT $simulator
check_power "the chassis is off" 0
expect="using device returned 1" check "by the first level it failed" 0 grep "Operation 'off'" $work/fenced.log
expect="using strip returned 0" check "by the second it succeeded" 0 grep "Operation 'off'" $work/fenced.log
expect="8 events found" check "the history has it once" 0 history
if grep -q fencepass $work/fenced.log; then
    bad=$((bad + 1))
    say "FAIL  the password is in the fencer's log"
else
    say "ok    the password is not in the fencer's log"
fi
[ $bad = 0 ] || {
    tail -n 40 $work/fenced.log >&2
    fail "$bad checks failed."
}
say "fencer-check: all checks passed."
