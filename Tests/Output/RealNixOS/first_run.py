"""The `nix` command itself accepts the flake that the README's first run leaves."""

import re
import shlex
import shutil

from nixpkgs_copy import nixpkgs_directory
from real_nixos import ROOT, disko_directory, nix_programs
from whole_flake import FlakeCase

# Nix announces each input that the command line replaces, because it then leaves the lock file as it is.
REPLACED_INPUTS = re.compile(r"warning: not writing modified lock file of flake .*\n(?:[• ].*\n)+")


class FirstRun(FlakeCase):
    def nix(self, *arguments):
        """Runs Nix with a private store, and returns its output. A warning fails."""
        (self.work / "nix.conf").write_text("experimental-features = nix-command flakes\nsubstituters =\nflake-registry =\nbuild-users-group =\n")
        result = self.call(
            "env", f"HOME={self.work}", f"NIX_CONF_DIR={self.work}", nix_programs() / "nix", "--store", self.work / "store", *arguments,
            "--override-input", "nixpkgs", f"path:{nixpkgs_directory()}", "--override-input", "disko", f"path:{disko_directory()}")
        self.assertNotRegex(REPLACED_INPUTS.sub("", result.stderr), "warning|trace")
        return result

    def test_node01_instantiates_without_a_warning(self):
        shutil.copytree(ROOT / "profiles", self.work / "profiles", symlinks=True)
        commands = re.findall(r'(?m)^"\$imagegen" (.*)', (ROOT / "scripts/first-run").read_text())
        self.assertEqual(commands, ["secrets plasmacloud", "build node01"])
        for command in commands:
            self.imagegen(*shlex.split(command))

        paths = self.nix("eval", "--raw", "path:out/plasmacloud/flake#nixosConfigurations.node01.config.system.build", "--apply",
                         "build: toString [ build.toplevel.drvPath build.diskoScript.drvPath ]").stdout.split()
        self.assertRegex(paths[0], r"-nixos-system-node01-.*\.drv$")
        self.assertEqual([(self.work / f"store{path}").is_file() for path in paths], [True, True])

        log = self.nix("flake", "check", "--no-build", "path:out/plasmacloud/flake").stderr
        self.assertIn("checks.x86_64-linux.node01", log)
