"""Command lines with their input files, and the cache of what the old program does with them."""

import dataclasses
import hashlib
import os
import pathlib
import pickle
import tempfile
import zlib
from typing import NamedTuple

from .files import Tree
from .sandbox import Program, Result, open_sandbox

# A line with this prefix changes the inputs of the following lines. It must succeed, and is not counted.
EDIT_PREFIX = "$ "
COMMIT_ALL = "git init -q -b main --template= && git add -A && git commit -q -m 'Add the fleet'"


@dataclasses.dataclass
class Scenario:
    """Command lines that run one after the other in one directory."""

    name: str
    lines: list[str]
    files: Tree = dataclasses.field(default_factory=dict)
    # Only the old program runs these lines. Both start from the files that they leave, such as a secret store.
    preparation: list[str] = dataclasses.field(default_factory=list)
    # Whether each line starts from the prepared files, instead of those that the previous line left.
    resets_files: bool = False

    def prepare(self, program: Program) -> Tree:
        if not self.preparation:
            return self.files
        with open_sandbox(program, self.files) as sandbox:
            for line in self.preparation:
                sandbox.run_successfully(line)
            return sandbox.read_files()

    def run(self, program: Program, files: Tree) -> list[Result]:
        results: list[Result] = []
        with open_sandbox(program, files) as sandbox:
            for line in self.lines:
                if self.resets_files and results and results[-1].files:
                    sandbox.restore(results[-1].files)
                is_edit = line.startswith(EDIT_PREFIX)
                results.append(sandbox.run_successfully(line.removeprefix(EDIT_PREFIX)) if is_edit else sandbox.run(line))
        return results


class Record(NamedTuple):
    """The prepared files of a scenario, and the old program's result for each line."""

    files: Tree
    results: list[Result]


class Baseline:
    """The old program. It runs a scenario only if the cache has no record of it."""

    def __init__(self, program: Program, cache: pathlib.Path) -> None:
        self.program = program
        self.cache = cache
        cache.mkdir(parents=True, exist_ok=True)
        sources = [pathlib.Path(__file__).with_name(name).read_bytes() for name in ("files.py", "sandbox.py", "scenario.py")]
        self.key = hashlib.sha256(b"".join([program.digest.encode(), str(os.getuid()).encode(), *sources])).digest()

    def load_record(self, scenario: Scenario) -> Record:
        inputs = (scenario.lines, scenario.preparation, scenario.resets_files,
                  [(path, entry.mode, len(entry.content)) for path, entry in sorted(scenario.files.items())])
        digest = hashlib.sha256(self.key + repr(inputs).encode())
        for _, entry in sorted(scenario.files.items()):
            digest.update(entry.content)
        path = self.cache / digest.hexdigest()
        if path.exists():
            return Record(*pickle.loads(zlib.decompress(path.read_bytes())))
        files = scenario.prepare(self.program)
        record = Record(files, scenario.run(self.program, files))
        # Several comparisons may share the cache, so a record appears in one step.
        with tempfile.NamedTemporaryFile(dir=self.cache, delete=False) as file:
            file.write(zlib.compress(pickle.dumps(record), 1))
        os.replace(file.name, path)
        return record

    def read_output(self, line: str) -> str:
        """Returns what the old program prints for a line that must succeed."""
        return self.load_record(Scenario(line, [EDIT_PREFIX + line])).results[0].output.decode()
