"""A few games on a boot root, and a fault for each law that the game has to find.

$SEEDS names other games, and $MOVES is the length of each.
"""

import collections
import os
import unittest

from office import Office
from root_game import Game
from root_model import KEEPS_DISK, NO_TRACE, NO_WIPE, OBEYS, ONLY_PUBLISH, ORDER_LASTS, QUORUM, Broken


class Seeds(unittest.TestCase):
    def test_the_laws_hold_after_every_move(self):
        counts = collections.Counter()
        for seed in os.environ.get("SEEDS", "1 4 6").split():
            with self.subTest(seed=seed):
                counts += Game(Office(self), int(seed)).play(int(os.environ.get("MOVES", "60")))
            self.doCleanups()
        for name, count in sorted(counts.items()):
            print(f"\nfigure: {name} {count}", end="")
        print(flush=True)
        self.assertGreater(counts["done"], 2 * counts["refused"])
        self.assertGreater(counts["installations"], 0)


class PlantedFaults(unittest.TestCase):
    def finds(self, law, moves, command, fault):
        """Plays with an imagegen that runs `fault` before each `command`."""
        office = Office(self)
        game = Game(office, 1, dict.fromkeys(moves.split(), 1), edits=["revise"], kills=0, formed=law == QUORUM)
        (office.path / "bin/imagegen").unlink()
        office.script("bin/imagegen", f'real={office.program}\n[[ $* != "{command}"* ]] || {{ {fault}; }}\nexec $real "$@"')
        with self.assertRaises(Broken) as caught:
            game.play(100)
        self.assertEqual(caught.exception.law, law, caught.exception)

    def test_a_rollback_that_brings_back_a_spent_order(self):
        self.finds(NO_WIPE, "finish roll_back", "boot rollback", """cd pxe
            grep -rq LOCAL current/http/mac || exit 0
            exec ln -sfn $(grep -rl nonce= generations/*/http | head -n 1 | cut -d / -f 1,2) current""")

    def test_an_order_that_outlasts_its_time(self):
        self.finds(NO_WIPE, "arm", "boot arm", 'set -- "${@/#2h/3h}"')

    def test_a_publication_that_forgets_machines(self):
        self.finds(KEEPS_DISK, "mark_installed publish", "publish", "$real boot retire rack --to pxe")

    def test_disarming_that_does_not_return_to_the_disk(self):
        self.finds(NO_TRACE, "mark_installed arm disarm_all", "boot disarm", """
            armed=$(grep -rhoP 'node=\\K\\w+(?= state=armed)' pxe/current/http/node)
            $real "$@"; [[ -z $armed ]] || set -- boot disarm $armed --to pxe""")

    def test_a_publication_that_ends_orders(self):
        self.finds(ORDER_LASTS, "arm publish", "publish", "$real boot disarm --all --to pxe")

    def test_arming_that_ignores_the_group(self):
        self.finds(QUORUM, "mark_installed arm", "boot arm", '$real "$@" && exit; set -- "$@" --interrupt kv')

    def test_a_server_that_ignores_the_limits_of_a_key(self):
        self.finds(ONLY_PUBLISH, "arm publish_from_ci", "boot receive", 'set -- "${@:1:4}"')

    def test_a_command_that_does_nothing(self):
        self.finds(OBEYS, "retire", "boot retire", "exit 0")
