"""A project with one Debian node, and the programs that read its images."""

import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

PROGRAMS = pathlib.Path(os.environ["IMAGEGEN"]).resolve().parent
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl operator"
PLAIN = "layout: single-ext4, volumes: {root: rest}"
# Release, system, packages and kernel are those of Tests/VM/disk-image, so that both need one root file system.
FLEET = """fleet: {schema: 1, name: shop, domain: example.internal, formed: false, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks:
  lan: {cidr: 192.168.100.0/24, gateway: 192.168.100.1, dns: [192.168.100.1], names: hosts-file}
secrets:
  disk: {kind: password, per: node}
inputs: {nixpkgs: {github: NixOS/nixpkgs, ref: nixos-25.05}}
"""
NODE = {
    "node": "web1",
    "target": '{distribution: debian, version: "13"}',
    "mac": '"52:54:00:00:01:01"',
    "addresses": "{lan: 192.168.100.11}",
    "access": f'{{ssh: 192.168.100.11, user: root, authorized-keys: ["{KEY}"]}}',
    "packages": "[python3]",
}


def tool(*words, **options) -> str:
    environment = os.environ | {"PATH": os.environ["PATH"] + ":/usr/sbin:/sbin", "TZ": "UTC", "LC_ALL": "C"}
    done = subprocess.run([str(word) for word in words], env=environment, capture_output=True, text=True, check=False, **options)
    assert done.returncode == 0, f"{words}: {done.stdout}{done.stderr}"
    return done.stdout


class Project:
    def __init__(self, add_cleanup) -> None:
        self.path = pathlib.Path(tempfile.mkdtemp(prefix="images.")).resolve()
        add_cleanup(shutil.rmtree, self.path)
        (self.path / "profiles/shop/nodes").mkdir(parents=True)
        (self.path / "profiles/shop/fleet.yaml").write_text(FLEET)
        (self.path / "tmp").mkdir()
        self.environment = os.environ | {"TMPDIR": str(self.path / "tmp")}
        self.node()

    def node(self, disk: str | None = PLAIN, **keys: str | None) -> None:
        layout = disk and f"{{device: /dev/disk/by-id/virtio-disk1, serial: disk1, size: 8GiB, {disk}}}"
        lines = [f"{key}: {value}\n" for key, value in (NODE | {"disk": layout} | keys).items() if value]
        (self.path / "profiles/shop/nodes/web1.yaml").write_text("".join(lines))

    def start(self, *words, before=(), program=PROGRAMS / "imagegen", **options) -> subprocess.Popen:
        options = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True} | options
        return subprocess.Popen([*before, program, *words], cwd=self.path, env=self.environment, **options)

    def run(self, *words, status: int = 0, **options) -> tuple[str, str]:
        process = self.start(*words, **options)
        output, errors = process.communicate()
        assert process.returncode == status, f"{words} exited with {process.returncode}: {output}{errors}"
        return output, errors

    def json(self, *words, status: int = 0) -> dict:
        return json.loads(self.run(*words, "--format", "json", status=status)[0])


class ProjectCase(unittest.TestCase):
    def setUp(self) -> None:
        self.project = Project(self.addCleanup)
        self.path = self.project.path
