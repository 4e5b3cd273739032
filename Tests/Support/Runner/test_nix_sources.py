"""How the tests with the real NixOS get their Nix, their nixpkgs and their jobs."""

import subprocess
import sys

from workshop import ROOT, WorkshopCase

REAL_NIXOS = "Tests/Output/RealNixOS"
MODULES = "[\n  # A comment.\n  ./a.nix\n  ./b.nix\n  ./c.nix\n  ./d.nix\n  ./e.nix\n]\n"
TEST = "import unittest\n\nclass Basics(unittest.TestCase):\n    def test_it(self): pass\n"


class Sources(WorkshopCase):
    def setUp(self):
        super().setUp()
        for path in f"{REAL_NIXOS}/nixpkgs_copy.py", f"{REAL_NIXOS}/without-haskell.nix", "scripts/lib/newest-nix":
            self.write(path, (ROOT / path).read_text())
        for path in "flake.nix", "lib/default.nix", "pkgs/top-level/default.nix":
            self.write(f"source/{path}", "original")

    def run_copy(self):
        return subprocess.run([sys.executable, "-B", "-c", "import nixpkgs_copy; print(nixpkgs_copy.nixpkgs_directory())"],
                              cwd=self.directory / REAL_NIXOS, env={"NIXOS_SOURCE": self.directory / "source"},
                              capture_output=True, text=True, check=False)

    def read_copy(self, path):
        result = self.run_copy()
        self.assertEqual(result.returncode, 0, result.stderr)
        return self.read(f"{result.stdout.strip()}/{path}")

    def test_a_complete_nixpkgs_is_copied_unchanged_and_again_after_a_change(self):
        modules = MODULES.replace("./a", "#./a")
        self.write("source/nixos/modules/module-list.nix", modules)
        self.write("source/pkgs/development/haskell-modules/hackage-packages.nix", "")
        self.assertEqual(self.read_copy("nixos/modules/module-list.nix"), modules)
        self.assertEqual(self.read_copy("pkgs/top-level/default.nix"), "original")
        self.write("source/lib/default.nix", "changed")
        self.assertEqual(self.read_copy("lib/default.nix"), "changed")

    def test_a_slim_nixpkgs_gets_its_modules_back_and_placeholders_for_haskell_programs(self):
        self.write("source/nixos/modules/module-list.nix", MODULES.replace("./", "#./"))
        self.assertEqual(self.read_copy("nixos/modules/module-list.nix"), MODULES)
        self.assertIn("shellcheck", self.read_copy("pkgs/top-level/default.nix"))
        self.assertEqual(self.read("source/pkgs/top-level/default.nix"), "original")

    def test_a_part_of_nixpkgs_is_refused(self):
        self.assertRegex(self.run_copy().stderr, "has no nixos/modules/module-list.nix; Tests/suites.toml says")

    def test_nix_is_unpacked_in_a_checkout_without_a_build_directory(self):
        self.write("bin/mmdebstrap", '#!/bin/sh\nfor word; do case $word in /*) mkdir "$word" || exit ;; esac; done\n')
        output = subprocess.check_output([self.directory / "scripts/lib/newest-nix"], text=True,
                                         env={"PATH": f"{self.directory}/bin:{self.environment['PATH']}"})
        self.assertIn("usr/bin/nix-instantiate", self.read(f"{output.strip()}/nix-instantiate"))

    def test_a_new_class_is_a_job_with_the_inputs_that_its_module_mentions(self):
        self.write(f"{REAL_NIXOS}/real_nixos.py", "# $NIXOS_SOURCE\n")
        self.write(f"{REAL_NIXOS}/new.py", f"# $NEW_SOURCE\n{TEST}")
        table = "[inputs]\n" + "".join(f'{name}_SOURCE = {{path = "{name}", source = "{name}"}}\n' for name in ("NIXOS", "NEW", "OTHER"))
        self.assertRegex(self.run_tests(table, "interop", "--list"),
                         r"^real-nixos.new.Basics  \(first put NIXOS at \S+; put NEW at \S+\)\n$")
