#!/bin/bash
# CPU time and peak memory of `forewarn assess` on kernel logs full of errors. Use release builds.
# Usage: lab/bench/bench-assess.sh FOREWARN [OTHER_FOREWARN...]
# Equal seconds per 10 MB at every size mean linear time; a second program gives the ratio between versions.
set -euo pipefail
[ $# -gt 0 ] || { echo "usage: $0 FOREWARN [OTHER_FOREWARN...]" >&2; exit 64; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

make_log() {
    awk -v size="$1" 'BEGIN {
        m[0] = "sd 2:0:1:0: [sdc] tag#%d Sense Key : Medium Error [current]"
        m[1] = "blk_update_request: critical medium error, dev sdc, sector %d op 0x0:(READ) flags 0x0"
        m[2] = "EDAC MC0: 1 CE memory read error on CPU_SrcID#0_Chan#1_DIMM#0 (channel:1 slot:0 page:0x%x)"
        m[3] = "ata3.00: exception Emask 0x0 SAct 0x%x SErr 0x0 action 0x6 frozen"
        m[4] = "pcieport 0000:00:1c.0: PCIe Bus Error: severity=Corrected, type=Physical Layer, id=%x"
        m[5] = "EXT4-fs error (device sdc1): ext4_find_entry:1455: inode #%d: comm ls: reading directory"
        m[6] = "igb 0000:01:00.0 eno1: igb: eno1 NIC Link is Down (%d)"
        m[7] = "nvme nvme0: I/O %d QID 3 timeout, aborting"
        for (i = 0; total < size; i++) {
            line = sprintf("Mar  4 11:42:17 node1 kernel: [%12.6f] " m[i % 8], i / 100, i)
            print line
            total += length(line) + 1
        }
    }'
}

for megabytes in ${MEGABYTES:-5 10 20}; do
    make_log $((megabytes * 1000000)) >"$work/log"
    for program in "$@"; do
        status=0
        /usr/bin/time -q -f '%U %S %M' -o "$work/time" "$program" assess "$work/log" >/dev/null || status=$?
        [ "$status" = 2 ] || { echo "$program exited with $status; expected 2 (failing)" >&2; exit 1; }
        awk -v size="$megabytes" '{
            printf "%3d MB  %5.2f s CPU  %5.2f s per 10 MB  %4d MB memory  ",
                size, $1 + $2, ($1 + $2) * 10 / size, $3 * 1024 / 1e6
        }' "$work/time"
        printf '%s\n' "$program"
    done
done
