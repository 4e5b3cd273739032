"""`install` examines a user's own flake with the real Nix, nixpkgs, disko, sops-nix and impermanence.

No machine answers here, so a configuration that passes ends with that. Tests/VM/machines-own-flake installs one.
It reads $NIXOS_SOURCE, $DISKO_SOURCE, $SOPS_NIX_SOURCE and $IMPERMANENCE_SOURCE.
"""

import pathlib
import re
import subprocess
import sys
import tempfile

from nixpkgs_copy import find_source, nixpkgs_directory
from real_nixos import ROOT, disko_directory, nix_programs

sys.path.append(str(ROOT / "Tests/Tool/Commands"))

import test_own_flake as own

FLAKE = """{{
  inputs.nixpkgs.url = "path:{nixpkgs}";
  inputs.disko = {{ url = "path:{disko}"; flake = false; }};
  inputs.sops = {{ url = "path:{sops}"; flake = false; }};
  inputs.impermanence = {{ url = "path:{impermanence}"; flake = false; }};
  outputs = inputs: {{
    nixosConfigurations = inputs.nixpkgs.lib.genAttrs [ "a" "b" ] (name: inputs.nixpkgs.lib.nixosSystem {{
      specialArgs = {{ inherit inputs name; }};
      modules = [ "${{inputs.disko}}/module.nix" ./machine.nix ./change.nix ];
    }});
  }};
}}
"""
MACHINE = """{ lib, name, ... }: {
  nixpkgs.hostPlatform = "x86_64-linux";
  system.stateVersion = "26.05";
  services.openssh.enable = true;
  boot.loader.systemd-boot.enable = lib.mkDefault true;
  disko.devices.disk.first = { type = "disk"; device = "/dev/disk/by-id/virtio-${name}"; content = { type = "gpt"; partitions = {
    esp = { size = "1G"; type = "EF00"; content = { type = "filesystem"; format = "vfat"; mountpoint = "/boot"; }; };
    root = { size = "100%"; content = lib.mkDefault { type = "filesystem"; format = "ext4"; mountpoint = "/"; }; };
  }; }; };
}
"""
ROOT_CONTENT = "disko.devices.disk.first.content.partitions.root.content"
LUKS = ROOT_CONTENT + ' = { type = "luks"; name = "system"; %s content = { type = "filesystem"; format = "ext4"; mountpoint = "/"; }; };'
IN_MEMORY = ROOT_CONTENT + """ = { type = "filesystem"; format = "ext4"; mountpoint = "/nix"; };
  disko.devices.nodev."/".fsType = "tmpfs";"""


