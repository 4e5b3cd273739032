"""The guard of a flake on a machine that has booted from `build --boot-image`, where nobody has ordered a wipe."""

import re

from machine import MachineCase, disko_script


class UnarmedBoot(MachineCase):
    def setUp(self):
        super().setUp()
        (self.path / "disko").write_text(disko_script())

    def run_guard(self):
        return self.type("IMAGEGEN_ETC=$PWD/etc bash disko", check=False).stdout

    def test_blank_disks_need_no_order_and_a_failed_attempt_can_be_repeated(self):
        self.boot("imagegen.node=n1 imagegen.server=none")
        self.type("ln -s /bin/false tools/imagegen-claim")
        self.assertEqual(self.run_guard(), "wiped\n")
        self.partition("vda", "disk-main-ESP")
        self.assertEqual(self.run_guard(), "wiped\n")

    def test_a_used_system_disk_is_refused_after_kexec_until_it_is_named(self):
        self.type("mkdir -p etc/ssh; echo 'ssh-ed25519 AAAA root@n1 imagegen.server=none' >etc/ssh/ssh_host_ed25519_key.pub")
        for use in lambda: self.used("vda", label="disk-main-ESP"), lambda: self.write("vda", 9000, b"no signature"):
            self.blank("vda")
            self.blank("vdb")
            use()
            self.boot()
            before = self.ends("vda")
            said = self.run_guard()
            self.assertRegex(said, "(?s)disk main .*only blank disks.*nothing was wiped")
            self.assertEqual(self.ends("vda"), before)
            self.type(re.search("`(echo .*)`", said)[1])
            self.assertEqual(self.run_guard(), "wiped\n")


class SerialNumbers(MachineCase):
    def test_the_case_of_a_machines_serial_number_does_not_matter(self):
        (self.path / "dmi/product_serial").write_text("CZ2401 \n")
        self.assertEqual(self.network(facts="serial cz2401\n"), "format format")
        self.assertIn("the serial CZ2401, and the profile says cz2402", self.network(facts="serial cz2402\n"))
