"""A project of one node in `imagegen lab`, whose operator pastes the YAML that imagegen prints."""

import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import tempfile
import unittest

import yaml
from hosts import DEBIAN

ZOOKEEPER = """
packages: [zookeeper, default-jre-headless]
program: {java: {path: /usr/bin/java}}
command: [{program: java}, -cp, /usr/share/java/zookeeper.jar, -Dzookeeper.admin.enableServer=false,
          org.apache.zookeeper.server.ZooKeeperServerMain, {port: client}, {state: data}]
ports: {client: {tcp: 2181, from: [clients]}}
state: {data: 1GiB}
health: {ready: {tcp: client}}
"""


def shell_service(script: str, **keys: object) -> dict:
    """Returns a service that runs a script, and stays up if that succeeds."""
    return {"program": {"sh": {"path": "/bin/sh"}}, "command": [{"program": "sh"}, "-e", {"file": "script"}],
            "files": {"script": {"text": f"{script}\nexec sleep infinity\n"}}, "start": {"restart-delay": "1s"}, "health": {"steady": "1s"}} | keys


def python_service(code: str, **keys: object) -> dict:
    """Returns a service that runs Python code, and stays up if that succeeds."""
    files = {"script": {"text": f"import os, signal, socket\n{code}\nsignal.pause()\n"}}
    return shell_service("", files=files, program={"python": {"path": "/usr/bin/python3"}},
                         command=[{"program": "python"}, {"file": "script"}]) | keys


def advised_keys(output: str) -> str:
    """Returns the YAML that a help line says to set."""
    advice = re.search(r"help: .*?\bset ((?:`[^`]+`(?: and )?)+)", output)
    assert advice, f"no YAML in\n{output}"
    return "\n".join(re.findall(r"`([^`]+)`", advice[1]))


class SandboxCase(unittest.TestCase):
    """The tests of a class share their hosts."""

    nodes = ("n1",)

    @classmethod
    def setUpClass(cls) -> None:
        cls.project = pathlib.Path(tempfile.mkdtemp(prefix="sandbox.", dir="/tmp"))
        cls.addClassCleanup(shutil.rmtree, cls.project)
        cls.profiles = cls.project / "profiles/f"
        cls.sequence = 0
        cls.describe({})
        cls.addClassCleanup(cls.imagegen, "lab down")
        cls.imagegen("lab up")

    @classmethod
    def imagegen(cls, line: str, status: int = 0) -> str:
        """Runs a command, and returns both of its streams."""
        result = subprocess.run([os.environ["IMAGEGEN"], *shlex.split(line)], cwd=cls.project, stdin=subprocess.DEVNULL,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        if os.environ.get("VERBOSE"):
            print(f"\n$ imagegen {line}\n{result.stdout}", flush=True)
        assert result.returncode == status, f"{line}: status {result.returncode}\n{result.stdout}"
        return result.stdout

    @classmethod
    def describe(cls, services: dict[str, dict]) -> None:
        """Writes the profiles of the next release, in which every node runs these services."""
        cls.services = services
        cls.sequence += 1
        documents = {"fleet.yaml": {
            "fleet": {"schema": 1, "name": "f", "imagegen": "0.6.0"},
            "release": {"version": f"0.{cls.sequence}.0", "sequence": cls.sequence, "epoch": "2026-01-01"},
            "networks": {"lan": {"cidr": "10.83.0.0/24"}},
            "defaults": {"target": {"distribution": "debian", "version": DEBIAN}, "firewall": False, "services": list(services)}}}
        for number, node in enumerate(cls.nodes, 11):
            documents[f"nodes/{node}.yaml"] = {"node": node, "addresses": {"lan": f"10.83.0.{number}"}}
        documents |= {f"services/{name}.yaml": {"service": name} | keys for name, keys in services.items()}
        shutil.rmtree(cls.profiles, ignore_errors=True)
        for name, document in documents.items():
            (cls.profiles / name).parent.mkdir(parents=True, exist_ok=True)
            (cls.profiles / name).write_text(yaml.safe_dump(document, sort_keys=False))

    def paste(self, pastes: dict[str, str]) -> None:
        """Adds YAML to the profiles of services, letter for letter, in place of the keys that it has."""
        services = self.services
        self.describe({name: {key: value for key, value in keys.items() if key not in yaml.safe_load(pastes.get(name, "{}"))}
                       for name, keys in services.items()})
        for name, text in pastes.items():
            with (self.profiles / f"services/{name}.yaml").open("a") as profile:
                profile.write(text + "\n")
            self.services[name] |= yaml.safe_load(text)

    def deploy(self, status: int = 0) -> str:
        # The services of earlier tests have left their data behind.
        return self.imagegen("lab deploy f --yes --start-empty", status)

    def on_host(self, script: str, node: str = "n1") -> str:
        return self.imagegen(f"lab exec --on {node} -- sh -c {shlex.quote(script)}")

    def drill(self, status: int = 1) -> dict[str, dict]:
        """Runs the sandbox drill, and returns its results by service."""
        output = self.imagegen("lab drill sandbox --format json --quiet", status)
        return {result["service"]: result for result in json.loads(output[output.index("{"):])["drills"][0]["services"]}
