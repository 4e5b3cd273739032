"""disko's script wipes nothing while a disk outside the profile has a name that it creates and then uses."""

import functools
import re
import sys

from real_nixos import ROOT, evaluate

sys.path.append(str(ROOT / "Tests/Disks/Guard"))

from machine import MIB, NIXOS, bay, imagegen, project
from spare_disk import MIRROR, POOL, SpareDiskCase

FITS = "format format"
UUID = "0a1b2c3d-1111-4222-8333-444455556666"
OWN_FILE = """{ lib, ... }: {
  disko.devices.disk.main = { type = "disk"; device = "/dev/disk/by-path/pci-0000:00:01.0"; content = { type = "gpt"; partitions = {
    esp = { size = "1G"; type = "EF00"; uuid = "UUID"; content = { type = "filesystem"; format = "vfat"; mountpoint = "/boot"; }; };
    swap = { size = "1G"; label = "swap space"; content.type = "swap"; };
    root = { size = "100%"; content = { type = "filesystem"; format = "ext4"; mountpoint = "/"; extraArgs = [ "-Lsystem" ]; }; };
  }; }; };
  fileSystems."/".device = lib.mkForce "/dev/disk/by-label/system";
  fileSystems."/archive" = { label = "archive"; fsType = "ext4"; };
}
""".replace("UUID", UUID)


@functools.cache
def real_script(own_file=None, **profile):
    path = project(NIXOS, **profile)
    if own_file:
        node = path / "profiles/rack/nodes/n1.yaml"
        node.write_text(re.sub(r"(?m)^disk: .*", f"disk: {{file: disks.nix, wipes: {{main: {{{bay(1)}, size: 8GiB}}}}}}", node.read_text()))
        (path / "profiles/rack/disks.nix").write_text(own_file)
    imagegen("build --all", path)
    return evaluate(path / "out/rack/flake", "nixosConfigurations.n1.config.system.build.diskoScript.text")


class Names(SpareDiskCase):
    def setUp(self):
        super().setUp()
        # The guard refuses arrays that a much newer Linux would create.
        self.type("printf '#!/bin/sh\\necho 6.12.0\\n' >tools/uname; chmod +x tools/uname")

    def guarded_script(self, **profile):
        """Nothing is built, so the script ends where it would start disko."""
        return re.sub(r"(?m)^exec /nix/store/.*", "", real_script(**profile))

    def test_the_labels_of_an_earlier_installation(self):
        self.assertEqual(self.disko(), FITS)
        self.partition("vdc", "disk-main-ESP")
        self.assertRegex(self.disko(), "(?s)vdc is not in the profile and has a partition labelled disk-main-ESP.*nothing was wiped")

    def test_a_volume_group_an_array_and_a_pool(self):
        for write, name, profile in (self.write_volume_group, "pool", {}), (self.write_array, "any:data", MIRROR), (self.write_pool, "tank", POOL):
            self.partition("vdc", "unrelated")
            self.assertEqual(self.disko(**profile), FITS)
            write(name)
            self.assertIn(f" named {name.removeprefix('any:')} too", self.disko(**profile))

    def test_the_names_of_an_own_file_unless_the_system_only_mounts_them(self):
        make_file_system = f"mke2fs -q -F -t ext4 -E offset={MIB},nodiscard -L %s dev/vdc 4M"
        self.type(make_file_system % "archive")
        self.assertEqual(self.disko(own_file=OWN_FILE), FITS)
        self.type(make_file_system % "system" + f"; sgdisk --partition-guid=1:{UUID} --change-name='1:swap space' dev/vdc")
        refusal = self.disko(own_file=OWN_FILE)
        for name in "a volume labelled system", f"a partition with the UUID {UUID}", "a partition labelled swap space":
            self.assertIn(name, refusal)
