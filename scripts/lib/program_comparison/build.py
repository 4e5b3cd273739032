"""The part `build`: `build` of each fleet in the repository and the manual, `check --explain` of its nodes, and rebuilds."""

import hashlib
import os
import re
import stat
from collections.abc import Iterator

from .command_lines import read_scenarios
from .files import REPOSITORY, Entry, Tree, read_inputs, text_file
from .scenario import COMMIT_ALL, Baseline, Scenario

PUBLIC_KEY = b"ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example"
PROGRAM = Entry(stat.S_IFREG | 0o755, b"#!/bin/sh\n")
# Tests and readers replace these words before they build.
PLACEHOLDERS = {b"OPERATOR": PUBLIC_KEY, b"KEEPER": PUBLIC_KEY, b"0" * 64: hashlib.sha256(PROGRAM.content).hexdigest().encode()}
FILE_IN_MANUAL = re.compile(r"(?ms)^```\w*\n# ([\w./-]+/[\w.-]+)\n(.*?)^```")


def make_scenarios(_: Baseline) -> Iterator[Scenario]:
    yield from read_scenarios("build.txt", read_example_fleets())
    for root in ("profiles", "Tests"):
        for file in sorted((REPOSITORY / root).rglob("fleet.yaml")):
            if "GoldenTests/Cases" not in str(file):
                path = str(file.parent.relative_to(REPOSITORY))
                yield make_fleet_scenario(path, path, read_fleet(path))
    for page in [REPOSITORY / "README.md", *sorted((REPOSITORY / "docs").rglob("*.md"))]:
        blocks = FILE_IN_MANUAL.findall(page.read_text())
        files = {f"work/{path}": PROGRAM._replace(content=text.encode()) if text.startswith("#!") else text_file(text)
                 for path, text in blocks}
        for fleet in sorted({match[0] for path, _ in blocks if (match := re.match(r"profiles/[^/]+(?=/.*\.yaml)", path))}):
            inputs = read_example_fleets() | files
            # A page that only quotes an example, or shows a part of a fleet, has nothing new to build.
            is_quoted = all((REPOSITORY / path).exists() for path, _ in blocks if path.startswith(f"{fleet}/"))
            if f"work/{fleet}/fleet.yaml" in inputs and not is_quoted:
                yield make_fleet_scenario(f"{page.relative_to(REPOSITORY)}/{fleet}", fleet, inputs)


def read_example_fleets() -> Tree:
    return read_fleet("profiles/plasmacloud") | read_fleet("profiles/unibus")


def read_fleet(path: str) -> Tree:
    """Reads a fleet of the repository, and the fleets that it uses."""
    files = read_inputs(REPOSITORY / path, f"work/{path}")
    if used := re.search(r"(?m)^uses: (\S+)", (REPOSITORY / path / "fleet.yaml").read_text()):
        files |= read_fleet(os.path.normpath(f"{path}/{used[1]}"))
    return files


def complete_fleet(path: str, files: Tree) -> Tree:
    """Returns the files with placeholders filled in, and with a program for each missing payload."""
    completed = {}
    for name, (mode, content) in files.items():
        if name.endswith(".yaml"):
            for payload in re.findall(rb"payload: (payloads/[\w.-]+), sha256: 0{64}", content):
                completed[f"work/{path}/{payload.decode()}"] = PROGRAM
            for placeholder, value in PLACEHOLDERS.items():
                content = content.replace(placeholder, value)
        completed[name] = Entry(mode, content)
    # Two fleets of the compatibility tests take their program from the top of the repository.
    return {"work/Tests/server": PROGRAM} | completed


def make_fleet_scenario(name: str, path: str, files: Tree) -> Scenario:
    nodes = sorted(match[1] for file in files if (match := re.fullmatch(rf"work/{path}/nodes/(.*)\.yaml", file)))
    lines = [f"imagegen build --all --profiles {path}"]
    lines += [f"imagegen check --profiles {path} --explain {node} {node} --format {format_name}"
              for node in nodes for format_name in ("text", "json")]
    # A fleet also builds if some of its secrets are missing, so `secrets` may fail.
    secrets = f"imagegen secrets --profiles {path} || test $? -le 2"
    return Scenario(name, lines, complete_fleet(path, files) | {"work/.gitignore": text_file("/secrets\n/out\n")},
                    [COMMIT_ALL, secrets, "git add -A && git commit -q --allow-empty -m 'Add the secret store'"])
