"""`build` writes the text that is checked in below expected/, so that each commit shows what it does to the output.

After an intended change, run `IMAGEGEN_RECORD=1 scripts/test snapshots`, and read the difference.
"""

import os
import pathlib
import re
import shutil
import sys

HERE = pathlib.Path(__file__).resolve().parent
sys.path.append(str(HERE.parents[1] / "Tool/Commands"))

from project import ProjectCase

# These are only listed: copies of files in this repository, the installer, archives, lists of digests, and secrets.
# A copy of .gitignore would hide the expected files from git.
LISTED_ONLY = re.compile(r"^\.gitignore$|flake/(modules|payloads)/|/bundle/|SHA256SUMS$|/extra-files/(?!.*cluster-config)")
# These values depend on keys or on the installer's bytes.
VARYING = re.compile(r'("(?:sha256|size|inputs|fingerprint|set_digest|store)": )("[^"]*"|\d+)')


class Node01(ProjectCase):
    fleet = "profiles/plasmacloud"
    node = "node01"
    maxDiff = None

    def build_snapshot(self):
        """Builds the node, and returns the text of each file by its path in the fleet's output."""
        self.type(f"imagegen secrets {self.profiles.name}; imagegen build {self.node}")
        out = self.path / "out" / self.profiles.name
        paths = sorted(str(file.relative_to(out)) for file in out.rglob("*") if file.is_file())
        texts = {path: (out / path).read_text() for path in paths if not LISTED_ONLY.search(path)}
        texts["files.txt"] = "".join(f"{(out / path).stat().st_mode & 0o777:o} {path}\n" for path in paths)
        texts[f"{self.node}/bundle/manifest.json"] = self.type(
            f"tar -xOf {out}/{self.node}/bundle/*.tar manifest.json | python3 -m json.tool --indent 2")
        return {path: VARYING.sub(r'\1"…"', text) if path.endswith("manifest.json") else text for path, text in texts.items()}

    def test_build_writes_the_expected_text(self):
        actual = self.build_snapshot()
        directory = HERE / "expected" / self.profiles.name
        if os.environ.get("IMAGEGEN_RECORD"):
            shutil.rmtree(directory, ignore_errors=True)
            for path, text in actual.items():
                (directory / path).parent.mkdir(parents=True, exist_ok=True)
                (directory / path).write_text(text)
        expected = {str(file.relative_to(directory)): file.read_text() for file in directory.rglob("*") if file.is_file()}
        self.assertCountEqual(actual, expected)
        for path, text in actual.items():
            self.assertEqual(expected[path], text, f"{path} has changed; see the first lines of {pathlib.Path(__file__).name}")


class Homer(Node01):
    fleet = "profiles/unibus"
    node = "homer"
