"""All of docs/start/first-node.md, with its boot server and its machine. It needs the packages that the guide names.

    IMAGEGEN=PROGRAM python3 -IB -m unittest discover --start-directory Tests/Manual --pattern 'first_node*'

$VERBOSE shows each command and its output.
"""

import os
import pathlib
import re
import signal
import subprocess
import tempfile
import time
import unittest

import pages
from reader import Reader


class Terminal:
    """A command that runs until the reader ends it."""

    def __init__(self, reader: Reader, command: str, screen: pathlib.Path, keys: bytes | None = None) -> None:
        """`keys` end it; without any, Ctrl-C does."""
        self.screen, self.keys = screen, keys
        with screen.open("wb") as file:
            self.process = subprocess.Popen(["bash", "-c", f"exec {command}"], cwd=reader.place, env=reader.environment,
                                            stdin=subprocess.PIPE, stdout=file, stderr=subprocess.STDOUT)

    def until(self, shown: list[str]) -> str:
        """What it has printed when the lines have appeared, it has ended, or ten minutes are over."""
        limit = time.monotonic() + 600
        while True:
            said = self.screen.read_text(errors="replace")
            if not pages.lacking(shown, said) or self.process.poll() is not None or time.monotonic() > limit:
                return said
            time.sleep(0.5)

    def end(self) -> int:
        if self.process.returncode is None and not self.process.stdin.closed:
            if not self.keys:
                self.process.send_signal(signal.SIGINT)
            try:
                self.process.communicate(self.keys, timeout=60)
            except subprocess.TimeoutExpired:
                self.process.kill()
        self.process.stdin.close()
        return self.process.wait()


class FirstNode(unittest.TestCase):
    def test_its_commands_print_what_it_shows(self) -> None:
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="first-node.")))
        reader = Reader(directory)
        blocks = pages.read("docs/start/first-node.md").blocks
        terminals: list[Terminal] = []
        for block, following in zip(blocks, [*blocks[1:], None], strict=True):
            if block.file:
                reader.save(block)
            elif block.is_run:
                for step in block.steps:
                    reader.type(step.command)
            elif block.text.startswith("sudo apt install "):
                reader.must("dpkg --status " + block.text.removeprefix("sudo apt install "))
            elif block.language == "sh":
                shown = pages.of_any_run(following.text.splitlines())
                if re.search(r"^imagegen serve |/vm/launch ", block.text):
                    keys = b"\x01x" if "/vm/launch " in block.text else None
                    terminals.append(Terminal(reader, block.text, directory / f"screen{block.line}", keys))
                    self.addCleanup(terminals[-1].end)
                    said = terminals[-1].until(shown)
                else:
                    while terminals:
                        self.assertEqual(terminals.pop().end(), 0)
                    result = reader.type(block.text, seconds=1000)
                    said = result.stdout
                    self.assertEqual(result.returncode, 0, block.text + said)
                if os.environ.get("VERBOSE"):
                    print(block.text, said, sep="\n")
                self.assertEqual(pages.lacking(shown, said), [], block.text + said)
