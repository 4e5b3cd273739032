"""Restarts, a second secret store, and a fleet that is reached while its profiles are broken."""

import json

from lab import NODES, LabCase


class Jobs(LabCase):
    example = "Tests/Compatibility/shop"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        lab = cls.lab
        lab.edit("services/app.yaml", r"files:\n  config: \{", "user: app\nwrites: [/srv/app]\nfiles:\n  config: {")
        lab.edit("services/store.yaml", r"sleep\}\}\n.*", "sh}}\ncommand: [{program: main}, -c, 'echo open; exec sleep infinity']")
        lab.pin()
        lab.deploy()
        lab.run("git init -q; git add profiles")

    def setUp(self):
        self.addCleanup(self.lab.run, "git checkout -q profiles/shop/services profiles/shop/nodes")

    def processes(self, unit):
        return [self.lab.on(node, f"systemctl show --value -p InvocationID {unit}") for node in NODES]

    def test_restart_changes_only_the_named_service_on_the_named_nodes(self):
        app, store = self.processes("app"), self.processes("store")
        self.lab.follow(self.lab.run("imagegen restart app node02", 1), "--yes")
        self.assertEqual([old != new for old, new in zip(app, self.processes("app"), strict=True)], [False, True, False])
        self.assertEqual(self.processes("store"), store)

    def test_restart_of_a_service_that_cannot_start_is_a_failure_and_not_a_lost_node(self):
        directory = "/run/systemd/system/app.service.d"
        drop_in = "[Service]\nExecStartPre=/bin/false\nRestart=no"
        for offered in "restart", "deploy shop --yes":
            self.lab.on("node02", f"mkdir {directory}; echo '{drop_in}' >{directory}/broken.conf; systemctl daemon-reload")
            said = self.lab.run("imagegen restart app node02 --yes", 1)
            self.assertRegex(said, r"(?s)error\[RO020\]: node02 failed: app.service.*`imagegen rollback shop")
            status = self.lab.run("imagegen status", 1)
            self.assertIn("node02 has failed to restart app.service", status)
            self.lab.on("node02", f"rm -r {directory}; systemctl daemon-reload")
            self.lab.follow(said + status, offered)
            self.lab.run("imagegen status")

    def test_restart_that_fails_because_of_the_release_offers_a_rollback_that_works(self):
        lab, before = self.lab, self.lab.versions()
        starts_once = "sh}}\ncommand: [{program: main}, -c, 'mkdir /srv/app/started && exec sleep infinity']"
        lab.edit("services/app.yaml", r"sleep\}\}\n.*", starts_once)
        lab.next_version()
        lab.deploy()
        plan = lab.follow(lab.run("imagegen restart app node02 --yes", 1), "rollback")
        lab.follow(plan, "--yes")
        self.assertEqual(lab.versions(), before)
        lab.run("imagegen status")
        lab.run("git checkout -q profiles/shop/services")
        lab.next_version()
        lab.deploy()

    def test_status_of_one_node_counts_all_voters(self):
        said = self.lab.run("imagegen status node02")
        self.assertIn("3 of 3 voters ready", said)
        self.assertNotIn("node01", said)

    def test_a_second_store_changes_no_node(self):
        lab, before = self.lab, self.processes("app")
        lab.run("imagegen secrets shop --secrets staging --second-store; cp secrets/shop/known_hosts staging/shop")
        for words in "deploy shop", "deploy shop --secrets-only", "restart app shop", "remove node03", "secrets adopt shop":
            self.assertRegex(lab.run(f"imagegen {words} --secrets staging --out other --yes", 1), "RO050|is a second store", words)
        self.assertEqual(self.processes("app"), before)

    def test_the_fleet_is_reached_and_goes_back_while_its_profiles_are_broken(self):
        lab, before = self.lab, self.lab.versions()
        lab.release("app")
        lab.deploy()
        lab.edit("services/store.yaml", "infinity']", "infinity'")
        lab.edit("nodes/node02.yaml", "access:", "packges: [jq]\naccess:")
        self.assertRegex(lab.run("imagegen status"), r"(?s)3 of 3 voters ready.*warning\[RO120\]")
        self.assertEqual(lab.run("imagegen ssh node02 -- uname -n"), "node02\n")
        self.assertIn("hello\n", lab.run("imagegen run node02 say hello"))
        self.assertRegex(lab.run("imagegen logs store"), "node03.*open")
        self.assertIn("done", lab.run("imagegen history"))
        plan = json.loads(lab.run("imagegen rollback shop --last --format json --dry-run"))["plans"][0]
        self.assertEqual(len(plan["waves"]), 3)
        lab.run("imagegen rollback shop --last --yes")
        self.assertEqual(lab.versions(), before)
        lab.run("git checkout -q profiles/shop/services profiles/shop/nodes")
        lab.next_version()
        lab.deploy()
