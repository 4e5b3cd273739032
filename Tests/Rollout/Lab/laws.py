"""The five laws of docs/reference/support.md."""

import atexit
import itertools
import os
import pathlib
import random
import shutil
import signal
import tempfile
import time
import unittest
import unittest.mock

import law_exceptions
from lab import figure
from law_game import HANDS, Game, play
from wishes import Wish

SEEDS = "6183 37465"


class Exceptions(unittest.TestCase):
    def test_the_manual_lists_the_exceptions_that_the_tests_make(self):
        self.assertEqual(law_exceptions.listed(), list(law_exceptions.EXCEPTIONS))


class GameCase(unittest.TestCase):
    def setUp(self):
        signal.signal(signal.SIGTERM, signal.default_int_handler)

    def game(self, count=1):
        # unittest skips its cleanups when it is interrupted, and the hosts would keep running.
        atexit.register(self.doCleanups)
        return Game(self.addCleanup, count)

    def holds(self, seed):
        with self.subTest(seed=seed):
            report = play(seed)
            print(f"\nseed {seed}: {report or 'the laws hold'}", flush=True)
            self.assertFalse(report, f"repeat it with `SEEDS={seed} scripts/test lab laws.Seeds`")


class Hands(GameCase):
    def test_each_edit_by_hand_is_reported_and_mended(self):
        game = self.game()
        game.release(Wish.plain(firewall=True, somaxconn=2048, site="red", keep="red", reload=True, ledger="closed"))
        for kind in HANDS:
            game.by_hand(kind, game.wish)
        self.assertFalse(game.breaches, game.report())


class WholeHost(GameCase):
    def test_the_laws_hold_for_the_firewall_a_user_paths_and_the_time_zone(self):
        game = self.game()
        game.release(Wish.plain(firewall="closed", zone="Asia/Tokyo", issue="absent", shared="2775", editor=("games",)))
        game.bad_release(game.wish.but(zone=None, issue="link", shared=None, editor=()), "crash")
        game.release(game.wish.but(firewall=True, zone=None, issue="link", shared="0700", editor=()))
        game.go_back()
        game.release(game.wish.but(firewall="closed", zone="Europe/Berlin", issue=None, ledger="unit"))
        game.finish()
        self.assertFalse(game.breaches, game.report())


class SecondYear(GameCase):
    """Each move that concerns data, in an order that random games seldom draw."""

    def begin(self, count=1, **values):
        game = self.game(count)
        self.addCleanup(lambda: self.assertFalse(game.breaches, game.report()))
        game.release(Wish.plain(app=None, diary="diary", **values))
        return game

    def test_records_follow_a_service_to_another_name_path_and_node(self):
        game = self.begin(2)
        game.back_up()
        game.relocate("keep", home="node02")
        game.release(game.wish.but(writer="clerk", uploads=True))
        game.relocate("keep", diary="journal")
        game.relocate("keep", home="node01")
        game.relocate("empty", path="books")
        game.go_back()

    def test_records_in_a_program_outlast_its_growth_and_each_way_back(self):
        game = self.begin(tree=True)
        game.export()
        game.release(game.wish.but(word="blue"))
        game.bad_release(game.wish.but(uploads=True), "crash")
        game.release(game.wish.but(uploads=True))
        game.go_back_on_full_disks()
        game.release(game.wish.but(tree=False))
        game.export()
        game.release_on_full_disks(game.wish.but(tree=True))
        game.finish()

    def test_a_new_host_serves_the_last_backup(self):
        game = self.begin(box="red")
        game.replace_host()
        game.release(game.wish.but(backup=True))
        game.back_up()
        game.replace_host()
        game.reboot()


class Seeds(GameCase):
    def test_the_laws_hold(self):
        for seed in os.environ.get("SEEDS", SEEDS).split():
            self.holds(int(seed))


class NewSeeds(GameCase):
    def test_the_laws_hold_for_as_many_seeds_as_there_is_time_for(self):
        first, end = random.randrange(10**6), time.monotonic() + 60 * float(os.environ.get("MINUTES", "60"))
        for count in itertools.count(1):
            self.holds(first + count)
            if time.monotonic() > end:
                break
        figure("seeds", count)


class Planted(GameCase):
    """Each law fails for a fault in a copy of the programs."""

    def faulty(self, program, right, wrong):
        sound = pathlib.Path(os.environ["IMAGEGEN"])
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in "imagegen", "imagegen-install":
            shutil.copy(sound.with_name(name), directory)
        code = (directory / program).read_bytes()
        self.assertTrue(right in code, f"{program} no longer has {right}: plant another fault")
        (directory / program).write_bytes(code.replace(right, wrong.ljust(len(right))))
        self.enterContext(unittest.mock.patch.dict(os.environ, IMAGEGEN=str(directory / "imagegen"), HOSTS_IMAGEGEN=str(sound)))
        return self.game()

    def assert_broken(self, game, law, fact):
        self.assertIn((law, fact), [(breach.law, breach.fact) for breach in game.breaches], game.report())

    def test_true_fails_if_the_kernel_does_not_get_a_setting(self):
        game = self.faulty("imagegen-install", b"exec systemd-sysctl", b"exec /usr/bin/true")
        game.release(Wish.plain(somaxconn=2048))
        self.assert_broken(game, "True", "sysctl net.core.somaxconn")

    def test_no_memory_fails_if_a_dropped_firewall_keeps_its_rules(self):
        game = self.faulty("imagegen", b"delete table inet", b"list table inet")
        game.release(Wish.plain(firewall=True))
        game.release(Wish.plain())
        game.start_anew(dict(game.seen))
        self.assert_broken(game, "No memory", "table inet imagegen")

    def test_lasting_fails_if_a_dropped_package_keeps_its_unit_enabled(self):
        game = self.faulty("imagegen-install", b'sync -f $state && rm "$1"', b"sync -f $state")
        game.release(Wish.plain(cache="unit"))
        game.release(Wish.plain())
        game.reboot()
        self.assert_broken(game, "Lasting", "unit memcached.service")

    def test_reversible_fails_if_remove_leaves_the_rules_of_the_firewall(self):
        game = self.faulty("imagegen", b"delete table inet", b"list table inet")
        game.release(Wish.plain(firewall=True))
        game.remove()
        self.assert_broken(game, "Reversible", "table inet imagegen")

    def test_data_is_kept_fails_if_a_restore_gets_only_its_first_directory(self):
        game = self.faulty("imagegen", b'"$imagegen_script" "$imagegen_name" "$@"', b'"$imagegen_script" "$imagegen_name" "$1"')
        game.release(Wish.plain(app=None, diary="diary", uploads=True, backup=True))
        game.back_up()
        game.replace_host()
        self.assert_broken(game, "Data is kept", "the records of uploads")
