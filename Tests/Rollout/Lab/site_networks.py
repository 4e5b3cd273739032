"""Unmanaged networks and ranges of ports on running hosts."""

import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

import firewall
from firewall import is_open
from hosts import DEBIAN
from lab import eventually

MESH = "mesh: {cidr: 10.21.0.0/24, managed: false}"
# It binds its arguments once, and ends if it cannot.
LISTENER = "import socket, sys, time; held = [socket.create_server((w.split(':')[0], int(w.split(':')[1]))) for w in sys.argv[1:]]; time.sleep(9999)"


def service(name, arguments, ports, more=""):
    command = json.dumps([{"program": "python"}, "-c", LISTENER, *arguments])
    return f"""service: {name}
program: {{python: {{path: /usr/bin/python3}}}}
sandbox: {{preset: application}}
command: {command}
ports: {{{ports}}}
{more}
"""


def connect(address, port):
    return f"timeout 2 bash -c ': </dev/tcp/{address}/{port}' && echo open || echo closed"


class Releases(firewall.HostCase):
    def deploy(self, arguments, ports, status=0, steady=2):
        self.lab.edit("fleet.yaml", r"services: .*", "services: [web, extra]")
        more = f"start: {{restart: no}}\nhealth: {{steady: {steady}s}}"
        (self.lab.profiles / "services/extra.yaml").write_text(service("extra", arguments, ports, more))
        self.lab.next_version()
        return self.lab.deploy(status=status)

    def test_a_range_that_shrinks_is_watched_like_a_dropped_port(self):
        self.deploy(["0.0.0.0:7005"], "data: {tcp: 7000-7010, from: [peers]}")
        self.assertFalse(is_open(7005))
        said = self.deploy(["0.0.0.0:7005"], "below: {tcp: 7000-7004}, above: {tcp: 7006-7010}", status=1, steady=30)
        self.assertIn("still listens on tcp port 7005", said)
        self.assertFalse(is_open(7005))
        # The test connects from the address of the lab's router.
        self.deploy(["0.0.0.0:7005"], "data: {tcp: 7004-7006, from: [169.254.0.1]}")
        self.assertTrue(is_open(7005, 30))

    def test_a_range_with_another_programs_port_is_refused(self):
        self.on(f'systemd-run --unit other python3 -c "{LISTENER}" 0.0.0.0:7105')
        self.addCleanup(self.on, "systemctl stop other")
        eventually(lambda: is_open(7105))
        self.assertIn("tcp port 7105 is in use by other.service", self.deploy([], "data: {tcp: 7100-7110}", status=1))

    def test_a_service_starts_before_its_tunnel_and_listens_only_there(self):
        self.lab.edit("fleet.yaml", "public: {cidr", MESH + ", public: {cidr")
        self.lab.edit("nodes/web1.yaml", r"public: [\d.]+", f"public: {self.nodes['web1']}, mesh: 10.21.0.1")
        self.deploy([{"listen": "sql"}], "sql: {tcp: 7200, network: mesh, from: [peers]}")
        self.lab.power_cycle("web1")
        eventually(lambda: self.on("ss -Hltn sport = 7200"))
        self.assertEqual(self.on("ss -Hltn sport = 7200").split()[3::5], ["10.21.0.1:7200"])
        self.on("ip link add late0 up type bridge; ip address add 10.21.0.1/24 dev late0")
        self.assertEqual(self.on(connect("10.21.0.1", 7200)), "open")


class StandIn(unittest.TestCase):
    """`imagegen lab` for a fleet with an unmanaged network."""

    def lab(self, *words):
        process = subprocess.run([os.environ["IMAGEGEN"], "lab", *words], cwd=self.project, capture_output=True, text=True, check=False)
        self.assertEqual(process.returncode, 0, process.stdout + process.stderr)
        return process.stdout.strip()

    def on(self, node, script):
        return self.lab("exec", "--on", node, "--", "bash", "-ec", script)

    def test_hosts_reach_each_other_there_and_not_through_their_cards(self):
        self.project = pathlib.Path(tempfile.mkdtemp(prefix="site-networks.", dir="/tmp"))
        self.addCleanup(shutil.rmtree, self.project)
        files = {f"nodes/n{n}.yaml": f"node: n{n}\naddresses: {{mesh: 10.21.0.{n}, lan: 10.9.0.1{n}}}\n" for n in (1, 2)}
        files["services/app.yaml"] = service("app", [{"listen": "sql"}], "sql: {tcp: 7200, network: mesh, from: [peers]}",
                                             "health: {ready: {tcp: sql}, steady: 0s}")
        files["fleet.yaml"] = f"""fleet: {{schema: 1, name: site, imagegen: 0.6.0}}
release: {{version: 0.1.0, sequence: 1, epoch: 2026-01-01}}
networks: {{lan: {{cidr: 10.9.0.0/24}}, {MESH}}}
defaults: {{target: {{distribution: debian, version: "{DEBIAN}"}}, firewall: true, services: [app]}}
"""
        for name, text in files.items():
            path = self.project / "profiles/site" / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
        self.addCleanup(self.lab, "down")
        self.lab("up")
        self.lab("deploy", "site", "--yes")
        self.assertNotIn("10.21.", self.on("n1", "ip address show eth0"))
        self.assertEqual(self.on("n2", connect("10.21.0.1", 7200)), "open")
        self.lab("cut", "n1")
        self.assertEqual(self.on("n2", connect("10.21.0.1", 7200)), "closed")
        self.lab("mend", "n1")
        eventually(lambda: self.on("n2", connect("10.21.0.1", 7200)) == "open")
        self.on("n2", "ip route add 10.21.0.1 via 10.9.0.11 src 10.21.0.2")
        self.on("n1", "sysctl -qw net.ipv4.conf.{all,eth0}.rp_filter=0")
        self.assertEqual(self.on("n2", connect("10.21.0.1", 7200)), "closed")
        self.on("n2", "sysctl -qw net.ipv4.conf.{all,unmanaged0}.rp_filter=0")
        self.on("n1", "systemctl stop imagegen-firewall")
        self.assertEqual(self.on("n2", connect("10.21.0.1", 7200)), "open")
