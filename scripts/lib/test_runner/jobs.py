"""Suites, and the jobs that they consist of."""

import dataclasses
import difflib
import pathlib
import shlex
from collections.abc import Collection

ROOT: pathlib.Path = pathlib.Path(__file__).resolve().parents[3]
SUITES: dict[str, str] = {
    "quick": "what most changes need, with only a few plain tools",
    "default": "all that needs no lab or virtual machine",
    "lab": "hosts in namespaces, with real systemd and sshd",
    "vm": "every scenario in QEMU",
    "interop": "other projects' sources and programs, packaging, and earlier versions of imagegen",
    "bench": "the figures of the manual",
    "soak": "fuzzers, new random seeds and exhaustive fault sweeps",
    "ci": "what .ci/run runs",
}
# These have no lab tests, and use the build of scripts/first-run.
LOCAL_SUITES: tuple[str, ...] = ("quick", "default")
# The jobs of this section of the table run only for others that need them.
PREPARATION: str = "prepare"


class UsageError(Exception):
    """An error in the command line or in Tests/suites.toml."""


@dataclasses.dataclass(frozen=True)
class Input:
    """Files of another project, which a job finds through an environment variable."""

    variable: str
    path: pathlib.Path
    source: str


@dataclasses.dataclass(frozen=True)
class Job:
    """One process with its own log and timeout. Tests/suites.toml explains the fields."""

    name: str
    suite: str
    run: str = ""
    pytest: str = ""
    prefix: str = ""
    needs: tuple[str, ...] = ("programs",)
    after: tuple[str, ...] = ()
    inputs: tuple[Input, ...] = ()
    load: float = 1
    timeout: float = 45
    root: bool = False
    live: bool = False
    # If there are any, only the Python tests whose names contain one of these run.
    keywords: tuple[str, ...] = ()

    @property
    def command(self) -> str:
        if self.run:
            return f"{self.prefix} {self.run}"
        # A test times out before its job does, so that the log shows where it hung.
        options = [f"--timeout={self.timeout * 60 * 2 / 3:g}"]
        if self.suite == "soak":
            # pytest reports failures at its end, which a job that runs out of time never reaches.
            options.append("--exitfirst")
        if self.keywords:
            options += ["-k", " or ".join(self.keywords)]
        return f"{self.prefix} scripts/lib/pytest {shlex.join(options)} {self.pytest}"

    def describe_missing_inputs(self) -> str:
        """Returns what to do about the missing inputs, or an empty text."""
        return "; ".join(f"put {each.source} at {each.path}" for each in self.inputs if not each.path.exists())


def require(name: str, known: Collection[str], problem: str) -> str:
    """Returns the name if it is known, and otherwise raises an error that suggests others."""
    if name in known:
        return name
    similar = difflib.get_close_matches(name, known)
    advice = f"did you mean {' or '.join(similar)}?" if similar else f"there are: {' '.join(known)}"
    raise UsageError(f"{problem} {name}; {advice}")
