"""The example fleets, with their secrets."""

import atexit
import functools
import pathlib
import shutil
import tempfile

from pages import ROOT
from reader import Reader


@functools.cache
def _original() -> pathlib.Path:
    directory = pathlib.Path(tempfile.mkdtemp(prefix="manual."))
    atexit.register(shutil.rmtree, directory)
    reader = Reader(directory)
    shutil.copytree(ROOT / "profiles", reader.start / "profiles", symlinks=True)
    # The second command adds what the nodes of plasmacloud-growth need.
    reader.must("""imagegen secrets plasmacloud
                   imagegen secrets plasmacloud --profiles profiles/examples
                   imagegen secrets unibus""")
    return reader.start


def give_examples(reader: Reader) -> None:
    shutil.copytree(_original(), reader.start, symlinks=True, dirs_exist_ok=True)
