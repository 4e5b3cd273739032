"""Lint finds each bug of Tests/Units/KnownBugs, review names it as a change, and both are quiet after its fix."""

import json
import pathlib
import shutil

from project import ReviewCase

KNOWN = pathlib.Path(__file__).resolve().parents[1] / "KnownBugs"
BUGS = [line.split("\t")[:2] for line in (KNOWN / "bugs.tsv").read_text().splitlines() if not line.startswith("#")]
# Only a whole system shows that nothing starts a unit, or that nothing creates an account.
NEED_A_ROOT = {"GR035", "TF004"}


class KnownBugs(ReviewCase):
    def become(self, name, state):
        shutil.rmtree(self.user.path / "project", ignore_errors=True)
        # Without the old times, by which git would take a file of the same size for unchanged.
        shutil.copytree(KNOWN / name / state, self.user.path / "project", copy_function=shutil.copy)

    def found(self, words):
        report = json.loads(self.user.shell(f"imagegen lint --format json {words}").stdout)
        return {finding["code"] for finding in report["diagnostics"] if finding["severity"] != "note"}

    def found_in_root(self):
        root = self.user.home / "root"
        shutil.rmtree(root, ignore_errors=True)
        files = {"etc/passwd": "root:x:0:0::/root:/bin/sh\n", "etc/group": "root:x:0:\n"}
        files |= dict.fromkeys(("usr/bin/stock", "usr/bin/meter"), "\x7fELF")
        for file in (self.user.path / "project").rglob("*"):
            if file.is_file():
                directory = file.parent.name if file.parent.name.endswith(".d") else "systemd/system"
                files[f"usr/lib/{directory}/{file.name}"] = file.read_text()
        for name, text in files.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(text)
            (root / name).chmod(0o755 if name.startswith("usr/bin/") else 0o644)
        return self.found("--root ~/root")

    def test_a_project_is_told(self):
        self.assertEqual(len(BUGS), 20)
        for name, code in BUGS:
            with self.subTest(name):
                self.become(name, "after")
                self.assertEqual(self.found("project"), set())
                self.settle()
                self.become(name, "before")
                if code not in NEED_A_ROOT:
                    self.assertIn(code, self.found("project"))
                    self.assertIn(code, self.review())

    def test_a_whole_system_shows_the_others(self):
        for name, code in BUGS:
            if code in NEED_A_ROOT:
                with self.subTest(name):
                    for state, expected in (("before", {code}), ("after", set())):
                        self.become(name, state)
                        self.assertEqual(self.found_in_root(), expected)
