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
        screen = Page(README, self.page(README).text.split("\n## ")[0])
        self.assertEqual(screen.blocks[0].file, "profiles/plasmacloud/nodes/node01.yaml")
        self.assertEqual([step.command for step in screen.steps], ["imagegen build node01"])
        self.assertRegex(screen.blocks[-1].text, r"(?s)^scripts/first-run .*\nscripts/test quick ")
        give_examples(self.reader)
        self.reader.must(screen.steps[0].command)
        self.assert_built(tree(screen))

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
