"""The lab plays every failure that the source of NixOS's switch in $NIXOS_SOURCE reports with status 4."""

import ast
import re
import unittest

from nixpkgs_copy import find_source
from real_nixos import ROOT

PACKAGE = "pkgs/by-name/sw/switch-to-configuration-ng"


class Source(unittest.TestCase):
    def test_the_lab_has_each_line_before_a_status_of_4(self):
        (source,) = (find_source("NIXOS_SOURCE", PACKAGE) / PACKAGE).rglob("main.rs")
        printed = set(re.findall(r'eprintln!\("(.*)"\);\n(?:.*\n)?\s*exit_code = 4', source.read_text()))
        lab = ast.parse((ROOT / "Tests/Rollout/Lab/switch_outcomes.py").read_text())
        texts = {node.value for node in ast.walk(lab) if isinstance(node, ast.Constant)}
        self.assertGreater(len(printed), 5)
        self.assertEqual(printed - texts, set())
