"""A machine keeps GRUB or its unified image through the publications of a job that has neither the options nor the key."""

import json
import pathlib
import re
import shutil

from booting import ARMED, IMAGE
from office import KEY, SERVER, Fleet, mac
from sshd import ServerCase

SIGNING = "--uki --sign-key db.key --sign-cert db.crt"
# Any signed program passes for a signed kernel here, as nothing boots it.
SIGNED_PROGRAM = pathlib.Path("/usr/lib/shim/fbx64.efi.signed")


class LoaderCase(ServerCase):
    def setUp(self):
        super().setUp()
        self.fleet = Fleet.of(2)
        self.kernel = self.office.parts / "image/bzImage"
        shutil.copy(SIGNED_PROGRAM, self.kernel)

    def run_job(self, options="", status=0):
        self.office.check_out(self.fleet)
        return self.imagegen(f"publish rack {options}", status, to=self.ci)


class GRUB(LoaderCase):
    def boots_grub(self):
        return [(self.office.root / f"current/tftp/grub/mac/{mac(number)}.cfg").exists() for number in (1, 2)]

    def test_it_stays_until_an_operator_asks_for_ipxe(self):
        self.publish(self.fleet)
        self.assertIn("this key may not add GRUB", self.run_job("--grub", 1))
        self.imagegen("publish n1 --grub", to=self.operator)
        self.fleet.nodes["n1"].edition = 1
        self.assertNotIn("dnsmasq.conf changes", self.run_job())
        self.assertIn("test.edition=1", (self.office.root / f"current/tftp/grub/mac/{mac(1)}.cfg").read_text())
        self.fleet.nodes["renamed"] = self.fleet.nodes.pop("n1")
        self.publish(self.fleet)
        self.imagegen("boot arm renamed --yes", to=self.operator)
        self.assertEqual(self.boots_grub(), [True, False])
        self.refused("publish rack --loader ipxe", to=self.ci)
        self.refused("publish rack --loader ipxe --grub")
        self.imagegen("publish renamed --loader ipxe", to=self.operator)
        self.assertEqual(self.boots_grub(), [False, False])

    def test_what_grub_cannot_boot_is_refused(self):
        self.publish(self.fleet, "--all --grub")
        proxy = f"publish rack --dhcp proxy --server {SERVER}"
        option = self.offered(self.refused(proxy), "--loader ipxe")
        self.kernel.write_text("unsigned")
        self.assertIn("NB037", self.refused("publish rack", to=self.ci))
        self.imagegen(f"{proxy} {option}")
        self.assertEqual(self.boots_grub(), [False, False])


class UnifiedImages(LoaderCase):
    def setUp(self):
        super().setUp()
        self.office.run("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=db -keyout db.key -out db.crt")

    def image(self, node="n1"):
        return (self.office.root / f"current/efi/rack-{node}.efi").read_bytes()

    def publish_signed(self):
        self.publish(self.fleet, f"--all --server {SERVER}")
        self.imagegen(f"publish n1 {SIGNING}")
        return self.image()

    def test_a_signed_image_stays_and_a_change_of_its_node_fails_until_it_is_signed(self):
        signed = self.publish_signed()
        self.assertIn("keeps the unified images of rack/n1", self.run_job())
        self.imagegen("publish n1 --uki")
        self.refused("boot arm n1 --yes --uki")
        for node in self.fleet.nodes.values():
            node.edition = 1
        for _ in range(2):
            said = self.run_job(status=1)
            self.assertRegex(said, "NB049.*n1 has changed")
        self.assertEqual((self.image(), self.served()[mac(2)].words["test.edition"]), (signed, "1"))
        command = re.search("`(imagegen publish [^`]*)`", said)[1]
        self.office.run(command.replace("KEY", "db.key").replace("CERTIFICATE", "db.crt"))
        self.assertIn(b"test.edition=1", self.image())
        self.run_job()
        self.imagegen("publish n1 --loader ipxe")
        self.assertFalse((self.office.root / "current/efi").exists())

    def test_signing_options_alone_renew_the_images_and_change_no_loader(self):
        signing = SIGNING.removeprefix("--uki ")
        self.publish_signed()
        self.assertIn("no effect without --uki", self.imagegen(f"publish n2 --grub {signing}"))
        self.fleet.nodes["n1"].edition = 1
        self.publish(self.fleet, f"--all {signing}")
        self.assertIn(b"test.edition=1", self.image())
        self.office.run("sbverify --cert db.crt pxe/current/efi/rack-n1.efi")
        self.assertIn("rack/n2 no longer boots GRUB", self.imagegen(f"publish rack {SIGNING}"))

    def test_the_key_of_another_certificate_is_named_as_the_cause(self):
        self.publish(self.fleet, f"--all --server {SERVER}")
        self.office.run("openssl genrsa -out db.key")
        self.assertRegex(self.imagegen(f"publish n1 {SIGNING}", 3), "error in key/certificate chain.*--sign-cert")

    def test_an_unsigned_image_is_made_again(self):
        self.publish(self.fleet, f"--all --uki --server {SERVER}")
        self.fleet.nodes["n1"].edition = 1
        self.run_job()
        self.assertIn(b"test.edition=1", self.image())

    def test_another_disk_still_disarms_and_withdraws_the_armed_image(self):
        unarmed = self.publish_signed()
        self.imagegen(f"boot arm n1 --yes {SIGNING}")
        self.run_job()
        self.imagegen("publish rack")
        self.assert_boots(ARMED)
        self.assertIn(self.served()[mac(1)].nonce.encode(), self.image())
        self.fleet.nodes["n1"].disk = "other"
        self.office.check_out(self.fleet)
        self.assertIn("no longer armed", self.imagegen("publish rack", 1, to=self.operator))
        self.assert_boots(IMAGE)
        self.assertEqual(self.image(), unarmed)
        plan = json.loads((self.office.root / "current/manifest.json").read_text())["plan"]
        self.assertEqual(len(plan["machines"]["rack/n1"]["unified"]), 1)
        self.office.run("imagegen lint pxe")

    def test_a_renamed_machine_keeps_its_image(self):
        signed = self.publish_signed()
        self.fleet.nodes["renamed"] = self.fleet.nodes.pop("n1")
        self.office.check_out(self.fleet)
        self.imagegen("publish rack", 1, to=self.operator)
        self.assertEqual(self.image("renamed"), signed)

    def test_the_job_learns_whether_the_old_image_admits_a_removed_key(self):
        self.fleet = Fleet.of(1, is_debian=True)
        self.publish_signed()
        profile = self.office.path / "profiles/rack/fleet.yaml"
        text, newcomer = profile.read_text(), (self.home / "host.pub").read_text().strip()
        for keys, verdict in (f'{KEY}", "{newcomer}', "admits no removed ssh key"), (newcomer, "still admits a .*operator@example"):
            profile.write_text(text.replace(KEY, keys))
            self.assertRegex(self.imagegen("publish rack", 1, to=self.ci), verdict)
        self.imagegen(f"publish n1 {SIGNING}")
        self.assertIn("admit the ssh keys of that generation", self.imagegen("boot rollback"))
