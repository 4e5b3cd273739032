"""The list of parts, and the last lines of a run."""

import textwrap

from .record import Record, State
from .schedule import Queue, limit_of
from .table import Part


def print_list(parts: list[Part], record: Record, with_figures: bool) -> None:
    row = "{:24} {:13} {:17} {:>7} {:>10} {:>7}".format
    print(row("part", "state", "last pass", "wall", "processor", "limit"))
    for part in parts:
        last = record.last(part)
        cost = (f"{last.date[:10]} {last.version}", f"{last.wall} s", f"{last.processor} s") if last.date else ("never", "-", "-")
        print(row(part.name, record.state(part), *cost, f"{limit_of(part, last):g} min"))
        for figure in last.figures if with_figures else []:
            print(f"    {figure}")
    for missing in dict.fromkeys(each for part in parts for each in part.inputs if not each.path.exists()):
        print(f"missing input: put {missing.source} at {missing.path}")


def print_stale(parts: list[Part], record: Record) -> None:
    states = {part.name: record.state(part) for part in parts}
    for state in State.STALE, State.FAILED, State.LACKING:
        if names := [name for name in states if states[name] is state]:
            print(textwrap.fill(f"{state} ({len(names)} of {len(parts)} proofs): {' '.join(names)}", 125,
                                subsequent_indent="    ", break_on_hyphens=False))


def summarise(queue: Queue, passed_alone: dict[str, bool]) -> bool:
    """Repeats the last lines of failed parts, because a CI service may keep only the end of a log."""
    results = queue.results
    for name, result in results.items():
        if result.failures and result.output:
            print(f"== the end of {name}:", *(line[:300] for line in result.output.splitlines()[-30:]), sep="\n")
    print(f"the run took {queue.minute:.1f} minutes, and {sum(each.processor for each in results.values()):.0f} s of processor time")
    if queue.postponed:
        print(f"no time was left for: {' '.join(queue.postponed)}")
    for name, passed in passed_alone.items():
        print(f"{name} {'passed' if passed else 'failed again'} when it ran once more, alone")
    failures = [f"failed: {name}: {line}"[:600] for name, result in results.items() for line in result.failures]
    print(*failures, f"{sum(result.passed for result in results.values())} passed, {len(failures)} failed", sep="\n")
    return not failures
