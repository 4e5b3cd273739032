"""Runs `imagegen lint` on files in a temporary directory."""
import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

REPOSITORY = Path(__file__).parents[3]
IMAGEGEN = Path(os.environ.get("IMAGEGEN", REPOSITORY / ".build/release/imagegen")).resolve()
# The modules that ask the real programs.
sys.path.append(str(REPOSITORY / "scripts/tables"))

SERVICE = "[Unit]\nDescription=Web\n[Service]\nExecStart=/usr/bin/web\n{}[Install]\nWantedBy=multi-user.target\n"
CONTAINER = "[Container]\nImage=registry.example/web:1\n"
# The least that --root takes for a whole system.
SYSTEM = {"etc/passwd": "root:x:0:0::/root:/bin/sh\n", "etc/group": "root:x:0:\n", "bin/sh": ""}


class LintCase(unittest.TestCase):
    maxDiff = None

    def write(self, files: dict, fresh: bool = True) -> None:
        """A text that starts with `-> ` is a link."""
        if fresh:
            self.top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name, text in files.items():
            path = self.top / name
            path.parent.mkdir(parents=True, exist_ok=True)
            if isinstance(text, str) and text.startswith("-> "):
                path.symlink_to(text[3:])
            else:
                path.write_bytes(text if isinstance(text, bytes) else text.encode())

    def imagegen(self, *words: str, cwd: str = ".") -> subprocess.CompletedProcess:
        return subprocess.run([IMAGEGEN, *words], cwd=self.top / cwd, capture_output=True, text=True, check=False)

    def lint(self, *words: str, cwd: str = ".") -> list[dict]:
        done = self.imagegen("lint", "--format", "json", *words, cwd=cwd)
        self.assertIn(done.returncode, (0, 1), done.stderr)
        self.words = words
        return json.loads(done.stdout)["diagnostics"]

    @property
    def last_line(self) -> str:
        """What the last run says to people of the files that it has read."""
        return self.imagegen("lint", *self.words).stderr.strip()

    def codes(self, *words: str, cwd: str = ".") -> list[str]:
        """Of warnings and errors."""
        return sorted(found["code"] for found in self.lint(*words, cwd=cwd) if found["severity"] != "note")

    def found(self, files: dict, *words: str) -> list[str]:
        self.write(files)
        return self.codes(*words or ["."])
