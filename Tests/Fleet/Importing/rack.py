"""A project with a fleet that has no nodes yet. $IMAGEGEN is the program."""

import json
import os
import pathlib
import subprocess
import tempfile
import unittest

REPOSITORY = pathlib.Path(__file__).resolve().parents[3]
PROGRAM = pathlib.Path(os.environ.get("IMAGEGEN", REPOSITORY / ".build/release/imagegen")).resolve()
PASSWORD = "planted7word"
FLEET = """fleet: {schema: 1, name: rack, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks:
  lan: {cidr: 10.1.0.0/24, gateway: 10.1.0.1, dns: [10.1.0.2]}
  storage: {cidr: 10.2.0.0/24}
secrets: {bmc: {kind: given, per: node}}
defaults:
  target: {distribution: debian, version: "13"}
  outputs+: [netboot]
  power: {protocol: redfish, user: admin, secret: bmc}
  access:
    authorized-keys:
      - ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example
"""


class RackCase(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.path = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.write("fleet.yaml", FLEET)

    def write(self, name, text):
        path = self.path / "profiles/rack" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(text.encode())

    def node(self, name):
        return (self.path / f"profiles/rack/nodes/{name}.yaml").read_bytes().decode()

    def files(self):
        """With their inodes, so that writing the same bytes again shows too."""
        return {path: (path.read_bytes(), path.stat().st_ino) for top in ["profiles", "secrets"]
                for path in (self.path / top).rglob("*") if path.is_file()}

    def shell(self, line, status=0, text=""):
        """All that it said, which never has the password."""
        result = subprocess.run(
            ["bash", "-ec", line], cwd=self.path, input=text if isinstance(text, bytes) else text.encode(),
            env={"HOME": str(self.path), "PATH": f"{self.path}/bin:{PROGRAM.parent}:{os.environ['PATH']}"},
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        said = result.stdout.decode()
        if os.environ.get("VERBOSE"):
            print(f"\n$ {line}\n{said}")
        self.assertEqual(result.returncode, status, f"{line}\n{said}")
        self.assertNotIn(PASSWORD, said)
        return said

    def changes_nothing(self, line, *words, status=1, text=""):
        before = self.files()
        said = self.shell(line, status, text)
        for word in words:
            self.assertIn(word, said)
        self.assertEqual(self.files(), before)
        return said

    def document(self, line, status=0, text=""):
        return json.loads(self.shell(line + " --format json --quiet", status, text))
