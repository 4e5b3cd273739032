"""What an ISO image would be allowed to wipe, what `image` warns of, and the fleet of `init --vm`."""

import datetime
import os
import re
import shlex
import subprocess

from project import KEY, PLAIN, ProjectCase

DISKS = PLAIN + """, disks: {
  srv: {device: /dev/disk/by-id/virtio-S1, serial: S1, size: 1GiB, format: ext4, mount: /srv},
  vault: {device: /dev/disk/by-id/virtio-S2, size: 1GiB, volumes: {vault: rest}, keep: true}}"""
ISO = "image", "web1", "--format", "iso", "--dry-run"


class Orders(ProjectCase):
    def setUp(self):
        super().setUp()
        self.project.node(DISKS)

    def fates(self, *options):
        return [disk["fate"] for disk in self.project.json(*ISO, *options)["disks"]]

    def days(self, *options):
        expires = self.project.json(*ISO, *options).get("expires")
        return expires and round((datetime.datetime.fromisoformat(expires) - datetime.datetime.now(datetime.UTC)).total_seconds() / 86400)

    def test_a_further_disk_is_wiped_only_by_the_option_that_the_table_offers(self):
        self.assertEqual(self.fates(), ["wiped", "blank-only", "kept"])
        offered = re.search(r"needs (--wipe \S+)", self.project.run(*ISO)[1])[1].split()
        for options in offered, ["--wipe", "S1"], ["--wipe", "/dev/disk/by-id/virtio-S1"]:
            self.assertEqual(self.fates(*options), ["wiped", "wiped", "kept"])

    def test_wipe_must_name_a_disk_that_is_not_kept(self):
        self.assertIn("the names are: main, srv", self.project.run(*ISO, "--wipe", "svr", status=2)[1])
        self.assertIn("remove `keep` from the disk vault", self.project.run(*ISO, "--wipe", "S2", status=2)[1])
        self.assertIn("no effect without --format iso", self.project.run("image", "web1", "--wipe", "srv", status=2)[1])

    def test_a_medium_expires_after_seven_days_unless_it_is_told_otherwise(self):
        self.assertEqual([self.days(), self.days("--expires", "30d"), self.days("--expires", "never")], [7, 30, None])
        for word in "7", "0s", "-1d", "tomorrow", "999999w", "":
            self.assertIn("--expires needs a span of time", self.project.run(*ISO, f"--expires={word}", status=2)[1])

    def test_a_node_without_a_way_out_gets_a_warning_whose_help_ends_it(self):
        fleet = self.path / "profiles/shop/fleet.yaml"
        whole = fleet.read_text()
        fleet.write_text(re.sub(r"gateway: .*\], ", "", whole))
        (finding,) = self.project.json(*ISO)["diagnostics"]
        self.assertEqual(finding["code"], "NB056")
        self.assertIn("add `gateway` and `dns` to the network lan", finding["help"])
        fleet.write_text(whole)
        self.assertEqual(self.project.json(*ISO)["diagnostics"], [])

    def test_a_script_needs_yes(self):
        # Without its programs, a command that goes on ends with 3.
        self.project.environment["PATH"] = str(self.path / "tmp")

        def said(*options, status):
            return self.project.run("image", "web1", "--to", "a.iso", *options, status=status, stdin=subprocess.DEVNULL)[1]

        self.assertRegex(said(status=1), "(?s)--yes.*nothing was written")
        self.assertNotIn("--yes", said("--yes", status=3))

    def test_a_mirror_needs_a_scheme_that_apt_knows(self):
        for mirror in "htp://me:hidden@mirror.invalid/debian", "deb htps://mirror.invalid trixie main", "://mirror.invalid":
            said = self.project.run(*ISO, "--mirror", mirror, status=2)[1]
            self.assertNotIn("hidden", said)
        for mirror in re.search(r"such as (\S+),", said)[1], "copy:///srv/debian", "deb [trusted=yes] https://mirror.invalid trixie main":
            self.project.run(*ISO, "--mirror", mirror)

    def test_a_missing_file_of_sources_is_named(self):
        self.assertIn("sources.lst", self.project.run(*ISO, "--mirror", "sources.lst", status=3)[1])


class Starter(ProjectCase):
    def setUp(self):
        super().setUp()
        (self.path / ".ssh").mkdir()
        self.project.environment = {name: value for name, value in self.project.environment.items() if name != "SSH_AUTH_SOCK"}
        self.project.environment["HOME"] = str(self.path)

    def test_its_next_steps_lead_to_an_image_without_a_finding(self):
        (self.path / ".ssh/id_ed25519.pub").write_bytes(f"{KEY}: #'s laptop\r\n".encode())
        for place in "profiles/web", "my fleets/db":
            said = self.project.run("init", place, "--vm")[1]
            self.assertIn("libvirt's default network", said)
            self.assertIn(KEY.split()[1], (self.path / place / "fleet.yaml").read_text())
            secrets, image = (shlex.split(line) for line in re.findall(r"`imagegen ([^`]*)`", said))
            self.project.run(*secrets)
            self.assertEqual(self.project.json(*image, "--format", "iso", "--dry-run")["diagnostics"], [])
            self.assertEqual(self.project.json("check", "--profiles", place)["diagnostics"], [])

    def test_without_a_key_it_writes_nothing_and_says_how_to_make_one(self):
        self.assertIn("`ssh-keygen -t ed25519`", self.project.run("init", "--vm", status=3)[1])
        self.assertEqual(os.listdir(self.path / "profiles"), ["shop"])

    def test_it_is_not_combined_with_another_kind_of_fleet(self):
        for other in ["--nixos"], ["--flake", "."], ["--app", "x"]:
            self.project.run("init", "--vm", *other, status=2)
