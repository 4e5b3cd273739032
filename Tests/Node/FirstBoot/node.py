"""A node's root with the plan and the facts of its first boot, and runs of the steps in it.

$IMAGEGEN_INSTALL is the program.
"""

import json
import os
import pathlib
import socket
import subprocess
import tempfile
import time
import unittest

from servers import Server, mint

PROGRAM = os.environ["IMAGEGEN_INSTALL"]
STATE = "var/lib/first-boot-automation"
TIME = r"[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}"


class NodeCase(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.minted = tempfile.TemporaryDirectory(prefix="first-boot-")
        cls.addClassCleanup(cls.minted.cleanup)
        for name in ("good", "other"):
            mint(cls.minted.name, name)

    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="first-boot-")
        self.addCleanup(folder.cleanup)
        self.root = pathlib.Path(folder.name)
        self.good, self.other = f"{self.minted.name}/good", f"{self.minted.name}/other"
        for path in ("etc/imagegen", "etc/ssl", "var/lib"):
            (self.root / path).mkdir(parents=True)
        for end, mode in (("-ca.crt", 0o644), (".crt", 0o644), (".key", 0o600)):
            (self.root / f"etc/ssl/node{end}").write_bytes(pathlib.Path(self.good + end).read_bytes())
            (self.root / f"etc/ssl/node{end}").chmod(mode)
        # What liveness asks: a port that takes connections.
        self.life = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(self.life.close)
        self.live = {"tcp": self.life.getsockname()[1]}

    def serve(self, *answers, certificate=None, port=0, clients=None):
        server = Server(certificate or self.good, answers or [(200, "{}")], port, clients)
        self.addCleanup(server.close)
        return server

    def closed_port(self):
        """A port that nobody gets while the test runs, and that takes no connection."""
        held = socket.socket()
        # A server of ours may take it over; the kernel gives it to nobody else.
        held.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        held.bind(("127.0.0.1", 0))
        self.addCleanup(held.close)
        return held.getsockname()[1]

    def configure(self, leader="https://127.0.0.1:1", *, attempts=3, ready=None, live=None, bootstrap=False, when="after-live",
                  patience=15000, setup=None, peers=("127.0.0.1:1",), more=None, longest=4, records=None, request=None):
        step = {"json": {"id": "node04"}, "ok": [200, 201], "health_timeout_ms": patience,
                "retry": {"attempts": attempts, "first_delay_ms": 1, "longest_delay_ms": longest}}
        join = dict(step, when=when, post="/admin/member/add", leader_url=leader, member=[409])
        join.update(request or {})
        if records:
            join["leader_srv"] = records
        steps = {"chainfire": {"join": join}}
        health = {"chainfire": {"live": live or self.live} | ({"ready": ready} if ready else {})}
        if setup:
            steps["iam"] = {"setup": dict(step, post="/admin/setup", port=setup, done=[409])}
            health["iam"] = {"ready": {"http": f"https://127.0.0.1:{setup}/health", "json": {"status": "healthy"}}}
        plan = {"version": 1, "node": "node04", "mode": "bootstrap" if bootstrap else "join",
                "cluster_config": "/etc/cluster-config.json", "state_directory": "/" + STATE,
                "cluster_health_timeout_ms": patience, "steps": steps, "health": health}
        facts = {"leader_url": leader, "raft_addr": "127.0.0.1:2380", "initial_peers": list(peers)}
        config = dict(facts, node_id="node04", node_role="control-plane", bootstrap=bootstrap, cluster_name="lab",
                      services={"chainfire": facts},
                      tls={"enabled": True, "ca_cert_path": "/etc/ssl/node-ca.crt", "node_cert_path": "/etc/ssl/node.crt",
                           "node_key_path": "/etc/ssl/node.key"})
        (self.root / "etc/imagegen/first-boot.json").write_text(json.dumps(plan))
        (self.root / "etc/cluster-config.json").write_text(json.dumps(config | (more or {})))

    def run_step(self, *words, environment=None):
        ran = subprocess.run([PROGRAM, *words, "--root", str(self.root), "--json"], capture_output=True, text=True,
                             timeout=120, env=dict(os.environ, **(environment or {})))
        lines = [json.loads(line) for line in ran.stderr.splitlines()]
        for line in lines:
            self.assertEqual(list(line)[:5], ["timestamp", "level", "service", "operation", "message"])
            self.assertRegex(line["timestamp"], rf"^{TIME}\+00:00$")
        return ran.returncode, [f"{line['level']} {line['message']}" for line in lines], ran.stdout, lines

    def marker(self, name):
        path = self.root / STATE / f".{name}"
        return path.read_text() if path.exists() else None

    def assert_marked(self, name):
        self.assertRegex(self.marker(name) or "", rf"^{TIME}\+00:00\n$")
        left = sorted(path.name for path in (self.root / STATE).iterdir())
        self.assertNotIn(f".{name}.new", left)

    def wait_until(self, holds):
        deadline = time.monotonic() + 60
        while not holds():
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.01)
