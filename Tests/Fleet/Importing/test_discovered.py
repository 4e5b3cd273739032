"""`import discovered`, and `publish --discover` for nodes that wait for it."""

import re

from rack import FLEET, RackCase

IMPORT = "imagegen import discovered profiles/rack --from pxe"
NEW = IMPORT + " --name r-%02d --addresses 10.1.0.0-10.1.0.9"
PUBLISH = "imagegen publish rack --kernel kernel --modules modules/6.1.0 --ipxe . --to "
DISCOVER = " --discover 10.1.0.4-10.1.0.6"
# A kernel and loaders that nothing boots, and an ssh that runs its command here.
PARTS = """mkdir -p bin modules/6.1.0; echo x | tee kernel undionly.kpxe >snponly.efi; : >modules/6.1.0/modules.dep
printf 'kernel/%s.ko\\n' virtio_pci virtio_blk virtio_net >modules/6.1.0/modules.builtin
printf '#!/bin/bash\\neval "${!#}"\\n' >bin/ssh; chmod +x bin/ssh"""
SSD, LARGE = 480_103_981_056, 4_000_787_030_016


class Discovered(RackCase):
    def setUp(self):
        super().setUp()
        self.shell(PARTS)

    def report(self, number, **facts):
        facts = {"fit": "yes", "mac": f"52:54:00:00:01:0{number}", "serial": f"CZ{number}", "firmware": "uefi",
                 "disks": f"vda:00{number}:{SSD}", "links": f"vda:virtio-00{number}"} | facts
        query = "&".join(f"{key}={value}" for key, value in facts.items())
        self.shell("cat >log; imagegen boot reports log --to pxe", text=f'"GET /report/unknown/fit?{query} HTTP/1.1"\n')

    def deliver(self, root):
        self.write("roles/server.yaml", "role: server\ndisk: {layout: lvm, volumes: {root: rest}}\n")
        self.shell("imagegen import csv - profiles/rack --role server; imagegen secrets rack",
                   text="Name,Serial,IP Address,disk.serial\nn1,CZ 1,10.1.0.11,\nn2,CZ2,10.1.0.12,002\n")
        self.changes_nothing("imagegen check", "a disk needs size")
        self.changes_nothing(PUBLISH + root, "a disk needs size")
        [command] = re.findall("`(imagegen import .*)`", self.shell(PUBLISH + root + DISCOVER))
        self.shell("imagegen lint pxe; imagegen boot collect --to pxe")
        files = re.findall(r"\$\{s\}(\S+)", (self.path / "pxe/current/http/unknown.ipxe").read_text())
        self.assertEqual([(self.path / f"pxe/store/sha256{file}").is_file() for file in files], [True, True])
        self.changes_nothing(f"imagegen boot arm rack --yes --to {root}", "a disk needs size")
        self.report(1, firmware="bios", disks=f"sda:card:{16 << 30},vda:001:{SSD}", removable="sda")
        self.assertIn("still missing for n2", self.shell(command))
        self.changes_nothing(f"unshare -rn imagegen install rack --from {root}", "a system disk: n2\n", f"`{command}`")
        self.assertEqual(self.node("n1").splitlines()[-2:], [
            'mac: "52:54:00:00:01:01"',
            'disk: {device: "/dev/disk/by-id/virtio-001", serial: "001", size: 447GiB, firmware: bios}'])
        self.report(2, disks=f"vdb:other:{SSD},vda:002:{SSD}")
        self.report(3)
        self.assertIn("no node matches 52:54:00:00:01:03 (serial CZ3)", self.shell(command))
        self.shell(f"imagegen check; {PUBLISH}{root} --discover none")
        self.assertNotIn("kernel", (self.path / "pxe/current/http/unknown.ipxe").read_text())
        self.changes_nothing(command, "2 unchanged", status=0)

    def test_a_delivery_note_is_completed(self):
        self.deliver("pxe")

    def test_nixos_nodes_are_completed_from_another_host(self):
        pin = f"rev: {'6' * 40}, nar-hash: sha256-{'A' * 43}=, last-modified: 1779102034"
        inputs = f"inputs:\n  nixpkgs: {{github: NixOS/nixpkgs, ref: nixos-25.11, {pin}}}\n  disko: {{github: nix-community/disko, {pin}}}\n"
        self.write("fleet.yaml", FLEET.replace('distribution: debian, version: "13"', 'nixos: "25.11"') + inputs)
        self.deliver("server.invalid:pxe")

    def test_new_nodes_get_free_names_and_addresses_and_only_their_own_identities(self):
        self.shell(PUBLISH + "pxe" + DISCOVER)
        self.write("nodes/r-01.yaml", 'node: r-01\nmac: "52:54:00:00:02:01"\naddresses: {lan: 10.1.0.3}\n')
        uuid = "5a1c0de0-1111-4222-8333-444455556666"
        self.report(1, uuid=uuid, disks=f"sda:big:{LARGE},vda:001:{SSD}")
        self.report(2, uuid=uuid, serial="ToBeFilledByO.E.M.", links="")
        self.changes_nothing(NEW, "it has 2 disks", "serial big  4000GB", "--disk")
        self.changes_nothing(NEW + " --disk 4TB", "01:02: it has no disk")
        self.changes_nothing(NEW.replace(".9", ".7") + " --disk 480GB", "no free address left for r-03")
        self.changes_nothing(NEW + " --disk 480GB --dry-run", "disk.serial 001", status=0)
        self.shell(NEW + " --disk 480GB; imagegen check")
        self.assertIn('\nnetboot: {serial: "CZ1"}\n', self.node("r-02"))
        self.assertEqual(self.node("r-03"), (
            'node: r-03\nmac: "52:54:00:00:01:02"\naddresses: {lan: 10.1.0.8}\n'
            'disk: {layout: single-ext4, serial: "002", size: 447GiB, firmware: uefi, volumes: {root: rest}}\n'))
        self.changes_nothing(NEW, "2 unchanged", status=0)

    def test_nothing_is_guessed_or_changed(self):
        self.shell(PUBLISH + "pxe" + DISCOVER)
        self.report(1)
        card, serial = 'mac: "52:54:00:00:01:01"\n', "netboot: {serial: CZ1}\n"
        for text, cause in [
            (card + serial.replace("1", "9"), "reports another netboot.serial"),
            (card.replace("01:01", "09:09") + serial, "mac 52:54:00:00:01:01 differs"),
            (serial + "disk: {serial: other}", "does not report the disk"), (serial + "disk: {size: 1TB}", "is smaller"),
            (serial + "disk: {firmware: bios}", "disk.firmware uefi differs"),
        ]:
            with self.subTest(cause):
                self.write("nodes/n1.yaml", "node: n1\n" + text)
                self.changes_nothing(IMPORT, cause, "help: ")
        self.report(1, mac="52:54:00:00:01:99")
        self.write("nodes/n1.yaml", "node: n1\n")
        self.changes_nothing(NEW, "and the disks of 52:54:00:00:01:99")
        self.write("nodes/n1.yaml", "node: n1\n" + serial)
        self.changes_nothing(NEW, "several MAC addresses", "add the right one as `mac`")
        self.write("nodes/n1.yaml", "node: n1\n" + serial + card)
        self.assertIn("0 created, 1 changed", self.shell(NEW))

    def test_a_report_adds_nothing_to_an_installed_node(self):
        self.write("nodes/n1.yaml", 'node: n1\nmac: "52:54:00:00:01:01"\naddresses: {lan: 10.1.0.11}\n')
        self.shell(PUBLISH + "pxe")
        self.report(1)
        self.shell("imagegen boot installed n1 --to pxe")
        self.changes_nothing(NEW, "no report", status=0)

    def test_wrong_options_are_refused(self):
        for option in ["--name ../n%d", "--name n", "--name n%d%s", "--addresses any", "--disk 480", "--role a"]:
            self.changes_nothing(f"{IMPORT} {option}", option.split()[0], "help: ", status=2)
        self.changes_nothing(IMPORT, "not a PXE directory")
