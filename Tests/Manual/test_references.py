"""What the pages refer to exists."""

import os
import subprocess
import unittest

import pages
from pages import CHOICE, ROOT

FOLDERS = ("Sources/", "Tests/", "scripts/", "docs/", "nix/", ".ci/")


class References(unittest.TestCase):
    def report(self, faults: list[str], count: int) -> None:
        if faults:
            self.fail("\n" + "\n".join(faults))
        self.assertTrue(CHOICE or count > 30, f"only {count} were found")

    def test_every_link_leads_to_a_page_and_a_heading_that_exist(self) -> None:
        faults, count = [], 0
        for page in pages.chosen():
            for link in page.links:
                if link.startswith(("http:", "https:", "mailto:")):
                    continue
                count += 1
                path, _, anchor = link.partition("#")
                target = os.path.normpath(os.path.join(os.path.dirname(page.path), path)) if path else page.path
                if not (ROOT / target).exists():
                    faults.append(f"{page.path}: {link} does not exist")
                elif page.path.startswith("docs/") and not target.startswith("docs/"):
                    faults.append(f"{page.path}: {link} is outside docs/, so the site does not have it")
                elif anchor and target.endswith(".md") and anchor not in pages.read(target).anchors:
                    faults.append(f"{page.path}: no heading for {link}")
        self.report(faults, count)

    def test_every_file_of_the_repository_that_a_page_names_exists(self) -> None:
        faults, count = [], 0
        for page in pages.chosen():
            for span in page.spans:
                path = span.replace(":", " ").partition(" ")[0]
                # Names in capitals stand for others.
                if not path.startswith(FOLDERS) or any(mark in path for mark in (*"*{…[<", "NAME", "MODULE")):
                    continue
                count += 1
                if not (ROOT / path).exists():
                    faults.append(f"{page.path}: {path} does not exist")
        self.report(faults, count)

    @unittest.skipIf(CHOICE, "it is about no page")
    def test_every_page_that_a_message_a_generated_file_or_a_script_names_exists(self):
        directories = ["Sources", "nix", "data", "profiles", "scripts", "docs/examples", "Tests/VM", "Tests/Interop", "Tests/Rollout"]
        mentions = subprocess.check_output(["grep", "-rnoIE", r"\bdocs/[a-z/-]+\.md", *directories], cwd=ROOT, text=True).split()
        self.report([mention for mention in mentions if not (ROOT / mention.split(":")[-1]).exists()], len(mentions))
