"""What `imagegen image` refuses, before it makes a root file system."""

import os

from project import ProjectCase

ESP = "ESP: {size: 512MiB, type: esp, format: vfat, mount: /boot/efi}"
ISO = "imagegen image shop/web1 --format iso"


class RefusalCase(ProjectCase):
    def setUp(self) -> None:
        super().setUp()
        # A run that got as far as the root file system would fail there.
        (self.path / "no-cache").touch()
        self.project.environment["XDG_CACHE_HOME"] = str(self.path / "no-cache")


class Nodes(RefusalCase):
    def refused(self, reason: str, advice: str) -> None:
        findings = self.project.json("image", "web1", status=1)["diagnostics"]
        self.assertEqual({finding.get("code") for finding in findings}, {"NB050"}, findings)
        self.assertTrue(any(reason in one["message"] and advice in one["help"] for one in findings), findings)
        self.assertTrue(all(one["file"].startswith("profiles/shop/") for one in findings), findings)
        self.assertFalse((self.path / "out").exists())

    def test_layouts_that_need_a_kernel_name_the_installer(self) -> None:
        second = "disks: {b: {device: /dev/disk/by-id/virtio-b, serial: b, size: 8GiB%s}}"
        for reason, disk in [
            ("LVM", "layout: lvm, volumes: {root: rest}"),
            ("RAID", "layout: mirror, volumes: {root: rest}, " + second % ""),
            ("LUKS", "layout: single-ext4, encryption: {secret: disk}, volumes: {root: rest}"),
            ("btrfs", "layout: btrfs, volumes: {root: shared}"),
            ("xfs", "layout: single-ext4, volumes: {root: rest}, "
             + second % ", volumes: {data: {size: rest, format: xfs, mount: /srv}}"),
        ]:
            with self.subTest(reason):
                self.project.node(disk)
                self.refused(reason, ISO)

    def test_an_argument_of_mkfs_cannot_name_a_file_of_the_host(self) -> None:
        root = "root: {size: rest, format: ext4, mount: /, mkfs: [-L, root, -z, undo]}"
        self.project.node(f"layout: custom, partitions: {{{ESP}, {root}}}")
        self.refused("does not pass -z to mkfs.ext4", ISO)

    def test_a_bios_layout_without_room_for_an_esp_is_refused(self) -> None:
        partitions = "bios: {size: 1MiB, type: bios}, root: {size: 8100MiB, format: ext4, mount: /}"
        self.project.node(f"layout: custom, firmware: bios, partitions: {{{partitions}}}")
        self.refused("no room for an ESP", "type: esp")

    def test_a_nixos_node_is_sent_to_install(self) -> None:
        self.project.node(target='{nixos: "25.05"}', packages=None)
        self.refused("NixOS", "`imagegen install shop/web1`")

    def test_aarch64_is_refused_by_name(self) -> None:
        self.project.node(target='{distribution: debian, version: "13", architecture: aarch64}')
        self.refused("aarch64", "imagegen deploy")

    def test_another_distribution_is_refused_by_name(self) -> None:
        self.project.node(target='{distribution: ubuntu, version: "24.04"}')
        self.refused("ubuntu 24.04", "Debian 13")

    def test_a_node_needs_a_key(self) -> None:
        self.project.node(access="{ssh: 192.168.100.11}")
        self.refused("no key could log in", "authorized-keys")

    def test_a_node_needs_a_mac_address(self) -> None:
        self.project.node(mac=None)
        self.refused("network card", "add `mac`")

    def test_check_knows_that_kernel_arguments_reach_an_image(self) -> None:
        self.project.node(kernel="{arguments: [quiet]}")
        self.assertEqual(self.project.json("check", "web1")["summary"]["warning"], 0)

    def test_a_node_needs_a_disk_and_the_offered_one_will_do(self) -> None:
        self.project.node(None)
        self.refused("has no `disk`", "add `disk: ")
        offered = self.project.json("image", "web1", status=1)["diagnostics"][0]["help"].split("`")[1]
        with open(self.path / "profiles/shop/nodes/web1.yaml", "a") as profile:
            print(offered, file=profile)
        self.assertIn("XDG_CACHE_HOME", self.project.run("image", "web1", status=3)[1])

    def test_errors_of_the_profile_come_first(self) -> None:
        self.project.node("layout: single-ext4, volumes: {root: 9GiB}")
        self.assertEqual(self.project.json("image", "web1", status=1)["diagnostics"][0]["code"][:2], "DK")


