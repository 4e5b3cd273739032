"""docs/start/first-app.md, typed into a shell until it turns to real servers.

A text block has lines of what the commands before it print."""

import os
import pathlib
import re
import sys
import tempfile
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Manual"))

import pages
from reader import Reader

PAGE = "docs/start/first-app.md"


class Tutorial(unittest.TestCase):
    def setUp(self) -> None:
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="tutorial.", dir="/tmp")))
        (directory / "bin").mkdir()
        (directory / "bin/imagegen").symlink_to(os.environ["IMAGEGEN"])
        environment = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
        self.reader = Reader(directory, environment | {"PATH": f"{directory}/bin:{os.environ['PATH']}"})
        self.addCleanup(self.reader.type, "imagegen lab down")

    def type(self, commands: str) -> str:
        result = self.reader.type(commands, seconds=1200)
        if os.environ.get("VERBOSE"):
            print(commands, result.stdout, sep="\n")
        status = re.search(r"# exits with (\d)\n$", commands)
        self.assertEqual(result.returncode, int(status[1]) if status else 0, commands + result.stdout)
        return result.stdout

    def test_its_commands_print_what_it_shows(self) -> None:
        text, _ = pages.read(PAGE).text.split("\n## 7. Move to real servers\n")
        self.assertLessEqual(len(text.splitlines()), 240)
        said, count = "", 0
        for block in pages.Page(PAGE, text).blocks:
            if block.file:
                self.reader.save(block)
            elif block.is_run:
                for step in block.steps:
                    self.assertEqual(pages.lacking(step.shown, self.type(step.command)), [], step.command)
            elif block.language == "sh":
                said = self.type(block.text)
            else:
                self.assertEqual(pages.lacking(pages.of_any_run(block.text.splitlines()), said), [], said)
                count += len(block.text.splitlines())
        self.assertGreater(count, 5)
