"""disko and NixOS get the wrong configurations of Tests/GoldenTests/Refused in their own words, and do what the table says.

With IMAGEGEN_RECORD=1, their verdicts are written into the table.
"""

import os
import sys

from nixpkgs_copy import nixpkgs_directory
from real_nixos import ROOT, run_nix
from whole_flake import EVALUATION, FlakeCase

TABLES = ROOT / "Tests/GoldenTests/Refused"
FLAKE = "{ inputs = { nixpkgs = { }; disko = { }; }; outputs = _: { }; }"


class TableCase(FlakeCase):
    def judge(self, case, judge):
        """Returns `accepts` or `refuses`, or `-` if the case has no words for this judge."""
        files = {name: case / f"{name}.nix" for name in ("disks", "module") if (case / f"{name}.nix").exists()}
        if not files or (judge == "disko" and "disks" not in files):
            return "-"
        arguments = "".join(f"{name} = {path}; " for name, path in files.items())
        result = run_nix(self.work, f"""import {EVALUATION}/refused.nix {{ inherit (flake.inputs) nixpkgs disko; }}
                                        {{ only = "{judge}"; {arguments}}}""")
        # A file that this nixpkgs lacks, or a lack of memory, says nothing about the case.
        self.assertIn(result.returncode, (0, 1), result.stderr)
        self.assertNotRegex(result.stderr, f"error: path '{nixpkgs_directory()}.* does not exist")
        return "accepts" if result.stdout.strip() == '"accepts"' else "refuses"

    def check_table(self, table):
        (self.work / "flake.nix").write_text(FLAKE)
        self.call(sys.executable, EVALUATION / "refused.py", "split", "cases", table)
        for case in sorted((self.work / "cases").iterdir()):
            for judge in "disko", "nixos":
                (case / judge).write_text(self.judge(case, judge))
        verb = "record" if os.environ.get("IMAGEGEN_RECORD") else "compare"
        print(self.call(sys.executable, EVALUATION / "refused.py", verb, "cases", table).stdout)


class Layouts(TableCase):
    def test_layouts(self):
        self.check_table(TABLES / "layouts.cases")


class Others(TableCase):
    pass


for file in sorted(set(TABLES.glob("*.cases")) - {TABLES / "layouts.cases"}):
    setattr(Others, f"test_{file.stem}", lambda self, table=file: self.check_table(table))
