"""Runs command lines without a network, at the same paths and in the same environment for both programs."""

import contextlib
import hashlib
import os
import pathlib
import shutil
import stat
import subprocess
import tempfile
from collections.abc import Collection, Iterator
from typing import NamedTuple

from .files import Tree, list_tree, read_entry, read_tree, write_tree

TIMEOUT_SECONDS = 300
# Of a larger file, only the digest is kept.
LARGEST_KEPT_FILE = 512 * 1024
ENVIRONMENT = {
    "PATH": "/tmp/bin:/tmp/files/bin:/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin",
    "HOME": "/tmp/files/home",
    "USER": "operator",
    "LC_ALL": "C.UTF-8",
    "TERM": "dumb",
    "TZ": "UTC",
    "IMAGEGEN_TODAY": "2026-06-01",
    "GIT_CONFIG_NOSYSTEM": "1",
    **{f"GIT_{role}_{name}": value for role in ("AUTHOR", "COMMITTER")
       for name, value in (("NAME", "test"), ("EMAIL", "test@example.org"), ("DATE", "2026-05-01T12:00:00Z"))},
}
# The sandbox becomes /tmp. The file `started` shows that a status comes from the command line, and not from this script.
ENTER = 'mount -n --bind "$0" /tmp && cd /tmp/files/work && : >/tmp/started && sh -c "$1"; exit $?'


class ComparisonError(Exception):
    """The programs could not be compared."""


class Result(NamedTuple):
    """What a command line did. `files` describes each path that it changed; a removed one has no description."""

    status: int
    output: bytes
    errors: bytes
    files: dict[str, bytes]


class Program:
    """A copy of `imagegen` and an installer, so that a compile during the comparison does not change them."""

    def __init__(self, imagegen: pathlib.Path, installer: pathlib.Path, directory: pathlib.Path) -> None:
        self.directory = directory
        directory.mkdir()
        digest = hashlib.sha256()
        for source in (imagegen, installer):
            if not source.is_file() or not os.access(source, os.X_OK):
                raise ComparisonError(f"{source} is not a program")
            digest.update(pathlib.Path(shutil.copy(source, directory)).read_bytes())
        self.digest = digest.hexdigest()


class Sandbox:
    """A directory with `work`, where command lines start, and `home`. Changes to both are recorded."""

    def __init__(self, root: pathlib.Path, tree: Tree) -> None:
        self.root = root
        self.files = root / "files"
        self.tree = tree
        for name in ("work", "home"):
            (self.files / name).mkdir(parents=True)
        write_tree(tree, self.files)
        self.versions = self.read_versions()

    def restore(self, paths: Collection[str]) -> None:
        """Returns these paths to their first state."""
        for name in sorted(paths, reverse=True):
            path = self.files / name
            if path.is_symlink() or path.is_file():
                path.unlink()
            elif path.is_dir() and name not in self.tree:
                shutil.rmtree(path)
        write_tree({name: self.tree[name] for name in paths if name in self.tree}, self.files)
        self.versions = self.read_versions()

    def read_files(self) -> Tree:
        return read_tree(self.files)

    def run(self, line: str) -> Result:
        """Runs a line of shell. Raises an error if it cannot be started, crashes or does not end."""
        namespaces = ["--net", "--mount", "--pid", "--mount-proc", "--kill-child"]
        if os.getuid() != 0:
            namespaces.append("--map-root-user")
        marker = self.root / "started"
        marker.unlink(missing_ok=True)
        try:
            process = subprocess.run(["unshare", *namespaces, "sh", "-c", ENTER, self.root, line], env=ENVIRONMENT,
                                     stdin=subprocess.DEVNULL, capture_output=True, timeout=TIMEOUT_SECONDS, check=False)
        except (OSError, subprocess.TimeoutExpired) as error:
            raise ComparisonError(f"`{line}`: {error}") from error
        # The shell exits with 126 or 127 if it cannot start a program, and with 128 + N after signal N.
        if not marker.exists() or not (0 <= process.returncode < 126 or process.returncode == 255):
            raise ComparisonError(f"`{line}` ended with {process.returncode}: {process.stderr.decode(errors='replace')}")
        return Result(process.returncode, process.stdout, process.stderr, self.collect_changes())

    def run_successfully(self, line: str) -> Result:
        result = self.run(line)
        if result.status != 0:
            raise ComparisonError(f"`{line}` ended with {result.status}: {result.errors.decode(errors='replace')}")
        return result

    def read_versions(self) -> dict[str, tuple[int, ...]]:
        """Returns the mode of each path, followed by numbers that change when a file is written."""
        return {
            path: (status.st_mode,) if stat.S_ISDIR(status.st_mode)
            else (status.st_mode, status.st_ino, status.st_size, status.st_mtime_ns)
            for path, status in list_tree(self.files).items()
        }

    def collect_changes(self) -> dict[str, bytes]:
        before, self.versions = self.versions, self.read_versions()
        changes = dict.fromkeys(before.keys() - self.versions.keys(), b"")
        for path, version in self.versions.items():
            if version != before.get(path):
                mode, content = read_entry(f"{self.files}/{path}", version[0])
                if len(content) > LARGEST_KEPT_FILE:
                    content = f"{len(content)} bytes, SHA-256 {hashlib.sha256(content).hexdigest()}\n".encode()
                changes[path] = stat.filemode(mode).encode() + b"\n" + content
        return changes


@contextlib.contextmanager
def open_sandbox(program: Program, tree: Tree) -> Iterator[Sandbox]:
    with tempfile.TemporaryDirectory(dir=program.directory.parent) as directory:
        shutil.copytree(program.directory, f"{directory}/bin", copy_function=os.link)
        yield Sandbox(pathlib.Path(directory), tree)
