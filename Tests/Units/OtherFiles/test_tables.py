"""fstab and crypttab are read wherever they are, and the help for a cycle through them works when it is followed."""

from linter import SERVICE, LintCase

BIND_OF_SHARE = "nas:/media /mnt/nas nfs defaults 0 0\n/mnt/nas/films /srv/films none {} 0 0\n"
UNRELATED = {"etc/systemd/system/web.service": SERVICE.format("")}


class Tables(LintCase):
    def helps(self, files):
        self.write(files)
        return " ".join(finding["help"] for finding in self.lint(".") if finding["message"].startswith("ordering cycle"))

    def test_a_table_is_read_wherever_it_is(self):
        text = BIND_OF_SHARE.format("bind")
        for files in ({"etc/fstab": text}, UNRELATED | {"etc/fstab": text}, {"roles/nas/files/fstab": text},
                      UNRELATED | {"etc/fstab.media": text, "etc/fstab": "-> fstab.media"}):
            self.assertEqual(self.found(files), ["GR005"], list(files))

    def test_a_table_that_is_no_text_fails_the_run(self):
        self.assertEqual(self.found(UNRELATED | {"etc/fstab": BIND_OF_SHARE.format("bind").encode("utf-16")}), ["SY099"])
        self.assertIn("left out etc/fstab (cannot be read)", self.last_line)
        self.assertEqual(self.codes("etc/fstab"), ["SY099"])

    def test_the_options_in_the_help_cure_a_bind_mount_of_a_share(self):
        text = self.helps({"etc/fstab": BIND_OF_SHARE.format("bind")})
        for option in ("_netdev", "nofail"):
            self.assertIn(f"add {option} to the options of srv-films.mount", text)
            self.assertEqual(self.found({"etc/fstab": BIND_OF_SHARE.format("bind," + option)}), [])

    def test_a_swap_file_on_a_late_mount_is_told_to_move(self):
        table = "/dev/sdb1 /srv ext4 x-systemd.requires=web.service,nofail 0 0\n{}/swap none swap sw 0 0\n"
        text = self.helps(UNRELATED | {"etc/fstab": table.format("/srv")})
        self.assertIn("move srv-swap.swap to a disk", text)
        self.assertNotIn("nofail", text)
        self.assertEqual(self.found(UNRELATED | {"etc/fstab": table.format("/var")}), [])

    def test_a_key_on_the_disk_that_it_unlocks_is_told_to_move(self):
        mounts = {"etc/fstab": "/dev/mapper/data /srv/data ext4 defaults 0 2\n"}
        text = self.helps(mounts | {"etc/crypttab": "data /dev/sdb1 /srv/data/key luks\n"})
        self.assertEqual(text, "keep the key and the image of systemd-cryptsetup@data.service outside srv-data.mount")
        self.assertEqual(self.helps(mounts | {"etc/crypttab": "data /dev/sdb1 /etc/keys/data luks\n"}), "")
