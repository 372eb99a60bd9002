#!/bin/bash
# outlet.sh STRIP -g|-n|-s OID [TYPE VALUE]: the outlets of a power strip, as a `pass` program of snmpd.conf(5).
# The OID ends with the outlet's number; 1 is on and 2 is off. Only outlets with a node exist.
strip=$1 request=$2 oid=$3 value=${5:-}
nodes=(none node-{a..p})
node=${nodes[${oid##*.}]:-none}
if [ ! -d "$FOREWARN_LAB_RUN/$node" ]; then
    [ "$request" != -s ] || echo not-writable
    exit 0
fi

switch() {
    echo "$EPOCHREALTIME $strip $1" >>"$FOREWARN_LAB_RUN/$node/outlets.log"
    "$FOREWARN_LAB/lab" outlet "$node" "$strip" "$1" &>>"$FOREWARN_LAB_RUN/appliances/strip-$strip.log" ||
        echo inconsistent-value
}

if [ -e "$FOREWARN_LAB_RUN/$node/supply-$strip.off" ]; then state=2; else state=1; fi
case $request$value in
-g) printf '%s\ninteger\n%s\n' "$oid" $state ;;
# A client repeats its request after a second.
"-s$state") ;;
-s1) switch on ;;
-s2) switch off ;;
-s*) echo wrong-value ;;
esac
