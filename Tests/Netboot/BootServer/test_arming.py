"""What `boot arm` shows and refuses, and how long its orders last."""

import time

from booting import ARMED, DISK, IMAGE
from office import DAY, HOUR, Fleet, OfficeCase, mac

VOTERS = ("n1", "n2", "n3")


class Voters(OfficeCase):
    def install(self, **settings):
        self.publish(Fleet.of(4, voters=VOTERS, **settings))
        self.imagegen("boot installed --all")

    def test_installed_voters_are_armed_together_only_with_interrupt(self):
        for is_formed in True, False:
            self.install(formed=is_formed)
            self.refused("boot arm rack --again --yes")
            self.refused("boot arm n1 n2 --dry-run")
            self.refused("boot arm n1 n2 --yes --interrupt other")
            option = self.offered(self.refused("boot arm n1 n2 --yes"), r"--interrupt [\w/]+")
            self.imagegen(f"boot arm n1 n2 --yes {option}")
            self.assert_boots(ARMED, ARMED, DISK, DISK)

    def test_a_voter_waits_until_the_one_before_it_is_installed_and_no_other_machine_does(self):
        self.install()
        self.imagegen("boot arm n1 --yes")
        self.assertIn("n1", self.refused("boot arm n2 --yes"))
        self.imagegen("boot arm n1 n4 --yes")
        nonce = self.served()[mac(1)].nonce
        self.office.report("n1", "claimed", nonce=nonce)
        self.imagegen("boot reports access.log")
        self.office.now += 2 * DAY
        self.refused("boot arm n2 --yes")
        self.office.report("n1", "installed", nonce=nonce)
        self.imagegen("boot reports access.log")
        self.imagegen("boot arm n2 --yes")
        self.assert_boots(DISK, ARMED, DISK, DISK)

    def test_a_voter_that_was_sent_to_the_image_still_counts_as_installed(self):
        self.install()
        self.imagegen("boot disarm n1 n2")
        self.refused("boot arm n1 n2 --yes")

    def test_a_checkout_without_the_group_does_not_get_past_the_root(self):
        self.install()
        self.imagegen("boot arm n1 --yes")
        self.office.check_out(Fleet.of(4))
        self.refused("boot arm n2 --yes")

    def test_voters_that_are_not_installed_are_armed_together(self):
        self.publish(Fleet.of(3, voters=VOTERS, formed=True))
        self.imagegen("boot arm --all --yes")
        self.assert_boots(ARMED, ARMED, ARMED)


class Consent(OfficeCase):
    def test_installed_machines_are_marked_in_the_table_and_never_offered(self):
        self.publish(Fleet.of(2))
        self.imagegen("boot installed n1")
        self.imagegen("boot disarm n1")
        self.assertRegex(self.imagegen("publish --all"), r"boot arm (rack/)?n2 --")
        said = self.imagegen("boot arm n1 n2 --dry-run")
        self.assertRegex(said, r"n1\b.*\binstalled")
        self.assertNotRegex(said, r"n2\b.*\binstalled")

    def test_a_script_needs_yes(self):
        self.publish(Fleet.of(1))
        self.refused("boot arm n1 --format json")
        self.imagegen("boot arm n1 " + self.offered(self.refused("boot arm n1"), "--yes"))
        self.assert_boots(ARMED)


class Expiry(OfficeCase):
    def arm(self, options=""):
        self.publish(Fleet.of(3))
        self.imagegen("boot installed n1")
        self.imagegen(f"boot arm n1 n2 n3 --yes {options}")

    def read_after(self, seconds):
        self.office.now += seconds
        self.imagegen("boot reports access.log")

    def test_only_a_claimed_order_lasts_longer_than_a_day(self):
        self.office.report("n2", "stage", mac=mac(2), stage="claimed")
        self.office.now += HOUR
        self.arm()
        self.read_after(DAY - 1)
        self.assert_boots(ARMED, ARMED, ARMED)
        claimed = self.served()[mac(3)]
        self.office.report("n3", "claimed", nonce=claimed.nonce)
        self.office.report("n1", "claimed", nonce="0" * 32)
        self.office.report("n1", "stage", mac=mac(1), stage="failed:+no+disk")
        self.read_after(2)
        self.assert_boots(DISK, IMAGE, ARMED)
        self.assertEqual(self.served()[mac(3)], claimed)

    def test_the_service_ends_an_order_although_no_machine_reports(self):
        self.arm("--expires 1h")
        # Here the clock runs, and a second is half an hour.
        line = 'FAKETIME="@$FAKETIME x1800" ' + self.office.line("boot reports access.log --follow")
        with self.office.service(line):
            for _ in range(600):
                if ARMED not in self.served().kinds().values():
                    break
                time.sleep(0.2)
        self.assert_boots(DISK, IMAGE, IMAGE)
