"""A fleet `site` of physical NixOS servers, which each test fills with nodes."""

import json
import pathlib
import sys
import tempfile

import yaml

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tool/Commands"))

from project import ProjectCase

KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example"
APP = {"program": {"server": {"nix": "nixpkgs#memcached", "executable": "memcached"}},
       "command": [{"program": "server"}], "sandbox": {"preset": "application"}}


def disk(name, **settings):
    return {"device": f"/dev/disk/by-id/nvme-{name}", "size": "512GB"} | settings


def single_disk(name, **settings):
    return disk(name, layout="single-ext4", volumes={"root": "rest"}) | settings


def mirror(name, **settings):
    return single_disk(name, layout="mirror", disks={"second": disk(f"{name}-second")}) | settings


class ServerCase(ProjectCase):
    maxDiff = None

    def setUp(self):
        self.path = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="servers-")))
        self.profiles = self.path / "profiles/site"
        self.flake = self.path / "out/site/flake"
        self.numbers = {}
        self.write_fleet()

    def write(self, name, content):
        file = self.profiles / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(content if isinstance(content, str) else yaml.safe_dump(json.loads(json.dumps(content)), sort_keys=False))

    def write_fleet(self, **settings):
        self.write("fleet.yaml", {
            "fleet": {"schema": 1, "name": "site", "imagegen": "0.6.0"},
            "release": {"version": "0.1.0", "sequence": 1, "epoch": "2026-01-01"},
            "networks": {"lan": {"cidr": "10.20.0.0/24", "gateway": "10.20.0.1", "dns": ["10.20.0.1"]}},
            "inputs": {"nixpkgs": {"url": "github:NixOS/nixpkgs/nixos-26.11"},
                       "disko": {"url": "github:nix-community/disko/latest", "follows": ["nixpkgs"]}},
            "defaults": {"target": {"nixos": "26.11"}, "access": {"authorized-keys": [KEY]}},
        } | settings)

    def card(self, name):
        """Returns a MAC address and an address that belong to this name."""
        number = self.numbers.setdefault(name, len(self.numbers) + 10)
        return {"mac": f"52:54:00:20:00:{number:02x}", "addresses": {"lan": f"10.20.0.{number}"}}

    def write_node(self, name, module=None, **settings):
        if module:
            self.write(f"{name}.nix", f"{{ config, lib, node, pkgs, ... }}: {{ {module} }}\n")
            settings["nix"] = f"{name}.nix"
        network = {} if "links" in settings else self.card(name)
        self.write(f"nodes/{name}.yaml", {"node": name, **network, "disk": single_disk(name)} | settings)

    def write_service(self, name, **settings):
        self.write(f"services/{name}.yaml", {"service": name} | settings)

    def write_tagged_node(self, name, **settings):
        card = self.card(name)
        links = {"port": {"mac": card["mac"]}, "office": {"vlan": 20, "on": "port", "addresses": card["addresses"]}}
        self.write_node(name, links=links, **settings)

    def build(self):
        return self.type("imagegen secrets site --quiet; imagegen build --all")

    def findings(self, command="check", status=0):
        """Returns the warnings and errors of a command, except that about the age of nixpkgs."""
        report = json.loads(self.type(f"imagegen {command} --format json 2>/dev/null", status))
        return [each for each in report["diagnostics"] if each["severity"] != "note" and each["code"] != "NX045"]


class BackupCase(ServerCase):
    def write_shop(self, services=(), module=""):
        """Writes the node `web` with an app, PostgreSQL and the service of `init --backup`. Returns what `init` says."""
        self.write_fleet(secrets={"backup-repository": {"kind": "given"}, "backup-password": {"kind": "password"}})
        self.write_service("postgresql", **{"existing-unit": "postgresql.service"})
        self.write_service("shop", state={"data": "1GiB"}, requires=["postgresql.ready"], **APP)
        self.write_node("web", services=["postgresql", "shop"])
        steps = self.type("imagegen init profiles/site --backup")
        self.write_node("web", services=["backup", "postgresql", "shop", *services], module=f"services.postgresql.enable = true; {module}")
        return steps

    def write_debian_node(self, *services):
        self.write_service("wiki", program={"server": {"path": "/usr/bin/wiki"}}, command=[{"program": "server"}], state={"data": "1GiB"})
        target = {"distribution": "debian", "version": "13", "nixos": None}
        self.write("nodes/old.yaml", {"node": "old", **self.card("old"), "target": target, "services": ["wiki", *services]})

    def write_starter(self):
        """Replaces the fleet with that of `init --nixos --backup`, and returns what `init` says."""
        steps = self.type("rm -r profiles/site; imagegen init profiles/site --nixos --backup")
        self.write("fleet.yaml", (self.profiles / "fleet.yaml").read_text().replace("<YOUR_SSH_PUBLIC_KEY>", KEY))
        return steps

    def build(self):
        if (self.profiles / "services/backup.yaml").exists():
            self.type("echo /srv/backups | imagegen secrets set site/backup-repository")
        return super().build()
