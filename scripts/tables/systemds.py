#!/usr/bin/env python3
"""The programs of one version of systemd: this machine's, or one that scripts/tables/fetch-directives has unpacked."""
import gzip
import re
import subprocess
import tempfile
from pathlib import Path

from networkd import Programs

# What units get by default, so that no unit of this machine takes part.
TARGETS = ("basic", "local-fs", "local-fs-pre", "multi-user", "network", "network-online", "paths", "shutdown", "sockets",
           "swap", "sysinit", "timers", "umount")


class Systemd:
    def __init__(self, root: Path = Path("/")):
        self.root = root
        self.programs = Programs(self.command("lib/systemd/systemd-networkd"), self.command("bin/udevadm"))
        said = subprocess.run([*self.command("lib/systemd/systemd"), "--version"], capture_output=True, check=True)
        self.version = int(said.stdout.split()[1])

    @classmethod
    def all_in(cls, folder: Path) -> list["Systemd"]:
        return sorted((cls(root) for root in folder.resolve().glob("*/root")), key=lambda one: one.version)

    def file(self, path: str) -> str:
        return str(next(file for file in (self.root / "usr" / path, self.root / path) if file.exists()))

    def command(self, path: str) -> list[str]:
        if self.root == Path("/"):
            return [self.file(path)]
        parts = ("x86_64-linux-gnu", "x86_64-linux-gnu/systemd", "systemd")
        libraries = ":".join(f"{self.root}/{top}/{part}" for top in ("lib", "usr/lib") for part in parts)
        return [self.file("lib/x86_64-linux-gnu/ld-linux-x86-64.so.2"), "--library-path", libraries, self.file(path)]

    def strings(self, *programs: str) -> set[str]:
        """Those of some programs and of systemd's own libraries."""
        files = [*(Path(self.file(program)) for program in programs), *self.root.glob("**/libsystemd-*-2*.so")]
        return {text.decode() for file in files for text in re.findall(rb"[\w.+-]{2,80}(?=\0)", file.read_bytes())}

    def manual(self, name: str) -> str:
        text = gzip.decompress(Path(self.file(f"share/man/man5/{name}.5.gz")).read_bytes()).decode()
        return re.sub(r"\\f[BIRP]|\\&|\\(?=-)", "", text)

    def verify(self, units: dict[str, str]) -> list[str]:
        """What systemd-analyze says while it loads units, which it names without their directory."""
        with tempfile.TemporaryDirectory() as directory:
            for target in TARGETS:
                Path(directory, target + ".target").write_text("[Unit]\nDefaultDependencies=no\n")
            for name, text in units.items():
                Path(directory, name).write_text(text)
            done = subprocess.run(
                [*self.command("bin/systemd-analyze"), "verify", "--man=no", *(f"{directory}/{name}" for name in units)],
                env={"SYSTEMD_UNIT_PATH": directory, "SYSTEMD_LOG_TARGET": "console", "SYSTEMD_LOG_COLOR": "0",
                     "LC_ALL": "C.UTF-8"},
                capture_output=True, text=True, errors="replace", check=False)
        if done.returncode not in (0, 1):
            raise RuntimeError(f"systemd-analyze {self.version} ended with {done.returncode}: {done.stderr[-500:]}")
        return done.stderr.replace(directory + "/", "").splitlines()
