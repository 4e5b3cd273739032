"""compare-programs notices each kind of difference, and never takes a program that did not run for an equal one."""

import pathlib
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
OLD = "echo output; echo error >&2; echo text >file; ln -sf file link; pwd; env"


class Comparison(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def compare(self, old, new, scenario="Base"):
        """Compares two shell scripts in place of imagegen, on the two command lines of one golden case."""
        for name, script in ("old", old), ("new", new):
            (self.directory / name).mkdir(exist_ok=True)
            for program in "imagegen", "imagegen-install":
                path = self.directory / name / program
                path.write_text(f"#!/bin/sh\n{script}\n")
                path.chmod(0o755)
        command = [ROOT / "scripts/checks/compare-programs", "old", "new", "golden", "--only", scenario, "--cache", "cache"]
        return subprocess.run(command, cwd=self.directory, capture_output=True, text=True, check=False)

    def test_equal_programs_pass(self):
        result = self.compare(OLD, OLD)
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        self.assertIn("2 command lines (2 succeeded)", result.stdout)

    def test_each_kind_of_difference_is_shown(self):
        changes = {"exit 1": "status: 0 became 1", "echo more": "standard output:", "echo more >&2": "standard error:",
                   "echo more >>file": "+more", "chmod 600 file": "+-rw-------", "ln -sf other link": "+other",
                   "mkdir -p ~/cache": "home/cache:", "rm -f profiles/lab/fleet.yaml": "+(removed)"}
        for change, expected in changes.items():
            with self.subTest(change):
                result = self.compare(OLD, f"{OLD}; {change}")
                self.assertEqual(result.returncode, 1)
                self.assertIn(expected, result.stdout)

    def test_a_program_that_crashes_or_cannot_start_is_an_error(self):
        for script in "kill -SEGV $$", "exec missing-program":
            with self.subTest(script):
                self.assertEqual(self.compare(script, script).returncode, 2)

    def test_a_pattern_without_a_scenario_is_an_error(self):
        self.assertEqual(self.compare(OLD, OLD, scenario="missing").returncode, 2)

    def test_the_cache_is_not_used_for_another_old_program(self):
        self.assertEqual(self.compare(OLD, OLD).returncode, 0)
        self.assertEqual(self.compare("echo other", OLD).returncode, 1)
