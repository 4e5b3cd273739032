"""A fleet with the one Debian node n1, whose files a test writes."""

import json
import shutil

from project import ProjectCase, shell

DEBIAN = 'target: {distribution: debian, version: "13"}'
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4"
# What a NixOS node needs beside its address.
MACHINE = (f"access: {{authorized-keys: [{KEY}]}}, mac: '52:54:00:00:00:01', "
           "disk: {layout: single-ext4, device: /dev/disk/by-id/virtio-n1, size: 20GiB, volumes: {root: rest}}")
INPUTS = 'inputs: {nixpkgs: {url: "github:NixOS/nixpkgs/nixos-26.11"}, disko: {url: "github:nix-community/disko"}}\n'


class SmallFleetCase(ProjectCase):
    def setUp(self):
        super().setUp()
        shutil.rmtree(self.profiles)
        self.profiles.mkdir()
        self.write_fleet()

    def write_fleet(self, defaults: str = DEBIAN) -> None:
        (self.profiles / "fleet.yaml").write_text(f"""fleet: {{schema: 1, name: shop, imagegen: 0.6.0}}
release: {{version: 0.1.0, sequence: 1, epoch: 2026-01-01}}
networks: {{lan: {{cidr: 10.10.0.0/24}}}}
defaults: {{{defaults}}}
""")

    def write(self, kind: str, name: str, text: str) -> None:
        directory = self.profiles / f"{kind}s"
        directory.mkdir(exist_ok=True)
        (directory / f"{name}.yaml").write_text(f"{kind}: {name}\n{text}\n")

    def write_node(self, text: str) -> None:
        self.write("node", "n1", "addresses: {lan: 10.10.0.11}\n" + text)

    def findings(self, code: str) -> list[dict]:
        """Returns the findings of `check` with this code, and fails on any other error."""
        findings = json.loads(shell("imagegen check --format json", self.path).stdout)["diagnostics"]
        self.assertEqual([found for found in findings if found["severity"] == "error" and found["code"] != code], [])
        return [found for found in findings if found["code"] == code]
