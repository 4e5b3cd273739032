"""Today's program offers the verbs, options and rules of each earlier version."""

import re
import unittest

from comparing import surface_differences
from places import RECORDED, VERSIONS, Places, corrections
from surface import surface


class Surface(unittest.TestCase):
    def test_every_recorded_verb_option_and_rule_is_offered(self):
        places = Places(VERSIONS[0])
        self.addCleanup(places.close)
        offered = surface(places)
        # What `operators` took itself, its subcommands take now.
        offered += [re.sub(r"^imagegen operators [a-z]+", "imagegen operators", line) for line in offered]
        for version in VERSIONS:
            with self.subTest(version):
                recorded = (RECORDED / version / "surface.txt").read_text().splitlines()
                lost = surface_differences(recorded, offered)
                self.assertCountEqual(lost, [line for line in corrections(version) if line.startswith("no longer offered")])
