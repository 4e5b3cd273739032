"""An example of profiles/examples/stacks in a project of its own, and a user who rehearses it with `imagegen lab`."""

import os
import pathlib
import shutil
import subprocess
import tempfile
from collections.abc import Callable

from hosts import DEBIAN, retarget
from lab import AS_CONFIRMED, ROOT, Command, offered_command


class Stack:
    """`cleanup` is a test's addCleanup or addClassCleanup. Files may be changed before `up`."""

    def __init__(self, fleet: str, cleanup: Callable[..., object], debian: str = DEBIAN) -> None:
        self.fleet, self.cleanup, self.sequence = fleet, cleanup, 1
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="stack.", dir="/tmp"))
        cleanup(subprocess.run, ["rm", "-rf", "--one-file-system", self.directory])
        self.project = self.directory / "project"
        self.profiles = self.project / "profiles" / fleet
        shutil.copytree(ROOT / "profiles/examples/stacks" / fleet, self.profiles)
        retarget(self.profiles, debian)
        self.environment = os.environ | {"PATH": f"{pathlib.Path(os.environ['IMAGEGEN']).parent}:{os.environ['PATH']}"}
        self.commands: list[Command] = []
        (self.project / ".gitignore").write_text("out\n")
        self.type("git init -q; git config user.name operator; git config user.email operator@my.example")

    def up(self, options: str = "") -> None:
        self.commit()
        self.cleanup(self.down)
        self.type(f"imagegen lab up {options}")

    def down(self) -> None:
        for command in self.commands:
            if command.process.poll() is None:
                command.kill()
        self.type("imagegen lab down")

    # Commands

    def start(self, line: str) -> Command:
        self.commands.append(Command(self, line))
        return self.commands[-1]

    def type(self, line: str, status: int | None = 0) -> str:
        """What a shell command says. Status None: any."""
        return self.start(line).end(status)

    def deploy(self, options: str = "", status: int | None = 0) -> str:
        return self.type(f"imagegen lab deploy {self.fleet} --yes {options}", status)

    def roll_back(self, status: int = 0) -> str:
        """Takes the last rollout back."""
        return self.type(f"imagegen lab rollback {self.fleet} --last --yes", status)

    def follow(self, said: str, word: str = "imagegen", status: int | None = AS_CONFIRMED) -> str:
        """Types the first command with this word that a message offers."""
        return self.type(offered_command(said, word), status)

    def on(self, node: str, script: str, status: int | None = 0) -> str:
        """Runs a script as at the node's console."""
        result = subprocess.run(["imagegen", "lab", "exec", "--on", node, "--", "bash", "-ec", script], cwd=self.project,
                                env=self.environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                stderr=subprocess.STDOUT, text=True, errors="replace", check=False)
        assert status in (None, result.returncode), f"{node}: {script}: status {result.returncode}\n{result.stdout}"
        return result.stdout.strip()

    # Files

    def edit(self, file: str, old: str, new: str) -> None:
        """Replaces the first occurrence of a text in a file of the fleet."""
        path = self.profiles / file
        assert old in path.read_text(), f"{file} has no {old}"
        path.write_text(path.read_text().replace(old, new, 1))

    def commit(self) -> None:
        self.type(f"git add -A; git commit -q --allow-empty -m 'Release {self.sequence}'")

    def release(self, *edits: tuple[str, str, str]) -> str:
        """Makes these edits, commits the fleet with the next release number, and returns the version."""
        for edit in edits:
            self.edit(*edit)
        numbers = "version: 0.{0}.0, sequence: {0}"
        self.edit("fleet.yaml", numbers.format(self.sequence), numbers.format(self.sequence + 1))
        self.sequence += 1
        self.commit()
        return f"0.{self.sequence}.0"
