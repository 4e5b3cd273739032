"""What `boot list` makes of the reports of the boot image."""

import json
import os
import pathlib
import subprocess

from guest import ARMED, MAC, WAITING, GuestCase

PROGRAM = pathlib.Path(os.environ["IMAGEGEN"]).resolve()
FLEET = """fleet: {schema: 1, name: rack, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks: {lan: {cidr: 192.168.100.0/24}}
"""
NODE = f"""node: n1
mac: "{MAC}"
addresses: {{lan: 192.168.100.11}}
access: {{authorized-keys: [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl operator]}}
disk: {{layout: single-ext4, device: /dev/disk/by-id/virtio-S1, serial: S1, size: 20GiB, volumes: {{root: rest}}}}
netboot: {{drivers: virtual}}
"""
UUID = "5a1c0de0-1111-4222-8333-444455556666"


class Listing(GuestCase):
    def setUp(self):
        super().setUp()
        self.write("profiles/rack/fleet.yaml", FLEET)
        self.write("profiles/rack/nodes/n1.yaml", NODE)
        kernel = max(pathlib.Path("/boot").glob("vmlinuz-*"))
        subprocess.run([PROGRAM, "publish", "n1", "--to", "pxe", "--kernel", kernel], cwd=self.path, capture_output=True, check=True)
        self.imagegen("arm", "n1", "--yes", "--kernel", kernel)

    def imagegen(self, *words):
        done = subprocess.run([PROGRAM, "boot", *words, "--to", "pxe"], cwd=self.path, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def listed(self, *options):
        self.write("log", "".join(f'"GET {request} HTTP/1.1" 204\n' for request in self.log))
        self.imagegen("reports", "log")
        return self.imagegen("list", *options)

    def test_the_remarks_follow_a_published_machine(self):
        for fit in "no", "yes":
            self.log.append(f"/report/n1/fit?fit={fit}&mac={MAC}&undriven=storage:8086:2922,")
            self.assertEqual("lacks a driver" in self.listed(), fit == "no")

        self.boot(WAITING)
        self.publish(ARMED)
        self.follow()
        self.assertIn("has not returned", self.listed())
        self.boot(ARMED)
        self.assertNotIn("has not returned", self.listed())

        refusal = "a reason " * 40 + """(vdb); run dd if=/dev/zero seek=$((1+2)) && echo "100%41" '#?\\n'"""
        for text, shown in (refusal, refusal), ("a\x1b[2J\r\x9b\u202eb", "a[2Jb"), ("no; run dd seek=" + "1" * 2000, "no; ..."):
            self.sh('imagegen-stage failed "$1"', text)
            self.assertIn(f"installation: failed: {shown}\n", self.listed())

    def test_discovery_proposes_only_what_is_certain(self):
        self.sh("mkdir -p usb1/sda; echo 31116288 > usb1/sda/size; ln -s $PWD/usb1/sda sys/block/; echo 937703088 > sys/block/vda/size")
        self.write("run/mac", "02:00:00:00:00:09")
        self.boot("")
        for number, uuid in enumerate([UUID, UUID, "03000200-0400-0500-0006-000700080009", UUID.replace("5", "7")]):
            self.log.append(f"/report/unknown/fit?mac=02:00:00:00:00:0{number}&uuid={uuid}&serial=CZ0{number}"
                            "&disks=sda:A:15931539456,sdb:B:480103981056")
        _, *machines, with_card = json.loads(self.listed("--format", "json"))["machines"]
        keys = [[line.partition(":")[0] for line in machine["profile"] if line[0] != "#"] for machine in machines]
        self.assertEqual(keys, [["mac"]] * 3 + [["mac", "netboot"]])
        self.assertRegex("\n".join(with_card["profile"]), r"\n# disk: .*/dev/sda.*\ndisk: .*S1")
        self.assertEqual(machines[1]["serial"], "CZ01")
        self.assertIn("serial number CZ01", self.listed())
