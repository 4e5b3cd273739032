"""Instantiates all that a generated flake offers, and compares its systems with what imagegen has built beside it."""

import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

import yaml
from nixpkgs_copy import find_source, nixpkgs_directory
from real_nixos import ROOT, disko_directory, evaluate

EVALUATION = ROOT / "Tests/Output/NixEvaluation"
sys.path.append(str(EVALUATION))
import vm_scripts

# Nix keeps each system in memory, and four of them stay well below 4 GB.
SYSTEMS_PER_PROCESS = 4
CONTENTS = """{
  configurations = builtins.attrNames nixosConfigurations;
  packages = lib.mapAttrs (_: builtins.attrNames) packages;
  inputs = builtins.attrNames (import (flake.outPath + "/flake.nix")).inputs;
  copiedInputs = builtins.attrNames (lib.filterAttrs (_: one: builtins.match "(path:)?[.]/.*" one.url != null)
    (import (flake.outPath + "/flake.nix")).inputs);
  checks = lib.mapAttrs (_: builtins.attrNames) checks;
  jobs = lib.mapAttrs (_: builtins.attrNames) hydraJobs.checks;
}"""
OTHER_OUTPUTS = """{
  installer = lib.mapAttrs (_: one: builtins.seq one.drvPath (lib.isDerivation one)) hydraJobs.installer;
  packages = lib.mapAttrs (_: builtins.attrNames) (hydraJobs.packages or { });
  formatters = lib.mapAttrs (_: lib.getName) formatter;
  programs = lib.mapAttrs (_: all: map (name: all.${name}.drvPath)
    (lib.filter (name: !lib.hasPrefix "vm_" name) (builtins.attrNames all))) packages;
}"""


def find_profile_directories(directory):
    """Returns the directory of a fleet, and those of the fleets that it uses."""
    used = yaml.safe_load((directory / "fleet.yaml").read_text()).get("uses")
    return [directory, *(find_profile_directories((directory / used).resolve()) if used else [])]


class Flake:
    """A generated flake. An input such as sops-nix is taken from $SOPS_NIX_SOURCE."""

    def __init__(self, directory):
        self.directory = directory
        self.contents = evaluate(directory, CONTENTS)
        names = set(self.contents["inputs"]) - {"nixpkgs", "disko", *self.contents["copiedInputs"]}
        self.sources = {name: find_source(f"{name.upper().replace('-', '_')}_SOURCE", "flake.nix") for name in names}
        self.nodes = json.loads((directory / "fleet.json").read_text())["nodes"]

    def evaluate(self, expression):
        return evaluate(self.directory, expression, **self.sources)

    def instantiate_systems(self):
        """Returns what evaluate.nix says about each configuration. That of the installer also has the other outputs."""
        systems = {}
        names = self.contents["configurations"]
        for start in range(0, len(names), SYSTEMS_PER_PROCESS):
            batch = " ".join(map(json.dumps, names[start:start + SYSTEMS_PER_PROCESS]))
            systems |= self.evaluate(f"""lib.genAttrs [ {batch} ] (name:
                let find = all: lib.findFirst (path: path != null) null (lib.mapAttrsToList (_: one: one.${{name}}.drvPath or null) all);
                in import {EVALUATION}/evaluate.nix nixosConfigurations.${{name}}
                  // {{ checks = find checks; jobs = find hydraJobs.checks; }}
                  // lib.optionalAttrs (name == "netboot-installer") {{ outputs = {OTHER_OUTPUTS}; }})""")
        for output in "checks", "jobs":
            systems["netboot-installer"]["outputs"][output] = {
                system: {name: systems[name][output] for name in names} for system, names in self.contents[output].items()}
        return systems

    def list_vm_tests(self):
        """Returns the attribute path of each test that the flake offers, by its name."""
        return {name: f'packages.{system}."{name}"'
                for system, names in self.contents["packages"].items() for name in names if name.startswith("vm_")}

    def instantiate_vm_test(self, path):
        return self.evaluate(f"import {EVALUATION}/vm-test.nix {path}")


class FlakeCase(unittest.TestCase):
    def setUp(self):
        self.work = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def call(self, *arguments):
        result = subprocess.run(arguments, cwd=self.work, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        return result

    def imagegen(self, *arguments):
        return self.call(ROOT / os.environ["IMAGEGEN"], *arguments)

    def build(self, profiles):
        """Builds a fleet with its secrets, and returns the directory of its output."""
        name = yaml.safe_load((profiles / "fleet.yaml").read_text())["fleet"]["name"]
        self.imagegen("secrets", name, "--profiles", profiles)
        self.imagegen("build", "--all", "--profiles", profiles)
        return self.work / "out" / name

    def compare_systems(self, flake, profiles):
        """Instantiates each configuration, and returns how they differ from the build. Nodes are compared only with `profiles`."""
        systems = flake.instantiate_systems()
        self.assertIn("netbootImage", systems["netboot-installer"]["derivations"])
        self.assertLess(set(flake.nodes), set(systems))
        commands = []
        for name, system in systems.items():
            self.assertEqual(system["failed"] + system["warnings"], [], name)
            (self.work / f"{name}.json").write_text(json.dumps(system))
            if name in flake.nodes and (flake.directory / "nodes" / name / "disko.nix").exists():
                self.assertIn("diskoScript", system["derivations"], name)
            if name in flake.nodes and profiles:
                commands.append(["node", f"{name}.json", flake.directory.parent / name, *find_profile_directories(profiles)])
        (self.work / "toplevels").write_text("".join(f"{name} {systems[name]['toplevel']}\n" for name in flake.nodes))
        commands.append(["installer", "netboot-installer.json", flake.directory, "toplevels"])
        results = [subprocess.run([sys.executable, EVALUATION / "compare.py", *command], cwd=self.work, capture_output=True,
                                  text=True, check=False) for command in commands]
        return [result.stderr for result in results if result.returncode]

    def check_flake(self, flake, profiles=None, further_tests=()):
        """Instantiates the systems and the tests in virtual machines, and reports all differences together."""
        errors = self.compare_systems(flake, profiles)
        paths = [*flake.list_vm_tests().values(), *further_tests]
        for path in paths:
            if text := vm_scripts.find_errors(flake.instantiate_vm_test(path), nixpkgs_directory(), disko_directory()):
                errors.append(f"{path}: {text}")
        print(f"\n{flake.directory.parent.name}: {len(flake.contents['configurations'])} systems, {len(paths)} tests in virtual machines")
        if errors:
            self.fail("\n" + "".join(errors))
