"""The life of a real etcd cluster, under writes."""

import re
import shutil
import socket
import ssl

from hosts import EQUIPPED
from lab import NODES, LabCase, eventually, figure
from leaks import LeakWatch
from witness import Etcd, Witness, works

FIRST, SECOND, THIRD = NODES.values()


class EtcdCase(LabCase):
    """After each test: all nodes are whole and ready, a majority was up throughout, and no write or secret is lost."""

    packages = EQUIPPED

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.form()
        cls.etcd = Etcd(cls.lab)

    @classmethod
    def form(cls):
        cls.lab.pin()
        cls.lab.deploy()

    def setUp(self):
        self.witness, self.leaks, self.fewest = Witness(self.etcd, NODES.values(), 2379), LeakWatch(self.lab), 2
        self.service = (self.lab.profiles / "services/etcd.yaml").read_text()
        for cleanup in (self.witness.stop, self.leaks.stopped.set, self.restore_service, self.lab.end_commands):
            self.addCleanup(cleanup)

    def tearDown(self):
        self.lab.wait_until_well()
        self.witness.stop()
        self.assertGreaterEqual(self.witness.fewest, self.fewest)
        self.assertTrue(self.witness.written)
        self.assertEqual(self.witness.lost(FIRST), set())
        self.assertEqual(self.leaks.places(), [])

    def restore_service(self):
        (self.lab.profiles / "services/etcd.yaml").write_text(self.service)

    def starts(self):
        return [self.lab.on(node, "systemctl show --property=InvocationID etcd") for node in NODES]

    def assert_all_restarted(self, before):
        self.assertEqual(set(before) & set(self.starts()), set())


class Basics(EtcdCase):
    elects = True

    def leader(self):
        return eventually(lambda: next((node for node, address in NODES.items() if self.etcd.leads(address)), None))

    def test_a_cluster_forms_and_a_value_written_on_one_node_is_read_on_another(self):
        self.etcd.put(FIRST, 1, 30)
        self.assertIn(1, self.etcd.numbers(SECOND))
        self.assertIn("nothing to do", self.lab.deploy())

    def test_a_release_restarts_every_node_after_its_backup_and_the_leader_last(self):
        # Without an election, node02 would be first.
        self.etcd.hand_over(NODES[self.leader()], SECOND)
        before, version = self.starts(), self.lab.release()
        said = self.lab.follow(self.lab.run("imagegen deploy etcd", 1))
        self.assertEqual(re.findall(r"(\w+): (switches|has handed)", said)[-2:], [("node02", "has handed"), ("node02", "switches")])
        self.assertEqual(self.lab.versions(), [version] * 3)
        self.assert_all_restarted(before)
        self.lab.on("node03", "test -s /var/backups/etcd.db")

    def test_a_release_that_never_lives_goes_back_and_shows_its_journal(self):
        versions, before = self.lab.versions(), self.starts()
        first = "node03" if self.elects and self.leader() == "node02" else "node02"
        self.lab.release()
        self.lab.edit("services/etcd.yaml", "restart: always", "restart: always, restart-delay: 1s")
        self.lab.edit("services/etcd.yaml", "initial-cluster-state: .*", "initial-cluster-state: nonsense")
        said = self.lab.deploy(status=1)
        self.assertIn(f"RO020]: {first} failed", said)
        self.assertRegex(said, rf"{first}: \| .*nonsense")
        self.assertEqual(self.lab.versions(), versions)
        self.assertEqual([node for node, start in zip(NODES, self.starts(), strict=True) if start not in before], [first])
        self.assertNotIn("--last", said)
        self.assertIn("nothing to roll back", self.lab.roll_back())


