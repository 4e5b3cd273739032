"""The last pass of each part and its cost: a file with one line of JSON for each."""

import dataclasses
import enum
import fcntl
import json
import os
import pathlib
import re
import time

from .execution import Result
from .sources import Sources
from .table import Mistake, Part


@dataclasses.dataclass
class Pass:
    """Without a date, the part has never passed."""

    part: str
    date: str = ""
    version: str = ""
    digest: str = ""
    wall: int = 0
    processor: int = 0
    failed_since: bool = False
    figures: list[str] = dataclasses.field(default_factory=list)


class State(enum.StrEnum):
    FRESH = "fresh"
    STALE = "stale"
    FAILED = "failed"
    LACKING = "lacks inputs"


def is_recent(version: str, today: str) -> bool:
    """Code outside of a subject changes too, so a pass holds only for its version and the next."""
    then, now = version.split("."), today.split(".")
    return then[0] == now[0] and int(now[1]) - int(then[1]) < 2


class Record:
    def __init__(self, path: pathlib.Path) -> None:
        self.path = path
        self.passes = self.read()
        # Taken before anything is compiled: a pass speaks for these sources.
        self.sources = Sources()

    def read(self) -> dict[str, Pass]:
        """A merge keeps the lines of both sides (see .gitattributes), and the later one counts."""
        passes = []
        for number, line in enumerate(self.path.read_text().splitlines() if self.path.exists() else [], 1):
            try:
                passes.append(Pass(**json.loads(line)))
            except (ValueError, TypeError) as error:
                raise Mistake(f"{self.path}:{number}: this is not the record of a pass; delete the line") from error
        return {last.part: last for last in sorted(passes, key=lambda last: (last.date, last.failed_since))}

    def last(self, part: Part) -> Pass:
        return self.passes.get(part.name, Pass(part.name))

    def state(self, part: Part) -> State:
        last = self.last(part)
        if self.sources.digest(part) == last.digest and is_recent(last.version, self.sources.version) and not last.failed_since:
            return State.FRESH
        if part.lacks():
            return State.LACKING
        return State.FAILED if last.failed_since else State.STALE

    def note(self, part: Part, result: Result) -> None:
        """A pass replaces the part's line, and a failure marks it."""
        if not part.subject:
            return
        digest = self.sources.digest(part)
        if digest is None or digest != Sources().digest(part):
            print(f"== {part.name}: not recorded, as its subject has changed or is not committed; commit, and run it again")
            return
        # Another queue may be writing, too. The file is replaced, so the lock is on its directory.
        lock = os.open(self.path.parent, os.O_RDONLY)
        try:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.passes = self.read()
            self.passes[part.name] = dataclasses.replace(self.last(part), failed_since=True) if result.failures else Pass(
                part.name, time.strftime("%FT%TZ", time.gmtime()), self.sources.version, digest, max(1, round(result.wall)),
                round(result.processor), figures=re.findall(r"\bfigure: (.*)", result.output))
            lines = ({key: value for key, value in vars(last).items() if value} for _, last in sorted(self.passes.items()))
            new = self.path.with_suffix(".new")
            new.write_text("".join(json.dumps(line) + "\n" for line in lines))
            new.replace(self.path)
        finally:
            os.close(lock)
