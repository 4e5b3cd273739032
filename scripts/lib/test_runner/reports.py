"""The list of jobs, and the last lines of a run."""

from .jobs import Job
from .schedule import Queue


def print_list(jobs: list[Job]) -> None:
    for job in jobs:
        advice = job.describe_missing_inputs()
        print(f"{job.name}  (first {advice})" if advice else job.name)


def print_summary(queue: Queue) -> None:
    """Repeats the last lines of failed jobs, because a CI service may keep only the end of a log."""
    results = queue.results
    for name, result in results.items():
        if result.failures and result.output:
            print(f"== the end of .build/logs/{name}.log:", *(line[:300] for line in result.output.splitlines()[-30:]), sep="\n")
    print(f"the run took {queue.minute:.1f} minutes, and {sum(each.processor for each in results.values()):.0f} s of processor time")
    for name, reason in queue.skipped.items():
        print(f"skipped: {name}, as {reason}")
    for name, result in results.items():
        for line in result.missed_goals:
            print(f"missed: {name}: {line}")
    failures = [f"failed: {name}: {line}"[:600] for name, result in results.items() for line in result.failures]
    print(*failures, f"{sum(result.passed for result in results.values())} passed, {len(failures)} failed", sep="\n")