class Life(EtcdCase):
    elects = True

    def test_every_command_of_the_runbook_works(self):
        self.fewest = 1
        self.lab.release()
        self.lab.play_runbook()
        self.assertEqual(self.witness.fewest, 1, "the witness sees the outage of the drill")

    def test_five_releases_lose_no_write(self):
        for _ in range(5):
            before, version = self.starts(), self.lab.release()
            self.lab.deploy()
            self.assertEqual(self.lab.versions(), [version] * 3)
            self.assert_all_restarted(before)
        self.witness.stop()
        figure("writes", len(self.witness.written))
        figure("writes-lost", len(self.witness.lost(SECOND)))
        figure("fewest-voters-up", self.witness.fewest)
        figure("longest-pause-ms", round(self.witness.longest_pause * 1000))

    def test_nodes_reboot_one_after_the_other(self):
        self.lab.release()
        self.lab.deploy()
        before = [self.lab.state(node)["bootId"] for node in NODES]
        for node in ("node02", "node03"):
            self.lab.on(node, "touch /run/reboot-required")
        self.assertIn("reboot due", self.lab.run("imagegen status etcd"))
        run = self.lab.start("imagegen deploy etcd --reboot needed --yes")
        for node in ("node02", "node03"):
            run.until(f"{node}: reboots")
        run.end()
        self.assertEqual([self.lab.state(node)["bootId"] in before for node in NODES], [True, False, False])

    def test_renewed_certificates_need_no_release(self):
        versions = self.lab.versions()
        self.lab.run("imagegen secrets etcd --renew")
        self.lab.deploy("--secrets-only")
        with self.etcd.context.wrap_socket(socket.create_connection((FIRST, 2379)), server_hostname=FIRST) as server:
            shown = ssl.DER_cert_to_PEM_cert(server.getpeercert(True))
        self.assertEqual(shown, (self.etcd.secrets / "node01/node01-clients.crt").read_text())
        self.assertEqual(self.lab.versions(), versions)
        self.assertIn("nothing to do", self.lab.deploy("--secrets-only"))

    def test_a_changed_password_reaches_the_running_service(self):
        self.lab.edit("fleet.yaml", "groups:", "secrets: {token: {kind: password}}\ngroups:")
        self.lab.edit("services/etcd.yaml", "credentials:", "credentials:\n  token: {secret: token}")
        self.lab.release()
        self.lab.run("imagegen secrets etcd")
        self.lab.deploy()
        self.lab.run("rm secrets/etcd/keys/token; imagegen secrets etcd")
        self.lab.deploy("--secrets-only")
        for node in NODES:
            read = self.lab.on(node, "cat /proc/$(systemctl show -P MainPID etcd)/root/run/credentials/etcd.service/token")
            self.assertEqual(read, (self.etcd.secrets / "keys/token").read_text().strip())

    def test_rotating_both_authorities_keeps_the_cluster_serving(self):
        outdated = Etcd(self.lab)
        self.lab.run("imagegen secrets etcd --rotate peers --step trust; imagegen secrets etcd --rotate peers --step sign")
        said = self.lab.deploy("--secrets-only", 1)
        self.assertIn("RO014", said)
        self.lab.follow(said)
        for step in ("trust", "sign", "retire"):
            for authority in ("peers", "clients"):
                said = self.lab.run(f"imagegen secrets etcd --rotate {authority} --step {step}")
            self.etcd.reload()
            self.lab.follow(said, "deploy")
        outdated.context.load_verify_locations(self.etcd.secrets / "authorities/clients.crt")
        self.assertEqual([works(client.put, FIRST, 1, 30) for client in (self.etcd, outdated)], [True, False])


class Members(EtcdCase):
    def test_a_node_is_replaced_then_one_is_added_and_removed(self):
        lab = self.lab
        lab.hosts("down", "node02")
        lab.add("node02", SECOND)
        lab.run("ip neighbour flush all")
        lab.on("node02", "hostname vps-4711")
        said = lab.deploy(f"--pin node02={lab.fingerprint('node02')}", 1)
        self.assertIn("RO013]: node02 would bootstrap", said)
        lab.follow(lab.follow(said, "imagegen remove"))
        self.assertEqual(self.etcd.members(FIRST), ["node01", "node03"])
        lab.edit("fleet.yaml", "formed: false", "formed: true")
        lab.release()
        lab.deploy()
        self.assertEqual(self.etcd.members(SECOND), list(NODES))

        lab.add("node04", "10.77.0.14")
        shutil.copy(lab.profiles / "nodes/node03.yaml", lab.profiles / "nodes/node04.yaml")
        lab.run("sed -i 's/03/04/; s/\\.13/.14/' profiles/etcd/nodes/node04.yaml")
        lab.edit("fleet.yaml", "node03]", "node03, node04]")
        lab.release()
        lab.pin("node04")
        lab.deploy()
        self.assertEqual(self.etcd.members("10.77.0.14"), list(lab.nodes))

        lab.run("imagegen remove etcd/node04 --yes")
        self.assertEqual((lab.project / "out/.deploy/etcd/removed").read_text(), "node04 etcd\n")
        lab.power_cycle("node04")
        self.assertEqual(lab.on("node04", "systemctl start etcd 2>/dev/null; systemctl is-active etcd", check=False), "inactive")
        lab.on("node04", "test -s /var/lib/private/etcd.removed-*/member/snap/db")
        self.assertEqual(self.etcd.members(FIRST), list(NODES))
        lab.deploy()
        self.assertEqual(self.etcd.members("10.77.0.14"), list(lab.nodes), "a removed node can join again")

        lab.edit("fleet.yaml", "node03, node04]", "node03]")
        lab.hosts("off", "node04")
        self.assertIn("will still count 4 voters", lab.run("imagegen remove etcd/node04 --dry-run"))
        lab.hosts("on", "node04")
        self.assertIn("node04 leaves the fleet", lab.run("imagegen remove etcd/node04 --yes"))
        lab.on("node04", "test ! -e /etc/imagegen -a ! -e /var/lib/imagegen -a ! -e /etc/systemd/system.control")
        (lab.profiles / "nodes/node04.yaml").unlink()
        lab.release()
        lab.deploy()
        self.assertEqual(self.etcd.members(FIRST), list(NODES), "a voter can be removed after it left `voters`")
