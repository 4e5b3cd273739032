"""A project with the example fleet plasmacloud and the fleet in site/, which has two systems and two architectures."""

import pathlib
import re
import shutil
import sys

HERE = pathlib.Path(__file__).resolve().parent
sys.path.append(str(HERE.parents[1] / "Tool/Commands"))

from project import ProjectCase


class BuildCase(ProjectCase):
    fleet = "profiles/plasmacloud"

    def setUp(self):
        super().setUp()
        shutil.copytree(HERE / "site", self.path / "profiles/site")
        self.out = self.path / "out/plasmacloud"

    def append(self, profile, line):
        with (self.path / "profiles" / profile).open("a") as file:
            print(line, file=file)

    def authorize_new_key(self):
        """Lets the key pair in ./key log in to all nodes, in place of the example key."""
        self.type("ssh-keygen -q -t ed25519 -N '' -C operator -f key")
        key = (self.path / "key.pub").read_text().strip()
        for file in self.path.glob("profiles/*/fleet.yaml"):
            file.write_text(re.sub(r"ssh-ed25519 \S+ operator@example", key, file.read_text()))


def loaded_files(script):
    """Returns the paths of the kernel and the initrds that an iPXE script loads."""
    text = script.read_text()
    for name, value in re.findall(r"(?m)^set (\w+) (\S+)$", text):
        text = text.replace("${" + name + "}", value)
    return [script.resolve().parent / uri for uri in re.findall(r"(?m)^(?:kernel|initrd) --name \S+ (\S+)", text)]
