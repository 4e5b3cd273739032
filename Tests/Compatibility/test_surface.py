"""Today's programs offer the verbs, options and rules that the help of 0.6.0 shows."""

import unittest

from comparing import surface_differences
from places import PROMISED, RECORDED, Places, corrections
from surface import surface


class Surface(unittest.TestCase):
    def test_every_recorded_verb_option_and_rule_is_offered(self):
        places = Places(PROMISED)
        self.addCleanup(places.close)
        recorded = (RECORDED / PROMISED / "surface.txt").read_text().splitlines()
        lost = surface_differences(recorded, surface(places))
        self.assertCountEqual(lost, [line for line in corrections() if line.startswith("no longer offered")])
