"""A small repository with the real scripts/parts, and a table of the test's own."""

import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
BUILD = '[build]\nrun = "true"\nprograms = "somewhere"\n'
VERSION = "Sources/Base/Diagnostics/ToolVersion.swift"


class WorkshopCase(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / "scripts/lib/part_queue", self.directory / "scripts/lib/part_queue")
        shutil.copy(ROOT / "scripts/parts", self.directory / "scripts")
        self.environment = {"PATH": os.environ["PATH"], "HERE": str(self.directory)}

    def write(self, path, text):
        file = self.directory / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        file.chmod(0o755)

    def commit(self):
        line = "git init -q && git add -A && git -c user.name=test -c user.email=test commit -qm step"
        subprocess.run(line, shell=True, cwd=self.directory, env=self.environment, check=True, capture_output=True)

    def start(self, table, *words):
        self.write("scripts/parts.toml", BUILD + table)
        return subprocess.Popen([self.directory / "scripts/parts", "--programs", "build", *words], cwd=self.directory,
                                env=self.environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def run_parts(self, table, *words, status=0):
        with self.start(table, *words) as queue:
            said = queue.communicate()[0]
        self.assertEqual(queue.returncode, status, said)
        return said

    def passes(self):
        return {line["part"]: line for line in map(json.loads, (self.directory / "passes").read_text().splitlines())}
