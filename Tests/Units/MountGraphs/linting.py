"""Asks imagegen about the boot of a host."""

import json
import os
import shutil
import subprocess
from enum import Enum
from pathlib import Path

import trees
from judge import HOST, REPOSITORY, Edge, Judge
from trees import Tree

IMAGEGEN = Path(os.environ.get("IMAGEGEN", REPOSITORY / ".build/release/imagegen")).resolve()
BOOT_CYCLES = {"GR001", "GR002", "GR003", "GR004", "GR005"}
LATENT_CYCLE = "GR006"


class Mode(Enum):
    # imagegen reads a whole system, with systemd's units.
    ROOT = "root"
    # imagegen reads only the tree, and relies on what it knows of systemd's units.
    PROJECT = "project"


class Linter:
    """Runs imagegen in `directory`, for the judge's version of systemd."""

    def __init__(self, judge: Judge, directory: Path):
        self.judge = judge
        self.version = judge.version
        self.directory = directory
        judge.write_host(directory / Mode.ROOT.value)

    def cycles(self, tree: Tree, mode: Mode) -> list[dict]:
        """Returns the findings about ordering cycles, of any severity."""
        report = self.run(tree, mode, "lint", "--systemd-version", str(self.version))
        return [finding for finding in report["diagnostics"] if finding["code"] in {*BOOT_CYCLES, LATENT_CYCLE}]

    def edges(self, tree: Tree, mode: Mode) -> set[Edge]:
        edges = set()
        for dependency in self.run(tree, mode, "graph", "--stock", "--implied")["dependencies"]:
            unit, other, kinds = dependency["from"], dependency["to"], set(dependency["kinds"])
            if "After" in kinds:
                edges.add((unit, "after", other))
            if "Before" in kinds:
                edges.add((other, "after", unit))
            if kinds & {"Requires", "Wants", "BindsTo"}:
                edges.add((unit, "pulls", other))
        return edges

    def run(self, tree: Tree, mode: Mode, *words: str) -> dict:
        top = self.directory / mode.value
        shutil.rmtree(top / "etc", ignore_errors=True)
        trees.write(top, HOST | tree if mode is Mode.ROOT else tree)
        place = ["--root", "."] if mode is Mode.ROOT else ["."]
        done = subprocess.run(
            [IMAGEGEN, *words, "--format", "json", *place], cwd=top, capture_output=True, text=True, check=False)
        if done.returncode not in (0, 1):
            raise RuntimeError(f"imagegen ended with {done.returncode}: {done.stderr}\n{trees.describe(tree)}")
        return json.loads(done.stdout)


def boot_errors(findings: list[dict]) -> list[dict]:
    return [finding for finding in findings if finding["code"] in BOOT_CYCLES and finding["severity"] == "error"]
