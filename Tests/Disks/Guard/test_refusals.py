"""Each refusal of the guard, with its way on that loses nothing and the one that erases the disk."""

import hashlib
import uuid

from machine import FORMER, KEEP, MIB, PARTITIONED, SIZE, WHOLE, MachineCase, armed, bay, published


class Refusals:
    def lose_table(self, name):
        self.write(name, 0, bytes(34 * 512))

    def signed(self, name, owner="rack/n1"):
        digits = hashlib.sha256(f"{owner} backup 0 content".encode()).hexdigest()
        self.type(f"mke2fs -q -F -t ext4 -U {uuid.UUID(f'{digits[:12]}8{digits[13:16]}8{digits[17:32]}')} dev/{name} 4M")

    def test_a_kept_disk_without_its_table_is_repaired_or_erased(self):
        self.used("vdb")
        self.lose_table("vdb")
        said = self.ask()
        self.assertRegex(said, "remains of gpt.*repair it with gdisk.*remove keep and use --wipe backup")
        self.assertEqual(self.ask("backup", further=PARTITIONED), "format format")
        self.type("printf '1\\nw\\ny\\n' | gdisk dev/vdb")
        self.assertEqual(self.ask(), "format keep")
        self.follow(said)
        self.assertEqual(self.ask(), "format format")

    def test_each_signature_alone_saves_a_further_disk(self):
        parts = {"gpt": (SIZE - MIB, MIB), "ext4": (MIB, MIB), "the mark of rack/n1": (MIB - 4096, 4096)}
        for left in parts:
            self.used("vdb")
            self.lose_table("vdb")
            for offset, length in (parts[lost] for lost in parts if lost != left):
                self.write("vdb", offset, bytes(length))
            self.assertIn(f"(remains of {left}); to format it, use --wipe backup", self.ask(further=PARTITIONED))

    def test_data_without_a_signature_saves_a_further_disk(self):
        self.write("vda", 5000, b"data")
        self.assertEqual(self.ask(further=PARTITIONED), "format format")
        self.write("vdb", 5000, b"data")
        self.assertIn("use --wipe backup; to save its data", self.ask(further=PARTITIONED))
        self.assertEqual(self.ask("backup", further=PARTITIONED), "format format")

    def check_in_the_first_bay(self, **profile):
        self.assertRegex(self.ask("main", **profile), "is the kept disk backup; put it back.*remove keep and use --wipe backup")
        self.swap("vda", "vdb")
        self.assertEqual(self.ask(**profile), "format keep")
        self.swap("vda", "vdb")

    def test_a_kept_disk_is_known_by_its_mark(self):
        self.used("vda", "backup keep", label="renamed")
        self.check_in_the_first_bay()
        self.assertRegex(self.ask(further=PARTITIONED), "was the further disk backup.*--wipe main")
        for named in "backup", "main":
            self.assertEqual(self.ask(named, further=PARTITIONED), "format format")

    def test_a_kept_disk_of_0_3_0_is_known_by_the_label_in_either_table(self):
        self.used("vda")
        self.check_in_the_first_bay()
        self.lose_table("vda")
        self.assertIn("is the kept disk backup", self.ask())
        self.assertIn("was the further disk backup", self.ask(name="archive"))

    def test_a_kept_disk_is_known_by_a_label_of_the_profile(self):
        self.used("vda", label="disk-vault-files")
        self.check_in_the_first_bay(further=PARTITIONED + KEEP + ", label: vault")

    def test_a_kept_disk_without_partitions_is_known_by_its_uuid(self):
        self.signed("vda")
        self.check_in_the_first_bay(further=WHOLE + KEEP)

    def test_wipe_of_another_disk_does_not_format_a_kept_one(self):
        scratch = f", scratch: {{{bay(3)}, size: 8GiB, volumes: {{scratch: rest}}}}"
        self.blank("vdc")
        self.used("vdc")
        self.assertIn("remove keep and use --wipe backup --wipe scratch", self.ask("scratch", others=scratch))
        self.assertRegex(self.ask("backup,scratch", further=PARTITIONED, others=scratch), "^format format")

    def test_a_kept_disk_that_the_profile_no_longer_names_is_listed_or_erased(self):
        for owner, words in ("rack/n1", "was kept as disk old"), ("rack/n2", "belongs to rack/n2 as its kept disk old"):
            self.used("vdb", "old keep", owner)
            said = self.ask("backup", further=PARTITIONED)
            self.assertIn(words, said)
            self.assertEqual(self.ask(), "format keep")
            self.follow(said)
            self.assertEqual(self.ask(further=PARTITIONED), "format format")

    def test_a_renamed_node_gets_its_system_disk_and_keeps_its_data(self):
        self.used("vda", owner="rack/old", label="disk-main-ESP")
        self.used("vdb", owner="rack/old")
        said = self.ask()
        self.assertIn("if rack/old was renamed to rack/n1", said)
        # A device is not truncated.
        self.follow(said.replace("dd ", "dd conv=notrunc "))
        self.assertEqual(self.ask(), "format keep")

    def test_a_renamed_node_keeps_or_erases_its_disk_without_partitions(self):
        self.signed("vdb", "rack/old")
        said = self.ask("backup", further=PARTITIONED)
        self.assertIn("has been renamed", said)
        self.assertEqual(self.ask(further=WHOLE + KEEP), "format keep")
        self.follow(said)
        self.assertEqual(self.ask(further=PARTITIONED), "format format")


