"""The README and the two guides for beginners. test_examples.py runs their commands.

$IMAGEGEN_RECORD=1 draws the README's picture again.
"""

import os
import pathlib
import re
import tempfile
import unittest

import commands
import pages
from examples import give_examples
from pages import ROOT, Page
from reader import Reader

README, FIRST_NODE, FIRST_APP = "README.md", "docs/start/first-node.md", "docs/start/first-app.md"
PICTURE = "docs/images/node01-units.svg"
# They need a server, a lab, QEMU or a kernel. first_node_in_qemu.py and Tests/Rollout/Lab run them.
WITH_MACHINES = {"lab", "publish", "serve", "prove", "boot", "deploy", "logs"}


def tree(page: Page) -> list[str]:
    """The paths in the page's drawing of a directory."""
    (drawing,) = [block.text.splitlines() for block in page.blocks if "└── " in block.text]
    paths, parents = [], [drawing[0]]
    for line in drawing[1:]:
        indent, name = re.match(r"([│ ]*)[├└]── (\S+)", line).groups()
        parents[len(indent) // 4 + 1:] = [name]
        paths.append("".join(parents))
    return paths


class Start(unittest.TestCase):
    def setUp(self) -> None:
        self.reader = Reader(pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="manual."))))

    def page(self, path: str) -> Page:
        if not pages.is_chosen(path):
            self.skipTest(f"{path} is not chosen")
        return pages.read(path)

    def assert_built(self, paths: list[str]) -> None:
        self.assertGreater(len(paths), 4)
        self.assertEqual([path for path in paths if not (self.reader.start / path).exists()], [])

    def test_the_readme_begins_with_the_main_job(self) -> None:
        readme = self.page(README)
        screen = Page(README, readme.text.split("\n## ")[0])
        self.assertEqual(screen.blocks[0].file, "profiles/plasmacloud/nodes/node01.yaml")
        self.assertEqual(readme.steps[0].command, "imagegen build node01")
        self.assertRegex(screen.blocks[-1].text, r"(?s)^scripts/first-run .*\nscripts/test quick ")
        give_examples(self.reader)
        self.assertIn("built plasmacloud/node01 in out/plasmacloud", self.reader.must(readme.steps[0].command))
        flake, node = [span for span in readme.spans if span.startswith("out/")]
        self.assert_built([f"{flake}/flake.nix", *(f"{node}/{name}" for name in ("netboot", "units", "bundle", "report"))])

    def test_the_readme_shows_the_install_command_that_build_prints(self) -> None:
        (command,) = [block.text for block in self.page(README).blocks if block.text.startswith("nixos-anywhere ")]
        give_examples(self.reader)
        printed_lines = [line.split() for line in self.reader.must("imagegen build node01").splitlines()]
        self.assertIn(command.replace("\\\n", " ").split(), printed_lines)

    def test_the_readme_quotes_a_real_service_and_its_unit(self) -> None:
        section = self.page(README).text.split("\n## From a service to a unit\n")[1].split("\n## ")[0]
        rows = re.findall(r"^\| `(.+?)` \| (.+) \|$", section, re.MULTILINE)
        self.assertGreater(len(rows), 2)
        give_examples(self.reader)
        self.reader.must("imagegen build node01")
        profile = (ROOT / "profiles/plasmacloud/services/iam.yaml").read_text()
        unit = (self.reader.start / "out/plasmacloud/node01/units/iam.service").read_text()
        for setting, directives in rows:
            self.assertIn(setting, profile)
            for directive in re.findall(r"`(.+?)`", directives):
                self.assertEqual(pages.lacking([directive], unit), [])

    def test_the_readme_starts_a_new_fleet_that_builds(self) -> None:
        spans = self.page(README).spans
        init, secrets = [span for span in spans if span.startswith(("imagegen init ", "imagegen secrets "))]
        self.reader.must(init)
        self.reader.must('sed -i "s|<YOUR_SSH_PUBLIC_KEY>|$(cat ~/.ssh/id_ed25519.pub)|" profiles/rack/fleet.yaml')
        self.reader.must(secrets)
        self.assertIn("nixos-anywhere --flake", self.reader.must("imagegen build node01"))

    def test_the_readme_describes_imagegen_as_its_help_does(self) -> None:
        sentence = " ".join(self.page(README).prose.split("\n\n")[1].split()).partition(". ")[0]
        self.assertIn(sentence.removeprefix("imagegen "), " ".join(commands.help_of("imagegen").split()))

    def test_the_picture_of_the_readme_is_what_its_command_draws(self) -> None:
        readme = self.page(README)
        self.assertIn(PICTURE, readme.links)
        (command,) = [span for span in readme.spans if span.startswith("imagegen graph --format svg ")]
        give_examples(self.reader)
        self.reader.must(f"{command} >drawn.svg")
        drawn = (self.reader.start / "drawn.svg").read_bytes()
        if os.environ.get("IMAGEGEN_RECORD") == "1":
            (ROOT / PICTURE).write_bytes(drawn)
        self.assertTrue(drawn == (ROOT / PICTURE).read_bytes(),
                        f"{PICTURE} differs: run this test with IMAGEGEN_RECORD=1, and look at the new picture")

    def test_the_first_node_has_the_files_that_its_guide_draws(self) -> None:
        guide = self.page(FIRST_NODE)
        for block in guide.blocks:
            if block.file:
                self.reader.save(block)
        self.reader.must("imagegen secrets rack; imagegen build node01")
        self.assert_built(tree(guide))

    def test_only_commands_that_need_a_machine_are_in_blocks_that_are_not_run(self) -> None:
        for path in filter(pages.is_chosen, (README, FIRST_NODE, FIRST_APP)):
            for block in pages.read(path).blocks:
                verbs = {words[1] for words in commands.in_shell(block.text) if len(words) > 1}
                # `init` with servers writes the fleet that the other commands of its block work on.
                if block.language == "sh" and not re.search(r"imagegen init .* \w+@", block.text):
                    self.assertLessEqual(verbs, WITH_MACHINES, f"{path}:{block.line}")
