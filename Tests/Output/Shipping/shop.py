"""A small program with its fleet in one repository."""

import json
import pathlib
import sys
import tarfile
import tempfile
import unittest
from typing import Any

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Fleet/Stores"))
from checkout import Checkout

FILES = {
    "server.py": "#!/usr/bin/python3\n",
    "shop.ini": "[shop]\n",
    "static/style.css": "a {}\n",
    "profiles/shop/fleet.yaml": "fleet: {schema: 1, name: shop, imagegen: 0.6.0}\nrelease: {from: git}\nnetworks: {lan: {cidr: 10.1.0.0/24}}\n",
    "profiles/shop/services/shop.yaml":
        "service: shop\nprogram: {server: {source: ../.., executable: server.py}}\ncommand: [{program: server}]\n",
    "profiles/shop/nodes/web1.yaml": "node: web1\nservices: [shop]\naddresses: {lan: 10.1.0.11}\n"
                                     "target: {distribution: debian, version: '12'}\n",
}
PROGRAM = {"server.py": "0755", "shop.ini": "0644", "static/style.css": "0644"}
SERVICE = "services/shop.yaml"


class ShopCase(unittest.TestCase):
    def setUp(self) -> None:
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shipping-")))
        self.user = Checkout(self.root, "user")
        for name, text in FILES.items():
            self.write(name, text)
        self.user.run("git init -q")
        self.user.commit()

    def write(self, name: str, text: str) -> None:
        path = self.user.path / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)

    def bundle(self, before: str = "", options: str = "", out: str = "out") -> pathlib.Path:
        """Builds after some shell commands, which may change the directory."""
        self.said = self.user.run(f"{before}\nimagegen build shop {options}")
        [bundle] = (self.user.path / out / "shop/web1/bundle").glob("*.tar")
        return bundle

    def manifest(self, *arguments: str) -> dict[str, Any]:
        with tarfile.open(self.bundle(*arguments)) as archive:
            return json.load(archive.extractfile("manifest.json"))

    def shipped(self, *arguments: str) -> dict[str, str]:
        """The mode of each file of the program."""
        return {file["path"].removeprefix("opt/shop/"): file.get("mode", "tree") for file in self.manifest(*arguments)["files"]
                if file["path"].startswith("opt/")}

    def listed(self, *arguments: str) -> dict[str, str]:
        """What the lists of the program's tree say of each path: f, x, or -> and a link's target."""
        [index] = [file["sha256"] for file in self.manifest(*arguments)["files"] if file["type"] == "tree"]
        with tarfile.open(self.bundle()) as archive:
            def lines(digest: str) -> list[str]:
                return archive.extractfile(f"trees/{digest}").read().decode().splitlines()
            rows = [line for part in lines(index) for line in lines(part)]
        return dict((row.split("\t")[1], "-> " + row.split("\t")[0][2:]) if row[0] == "l" else (row.split(" ", 3)[3], row[0]) for row in rows)

    def content(self, path: str) -> str:
        [blob] = [file["blob"] for file in self.manifest()["files"] if file["path"] == path]
        with tarfile.open(self.bundle()) as archive:
            return archive.extractfile(blob).read().decode()

    def refused(self, before: str, pattern: str) -> str:
        self.user.run(before)
        said = self.user.run("imagegen build shop", 1)
        self.assertRegex(said, "(?s)" + pattern)
        return said