class BootImage(Refusals, MachineCase):
    ask = MachineCase.network

    def test_the_installer_marks_a_disk_with_its_role(self):
        scripts = armed(second="serial: B")
        self.type(f"""mkdir -p usr/local/lib dev/disk/by-serial && ln -s {published()}/sbin usr/local/lib/imagegen
            ln -s ../../vda dev/disk/by-serial/B
            files=. nonce={FORMER} identity=rack/n1
            source {scripts}/disks && eval "$(grep -o ' own .*' {scripts}/layout)" """)
        self.assertIn("was kept as disk backup", self.ask(name="archive"))

    def test_only_an_iso_image_asks_for_a_new_one(self):
        self.used("vdb")
        self.assertIn("needs a new ISO image, from imagegen image rack/n1 --format iso", self.medium(further=PARTITIONED))
        self.assertNotIn("ISO", self.network(further=PARTITIONED))

    def test_install_hears_of_a_misplaced_kept_disk_before_it_stops_the_system(self):
        self.assertEqual(self.running(), "")
        self.used("vda")
        self.assertIn("is the kept disk backup", self.running())

    def test_a_damaged_kept_disk_may_have_got_the_name_of_the_system_disk(self):
        self.write("vda", 5000, b"data")
        self.assertIn("only its name tells it from disk backup", self.ask(first="device: /dev/vda", second="device: /dev/vdb"))

    def test_a_claimed_order_begins_again_after_its_expiry_and_an_interrupted_mkfs(self):
        profile, expired = {"further": WHOLE, "second": "serial: B"}, "imagegen.valid=1-2"
        self.blank("vdb", "B")
        self.assertIn("the permission to wipe has expired", self.ask(words=expired, **profile))
        self.assertEqual(self.ask(option="", **profile), "format format")
        self.write("vdb", 5000, b"data")
        for _ in range(2):
            self.assertEqual(self.ask(option="", words=expired, **profile), "format format")
        # A bay may have got another disk meanwhile.
        self.assertIn("use --wipe backup", self.ask(further=PARTITIONED))


class Disko(Refusals, MachineCase):
    ask = MachineCase.disko

    def test_the_guard_marks_a_disk_with_its_role_and_may_run_again(self):
        self.assertEqual(self.ask(is_dry=False), "format format")
        self.assertEqual(self.type("bash disko").stdout, "wiped\n")
        self.swap("vda", "vdb")
        self.assertIn("was kept as disk backup", self.ask(name="archive"))
