"""The project's table against its tests and scripts."""

import re
import sys
import unittest

from workshop import ROOT

sys.path.append(str(ROOT / "scripts/lib"))

from test_runner.discovery import LAB, REAL_NIXOS, find_scripts
from test_runner.figures import HEADER, PAGE
from test_runner.table import Table

TABLE = Table(includes_lab=False)
COMMANDS = "\n".join(job.command for job in TABLE.jobs.values())


class ProjectTable(unittest.TestCase):
    def test_ci_runs_the_first_two_suites(self):
        self.assertLessEqual({"readme", "default"}, set(TABLE.ci_names))

    def test_each_single_test_that_ci_names_exists(self):
        for name in TABLE.ci_names:
            if "::" in name:
                self.assertIn(f"def {name.split('::')[1]}(", (ROOT / LAB / f"{name.split('.')[0]}.py").read_text())

    def test_every_file_that_a_command_names_exists(self):
        paths = re.findall(r"(?<![\w.^)])(?:scripts|Tests)/[\w/.-]+", COMMANDS)
        self.assertEqual([path for path in paths if not (ROOT / path).exists()], [])

    def test_a_job_runs_each_file_of_tests_that_is_not_found_by_its_name(self):
        commands = COMMANDS + "".join((ROOT / job.run).read_text() for job in find_scripts())
        paths = [str(file.relative_to(ROOT)) for file in ROOT.glob("Tests/**/*.py")
                 if not file.name.startswith("test_") and file.parent not in (ROOT / LAB, ROOT / REAL_NIXOS)
                 and "    def test_" in file.read_text()]
        self.assertIn("Tests/Provisioning/Images/written.py", paths)
        self.assertEqual([path for path in paths if path not in commands], [])

    def test_the_manual_has_the_row_of_each_figure(self):
        rows = (ROOT / PAGE).read_text().split(HEADER)[1].split("\n\n")[0]
        self.assertEqual(re.findall(r"(?m)^\| (.+?) \| (.+?) \|", rows),
                         [(figure.task, figure.unit) for figure in TABLE.figures if figure.task])
