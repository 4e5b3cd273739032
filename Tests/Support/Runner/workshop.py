"""A small checkout with the real scripts/test, and with tests and a table of its own."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
PREPARATION = '\n[prepare]\nprograms = {run = "touch compiled", needs = []}\nlab-systems.run = "true"\n'


class WorkshopCase(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / "scripts/lib/test_runner", self.directory / "scripts/lib/test_runner")
        for path in "scripts/test", "scripts/lib/pytest", "pyproject.toml", "Tests/conftest.py":
            self.write(path, (ROOT / path).read_text())
        self.write("scripts/setup", '#!/bin/sh\necho "$@" >>"$HERE/installed"\n')
        self.write("Tests/figures.toml", "")
        self.environment = {"PATH": os.environ["PATH"], "HERE": str(self.directory)}

    def write(self, path, text):
        file = self.directory / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        file.chmod(0o755)

    def read(self, path):
        return (self.directory / path).read_text()

    def start(self, table, *arguments):
        self.write("Tests/suites.toml", table + PREPARATION)
        return subprocess.Popen([self.directory / "scripts/test", *arguments], cwd=self.directory, env=self.environment,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def run_tests(self, table, *arguments, status=0):
        with self.start(table, *arguments) as queue:
            output = queue.communicate()[0]
        self.assertEqual(queue.returncode, status, output)
        return output
