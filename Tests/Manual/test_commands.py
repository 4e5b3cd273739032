"""The commands that the pages show exist."""

import unittest

import commands
import pages
from pages import CHOICE, Page


class Commands(unittest.TestCase):
    def test_every_command_that_a_page_shows_has_its_verb_and_its_options(self) -> None:
        shown = [(page, words) for page in pages.chosen() for words in commands.in_page(page)]
        # The changelog says which spellings have been replaced.
        faults = [f"{page.path}: {' '.join(words)}: {fault}" for page, words in shown
                  if (fault := commands.fault(words, may_be_hidden=page.path == "CHANGELOG.md"))]
        if faults:
            self.fail("\n" + "\n".join(faults))
        self.assertTrue(CHOICE or len(shown) > 80, f"only {len(shown)} were found")


@unittest.skipIf(CHOICE, "they are about no page")
class TheCheckItself(unittest.TestCase):
    def faults(self, text: str) -> list[str | None]:
        return [commands.fault(words) for words in commands.in_page(Page("page.md", text))]

    def test_it_accepts_what_the_help_lists(self) -> None:
        for command in ("imagegen secrets shop --renew", "imagegen secrets set api-token --from file",
                        "imagegen lab up --latency 50ms", "imagegen lab deploy shop --yes", "imagegen COMMAND --help",
                        "imagegen lab secrets set api-token", "imagegen --profiles elsewhere check",
                        "imagegen help options", "imagegen build -j 2 --out elsewhere",
                        "imagegen lab exec -- curl --silent web1", "imagegen run web1 -c 'ls --all'"):
            self.assertEqual(self.faults(f"`{command}`"), [None], command)

    def test_it_refuses_what_the_help_does_not_list(self) -> None:
        for command in ("imagegen biuld", "imagegen build --al", "imagegen lab biuld", "imagegen lab deploy --latency 1ms",
                        "imagegen boot armm node01", "imagegen logs -Z", "imagegen-install stauts",
                        "imagegen publish node01 --arm", "imagegen lab wire 50", "imagegen help optoins",
                        "imagegen list --jobs 2"):
            for text in (f"`{command}`", f"```sh\ntrue && sudo {command}  # why\n```", f"```console\n$ {command}\n```"):
                self.assertTrue(any(self.faults(text)), text)
