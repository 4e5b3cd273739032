"""The manual's differences of a rollout on NixOS are those of Tests/Rollout/promises.toml, which the lab checks."""

import os
import re
import tomllib
import unittest

from pages import ROOT

TABLES = tomllib.loads((ROOT / "Tests/Rollout/promises.toml").read_text())
ROWS = [row for table in TABLES.values() for row in table]
PAGE = ROOT / "docs/machines/nixos.md"
HEAD = "| a rollout with | on Debian | on NixOS |\n|---|---|---|\n"
GUIDES = "deploy", "access", "secrets", "clusters"
# The guides also name rules of `check` and `secrets`, which are not about a rollout.
ROLLOUT_RULE = r"\b(?:RO|ND)\d{3}\b"


def describe(row):
    """Returns what the operator gets on Debian."""
    status, *rules = row["answer"].split()
    codes = ", ".join(rule for rule in rules if rule != "RO010")
    if status != "0":
        return f"refused ({codes})"
    return f"a warning ({codes})" if rules else f"the plan says `{row['says']}`" if "says" in row else "accepted"


class Promises(unittest.TestCase):
    def test_the_page_lists_each_difference(self):
        table = HEAD + "".join(f"| {row['case']} | {describe(row)} | {row['nixos']['why']} |\n" for row in ROWS if "nixos" in row)
        text = PAGE.read_text()
        (present,) = re.findall(rf"{re.escape(HEAD)}(?:\|.*\n)*", text)
        if os.environ.get("IMAGEGEN_RECORD"):
            PAGE.write_text(text.replace(present, table))
        else:
            self.assertEqual(present, table, "run IMAGEGEN_RECORD=1 scripts/test manual::promises")

    def test_each_rule_of_a_rollout_that_the_guides_name_has_a_row(self):
        named = {rule for name in GUIDES for rule in re.findall(ROLLOUT_RULE, (ROOT / f"docs/operating/{name}.md").read_text())}
        self.assertGreater(len(named), 5)
        self.assertEqual(named - {rule for row in ROWS for rule in row["answer"].split()}, set())
