"""Asks a real systemd, with its own generators and units, whether the boot of a host has an ordering cycle."""

import hashlib
import json
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

import machine
import trees
from trees import Tree

REPOSITORY = Path(__file__).resolve().parents[3]
sys.path += [str(REPOSITORY / "scripts/tables"), str(REPOSITORY / "Tests/Units/PackageCycles")]

from debian_hosts import fetch
from systemds import Systemd

CACHE = REPOSITORY / ".build/mount-graphs"
# An interrupted run keeps the verdicts of the batches that it has finished.
BATCH_SIZE = 50
# What a host has besides systemd's units. The links are those that Debian's installation of systemd creates.
HOST = {
    "etc/passwd": "root:x:0:0::/root:/bin/sh\n",
    "etc/group": "root:x:0:\n",
    f"{trees.UNITS}/getty.target.wants/getty@tty1.service": "-> /usr/lib/systemd/system/getty@.service",
    f"{trees.UNITS}/multi-user.target.wants/remote-fs.target": "-> /usr/lib/systemd/system/remote-fs.target",
}
PROGRAMS = ["bin/sh", "usr/bin/job", *(f"usr/sbin/{name}" for name in machine.CHECKERS)]

# A unit, `after` or `pulls`, and another unit.
Edge = tuple[str, str, str]


@dataclass(frozen=True)
class Verdict:
    # What systemd says about the cycles that it finds. Which ones it names is arbitrary, but whether it finds one is not.
    cycle: list[str]
    loaded: frozenset[str]
    # The units that the tree defines, changes or generates, and all instances and slices.
    own: frozenset[str]
    # The dependencies from and to those units.
    edges: frozenset[Edge]

    @classmethod
    def from_json(cls, text: str) -> "Verdict":
        fields = json.loads(text)
        edges = frozenset(map(tuple, fields["edges"]))
        return cls(fields["cycle"], frozenset(fields["loaded"]), frozenset(fields["own"]), edges)


class Judge:
    """This machine's systemd, or the one that scripts/tables/fetch-directives has unpacked in `root`."""

    def __init__(self, root: Path = Path("/")):
        self.systemd = Systemd(root.resolve())
        self.version = self.systemd.version
        self.is_installed = self.systemd.root == Path("/")
        digest = hashlib.sha256()
        for file in (__file__, machine.__file__, self.systemd.file("lib/systemd/systemd")):
            digest.update(Path(file).read_bytes())
        self.cache = CACHE / f"{self.version}-{digest.hexdigest()[:12]}"

    def write_host(self, top: Path) -> None:
        """Writes the system to which each tree is added."""
        if self.is_installed:
            # This machine's directory has the units of many other packages too.
            sources = [package / "systemd/system" for package in fetch(12, ["systemd", "udev"])]
        else:
            sources = [self.systemd.root / "usr/lib/systemd/system"]
        for source in sources:
            shutil.copytree(source, top / "usr/lib/systemd/system", symlinks=True, dirs_exist_ok=True)
        trees.write(top, HOST | dict.fromkeys(PROGRAMS, "#!/bin/sh\n"))
        for program in PROGRAMS:
            (top / program).chmod(0o755)

    def verdicts(self, hosts: list[Tree]) -> list[Verdict]:
        """Returns a verdict for each tree, from the cache if it has one."""
        files = [self.cache / hashlib.sha256(json.dumps(tree, sort_keys=True).encode()).hexdigest() for tree in hosts]
        missing = [(file, tree) for file, tree in zip(files, hosts) if not file.exists()]
        self.cache.mkdir(parents=True, exist_ok=True)
        for start in range(0, len(missing), BATCH_SIZE):
            batch = dict(missing[start:start + BATCH_SIZE])
            for file, answer in zip(batch, self.boot(list(batch.values())), strict=True):
                # Another run may read the cache at the same time.
                with tempfile.NamedTemporaryFile("w", dir=self.cache, delete=False) as draft:
                    draft.write(answer)
                Path(draft.name).replace(file)
        return [Verdict.from_json(file.read_text()) for file in files]

    def boot(self, hosts: list[Tree]) -> list[str]:
        """Returns what machine.py prints for each tree."""
        with tempfile.TemporaryDirectory() as root, tempfile.TemporaryDirectory() as host:
            Path(host).chmod(0o755)
            self.write_host(Path(host))
            generators = [f"lib/systemd/system-generators/systemd-{name}-generator" for name in ("fstab", "cryptsetup")]
            request = {
                "root": root,
                "shared": {"/host": host} | ({} if self.is_installed else {"/systemd": str(self.systemd.root)}),
                "manager": self.command("lib/systemd/systemd"),
                "generators": [self.command(generator) for generator in generators],
                "trees": hosts,
            }
            done = subprocess.run(
                ["unshare", "--mount", "--net", sys.executable, "-B", machine.__file__],
                input=json.dumps(request), stdout=subprocess.PIPE, text=True, check=True)
        return done.stdout.splitlines()

    def command(self, program: str) -> list[str]:
        """Returns the words that run one of systemd's programs in the root directory of machine.py."""
        words = self.systemd.command(program)
        return words if self.is_installed else [word.replace(str(self.systemd.root), "/systemd") for word in words]
