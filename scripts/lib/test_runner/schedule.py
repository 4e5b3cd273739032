"""Runs as many jobs at a time as fit the processors."""

import dataclasses
import math
import multiprocessing
import multiprocessing.connection
import os
import time

from . import logs
from .execution import Result, execute
from .figures import Figure, judge
from .jobs import Job


@dataclasses.dataclass
class RunningJob:
    job: Job
    process: multiprocessing.process.BaseProcess


@dataclasses.dataclass
class Queue:
    environment: dict[str, str]
    # The minute at which everything ends.
    deadline: float
    # Whether a job that misses the deadline is skipped, instead of failing.
    skips_late_jobs: bool
    figures: list[Figure]
    results: dict[str, Result] = dataclasses.field(default_factory=dict)
    # The reason for each job that was skipped.
    skipped: dict[str, str] = dataclasses.field(default_factory=dict)
    running: dict[multiprocessing.connection.Connection, RunningJob] = dataclasses.field(default_factory=dict)
    start_time: float = dataclasses.field(default_factory=time.monotonic)

    @property
    def minute(self) -> float:
        return (time.monotonic() - self.start_time) / 60

    def run(self, jobs: list[Job]) -> None:
        """Starts each job when those before it have ended and its load fits beside the running ones."""
        waiting = list(jobs)
        while waiting or self.running:
            for job in list(waiting):
                unfinished = [*waiting, *(each.job for each in self.running.values())]
                if any(other.name in job.needs + job.after for other in unfinished):
                    continue
                if self._admit(job):
                    waiting.remove(job)
                elif self.skips_late_jobs and math.isinf(job.load):
                    # If smaller jobs could pass it, the time would always be over before the machine is free.
                    break
            if self.running:
                self._report(*self._wait())

    def stop(self) -> None:
        """Ends the jobs that still run."""
        for each in self.running.values():
            each.process.terminate()
        while self.running:
            job, result = self._wait()
            self.results[job.name] = result

    def _admit(self, job: Job) -> bool:
        """Starts the job, or records why it cannot run. Returns False if it has to wait."""
        busy = sum(each.job.load for each in self.running.values())
        if self.minute >= self.deadline:
            self._leave_out(job, f"the {self.deadline:g} minutes were over", may_skip=self.skips_late_jobs)
        elif job.root and os.geteuid() != 0:
            self._leave_out(job, "it needs root", may_skip="CI" not in self.environment)
        elif advice := job.describe_missing_inputs():
            self._leave_out(job, f"it lacks inputs: {advice}")
        elif failed := [name for name in job.needs if self.results[name].failures]:
            self._leave_out(job, f"{failed[0]} failed")
        elif self.running and busy + job.load > len(os.sched_getaffinity(0)):
            return False
        else:
            self._start(job)
        return True

    def _leave_out(self, job: Job, reason: str, may_skip: bool = False) -> None:
        if may_skip:
            self.skipped[job.name] = reason
        else:
            self.results[job.name] = Result(0, [f"not run, as {reason}"])

    def _start(self, job: Job) -> None:
        minutes = max(0.001, min(job.timeout, self.deadline - self.minute))
        print(f"-- {job.name}: starts in minute {self.minute:.0f}")
        receiver, sender = multiprocessing.Pipe(duplex=False)
        process = multiprocessing.get_context("fork").Process(
            target=lambda: sender.send(execute(job, 60 * minutes, self.environment, logs.log_path(job))))
        process.start()
        sender.close()
        self.running[receiver] = RunningJob(job, process)

    def _wait(self) -> tuple[Job, Result]:
        """Waits for the next job that ends."""
        ready = multiprocessing.connection.wait(list(self.running))
        with next(each for each in self.running if each in ready) as receiver:
            ended = self.running.pop(receiver)
            try:
                result = receiver.recv()
            except EOFError:
                result = Result(0, ["the process that watched it has died"])
        ended.process.join()
        return ended.job, result

    def _report(self, job: Job, result: Result) -> None:
        if self.skips_late_jobs and self.minute >= self.deadline and result.was_ended and not result.has_swift_failure:
            self.skipped[job.name] = f"the {self.deadline:g} minutes were over while it ran; see {logs.log_path(job)}"
            return
        self.results[job.name] = result
        if not result.failures:
            result.failures, result.missed_goals = judge([each for each in self.figures if each.job == job.name], result.output)
            result.passed = max(0, result.passed - len(result.failures))
        if not result.failures:
            logs.mark_passed(job)
        elif not job.live:
            print(result.output.rstrip("\n"))
        print(f"== {job.name}: {result.passed} passed, {len(result.failures)} failed; "
              f"{result.wall:.0f} s, {result.processor:.0f} s of processor time")
