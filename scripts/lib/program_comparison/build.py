"""The part `build`: `build` of each fleet in the repository, and `check --explain` of its nodes."""

import pathlib
from collections.abc import Iterator

from .files import REPOSITORY, read_inputs
from .scenario import Baseline, Scenario


def make_scenarios(_: Baseline) -> Iterator[Scenario]:
    for root in ("profiles", "Tests"):
        for file in sorted((REPOSITORY / root).rglob("fleet.yaml")):
            if "GoldenTests/Cases" not in str(file):
                yield make_fleet_scenario(file.parent)


def make_fleet_scenario(directory: pathlib.Path) -> Scenario:
    path = str(directory.relative_to(REPOSITORY))
    # An example may use another one.
    source = "profiles" if path.startswith("profiles/") else path
    nodes = sorted(file.stem for file in directory.glob("nodes/*.yaml"))
    lines = [f"imagegen build --all --profiles {path}"]
    lines += [f"imagegen check --profiles {path} --explain {node} {node} --format {name}"
              for node in nodes for name in ("text", "json")]
    return Scenario(path, lines, read_inputs(REPOSITORY / source, f"work/{source}"),
                    [f"imagegen secrets --profiles {path} || true"])
