"""Gives files with slips to the linter and to their own programs, and compares the verdicts.

A file is refused if its program drops the file, a section, a line or a word of it, or does not find the unit that it triggers.
The linter must then report an error, and otherwise none. Tests/Interop/lint-agreement runs this for several versions;
test_agreement.py runs a sample.
"""
import contextlib
import json
import random
import re
import subprocess
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

import awkward_values
import valid_files
from linter import IMAGEGEN, SYSTEM
from networkd import GONE
from quadlet import Generator
from slips import Slipped, with_columns, with_sections
from systemds import Systemd
from value_samples import REMARK

ROOT = {**SYSTEM, "etc/passwd": SYSTEM["etc/passwd"] + "web:x:33:33::/:/bin/sh\n", "etc/os-release": "ID=a\n",
        "etc/group": SYSTEM["etc/group"] + "adm:x:4:\nweb:x:33:\n", "etc/machine-id": "1" * 32 + "\n"}
# What systemd-analyze says of this machine, of other units, or of lines that it takes. No machine has a program that is
# named like a variable.
NOT_REFUSED = re.compile(
    r"Command [^$]+ is not executable|Failed to create \S+/start: |not loaded, |is deprecated|is obsolete|[Pp]lease use|"
    r"legacy directory|Special user|does not match strict|Ignoring unknown escape|has no effect|is unsafe|"
    r"lead to race conditions")
# networkd has no right to create interfaces here, and the files of one run may get the same name by a slip.
NOT_DROPPED = re.compile("not permitted|Permission denied|too permissive|Enabling GatewayOnLink|was already configured")
# The least share of the refused files that the linter must report, for units and for all other kinds of file.
LIMIT_FOR_UNITS = 0.995
LIMIT_FOR_OTHERS = 0.985


