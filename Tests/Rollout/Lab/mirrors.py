"""`status` and `disk replace` on a host whose disks are files, and whose /sys/block is made up. A lab has no arrays:
Tests/VM/machines-mirror has real ones."""

import json
import os
import pathlib
import pty
import re
import subprocess
import tempfile
import unittest

from hosts import DEBIAN
from lab import NODES, ROOT, LabCase

NODE = "node01"
MARK = ROOT / "Sources/Disks/DiskGuard/Resources/imagegen-mark.sh"
SCRIPTS = ROOT / "Sources/Rollout/NodeConnections/Resources"
NONCE = "ab" * 16
MIRROR = {"layout": "mirror", "firmware": "both", "volumes": {"root": "rest"}}
# The arrays have grown with disks of 9 GiB. vda is the good one, and vdb is empty.
MACHINE = f"""set -e
mountpoint -q /sys/block || mount -t tmpfs none /sys/block
rm -rf /sys/block/* /dev/vd* /dev/md* /dev/disk /var/lib/imagegen-os
put() {{ mkdir -p "/sys/block/$(dirname "$1")"; echo "$2" >"/sys/block/$1"; }}
disk() {{ truncate -s "$2"M /dev/$1; put $1/size $(($2 * 2048)); put $1/device/serial $3; put $1/ro 0; put $1/dev 999:0
  put $1/uevent ''; put $1/queue/logical_block_size 512; ln -s /dev/$1 /dev/disk/by-id/virtio-$3; }}
part() {{ : >/dev/$1$2; put $1/$1$2/partition $2; put $1/$1$2/dev 999:$2; put $1/$1$2/uevent PARTNAME=$3; put $1/$1$2/size $((8700 * 2048)); }}
member() {{ part $1 3 $2; put $1/${{1}}3/holders/md127 ''; put md127/md/dev-${{1}}3/state $3; put md127/md/dev-${{1}}3/offset 18432
  ln -s /sys/block/$1/${{1}}3 /sys/block/md127/md/dev-${{1}}3/block; }}
mark() {{ /usr/local/lib/imagegen/imagegen-mark $1 {NONCE} $2 installed; }}
mkdir -p /dev/disk/by-id /dev/md /var/lib/imagegen-os/replacing
disk vda 9216 one; disk vdb 9216 new; mark vda bare/{NODE}
: >/dev/md127; ln -s ../md127 /dev/md/data; put md127/queue/logical_block_size 512
for pair in level=raid1 array_state=clean raid_disks=2 degraded=1 sync_action=idle sync_completed=none component_size=$((8691 * 1024)); do
  put md127/md/${{pair%=*}} ${{pair#*=}}
done
member vda disk-main-raid in_sync
echo "table {NONCE} bare/{NODE}" >/var/lib/imagegen-os/order
printf '/boot/efi\\n/boot-second\\n' >/var/lib/imagegen-os/esps
"""