class Examination(own.OwnFlakeCase):
    @classmethod
    def setUpClass(cls):
        cls.store = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="store-", dir="/var/tmp")))
        cls.nix = (f"export PATH={nix_programs()}:$PATH NIX_REMOTE={cls.store}/store XDG_CACHE_HOME={cls.store}/cache "
                   "NIX_CONFIG=$'build-users-group =\\nexperimental-features = nix-command flakes'; ")

    def setUp(self):
        super().setUp()
        (self.path / "flake.nix").write_text(FLAKE.format(
            nixpkgs=nixpkgs_directory(), disko=disko_directory(), sops=find_source("SOPS_NIX_SOURCE", "flake.nix"),
            impermanence=find_source("IMPERMANENCE_SOURCE", "flake.nix")))
        (self.path / "machine.nix").write_text(MACHINE)
        self.change("")
        self.type(f"git add *.nix; cp {self.store}/flake.lock . || true; {self.nix} nix flake lock; git add flake.lock; cp flake.lock {self.store}")

    def change(self, module):
        (self.path / "change.nix").write_text(f"{{ inputs, lib, ... }}: {{ {module} }}\n")

    def refusal(self, options=""):
        return self.type(f"{self.nix} imagegen install a --yes {options}", 1)

    def assert_accepted(self, options=""):
        said = self.type(f"{self.nix} imagegen install a --yes {options}", 3)
        self.assertEqual(said.count("error["), 1, said)
        return said

    def write_key(self, path):
        self.type(f"mkdir -p $(dirname files{path}); ssh-keygen -q -t ed25519 -N '' -f files{path}")

    def test_the_guard_knows_the_disks_by_the_names_in_the_profile_and_the_flake_is_unchanged(self):
        before = self.type("git status --porcelain; cat *.nix flake.lock")
        self.assert_accepted()
        self.assertEqual(self.type("git status --porcelain -- . ':!.cache' ':!.local' ':!.ssh'; cat *.nix flake.lock"), before)
        scripts = "".join(file.read_text() for file in self.store.glob("store/nix/store/*-guarded-diskoScript.drv"))
        for fact in f"disk main {own.DEVICE} - {20 << 30}", "system main", "partition-label disk-first-root", "owner=prod/a":
            self.assertIn(fact, scripts)

    def test_a_disk_key_must_be_given_and_stays_out_of_the_store(self):
        self.change(LUKS % "")
        self.assertIn("asks for a passphrase", self.refusal())
        own_mounts = """disko.enableConfig = false; fileSystems."/" = { device = "/dev/mapper/system"; fsType = "ext4"; };
            fileSystems."/boot" = { device = "/dev/vda1"; fsType = "vfat"; };"""
        for more in "", own_mounts:
            self.change(LUKS % 'passwordFile = "/tmp/disk.key";' + more)
            self.assertIn("add --disk-key /tmp/disk.key=FILE", self.refusal())
        self.assert_accepted("--disk-key /tmp/disk.key=<(echo hunter2-of-a)")
        found = subprocess.run(f"grep -l hunter2-of-a {self.store}/store/nix/store/*.drv", shell=True, capture_output=True, check=False)
        self.assertEqual(found.stdout, b"")

    def test_the_firmware_and_the_processor_must_be_those_of_the_profile(self):
        self.change('boot.loader.systemd-boot.enable = false; nixpkgs.hostPlatform = lib.mkForce "x86_64-linux";'
                    'disko.devices.disk.first.content.partitions.grub = { size = "1M"; type = "EF02"; };')
        self.assertIn("write `firmware: bios` under `disk`", self.refusal())
        self.write_node(own.DISK.replace("{wipes", "{firmware: bios, wipes"))
        self.assert_accepted()
        self.write_node(own.DISK.replace("{wipes", "{firmware: bios, wipes") + "\ntarget: {architecture: aarch64}")
        self.assertIn("is built for x86_64-linux", self.refusal())

    def test_the_layout_must_fit_the_disk_and_the_boot_loader(self):
        self.change('disko.devices.disk.first.content.partitions.esp = { size = lib.mkForce "30G"; type = lib.mkForce "8300"; };')
        self.assertRegex(self.refusal(), "(?s)systemd-boot needs an EFI system partition.*more than its `size` in the profile")

    def test_a_host_key_must_be_where_sshd_reads_it(self):
        self.change('imports = [ "${inputs.sops}/modules/sops" ]; sops = { validateSopsFiles = false; defaultSopsFile = ./change.nix; secrets.token = { }; };')
        self.assertIn("encrypted for at DIR/etc/ssh/ssh_host_ed25519_key", self.refusal())
        self.write_key("/ssh_host_ed25519_key")
        self.assertIn("gets that key from /etc/ssh/ssh_host_ed25519_key", self.refusal("--extra-files files"))
        self.type("mkdir -p files/etc/ssh; mv files/ssh_host* files/etc/ssh; chmod 644 files/etc/ssh/*")
        self.type(re.search("`(chmod [^`]*)`", self.refusal("--extra-files files"))[1])
        self.assert_accepted("--extra-files files")
        self.write_fleet(", formed: false")
        self.write_node(own.DISK.replace("virtio-a", "virtio-b"), "b", 12)
        self.assertIn("b would have the same host key as a", self.refusal("b --extra-files files"))

    def test_secrets_for_a_passed_age_key_allow_a_new_host_key(self):
        self.change('imports = [ "${inputs.sops}/modules/sops" ]; sops = { validateSopsFiles = false; defaultSopsFile = ./change.nix;'
                    'secrets.token = { }; age.keyFile = "/root/age.key"; };')
        self.type("mkdir -p files/root; (umask 077; echo key >files/root/age.key)")
        self.assert_accepted("--extra-files files")

    def test_a_root_in_memory_needs_a_place_for_the_key(self):
        self.change(IN_MEMORY)
        self.assertIn("has no host key on a disk", self.refusal())
        self.change(IN_MEMORY + """imports = [ "${inputs.impermanence}/nixos.nix" ];
            environment.persistence."/nix/persist" = { files = [ "/etc/ssh/ssh_host_ed25519_key" ]; directories = [ "/var/lib/nixos" ]; };""")
        self.assert_accepted()
        self.write_key("/etc/ssh/ssh_host_ed25519_key")
        self.assertIn("would lose /etc/ssh/ssh_host_ed25519_key", self.refusal("--extra-files files"))
        self.type("mkdir -p files/nix/persist; mv files/etc files/nix/persist")
        self.assert_accepted("--extra-files files")

    def test_an_initrd_with_sshd_needs_its_key(self):
        self.change(f"""services.openssh.ports = [ 2222 ]; boot.initrd.network = {{ enable = true;
            ssh = {{ enable = true; hostKeys = [ "/etc/initrd/ssh_host_ed25519_key" ]; authorizedKeys = [ "{own.KEY}" ]; }}; }};""")
        self.assertIn("needs /etc/initrd/ssh_host_ed25519_key", self.refusal())
        self.write_key("/etc/initrd/ssh_host_ed25519_key")
        self.assertIn("set `access.port` to 2222", self.assert_accepted("--extra-files files"))
