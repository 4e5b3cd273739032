"""The example fleet unibus on a real NATS cluster: from a single node to three replicas, through faults, and back."""

import hashlib
import re
import shutil
import subprocess

from hosts import EQUIPPED
from lab import ROOT, LabCase, eventually, figure
from leaks import LeakWatch
from witness import JetStream, Witness, works

NODES = {"magnus": "10.77.0.11", "homer": "10.77.0.12", "datardos": "10.77.0.13"}
MAGNUS, HOMER, DATARDOS = NODES.values()
STREAMS = [f"KV_UNIBUS_{name}" for name in ("users", "rooms", "members", "room_keys", "rooms_by_member", "nonces")]
STREAMS.append("OBJ_UNIBUS_blobs")
NATS = ROOT / ".build/rollout-nats"
SERVICE = "services/membershipd.yaml"
USER = f"--sign-pub {'ab' * 32} --handle"
SQLITE = "setpriv --reuid unibus /opt/unibus/membershipd user {} --db /opt/unibus/local_files/unibus.db"


class Story(LabCase):
    example, nodes, packages = "profiles/unibus", NODES, EQUIPPED

    @classmethod
    def setUpClass(cls):
        # Before the lab, whose network has no way out.
        subprocess.run([ROOT / "scripts/lib/unpack", NATS, "nats-server"], check=True)
        super().setUpClass()

    def test_story(self):
        leaks = LeakWatch(self.lab)
        for chapter in (self.prepare, self.alone, self.form, self.add_users, self.replicate, self.lose_nodes,
                        self.partition, self.check_posture, self.lab.play_runbook, self.back_to_one):
            print(chapter.__name__, end=" ", flush=True)
            chapter()
        self.assertEqual(leaks.places(), [])

    def prepare(self):
        lab = self.lab
        self.assertIn("RO012", lab.run("imagegen deploy unibus --offline", 1))
        for node, address in NODES.items():
            lab.edit(f"nodes/{node}.yaml", r"(?s)addresses:.*", f"addresses: {{public: {address}}}\naccess: {{ssh: {address}}}\n")
        server = lab.profiles / "payloads/nats-server"
        shutil.copy(NATS / "usr/sbin/nats-server", server)
        digest = hashlib.sha256(server.read_bytes()).hexdigest()
        lab.edit(SERVICE, "\nprogram:", f"\nprogram:\n  nats: {{payload: payloads/nats-server, sha256: {digest}, path: /opt/unibus/nats-server}}")
        lab.pin()
        # The first plan was to start magnus alone and wait for its health.
        self.assertIn("needs 2 of 3 voters to start", lab.run("imagegen deploy magnus --yes", 1))
        self.assertIn("homer", lab.run("imagegen bringup unibus --only magnus", 1))

    def deploy_alone(self):
        """magnus with SQLite, without the flags and the group of a cluster."""
        lab = self.lab
        lab.release("membershipd")
        saved = {path: path.read_text() for path in (lab.profiles / SERVICE, lab.profiles / "fleet.yaml")}
        lab.edit(SERVICE, r"(?s)  - --cluster-name.*?\n\n", "  - --db\n  - local_files/unibus.db\n")
        lab.edit(SERVICE, r"(?s)    json: .*", "    json: {store: sqlite}\nposture: {auth: enforce}\n")
        lab.edit("fleet.yaml", r"groups:\n.*", "")
        lab.run("imagegen deploy magnus --yes")
        for path, text in saved.items():
            path.write_text(text)

    def alone(self):
        self.deploy_alone()
        self.lab.on("magnus", SQLITE.format(f"add {USER} early"))

    def form(self):
        """With one replica, as the first deployment had it."""
        self.lab.edit(SERVICE, "KV_REPLICAS: .*", "KV_REPLICAS: 1")
        self.lab.release("membershipd")
        self.assertIn("3 routed servers, meta leader", self.lab.deploy())
        logins = {address: {"user": "internal", "pass": self.lab.on(node, "cat /opt/unibus/local_files/internal.id")}
                  for node, address in NODES.items()}
        self.client = JetStream(self.lab, 4250, "KV_UNIBUS_rooms", "$KV.UNIBUS_rooms", logins)
        self.assertFalse(works(JetStream(self.lab, 4250, "", "$KV.UNIBUS_rooms").put, HOMER, 1), "a stranger is refused")

    def users(self, node):
        return re.findall(r"(\w+) \w{64} (\w+)", self.lab.run(f"imagegen run {node} users"))

    def add_users(self):
        self.assertEqual(self.users("homer"), [])
        self.assertIn("added", self.lab.run(f"imagegen run homer add-user -- {USER} root --role admin"))
        self.assertIn("exists", self.lab.run(f"imagegen run magnus add-user -- {USER} root --role member"))
        self.lab.run("imagegen run magnus promote")
        self.assertEqual(self.users("datardos"), [("early", "member"), ("root", "admin")])

    def copies(self):
        groups = [self.client.ask(HOMER, f"$JS.API.STREAM.INFO.{stream}", {})["cluster"] for stream in STREAMS]
        return [1 + len(group.get("replicas", [])) for group in groups]

    def replicate(self):
        self.assertEqual(self.copies(), [1] * 7)
        self.lab.edit(SERVICE, "KV_REPLICAS: 1", "KV_REPLICAS: {parameter: replicas}")
        self.lab.release("membershipd")
        self.assertIn("then: task membershipd.replicate", self.lab.deploy())
        self.assertEqual(self.copies(), [3] * 7)
        self.assertEqual(self.users("magnus"), [("early", "member"), ("root", "admin")])

    def lose_nodes(self):
        witness = Witness(self.client, NODES.values(), 4250)
        eventually(lambda: len(witness.written) > 10)
        self.lab.hosts("off", "magnus")
        count = len(witness.written)
        eventually(lambda: len(witness.written) > count + 10)
        witness.stop()
        figure("unibus-failover-ms", round(witness.longest_pause * 1000))
        eventually(lambda: works(witness.lost, DATARDOS))
        self.assertEqual(witness.lost(DATARDOS), set())
        self.lab.hosts("off", "datardos")
        self.assertFalse(works(self.client.put, HOMER, 2, 10), "without a majority, a write is refused")
        self.lab.hosts("on", "magnus", "datardos")
        self.lab.wait_until_well()
        self.assertEqual(witness.lost(MAGNUS), set())

    def partition(self):
        """Clients still reach datardos; its peers do not."""
        self.lab.on("datardos", f"ip route add blackhole {MAGNUS}; ip route add blackhole {HOMER}")
        self.assertFalse(works(self.client.put, DATARDOS, 3, 10), "the minority refuses a write")
        eventually(lambda: works(self.client.put, HOMER, 4))
        self.lab.on("datardos", f"ip route delete {MAGNUS}; ip route delete {HOMER}")
        self.lab.wait_until_well()
        self.assertIn(4, self.client.numbers(DATARDOS))

    def check_posture(self):
        self.lab.on("homer", "curl -fsS https://127.0.0.1:8470/healthz --cacert /opt/unibus/tls/ca.crt")
        alone = ("/opt/unibus/membershipd --bind 0.0.0.0 --bus-auth enforce --http-port 8470 --nats-port 4250"
                 " --tls-cert tls/server.crt --tls-key tls/server.key --db local_files/other.db")
        drop_in = "/run/systemd/system/membershipd-cluster.service.d"
        restart = "systemctl daemon-reload; systemctl restart membershipd-cluster"
        self.lab.on("homer", f"mkdir {drop_in}; cat >{drop_in}/a.conf; {restart}", text=f"[Service]\nExecStart=\nExecStart={alone}\n")
        eventually(lambda: "cluster is false, not true" in self.lab.run("imagegen status unibus", 1))
        self.lab.on("homer", f"rm -r {drop_in}; {restart}")
        self.lab.wait_until_well()
        self.lab.release("membershipd")

    def back_to_one(self):
        self.deploy_alone()
        self.assertIn("early", self.lab.on("magnus", SQLITE.format("list")))
        self.lab.on("magnus", "test -d /opt/unibus/local_files/jetstream/UNIBUS/streams/KV_UNIBUS_users")
