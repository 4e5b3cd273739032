"""Reads scripts/parts.toml, which explains its keys."""

import dataclasses
import difflib
import graphlib
import os
import pathlib
import tomllib
from collections.abc import Collection
from typing import Any

LISTS = ("groups", "needs", "after", "packages", "subject", "inputs")
SINGLES: dict[str, tuple[type, ...]] = {"run": (str,), "programs": (str,), "live": (bool,), "load": (int, float), "limit": (int, float)}


class Mistake(Exception):
    """Of the command line, the table or the record."""


@dataclasses.dataclass(frozen=True)
class Input:
    """Files of another project, which a part finds by a variable."""

    variable: str
    path: pathlib.Path
    source: str


@dataclasses.dataclass
class Part:
    name: str
    run: str
    groups: list[str] = dataclasses.field(default_factory=list)
    needs: list[str] = dataclasses.field(default_factory=list)
    after: list[str] = dataclasses.field(default_factory=list)
    packages: list[str] = dataclasses.field(default_factory=list)
    subject: list[str] = dataclasses.field(default_factory=list)
    inputs: list[Input] = dataclasses.field(default_factory=list)
    load: float | None = None
    limit: float | None = None
    programs: str = ""
    live: bool = False

    def lacks(self) -> str:
        """What to do about its missing inputs; empty if none is missing."""
        return "; ".join(f"put {each.source} at {each.path}" for each in self.inputs if not each.path.exists())


def require(name: str, known: Collection[str], what: str) -> str:
    if name not in known:
        near = difflib.get_close_matches(name, known)
        raise Mistake(f"{what} {name}; " + (f"did you mean {' or '.join(near)}?" if near else f"there are: {' '.join(known)}"))
    return name


def expand(place: str, row: dict[str, Any], kinds: dict[str, dict[str, Any]]) -> dict[str, Any]:
    """Adds the keys of its kinds to a row. Lists add up, and of other values the last one counts."""
    for key, value in row.items():
        require(key, [*SINGLES, *LISTS, "kinds"], f"{place} has the unknown key")
        types = SINGLES.get(key, (list,))
        if type(value) not in types or (key in ("load", "limit") and value <= 0):
            raise Mistake(f"{place}: {key} cannot be {value!r}; the first lines of the table explain each key")
    layers = [kinds[require(kind, kinds, f"{place} has the unknown kind")] for kind in row.get("kinds", [])] + [row]
    singles = {key: layer[key] for layer in layers for key in SINGLES if key in layer}
    return singles | {key: list(dict.fromkeys(item for layer in layers for item in layer.get(key, []))) for key in LISTS}


def load(path: pathlib.Path, programs: str, directory: pathlib.Path) -> dict[str, Part]:
    """`programs` is the part that a need of that name stands for. Inputs are in `directory`, unless their variables are set."""
    try:
        rows = tomllib.loads(path.read_text())
    except (OSError, ValueError) as error:
        raise Mistake(f"{path}: {error}") from error
    kinds: dict[str, dict[str, Any]] = {}
    for name, row in rows.pop("kinds", {}).items():
        kinds[name] = expand(f"{path}: [kinds.{name}]", row, kinds)
    inputs = {variable: Input(variable, pathlib.Path(os.environ.get(variable) or directory / row["path"]).absolute(), row["source"])
              for variable, row in rows.pop("inputs", {}).items()}
    require(programs, rows, f"{path} has no part")
    table = {}
    for name, row in rows.items():
        place = f"{path}: [{name}]"
        keys = expand(place, row, kinds)
        if "run" not in keys:
            raise Mistake(f"{place} has nothing to run; add a line `run = \"COMMAND\"`")
        for key in "needs", "after":
            keys[key] = [programs if other == "programs" else require(other, rows, f"{place} names the unknown part")
                         for other in keys[key]]
        keys["inputs"] = [inputs[require(each, inputs, f"{place} has the unknown input")] for each in keys["inputs"]]
        table[name] = Part(name, **keys)
    try:
        graphlib.TopologicalSorter({name: part.needs + part.after for name, part in table.items()}).prepare()
    except graphlib.CycleError as error:
        raise Mistake(f"{path}: these wait for each other: {', '.join(error.args[1])}; remove one from `needs` or `after`") from error
    return table


def named(table: dict[str, Part], names: list[str]) -> list[Part]:
    """The parts of these names or groups, in the order of the table."""
    known = [*table, *sorted({group for part in table.values() for group in part.groups})]
    wanted = {require(name, known, "no part or group") for name in names}
    return [part for part in table.values() if wanted & {part.name, *part.groups}]


def with_needs(table: dict[str, Part], parts: list[Part]) -> list[Part]:
    """These parts in their order, each behind what it needs."""
    chains = ([*with_needs(table, [table[need] for need in part.needs]), part] for part in parts)
    return list({part.name: part for chain in chains for part in chain}.values())
