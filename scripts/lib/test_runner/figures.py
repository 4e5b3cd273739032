"""Holds the figures that a job prints against Tests/figures.toml, and writes them into the manual."""

import dataclasses
import math
import pathlib
import re
import tomllib
from typing import Any

from .jobs import ROOT, UsageError, require

PATH: str = "Tests/figures.toml"
PAGE: str = "docs/reference/measurements.md"
HEADER: str = "| task | measured in, or compared with | result | goal | version | benchmark |\n|---|---|---|---|---|---|\n"
# A count of instructions may exceed its record by this factor.
RECORD_MARGIN: float = 1.05
NUMBER_KEYS: tuple[str, ...] = ("limit", "record", "goal", "goal-without-sha")


@dataclasses.dataclass(frozen=True)
class Figure:
    """A number that a job must print. Tests/figures.toml explains the fields."""

    job: str
    name: str
    limit: float = math.inf
    record: float = math.inf
    goal: float = math.inf
    task: str = ""
    unit: str = ""

    def read_value(self, output: str) -> float | None:
        """Returns the number in the job's output, or None if the job has printed none."""
        match = re.search(rf"(?m)^figure: {re.escape(self.name)} (-?\d+(\.\d+)?(e[-+]\d+)?)( |$)", output)
        return float(match[1]) if match else None


def load_figures() -> list[Figure]:
    try:
        sections = tomllib.loads((ROOT / PATH).read_text())
        return [_read_figure(job, name, row) for job, rows in sections.items() for name, row in rows.items()]
    except (OSError, ValueError) as error:
        raise UsageError(f"{PATH}: {error}") from error
    except AttributeError as error:
        raise UsageError(f"{PATH}: write each figure as NAME = {{KEY = VALUE}} below [JOB]") from error


def _read_figure(job: str, name: str, row: dict[str, Any]) -> Figure:
    place = f"{PATH}: [{job}] {name}"
    for key, value in row.items():
        require(key, [*NUMBER_KEYS, "task", "unit"], f"{place} has the unknown key")
        if key in NUMBER_KEYS and type(value) not in (int, float):
            raise UsageError(f"{place}: write its {key} as a number")
    if ("task" in row) != ("unit" in row):
        raise UsageError(f"{place}: a row of the manual needs both `task` and `unit`; add the other one")
    goal_without_sha = row.pop("goal-without-sha", None)
    if goal_without_sha is not None and not _has_sha_instructions():
        row["goal"] = goal_without_sha
    return Figure(job, name, **row)


def _has_sha_instructions() -> bool:
    """Returns whether the processor computes SHA-256 itself. Linux names that differently on x86-64 and on ARM."""
    return not {"sha_ni", "sha2"}.isdisjoint(pathlib.Path("/proc/cpuinfo").read_text().split())


def judge(figures: list[Figure], output: str) -> tuple[list[str], list[str]]:
    """Returns the failures and the missed goals of one job."""
    failures, missed_goals = [], []
    for figure in figures:
        value = figure.read_value(output)
        limit = min(figure.limit, figure.record * RECORD_MARGIN)
        if value is None:
            failures.append(f"it printed no figure {figure.name}, which {PATH} lists")
        elif value > limit:
            failures.append(f"{figure.name} is {value:g}, and its limit in {PATH} is {limit:g}")
        elif value > figure.goal:
            missed_goals.append(f"{figure.name} is {value:g}, and the goal is {figure.goal:g}")
    return failures, missed_goals


def update_manual(figures: list[Figure], outputs: dict[str, str], version: str) -> None:
    """Writes the manual's table from the output of each job. A figure that was not measured keeps its row."""
    page = ROOT / PAGE
    before, header, rest = page.read_text().partition(HEADER)
    if not header:
        raise UsageError(f"{PAGE} has no table for the figures; add these lines to it:\n{HEADER}")
    table, _, after = f"\n{rest}".partition("\n\n")
    rows = []
    for figure in (each for each in figures if each.task):
        start = f"| {figure.task} | {figure.unit} |"
        value = figure.read_value(outputs.get(figure.job, ""))
        if value is None:
            rows += [row for row in table.splitlines() if row.startswith(start)]
        else:
            result = f"{value:,.0f}" if value >= 100 else f"{value:.3g}"
            goal = "" if math.isinf(figure.goal) else f"{figure.goal:g}"
            rows.append(f"{start} {result} | {goal} | {version} | `{figure.job}` |")
    page.write_text(before + header + "".join(f"{row}\n" for row in rows) + "\n" + after)
