"""Kept disks of each kind, damaged at their ends. $IMAGEGEN_SEED gives other damage, and $ROUNDS more of it."""

import os
import random

from machine import FORMER, KEEP, MIB, PARTITIONED, SIZE, WHOLE, MachineCase

LUKS = "echo secret | cryptsetup luksFormat -q --disable-locks --pbkdf pbkdf2 --pbkdf-force-iterations 1000"
KINDS = {
    "ext4": "mke2fs -q -F -t ext4 content 16M",
    "xfs": "mkfs.xfs -q content",
    "btrfs": "mkfs.btrfs -q content",
    "vfat": "mkfs.fat content",
    "LUKS1": f"{LUKS} --type luks1 content",
    "LUKS2": f"{LUKS} --luks2-keyslots-size 1M content",
    "no header": "yes | head -c 4M >content",
}
LENGTHS = [512, 1024, 4096, 34 * 512, 128 << 10, MIB - 4096, MIB, MIB + 4096, 2 * MIB - 512, 2 * MIB]


class Damage(MachineCase):
    def lay_out(self, has_table):
        self.blank("vdb")
        if has_table:
            self.partition("vdb")
            self.in_image(f"imagegen-mark vdb {FORMER} rack/n1 installed")
        with open(self.path / "content", "rb") as content:
            self.write("vdb", MIB if has_table else 0, content.read(4 * MIB))

    def damage(self, chance):
        done = []
        for end in chance.choice([["start"], ["start"], ["end"], ["start", "end"]]):
            length = chance.choice([*LENGTHS, chance.randrange(1, 3 * MIB)])
            byte = chance.choice([b"\0", b"\0", b"\xff", None])
            self.write("vdb", 0 if end == "start" else SIZE - length, byte * length if byte else chance.randbytes(length))
            done.append((end, length, byte))
        return done

    def test_no_kept_disk_with_a_signature_or_with_data_at_its_ends_is_formatted(self):
        seed = os.environ.get("IMAGEGEN_SEED", "1").replace("random", str(random.getrandbits(32)))
        chance, refused = random.Random(seed), 0
        for kind, command in KINDS.items():
            self.type(f"rm -f content && truncate -s 400M content && {command}")
            for has_table in [True, False] * int(os.environ.get("ROUNDS", "1")):
                self.lay_out(has_table)
                way = chance.choice([self.network, self.medium, self.disko])
                with self.subTest(seed=seed, kind=kind, has_table=has_table, way=way.__name__, damage=self.damage(chance)):
                    ends = self.ends("vdb")
                    signatures = self.type(f"wipefs --force dev/vdb; blkid -p -O {MIB} dev/vdb || :").stdout
                    said = way() if has_table else way(further=WHOLE + KEEP)
                    if signatures or ends not in (b"\0" * len(ends), b"\xff" * len(ends)):
                        self.assertRegex(said, "^format keep$|is to be kept, but")
                    else:
                        self.assertEqual(said, "format format")
                    self.assertTrue(self.ends("vdb") == ends)
                    refused += "has data without" in said
                    if signatures:
                        self.assertIn("use --wipe backup", way(further=PARTITIONED))
        self.assertGreater(refused, 0)
