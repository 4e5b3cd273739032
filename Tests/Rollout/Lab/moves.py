"""A service gets another server, and a server another address, while a client asks the nginx in front of them."""

import contextlib
import json
import re

from lab import LabCase
from load import Client

SERVERS = {f"web{number}": f"10.77.0.1{number}" for number in range(1, 4)}


class MovingCase(LabCase):
    """The tests of a class build on each other."""

    example, nodes, offered = "Tests/Rollout/Lab/fleets/moving", SERVERS, ("nginx",)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.lab.pin()
        cls.lab.run("imagegen deploy web1 web2 --yes")

    def place(self, **services):
        for node, names in services.items():
            self.lab.edit(f"nodes/{node}.yaml", "services: .*", f"services: [{names}]")
        self.lab.next_version()

    def plan(self, nodes="moving", status=0):
        return " ".join(self.lab.run(f"imagegen deploy {nodes} --dry-run", status).split())

    def assert_order(self, said, nodes):
        self.assertEqual(re.findall(r"step \d of \d: (.*)", said), nodes.split(), said)

    @contextlib.contextmanager
    def no_failed_request(self):
        client = Client(SERVERS["web2"], 8080)
        try:
            yield
        finally:
            met = client.end()
        self.assertGreater(met["requests"], 5)
        self.assertEqual(met["failed"], 0)


class Services(MovingCase):
    def test_1_the_plan_names_the_outage_of_a_move_that_leaves_nodes_out(self):
        self.place(web1="", web3="app")
        self.assertIn("outage: app stops on web1, and no other node is known to serve it; deploy web3 too", self.plan("web1"))
        self.assertIn("outage: web2 calls app on web3 before it runs there", self.plan("web2"))
        self.assertIn("outage: app stops on web1 while it is still called from web2", self.plan("web1 web3"))
        self.assertNotIn("outage", self.plan("web3") + self.plan())

    def test_2_the_old_node_serves_until_a_first_start_has_succeeded(self):
        self.lab.on("web3", "touch /etc/broken")
        with self.no_failed_request():
            self.assert_order(self.lab.deploy("--confirm-within 15s", 1), "web3")
            # Now it fails only after the node has kept its release.
            self.lab.on("web3", "rm /etc/broken")
            self.lab.run("imagegen deploy web3 --yes")
            self.lab.on("web3", "touch /etc/broken")
            self.assert_order(self.lab.deploy("--confirm-within 15s", 1), "web3")
            self.lab.on("web3", "rm /etc/broken")
            self.assertRegex(self.lab.deploy("--resume"), r"(?s)web2: all services ready.*web1: switches")
        self.assertEqual(self.lab.on("web1", "ss -Hltn sport = 8000"), "")

    def test_3_a_move_to_a_running_node_and_its_rollback_fail_no_request(self):
        self.place(web1="app", web3="")
        with self.no_failed_request():
            self.assert_order(self.lab.deploy(), "web1 web2 web3")
            self.assert_order(self.lab.run("imagegen rollback moving --last --yes"), "web3 web2 web1")

    def test_4_a_move_to_and_from_the_node_of_the_proxy_fails_no_request(self):
        for services in {"web1": "", "web2": "proxy, app"}, {"web2": "proxy", "web3": "app"}:
            self.place(**services)
            for command in "deploy moving", "rollback moving --last", "deploy moving":
                with self.subTest(command, **services), self.no_failed_request():
                    self.assertNotIn("outage", self.lab.run(f"imagegen {command} --yes"))

    def test_5_two_services_move_at_once_and_a_swap_names_its_outage(self):
        app = (self.lab.profiles / "services/app.yaml").read_text()
        (self.lab.profiles / "services/other.yaml").write_text(re.sub(r"\bapp\b", "other", app).replace("8000", "8001"))
        self.place(web1="other")
        self.lab.deploy()
        self.place(web1="", web2="proxy, app", web3="other")
        plan = json.loads(self.plan("moving --format json 2>/dev/null"))["plans"][0]
        self.assertEqual(([wave["nodes"] for wave in plan["waves"]], plan.get("outages")), ([["web2"], ["web3"], ["web1"]], None))
        self.place(web1="app", web2="proxy")
        with self.no_failed_request():
            self.assertIn("outage: other stops on web1 before it is ready on web3", self.lab.deploy())

    def test_6_a_service_with_data_never_runs_twice(self):
        self.lab.edit("services/other.yaml", "ports:", "state: {data: 1MiB}\nports:")
        self.place()
        self.lab.deploy()
        self.place(web1="app, other", web3="")
        self.assertRegex(self.plan("moving --start-empty"), r"other stops on web3 before it is ready on web1, as it has data")
        said = self.plan("web1 --start-empty", 1)
        self.assertIn("other has data, and would start on web1 while it runs on web3", said)
        self.lab.follow(said, "systemctl stop")
        self.plan("web1 --start-empty")


