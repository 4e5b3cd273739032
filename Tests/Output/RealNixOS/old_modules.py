"""Fleets stay on older releases, so node01 also instantiates with the old NixOS modules in $OLD_NIXOS_SOURCE."""

import shutil

from nixpkgs_copy import find_source, nixpkgs_directory
from real_nixos import HERE, ROOT, EvaluationError, evaluate
from whole_flake import FlakeCase

NODE = "with nixosConfigurations.node01.config.system.build; [ toplevel.drvPath diskoScript.drvPath ]"


class OldModules(FlakeCase):
    def setUp(self):
        super().setUp()
        self.nixpkgs = self.work / "nixpkgs"
        shutil.copytree(find_source("OLD_NIXOS_SOURCE", "nixos/modules/module-list.nix") / "nixos", self.nixpkgs / "nixos")
        shutil.copy(HERE / "old-nixpkgs.nix", self.nixpkgs / "flake.nix")
        for name in ".version", "default.nix", "doc", "lib", "maintainers", "pkgs":
            (self.nixpkgs / name).symlink_to(nixpkgs_directory() / name)
        shutil.copytree(ROOT / "profiles", self.work / "profiles", symlinks=True)
        self.imagegen("secrets", "plasmacloud")
        self.imagegen("build", "node01")
        self.flake = self.work / "out/plasmacloud/flake"

    def test_node01_instantiates_without_a_warning(self):
        system, script = evaluate(self.flake, NODE, nixpkgs=self.nixpkgs)
        self.assertIn("-nixos-system-node01-", system)
        self.assertIn("diskoScript", script)

    def test_an_encrypted_node_gets_the_initrd_with_systemd_only_to_unlock_with_its_tpm(self):
        profiles, choice = self.work / "profiles/disks/luks-ext4", "nixosConfigurations.node01.config.boot.initrd.systemd.enable"
        self.assertIs(evaluate(self.build(profiles) / "flake", f"builtins.deepSeq ({NODE}) {choice}", nixpkgs=self.nixpkgs), False)
        node = profiles / "nodes/node01.yaml"
        node.write_text(node.read_text().replace("\ndisk:\n", "\ndisk:\n  unlock: {ways: [tpm]}\n"))
        # Today's packages cannot make the old initrd with systemd, so that system is not instantiated.
        self.assertIs(evaluate(self.build(profiles) / "flake", choice, nixpkgs=self.nixpkgs), True)

    def test_an_option_that_they_lack_fails(self):
        module = self.flake / "modules/deploy-access.nix"
        module.rename(module.with_name("original.nix"))
        module.write_text("{ imports = [ ./original.nix ]; hardware.facter.reportPath = null; }")
        with self.assertRaisesRegex(EvaluationError, "The option `hardware.facter' does not exist"):
            evaluate(self.flake, NODE, nixpkgs=self.nixpkgs)
