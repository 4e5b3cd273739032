"""The first boot of PlasmaCloud as it is built, against its stand-in daemons, with programs where NixOS has them."""

import json
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

from isolation import isolated, replace, run
from node import PROGRAM, STATE

PROFILES = pathlib.Path(__file__).resolve().parents[3] / "profiles"
TOOL = pathlib.Path(PROGRAM).with_name("imagegen")
NODES = {"node01": "plasmacloud", "node02": "plasmacloud", "node04": "examples/plasmacloud-growth"}


class PlasmaCloud(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="plasmacloud-")
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)

    def build(self, node):
        """Puts the files and secrets of a node into a root."""
        common = ["--quiet", "--profiles", PROFILES / NODES[node], "--secrets", self.folder / "secrets"]
        out = self.folder / f"out-{node}"
        for words in (["secrets", pathlib.Path(NODES[node]).name], ["build", node, "--out", out]):
            ran = subprocess.run([TOOL, *words, *common], capture_output=True, text=True, check=False)
            self.assertEqual(ran.returncode, 0, ran.stderr)
        for part in ("files", "extra-files"):
            shutil.copytree(out / "plasmacloud" / node / part, self.folder / node, dirs_exist_ok=True)
        (self.folder / node / "var/lib").mkdir(parents=True, exist_ok=True)

    def connect(self):
        """Gives each node a network interface with its address, and all of them their names."""
        run("ip", "link", "add", "lan", "up", "type", "bridge")
        hosts = "127.0.0.1 localhost\n"
        for node in NODES:
            address = f"192.168.100.1{node[-1]}"
            hosts += f"{address} {node}.plasma.local {node}\n"
            run("ip", "netns", "add", node)
            run("ip", "link", "add", node, "up", "master", "lan", "type", "veth", "peer", "name", "wire", "netns", node)
            for words in (f"address add {address}/24 dev wire", "link set wire up", "link set lo up"):
                run(*self.on(node), "ip", *words.split())
        replace("/etc/hosts", hosts, self.folder)

    def on(self, node):
        return ["nsenter", f"--net=/run/netns/{node}"]

    def start(self, node, service):
        config = self.folder / node / f"etc/{service}/config.toml"
        secrets, credential = self.folder / node / "etc/nixos/secrets", f"/run/credentials/{service}.service/tls"
        config.write_text(
            config.read_text().replace(f"{credential}.ca", f"{secrets}/ca.crt").replace(credential, f"{secrets}/{node}"))
        daemon = subprocess.Popen([*self.on(node), PROFILES / "plasmacloud/payloads/standin", "--config", config])
        self.addCleanup(daemon.wait)
        self.addCleanup(daemon.kill)

    def step(self, node, *words):
        """The exit status and the last message of a step whose PATH has no program."""
        ran = subprocess.run(
            [*self.on(node), "env", "-i", f"PATH={self.folder}/empty", PROGRAM, *words, "--root", self.folder / node, "--json"],
            capture_output=True, text=True, timeout=300, check=False)
        print(ran.stderr, end="", file=sys.stderr)
        return ran.returncode, json.loads(ran.stderr.splitlines()[-1])["message"]

    @isolated
    def test_health_join_and_setup_end_without_curl_in_path(self):
        for node in NODES:
            self.build(node)
        self.connect()
        system = pathlib.Path("/run/current-system/sw/bin")
        system.mkdir(parents=True)
        curl = shutil.which("curl")
        shutil.copy(curl, system)
        run("mount", "--bind", "/dev/null", curl)
        plan = json.loads((self.folder / "node04/etc/imagegen/first-boot.json").read_text())
        urls = [plan["steps"]["chainfire"]["join"]["leader_url"], plan["steps"]["iam"]["setup"]["server"],
                plan["health"]["chainfire"]["ready"]["http"]]
        self.assertEqual({url.split(":")[0] for url in urls}, {"https"})

        for node in NODES:
            for service in ("chainfire", "flaredb"):
                self.start(node, service)
        self.start("node01", "iam")
        for service in ("chainfire", "flaredb"):
            self.assertEqual(self.step("node01", "health", service), (0, "Service healthy"))
            self.assertEqual(self.step("node01", "bootstrap", service), (0, "Cluster initialized"))
            self.assertEqual(self.step("node04", "health", service, "--timeout", "0"), (1, "Health check timeout"))
            self.assertEqual(self.step("node04", "join", service), (0, "Successfully joined cluster"))
            self.assertEqual(self.step("node04", "health", service), (0, "Service healthy"))
        self.assertEqual(self.step("node01", "setup", "iam"), (0, "Initial setup complete"))
        for marker in ("node01/{}/.iam-initialized", "node04/{}/.chainfire-joined", "node04/{}/.flaredb-joined"):
            self.assertTrue((self.folder / marker.format(STATE)).exists(), marker)
