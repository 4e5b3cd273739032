"""A fleet with one node and one service, which tests write as a person would type them. $IMAGEGEN is the program."""

import json
import os
import pathlib
import re
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
PROGRAM = pathlib.Path(os.environ["IMAGEGEN"]).resolve()
WITHOUT_NETWORK = ROOT / "Tests/Support/without-network"
FLEET = """fleet: {schema: 1, name: shop, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks: {lan: {cidr: 10.83.0.0/24}}
secrets: {token: {kind: password, per: fleet}}
defaults: {target: {distribution: debian, version: "13"}, firewall: false}
"""
NODE = "node: n1\naddresses: {lan: 10.83.0.11}\nservices: [web]\n"
COMMAND = "command: [{program: p}]\n"


class TypedFleetCase(unittest.TestCase):
    maxDiff = None

    def setUp(self) -> None:
        self.path = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="typed-")))
        self.profiles = self.path / "profiles/shop"
        self.program = "/usr/bin/web"
        self.write("fleet.yaml", FLEET)
        self.write_node("")
        self.write_service(COMMAND)

    def write(self, name: str, text: str) -> None:
        path = self.profiles / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)

    def write_node(self, settings: str) -> None:
        self.write("nodes/n1.yaml", f"{NODE}{settings}\n")

    def write_service(self, settings: str) -> None:
        program = "" if "container:" in settings or "program:\n" in settings else f"program: {{p: {{path: {self.program}}}}}\n"
        self.write("services/web.yaml", f"service: web\n{program}{settings}\n")

    def imagegen(self, *arguments: str, status: int | None = 0) -> subprocess.CompletedProcess[str]:
        result = subprocess.run([WITHOUT_NETWORK, PROGRAM, *arguments], cwd=self.path, capture_output=True, text=True, check=False)
        if status is not None:
            self.assertEqual(result.returncode, status, result.stdout + result.stderr)
        return result

    def findings(self) -> list[dict]:
        """Returns the errors and warnings of `check`."""
        report = json.loads(self.imagegen("check", "--format", "json", status=None).stdout)
        return [finding for finding in report["diagnostics"] if finding["severity"] != "note"]

    def only_finding(self, code: str) -> dict:
        findings = self.findings()
        self.assertEqual([finding["code"] for finding in findings], [code], findings)
        return findings[0]

    @staticmethod
    def advised(finding: dict) -> list[str]:
        """Returns the texts that a finding's help has in backticks."""
        return re.findall(r"`([^`]*)`", finding["help"])

    def build(self) -> None:
        self.imagegen("secrets", "shop")
        self.imagegen("build", "shop")

    def built(self, name: str) -> pathlib.Path:
        """Builds the fleet, and returns the file with this name."""
        self.build()
        return next((self.path / "out/shop").rglob(name))

    def commit(self) -> None:
        script = "git init -q; git add profiles; git -c user.name=a -c user.email=a@my.example commit -qm test"
        subprocess.run(["sh", "-ec", script], cwd=self.path, check=True)
