"""Finds tests by where they are in the checkout."""

import os
import pathlib
import re
import subprocess

from .jobs import ROOT, Input, Job, UsageError

LAB: str = "Tests/Rollout/Lab"
REAL_NIXOS: str = "Tests/Output/RealNixOS"
SCRIPT_DIRECTORIES: dict[str, str] = {
    "lab": "Tests/Hosts",
    "vm": "Tests/VM",
    "interop": "Tests/Interop",
    "bench": "scripts/benchmarks",
    "soak": "Tests/Soak",
}


def find_scripts() -> list[Job]:
    """Returns a job for each file in the directory of a suite."""
    return [Job(script.name, suite, run=f"{directory}/{script.name}")
            for suite, directory in SCRIPT_DIRECTORIES.items()
            for script in sorted((ROOT / directory).glob("[!.]*[!~]")) if script.is_file()]


def find_python_directories() -> list[Job]:
    """Returns a job for each directory with files named test_*.py. That of Tests/Netboot/BootServer is `boot-server`."""
    directories = {file.parent.relative_to(ROOT) for file in ROOT.glob("Tests/**/test_*.py")} - {pathlib.Path(LAB)}
    return [Job(re.sub("(?<=[a-z])(?=[A-Z])", "-", directory.name).lower(), "default", pytest=str(directory),
                prefix="TMPDIR=$SCRATCH", timeout=20) for directory in sorted(directories)]


def list_classes(directory: str) -> list[tuple[str, str]]:
    """Returns the module and the name of each class with tests."""
    files = [file for file in sorted((ROOT / directory).glob("*.py")) if re.search(r"(?m)^class \w+\(", file.read_text())]
    if not files:
        return []
    # Some modules read $IMAGEGEN when they are imported, and the program may not be compiled yet.
    listing = subprocess.run([ROOT / "scripts/lib/pytest", "--collect-only", "--quiet", *files], check=False, text=True,
                             env=os.environ | {"IMAGEGEN": "imagegen", "PYTEST_ADDOPTS": ""}, capture_output=True)
    if listing.returncode:
        raise UsageError(f"pytest cannot load the tests of {directory}:\n{listing.stdout}{listing.stderr}")
    return list(dict.fromkeys(re.findall(rf"(?m)^{directory}/(\w+)\.py::(\w+)", listing.stdout)))


def find_lab_classes() -> list[Job]:
    """Returns a job for each class of lab tests, such as `etcd.Basics`. Its tests share their hosts."""
    # A lab waits for half of its time.
    return [Job(f"{module}.{name}", "lab", pytest=f"--verbose {LAB}/{module}.py::{name}", needs=("lab-systems",), load=0.5)
            for module, name in list_classes(LAB)]


def find_real_nixos_classes(inputs: list[Input]) -> list[Job]:
    """Returns a job for each class that needs the real nixpkgs, such as `real-nixos.fleets.Starters`.

    It gets those of the inputs whose variables its module or real_nixos.py mentions.
    """
    jobs = []
    for module, name in list_classes(REAL_NIXOS):
        text = "".join((ROOT / REAL_NIXOS / f"{file}.py").read_text() for file in (module, "real_nixos"))
        mentioned = tuple(each for each in inputs if re.search(rf"\b{each.variable}\b", text))
        jobs.append(Job(f"real-nixos.{module}.{name}", "interop", pytest=f"--verbose {REAL_NIXOS}/{module}.py::{name}",
                        prefix="TMPDIR=$SCRATCH", inputs=mentioned))
    return jobs
