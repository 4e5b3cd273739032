"""Rollbacks to a chosen generation, late reports, and voters that are held in the boot image."""

import re

from booting import ARMED, DISK, IMAGE
from office import Fleet, OfficeCase, mac
from sshd import ServerCase


class Rollbacks(ServerCase):
    def edition(self):
        return self.served()[mac(1)].words["test.edition"]

    def test_a_second_rollback_undoes_the_first_and_names_the_way_further_back(self):
        fleet = Fleet.of(2)
        for edition in range(3):
            fleet.nodes["n1"].edition = edition
            self.publish(fleet)
        self.assertNotIn("undoes", self.imagegen("boot rollback"))
        self.imagegen("boot installed n2")
        self.assertIn("boot files: 00000002, 00000003, 00000004\n", self.imagegen("boot list", to=self.operator))
        said = self.imagegen("boot rollback", to=self.operator)
        self.assertIn("undoes the previous rollback", said)
        self.assertEqual(self.edition(), "2")
        self.office.run(re.search("`(imagegen [^`]*)`", said)[1].replace("GENERATION", "00000001"))
        self.assertEqual(self.edition(), "0")
        self.assert_boots(IMAGE, DISK)
        self.assertIn("has no generation 99", self.refused("boot rollback 99"))
        self.assertIn("not the number of a generation", self.refused("boot rollback n1"))
        self.assertIn("this key may not", self.refused("boot rollback 2", to=self.ci))

    def test_an_unreadable_log_does_not_block_a_rollback(self):
        fleet = Fleet.of(2)
        for edition in range(2):
            fleet.nodes["n1"].edition = edition
            self.publish(fleet)
        log = self.office.root / "state/publish.jsonl"
        log.unlink()
        log.mkdir()
        self.assertIn("publish.jsonl", self.imagegen("boot rollback"))
        self.assertEqual(self.edition(), "0")


class LateReports(OfficeCase):
    def arm_and_disarm(self, card):
        self.imagegen("boot arm n1 --yes")
        nonce = self.served()[card].nonce
        self.imagegen("boot disarm --all")
        return nonce

    def report_installation(self, nonce):
        self.office.report("n1", "installed", nonce=nonce, number="0123456789abcdef")
        for _ in range(2):
            self.imagegen("boot reports access.log")

    def test_the_node_that_got_the_old_hardware_keeps_its_order(self):
        fleet = Fleet.of(2)
        self.publish(fleet)
        self.imagegen("boot installed n1")
        fleet.nodes["n1"].cards = [mac(9)]
        self.publish(fleet)
        nonce = self.arm_and_disarm(mac(9))
        fleet.nodes["n2"].cards = [mac(1)]
        self.publish(fleet)
        self.assert_boots(DISK)
        self.imagegen("boot arm n2 --yes")
        self.report_installation(nonce)
        self.assert_boots(ARMED)

    def test_after_a_swap_only_the_hardware_that_had_the_order_is_installed(self):
        fleet = Fleet.of(2)
        self.publish(fleet)
        nonce = self.arm_and_disarm(mac(1))
        fleet.nodes["n1"].cards, fleet.nodes["n2"].cards = [mac(2)], [mac(1)]
        self.publish(fleet)
        self.report_installation(nonce)
        self.assert_boots(DISK, IMAGE)

    def test_each_card_of_the_reporting_machine_leads_to_its_disk(self):
        fleet = Fleet.of(2)
        fleet.nodes["n1"].cards.append(mac(9))
        self.publish(fleet)
        nonce = self.arm_and_disarm(mac(1))
        fleet.nodes["n2"].cards.append(fleet.nodes["n1"].cards.pop())
        self.publish(fleet)
        self.report_installation(nonce)
        self.assert_boots(DISK, DISK)

    def test_a_card_that_returns_to_its_node_brings_its_order_along(self):
        fleet = Fleet.of(2)
        self.publish(fleet)
        nonce = self.arm_and_disarm(mac(1))
        fleet.nodes["n1"].cards = [mac(9)]
        self.publish(fleet)
        fleet.nodes["n1"].cards, fleet.nodes["n2"].cards = [mac(2), mac(1)], [mac(8)]
        self.publish(fleet)
        self.report_installation(nonce)
        self.assert_boots(DISK)


class HeldVoters(OfficeCase):
    def test_a_voter_is_not_armed_while_another_is_held_in_the_image(self):
        fleet = Fleet.of(3, voters=("n1", "n2", "n3"), formed=True)
        self.publish(fleet)
        self.imagegen("boot installed --all")
        self.imagegen("boot disarm n2")
        self.imagegen(self.offered(self.refused("boot arm n1 --yes"), "boot installed") + " n2")
        self.imagegen("boot arm n1 --yes")
        self.assert_boots(ARMED, DISK, DISK)
