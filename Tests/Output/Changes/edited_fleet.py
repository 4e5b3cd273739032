"""A NixOS fleet in git, to build, edit and compare. $IMAGEGEN is the program."""

import json
import os
import pathlib
import shutil
import subprocess

from module_edits import KEY

IMAGEGEN = pathlib.Path(os.environ.get("IMAGEGEN", pathlib.Path(__file__).resolve().parents[3] / ".build/release/imagegen")).resolve()
CLASSES = ["content", "reload", "restart", "port", "reboot", "wipe"]
HARMLESS = ["only comments or layout differ", "only the flake's tests read it"]
FLEET = f"""fleet: {{schema: 1, name: f, imagegen: 0.6.0}}
release: {{version: 0.1.0, sequence: 1, epoch: 2026-01-01}}
networks: {{lan: {{cidr: 10.9.0.0/24, gateway: 10.9.0.1}}}}
inputs: {{nixpkgs: {{url: "github:NixOS/nixpkgs/nixos-26.11"}}}}
defaults:
  target: {{nixos: "26.11"}}
  access: {{authorized-keys: [{KEY} operator@example]}}
"""


def node_profile(name, number, disk=None, rest=""):
    disk = disk or f"{{layout: lvm, device: /dev/disk/by-id/virtio-d{number}, size: 40GiB, volumes: {{root: rest}}}}"
    return f'node: {name}\nmac: "52:54:00:09:00:{number:02x}"\naddresses: {{lan: 10.9.0.{number}}}\ndisk: {disk}\n{rest}'


class Fleet:
    def __init__(self, directory):
        self.directory = pathlib.Path(directory)
        self.profiles = self.directory / "profiles/f"
        self.write({"fleet.yaml": FLEET})
        (self.directory / ".gitignore").write_text("/out\n/secrets\n")
        self.git("init", "-q")

    def git(self, *arguments):
        subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "core.autocrlf=false", *arguments],
                       cwd=self.directory, check=True)

    def write(self, files):
        for name, text in files.items():
            path = self.profiles / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(text.encode())

    def replace(self, name, old, new):
        text = (self.profiles / name).read_text()
        assert old in text
        self.write({name: text.replace(old, new)})

    def run(self, *arguments, status=0):
        result = subprocess.run([IMAGEGEN, *arguments], cwd=self.directory, capture_output=True, text=True, check=False)
        assert result.returncode == status, f"{arguments}: status {result.returncode}\n{result.stdout}{result.stderr}"
        return result.stdout

    def run_script(self, script):
        environment = os.environ | {"PATH": f"{IMAGEGEN.parent}:{os.environ['PATH']}"}
        subprocess.run(["bash", "-ec", script], cwd=self.directory, env=environment, check=True)

    def build_and_commit(self):
        self.run("build", "--all")
        self.git("add", "-A")
        self.git("commit", "-qm", "change")

    def diff(self):
        """Returns the JSON of `diff` by node."""
        return {node["node"].removeprefix("f/"): node for node in json.loads(self.run("diff", "--format", "json"))["nodes"]}

    def assert_gates(self, kind):
        """Checks that both commands fail the gate of a class, and pass the next one."""
        for command in (["diff"], ["review", "HEAD"]):
            self.run(*command, "--fail-on", kind, status=1)
            for heavier in CLASSES[CLASSES.index(kind) + 1:][:1]:
                self.run(*command, "--fail-on", heavier)


def heaviest(classes):
    return max((kind for kind in classes if kind in CLASSES), key=CLASSES.index, default=None)


class EditedFleet(Fleet):
    """Has a node for each edit, so that one run of a command judges them all. out/ is from before the edits."""

    def __init__(self, directory, edits):
        super().__init__(directory)
        for number, edit in enumerate(edits, start=10):
            disk = f"nix/{edit.name}/disks.nix" if "disks.nix" in edit.before else None
            self.write({f"nodes/{edit.name}.yaml": node_profile(edit.name, number, disk, f"nix: nix/{edit.name}/m.nix\n")})
            self.write({f"nix/{edit.name}/{path}": text for path, text in edit.before.items()})
        self.build_and_commit()
        shutil.rmtree(self.profiles / "nix")
        for edit in edits:
            self.write({f"nix/{edit.name}/{path}": text for path, text in edit.after.items()})
        self.nodes = self.diff()
        self.review = json.loads(self.run("review", "HEAD", "--format", "json"))

    def meanings(self, edit):
        return "; ".join(change["meaning"] for change in self.nodes[edit.name]["changes"])

    def class_in_diff(self, edit):
        """Returns None if `diff` calls every change of the node harmless."""
        changes = self.nodes[edit.name]["changes"]
        assert changes, f"diff has missed {edit.name}"
        return heaviest(change["class"] for change in changes if change["meaning"] not in HARMLESS)

    def class_in_review(self, edit):
        return heaviest(change["kind"] for change in self.review["changes"] if f"f/{edit.name}" in change.get("nodes", []))
