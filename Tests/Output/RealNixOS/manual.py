"""Every NixOS fleet in the manual instantiates without a warning. Each page with a profile is one test.

A page is followed as in Tests/Manual/test_examples.py. Its fleets are taken at the end, and also before the page replaces
a file. An input such as sops-nix needs $SOPS_NIX_SOURCE, and so a row in Tests/suites.toml.
"""

import hashlib
import re
import shutil
import sys

from real_nixos import ROOT
from whole_flake import Flake, FlakeCase

sys.path.append(str(ROOT / "Tests/Manual"))
import pages
from test_examples import Visit, own_fleet

GUIDE = "docs/machines/nixos.md"


def digest(directory):
    files = sorted(path for path in directory.rglob("*") if path.is_file())
    return hashlib.sha256(repr([(path.relative_to(directory), path.read_bytes()) for path in files]).encode()).hexdigest()


class CollectingVisit(Visit):
    """Keeps a copy of the output and the profiles for each different flake that the page leads to."""

    def __init__(self, page, directory):
        super().__init__(page, directory)
        self.copies = directory / "copies"
        self.fleets = {}

    def save(self, block):
        if (self.reader.place / block.file).exists():
            self.collect(is_finished=False)
        super().save(block)

    def collect(self, is_finished):
        shown = {own_fleet(block) for block in self.page.blocks}
        for file in sorted(self.reader.place.glob("profiles/*/fleet.yaml")):
            path = f"profiles/{file.parent.name}"
            # The image of a container would come from the internet, and NixOS nodes have no containers.
            has_images = any(re.search(r"(?m)^container:", service.read_text()) for service in file.parent.glob("services/*.yaml"))
            if has_images or (path not in shown and (ROOT / path).exists()):
                continue
            copy = self.copies / str(len(self.fleets))
            shutil.rmtree(copy, ignore_errors=True)
            result = self.reader.type(f"imagegen build --all --profiles {path} --out {copy}/out")
            # Halfway through a page, a profile may name a file that comes later.
            if result.returncode and (is_finished or result.returncode != 1):
                self.fault(f" {path}", ["does not build"], result.stdout)
            for flake in copy.glob("out/*/flake"):
                if (flake / "nodes").exists():
                    shutil.copytree(self.reader.place / "profiles", copy / "profiles", symlinks=True)
                    self.fleets.setdefault(digest(flake), (flake, copy / path))


class PageCase(FlakeCase):
    def check_page(self, page):
        visit = CollectingVisit(page, self.work)
        visit.follow()
        visit.collect(is_finished=True)
        self.assertEqual(visit.faults, [])
        if page.path == GUIDE:
            self.assertGreaterEqual(len(visit.fleets), 2)
        elif not visit.fleets:
            self.skipTest("it has no NixOS fleet")
        for directory, profiles in visit.fleets.values():
            flake = Flake(directory)
            if page.path == GUIDE:
                self.assertIn("vm_fleet", flake.list_vm_tests())
            # The modules of another input bring accounts and file systems that no profile has planned.
            self.check_flake(flake, None if flake.sources else profiles)


class NixOSPages(PageCase):
    pass


class OtherPages(PageCase):
    pass


for chosen in pages.chosen():
    if any(map(own_fleet, chosen.blocks)) or any("imagegen init" in step.command for step in chosen.steps):
        setattr(NixOSPages if "nixos" in chosen.path else OtherPages,
                "test_" + re.sub(r"\W", "_", chosen.path.removesuffix(".md")), lambda self, page=chosen: self.check_page(page))
