"""Evaluates flakes with the real nixpkgs in $NIXOS_SOURCE and the real disko in $DISKO_SOURCE. Nothing is built."""

import functools
import json
import pathlib
import subprocess

from nixpkgs_copy import find_source, nixpkgs_directory

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[2]


class EvaluationError(AssertionError):
    """Nix has refused the expression, or has warned about it."""


@functools.cache
def nix_programs():
    return pathlib.Path(subprocess.check_output([ROOT / "scripts/lib/newest-nix"], text=True).strip())


def disko_directory():
    return find_source("DISKO_SOURCE", "flake.nix", "module.nix")


def run_nix(flake, expression, **sources):
    """Returns the finished process that has evaluated an expression. Its output is JSON."""
    sources = {"nixpkgs": nixpkgs_directory(), "disko": disko_directory()} | sources
    directories = json.dumps({name: str(pathlib.Path(path).resolve()) for name, path in sources.items()})
    text = f"""{{ directories, directory }}:
        let flake = import {HERE}/load-flake.nix {{ sources = builtins.fromJSON directories; }} directory;
            inherit (flake.inputs.nixpkgs) lib;
        in with flake.outputs; {expression}"""
    return subprocess.run(
        [nix_programs() / "nix-instantiate", "--store", "dummy://", "--eval", "--strict", "--json", "--expr", text,
         "--argstr", "directories", directories, "--argstr", "directory", pathlib.Path(flake).resolve()],
        capture_output=True, text=True, check=False)


def evaluate_with_warnings(flake, expression, **sources):
    """Returns the value of an expression and Nix's warnings. The expression sees the flake's outputs, `flake` and `lib`.

    Each keyword gives the directory of a further input.
    """
    result = run_nix(flake, expression, **sources)
    if result.returncode:
        raise EvaluationError(result.stderr)
    return json.loads(result.stdout), result.stderr


def evaluate(flake, expression, **sources):
    """Returns the value of an expression, as `evaluate_with_warnings` does. A warning is an error."""
    value, warnings = evaluate_with_warnings(flake, expression, **sources)
    if warnings:
        raise EvaluationError(warnings)
    return value
