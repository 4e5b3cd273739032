"""README.md, CHANGELOG.md and the pages in docs/, taken apart.

$IMAGEGEN_PAGES, a glob such as `docs/start/*`, restricts the tests to some pages.
"""

import dataclasses
import fnmatch
import functools
import os
import pathlib
import re
import textwrap

ROOT = pathlib.Path(__file__).resolve().parents[2]
CHOICE = os.environ.get("IMAGEGEN_PAGES")
# Alone on a line it stands for lines that are left out, and inside a line for a part of it.
GAP = "…"

FENCED = re.compile(r"^( *)(`{3,})(\w*)[^`\n]*\n(.*?)^ *\2 *$", re.DOTALL | re.MULTILINE)
SPAN = re.compile(r"(?<!`)(`+)(?!`)(.+?)(?<!`)\1(?!`)", re.DOTALL)
# A remark may follow the path of a profile. Any other path is the whole comment.
FILE_COMMENT = re.compile(r"# (?:(profiles/[^\s,]+\.yaml)(?:[ ,].*)?|([\w.][\w./@+-]*))")
HERE_DOCUMENT = re.compile(r"(?<!<)<<-? *['\"]?(\w+)")


@dataclasses.dataclass
class Step:
    """A command behind a `$ `, and the output that the page shows for it."""

    command: str
    shown: list[str]


@dataclasses.dataclass
class Block:
    """A code block."""

    language: str
    text: str
    line: int

    @property
    def file(self) -> str | None:
        """The path in its first line, or in the second after a `#!` line, if it shows a whole file."""
        lines = self.text.splitlines()[self.is_program:]
        named = FILE_COMMENT.fullmatch(lines[0]) if lines and self.language != "console" else None
        path = named and (named[1] or named[2])
        return path if path and ".." not in path.split("/") else None

    @property
    def is_program(self) -> bool:
        return self.text.startswith("#!")

    @property
    def is_run(self) -> bool:
        return self.language == "console" and self.text.startswith("$ ")

    @property
    def steps(self) -> list[Step]:
        """A command goes on after a backslash, and to the end of its here-document."""
        steps: list[Step] = []
        lines = iter(self.text.splitlines())
        for line in lines:
            if line.startswith("$ "):
                command = line[2:]
                while command.endswith("\\"):
                    command += "\n" + next(lines)
                document = HERE_DOCUMENT.search(command)
                while document and not command.endswith("\n" + document[1]):
                    command += "\n" + next(lines)
                steps.append(Step(command, []))
            elif steps:
                steps[-1].shown.append(line)
        return steps


class Page:
    def __init__(self, path: str, text: str) -> None:
        """The path is relative to the repository."""
        self.path = path
        self.text = text
        self.prose = FENCED.sub("", text)
        self.blocks = [
            Block(found[3], textwrap.dedent(found[4]) if found[1] else found[4], text.count("\n", 0, found.start()) + 1)
            for found in FENCED.finditer(text)
        ]

    @property
    def spans(self) -> list[str]:
        """The texts between backticks."""
        return [" ".join(found[2].split()) for found in SPAN.finditer(self.prose)]

    @property
    def links(self) -> list[str]:
        """The targets of links and pictures."""
        text = SPAN.sub("code", self.prose)
        return re.findall(r"\]\(([^)\s]*)", text) + re.findall(r"^\[[^]^]+\]: +(\S+)", text, re.MULTILINE)

    @property
    def anchors(self) -> set[str]:
        """How GitHub names the headings in links."""
        anchors = set(re.findall(r'<a (?:id|name)="([^"]+)"', self.prose))
        for heading in re.findall(r"^#+ (.*)", self.prose, re.MULTILINE):
            name = re.sub(r"[^\w -]", "", re.sub(r"\]\([^)]*\)", "", heading).lower()).replace(" ", "-")
            anchor, number = name, 0
            while anchor in anchors:
                number += 1
                anchor = f"{name}-{number}"
            anchors.add(anchor)
        return anchors

    @property
    def steps(self) -> list[Step]:
        """The commands that the tests run."""
        return [step for block in self.blocks if block.is_run for step in block.steps]


@functools.cache
def read(path: str) -> Page:
    return Page(path, (ROOT / path).read_text())


def is_chosen(path: str) -> bool:
    return not CHOICE or fnmatch.fnmatch(path, CHOICE) or ("/" in CHOICE and fnmatch.fnmatch(path, f"docs/{CHOICE}"))


def chosen() -> list[Page]:
    paths = ["README.md", "CHANGELOG.md", *sorted(str(path.relative_to(ROOT)) for path in ROOT.glob("docs/**/*.md"))]
    pages = [read(path) for path in paths if is_chosen(path)]
    if not pages:
        raise ValueError(f"IMAGEGEN_PAGES={CHOICE} matches no page")
    return pages


def of_any_run(shown: list[str]) -> list[str]:
    """The lines with gaps for what differs between two runs: times, durations and the hashes of commits."""
    return [re.sub(r"\d{4}-\d\d-\d\dT[\d:]+Z| *\b[\d.]+ s\b|\b[0-9a-f]{7}\b", GAP, line) for line in shown]


def lacking(shown: list[str], output: str) -> list[str]:
    """The lines that a page shows and that the output does not have, in this order."""
    rest = [line.rstrip() for line in output.splitlines()]
    missing = []
    for line in shown:
        if line.strip() in ("", GAP):
            continue
        pattern = re.compile(".*".join(map(re.escape, line.rstrip().split(GAP))))
        index = next((index for index, said in enumerate(rest) if pattern.fullmatch(said)), None)
        if index is None:
            missing.append(line)
        else:
            rest = rest[index + 1:]
    return missing
