"""Disks on which the layout cannot be created are refused before the first write, and only those."""

from machine import PARTITIONED, MachineCase, armed, published

SMALL, EMULATED, LARGE = (512, 512), (512, 4096), (4096, 4096)
JOINED = {"further": ""}
ENCRYPTED = "layout: lvm, volumes: {root: rest}, encryption: {secret: disk}"
ESP = "ESP: {size: 512MiB, type: esp, format: vfat, mount: /boot/efi}"
POOL = "groups: {pool: {root: {size: rest, format: ext4, mount: /}}}"


def custom_layout(first, second, more=""):
    """Returns a profile whose two disks each have one partition with these contents."""
    return {"layout": f"layout: custom, partitions: {{{ESP}, one: {{size: rest, {first}}}}}, {POOL}{more}",
            "further": f"partitions: {{two: {{size: rest, {second}}}}}"}


class SectorSizes(MachineCase):
    def verdict(self, first, second, **profile):
        self.set_sectors("vda", *first)
        self.set_sectors("vdb", *second)
        return self.network(**profile)

    def test_a_volume_group_needs_one_logical_sector_size(self):
        for first, second in (SMALL, SMALL), (LARGE, LARGE), (SMALL, EMULATED):
            self.assertEqual(self.verdict(first, second, **JOINED), "format format")
        self.assertIn("cannot mix sectors of 4096 bytes on main with 512 bytes on backup", self.verdict(LARGE, SMALL, **JOINED))
        self.assertIn("give one of them volumes of its own", self.verdict(SMALL, LARGE, **JOINED))
        self.assertIn("cannot mix", (self.path / "run/fit").read_text())
        self.assertRegex(self.running(**JOINED), "^unfit volume group .* cannot mix")
        self.assertEqual(self.verdict(SMALL, LARGE, further=PARTITIONED), "format format")

    def test_arrays_and_btrfs_take_mixed_sizes(self):
        for layout in "layout: mirror, volumes: {root: rest}", "layout: btrfs, raid: raid1, volumes: {root: shared}":
            self.assertEqual(self.verdict(SMALL, LARGE, layout=layout, **JOINED), "format format")

    def test_luks_has_the_physical_sector_size(self):
        self.assertIn("512 bytes in LUKS on main with 4096 bytes in LUKS on backup",
                      self.verdict(SMALL, EMULATED, layout=ENCRYPTED, **JOINED))
        self.assertEqual(self.verdict(LARGE, EMULATED, layout=ENCRYPTED, **JOINED), "format format")

    def test_arguments_of_cryptsetup_set_the_size(self):
        for arguments, first, second in ("--sector-size, '4096'", SMALL, LARGE), ("--type=luks1", SMALL, EMULATED):
            content = f"luks: {{secret: disk, cryptsetup: [{arguments}], group: pool}}"
            self.assertEqual(self.verdict(first, second, **custom_layout(content, content)), "format format")

    def test_an_array_in_a_volume_group_has_its_largest_size(self):
        self.blank("vdc")
        profile = custom_layout("array: data", "array: data", ", arrays: {data: {level: raid1, group: pool}}")
        profile["others"] = ', third: {device: "/dev/disk/by-path/pci-0000:00:03.0", size: 8GiB, group: pool}'
        self.assertIn("4096 bytes on backup and main", self.verdict(SMALL, LARGE, **profile))
        self.set_sectors("vdc", *LARGE)
        self.assertEqual(self.verdict(SMALL, LARGE, **profile), "format format format")

    def test_a_size_that_cannot_be_read_is_no_match(self):
        self.type("rm -r block/*/queue")
        self.assertIn("sector size of a disk in volume group", self.network(**JOINED))

    def test_debians_installer_checks_them_in_a_boot_image_of_an_earlier_version(self):
        self.assertEqual(self.network(**JOINED), "format format")
        self.set_sectors("vdb", *LARGE)
        self.type(f"""cp {armed(**JOINED)}/{{prepare,settings,sectors}} . && cp {published(**JOINED)}/sbin/imagegen-fact tools/
            sed -i 's, /run/, run/,g; s,/sys/firmware,sys/firmware,' prepare && echo 52:54:00:00:01:01 >run/mac
            ln -s . run/imagegen && ln -s /bin/true tools/imagegen-claim""")
        self.assertRegex(self.type("sh prepare", check=False).stdout, "^volume group .* cannot mix .*\n$")


class WriteProtection(MachineCase):
    def test_a_read_only_disk_is_refused_unless_it_is_kept(self):
        self.type("echo 1 >block/vdb/ro")
        for way in self.network, self.disko, self.running:
            self.assertIn("disk backup (vdb) is read-only", way(further=PARTITIONED))
        self.used("vdb", "backup keep")
        self.assertEqual(self.network(), "format keep")
