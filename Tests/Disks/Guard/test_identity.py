"""How a profile names its machine and its disks, and what keeps a machine from fitting."""

from machine import DEBIAN, NIXOS, MachineCase, bay, imagegen, project, shell

SERIALS = {"first": "serial: sdA", "second": "serial: B"}


class Identity(MachineCase):
    def test_serial_numbers_alone_find_the_disks(self):
        self.blank("vda", "B")
        self.assertIn("with serial number sdA is not there", self.network(**SERIALS))
        self.blank("vdb", "sdA")
        self.used("vda")
        self.assertEqual(self.network(**SERIALS), "format keep")
        self.assertEqual((self.path / "run/target").read_text(), "vdb\n")
        self.assertEqual(self.running(**SERIALS), "")

    def test_the_virtual_machine_gets_the_serial_numbers_which_no_second_node_may_have(self):
        path = project(DEBIAN, more="outputs+: [vm, report]", **SERIALS)
        self.assertNotIn("[DK", imagegen("build --all", path))
        shell("grep -r serial=sdA out/rack/n1/vm && grep -r serial=B out/rack/n1/vm && ! grep -r by-serial out/rack/n1/report", path)
        shell("sed 's/n1/n2/; s/01:01/01:02/; s/100.11/100.12/' n1.yaml >n2.yaml", path / "profiles/rack/nodes")
        self.assertIn("sdA is already the disk of n1", imagegen("check", path, check=False))

    def test_a_device_is_needed_where_a_path_is_opened(self):
        said = imagegen("check", project(NIXOS, **SERIALS), check=False)
        self.assertEqual(said.count("error[PR023]: a disk needs device on NixOS"), 2, said)
        said = imagegen("image n1 --format iso --dry-run", project(DEBIAN, "swap: {encrypt: true}", **SERIALS), check=False)
        self.assertIn("add its `device`", said)

    def test_a_misplaced_keep_is_sent_to_a_further_disk(self):
        for profile in {"first": bay(1) + ", keep: true"}, {"further": "volumes: {srv: {size: rest, keep: true}}"}:
            said = imagegen("check", project(DEBIAN, **profile), check=False)
            self.assertRegex(said, "help: .*an additional disk in `disks`")

    def test_two_paths_to_one_disk_are_told_from_two_disks(self):
        for name, serial in ("vda", "sdA"), ("vdb", "B"), ("vdc", "sdA"):
            self.blank(name, serial)
        self.type("echo naa.51 | tee block/vda/wwid block/vdc/wwid")
        named = {"first": "device: /dev/disk/by-id/wwn-0x51"}
        for profile in SERIALS, named:
            self.assertIn("multipath is unsupported", self.network(**profile))
        self.type("echo naa.52 >block/vdc/wwid")
        self.assertIn("a path with the world wide name", self.network(**SERIALS))
        self.assertEqual(self.network(**named), "format format")

    def test_a_uuid_fits_in_either_byte_order(self):
        for start, fits in ("520a1e3f-4b7a-394c", True), ("3F1E0A52-7A4B-4C39", True), ("3f1e0a52-4b7a-394c", False):
            self.type(f"echo {start}-9d5e-0a1b2c3d4e5f >dmi/product_uuid")
            said = self.network(facts="uuid 520a1e3f-4b7a-394c-9d5e-0a1b2c3d4e5f\n")
            self.assertIn("format format" if fits else "its firmware has the uuid", said)
