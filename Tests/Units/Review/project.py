"""A repository with a commit on main, and a branch that is checked out."""

import json
import pathlib
import sys
import tempfile
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Fleet/Stores"))
from checkout import Checkout

ENABLED = "[Install]\nWantedBy=multi-user.target\n"
UNITS = {
    "units/db.service": "[Unit]\nDescription=Database\n[Service]\nType=notify\nExecStart=/usr/bin/db\nProtectSystem=strict\n"
                        "DynamicUser=yes\n" + ENABLED,
    "units/mail.service": "[Service]\nExecStart=/usr/bin/mail\n" + ENABLED,
    "units/web.service": "[Unit]\nWants=db.service\nAfter=db.service\n[Service]\nExecStart=/usr/bin/web\n" + ENABLED,
}
MISTAKE = "[Service]\nExecStart=/usr/bin/job\nRestrat=always\n"


class ReviewCase(unittest.TestCase):
    files = UNITS

    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="review-")))
        self.user = self.checkout("user")
        self.user.run("git init -q -b main")
        self.write(self.files)
        self.user.run("git add -A; git commit -q --allow-empty -m base; git switch -qc change")

    def tearDown(self):
        self.assertEqual(list((self.root / "tmp").iterdir()), [], "temporary files are left")

    def checkout(self, name):
        user = Checkout(self.root, name)
        (self.root / "tmp").mkdir(exist_ok=True)
        user.environment["TMPDIR"] = str(self.root / "tmp")
        return user

    def write(self, files):
        for name, text in files.items():
            path = self.user.path / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)

    def edit(self, name, old, new):
        text = (self.user.path / name).read_text()
        self.assertIn(old, text)
        self.write({name: text.replace(old, new)})

    def settle(self):
        """Makes the working tree the base."""
        self.user.commit()
        self.user.run("git branch -f main")

    def stand_in(self, name):
        """A program on PATH. Returns the file that exists once it has run."""
        program, trace = self.root / "bin" / name, self.root / f"{name}.ran"
        program.parent.mkdir(exist_ok=True)
        program.write_text(f"#!/bin/sh\ntouch {trace}\n")
        program.chmod(0o755)
        self.user.environment["PATH"] = f"{program.parent}:{self.user.environment['PATH']}"
        return trace

    def review(self, words="main"):
        return self.user.output(f"imagegen review {words}").decode()

    def lines(self, words="main"):
        return self.review(words).splitlines()[1:]

    def document(self, words="main"):
        return json.loads(self.review(f"{words} --format json"))

    def codes(self, words="main"):
        return [(found["code"], found.get("file")) for found in self.document(words)["diagnostics"]]
