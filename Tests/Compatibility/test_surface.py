"""Today's program offers the verbs, options and rules of commit f6bdaba."""

import json
import unittest

from comparing import surface_differences
from places import HERE, RECORDED, Places
from surface import surface


class Surface(unittest.TestCase):
    def test_every_recorded_verb_option_and_rule_is_offered(self):
        places = Places()
        self.addCleanup(places.close)
        lost = surface_differences((RECORDED / "surface.txt").read_text().splitlines(), surface(places))
        corrected = json.loads((HERE / "corrected.json").read_text())
        self.assertCountEqual(lost, [line for line in corrected if line.startswith("no longer offered")])
