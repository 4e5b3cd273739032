"""Chooses the jobs of a run."""

import dataclasses
import fnmatch
import shlex
import subprocess

from .jobs import PREPARATION, Job, UsageError, require
from .table import Table

# pytest exits with this status if it finds no test.
NO_TESTS_STATUS: int = 5


def select(table: Table, suite: str, names: list[str]) -> list[Job]:
    """Returns the jobs of a suite, or those of them that are named."""
    everything = list(table.jobs.values())
    jobs = filter_by_names(everything, table.ci_names) if suite == "ci" else [job for job in everything if job.suite == suite]
    for name in names:
        if not find_matches(jobs, name):
            for other in find_matches(everything, name):
                if other.suite != PREPARATION:
                    raise UsageError(f"{name} is not in the suite {suite}; run `scripts/test {other.suite} {name}`")
    return filter_by_names(jobs, names) if names else jobs


def find_matches(jobs: list[Job], name: str) -> list[Job]:
    """Returns the jobs that a name stands for: a suite, a module of the lab, or a job, with wildcards."""
    pattern = name.partition("::")[0]
    return [job for job in jobs if pattern in (job.suite, job.name.partition(".")[0]) or fnmatch.fnmatchcase(job.name, pattern)]


def filter_by_names(jobs: list[Job], names: list[str]) -> list[Job]:
    """Returns the named jobs in the order of the names. JOB::WORD chooses the tests whose names contain the word."""
    keywords: dict[Job, list[str]] = {}
    for name in names:
        pattern, _, keyword = name.partition("::")
        matches = find_matches(jobs, name)
        if not matches:
            require(pattern, [job.name for job in jobs], "this suite has no job")
        for job in matches:
            if keyword and job.run:
                raise UsageError(f"{job.name} is not a job of Python tests, so it runs only as a whole; remove `::{keyword}`")
            keywords.setdefault(job, []).append(keyword)
    return [dataclasses.replace(job, keywords=tuple(words)) if all(words) else job for job, words in keywords.items()]


def require_matching_tests(job: Job, environment: dict[str, str]) -> None:
    """Raises an error if one of the job's keywords chooses no test."""
    for keyword in job.keywords:
        result = subprocess.run(
            ["bash", "-c", f"scripts/lib/pytest --collect-only --quiet -k {shlex.quote(keyword)} {job.pytest}"],
            env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        if result.returncode == NO_TESTS_STATUS:
            raise UsageError(f"no test of {job.name} has {keyword} in its name; look for another word in {job.pytest.split()[-1]}")
        if result.returncode:
            raise UsageError(f"the tests of {job.name} cannot be listed:\n{result.stdout}")


def add_prerequisites(table: Table, jobs: list[Job]) -> list[Job]:
    """Returns these jobs in their order, each behind the jobs that it needs."""
    chains = ([*add_prerequisites(table, [table.jobs[name] for name in job.needs]), job] for job in jobs)
    return list({job.name: job for chain in chains for job in chain}.values())
