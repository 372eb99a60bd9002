#!/bin/bash
# chassis.sh NAME get|set PARAMETER [VALUE] ...: the chassis of an emulated server, copied into its directory and asked
# by ipmi_sim through popen(3). The power is the machine's process: on while that lives, and off is SIGKILL.
here=${0%/*}
verb=$2
shift 2

is_on() {
    local pid stat
    { read -r pid <"$here/machine.pid" && read -r -a stat <"/proc/$pid/stat"; } 2>/dev/null || return
    # A killed QEMU is a zombie while its other threads still hold the locks on its drives.
    [ "${stat[2]}" != Z ] || [ "${stat[19]}" -gt 1 ]
}

off() {
    if is_on; then kill -KILL "$(<"$here/machine.pid")"; fi
    while is_on; do sleep 0.02; done
    rm -f "$here/machine.pid"
}

on() {
    is_on && return
    (
        # ipmi_sim leaves its sockets open across exec, and waits until standard output is closed.
        for descriptor in /proc/"$BASHPID"/fd/*; do eval "exec ${descriptor##*/}>&-"; done
        mapfile -t argv <"$here/machine.argv"
        exec setsid "${argv[@]}" </dev/null >>"$here/machine.log" 2>&1
    ) &
    echo $! >"$here/machine.pid"
}

if [ "$verb" = get ]; then
    for parameter in "$@"; do
        case $parameter in
        power) if is_on; then echo power:1; else echo power:0; fi ;;
        boot) echo boot:default ;;
        *) exit 1 ;;
        esac
    done
    exit 0
fi
echo "$EPOCHREALTIME $*" >>"$here/chassis.log"
while [ $# -ge 2 ]; do
    case $1 in
    power) if [ "$2" = 1 ]; then on; else off; fi ;;
    reset) off && on ;;
    boot | shutdown | identify) ;;
    *) exit 1 ;;
    esac
    shift 2
done
