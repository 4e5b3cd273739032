"""The `imagegen` key in the examples and the manual, and the note for a fleet without it."""

import re
import shutil

from project import ROOT, ProjectCase, shell


class Versions(ProjectCase):
    def test_every_fleet_in_the_examples_and_the_manual_names_the_current_version(self):
        version = self.type("imagegen --version").split()[1]
        paths = [*ROOT.glob("profiles/**/fleet.yaml"), *ROOT.glob("docs/**/*.md"), ROOT / "README.md"]
        fleets = [(path, fleet) for path in paths
                  for fleet in re.findall(r"(?m)\bfleet: \{.*|^fleet:\n(?: .*\n)+", path.read_text())]
        self.assertGreater(len(fleets), 50)
        self.assertEqual([found for found in fleets if f"imagegen: {version}" not in found[1]], [])

    def test_no_example_drops_an_item_or_leaves_a_port_open_unnoticed(self):
        shutil.copytree(ROOT / "profiles", self.path / "examples")
        # The clusters lack their programs until the user fetches them, and that error would hide the warnings.
        for service in self.path.glob("examples/examples/clusters/*/services/*.yaml"):
            service.write_text(re.sub(r"(nix: [^,]*, )?payload: [^,]*, sha256: [^,}]*", "path: /usr/bin/true", service.read_text()))
        self.type("git init -q; git add -A; git -c user.name=operator -c user.email=operator@my.example commit -qm Examples")
        for fleet in self.path.glob("examples/**/fleet.yaml"):
            self.assertNotRegex(self.type(f"imagegen check --profiles {fleet.parent}"), "FL112|FL114|PR147|PR148")

    def test_only_check_tells_a_fleet_without_the_key_and_its_help_works(self):
        output = self.type("imagegen check")
        self.assertEqual(output.count("note[PR148]"), 1)
        for command in "build --all", "lint --node node01", "deploy shop --offline":
            self.assertNotIn("PR148", shell(f"imagegen {command}", self.path).stdout)
        self.assertIn("RO130", self.type(self.offered(output, "explain fleet")))
        self.edit("fleet.yaml", "name: shop", "name: shop, " + re.search("add `(imagegen: .*?)` to `fleet`;", output)[1])
        self.assertNotIn("PR148", self.type("imagegen check"))

    def test_a_fleet_that_names_an_earlier_version_gets_no_note(self):
        self.edit("fleet.yaml", "name: shop", "name: shop, imagegen: 0.1.0")
        self.assertNotIn("PR148", self.type("imagegen check"))
