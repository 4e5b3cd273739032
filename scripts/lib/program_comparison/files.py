"""Directory trees in memory."""

import os
import pathlib
import stat
from typing import NamedTuple

REPOSITORY = pathlib.Path(__file__).resolve().parents[3]
DATA = pathlib.Path(__file__).resolve().parent / "data"
# Every input file gets this modification time, so that both programs see the same one.
MODIFICATION_TIME = 1_750_000_000


class Entry(NamedTuple):
    """A file, directory or symbolic link. The mode includes the type, and the content of a link is its target."""

    mode: int
    content: bytes = b""


Tree = dict[str, Entry]


def text_file(text: str) -> Entry:
    return Entry(stat.S_IFREG | 0o644, text.encode())


def read_entry(path: str, mode: int) -> Entry:
    if stat.S_ISLNK(mode):
        return Entry(mode, os.fsencode(os.readlink(path)))
    return Entry(mode, pathlib.Path(path).read_bytes() if stat.S_ISREG(mode) else b"")


def list_tree(directory: pathlib.Path) -> dict[str, os.stat_result]:
    """Returns the status of everything below a directory, by relative path. Links are not followed."""
    found = {}
    pending = [""]
    while pending:
        prefix = pending.pop()
        for child in os.scandir(f"{directory}/{prefix}"):
            found[prefix + child.name] = child.stat(follow_symlinks=False)
            if child.is_dir(follow_symlinks=False):
                pending.append(f"{prefix}{child.name}/")
    return found


def read_tree(directory: pathlib.Path) -> Tree:
    return {path: read_entry(f"{directory}/{path}", status.st_mode) for path, status in list_tree(directory).items()}


def read_inputs(directory: pathlib.Path, destination: str) -> Tree:
    """Reads files of the repository into `destination`, with modes that do not depend on the checkout's umask."""
    return {
        f"{destination}/{path}": entry._replace(mode=entry.mode & ~0o777 | (0o755 if entry.mode & 0o100 else 0o644))
        for path, entry in read_tree(directory).items() if "__pycache__" not in path
    }


def write_tree(tree: Tree, directory: pathlib.Path) -> None:
    for name, entry in sorted(tree.items()):
        path = directory / name
        path.parent.mkdir(parents=True, exist_ok=True)
        if stat.S_ISLNK(entry.mode):
            path.symlink_to(os.fsdecode(entry.content))
            continue
        if stat.S_ISDIR(entry.mode):
            path.mkdir(exist_ok=True)
        else:
            path.write_bytes(entry.content)
            os.utime(path, (MODIFICATION_TIME, MODIFICATION_TIME))
        path.chmod(stat.S_IMODE(entry.mode))
