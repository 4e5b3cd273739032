"""A machine with a third disk that the profile does not list, and what earlier installations may have left on it."""

import struct

from machine import MIB, MachineCase

MIRROR = {"layout": "layout: mirror, volumes: {root: rest}", "further": ""}
POOL = {"layout": "layout: zfs, group: tank, raid: mirror, volumes: {root: shared}", "further": ""}


class SpareDiskCase(MachineCase):
    """lvm, mdadm and zpool write only to block devices, so their headers are written here."""

    def setUp(self):
        super().setUp()
        self.blank("vdc")
        self.partition("vdc", "unrelated")

    def write_volume_group(self, name, disk="vdc", start=MIB):
        self.write(disk, start + 512, b"LABELONE" + bytes(16) + b"LVM2 001")
        self.write(disk, start + 4096 + 40, struct.pack("<Q", 1536))
        # The first text is from before a renaming.
        self.write(disk, start + 4096 + 512, b"other {\n".ljust(1024, b"\0") + name.encode() + b" {\n")

    def write_array(self, name):
        """Writes the superblock of mdraid's format 1.2 into the partition."""
        block = bytearray(256)
        struct.pack_into("<II8x16s32s", block, 0, 0xa92b4efc, 1, b"made-up-array-id", name.encode())
        struct.pack_into("<Q", block, 144, 8)
        total = sum(struct.unpack("<64I", block))
        struct.pack_into("<I", block, 216, (total + (total >> 32)) & 0xffffffff)
        self.write("vdc", MIB + 4096, block)

    def write_pool(self, name):
        """Writes the first label of ZFS into the partition: a list with the pool's name, and four uberblocks."""
        value = name.encode().ljust(-(-len(name) // 4) * 4, b"\0")
        pair = struct.pack(">III4sIII", 28 + len(value), 32, 4, b"name", 9, 1, len(name)) + value
        self.write("vdc", MIB + 16 * 1024, bytes([1, 1, 0, 0]) + struct.pack(">II", 0, 1) + pair)
        for number in range(4):
            self.write("vdc", MIB + (128 + number) * 1024, struct.pack("<QQ", 0x00bab10c, 5000))
