"""scripts/parts with tables of its own, and the project's table against the directories of tests."""

import os
import pathlib
import re
import subprocess
import tempfile
import tomllib
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
BUILD = '[build]\nrun = "true"\nload = 0\nprograms = "somewhere"\n'


class Queue(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def run_parts(self, table, *names, status=0):
        (self.directory / "parts.toml").write_text(BUILD + table)
        words = [ROOT / "scripts/parts", "--programs", "build", "--table", self.directory / "parts.toml", "--logs", self.directory]
        result = subprocess.run([*words, *names], env=os.environ | {"HERE": str(self.directory)}, capture_output=True,
                                text=True, check=False)
        self.assertEqual(result.returncode, status, result.stdout + result.stderr)
        return result.stdout + result.stderr

    def test_a_part_brings_what_it_needs_and_nothing_else(self):
        said = self.run_parts("""
            [one]
            run = 'test "${IMAGEGEN_PROGRAMS##*/}" = somewhere'
            load = 1
            needs = ["programs"]
            after = ["other"]
            [other]
            run = "false"
            load = 1""", "one")
        self.assertEqual(re.findall(r"== (\w+): 1 passed, 0 failed; \d+ s, \d+ s of processor time", said), ["build", "one"])
        self.assertTrue(said.endswith("\n2 passed, 0 failed\n"))

    def test_parts_that_fill_the_machine_take_turns(self):
        part = f'run = "mkdir $HERE/busy && sleep 0.2 && rmdir $HERE/busy"\nload = {os.cpu_count()}\ngroups = ["all"]\n'
        self.assertIn("3 passed", self.run_parts("".join(f"[p{number}]\n{part}" for number in range(3)), "all"))

    def test_light_parts_run_side_by_side(self):
        part = '[{0}]\nrun = "touch $HERE/{0}; timeout 60 sh -c \'until [ -e $HERE/{1} ]; do sleep 0.1; done\'"\nload = 0.4\n'
        self.run_parts(part.format("one", "two") + part.format("two", "one"), "one", "two")

    def test_a_failure_is_named_and_stops_only_what_needs_it(self):
        said = self.run_parts("""
            [broken]
            run = "echo 'FAIL: test_a'; echo 'Ran 3 tests in 1s'; false"
            load = 1
            [dependant]
            run = "touch $HERE/ran"
            load = 1
            needs = ["broken"]
            [later]
            run = "true"
            load = 1
            after = ["broken"]""", "dependant", "later", status=1)
        self.assertEqual(said.splitlines()[-3:], ["failed: broken: FAIL: test_a", "failed: dependant: not run, as broken failed",
                                                  "3 passed, 2 failed"])
        self.assertFalse((self.directory / "ran").exists())

    def test_a_runner_that_ran_nothing_or_died_fails(self):
        for line in "echo 'Ran 0 tests in 0s'", "echo 'Test run with 5 tests passed'; kill -9 $$":
            self.assertRegex(self.run_parts(f'[one]\nrun = "{line}"\nload = 1\nlive = true\n', "one", status=1), r"1 failed\n$")

    def test_an_unknown_name_is_refused(self):
        self.assertIn("the parts are: build", self.run_parts("", "nothing", status=2))


class Table(unittest.TestCase):
    parts = tomllib.loads((ROOT / "scripts/parts.toml").read_text())

    def test_every_name_is_a_part(self):
        for part in self.parts.values():
            self.assertLessEqual({*part.get("needs", []), *part.get("after", [])}, {"programs", *self.parts})

    def test_ci_runs_every_part_of_the_tests(self):
        for name, part in self.parts.items():
            if "test" in part.get("groups", []):
                self.assertTrue({"ci", "quick"} & set(part["groups"]), name)

    def test_the_manual_has_the_cost_of_every_part_of_ci(self):
        page = (ROOT / "docs/development.md").read_text()
        self.assertEqual([name for name, part in self.parts.items() if "ci" in part.get("groups", []) and f"`{name}`" not in page], [])
