"""Runs the command lines of command-lines.txt and describes their results."""

import concurrent.futures
import os
import re

from places import HERE
from shapes import shape


def parts():
    """The lines of each part, by the part's name."""
    lines = {}
    for line in (HERE / "command-lines.txt").read_text().splitlines():
        if line.startswith("["):
            part = lines[line.strip("[]")] = []
        elif line and not line.startswith("#"):
            if line in part:
                raise ValueError(f"{line} is repeated: write it in another way, the record needs a name for each")
            part.append(line)
    return lines


def run_part(places, lines):
    """The result of each command line."""
    results = {}
    with places.directory() as directory:
        for line in lines:
            status, output, errors = places.programs.run(line.removeprefix("$ "), directory)
            if not line.startswith("$ "):
                results[line] = result(status, output, errors)
            elif status != 0:
                raise RuntimeError(f"{line}: {errors}")
    return results


def result(status, output, errors):
    """What is recorded of a command line."""
    forms, facts = {}, []
    # What lint says that it has read is talk, and follows whatever else it writes.
    errors = re.sub(r"(?m)^read \d+ unit.*\n\Z", "", errors)
    for stream, text in (("output", output), ("errors", errors)):
        forms[stream], found = shape(text)
        facts += sorted(f"{stream}: {fact}" for fact in found)
    return {"status": status, **forms, "facts": facts}


def replay(places):
    """Results of all command lines, by part and line."""
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        runs = {part: pool.submit(run_part, places, lines) for part, lines in parts().items()}
        return {part: run.result() for part, run in runs.items()}
