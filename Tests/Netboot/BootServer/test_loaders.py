"""A machine keeps GRUB or its unified image through a job's publications, and an operator learns when to renew them."""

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
SHIM, MOK_MANAGER = "shim/shimx64.efi.signed", "shim/mmx64.efi.signed"
NETWORK_GRUB = "grub/x86_64-efi-signed/grubnetx64.efi.signed"
LOADERS = {"shimx64.efi": SHIM, "grubx64.efi": NETWORK_GRUB, "mmx64.efi": MOK_MANAGER}


class LoaderCase(ServerCase):
    def setUp(self):
        super().setUp()
        self.fleet = Fleet.of(2)
        self.kernel = self.office.parts / "image/bzImage"
        shutil.copy(SIGNED_PROGRAM, self.kernel)

    def run_job(self, options="", status=0):
        self.office.check_out(self.fleet)
        return self.imagegen(f"publish rack {options}", status, to=self.ci)

    def script(self, number=1):
        return (self.office.root / f"current/tftp/grub/mac/{mac(number)}.cfg").read_text()


class PackagesCase(LoaderCase):
    """imagegen sees the shim and GRUB of `self.packages` in place of those in /usr/lib."""

    def setUp(self):
        super().setUp()
        self.packages = self.office.path / "packages"
        for path in LOADERS.values():
            (self.packages / path).parent.mkdir(parents=True, exist_ok=True)
        self.install("/usr/lib")
        (self.office.path / "bin/imagegen").unlink()
        self.office.script("bin/imagegen", f"""exec unshare --map-root-user --mount sh -ec '
            for name in shim grub; do mount --bind {self.packages}/$name /usr/lib/$name; done
            exec "$@"' - {self.office.program} "$@" """)

    def install(self, directory):
        for path in LOADERS.values():
            shutil.copy(pathlib.Path(directory, path), self.packages / path)

    def assert_serves_the_packages(self):
        for name, path in LOADERS.items():
            self.assertTrue((self.office.root / "current/tftp" / name).read_bytes() == (self.packages / path).read_bytes(), name)

    def follow(self, said):
        """Runs the last `publish` command that a warning offers."""
        command = re.findall("help: .*`(imagegen publish [^`]*)`", said)[-1]
        return self.office.run(f"{command} --ipxe {self.office.parts}/loaders")