class Words(RefusalCase):
    def test_only_image_takes_the_formats_of_images(self) -> None:
        for verb in "check", "lint", "graph":
            self.assertIn("--format raw is only available for image", self.project.run(verb, "--format", "raw", status=2)[1])
        self.assertIn("only available for check and lint", self.project.run("image", "web1", "--format", "sarif", status=2)[1])

    def test_a_format_must_not_contradict_the_name(self) -> None:
        answer = self.project.run("image", "web1", "--format", "json", "--format", "raw", "--to", "a.qcow2", status=2)[0]
        self.assertIn('"message": "--format raw contradicts the name a.qcow2"', answer)

    def test_a_name_must_not_promise_another_hypervisors_format(self) -> None:
        self.assertIn("qemu-img convert -O vpc", self.project.run("image", "web1", "--to", "a.vhd", status=2)[1])

    def test_missing_programs_are_named_with_their_packages(self) -> None:
        self.project.environment["PATH"] = str(self.path / "tmp")
        self.assertIn("mtools squashfs-tools qemu-utils`", self.project.run("image", "web1", status=3)[1])


class Media(RefusalCase):
    def test_a_trial_lists_the_disks_and_writes_nothing(self) -> None:
        self.project.node("layout: lvm, encryption: {secret: disk}, volumes: {root: rest}")
        answer = self.project.json("image", "web1", "--format", "iso", "--dry-run")
        self.assertEqual([(disk["serial"], disk["size"]) for disk in answer["disks"]], [("disk1", "8GiB")])
        self.assertEqual(answer["images"], [])
        self.assertFalse((self.path / "out").exists())

    def test_a_terminal_is_asked(self) -> None:
        keyboard, terminal = os.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        os.write(keyboard, b"n\n")
        self.project.run("image", "web1", "--to", "a.iso", status=1, stdin=terminal, stderr=terminal)
        said = b""
        while b"nothing was written" not in said:
            said += os.read(keyboard, 4096)
        self.assertRegex(said, rb"(?s)wipes these disks.*disk1.*Write it\?")
        self.assertFalse((self.path / "a.iso").exists())

    def test_what_the_installer_cannot_make_is_refused(self) -> None:
        for reason, keys in ("NixOS", {"target": '{nixos: "25.05"}', "packages": None}), ("network card", {"mac": None}):
            self.project.node(**keys)
            finding = self.project.json("image", "web1", "--format", "iso", status=1)["diagnostics"][0]
            self.assertEqual(finding["code"], "NB055")
            self.assertIn(reason, finding["message"])

    def test_only_a_medium_takes_an_answer(self) -> None:
        self.assertIn("--yes has no effect without --format iso", self.project.run("image", "web1", "--yes", status=2)[1])


class Places(RefusalCase):
    def test_only_an_image_of_imagegen_is_replaced(self) -> None:
        (self.path / "file").write_text("mine")
        (self.path / "directory").mkdir()
        (self.path / "link").symlink_to("file")
        (self.path / "dangling").symlink_to("nothing")
        os.mkfifo(self.path / "pipe")
        before = sorted(os.listdir(self.path))
        for name in "file", "directory", "link", "dangling", "pipe":
            self.assertIn("not replaced", self.project.run("image", "web1", "--to", name, status=1)[1])
        self.assertEqual(sorted(os.listdir(self.path)), before)
        self.assertEqual((self.path / "file").read_text(), "mine")

    def test_the_place_of_a_further_disk_is_guarded_too(self) -> None:
        self.project.node("layout: single-ext4, volumes: {root: rest}, disks: {b: {device: /dev/disk/by-id/virtio-b, "
                          "serial: b, size: 8GiB, volumes: {data: {size: rest, mount: /srv}}}}")
        (self.path / "a.b.raw").write_text("mine")
        self.assertIn("a.b.raw is not replaced", self.project.run("image", "web1", "--to", "a.raw", status=1)[1])

    def test_a_place_must_be_a_file_that_a_build_leaves_alone(self) -> None:
        for name, status, text in [
            ("", 2, "needs the name of a file"), ("tmp/", 2, "--to tmp/web1.qcow2"),
            ("out/shop/web1/a.raw", 2, "which a build replaces"), ("missing/a.raw", 3, "No such file or directory"),
        ]:
            self.assertIn(text, self.project.run("image", "web1", "--to", name, status=status)[1])
