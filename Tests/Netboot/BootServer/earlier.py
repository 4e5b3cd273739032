"""A boot root between earlier versions and today's program. $EARLIER is imagegen 0.3.0; without it, that is compiled."""

import os
import pathlib
import sys

from booting import ARMED, DISK, IMAGE
from office import DAY, REPOSITORY, SERVER, Fleet, Office, OfficeCase, contents, mac
from root_game import Game
from root_model import KEEPS_DISK, NO_TRACE, Broken
from sshd import ServerCase

sys.path.append(str(REPOSITORY / "Tests/Rollout/Lab"))

from upgrade import programs

EARLIER = pathlib.Path(os.environ.get("EARLIER") or programs("0bc554ba", "imagegen") / "imagegen").resolve()
FIFTH_VERSION = (programs("1e6b610a", "imagegen") / "imagegen").resolve()
SIXTH_VERSION = (programs("1f426925", "imagegen") / "imagegen").resolve()


class Forgetting(OfficeCase):
    def test_the_game_finds_the_four_ways_in_which_it_forgot_an_installed_machine(self):
        for moves, edit, law in (("arm disarm_all", "revise", NO_TRACE), ("arm publish", "change_disk", NO_TRACE),
                                 ("publish", "add_node", KEEPS_DISK), ("publish", "rename", KEEPS_DISK)):
            with self.subTest(moves=moves, edit=edit):
                rules = {"moves": dict.fromkeys(["mark_installed", *moves.split()], 1), "edits": [edit], "kills": 0}
                with self.assertRaises(Broken) as caught:
                    Game(Office(self, EARLIER), 1, version="0.3.0", **rules).play(50)
                self.assertEqual(caught.exception.law, law, caught.exception)
                Game(Office(self), 1, **rules).play(50)


class Upgrade(OfficeCase):
    def earlier(self, words):
        return self.office.line(words).replace("imagegen", str(EARLIER), 1)

    def setUp(self):
        super().setUp()
        self.office.check_out(Fleet.of(3, version="0.3.0"))
        for words in "publish --all", "boot installed n1", "boot arm n2 --yes --expires 2h":
            self.office.run(self.earlier(words))

    def test_it_refuses_a_migrated_root_in_every_command_and_leaves_it_whole(self):
        (self.office.parts / "image/bzImage").write_text("only the new generation needs this kernel")
        self.imagegen("publish --all")
        self.office.report("n2", "installed", nonce=self.served()[mac(2)].nonce)
        self.office.now += 10**6
        for words in ("publish --all", "publish --all --dry-run", "boot arm n1 --yes", "boot disarm --all", "boot list",
                      "boot installed n3", "boot retire n1", "boot rollback", "boot reports access.log", "boot collect"):
            with self.subTest(words):
                before = contents(self.office.root)
                status, said = self.office.attempt(self.earlier(words))
                after = contents(self.office.root)
                self.assertEqual([path for path in before | after if before.get(path) != after.get(path)], [])
                # `collect` needs no plan, and keeps the whole store when it cannot read one.
                self.assertIn(status, (0,) if words == "boot collect" else (1, 3), said)

    def test_a_report_that_its_service_could_not_take_counts_after_the_restart(self):
        with self.office.service(self.earlier("boot reports access.log --follow")) as output:
            self.assertRegex(self.imagegen("publish --all"), "restart.*reports")
            self.office.report("n2", "installed", nonce=self.served()[mac(2)].nonce)
            self.assertIn("manifest.json", output.readline())
        self.assert_boots(DISK, ARMED, IMAGE)
        with self.office.service(self.office.line("boot reports access.log --follow")) as output:
            self.assertIn("n2", output.readline())
        self.assert_boots(DISK, DISK, IMAGE)

    def test_its_pending_installation_without_an_expiry_gets_one_day_at_the_next_write(self):
        self.office.run(self.earlier("boot arm n3 --yes"))
        self.office.now += 2 * DAY
        self.imagegen("publish --all")
        for seconds, kind in (DAY - 1, ARMED), (2, IMAGE):
            self.office.now += seconds
            self.imagegen("boot reports access.log")
            self.assertEqual(self.served()[mac(3)].kind, kind)

    def test_a_machine_that_it_installed_and_armed_again_returns_to_its_disk(self):
        self.office.report("n2", "installed", nonce=self.served()[mac(2)].nonce)
        for words in "boot reports access.log", "boot arm n2 n3 --yes":
            self.office.run(self.earlier(words))
        self.imagegen("boot disarm --all")
        self.assert_boots(DISK, DISK, IMAGE)


class FifthVersion(ServerCase):
    def earlier(self, words):
        return self.office.attempt(self.office.line(words).replace("imagegen", str(FIFTH_VERSION), 1))

    def setUp(self):
        super().setUp()
        self.office.check_out(Fleet.of(2, version="0.5.0"))
        for words in f"publish --all --server {SERVER}", "boot installed n1", "boot arm n2 --yes":
            self.assertEqual(self.earlier(words)[0], 0)

    def test_its_root_is_taken_over_and_it_leaves_the_new_format_whole(self):
        self.imagegen("publish --all --http-port 8080")
        self.assert_boots(DISK, ARMED)
        self.assertIn("listen 80;", (self.office.root / "current/dhcp/nginx.conf").read_text())
        before = contents(self.office.root)
        self.assertIn("not a manifest that this version supports", self.earlier("publish --all")[1])
        self.assertEqual(contents(self.office.root), before)

    def test_its_server_must_be_upgraded_for_a_publication_but_still_lists_and_disarms(self):
        self.office.script("server/bin/imagegen", f'exec {FIFTH_VERSION} "$@"')
        self.office.check_out(Fleet.of(3))
        self.assertRegex(self.refused("publish --all", to=self.operator), "(?i)upgrade")
        self.assert_boots(DISK, ARMED)
        self.assertIn("rack/n2", self.imagegen("boot list", to=self.operator))
        self.imagegen("boot disarm n2", to=self.operator)
        self.assert_boots(DISK, IMAGE)


class SixthVersion(ServerCase):
    """A server of 0.6.0 serves every publication, but gives no pending installation an expiry."""

    def test_it_is_refused_only_while_an_installation_would_stay_armed_for_ever(self):
        self.office.script("server/bin/imagegen", f'exec {SIXTH_VERSION} "$@"')
        self.office.check_out(Fleet.of(2, version="0.3.0"))
        self.imagegen("publish --all", to=self.operator)
        self.office.run(self.office.line("boot arm n2").replace("imagegen", str(SIXTH_VERSION), 1))
        self.assertRegex(self.refused("publish --all", to=self.operator), "(?s)rack/n2 an expiry.*upgrade")
        self.assertIn("rack/n2: its pending installation has no expiry", self.imagegen("boot list", to=self.operator))
        self.imagegen("boot disarm n2", to=self.operator)
        self.imagegen("boot arm n1 --yes", to=self.operator)
        self.imagegen("publish --all", to=self.operator)
        self.assert_boots(ARMED, IMAGE)
