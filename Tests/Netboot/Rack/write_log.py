"""Replays the beginning of what QEMU's blklogwrites recorded (the format of Linux's dm-log-writes).

usage: write_log.py LOG               prints the number of writes, then the numbers of those that touch the disk's mark
       write_log.py LOG COUNT DISK    writes the first COUNT of them to an empty disk
"""
import os
import struct
import subprocess
import sys

DISCARD, MARK = 4, 2040


def writes(log):
    """Sector, number of bytes, and where the data is in the log; None for a discard."""
    log.seek(512)
    while len(head := log.read(512)) == 512:
        sector, sectors, flags = struct.unpack_from("<QQQ", head)
        if sectors and flags & DISCARD:
            yield sector, sectors * 512, None
        elif sectors:
            yield sector, sectors * 512, log.tell()
            log.seek(sectors * 512, os.SEEK_CUR)


def main(path, count=None, disk=None):
    with open(path, "rb") as log:
        entries = list(writes(log))
        if disk is None:
            print(len(entries), *(index + 1 for index, (at, size, _) in enumerate(entries) if at <= MARK < at + size // 512))
            return
        with open(disk, "r+b") as target:
            for sector, size, place in entries[:int(count)]:
                if place is None:
                    subprocess.run(["fallocate", "--punch-hole", "-o", str(sector * 512), "-l", str(size), disk], check=True)
                else:
                    os.copy_file_range(log.fileno(), target.fileno(), size, place, sector * 512)


main(*sys.argv[1:])
