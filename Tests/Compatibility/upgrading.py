"""The upgrade steps of the changelog that keep a profile's output, for the errors that earlier versions only warned about."""

import json
import pathlib
import re

NIXPKGS = "nixpkgs: {github: NixOS/nixpkgs, ref: nixos-25.11}"
ANSWERED_CODES = {"PR143", "NX057", "FL114"}


def add_key(text: str, section: str, entry: str) -> str:
    """Adds an entry to a section at the top of a YAML file, and the section itself if it is missing."""
    for start, addition in (rf"(?m)^{section}: \{{", f"{entry}, "), (rf"(?m)^{section}:\n", f"  {entry}\n"):
        if found := re.search(start, text):
            return text[:found.end()] + addition + text[found.end():]
    return f"{text}{section}: {{{entry}}}\n"


def run_as_root(text: str, number: int) -> str:
    """Adds `run-as: root` to the task that begins in a line."""
    lines = text.splitlines(keepends=True)
    line = lines[number - 1]
    if "{" in line:
        lines[number - 1] = line.replace("{", "{run-as: root, ", 1)
    else:
        lines[number - 1] += re.match(" *", lines[number])[0] + "run-as: root\n"
    return "".join(lines)


def upgrade_profiles(directory: pathlib.Path, run) -> None:
    """Answers the new errors of each fleet below a directory. `run` returns the output of a command line there."""
    for fleet in sorted(directory.glob("**/profiles/*/fleet.yaml")):
        place = fleet.parent.relative_to(directory)
        # Some errors appear only once those of an earlier stage are gone.
        for _ in range(len(ANSWERED_CODES) + 1):
            findings = json.loads(run(f"imagegen check {place.name} --profiles {place.parent} --format json") or "{}")
            errors = [found for found in findings.get("diagnostics", []) if found["severity"] == "error"]
            codes = {error["code"] for error in errors}
            tasks = {(error["file"], error["line"]) for error in errors if error["code"] == "PR143"}
            for file, line in sorted(tasks, reverse=True):
                (directory / file).write_text(run_as_root((directory / file).read_text(), line))
            if "NX057" in codes:
                fleet.write_text(add_key(fleet.read_text(), "inputs", NIXPKGS))
            if "FL114" in codes:
                fleet.write_text(add_key(fleet.read_text(), "defaults", "firewall: false"))
            if not codes & ANSWERED_CODES:
                break
        else:
            raise AssertionError(f"the upgrade steps have not ended these errors of {place}: {errors}")
