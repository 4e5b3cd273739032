"""A fleet with disko files of its own: `vault` has encrypted disks, and `web` has its root in memory."""

import json

from builds import BuildCase, ProjectCase

CRYPTSETUP = "PATH=$PATH:/usr/sbin:/sbin cryptsetup"
FAST_KEY = "--pbkdf pbkdf2 --pbkdf-force-iterations 1000"


class OwnDisksCase(BuildCase):
    fleet = "Tests/Output/Builds/own-disks"

    def setUp(self):
        ProjectCase.setUp(self)
        self.out = self.path / "out/own-disks"

    def build(self):
        return self.type("imagegen secrets own-disks; imagegen build own-disks")

    def key_files(self):
        """Returns the files that install.json gives to nixos-anywhere, by their paths on the installer."""
        words = json.loads((self.out / "vault/install.json").read_text())["argv"]
        return {words[index + 1]: self.path / "out" / words[index + 2]
                for index, word in enumerate(words) if word == "--disk-encryption-keys"}

    def unlock_by_typing(self, volume, secret):
        """Opens a volume as the console would, which ends the passphrase at its first line feed."""
        self.type(f"imagegen secrets show {secret} | {CRYPTSETUP} open --test-passphrase {volume}")
