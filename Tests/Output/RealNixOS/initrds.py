"""Encrypted and ZFS nodes evaluate whether or not NixOS still has the initrd without systemd."""

from evaluated_servers import EvaluatedCase
from nixpkgs_copy import find_source, nixpkgs_directory
from real_nixos import EvaluationError, evaluate
from servers import disk, single_disk

# What our modules add to an initrd with systemd.
SETTINGS = """builtins.seq system.build.toplevel.drvPath (builtins.seq system.build.diskoScript.drvPath {
  devices = lib.mapAttrs (_: one: one.crypttabExtraOpts) boot.initrd.luks.devices;
  options = fileSystems."/".options;
  retries = lib.hasInfix "awaited" boot.initrd.systemd.services.zfs-import-pool.script or "";
  ssh = boot.initrd.network.ssh.enable;
})"""


class Initrds(EvaluatedCase):
    def setUp(self):
        super().setUp()
        self.write_fleet(secrets={"disk": {"kind": "password"}})

    def settings(self, node, expression=SETTINGS, **sources):
        return evaluate(self.flake, f"with nixosConfigurations.{node}.config; {expression}", **sources)

    def test_both_kinds_of_nixpkgs_get_the_same_settings(self):
        self.write_node("luks", disk=single_disk("luks", layout="lvm", unlock={"ways": ["ssh", "tpm"]}, encryption={"secret": "disk"}))
        self.write_node("zfs", disk=disk("zfs", layout="zfs", volumes={"root": "shared"}, encryption={"secret": "disk", "type": "zfs"}))
        self.write_node("module", module='environment.etc.note.text = "inputs";')
        self.build()
        newest = nixpkgs_directory(has_scripted_initrd=False)
        with self.assertRaisesRegex(EvaluationError, "can no longer be used"):
            self.settings("module", "boot.initrd.systemd.enable", nixpkgs=newest)
        settings = {node: self.settings(node, nixpkgs=nixpkgs_directory(has_scripted_initrd=True)) for node in self.numbers}
        self.assertEqual((settings["luks"]["ssh"], settings["zfs"]["retries"]), (True, True))
        self.assertIn("x-systemd.device-timeout=infinity", settings["luks"]["options"])
        for disko in find_source("DISKO_SOURCE"), find_source("NEW_DISKO_SOURCE"):
            self.assertEqual({node: self.settings(node, nixpkgs=newest, disko=disko) for node in self.numbers}, settings)
