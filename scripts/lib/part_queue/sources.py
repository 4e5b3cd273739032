"""What git knows of the files that a part is about."""

import hashlib
import os
import pathlib
import re
import subprocess

from .table import Mistake, Part

VERSION = pathlib.Path("Sources/Base/Diagnostics/ToolVersion.swift")


def git(*words: str) -> list[str]:
    line = ["git", "--no-optional-locks", "-c", f"safe.directory={os.getcwd()}", *words, "-z"]
    done = subprocess.run(line, capture_output=True, text=True, errors="backslashreplace", check=False)
    if done.returncode:
        raise Mistake(f"the record of passes needs a git checkout, and git says: {done.stderr.strip()}")
    return done.stdout.split("\0")[:-1]


class Sources:
    """The checkout at one moment."""

    def __init__(self) -> None:
        self.files = {line.partition("\t")[2]: line for line in git("ls-files", "--stage")}
        self.changed = [line[3:] for line in git("status", "--porcelain", "--no-renames", "--untracked-files=all")]
        self.version: str = re.findall(r'number = "(.*)"', VERSION.read_text())[0]

    def digest(self, part: Part) -> str | None:
        """Of its command, the scripts that this names, and its subject; None while they have uncommitted changes.

        A commit would not do in its place, because commits get squashed.
        """
        words = (os.path.normpath(word) for word in re.findall(r"[\w./-]+", part.run))
        scripts = [word for word in words if word in self.files or word in self.changed]
        paths = tuple(os.path.normpath(path) + "/" for path in part.subject + scripts)
        if any(f"{file}/".startswith(paths) for file in self.changed):
            return None
        for path in paths:
            if not any(f"{file}/".startswith(path) for file in self.files):
                raise Mistake(f"the subject {path[:-1]} of {part.name} is not a file or directory in git; correct it in the table")
        lines = [line for file, line in self.files.items() if f"{file}/".startswith(paths)]
        return hashlib.sha256("\n".join([part.run, *lines]).encode()).hexdigest()[:16]