def write(top: Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        (top / name).parent.mkdir(parents=True, exist_ok=True)
        (top / name).write_text(text)


def by_file(lines: list[str]) -> dict[str, str]:
    """The first line about each file, by the name that only this file has."""
    return {found[0]: line for line in reversed(lines) if (found := re.search(r"s\d+x", line))}


def in_batches(files: dict[str, str], size: int = 250) -> list[dict[str, str]]:
    return [dict(list(files.items())[start:start + size]) for start in range(0, len(files), size)]


def loading(systemd: Systemd, units: dict[str, str], helpers: dict[str, str]) -> list[str]:
    return [line for batch in in_batches(units) for line in systemd.verify({**helpers, **batch}) if not NOT_REFUSED.search(line)]


def refused_units(systemd: Systemd, files: dict[str, str]) -> dict[str, str]:
    """Only systemctl reads [Install]."""
    said = loading(systemd, files, valid_files.UNIT_HELPERS)
    usual = re.compile(r"\[Install\]\nWantedBy=(multi-user|sockets|timers|paths)\.target\n(\[|\Z)")
    for name, text in files.items():
        if "[Install]" in text and not usual.search(text):
            said += [f"{name}: {line}" for line in enabling(systemd, name, text)]
    refused = by_file(said)
    loaded = {name: text for name, text in files.items() if name.split(".")[0] not in refused}
    return refused | by_file([f"{name}: {line}" for name, text in loaded.items() for line in find_missing_unit(systemd, text)])


def find_missing_unit(systemd: Systemd, text: str) -> list[str]:
    """systemd does not start a timer, path or socket whose unit is missing, but `verify` only looks for required units."""
    named = re.search(r"^(?:Unit|Service)=(.+)$", text, re.MULTILINE)
    if not named or named[1] in valid_files.UNIT_HELPERS:
        return []
    said = systemd.verify({**valid_files.UNIT_HELPERS, "requiring.target": f"[Unit]\nRequires={named[1]}\n"})
    return [line for line in said if "not found" in line]


def enabling(systemd: Systemd, name: str, text: str) -> list[str]:
    with tempfile.TemporaryDirectory() as root:
        targets = {f"{target}.target": "[Unit]\n" for target in ("multi-user", "sockets", "timers", "paths")}
        write(Path(root, "etc/systemd/system"), {**targets, name: text})
        write(Path(root), ROOT)
        done = subprocess.run([*systemd.command("bin/systemctl"), f"--root={root}", "enable", name],
                              capture_output=True, text=True, check=False)
    return [line for line in done.stderr.splitlines() if re.search("Failed|non-existent|[Ii]gnoring|[Ii]nvalid", line)]


def refused_networks(systemd: Systemd, files: dict[str, str]) -> dict[str, str]:
    said = [line for batch in in_batches(files, 1000)
            for line in systemd.programs.messages({**valid_files.NETWORKD_HELPERS, **batch})]
    refused = by_file([line for line in said if not REMARK.search(line) and not NOT_DROPPED.search(line)])
    # A key that it calls outdated is dropped if nonsense passes as its value too.
    trials = {}
    for line in said:
        if GONE.search(line) and (place := re.search(r"(s\d+x\.\w+):(\d+):", line)):
            lines = files[place[1]].splitlines()[:int(place[2])]
            head = next(text for text in reversed(lines) if text.startswith("["))
            trials[place[1]] = f"{head}\n{lines[-1].split('=')[0]}=nonsense\n"
    return by_file([f"{name}: ignored" for name, is_ignored in systemd.programs.ignored(trials).items() if is_ignored]) | refused


def create_copied_files(root: Path, text: str) -> None:
    """A slip can turn the source of a line of tmpfiles.d into any path."""
    for source in re.findall(r"^C\S*(?: +\S+){5} +/+([^.\n]+)$", text, re.MULTILINE):
        with contextlib.suppress(OSError):
            (root / source).parent.mkdir(parents=True, exist_ok=True)
            (root / source).touch()


def refused_columns(systemd: Systemd, files: dict[str, str], program: str, options: list[str]) -> dict[str, str]:
    """The programs only change the temporary root."""
    said = []
    with tempfile.TemporaryDirectory() as root:
        # Without its source, a line that copies is not read to its end.
        write(Path(root), {**ROOT, **files, **{f"usr/share/factory/etc/{name}": "" for name in [*files, "passwd"]}})
        for text in files.values():
            create_copied_files(Path(root), text)
        for name in files:
            done = subprocess.run([*systemd.command(f"bin/{program}"), *options, f"--root={root}", f"{root}/{name}"],
                                  capture_output=True, text=True, errors="replace", check=False)
            lines = [line.replace(root, "") for line in done.stderr.splitlines() if not REMARK.search(line)]
            # Until 262 it carries out a line with an argument that it does not need.
            said += [f"{name}: {line}" for line in lines if done.returncode != 0 or re.search(rf"{name}:\d|Failed to parse", line)
                     and not re.search("argument fields, ignoring|legacy directory", line)]
    return by_file(said)


def refused_quadlets(systemd: Systemd, generator: Generator, files: dict[str, str]) -> dict[str, str]:
    """One by one: after a line that it cannot read, the generator gives up the whole directory."""
    said, services = [], {}
    for name, text in files.items():
        generated = generator.run({**valid_files.QUADLET_HELPERS, name: text})
        if name in generated.refused:
            said.append(f"{name}: {generated.refused[name]}")
        else:
            services[name.split(".")[0] + ".service"] = generated.services[name]
    return by_file(said + loading(systemd, services, {}))


@dataclass
class Agreement:
    count: int
    refused: int
    # The file, and what the program or the linter says.
    missed: list[tuple[Slipped, str]]
    false: list[tuple[Slipped, str]]

    @property
    def share(self) -> float:
        return 1 - len(self.missed) / self.refused

    def listed(self, rows: list[tuple[Slipped, str]]) -> list[str]:
        return [f"{file.name} {file.slip}: {file.shown} => {said}" for file, said in rows]


def compare(kind: str, systemd: Systemd, count: int, seed: int, generator: Generator | None = None) -> Agreement:
    chance = random.Random(f"{kind} {seed}")
    make, pool, directory, helpers = {
        "units": (with_sections, valid_files.UNITS, "systemd/system", valid_files.UNIT_HELPERS),
        "networkd": (with_sections, valid_files.NETWORKD, "systemd/network", valid_files.NETWORKD_HELPERS),
        "quadlets": (with_sections, valid_files.QUADLETS, "containers/systemd", valid_files.QUADLET_HELPERS),
        "tmpfiles": (with_columns, valid_files.TMPFILES, "tmpfiles.d", {}),
        "sysusers": (with_columns, valid_files.SYSUSERS, "sysusers.d", {}),
    }[kind]
    slipped = [make(pool, number, chance) for number in range(count)]
    files = {file.name: file.text for file in slipped}
    theirs = {
        "units": lambda: refused_units(systemd, files),
        "networkd": lambda: refused_networks(systemd, files),
        "quadlets": lambda: refused_quadlets(systemd, generator, files),
        "tmpfiles": lambda: refused_columns(systemd, files, "systemd-tmpfiles", ["--boot", "--clean"]),
        "sysusers": lambda: refused_columns(systemd, files, "systemd-sysusers", ["--dry-run"]),
    }[kind]()
    # The time in which the linter proves its fixes grows faster than the number of units in a directory.
    batches = in_batches(files, 50) if kind == "units" else [files]
    ours = {name: said for batch in batches for name, said in errors(systemd, directory, batch, helpers).items()}
    return tally(slipped, theirs, ours)


def compare_values(systemd: Systemd) -> Agreement:
    units = awkward_values.units()
    files = {unit.name: unit.text for unit in units}
    theirs = by_file(loading(systemd, files, valid_files.UNIT_HELPERS))
    return tally(units, theirs, errors(systemd, "systemd/system", files, valid_files.UNIT_HELPERS))


def tally(slipped: list[Slipped], theirs: dict[str, str], ours: dict[str, str]) -> Agreement:
    verdicts = [(file, theirs.get(file.name.split(".")[0]), ours.get(file.name.split(".")[0])) for file in slipped]
    return Agreement(len(slipped), sum(bool(said) for _, said, _ in verdicts),
                     [(file, said) for file, said, found in verdicts if said and not found],
                     [(file, found) for file, said, found in verdicts if found and not said])


def errors(systemd: Systemd, directory: str, files: dict[str, str], helpers: dict[str, str]) -> dict[str, str]:
    # Each file of sysusers.d is read alone, which outside of its own directory holds for the linter too.
    is_apart = directory == "sysusers.d"
    with tempfile.TemporaryDirectory() as root:
        write(Path(root), {name + ".sysusers" if is_apart else f"etc/{directory}/{name}": text
                           for name, text in {**helpers, **files}.items()} | (ROOT if directory == "tmpfiles.d" else {}))
        place = ["."] if is_apart else ["--root" if directory == "tmpfiles.d" else "--package", "."]
        done = subprocess.run([IMAGEGEN, "lint", "--format", "json", "--systemd-version", str(systemd.version), *place],
                              cwd=root, capture_output=True, text=True, check=False)
    assert done.returncode in (0, 1), done.stderr
    return by_file([f"{Path(found['file']).name} {found['code']} {found['message']}"
                    for found in json.loads(done.stdout)["diagnostics"] if found["severity"] == "error"])


def main(systemds: Path, podman: Path, count: int, seed: int) -> bool:
    versions = [Systemd(), *(Systemd(systemds.resolve() / suite / "root") for suite in ("trixie", "sid"))]
    runs = [(kind, systemd) for kind in ("values", "units", "networkd", "tmpfiles", "sysusers") for systemd in versions]
    holds = True
    for kind, systemd in [*runs, ("quadlets", versions[1])]:
        result = compare_values(systemd) if kind == "values" else compare(kind, systemd, count, seed, Generator(podman))
        for word, rows in ("missed", result.missed), ("false", result.false):
            print("".join(f"{word}: {line}\n" for line in result.listed(rows)), end="")
        name = f"figure: {kind}-{systemd.version}"
        print(f"{name}-refused {result.refused}\n{name}-found-percent {100 * result.share:.1f}\n{name}-false {len(result.false)}")
        print("missed by slip:", dict(Counter(file.slip for file, _ in result.missed)), flush=True)
        limit = LIMIT_FOR_UNITS if kind in ("values", "units") else LIMIT_FOR_OTHERS
        holds = holds and result.share >= limit and not result.false
    return holds


if __name__ == "__main__":
    sys.exit(0 if main(Path(sys.argv[1]), Path(sys.argv[2]), int(sys.argv[3]), int(sys.argv[4])) else 1)
