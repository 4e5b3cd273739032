"""The real nftables judges what `diff` says of NixOS's ports, with the rules that the real nixpkgs evaluates."""

import pathlib
import sys
import tempfile
import unittest

from real_nixos import evaluate_with_warnings

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "Changes"))
from port_pairs import disagreements, random_pairs
from profile_edits import ProfileFleet

# More systems than this in one Nix process take too much memory.
BATCH_SIZE = 20
RULES = """name: lib.concatStrings (lib.mapAttrsToList (name: table: "table ${table.family} ${name} {\n${table.content}}\n")
    nixosConfigurations.${name}.config.networking.nftables.tables)"""


def evaluate_rules(flake, names):
    rules = {}
    for start in range(0, len(names), BATCH_SIZE):
        batch = " ".join(f'"{name}"' for name in names[start:start + BATCH_SIZE])
        rules |= evaluate_with_warnings(flake, f"lib.genAttrs [ {batch} ] ({RULES})")[0]
    # Some kernels cannot match this empty set of NixOS's, which only `nixos-firewall-tool` fills.
    return {name: text.replace("meta l4proto . th dport @temp-ports accept", "") for name, text in rules.items()}


class Ports(unittest.TestCase):
    def test_diff_opens_and_closes_exactly_what_nftables_does(self):
        edits = random_pairs()
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="ports-")))
        fleet = ProfileFleet(directory, edits, "nixos")
        fleet.run("build", "--all", "--out", "next")
        rules = [evaluate_rules(directory / output / "f/flake", [edit.name for edit in edits]) for output in ("out", "next")]
        self.assertEqual(disagreements(edits, fleet.diff(), rules), {})