class Guards(LabCase):
    example, nodes = "Tests/Rollout/Lab/fleets/bare", {NODE: NODES[NODE]}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.profile(None)
        cls.lab.pin()
        cls.lab.on(NODE, """mkdir -p /usr/local/lib/imagegen && cd /usr/local/lib/imagegen && cat >mark
            printf '#!/bin/sh\\nIMAGEGEN_DISK_TEST=-f exec sh %s/mark "$@"\\n' "$PWD" >imagegen-mark && chmod +x imagegen-mark""",
                   text=MARK.read_text())

    @classmethod
    def profile(cls, layout, target=None):
        def disk(serial):
            return {"device": f"/dev/disk/by-id/virtio-{serial}", "serial": serial, "size": "8GiB"}
        access = {"authorized-keys": [(cls.lab.directory / "operator.pub").read_text().strip()]}
        (cls.lab.profiles / "fleet.yaml").write_text(json.dumps({
            "fleet": {"schema": 1, "name": "bare", "imagegen": "0.6.0"}, "release": {"version": "0.1.0", "sequence": 1, "epoch": "2026-01-01"},
            "networks": {"lan": {"cidr": "10.77.0.0/24"}},
            "defaults": {"target": target or {"distribution": "debian", "version": DEBIAN}, "access": access}
            | ({"disk": disk("one") | {"disks": {"second": disk("two")}} | layout} if layout else {})}))

    def setUp(self):
        self.profile(MIRROR)

    def machine(self, change=""):
        self.lab.on(NODE, MACHINE + change)

    def arrays(self, status):
        return json.loads(self.lab.run("imagegen status bare --format json", status))["nodes"][0]["arrays"]

    def replace(self, words, status=0):
        return self.lab.run(f"imagegen disk replace {NODE} {words}", status)

    def test_status_shows_an_array_until_it_is_whole(self):
        self.machine("disk vdc 9216 two; member vdc disk-second-raid faulty,write_error")
        said = self.lab.run("imagegen status bare", 1)
        for text in ("array data degraded", "error[RO110]: node01 has 1 of 2 members in array data", "disk second (two in the profile)",
                     "vdc3 has failed", "`imagegen disk replace bare/node01 DISK`"):
            self.assertIn(text, said)
        self.assertEqual(self.arrays(1), [{"name": "data", "device": "/dev/md127", "level": "raid1", "state": "degraded", "members": 2,
                                           "missing": 1, "failed": ["vdc3"], "lostDisks": ["second"]}])
        self.machine("member vdb disk-second-raid spare; put md127/md/sync_action recover; put md127/md/sync_completed '250 / 1000'")
        self.assertIn("warning[RO111]: node01 rebuilds array data (25%)", self.lab.run("imagegen status bare"))
        self.assertEqual([(array["state"], array["percent"]) for array in self.arrays(0)], [("rebuilding", 25)])
        self.machine("member vdb disk-second-raid in_sync; put md127/md/degraded 0; put md127/md/sync_action check")
        self.assertNotIn("array", self.lab.run("imagegen status bare"))
        self.assertEqual(self.arrays(0)[0]["state"], "whole")

    def test_the_plan_has_every_step_and_writes_nothing(self):
        self.machine()
        for disk in ("/dev/vdb", "new", "/dev/disk/by-id/virtio-new --yes --dry-run"):
            said = self.replace(disk, int("--dry-run" not in disk))
            self.assertRegex(said, re.compile("replaces disk second.*mark it as a disk of bare/node01.*1 bios, 2 ESP, 3 raid.*/boot-second"
                                              ".*GRUB for BIOS.*boot entry.*partition 3 to array data.*nothing was changed", re.DOTALL))
        self.assertEqual(self.lab.on(NODE, "stat -c %b /dev/vdb"), "0")

    def test_a_disk_that_is_not_free_or_does_not_fit_is_refused(self):
        for change, words, reason in [
                ("", "/dev/vda --erase", "vda3 is a member of array data"),
                ("", "/dev/vda3", "has no disk /dev/vda3"),
                ("disk vdc 9216 other; put vdc/device/serial new", "new", "has several disks new"),
                ("mark vdb bare/node02", "vdb --erase", "belongs to bare/node02"),
                ("part vdb 1 lvm; put vdb/vdb1/holders/dm-3 ''", "vdb --erase", "dm-3 has vdb1"),
                ("part vdb 1 data; put vdb/vdb1/dev $(mountpoint -d /proc)", "vdb --erase", "mounted at /proc"),
                ("member vdb disk-second-raid faulty", "vdb --erase", "has failed in array data"),
                ("ln -sf /dev/vdb /dev/disk/by-id/virtio-one", "vdb --erase", "is disk main of the profile"),
                ("put vdb/size $((8192 * 2048))", "vdb", "is too small"),
                ("put vdb/ro 1", "vdb", "is read-only"),
                ("put vdb/queue/logical_block_size 4096", "vdb", "has sectors of 4096 bytes"),
                ("mkswap -q /dev/vdb 2>/dev/null", "vdb", "is not empty: it has swap on vdb"),
                ("disk vdc 9216 two; member vdc disk-second-raid in_sync; put md127/md/degraded 0", "vdb", "no array that misses a disk"),
                ("rm /var/lib/imagegen-os/order", "vdb", "was not installed by imagegen")]:
            with self.subTest(reason):
                self.machine(change)
                said = self.replace(words + " --yes", 1)
                self.assertRegex(said, r"error\[RO11[23]\]")
                self.assertIn(reason, said)

    def test_a_disk_with_contents_is_taken_only_with_erase(self):
        self.machine("mkswap -q /dev/vdb 2>/dev/null")
        self.assertIn("erase swap on vdb", self.lab.follow(self.replace("vdb", 1), "--erase"))

    def test_the_command_that_a_dry_run_suggests_is_a_dry_run(self):
        self.machine("mkswap -q /dev/vdb 2>/dev/null")
        output = self.lab.follow(self.replace("vdb --yes --dry-run", 1), "--erase")
        self.assertRegex(output, "(?s)erase swap on vdb.*nothing was changed")

    def test_an_interrupted_replacement_goes_on_with_its_own_disk_alone(self):
        with tempfile.NamedTemporaryFile() as file:
            file.truncate(2 << 20)
            subprocess.run(["sgdisk", "--clear", "--disk-guid=" + (guid := "0a" * 4 + "-0a0a" * 3 + "-" + "0a" * 6), file.name],
                           check=True, capture_output=True)
            self.machine("member vdb disk-second-raid spare")
            subprocess.run(["cp", file.name, self.lab.hosts.root(NODE) + "/dev/vdb"], check=True)
        self.assertIn("is a member of array data", self.replace("vdb", 1))
        self.lab.on(NODE, f"echo {guid} >/var/lib/imagegen-os/replacing/second")
        said = self.replace("vdb", 1)
        self.assertIn("goes on to replace disk second", said)
        self.assertNotRegex(said, "erase|create the partitions")
        self.assertIn("is a member of array data", self.replace("vda", 1))

    def test_a_disk_that_changes_while_the_operator_is_asked_is_left_alone(self):
        self.machine()
        keyboard, terminal = pty.openpty()
        self.addCleanup(os.close, keyboard)
        with subprocess.Popen([self.lab.directory / "bin/imagegen", "disk", "replace", NODE, "vdb"], cwd=self.lab.project,
                              env=self.lab.environment, stdin=terminal, stderr=terminal, stdout=subprocess.DEVNULL) as command:
            os.close(terminal)

            def read_until(text):
                said = b""
                while text not in b" ".join(said.split()):
                    said += os.read(keyboard, 4096)
            read_until(b"Prepare the disk? [y/N]")
            self.lab.on(NODE, "mkswap -q /dev/vdb 2>/dev/null")
            os.write(keyboard, b"y\n")
            read_until(b"has written nothing: /dev/vdb has changed since the plan was made")
        self.assertEqual(command.returncode, 1)
        self.assertEqual(self.lab.on(NODE, "blkid -p -o value -s TYPE /dev/vdb"), "swap")

    def test_other_layouts_and_systems_are_refused_by_name(self):
        self.machine()
        shared = {"volumes": {"root": "shared"}}
        for layout, target, reason, instead in [
                (shared | {"layout": "btrfs", "raid": "raid1"}, None, "uses the RAID of btrfs", "btrfs replace start"),
                (shared | {"layout": "zfs", "raid": "mirror"}, {"nixos": "25.11"}, "uses ZFS", "zpool replace"),
                (MIRROR, {"nixos": "25.11"}, "runs NixOS", "mdadm --add"),
                ({"layout": "lvm", "volumes": {"root": "rest"}}, None, "has no mdraid array", "install the node again")]:
            with self.subTest(reason):
                self.profile(layout, target)
                self.assertRegex(self.replace("vdb --yes", 1), re.compile(rf"RO113\]: node01 {reason}.*{instead}", re.DOTALL))


