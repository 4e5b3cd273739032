"""The format check applies swift-format's default rules to new files, and spares older files only what is listed."""

import pathlib
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
UNSORTED_IMPORTS = "import Host\nimport Diagnostics\n"


class FormatCheck(unittest.TestCase):
    def check(self, files):
        """Runs the check in a checkout that has only these files, and excepts the imports of Sources/Old.swift."""
        checkout = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for directory in "scripts/checks", "Sources", "Tests":
            (checkout / directory).mkdir(parents=True)
        for name in "scripts/checks/check-sources", ".swift-format":
            shutil.copy(ROOT / name, checkout / name)
        defaults = {"Package.swift": "let name = 1\n", ".swift-format-exceptions": "Sources/Old.swift OrderedImports\n"}
        for name, text in (defaults | files).items():
            (checkout / name).write_text(text)
        return subprocess.run([checkout / "scripts/checks/check-sources", "format"], capture_output=True, text=True, check=False)

    def test_a_new_file_must_follow_the_default_rules(self):
        result = self.check({"Tests/New.swift": UNSORTED_IMPORTS + "\nstruct bad_name {}\nfunc Do_It() -> () {}\n"})
        self.assertEqual(result.returncode, 1)
        for rule in "OrderedImports", "TypeNamesShouldBeCapitalized", "AlwaysUseLowerCamelCase":
            self.assertIn(rule, result.stderr)

    def test_an_older_file_is_spared_only_the_listed_rule(self):
        self.assertEqual(self.check({"Sources/Old.swift": UNSORTED_IMPORTS}).returncode, 0)
        result = self.check({"Sources/Old.swift": UNSORTED_IMPORTS + "\nlet first = [1].first!\n"})
        self.assertEqual(result.returncode, 1)
        self.assertIn("NeverForceUnwrap", result.stderr)

    def test_a_file_that_does_not_parse_fails(self):
        self.assertNotEqual(self.check({"Sources/New.swift": "struct {\n"}).returncode, 0)
