"""The manual's cluster that is formed by a command, with MongoDB from conda-forge. This needs micromamba."""

import pathlib
import subprocess
import sys
import tempfile

from lab import NODES, ROOT, LabCase
from projects import COMMIT

sys.path.append(str(ROOT / "Tests/Manual"))

import pages

FLEET = "profiles/registry"
CONNECT = f"import pymongo; orders = pymongo.MongoClient({list(NODES.values())}, replicaSet='kv', w=3).shop.orders"


class MongoDB(LabCase):
    """The tests follow each other."""

    offered = ("python3-pymongo",)

    @classmethod
    def setUpClass(cls):
        directory = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="mongodb.")))
        # As for a reader, the page's service with MongoDB replaces its earlier one with etcd.
        for block in pages.read("docs/operating/clusters.md").blocks:
            if block.file:
                (directory / block.file).parent.mkdir(parents=True, exist_ok=True)
                (directory / block.file).write_text(block.text)
        cls.example = directory / FLEET
        # The lab's network has no way out, so the download comes first.
        subprocess.run(["micromamba", "create", "--quiet", "--yes", "--always-copy", "--channel", "conda-forge",
                        "--prefix", directory / "mongodb", "--relocate-prefix", "/opt/mongodb", "mongodb"], check=True)
        super().setUpClass()
        for node in NODES:
            cls.lab.run(f"tar -C {directory} -c mongodb/bin/mongod mongodb/lib | tar -C {cls.lab.hosts.root(node)}/opt -x")
        cls.lab.run(f"git init -q; echo /out/ >.gitignore; imagegen secrets registry; {COMMIT}")
        cls.lab.pin()

    def add_order(self):
        """Writes to all three members, and returns the number of orders."""
        return int(self.lab.on("node01", "python3", text=f"{CONNECT}; orders.insert_one({{}}); print(orders.count_documents({{}}))"))

    def processes(self):
        return {self.lab.on(node, "systemctl show -P InvocationID kv") for node in NODES}

    def deploy(self):
        self.lab.run(f"{COMMIT} --allow-empty")
        return self.lab.deploy()

    def assert_serves(self, count):
        self.assertIn("3 of 3 voters ready", self.lab.run("imagegen status registry"))
        self.assertEqual(self.add_order(), count)

    def test_1_the_first_deploy_forms_the_cluster(self):
        self.assertIn("runs task kv.form", self.deploy())
        self.assert_serves(1)

    def test_2_a_second_deploy_leaves_it_alone(self):
        self.assertIn("runs task kv.form", self.deploy())
        self.assert_serves(2)

    def test_3_it_is_declared_formed_and_then_restarts_one_voter_at_a_time(self):
        self.lab.edit("fleet.yaml", "name: registry", "name: registry, formed: true")
        self.deploy()
        before = self.processes()
        self.lab.edit("services/kv.yaml", "--bind_ip_all", "--bind_ip_all, --quiet")
        self.assertIn("3 nodes in 3 steps", self.deploy())
        self.assertEqual(self.processes() & before, set())
        self.assert_serves(3)

    def test_4_it_returns_after_a_power_cut(self):
        self.lab.power_cycle(*NODES)
        self.lab.wait_until_well()
        self.assert_serves(4)

    def test_5_a_member_without_data_catches_up(self):
        self.lab.on("node01", "systemctl stop kv; find /var/lib/kv/ -mindepth 1 -delete")
        self.deploy()
        self.assert_serves(5)

    def test_6_members_that_have_all_lost_their_data_are_not_ready_and_form_no_second_cluster(self):
        for node in NODES:
            self.lab.on(node, "systemctl stop kv; find /var/lib/kv/ -mindepth 1 -delete")
        for node in NODES:
            self.lab.on(node, "systemctl start kv; until </dev/tcp/127.0.0.1/27017; do sleep 1; done")
        self.lab.run("imagegen run node01 form")
        self.assertIn("0 of 3 voters ready", self.lab.run("imagegen status registry", 1))
        hello = "import pymongo; print(pymongo.MongoClient(directConnection=True).admin.command('hello').get('setName'))"
        self.assertEqual(self.lab.on("node01", "python3", text=hello), "None")
