"""Today's program keeps the record of each earlier version: the results of command lines.

Where a recorded result was wrong, its corrected.json has the difference, as the test prints it, and the reason.
"""

import json
import unittest

from comparing import run_differences
from places import RECORDED, Places, corrections
from replay import parts, replay

HELP = "restore it; if the recorded result was wrong, add the line to corrected.json with the reason"


class Record(unittest.TestCase):
    version = "f6bdaba"

    @classmethod
    def setUpClass(cls):
        places = Places(cls.version)
        cls.addClassCleanup(places.close)
        cls.runs = json.loads((RECORDED / cls.version / "runs.json").read_text())
        cls.differences = run_differences(cls.runs, replay(places))
        # test_surface.py checks the others.
        cls.corrected = [line for line in corrections(cls.version) if not line.startswith("no longer offered")]

    def test_every_recorded_result_is_kept(self):
        broken = [line for line in self.differences if line not in self.corrected]
        if broken:
            self.fail("\n".join(["differs from the record:", *broken, "", HELP]))

    def test_every_correction_is_needed(self):
        for line in self.corrected:
            self.assertIn(line, self.differences, "remove this line from corrected.json")

    def test_every_command_line_is_recorded(self):
        lines = {part: [line for line in lines if not line.startswith("$ ")] for part, lines in parts(self.version).items()}
        self.assertEqual(lines, {part: list(results) for part, results in self.runs.items()})


class SecondRecord(Record):
    version = "79f002d6"


class ThirdRecord(Record):
    version = "aad38e4a"


class FourthRecord(Record):
    version = "0bc554ba"


class FifthRecord(Record):
    version = "ba596261"


class SixthRecord(Record):
    version = "1e6b610a"


if __name__ == "__main__":
    unittest.main()
