"""The files that a run leaves in .build/logs."""

import pathlib

from .jobs import ROOT, Job

DIRECTORY: pathlib.Path = ROOT / ".build/logs"


def log_path(job: Job) -> pathlib.Path:
    return DIRECTORY / f"{job.name}.log"


def _marker_path(job: Job) -> pathlib.Path:
    return DIRECTORY / f"{job.name}.passed"


def mark_passed(job: Job) -> None:
    _marker_path(job).write_text(job.command)


def forget_pass(job: Job) -> None:
    _marker_path(job).unlink(missing_ok=True)


def has_passed(job: Job) -> bool:
    """Returns whether --resume may leave the job out. A pass of only some of its tests does not count."""
    return _marker_path(job).exists() and _marker_path(job).read_text() == job.command
