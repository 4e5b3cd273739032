"""The examples of each page work. A page is followed from its top to its bottom, in a directory of its own:

- A block whose first line is `# PATH` is saved as that file. If the repository has a file of that name in profiles/,
  the block must be that file.
- In a `console` block, each line that begins with `$ ` is run. Each line below it must be in its output, in this
  order. A command may fail only if the page shows what it prints. Only root runs those of the installer.
- At the end, each fleet of which the page has shown a profile must pass `check`, and `build` unless it has containers.

A page without a fleet of its own gets the example fleets, with their secrets. Unless the page runs `git init`, the
directory is a git repository that tracks the page's files. Unless it runs `git commit`, they are also committed.
"""

import os
import pathlib
import re
import tempfile
import unittest

import pages
from examples import give_examples
from pages import CHOICE, GAP, ROOT, Block, Page, Step
from reader import Reader

COMMIT = "git commit --quiet --allow-empty --message 'Follow the manual'"
# Findings about open ports, dropped items and a missing version, which readers would copy with the example.
UNSAFE_TO_COPY = re.compile(r"\[(FL112|FL114|PR147)\]")


def is_example(block: Block) -> bool:
    return bool(block.file) and block.file.startswith("profiles/") and (ROOT / block.file).is_file()


def own_fleet(block: Block) -> str | None:
    """The directory of the fleet, if the block is a profile that the repository does not have."""
    found = re.fullmatch(r"(profiles/[^/]+)/.*\.yaml", block.file or "")
    return found[1] if found and not is_example(block) else None


class Visit:
    """A reader on one page."""

    def __init__(self, page: Page, directory: pathlib.Path) -> None:
        self.page = page
        self.reader = Reader(directory)
        self.faults: list[str] = []
        typed = "\n".join(step.command for step in page.steps)
        self.tracks = "git init" not in typed
        self.commits = self.tracks and "git commit" not in typed

    def follow(self) -> list[str]:
        """Returns what is not as the page says."""
        self.prepare()
        fleets = set()
        for block in self.page.blocks:
            if is_example(block):
                self.compare(block)
            elif block.file:
                self.save(block)
                if fleet := own_fleet(block):
                    fleets.add(self.reader.place / fleet)
            elif block.is_run:
                for step in block.steps:
                    self.run(block, step)
        for fleet in sorted(fleets):
            self.build(fleet)
        return self.faults

    def prepare(self) -> None:
        # A page may also add a profile to an example fleet.
        fleets = {own_fleet(block) for block in self.page.blocks} - {None}
        if not fleets or any((ROOT / fleet).exists() for fleet in fleets):
            give_examples(self.reader)
        # What a reader has before the fleet, if that names a `flake`.
        if any(own_fleet(block) and re.search(r"\bflake:", block.text) for block in self.page.blocks):
            (self.reader.start / "flake.nix").write_text("{ outputs = _: { }; }\n")
        if self.tracks:
            self.reader.must(f"git init --quiet; echo /out/ >.git/info/exclude; git add --all; {COMMIT}")

    def compare(self, block: Block) -> None:
        real = re.sub(r"\A# yaml-language-server.*\n", "", (ROOT / block.file).read_text())
        if re.sub(rf"^# {re.escape(block.file)}.*\n", "", block.text, count=1, flags=re.MULTILINE) != real:
            self.faults.append(f"{self.page.path}:{block.line}: the repository's {block.file} is different")

    def save(self, block: Block) -> None:
        path = self.reader.save(block)
        if self.tracks:
            self.reader.must(f"git add --force {path}" + (f"; {COMMIT}" if self.commits else ""))

    def run(self, block: Block, step: Step) -> None:
        if os.geteuid() != 0 and step.command.startswith("imagegen-install "):
            return
        result = self.reader.type(step.command)
        complaints = [f"does not print: {line}" for line in pages.lacking(step.shown, result.stdout)]
        if result.returncode and not set(step.shown) - {"", GAP}:
            complaints.append(f"exits with {result.returncode}")
        if complaints:
            self.fault(f"{block.line}: $ {step.command}", complaints, result.stdout)

    def build(self, fleet: pathlib.Path) -> None:
        # The image of a container would come from the internet.
        has_images = any(re.search(r"(?m)^container:", path.read_text()) for path in fleet.glob("services/*.yaml"))
        for verb in ("check",) if has_images else ("check", "build --all"):
            command = f"imagegen {verb} --profiles profiles/{fleet.name}"
            result = self.reader.type(f"cd {fleet.parents[1]}; {command}")
            if result.returncode:
                self.fault(f" at its end, {command}", [f"exits with {result.returncode}"], result.stdout)
                return
            if codes := UNSAFE_TO_COPY.findall(result.stdout):
                self.fault(f" at its end, {command}", [f"reports {code}" for code in codes], result.stdout)
                return

    def fault(self, where: str, complaints: list[str], output: str) -> None:
        said = [f"    | {line}" for line in output.splitlines()[:60]]
        self.faults.append("\n".join([f"{self.page.path}:{where}", *(f"  {line}" for line in complaints), *said]))


def follow(page: Page) -> list[str]:
    with tempfile.TemporaryDirectory(prefix="manual.") as directory:
        return Visit(page, pathlib.Path(directory)).follow()


class Examples(unittest.TestCase):
    """Has a test for each page with examples."""

    @classmethod
    def add(cls, page: Page) -> None:
        def test(self: unittest.TestCase) -> None:
            if faults := follow(page):
                self.fail("\n" + "\n".join(faults))

        setattr(cls, "test_" + re.sub(r"\W", "_", page.path.removesuffix(".md")), test)

    @unittest.skipIf(CHOICE, "it is about all pages")
    def test_the_pages_have_examples(self) -> None:
        self.assertGreater(sum(len(step.shown) for page in pages.chosen() for step in page.steps), 40)
        self.assertGreaterEqual(sum(any(map(own_fleet, page.blocks)) for page in pages.chosen()), 2)

    @unittest.skipIf(CHOICE, "it is about no page")
    def test_a_wrong_example_is_noticed(self) -> None:
        for text, fault in (("```console\n$ seq 2\n2\n1\n```", "does not print: 1"),
                            ("```console\n$ false\n…\n```", "exits with 1"),
                            ("```yaml\n# profiles/shop/fleet.yaml\nflet: {}\n```", "at its end, imagegen check"),
                            ("```yaml\n# profiles/unibus/nodes/homer.yaml\nnode: homer\n```", "is different")):
            self.assertIn(fault, "\n".join(follow(Page("page.md", text))))


for chosen in pages.chosen():
    if any(block.is_run or block.file for block in chosen.blocks):
        Examples.add(chosen)
