"""docs/tutorial.md, typed into a shell. Each line of a text block is part of what the commands before it print."""

import os
import pathlib
import re
import subprocess
import tempfile
import unittest

PAGE = pathlib.Path(__file__).resolve().parents[3] / "docs/tutorial.md"


class Tutorial(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="tutorial.", dir="/tmp")))
        (self.directory / "bin").mkdir()
        (self.directory / "bin/imagegen").symlink_to(os.environ["IMAGEGEN"])
        (self.directory / "gitconfig").write_text("[user]\nname = operator\nemail = operator@my.example\n")
        (self.directory / "place").write_text(str(self.directory))
        self.environment = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")} | {
            "PATH": f"{self.directory}/bin:{os.environ['PATH']}", "GIT_CONFIG_GLOBAL": f"{self.directory}/gitconfig"}
        self.addCleanup(self.type, "imagegen lab down")

    def type(self, commands: str) -> subprocess.CompletedProcess[str]:
        """The next commands start in the directory in which these end."""
        place = self.directory / "place"
        return subprocess.run(["bash", "-ec", f"{commands}\nprintf %s \"$PWD\" >{place}"], cwd=place.read_text(),
                              env=self.environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, timeout=1200, check=False)

    def test_its_commands_print_what_it_shows(self) -> None:
        text, said, shown = PAGE.read_text(), "", 0
        self.assertLessEqual(len(text.splitlines()), 120)
        for language, block in re.findall(r"```(\w+)\n(.*?)```", text, re.DOTALL):
            if language == "sh":
                result = self.type(block)
                said = result.stdout
                if os.environ.get("VERBOSE"):
                    print(block, said, sep="\n")
                status = re.search(r"# exits with (\d)\n$", block)
                self.assertEqual(result.returncode, int(status[1]) if status else 0, block + said)
            else:
                for line in block.splitlines():
                    self.assertIn(line, said)
                    shown += 1
        self.assertGreater(shown, 5)
