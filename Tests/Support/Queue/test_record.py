"""The record of passes: what is stale, and which limits and loads follow from it."""

import json
import os
import re

from workshop import VERSION, WorkshopCase

TABLE = """
[wipes]
run = "./scripts/wipes"
groups = ["slow"]
subject = ["Sources/Disks"]
[lints]
run = "eval $LINT"
groups = ["slow"]
subject = ["Sources/Units"]
"""


class Record(WorkshopCase):
    def setUp(self):
        super().setUp()
        for path, text in {"scripts/wipes": "echo 'figure: disks 3'; eval $WIPE", "Sources/Disks/a": "", "Sources/Units/a": "",
                           VERSION: 'number = "0.4.0"'}.items():
            self.write(path, text)
        self.commit()

    def slow(self, *words, status=0, table=TABLE):
        return self.run_parts(table, "--record", "passes", "--default", "slow", *words, status=status)

    def states(self):
        return [line.split()[1] for line in self.slow("--list").splitlines()[1:]]

    def record(self, **lines):
        self.write("passes", "".join(json.dumps({"part": name, "date": "2026-01-02", "wall": 1} | keys) + "\n"
                                     for name, keys in lines.items()))

    def test_a_pass_is_one_line_that_the_next_replaces(self):
        self.assertEqual(self.states(), ["stale", "stale"])
        self.slow()
        self.environment["WIPE"] = "echo figure: bays 4 | tee -a /dev/stderr >/dev/null; echo done"
        self.slow("wipes")
        self.assertEqual(self.states(), ["fresh", "fresh"])
        self.assertEqual((self.directory / "passes").read_text().count("\n"), 2)
        self.assertIn("    disks 3\n    bays 4\n", self.slow("--list", "wipes"))

    def test_an_edit_of_the_subject_or_the_script_makes_only_that_proof_stale(self):
        self.slow()
        for path in "Sources/Disks/a", "Sources/Disks/new file", "scripts/wipes":
            self.write(path, "true")
            self.write("Sources/UnitsBeside/a", path)
            self.assertEqual(self.states(), ["stale", "fresh"])
            self.commit()
            self.assertEqual(re.findall(r"(\w+): starts", self.slow("--stale")), ["wipes"])

    def test_the_later_pass_counts_after_a_merge(self):
        self.slow()
        ours = (self.directory / "passes").read_text()
        self.record(wipes={"date": "2001-01-01"})
        theirs = (self.directory / "passes").read_text()
        for merged in ours + theirs, theirs + ours:
            self.write("passes", merged)
            self.assertEqual(self.states(), ["fresh", "fresh"])

    def test_a_pass_lasts_for_its_version_and_the_next(self):
        self.slow()
        for version, state in ("0.5.1", "fresh"), ("0.6.0", "stale"):
            self.write(VERSION, f'number = "{version}"')
            self.assertEqual(self.states(), [state, state])

    def test_nothing_is_recorded_for_a_subject_that_is_not_committed_or_changes_meanwhile(self):
        self.write("Sources/Units/a", "draft")
        self.environment["WIPE"] = "echo >Sources/Disks/a; git -c user.name=a -c user.email=a commit -qm a Sources/Disks"
        self.assertEqual(self.slow().count("not recorded"), 2)
        self.assertFalse((self.directory / "passes").exists())

    def test_a_fresh_part_still_runs_and_its_failure_keeps_the_last_pass(self):
        self.slow()
        before = self.passes()["lints"]
        self.environment["LINT"] = "! mkdir first"
        self.slow(status=1)
        self.assertEqual(self.states(), ["fresh", "failed"])
        self.assertEqual(self.passes()["lints"], before | {"failed_since": True})
        self.slow("--stale")
        self.assertEqual(self.states(), ["fresh", "fresh"])

    def test_stale_proofs_are_named_and_fail_nothing(self):
        self.assertIn("stale (1 of 2 proofs): wipes", self.slow("lints", "--remind", "slow"))

    def test_the_oldest_pass_runs_first_and_the_recorded_load_counts(self):
        full = {"processor": os.cpu_count()}
        self.record(wipes=full, lints=full | {"date": "2026-01-01"})
        self.assertEqual(re.findall(r"(?m)^(.. \w+):", self.slow("--stale")), ["-- lints", "== lints", "-- wipes", "== wipes"])

    def test_what_does_not_fit_the_minutes_stays_stale(self):
        self.record(wipes={"wall": 3600})
        self.environment["LINT"] = "sleep 300"
        said = self.slow("--stale", "--minutes", "0.03")
        self.assertNotIn("wipes: starts", said)
        self.assertRegex(said, "no time was left for: (wipes lints|lints wipes)")
        self.slow("lints", "--minutes", "0.03", status=1)
        self.assertEqual(self.states(), ["stale", "stale"])

    def test_a_limit_follows_from_the_record_unless_the_row_has_one(self):
        self.record(wipes={"wall": 600})
        self.assertEqual(re.findall(r"(\d+) min", self.slow("--list")), ["40", "20"])
        self.record(wipes={}, lints={})
        self.assertEqual(re.findall(r"has (\d+) minutes", self.slow(table=TABLE + "limit = 45")), ["5", "45"])

    def test_a_subject_without_files_and_a_damaged_record_are_refused(self):
        self.assertIn("subject Sources/Disk of wipes", self.slow(table=TABLE.replace("Disks", "Disk"), status=2))
        self.write("passes", "<<<<<<< HEAD\n")
        self.assertIn("passes:1: ", self.slow("--list", status=2))
