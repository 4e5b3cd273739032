"""Decides when each part starts, and how long it may take."""

import dataclasses
import math
import multiprocessing
import multiprocessing.connection
import os
import pathlib
import time

from .execution import Result, execute
from .record import Pass, Record
from .table import Part

# A part that mostly waits still needs a processor when its wait ends.
LEAST_LOAD = 0.35


def limit_of(part: Part, last: Pass) -> float:
    """In minutes."""
    return part.limit or (max(5, math.ceil(4 * last.wall / 60)) if last.date else 20)


def load_of(part: Part, last: Pass) -> float:
    return part.load or (max(LEAST_LOAD, last.processor / last.wall) if last.date else 1)


@dataclasses.dataclass
class Job:
    part: Part
    load: float
    process: multiprocessing.process.BaseProcess


@dataclasses.dataclass
class Queue:
    environment: dict[str, str]
    logs: pathlib.Path
    record: Record | None
    # The minute at which everything ends.
    end: float
    # Whether what does not fit before that is left for another run, instead of failing.
    may_postpone: bool
    results: dict[str, Result] = dataclasses.field(default_factory=dict)
    postponed: list[str] = dataclasses.field(default_factory=list)
    failed_by_itself: list[Part] = dataclasses.field(default_factory=list)
    running: dict[multiprocessing.connection.Connection, Job] = dataclasses.field(default_factory=dict)
    began: float = dataclasses.field(default_factory=time.monotonic)

    @property
    def minute(self) -> float:
        return (time.monotonic() - self.began) / 60

    def last(self, part: Part) -> Pass:
        return self.record.last(part) if self.record else Pass(part.name)

    def run(self, parts: list[Part]) -> None:
        """Starts a part when those before it have ended and its load fits beside the running ones."""
        waiting = list(parts)
        while waiting or self.running:
            for part in list(waiting):
                unfinished = [*waiting, *(job.part for job in self.running.values())]
                if not any(other.name in part.needs + part.after for other in unfinished) and self.admit(part):
                    waiting.remove(part)
            if self.running:
                self.settle(*self.wait())

    def admit(self, part: Part) -> bool:
        """Starts the part, or finds that it cannot run. False if it has to wait."""
        last = self.last(part)
        busy = sum(job.load for job in self.running.values())
        if self.may_postpone and (self.minute + last.wall / 60 >= self.end or set(part.needs) & set(self.postponed)):
            self.postponed.append(part.name)
        elif broken := [need for need in part.needs if self.results[need].failures]:
            self.results[part.name] = Result(0, [f"not run, as {broken[0]} failed"])
        elif self.minute >= self.end:
            self.results[part.name] = Result(0, [f"not run, as the {self.end:g} minutes were over"])
        elif self.running and busy + load_of(part, last) > len(os.sched_getaffinity(0)) + 0.01:
            return False
        else:
            self.start(part, self.logs / f"{part.name}.log")
        return True

    def start(self, part: Part, log: pathlib.Path) -> None:
        last = self.last(part)
        minutes = max(0.001, min(limit_of(part, last), self.end - self.minute))
        print(f"-- {part.name}: starts in minute {self.minute:.0f}, and has {minutes:.3g} minutes")
        receiver, sender = multiprocessing.Pipe(duplex=False)
        process = multiprocessing.get_context("fork").Process(
            target=lambda: sender.send(execute(part, 60 * minutes, self.environment, log)))
        process.start()
        sender.close()
        self.running[receiver] = Job(part, load_of(part, last), process)

    def wait(self) -> tuple[Part, Result]:
        """For the next part that ends."""
        ready = multiprocessing.connection.wait(list(self.running))
        with next(each for each in self.running if each in ready) as receiver:
            job = self.running.pop(receiver)
            try:
                result: Result = receiver.recv()
            except EOFError:
                result = Result(0, ["the process that watched it has died"])
        job.process.join()
        return job.part, result

    def settle(self, part: Part, result: Result) -> None:
        was_cut_short = result.was_ended and self.minute >= self.end
        if self.may_postpone and was_cut_short:
            print(f"== {part.name}: stopped after {result.wall:.0f} s, as the minutes are over; run it by name to give it more")
            self.postponed.append(part.name)
            return
        self.results[part.name] = result
        if result.failures and not part.live:
            print(result.output.rstrip("\n"))
            if not result.was_ended:
                self.failed_by_itself.append(part)
        print(f"== {part.name}: {result.passed} passed, {len(result.failures)} failed; "
              f"{result.wall:.0f} s, {result.processor:.0f} s of processor time")
        if self.record and not was_cut_short:
            self.record.note(part, result)

    def retry(self, until: float) -> dict[str, bool]:
        """Whether each failed part passes alone. It stays failed, because a race may be the product's."""
        passed = {}
        for part in self.failed_by_itself:
            if self.minute < min(until, self.end):
                self.start(part, self.logs / f"{part.name}.again.log")
                passed[part.name] = not self.wait()[1].failures
        return passed

    def stop(self) -> None:
        """Ends what still runs."""
        for job in self.running.values():
            job.process.terminate()
        while self.running:
            part, result = self.wait()
            self.results[part.name] = result
