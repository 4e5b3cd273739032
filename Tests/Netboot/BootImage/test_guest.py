"""What the boot image tells its server, and when it installs or restarts."""

import shutil

from guest import ARMED, MAC, NONCE, SOURCES, WAITING, GuestCase

DEBIAN = ARMED + " imagegen.install=ab"
VARIABLE = "sys/firmware/efi/efivars/Boot{}-8be4df61-93ca-11d2-aa0d-00e098032b8c"


class Reports(GuestCase):
    def test_a_claim_is_reported_and_a_check_is_not(self):
        self.boot(ARMED)
        self.sh("imagegen-claim --check; imagegen-claim")
        self.assertEqual(self.log[1:], [f"/report/n1/claimed?nonce={NONCE}"])

    def test_a_lost_claim_stops_nothing_and_is_repeated_until_it_arrives(self):
        self.boot(ARMED)
        self.assertEqual(self.sh("echo 503 > status; imagegen-claim"), f"{self.path}/dev/vda")
        self.assertIn("UNTOLD claimed", self.follow("echo 204 > status", ":"))
        self.assertEqual(self.told(), ["fit", "claimed", "waiting"])

    def test_a_lost_claim_goes_with_the_next_stage(self):
        self.boot(DEBIAN)
        self.sh("echo 503 > status; imagegen-claim; echo 204 > status; imagegen-stage copied")
        self.assertEqual(self.told(), ["fit", "claimed", "stage"])

    def test_only_a_server_that_has_the_root_may_answer_otherwise_than_204(self):
        self.sh("echo 404 > status; imagegen-tell fit a=b; rm -r root")
        self.assertEqual(self.sh("cat console"), "")
        for answer, status in (404, 1), (200, 1), (204, 0):
            self.sh(f"echo {answer} > status; imagegen-tell fit a=b", status=status)
        self.assertIn("publish with --dhcp none", self.sh("cat console"))

    def test_the_same_holds_with_curl(self):
        self.sh('rm bin/wget; ln -s "$1" bin/', shutil.which("curl"))
        self.test_only_a_server_that_has_the_root_may_answer_otherwise_than_204()


class Orders(GuestCase):
    def test_a_machine_follows_its_card_when_another_gets_its_name(self):
        self.boot(WAITING)
        self.assertEqual(self.sh("imagegen-order"), "same")
        self.publish(WAITING, mac="52:54:00:00:01:02")
        for words, order in (WAITING.replace("n1", "n2"), "other"), (WAITING.replace("rack", "row"), "other"), ("IMAGEGEN-LOCAL", "disk"):
            self.publish(words, node="n2")
            self.assertEqual(self.sh("imagegen-order"), order)

    def test_a_machine_with_an_unknown_card_follows_its_name(self):
        self.boot(ARMED)
        self.assertEqual(self.sh("rm -r root/generation/mac; imagegen-order"), "same")
        self.assertEqual(self.sh("rm -r root/generation/node; imagegen-order"), "other")

    def test_server_and_firmware_are_told_of_a_restart_only_if_it_is_for_an_order(self):
        self.write(VARIABLE.format("Current"), "\6\0\0\0\n\0")
        following = self.path / VARIABLE.format("Next")
        self.boot(WAITING)
        self.publish("IMAGEGEN-LOCAL")
        self.assertIn("RESTART disk", self.follow())
        self.assertEqual((self.told(), following.exists()), (["fit"], False))
        self.publish(ARMED)
        self.assertIn("RESTART other", self.follow())
        self.assertEqual((self.told(), following.read_bytes()), (["fit", "left"], b"\7\0\0\0\n\0"))

    def test_a_machine_that_is_installed_over_ssh_outlasts_its_order(self):
        self.boot(ARMED)
        self.sh("imagegen-claim")
        self.publish(WAITING)
        self.assertNotIn("RESTART", self.follow(":"))


class Installations(GuestCase):
    def test_a_late_disk_is_installed(self):
        self.write("prepare", "imagegen-claim --repeatable && imagegen-installed")
        self.sh("mv sys/block/vda late")
        self.boot(DEBIAN)
        self.assertRegex(self.follow(":", "mv late sys/block/vda", ":"), "(?s)failed.*is not there.*FIT yes.*WAITING installed")
        self.assertEqual(self.told(), ["fit", "stage", "waiting", "fit", "claimed", "installed", "waiting"])

    def test_a_medium_installs_a_late_disk_too(self):
        script = (SOURCES / "Provisioning/PortableInstaller/Resources/follow.sh").read_text()
        script = script.replace("=/run/imagegen", "=$IMAGEGEN_RUN").replace(" /install", " $IMAGEGEN_INSTALL")
        self.write("bin/imagegen-follow", script.replace("until reason=", "wait; until reason="))
        for name, text in {"imagegen-medium": "echo sr0", "imagegen-watch": "", "umount": "rm -r install",
                           "imagegen-drivers": "mv late sys/block/vda || kill $PPID"}.items():
            self.write(f"bin/{name}", f"#!/bin/sh\n{text}\n")
        self.write("prepare", "imagegen-claim --repeatable")
        self.write("sys/class/net/eth0/address", MAC)
        self.sh(f"echo source medium >> node; echo mac {MAC} >> node; mv sys/block/vda late")
        self.boot(DEBIAN)
        self.assertRegex(self.follow(), "(?s)is not there.*UNCHANGED.*FIT yes")
        self.sh("ls run/claimed run/finished")

    def test_a_new_disk_does_not_repeat_what_failed_after_the_claim(self):
        self.write("prepare", "imagegen-claim --repeatable; false")
        self.boot(DEBIAN)
        self.follow("cp -r sys/block/vda sys/block/vdb", ":")
        self.assertEqual(self.told(), ["fit", "claimed", "stage", "waiting"])

    def test_an_installation_that_has_not_ended_begins_again_after_a_while(self):
        self.write("prepare", "exit 0")
        self.boot(DEBIAN)
        self.assertIn("RESTART again", self.follow(*[":"] * 30))
