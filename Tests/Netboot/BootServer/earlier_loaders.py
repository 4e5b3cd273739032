"""Shim and GRUB between 0.5.0 and today's program, and between Debian 11's packages and this host's.

$EARLIER is imagegen 0.5.0; without it, that is compiled.
"""

import json
import os
import pathlib
import re
import subprocess
import sys

import test_loaders
from office import REPOSITORY, mac

sys.path.append(str(REPOSITORY / "Tests/Rollout/Lab"))

from upgrade import programs

EARLIER = pathlib.Path(os.environ.get("EARLIER") or programs("1e6b610a", "imagegen") / "imagegen").resolve()


class EarlierProgram(test_loaders.PackagesCase):
    def earlier(self, words, status=0, prefix=""):
        return self.office.run(self.office.line(words).replace("imagegen", f"{prefix} {EARLIER}", 1), status)

    def setUp(self):
        super().setUp()
        self.fleet.version = "0.5.0"
        self.office.check_out(self.fleet)
        self.earlier("publish rack --grub")

    def install_machine(self, number):
        self.earlier("boot arm n1 --yes")
        nonce = self.served()[mac(1)].nonce
        self.office.report("n1", "installed", nonce=nonce, number=f"{number:016x}")
        self.earlier("boot reports access.log")
        return nonce

    def test_the_nonce_of_the_last_installation_comes_from_earlier_generations(self):
        self.install_machine(1)
        nonce = self.install_machine(2)
        self.earlier("publish rack")
        self.run_job()
        self.assertEqual(re.findall(r"regexp (\w+) ", self.script()), [nonce[:16]])

    def test_a_machine_whose_generations_are_deleted_still_boots_its_disk(self):
        nonce = self.install_machine(1)
        self.office.run("rm -r pxe/generations/00000002")
        self.imagegen("publish rack")
        self.assertNotIn(nonce[:16], self.script())
        self.assertIn("boots from its disk", self.office.run("imagegen simulate --netboot --from pxe --firmware uefi n1"))

    def test_its_scripts_pass_and_its_proofs_outlive_the_addition_of_mok_manager(self):
        self.earlier("boot installed n2")
        self.office.run("imagegen lint pxe")
        # Nothing can boot this image. The name of the proof that 0.5.0 looks for is its subject.
        self.earlier("publish n1 --require-proof", 1, prefix="strace -f -s 999 -e trace=%file -o trace")
        subject = re.search(r"state/proofs/(\w+)\.json", (self.office.path / "trace").read_text())[1]
        self.office.write(f"pxe/state/proofs/{subject}.json", json.dumps({"version": 1, "subject": subject, "verdict": "boots"}))
        said = self.imagegen("publish n1 --require-proof")
        self.assertRegex(said, "NB075.*version of mmx64.efi")
        self.follow(said)
        self.assert_serves_the_packages()
        self.imagegen("publish n1 --require-proof")

    def test_as_a_server_it_must_be_upgraded(self):
        self.office.script("server/bin/imagegen", f'exec {EARLIER} "$@"')
        self.assertRegex(self.refused("publish rack --grub", to=self.operator), "(?i)upgrade")


class EarlierPackages(test_loaders.PackagesCase):
    def test_todays_shim_revokes_the_grub_of_debian_11(self):
        debian = self.office.path / "debian-11"
        subprocess.run(["mmdebstrap", "--quiet", "--variant=extract", "--include=shim-signed,grub-efi-amd64-signed",
                        "bullseye", debian, "deb http://deb.debian.org/debian bullseye main"], check=True)
        self.install(debian / "usr/lib")
        self.assertNotIn("NB07", self.publish(self.fleet, "--all --grub"))
        self.install("/usr/lib")
        said = self.imagegen("publish rack", to=self.operator)
        self.assertRegex(said, "NB075.*\n.*upgrade the nodes first")
        self.assertIn("NB076", self.follow(said))
        self.install(debian / "usr/lib")
        self.assertIn("NB077", self.imagegen("publish rack", to=self.operator))
        self.assertIn("revokes this generation's grubx64.efi", self.imagegen("boot rollback 1", to=self.operator))
