"""A fleet with its own flake boots and installs its machines. RealNixOS/own_flake.py has the cases that need nixpkgs."""

import pathlib
import re
import shlex
import tempfile

from project import ProjectCase

KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example"
DEVICE = "/dev/disk/by-id/virtio-a"
DISK = f"disk: {{wipes: {{main: {{device: {DEVICE}, size: 20GiB}}}}}}"
BOOTING = f'mac: "52:54:00:00:01:01"\naccess: {{authorized-keys: [{KEY}]}}'
NIX = "export NIX_REMOTE=$PWD/store NIX_CONFIG='build-users-group ='; "


class OwnFlakeCase(ProjectCase):
    def setUp(self):
        self.path = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="own-")))
        self.profiles = self.path / "profiles/prod"
        (self.profiles / "nodes").mkdir(parents=True)
        self.write_fleet()
        self.write_node(DISK)
        self.write_flake("")
        self.type("git init -q; git add flake.nix")

    def write_fleet(self, identity="", network="", more=""):
        (self.profiles / "fleet.yaml").write_text(f"""fleet: {{schema: 1, name: prod, imagegen: 0.7.0{identity}}}
flake: ../..
networks: {{lan: {{cidr: 10.9.0.0/24{network}}}}}
{more}
""")

    def write_node(self, settings, name="a", number=11):
        (self.profiles / f"nodes/{name}.yaml").write_text(f"node: {name}\naddresses: {{lan: 10.9.0.{number}}}\n{settings}\n")

    def write_flake(self, config):
        (self.path / "flake.nix").write_text(f"{{ outputs = _: {{ nixosConfigurations.a.config = {{ {config} }}; }}; }}\n")


class Profiles(OwnFlakeCase):
    def test_a_node_can_have_a_card_disks_and_keys_beside_one_that_has_none(self):
        self.write_fleet(network=", gateway: 10.9.0.1, dns: [10.9.0.1]", more=f"defaults: {{access: {{authorized-keys: [{KEY}]}}}}")
        self.write_node(f'mac: "52:54:00:00:01:01"\nnetboot: {{serial: CZ1}}\ntarget: {{architecture: x86_64}}\n{DISK}')
        self.write_node("", "b", 12)
        self.assertEqual(self.type("imagegen check"), "checked: prod (2)\n")
        self.assertIn("give the node its `mac`", self.type("imagegen publish b --to pxe", 1))

    def test_a_boot_image_needs_a_key(self):
        self.write_node('mac: "52:54:00:00:01:01"')
        self.assertIn("no ssh key that may log in to its boot image", self.type("imagegen publish a --to pxe", 1))

    def test_keys_for_a_boot_image_are_reported_until_a_node_has_a_card(self):
        self.write_fleet(network=", gateway: 10.9.0.1")
        self.write_node(f"access: {{authorized-keys: [{KEY}]}}")
        said = self.type("imagegen check")
        for key in "networks.lan.gateway", "access.authorized-keys":
            self.assertIn(f"{key} has no effect", said)
        self.assertIn("give a node its `mac`", said)
        self.write_node(BOOTING)
        self.assertEqual(self.type("imagegen check"), "checked: prod (1)\n")

    def test_a_layout_a_file_and_keep_are_refused(self):
        kept = f"{{layout: lvm, device: {DEVICE}, size: 20GiB, volumes: {{root: rest}}, disks: {{data: {{device: /dev/vdb, size: 1TB, keep: true}}}}}}"
        for disk in kept, "disks.nix", "{file: disks.nix}", "{firmware: bios}", f"{{device: {DEVICE}, size: 20GiB}}":
            self.write_node(f"disk: {disk}")
            self.assertIn("`disk: {wipes: {main: {device:", self.type("imagegen check"), disk)
            self.assertIn("has no disk in its profile", self.type("imagegen install a --yes", 1))
        self.write_node(DISK.replace("{wipes", "{disks: {data: {device: /dev/vdb, size: 1TB, keep: true}}, wipes"))
        self.assertIn("leave a disk to keep out of both", self.type("imagegen install a --yes", 1))
        self.write_node(DISK.replace("20GiB", "20GiB, keep: true"))
        self.assertIn("`keep`, which disko would ignore", self.type("imagegen install a --yes", 1))
        self.write_node(DISK.replace(", size: 20GiB", ""))
        self.assertIn("needs size", self.type("imagegen check", 1))


