"""The part `golden`: `check` of each invalid fleet in Tests/GoldenTests."""

import re
import stat
import textwrap
from collections.abc import Iterator

from .files import REPOSITORY, Entry, Tree, read_inputs, text_file
from .scenario import Baseline, Scenario

GOLDEN_TESTS = REPOSITORY / "Tests/GoldenTests"
FLEET = "work/profiles/lab"
# As in GoldenCase.swift, commits are dated in the year 2096.
GIT = "GIT_AUTHOR_DATE='@4000000000 +0000' GIT_COMMITTER_DATE='@4000000000 +0000' git -C profiles/lab"
LINES = [f"imagegen check --profiles profiles/lab --format {name}" for name in ("text", "json")]


def make_scenarios(_: Baseline) -> Iterator[Scenario]:
    base = read_inputs(GOLDEN_TESTS / "Base", FLEET)
    yield Scenario("Base", LINES, base)
    for case in sorted((GOLDEN_TESTS / "Cases").iterdir()):
        changes = read_inputs(case / "profiles", FLEET) if (case / "profiles").exists() else {}
        git_lines = (case / "git").read_text().splitlines() if (case / "git").exists() else []
        yield Scenario(case.name, LINES, overlay(base, changes), [f"{GIT} {line}" for line in git_lines])
    for table in sorted((GOLDEN_TESTS / "Refused").glob("*.cases")):
        for text in re.split(r"(?m)^case ", table.read_text())[1:]:
            profiles = re.findall(r"(?m)^profile (.*)\n((?:  .*\n)*)", text)
            changes = {f"{FLEET}/{path}": text_file(textwrap.dedent(content)) for path, content in profiles}
            yield Scenario(f"{table.stem}/{text.split()[0]}", LINES[:1], base | changes)


def overlay(base: Tree, changes: Tree) -> Tree:
    """Applies a case's files as GoldenCase.swift does: `X.deleted` removes X, and `X.link` makes X a link."""
    tree = dict(base)
    for path, entry in changes.items():
        name, _, suffix = path.rpartition(".")
        if suffix not in ("deleted", "link"):
            tree[path] = entry
            continue
        tree = {other: kept for other, kept in tree.items() if not f"{other}/".startswith(f"{name}/")}
        if suffix == "link":
            tree[name] = Entry(stat.S_IFLNK | 0o777, entry.content.removesuffix(b"\n"))
    return tree
