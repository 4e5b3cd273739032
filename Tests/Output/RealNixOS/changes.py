"""NixOS judges `diff` and `review`: the real nixpkgs evaluates the system before and after each edit.

$EDITS chooses edits by their names. Without it, all edits are judged.
"""

import os
import pathlib
import shutil
import sys
import tempfile
import unittest

from real_nixos import evaluate_with_warnings

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "Changes"))
from edited_fleet import CLASSES, EditedFleet
from module_edits import EDITS

# More systems than this in one Nix process take too much memory.
BATCH_SIZE = 12
# The derivation of a node's system, and what each gate is there to protect. To save time, the systems share one package set
# and have no manual. No edit concerns either.
FACTS = """name: let
  shortcuts = { _module.args.pkgs = lib.mkForce flake.inputs.nixpkgs.legacyPackages.x86_64-linux; documentation.enable = false; };
  inherit (nixosConfigurations.${name}.extendModules { modules = [ shortcuts ]; }) config;
in {
  system = config.system.build.toplevel.drvPath;
  port = with config; [
    networking.firewall.allowedTCPPorts networking.firewall.allowedUDPPorts networking.firewall.extraInputRules
    networking.firewall.enable environment.etc.sudoers.source.drvPath services.openssh.settings.PasswordAuthentication
    (lib.mapAttrs (_: user: [ user.extraGroups user.password user.hashedPassword ]) users.users)
  ];
  reboot = with config.boot; [ kernelParams initrd.kernelModules loader.timeout ];
  wipe = lib.mapAttrs (_: part: [ part.size part.content.format or null ]) config.disko.devices.disk.main.content.partitions;
}"""


def evaluate_nodes(flake, names):
    facts = {}
    for start in range(0, len(names), BATCH_SIZE):
        batch = " ".join(f'"{name}"' for name in names[start:start + BATCH_SIZE])
        facts |= evaluate_with_warnings(flake, f"lib.genAttrs [ {batch} ] ({FACTS})")[0]
    return facts


def least_class(before, after):
    """Returns the lightest class that is true to what NixOS has made of an edit, or None if nothing has changed."""
    for kind in ("wipe", "reboot", "port"):
        if before[kind] != after[kind]:
            return kind
    return None if before["system"] == after["system"] else "content"


def rank(kind):
    return CLASSES.index(kind) if kind else -1


def judge(chosen):
    """Returns what `diff` and `review` get wrong about the chosen edits."""
    edits = [edit for edit in EDITS if not chosen or edit.name in chosen]
    assert len(edits) == len(chosen or EDITS), "an edit of that name does not exist"
    names = [edit.name for edit in edits]
    with tempfile.TemporaryDirectory(prefix="changes-") as directory:
        fleet = EditedFleet(directory, edits)
        # Both sides are evaluated at the same path, in case it finds its way into a derivation.
        flake = fleet.directory / "out/f/flake"
        before = evaluate_nodes(flake, names)
        shutil.rmtree(fleet.directory / "out")
        fleet.run("build", "--all")
        after = evaluate_nodes(flake, names)
    failures = []
    for edit in edits:
        least = least_class(before[edit.name], after[edit.name])
        in_diff, in_review = fleet.class_in_diff(edit), fleet.class_in_review(edit)
        print(f"{edit.name}: NixOS {least or 'unchanged'}, diff {in_diff or 'harmless'}, review {in_review or 'harmless'}")
        if min(rank(in_diff), rank(in_review)) < rank(least):
            failures.append(f"{edit.name} is called lighter than it is")
        if edit.kind is None and (in_diff or in_review):
            failures.append(f"{edit.name} is harmless, but is reported")
        # Moved text may or may not change the system. Every other edit must, or it would prove nothing.
        if edit.kind and not least and not edit.name.startswith("moved-"):
            failures.append(f"{edit.name} changes nothing")
    return failures


class Edits(unittest.TestCase):
    def test_no_edit_is_called_lighter_than_nixos_finds_it(self):
        self.assertEqual(judge(os.environ.get("EDITS", "").split()), [])