class Addresses(MovingCase):
    def renumber(self, address):
        self.lab.edit("nodes/web1.yaml", r"lan: [\d.]+", f"lan: {address}")
        self.lab.next_version()

    def test_1_no_peer_gets_an_address_that_its_machine_lacks(self):
        self.renumber("10.77.0.21")
        for nodes in "moving", "web1", "web2":
            self.assertIn("web1 does not have address 10.77.0.21", " ".join(self.lab.run(f"imagegen deploy {nodes} --yes", 1).split()))
        with self.no_failed_request():
            self.lab.run("imagegen run web1 -c 'ip address add 10.77.0.21/24 dev eth0'")
            self.assertRegex(self.lab.deploy(), r"(?s)web1: all services ready.*web2: switches")

    def test_2_an_address_behind_nat_is_waived_once(self):
        for node in "web1", "web2":
            self.lab.on(node, "nft 'add table nat; add chain nat out { type nat hook output priority -100; };"
                              " add rule nat out ip daddr 10.77.0.31 dnat to 10.77.0.11'")
        self.renumber("10.77.0.31")
        with self.no_failed_request():
            self.lab.follow(self.lab.deploy(status=1), "ND019")
        self.lab.next_version()
        self.assertNotIn("RO161", self.plan() + self.plan("web2"))

    def test_3_a_rollback_to_an_address_that_is_gone_is_warned_of(self):
        self.lab.run("imagegen run web1 -c 'ip address del 10.77.0.21/24 dev eth0'")
        self.assertIn("warning[RO161]: web1 does not have address 10.77.0.21", self.lab.run("imagegen rollback moving --last --dry-run"))

    def test_4_nodes_without_a_record_keep_their_address_and_refuse_another(self):
        for node in SERVERS:
            self.lab.on(node, "rm /var/lib/imagegen/history")
        self.plan()
        self.renumber("10.77.0.41")
        self.assertIn("error[RO161]", self.plan(status=1))

    def test_5_a_release_may_bring_the_address(self):
        self.lab.edit("nodes/web1.yaml", "services:", 'mac: "02:00:00:00:00:01"\nnetworkd: true\nservices:')
        self.assertNotIn("RO161", self.plan("web1"))
        self.assertRegex(self.plan(), r"(?s)warning\[RO161\].*does not apply network files")


class Messages(LabCase):
    example, nodes = MovingCase.example, {"web1": SERVERS["web1"]}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.lab.run("cd profiles/moving; rm nodes/web[23].yaml services/proxy.yaml")
        cls.lab.pin()
        cls.lab.deploy()

    def test_a_restart_is_not_called_an_update(self):
        said = self.lab.run("imagegen restart app moving --yes")
        self.assertIn("app restarted on 1 node", said)
        self.assertNotRegex(said, "update|switches")

    def test_the_plan_says_which_node_it_waits_for(self):
        self.lab.on("web1", "mv /etc/hostname /etc/hostname.kept; mkfifo /etc/hostname")
        run = self.lab.start("exec imagegen deploy moving").until("s for its answer")
        self.lab.on("web1", "exec 3>/etc/hostname; mv /etc/hostname.kept /etc/hostname; cat /etc/hostname >&3")
        run.end()

    def test_the_help_for_a_failed_service_shows_its_journal(self):
        self.lab.on("web1", "touch /etc/broken")
        self.addCleanup(self.lab.on, "web1", "rm /etc/broken")
        self.assertIn('" 500', self.lab.follow(self.lab.run("imagegen status", 1), "logs"))

    def test_the_help_for_a_missing_signature_deploys_with_two(self):
        self.lab.next_version()
        self.lab.run("mkdir -p -m 700 grace grace/moving; imagegen secrets moving --secrets grace --release-key grace\n"
                     "cp grace/moving/keys/release-grace.pub secrets/moving/keys; imagegen build moving --secrets grace --out DIR\n"
                     "imagegen run moving -c 'cd /etc/imagegen/keys.d; cat >grace.pub; echo 2 >threshold' <grace/moving/keys/release-grace.pub")
        self.addCleanup(self.lab.on, "web1", "rm /etc/imagegen/keys.d/threshold")
        self.assertIn("1 node updated", self.lab.follow(self.lab.deploy(status=1), "--signatures"))
