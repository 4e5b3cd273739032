"""Every example and starter with NixOS nodes instantiates without a warning, and is what imagegen has planned.

Each fleet is one test: `scripts/lib/pytest Tests/Output/RealNixOS/fleets.py -k mirror_zfs` runs it alone.
"""

import re
import shutil
import sys

import yaml
from nixpkgs_copy import nixpkgs_directory
from real_nixos import ROOT, EvaluationError, disko_directory, nix_programs
from whole_flake import EVALUATION, Flake, FlakeCase, vm_scripts

PUBLIC_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example"
BOTH_TESTS = {"vm_fleet", "vm_install_node01"}


def may_have_nixos_nodes(profiles):
    """NixOS is the default. The profiles are read directly, because some examples build only with the user's programs."""
    defaults = yaml.safe_load((profiles / "fleet.yaml").read_text()).get("defaults", {})
    names_nixos = any(re.search(r"\bnixos:", file.read_text()) for file in profiles.rglob("*.yaml"))
    return names_nixos or "distribution" not in defaults.get("target", {})


class ExampleCase(FlakeCase):
    def setUp(self):
        super().setUp()
        # `secrets` writes the identity of its store beside the profiles.
        shutil.copytree(ROOT / "profiles", self.work / "profiles", symlinks=True)

    def check_example(self, path):
        profiles = self.work / "profiles" / path
        if not may_have_nixos_nodes(profiles):
            self.skipTest("it has no NixOS node")
        flake = Flake(self.build(profiles) / "flake")
        offered = set(flake.list_vm_tests())
        if path in ("plasmacloud", "disks/own-file"):
            self.assertLessEqual(BOTH_TESTS, offered)
        # `nixos-anywhere --vm-test` also takes the layouts that the flake does not offer, unless they keep a disk.
        keeps_disk = any("keep: true" in file.read_text() for file in profiles.rglob("*.yaml"))
        is_unoffered = path.startswith("disks/") and "vm_install_node01" not in offered and not keeps_disk
        self.check_flake(flake, profiles, ["nixosConfigurations.node01.config.system.build.installTest"] * is_unoffered)


class PlasmaCloud(ExampleCase):
    pass


class Examples(ExampleCase):
    pass


class PlainDisks(ExampleCase):
    pass


class EncryptedDisks(ExampleCase):
    pass


class LVMDisks(ExampleCase):
    pass


class MirroredDisks(ExampleCase):
    pass


class ZFSDisks(ExampleCase):
    pass


# Each class is a job. An example belongs to the first class whose pattern is in its path.
CLASSES = {"plasmacloud": PlasmaCloud, "^disks/.*zfs": ZFSDisks, "^disks/.*luks": EncryptedDisks, "^disks/.*lvm": LVMDisks,
           "^disks/.*(mirror|raid)": MirroredDisks, "^disks/": PlainDisks, "": Examples}
for file in sorted((ROOT / "profiles").rglob("fleet.yaml")):
    example = str(file.parent.relative_to(ROOT / "profiles"))
    case = next(case for pattern, case in CLASSES.items() if re.search(pattern, example))
    setattr(case, "test_" + re.sub(r"\W", "_", example), lambda self, path=example: self.check_example(path))
del case


class Networks(FlakeCase):
    def test_forty_networks(self):
        profiles = shutil.copytree(EVALUATION / "networks", self.work / "networks")
        self.check_flake(Flake(self.build(profiles) / "flake"), profiles)


class Starters(FlakeCase):
    """The other starters write Debian hosts, or name the systems of a flake that exists already."""

    def test_nixos(self):
        self.imagegen("init", "--nixos", "profiles/rack")
        profiles = self.work / "profiles/rack"
        fleet = profiles / "fleet.yaml"
        fleet.write_text(fleet.read_text().replace("<YOUR_SSH_PUBLIC_KEY>", PUBLIC_KEY))
        self.check_flake(Flake(self.build(profiles) / "flake"), profiles)


class Checks(ExampleCase):
    """The other tests notice what they are there for."""

    def build_with_module(self, text):
        profiles = self.work / "profiles/disks/single-ext4"
        (profiles / "own.nix").write_text(text)
        with (profiles / "nodes/node01.yaml").open("a") as node:
            node.write("nix: own.nix\n")
        return Flake(self.build(profiles) / "flake")

    def test_a_warning_from_nixos_fails(self):
        flake = self.build_with_module('{ services.openssh.passwordAuthentication = false; }')
        with self.assertRaisesRegex(EvaluationError, "warning: The option `services.openssh.passwordAuthentication'.* renamed"):
            self.check_flake(flake)

    def test_a_vm_test_that_does_not_evaluate_fails(self):
        flake = self.build_with_module(
            '{ config, ... }: { assertions = [ { assertion = config.fileSystems ? "/boot"; message = "not here"; } ]; }')
        with self.assertRaisesRegex(EvaluationError, "not here"):
            flake.instantiate_vm_test(flake.list_vm_tests()["vm_fleet"])

    def test_a_wrong_test_script_fails(self):
        driver = {"driverCommands": 'echo "machine = create_fake_qemu_machine()" >> testScriptWithTypes'}
        self.assertEqual(vm_scripts.find_errors(driver | {"script": 'machine.succeed("true")'}, nixpkgs_directory(), disko_directory()), "")
        self.assertIn("suceed", vm_scripts.find_errors(driver | {"script": 'machine.suceed("true")'}, nixpkgs_directory(), disko_directory()))

    def test_only_equal_units_compare_as_equal(self):
        self.call(sys.executable, EVALUATION / "compare.py", "test")

    def test_disko_is_the_one_that_the_example_pins(self):
        copy = shutil.copytree(disko_directory(), self.work / "disko", symlinks=True, ignore=shutil.ignore_patterns(".git"))
        found = self.call(nix_programs() / "nix", "--extra-experimental-features", "nix-command", "hash", "path", copy).stdout.strip()
        self.assertIn(found, (ROOT / "profiles/plasmacloud/fleet.yaml").read_text(),
                      "$DISKO_SOURCE is not the revision that profiles/plasmacloud pins; check that one out")
