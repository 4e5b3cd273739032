"""Scratch directories with what users have on disk, and a build's programs at work in them."""

import contextlib
import json
import os
import pathlib
import shutil
import subprocess
import tempfile

from upgrading import upgrade_profiles

HERE = pathlib.Path(__file__).resolve().parent
RECORDED = HERE / "recorded"
# The commit of 0.6.0. What its manual shows keeps working, so its record also has the results of command lines.
PROMISED = "1f426925"
PATIENCE = 120  # seconds for one command line
# The programs wait for the disk whenever they write, and a busy disk takes longer than all the rest.
MEMORY = "/dev/shm"


def programs_directory():
    """Where the programs to test are."""
    return pathlib.Path(os.environ.get("IMAGEGEN", HERE.parents[1] / ".build/release/imagegen")).resolve().parent


def corrections():
    """The intended differences from the recorded results and the recorded surface."""
    return list(json.loads((RECORDED / PROMISED / "corrected.json").read_text()))


class Programs:
    """Copies of a build's programs, each in a directory of its own.

    `imagegen` puts a static `imagegen-install` from its own directory into what it builds, and only a release has one.
    """

    def __init__(self, source, scratch):
        self.path = []
        for name in ("imagegen", "imagegen-install"):
            directory = pathlib.Path(scratch, name)
            directory.mkdir()
            shutil.copy2(pathlib.Path(source, name), directory)
            self.path.append(str(directory))

    def run(self, line, directory, patience=PATIENCE, has_network=False):
        """Runs a command line in a shell; returns exit status, output and errors."""
        words = ["sh", "-c", line]
        # The stored profiles name addresses, which may be those of real machines.
        if not has_network:
            words = [str(HERE.parent / "Support/without-network"), *words]
        # The installer changes owners, which takes root, if only of a namespace.
        if os.getuid() != 0 and "imagegen-install" in line:
            words = ["unshare", "--user", "--map-root-user", *words]
        environment = {"PATH": ":".join([*self.path, os.environ["PATH"]]), "LC_ALL": "C.UTF-8", "TERM": "dumb",
                       "IMAGEGEN_TODAY": "2026-06-01"}
        if has_network:
            environment = os.environ | environment
        result = subprocess.run(words, cwd=directory, env=environment, stdin=subprocess.DEVNULL, capture_output=True,
                                timeout=patience, check=False)
        return result.returncode, result.stdout.decode(errors="replace"), result.stderr.decode(errors="replace")


class Places:
    """Makes directories with a version's stored files and `units`, for the programs of a build."""

    def __init__(self, version, programs=None):
        self.build = tempfile.TemporaryDirectory(prefix="imagegen-")
        self.scratch = tempfile.TemporaryDirectory(prefix="imagegen-", dir=MEMORY)
        self.programs = Programs(programs or programs_directory(), self.build.name)
        self.stored = pathlib.Path(self.scratch.name, "stored")
        shutil.copytree(HERE / "units", self.stored / "units")
        subprocess.run(["tar", "--extract", "--preserve-permissions", "--file", RECORDED / version / "stored.tar.xz"],
                       cwd=self.stored, check=True)
        upgrade_profiles(self.stored, lambda line: self.programs.run(line, self.stored)[1])

    @contextlib.contextmanager
    def directory(self):
        """A new directory with all of it, for a `with` statement."""
        with tempfile.TemporaryDirectory(dir=self.scratch.name) as directory:
            subprocess.run(["cp", "--archive", f"{self.stored}/.", directory], check=True)
            yield pathlib.Path(directory)

    def close(self):
        self.scratch.cleanup()
        self.build.cleanup()
