"""The comparison finds what a program has lost, and nothing else."""

import copy
import json
import unittest

from comparing import run_differences, surface_differences
from places import PROMISED, RECORDED
from replay import result

LINE = "imagegen lint units/wrong"


class Comparing(unittest.TestCase):
    def setUp(self):
        self.surface = (RECORDED / PROMISED / "surface.txt").read_text().splitlines()
        self.runs = json.loads((RECORDED / PROMISED / "runs.json").read_text())

    def differences(self, change):
        """What is found when the result of a command line is changed."""
        now = copy.deepcopy(self.runs)
        change(now["lint"][LINE])
        return [line.removeprefix(f"[lint] {LINE}: ") for line in run_differences(self.runs, now)]

    def test_the_record_agrees_with_itself(self):
        self.assertEqual(surface_differences(self.surface, self.surface), [])
        self.assertEqual(run_differences(self.runs, self.runs), [])

    def test_an_option_a_choice_and_a_rule_are_missed(self):
        for gone in ("imagegen lint --fix: takes no value", "imagegen lint --format sarif", "rule FL031"):
            now = [line for line in self.surface if line != gone]
            self.assertEqual(surface_differences(self.surface, now), [f"no longer offered: {gone}"])

    def test_another_status_is_found(self):
        self.assertEqual(self.differences(lambda run: run.update(status=0)), ["status was 1, is 0"])

    def test_a_lost_finding_is_found(self):
        finding = "output: units/wrong/b.service:3 error GR001"
        self.assertEqual(self.differences(lambda run: run["facts"].remove(finding)), [f"missing in {finding}"])

    def test_findings_in_the_other_stream_are_found(self):
        found = self.differences(lambda run: run.update(output="empty", errors="text", facts=[]))
        self.assertEqual(found, ["output was text, is empty", "errors was empty, is text"])

    def test_more_options_findings_and_fields_are_fine(self):
        self.assertEqual(surface_differences(self.surface, [*self.surface, "imagegen deploy"]), [])
        self.assertEqual(self.differences(lambda run: run["facts"].append("errors: a.service:1 note SY999")), [])

    def test_wording_makes_no_difference(self):
        old = "a.service:3:7: warning[GR023]: After=b.service never applies\n  3 | After=b.service\n1 warning\n"
        new = "a.service:3:1: warning[GR023]: systemd ignores After=b.service\n  help: remove it\n"
        self.assertEqual(result(0, "", old), result(0, "", new))

    def test_a_lost_json_field_makes_a_difference(self):
        self.assertIn("output: summary.error: number", result(0, '{"summary": {"error": 0}}', "")["facts"])
        self.assertEqual(result(0, '{"summary": {}}', "")["facts"], ["output: summary: object"])


if __name__ == "__main__":
    unittest.main()
