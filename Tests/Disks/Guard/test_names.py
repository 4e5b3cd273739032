"""A disk that the profile does not list must not have a name by which the installation finds its own devices."""

import os

from machine import MIB, NIXOS, SIZE, bay
from spare_disk import MIRROR, POOL, SpareDiskCase

FITS = "format format"


class Names(SpareDiskCase):
    def test_a_volume_group(self):
        self.write_volume_group("pool")
        for way in self.network, self.running:
            self.assertRegex(way(), "vdc .* volume group named pool too.*disk.group")
        self.assertEqual(self.network(first=bay(1) + ", group: other"), FITS)
        self.swap("vda", "vdc")
        self.assertEqual(self.network(), FITS)

    def test_a_volume_group_on_an_array_that_the_kernel_has_assembled(self):
        self.type(f"mkdir -p block/vdc/holders/md127 && echo 8192 >block/vdc/holders/md127/size && truncate -s {4 * MIB} dev/md127")
        self.assertEqual(self.network(), FITS)
        self.write_volume_group("pool", "md127", start=0)
        self.assertRegex(self.network(), "vdc .* volume group named pool too")

    def test_the_label_of_a_partition_matters_only_to_nixos(self):
        self.assertEqual(self.network(target=NIXOS), FITS)
        self.partition("vdc", "disk-main-ESP")
        self.assertEqual(self.network(), FITS)
        self.assertIn("vdc is not in the profile and has a partition labelled disk-main-ESP too", self.running(target=NIXOS))
        refusal = self.network(target=NIXOS)
        self.assertIn("run wipefs --all /dev/vdc1 /dev/vdc", refusal)
        # The test's partitions are no devices, and its disks are files.
        self.follow(refusal.replace("/dev/vdc1", "--force"))
        self.assertEqual(self.network(target=NIXOS), FITS)

    def test_a_table_on_a_disk_with_large_sectors(self):
        self.partition("vdc", "disk-main-ESP")
        with open(self.path / "dev/vdc", "rb") as disk:
            header, entries = os.pread(disk.fileno(), 512, 512), os.pread(disk.fileno(), 16384, 1024)
        self.write("vdc", 4096, header.ljust(4096, b"\0") + entries)
        self.write("vdc", 1024, bytes(512))
        self.set_sectors("vdc", 4096, 4096)
        self.type(f"mkdir block/vdc/vdcp1 && cd $_ && echo 1 >partition && echo 2048 >start && echo {SIZE // 1024} >size")
        self.assertIn("a partition labelled disk-main-ESP", self.network(target=NIXOS))

    def test_an_array_for_any_host_or_for_this_one(self):
        for name in "any:data", "n1:data":
            self.write_array(name)
            self.assertIn("vdc is not in the profile and has an array named data too", self.network(target=NIXOS, **MIRROR))
        self.assertEqual(self.network(**MIRROR), FITS)
        for name in "other:data", "any:database":
            self.write_array(name)
            self.assertEqual(self.network(target=NIXOS, **MIRROR), FITS)

    def test_a_pool(self):
        self.write_pool("tank")
        self.assertRegex(self.network(target=NIXOS, **POOL), "vdc .* ZFS pool named tank too.*disk.group")
        self.write_pool("data")
        self.assertEqual(self.network(target=NIXOS, **POOL), FITS)

    def test_a_failure_of_blkid_is_not_taken_for_a_disk_without_names(self):
        self.type("""printf '#!/bin/sh\\ncase "$*" in *vdc) exit 4 ;; esac\\nexec %s "$@"\\n' "$(command -v blkid)" >tools/blkid
            chmod +x tools/blkid""")
        self.assertIn("blkid cannot tell which names it has", self.running(target=NIXOS, **POOL))
