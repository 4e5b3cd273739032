"""Reads a generated RUNBOOK.md as its operator does.

As a program, `runbook.py FILE HEADING…` prints commands, and `runbook.py FILE --key PROFILE KEY-FILE` replaces the key.
"""

import pathlib
import re
import sys


def commands(runbook: pathlib.Path, heading: str) -> str:
    """The code blocks between a heading and the next one, as a shell script."""
    section = re.search(rf"(?ms)^#+ {re.escape(heading)}\n(.*?)^##+ ", runbook.read_text())
    blocks = re.findall(r"(?s)```sh\n(.*?)```", section[1]) if section else []
    assert blocks, f"{runbook} has no commands under {heading}"
    return "".join(blocks)


def replace_key(runbook: pathlib.Path, profile: pathlib.Path, key: pathlib.Path) -> None:
    """The one replacement that the runbook asks for and that a test needs."""
    example = re.findall(r"`(.*)` with your own public key", runbook.read_text())[0]
    assert example in profile.read_text()
    profile.write_text(profile.read_text().replace(example, key.read_text().strip()))


if __name__ == "__main__":
    if sys.argv[2] == "--key":
        replace_key(*map(pathlib.Path, (sys.argv[1], *sys.argv[3:])))
    else:
        print(*(commands(pathlib.Path(sys.argv[1]), heading) for heading in sys.argv[2:]), sep="", end="")
