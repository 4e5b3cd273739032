"""Reads scenarios from a file of command lines."""

import re
from collections.abc import Iterator

from .files import DATA, Tree
from .scenario import Scenario

PREPARATION_PREFIX = "> "


def read_scenarios(file_name: str, files: Tree) -> Iterator[Scenario]:
    """Returns a scenario for each `[name]` in a file of the data directory. Each starts with `files`."""
    for section in re.split(r"(?m)^\[", (DATA / file_name).read_text())[1:]:
        heading, *body = section.splitlines()
        lines = [line for line in body if line and not line.startswith("#")]
        preparation = [line.removeprefix(PREPARATION_PREFIX) for line in lines if line.startswith(PREPARATION_PREFIX)]
        compared = [line for line in lines if not line.startswith(PREPARATION_PREFIX)]
        yield Scenario(heading.removesuffix("]"), compared, files, preparation)
