#!/bin/sh
# imagegen-forget DISK: makes a disk forget whose it was, so that another node may have it. Nothing else on it changes.
# Written by imagegen.
[ -n "$1" ] || { echo "usage: imagegen-forget DISK, such as vda" >&2; exit 2; }
mark=$(imagegen-mark "$1") || exit
# Without a mark, these sectors may hold a file system's data.
[ -n "$mark" ] || exit 0
echo "$mark"
dd if=/dev/zero of="${IMAGEGEN_DEVICES:-/dev}/$1" bs=4096 seek=255 count=1 conv=notrunc,fsync 2> /dev/null
