"""Today's programs give the results that 0.6.0 gave for the lines of command-lines.txt.

Where a result has changed on purpose, corrected.json has the difference, as the test prints it, and the reason.
"""

import json
import unittest

from comparing import run_differences
from places import PROMISED, RECORDED, Places, corrections
from replay import parts, replay

HELP = "restore it; if the change is intended, add the line to corrected.json with the reason"


class Record(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        places = Places(PROMISED)
        cls.addClassCleanup(places.close)
        cls.runs = json.loads((RECORDED / PROMISED / "runs.json").read_text())
        cls.differences = run_differences(cls.runs, replay(places))
        # test_surface.py checks the others.
        cls.corrected = [line for line in corrections() if not line.startswith("no longer offered")]

    def test_every_recorded_result_is_kept(self):
        broken = [line for line in self.differences if line not in self.corrected]
        if broken:
            self.fail("\n".join(["differs from the record:", *broken, "", HELP]))

    def test_every_correction_is_needed(self):
        for line in self.corrected:
            self.assertIn(line, self.differences, "remove this line from corrected.json")

    def test_every_command_line_is_recorded(self):
        lines = {part: [line for line in lines if not line.startswith("$ ")] for part, lines in parts().items()}
        self.assertEqual(lines, {part: list(results) for part, results in self.runs.items()})


if __name__ == "__main__":
    unittest.main()
