"""disko's script refuses what the installer would create in a form that it or the installed system cannot use."""

import os
import re
import shlex
import subprocess

from evaluated_servers import EvaluatedCase
from servers import disk, mirror, single_disk

SMALL, EMULATED, LARGE = (512, 512), (512, 4096), (4096, 4096)
ACCEPTED = "wiped\n"
XFS = {"root": {"size": "rest", "format": "xfs"}}


def kernel(version):
    return f"boot.kernelPackages = pkgs.linuxPackages_{version};"


class FormatCase(EvaluatedCase):
    def guards(self, script="diskoScript"):
        """Returns the guard of each node, without its last line, which starts disko."""
        texts = self.evaluate_nodes(f"builtins.unsafeDiscardStringContext config.system.build.{script}.text", allows_warnings=True)
        return {name: text.rpartition("\nexec ")[0] + "\necho wiped" for name, text in texts.items()}

    def run_guard(self, guards, name, installer="6.18.1", sectors=(SMALL, SMALL), xfsprogs="6.1.0"):
        """Runs it in an installer with two blank disks, and returns what it says. A refusal must leave them blank."""
        machine = self.path / "machine"
        tools = {"uname": f"echo {installer}", "blockdev": 'stat -c %s "$2"', "lsblk": ":", "mkfs.xfs": f"echo mkfs.xfs version {xfsprogs}"}
        setup = f"rm -rf {machine}; mkdir -p {machine}/{{tools,devices/disk/by-id,sys/firmware/efi}}; cd {machine}"
        for tool, text in tools.items():
            setup += f"\nprintf '#!/bin/sh\\n%s\\n' {shlex.quote(text)} >tools/{tool}; chmod +x tools/{tool}"
        for device, link, (logical, physical) in zip(("vda", "vdb"), (name, f"{name}-second"), sectors):
            setup += f"""
                truncate -s 512GB devices/{device}; ln -s ../../{device} devices/disk/by-id/nvme-{link}
                mkdir -p block/{device}/queue; echo 1000000000 >block/{device}/size
                echo {logical} >block/{device}/queue/logical_block_size; echo {physical} >block/{device}/queue/physical_block_size"""
        subprocess.run(["bash", "-ec", setup], check=True)
        places = {f"IMAGEGEN_{place.upper()}": str(machine / place) for place in ("run", "block", "devices", "sys", "etc")}
        environment = os.environ | places | {"PATH": f"{machine}/tools:{os.environ['PATH']}:/usr/sbin", "IMAGEGEN_DISK_TEST": "-f"}
        result = subprocess.run(["bash", "-c", guards[name]], env=environment, stdin=subprocess.DEVNULL,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        if result.returncode:
            self.assertIn("nothing was wiped", result.stdout)
            self.assertEqual([(machine / "devices" / device).stat().st_blocks for device in ("vda", "vdb")], [0, 0])
        return result.stdout


class Formats(FormatCase):
    def test_arrays_need_an_installer_whose_superblock_the_system_accepts(self):
        self.write_node("old", kernel("6_12"), disk=mirror("old"))
        self.write_node("plain", kernel("6_12"))
        guards = self.guards()
        refusal = self.run_guard(guards, "old", "7.0.9")
        self.assertRegex(refusal, "Linux 7.0.9 would create RAID arrays that the installed Linux 6.12.* cannot open")
        self.assertIn("RAID arrays", self.run_guard(guards, "old", "6.19.0"))
        self.assertEqual(self.run_guard(guards, "old", "6.18.40", (SMALL, LARGE)), ACCEPTED)
        self.assertEqual(self.run_guard(guards, "plain", "7.0.9"), ACCEPTED)
        self.write_node("old", re.search("`(boot.kernelPackages.*)`", refusal)[1], disk=mirror("old"))
        self.assertEqual(self.run_guard(self.guards(), "old", "7.0.9"), ACCEPTED)

    def test_both_kernels_must_mount_what_mkfs_creates(self):
        self.write_node("old", kernel("6_6"), disk=single_disk("old", volumes=XFS))
        self.write_node("new", kernel("6_12"), disk=single_disk("new", volumes=XFS))
        self.write_node("btrfs", kernel("5_15"), disk=single_disk("btrfs", layout="btrfs", volumes={"root": "shared"}))
        guards = self.guards()
        refusal = self.run_guard(guards, "old")
        self.assertRegex(refusal, "mkfs.xfs .* the installed Linux 6.6.* cannot mount")
        self.assertEqual(self.run_guard(guards, "new"), ACCEPTED)
        self.assertIn("the installer's Linux 6.6.1 cannot mount", self.run_guard(guards, "new", "6.6.1"))
        self.assertIn("-O ^block-group-tree", self.run_guard(guards, "btrfs"))

        guards = self.guards("diskoScriptNoDeps")
        self.assertEqual(self.run_guard(guards, "old", xfsprogs="6.17.0"), ACCEPTED)
        self.assertIn("mkfs.xfs 6.18.0", self.run_guard(guards, "old", xfsprogs="6.18.0"))

        partitions = {"ESP": {"size": "1GiB", "type": "esp", "format": "vfat", "mount": "/boot"},
                      "root": XFS["root"] | {"mount": "/", "mkfs": re.search("the arguments (.*)", refusal)[1].split()}}
        self.write_node("old", kernel("6_6"), disk=disk("old", layout="custom", partitions=partitions))
        self.assertEqual(self.run_guard(self.guards(), "old"), ACCEPTED)

    def test_a_volume_group_needs_one_sector_size(self):
        self.write_fleet(secrets={"disk": {"kind": "password"}})
        self.write_node("plain", disk=mirror("plain", layout="lvm"))
        without_key = "imagegen.installation.keyFiles = lib.mkForce [ ];"
        self.write_node("luks", without_key, disk=mirror("luks", layout="lvm", encryption={"secret": "disk"}))
        self.write("own.nix", """let member = device: { type = "disk"; inherit device; content = { type = "lvm_pv"; vg = "pool"; }; }; in {
          disko.devices.disk = { a = member "/dev/disk/by-id/nvme-own"; b = member "/dev/disk/by-id/nvme-own-second"; };
          disko.devices.lvm_vg.pool = { type = "lvm_vg";
            lvs.root = { size = "100%"; content = { type = "filesystem"; format = "ext4"; mountpoint = "/"; }; }; };
          boot.loader.systemd-boot.enable = { _type = "override"; priority = 50; content = false; };
          boot.loader.grub.enable = false;
        }""")
        self.write_node("own", disk={"file": "own.nix"}, outputs=["nixos"])
        guards = self.guards()
        self.assertIn("512 bytes on main with 4096 bytes on second", self.run_guard(guards, "plain", sectors=(SMALL, LARGE)))
        self.assertEqual(self.run_guard(guards, "plain", sectors=(SMALL, EMULATED)), ACCEPTED)
        self.assertIn("4096 bytes in LUKS on second", self.run_guard(guards, "luks", sectors=(SMALL, EMULATED)))
        self.assertIn("4096 bytes on /dev/disk/by-id/nvme-own-second", self.run_guard(guards, "own", sectors=(SMALL, LARGE)))
        self.assertEqual(self.run_guard(guards, "own", sectors=(LARGE, LARGE)), ACCEPTED)
