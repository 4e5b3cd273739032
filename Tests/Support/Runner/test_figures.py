"""How scripts/test judges the figures of benchmarks, and writes them into the manual."""

import subprocess

from workshop import ROOT, WorkshopCase

PAGE = "docs/reference/measurements.md"
FIGURES = """[build]
time = {limit = 2, goal = 1, task = "build", unit = "a copy"}
[lint]
count = {record = 1000, task = "lint", unit = "instructions"}
"""


class Figures(WorkshopCase):
    def setUp(self):
        super().setUp()
        self.write(PAGE, (ROOT / PAGE).read_text())
        self.write("Tests/figures.toml", FIGURES)
        self.write("imagegen", "#!/bin/sh\necho 'imagegen 9.1.0 (abcdef)'\n")
        self.environment["IMAGEGEN"] = "imagegen"

    def bench(self, *names, time=1, count=1000, status=0):
        table = f'[bench]\nbuild.run = "echo figure: time {time}"\nlint.run = "echo figure: count {count}"'
        return self.run_tests(table, "bench", *names, status=status)

    def test_a_missed_goal_is_only_printed(self):
        self.assertNotIn("missed", self.bench())
        self.assertIn("missed: build: time is 1.5, and the goal is 1\n", self.bench(time=1.5, count=1049))

    def test_the_goal_depends_on_the_processor(self):
        self.write("Tests/figures.toml", FIGURES.replace("goal = 1,", "goal = 1, goal-without-sha = 1.2,"))
        has_sha = subprocess.call(["grep", "-qwE", "sha_ni|sha2", "/proc/cpuinfo"]) == 0
        self.assertIn(f"time is 1.5, and the goal is {1 if has_sha else 1.2}\n", self.bench(time=1.5))

    def test_a_regression_fails_and_runs_again_when_resumed(self):
        for options in [], ["--resume"]:
            output = self.bench(*options, time=2.1, count=1051, status=1)
            self.assertIn("failed: build: time is 2.1, and its limit in Tests/figures.toml is 2\n", output)
            self.assertIn("failed: lint: count is 1051, and its limit in Tests/figures.toml is 1050\n", output)

    def test_a_figure_that_is_not_a_number_fails(self):
        for value in "", "nan", "1,5":
            self.assertIn("failed: build: it printed no figure time", self.bench(time=value, status=1))

    def test_a_run_replaces_only_its_own_rows(self):
        self.bench()
        page = self.read(PAGE)
        self.assertIn("---|\n| build | a copy | 1 | 1 | 9.1.0 | `build` |\n| lint | instructions | 1,000 |  | 9.1.0 | `lint` |\n\n", page)
        self.bench("build", time=0.12345)
        self.assertEqual(self.read(PAGE), page.replace("a copy | 1 |", "a copy | 0.123 |"))

    def test_an_error_in_the_figures_is_named_before_anything_runs(self):
        for old, new, message in (("limit", "limt", "mean limit"), ("= 2", '= "2"', "as a number"),
                                  (', unit = "a copy"', "", "needs both"), ("[lint]", "[lnt]", "mean lint")):
            self.write("Tests/figures.toml", FIGURES.replace(old, new))
            self.assertRegex(self.bench(status=2), f"^scripts/test: Tests/figures.toml.*{message}")
