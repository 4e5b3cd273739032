"""The project's table against its tests, proofs, sources and packages."""

import contextlib
import os
import re
import subprocess
import sys
import unittest

from workshop import ROOT

sys.path.append(str(ROOT / "scripts/lib"))

from part_queue import table
from part_queue.sources import Sources

PARTS = table.load(ROOT / "scripts/parts.toml", "optimised", ROOT)
LAB_TESTS = """import sys, unittest
def show(suite):
    for test in suite:
        show(test) if isinstance(test, unittest.TestSuite) else print(test.id())
loader = unittest.TestLoader()
show(loader.loadTestsFromNames(sys.argv[1:]))
assert not loader.errors, loader.errors"""


def group(*names):
    return table.with_needs(PARTS, table.named(PARTS, list(names)))


def lab_tests(words):
    return set(subprocess.check_output(["bash", "-c", f'python3 -B -c "$0" {words}', LAB_TESTS], cwd=ROOT / "Tests/Rollout/Lab",
                                       env=os.environ | {"IMAGEGEN": "imagegen"}, text=True).split())


class Table(unittest.TestCase):
    lines = "\n".join(part.run for part in group("ci", "slow")) + "\n"

    def test_ci_runs_every_part_of_the_tests(self):
        self.assertEqual([part.name for part in group("test") if part not in group("ci")], [])

    def test_every_part_runs_in_a_group(self):
        self.assertEqual(PARTS.keys() - {part.name for part in group("quick", "ci", "slow")}, {"unoptimised"})

    def test_every_proof_has_a_row_and_every_row_its_script(self):
        self.assertEqual(set(re.findall(r"scripts/proofs/([\w-]+)", self.lines)), set(os.listdir(ROOT / "scripts/proofs")))
        self.assertEqual([path for path in re.findall(r"scripts/[\w/-]+", self.lines) if not (ROOT / path).exists()], [])

    def test_every_lab_test_has_a_row(self):
        lines = self.lines + "".join(proof.read_text() for proof in (ROOT / "scripts/proofs").iterdir())
        named = lab_tests("".join(re.findall(r"(?m)^[^#\n]*scripts/rollout((?: [a-z][\w.{},]*)+)", lines)))
        modules = [file.stem for file in (ROOT / "Tests/Rollout/Lab").glob("*.py") if "def test_" in file.read_text()]
        self.assertGreater(len(named), 300)
        self.assertEqual(lab_tests(" ".join(modules)) - named, set())

    def test_every_proof_has_a_subject_that_exists(self):
        self.assertEqual([part.name for part in table.named(PARTS, ["slow"]) if not part.subject], [])
        self.assertEqual({path for part in PARTS.values() for path in part.subject if not (ROOT / path).exists()}, set())

    def test_the_list_of_packages_has_what_the_parts_need_and_no_more(self):
        listed = (ROOT / "scripts/packages").read_text()
        for groups, names in (["quick", "ci"], "test"), (["quick", "ci", "slow"], "test|slow"):
            self.assertEqual({package for part in group(*groups) for package in part.packages},
                             set(re.findall(rf"(?m)^(?:{names}) +(\S+)", listed)))

    def test_an_edit_of_the_disk_guard_concerns_the_proofs_that_wipe_disks_and_none_of_the_linter(self):
        with contextlib.chdir(ROOT):
            sources = Sources()
        sources.changed = ["Sources/Disks/DiskGuard/Resources/imagegen-decide.sh"]
        stale = {name for name, part in PARTS.items() if sources.digest(part) is None}
        self.assertLessEqual({"disk-layouts", "install-iso", "install-rented", "netboot-install", "nixos-anywhere",
                              *(name for name in PARTS if name.startswith("machines"))}, stale)
        linter = {name for name, part in PARTS.items() if "Sources/Units/UnitLint" in part.subject}
        self.assertLessEqual({"lint-agreement", "lint-fixes", "lint-speed", "debian-packages", "fuzz-units"}, linter)
        self.assertEqual(linter & stale, set())