class Renewal(PackagesCase):
    def set_generations(self, grub, lowest_accepted):
        """Changes the SBAT generation of Debian's GRUB, and the lowest one that its shim accepts."""
        for path, pattern, number in (NETWORK_GRUB, rb"(?<=\ngrub,)\d(?=,)", grub), (SHIM, rb"(?<=\ngrub,)\d(?=\n)", lowest_accepted):
            program, count = re.subn(pattern, b"%d" % number, (self.packages / path).read_bytes(), count=1)
            self.assertEqual(count, 1)
            (self.packages / path).write_bytes(program)

    def test_an_upgraded_package_is_reported_until_all_loaders_are_renewed(self):
        self.publish(self.fleet)
        self.assertNotIn("NB07", self.imagegen("publish n1 --grub") + self.imagegen("publish rack"))
        for name, path in LOADERS.items():
            with (self.packages / path).open("ab") as program:
                program.write(b"upgraded")
            said = self.imagegen("publish n2", to=self.operator)
            self.assertRegex(said, f"NB075.*version of {name}\n")
            self.assertNotIn("upgrade the nodes", said)
            self.assertNotIn("NB07", self.follow(said))
            self.assert_serves_the_packages()
        self.assertNotIn("NB07", self.imagegen("publish rack"))
        self.assertFalse((self.office.root / f"current/tftp/grub/mac/{mac(2)}.cfg").exists())

    def test_arming_and_a_job_warn_too_unless_no_machine_boots_grub(self):
        self.publish(self.fleet, "--all --grub")
        (self.packages / SHIM).write_text("not a program")
        self.assertRegex(self.run_job("--grub"), "NB075.*\n.*operator's key")
        self.assertIn("NB075", self.imagegen("boot arm n1 --yes"))
        self.assertNotIn("NB07", self.imagegen("publish rack --loader ipxe") + self.imagegen("publish rack"))

    def test_absent_packages_are_fine_and_unreadable_ones_are_not(self):
        self.publish(self.fleet, "--all --grub")
        (self.packages / MOK_MANAGER).unlink()
        self.assertRegex(self.imagegen("publish rack --grub"), "NB075.*mmx64.efi.*does not have it")
        for path in SHIM, NETWORK_GRUB:
            (self.packages / path).unlink()
        self.assertNotIn("NB07", self.run_job() + self.imagegen("publish rack"))
        self.assertIn("apt-get install shim-signed", self.refused("publish rack --grub"))
        (self.packages / SHIM).mkdir()
        self.assertRegex(self.imagegen("publish rack"), f"NB075.*cannot compare.*{SHIM}")
        self.assertNotIn("missing", self.refused("publish rack --grub"))

    def test_a_stricter_shim_asks_for_upgraded_nodes_and_makes_a_rollback_warn(self):
        self.set_generations(grub=4, lowest_accepted=4)
        self.publish(self.fleet, "--all --grub")
        self.set_generations(grub=5, lowest_accepted=4)
        self.assertNotIn("NB07", self.imagegen("publish rack --grub"))
        self.assertNotIn("revoke", self.imagegen("boot rollback 1") + self.imagegen("boot rollback 2"))
        # This shim accepts the published GRUB, but a disk may still have the one before.
        self.set_generations(grub=5, lowest_accepted=5)
        said = self.imagegen("publish rack", to=self.operator)
        self.assertRegex(said, "NB075.*\n.*upgrade the nodes first with `imagegen upgrade rack`")
        self.assertRegex(self.follow(said), "NB076.*\n.*upgrade the nodes first")
        self.assertNotIn("revoke", self.imagegen("boot rollback 2"))
        said = self.imagegen("boot rollback 1", to=self.operator)
        self.assertIn("revokes this generation's grubx64.efi", said)
        self.follow(said)
        self.assert_serves_the_packages()

    def test_a_revoked_grub_on_this_host_is_not_advised(self):
        self.set_generations(grub=5, lowest_accepted=5)
        self.publish(self.fleet, "--all --grub")
        self.set_generations(grub=4, lowest_accepted=4)
        self.assertRegex(self.imagegen("publish rack"), "NB077.*grubx64.efi is revoked by the shim that was published")
        self.set_generations(grub=5, lowest_accepted=6)
        self.assertRegex(self.imagegen("publish rack --grub"), "NB077.*grubx64.efi is revoked by its shim")

    def test_a_lost_shim_stops_neither_a_renewal_nor_a_rollback(self):
        self.publish(self.fleet, "--all --grub")
        next(self.office.root.glob("store/sha256/*/*/shimx64.efi")).unlink()
        (self.packages / SHIM).write_text("another shim")
        self.assertIn("cannot compare", self.imagegen("publish rack --grub", to=self.operator))
        self.assert_serves_the_packages()
        self.assertIn("cannot tell whether", self.imagegen("boot rollback 2"))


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

    def test_a_job_cannot_change_which_disk_an_installed_machine_starts(self):
        self.publish(self.fleet, "--all --grub")
        for _ in range(2):
            self.imagegen("boot arm n1 --yes")
            nonce = self.served()[mac(1)].nonce
            self.office.report("n1", "installed", nonce=nonce, number="0123456789abcdef")
            self.imagegen("boot reports access.log")
            script = self.script()
            self.assertEqual(re.findall(r"regexp (\w+) ", script), [nonce[:16]])
        self.fleet.nodes["n1"].disk = "other"
        self.run_job()
        self.fleet.nodes["renamed"] = self.fleet.nodes.pop("n1")
        self.run_job()
        for words in "boot disarm n1", "boot installed n1", "boot rollback 1":
            self.imagegen(words)
        self.assertEqual(self.script(), script)
        self.publish(self.fleet)
        self.assertIn(nonce[:16], self.script())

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
