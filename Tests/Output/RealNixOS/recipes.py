"""The manual's recipes have the effect that it describes. manual.py instantiates their systems."""

import os
import pathlib
import sys
import tempfile
import unittest

from real_nixos import ROOT, evaluate

sys.path += [str(ROOT / "Tests/Manual"), str(ROOT / "Tests/Tool/Commands")]
import pages
from project import shell


class Recipes(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.path = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        for block in pages.read("docs/machines/nixos-recipes.md").blocks:
            if block.file:
                (cls.path / block.file).parent.mkdir(parents=True, exist_ok=True)
                (cls.path / block.file).write_text(block.text)
        cls.result = shell("imagegen secrets site; imagegen build site", cls.path)

    def evaluate(self, node, expression):
        self.assertEqual(self.result.returncode, 0, self.result.stdout)
        self.assertNotRegex(self.result.stdout, r"warning\[(?!NX045)")
        inputs = {"sops-nix": os.environ["SOPS_NIX_SOURCE"], "impermanence": os.environ["IMPERMANENCE_SOURCE"]}
        return evaluate(self.path / "out/site/flake", f"with nixosConfigurations.{node}.config; {expression}", **inputs)

    def test_sops_decrypts_with_the_host_key_that_the_installation_delivers(self):
        (key,) = self.evaluate("mail", "builtins.seq system.build.toplevel.drvPath sops.age.sshKeyPaths")
        self.assertEqual((self.path / f"out/site/mail/extra-files{key}.pub").read_text(),
                         (self.path / "secrets/site/mail/ssh_host_ed25519_key.pub").read_text())

    def test_a_root_in_memory_keeps_its_host_key_and_its_records(self):
        root, keys, mounts = self.evaluate("edge", """builtins.seq system.build.toplevel.drvPath
            [ fileSystems."/".fsType (map (key: key.path) services.openssh.hostKeys) (map (mount: mount.where) systemd.mounts) ]""")
        self.assertEqual((root, keys), ("tmpfs", ["/nix/persist/secrets/ssh_host_ed25519_key"]))
        self.assertIn("/var/lib", mounts)

    def test_the_image_instantiates_and_the_node_keeps_its_layout(self):
        image, root = self.evaluate("guest", '[ system.build.images.qemu-efi.drvPath fileSystems."/".device ]')
        self.assertRegex(image, r"nixos-disk-image\.drv$")
        self.assertEqual(root, "/dev/disk/by-partlabel/disk-main-root")