class Steps(unittest.TestCase):
    """The steps that need no partitions, with the real programs on files."""

    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def shell(self, calls):
        script = (SCRIPTS / "describe-disks.sh").read_text() + (SCRIPTS / "replace-disk.sh").read_text() + f"""
            export IMAGEGEN_DEVICES=$PWD IMAGEGEN_DISK_TEST=-f
            mark() {{ sh {MARK} "$@"; }}
            state=$PWD etc=$PWD mark=mark disk=new device=$PWD/new record=$PWD/replacing/second
            {calls}"""
        return subprocess.run(["sh", "-c", script], cwd=self.directory, check=True, stdout=subprocess.PIPE, text=True).stdout

    def test_the_new_disk_remembers_used_orders_and_its_table_is_on_record(self):
        said = self.shell(f"""truncate -s 8M good new
            for nonce in 11 22 {NONCE}; do mark good $nonce bare/node01 installed; done
            echo "table {NONCE} bare/node01" >order
            own good
            table --new=1:1024K:0 --typecode=1:FD00 --change-name=1:disk-second-raid
            mark new | grep -v NUMBER; value PTUUID new""")
        self.assertEqual(said.splitlines(), [
            f"IMAGEGEN-NONCE {NONCE}", "IMAGEGEN-OWNER bare/node01", "IMAGEGEN-STATE installed", "IMAGEGEN-FORMER 22", "IMAGEGEN-FORMER 11",
            (self.directory / "replacing/second").read_text().strip()])

    def test_fstab_gets_the_new_source_once_and_keeps_the_rest(self):
        others = "# UUID=0 /boot-second vfat\n\n/dev/mapper/pool-root  /\text4 defaults 0 1\n"
        for before, after in [("UUID=1 /boot-second vfat nofail,own 0 2\n", "UUID=2 /boot-second vfat nofail,own 0 2\n"),
                              ("", "UUID=2 /boot-second vfat nofail 0 2\n")]:
            (self.directory / "fstab").write_text(others + before)
            self.shell("set_line $etc/fstab 2 /boot-second 1 'UUID=2 /boot-second vfat nofail 0 2'\n" * 2)
            self.assertEqual((self.directory / "fstab").read_text(), others + after)
