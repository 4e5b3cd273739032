"""A project with one fleet, whose commands run in a network without any node. $IMAGEGEN is the program."""

import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
PROGRAMS = pathlib.Path(os.environ["IMAGEGEN"]).resolve().parent


def shell(line, directory, has_network=False):
    environment = os.environ | {"PATH": f"{PROGRAMS}:{os.environ['PATH']}", "HOME": str(directory)}
    alone = [] if has_network else [ROOT / "Tests/Support/without-network"]
    return subprocess.run([*alone, "bash", "-ec", line], cwd=directory, env=environment, stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)


class ProjectCase(unittest.TestCase):
    fleet = "Tests/Compatibility/shop"
    # Only for tests whose commands connect to a server of their own, and to no node.
    has_network = False

    def setUp(self):
        self.path = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="commands-")))
        self.profiles = self.path / "profiles" / self.fleet.split("/")[-1]
        shutil.copytree(ROOT / self.fleet, self.profiles)

    def type(self, line, status=0):
        result = shell(line, self.path, self.has_network)
        self.assertEqual(result.returncode, status, f"{line}\n{result.stdout}")
        return result.stdout

    def edit(self, file, old, new):
        text = (self.profiles / file).read_text()
        self.assertIn(old, text)
        (self.profiles / file).write_text(text.replace(old, new, 1))

    @staticmethod
    def offered(said, word):
        """The first command with this word that a message offers."""
        return next(line for line in re.findall(r"`(imagegen [^`]*)`", said) if word in line)