class Command(OwnFlakeCase):
    def test_only_a_fleet_that_says_it_has_not_formed_gets_the_command(self):
        for identity in "", ", formed: true":
            self.write_fleet(identity)
            self.assertNotIn("nixos-anywhere", self.type("imagegen build a"))
        self.write_fleet(", formed: false")
        self.write_node("configuration: Web 1\naccess: {port: 2200}")
        said = self.type("imagegen build a")
        self.assertRegex(said, "(?s)it checks no disk.*add --disk-encryption-keys")
        (command,) = [shlex.split(line) for line in said.splitlines() if line.startswith("    nixos-anywhere")]
        self.assertEqual(command[1:], ["--flake", f"git+file://{self.path}#Web%201", "--build-on", "local", "--ssh-port", "2200",
                                       "--target-host", "root@10.9.0.11"])
        self.assertFalse((self.path / "out").exists())

    def test_no_command_is_printed_that_would_copy_secrets_to_the_store(self):
        self.write_fleet(", formed: false")
        said = self.type("rm -rf .git; imagegen build a", 1)
        self.assertIn("RO070", said)
        self.assertNotIn("nixos-anywhere", said)

    def test_options_for_generated_files_are_refused(self):
        for option in "--boot-image", "--extra-files":
            self.assertIn(f"{option} has no effect", self.type(f"imagegen build a {option}", 2))


class Refusals(OwnFlakeCase):
    def install(self, options="", status=1):
        return self.type(f"{NIX}imagegen install a --yes {options}", status)

    def test_a_configuration_needs_disko_and_sshd(self):
        said = self.install()
        self.assertIn("has no disko layout", said)
        self.assertIn("has no sshd", said)

    def test_the_devices_of_disko_must_be_those_of_the_profile(self):
        def refusal(disks):
            self.write_flake(f"services.openssh.enable = true; disko.devices.disk = {{ {disks} }};")
            return self.install()

        self.assertIn(f'''change the `device` of disko's disk one to "{DEVICE}"''', refusal('one.device = "/dev/sda";'))
        for disks in (f'one.device = "{DEVICE}"; two.device = "/dev/sdb";', f'one.device = "{DEVICE}"; two.device = "{DEVICE}";',
                      f'one = {{ device = "{DEVICE}"; content.device = "/dev/sdb"; }};'):
            self.assertRegex(refusal(disks), f"wipes {DEVICE}, /dev/.*, but its profile allows {DEVICE}\n")

    def test_a_node_without_disks_is_told_the_key(self):
        self.write_node("")
        self.assertIn("add `disk: {wipes:", self.install())

    def test_files_that_would_be_ignored_or_are_unusable_are_refused(self):
        self.type("mkdir files; echo secret >key; touch empty")
        for options, cause in (("--extra-files missing", "missing"), ("--extra-files b=files", "files for b"),
                               ("--extra-files files --extra-files a=files", "for all nodes and for a single one"),
                               ("--disk-key key", "/tmp/disk.key=FILE"), ("--disk-key '/tmp/a b=key'", "/tmp/disk.key=FILE"),
                               ("--disk-key /tmp/key=empty", "is empty"), ("--disk-key /tmp/key=missing", "missing"),
                               ("--disk-key /tmp/key=key --disk-key /tmp/key=key", "twice")):
            self.assertIn(cause, self.install(options, 2), options)
        self.assertIn("only works in a fleet with `flake`", self.type("imagegen init -q; imagegen install starter --extra-files files", 2))

    def test_a_file_that_is_part_of_the_flake_stops_the_installation_before_nix_copies_it(self):
        self.type("mkdir -p files/etc; echo hunter2 | tee key >files/etc/token; chmod 600 files/etc/token; git add files key; cp -a files copies")
        for options in "--extra-files files", "--disk-key /tmp/key=key", "--extra-files copies", "--disk-key /tmp/key=<(echo hunter2)":
            self.assertIn("RO070", self.install(options))
        self.type("! grep -rs hunter2 store")

    def test_an_untidy_directory_is_refused_until_the_printed_commands_have_run(self):
        self.type("(umask 077; mkdir -p files/var/lib files/.git); echo hunter2 | tee key >files/luks; echo key >files/ssh_host_rsa_key")
        options = "--extra-files files --disk-key /tmp/key=key"
        self.assertIn("as /.git", self.install(options))
        self.type("rmdir files/.git")
        for _ in range(4):
            self.type(re.search("`(chmod [^`]*)`", self.install(options))[1])
        self.assertIn("has no disko layout", self.install(options))
