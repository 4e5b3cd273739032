"""Applies Tests/suites.toml, which explains its keys, to the jobs that were found."""

import dataclasses
import fnmatch
import graphlib
import os
import tomllib
from typing import Any

from . import discovery, figures
from .jobs import PREPARATION, ROOT, SUITES, Input, Job, UsageError, require

PATH: str = "Tests/suites.toml"
KEY_TYPES: dict[str, tuple[type, ...]] = {
    "run": (str,), "pytest": (str,), "prefix": (str,), "needs": (list,), "after": (list,), "inputs": (list,),
    "load": (int, float), "timeout": (int, float), "root": (bool,), "live": (bool,), "run-by": (str,),
}


class Table:
    """All jobs. Those with a row come first, in the order of the rows."""

    def __init__(self, includes_lab: bool) -> None:
        """Without `includes_lab`, the jobs of single classes and their rows are left out, as only root can load the lab's."""
        try:
            sections = tomllib.loads((ROOT / PATH).read_text())
        except (OSError, ValueError) as error:
            raise UsageError(f"{PATH}: {error}") from error
        self.ci_names: list[str] = sections.pop("ci", [])
        self._inputs: dict[str, dict[str, str]] = sections.pop("inputs", {})
        self.jobs: dict[str, Job] = {}
        inputs = [self._find_input(PATH, variable) for variable in self._inputs]
        classes = discovery.find_lab_classes() + discovery.find_real_nixos_classes(inputs) if includes_lab else []
        for job in discovery.find_python_directories() + discovery.find_scripts() + classes:
            self._add(job)
        order = []
        for suite, rows in sections.items():
            require(suite, [PREPARATION, *SUITES], f"{PATH}: there is no suite")
            for name, row in rows.items():
                if includes_lab or "." not in name:
                    order += self._apply_row(suite, name, row)
        self.jobs = {name: self.jobs[name] for name in [*order, *self.jobs] if name in self.jobs}
        self._check_dependencies()
        self.figures: list[figures.Figure] = figures.load_figures()
        for figure in self.figures:
            require(figure.job, self.jobs, f"{figures.PATH} names the unknown job")

    def _add(self, job: Job) -> None:
        if other := self.jobs.get(job.name):
            raise UsageError(f"both {other.run or other.pytest} and {job.run or job.pytest} are named {job.name}; rename one")
        self.jobs[job.name] = job

    def _apply_row(self, suite: str, pattern: str, row: dict[str, Any]) -> list[str]:
        """Changes or adds the jobs of a row, and returns their names. A wildcard matches only jobs of the row's suite."""
        place = f"{PATH}: [{suite}.{pattern}]"
        fields = self._read_fields(place, row)
        if pattern not in self.jobs and ("run" in row or "pytest" in row):
            self._add(Job(pattern, suite))
        names = [job.name for job in self.jobs.values() if job.suite == suite and fnmatch.fnmatchcase(job.name, pattern)]
        names = names or [require(pattern, self.jobs, f"{place} has no `run`, and no test is named")]
        for name in names:
            if "run-by" in row:
                require(row["run-by"], self.jobs, f"{place} names the unknown job")
                del self.jobs[name]
            else:
                self.jobs[name] = dataclasses.replace(self.jobs[name], suite=suite, **fields)
        return names

    def _read_fields(self, place: str, row: dict[str, Any]) -> dict[str, Any]:
        fields: dict[str, Any] = {}
        for key, value in row.items():
            require(key, KEY_TYPES, f"{place} has the unknown key")
            if type(value) not in KEY_TYPES[key] or (key in ("load", "timeout") and value <= 0):
                raise UsageError(f"{place}: {key} cannot be {value!r}; the first lines of the file explain each key")
            fields[key] = tuple(value) if isinstance(value, list) else value
        if "inputs" in row:
            fields["inputs"] = tuple(self._find_input(place, variable) for variable in row["inputs"])
        return fields

    def _find_input(self, place: str, variable: str) -> Input:
        row = self._inputs[require(variable, self._inputs, f"{place} has the unknown input")]
        return Input(variable, ROOT / (os.environ.get(variable) or f".build/inputs/{row['path']}"), row["source"])

    def _check_dependencies(self) -> None:
        graph = {job.name: [require(other, self.jobs, f"{PATH}: {job.name} names the unknown job")
                            for other in job.needs + job.after] for job in self.jobs.values()}
        try:
            graphlib.TopologicalSorter(graph).prepare()
        except graphlib.CycleError as error:
            cycle = ", ".join(error.args[1])
            raise UsageError(f"{PATH}: these wait for each other: {cycle}; remove one from `needs` or `after`") from error
