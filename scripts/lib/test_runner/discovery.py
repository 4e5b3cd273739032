"""Finds tests by where they are in the checkout."""

import os
import pathlib
import re
import subprocess

from .jobs import ROOT, Job, UsageError

LAB: str = "Tests/Rollout/Lab"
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


def find_lab_classes() -> list[Job]:
    """Returns a job for each class of lab tests, such as `etcd.Basics`. Its tests share their hosts."""
    files = [file for file in sorted((ROOT / LAB).glob("*.py")) if re.search(r"(?m)^class \w+\(", file.read_text())]
    if not files:
        return []
    # Some modules read $IMAGEGEN when they are imported, and the program may not be compiled yet.
    listing = subprocess.run([ROOT / "scripts/lib/pytest", "--collect-only", "--quiet", *files], check=False, text=True,
                             env=os.environ | {"IMAGEGEN": "imagegen", "PYTEST_ADDOPTS": ""}, capture_output=True)
    if listing.returncode:
        raise UsageError(f"pytest cannot load the tests of {LAB}:\n{listing.stdout}{listing.stderr}")
    classes = dict.fromkeys(re.findall(rf"(?m)^{LAB}/(\w+)\.py::(\w+)", listing.stdout))
    # A lab waits for half of its time.
    return [Job(f"{module}.{name}", "lab", pytest=f"--verbose {LAB}/{module}.py::{name}", needs=("lab-systems",), load=0.5)
            for module, name in classes]
