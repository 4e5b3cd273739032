"""What the nodes remember, going back from any checkout, and hosts that already serve."""

import json
import re

import nixos
import nixos_hosts
from lab import HERE, NODES, LabCase, eventually

PASSWORD = "sha256sum /etc/imagegen/secrets/admin"
COMMIT = "git init -q; git add -A; git -c user.name=laptop -c user.email=laptop@example.org commit -qm release; git rev-parse HEAD"


class TeamCase(LabCase):
    example = HERE / "team"
    fleet = "shop"

    def other(self, line, status=None):
        return self.lab.run(f"cd ../other; {line}", status)

    def changes(self, node="node01"):
        return json.loads(self.lab.run(f"imagegen history {node} --format json"))["nodes"][0]["history"]


class DeployedCase(TeamCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.lab.pin()
        cls.lab.deploy()

    def setUp(self):
        self.lab.run("rm -rf ../other; mkdir ../other; cp -a profiles ../other")
        self.addCleanup(self.lab.deploy, status=None)

    def share(self):
        self.other("cp -a ../project/{profiles,secrets} .", 0)


class Checkouts(DeployedCase):
    def test_another_commit_with_the_same_sequence_is_refused(self):
        self.other("cp -a ../project/secrets .; sed -i 's/infinity/1d/' profiles/shop/services/app.yaml; imagegen deploy shop --yes")
        self.assertIn("infinity", self.lab.on("node01", "grep ExecStart /etc/systemd/system/app.service"))

    def test_another_checkout_takes_the_release_back(self):
        before = self.lab.versions()
        self.lab.release("app")
        self.lab.deploy()
        self.other("cp -a ../project/{profiles,secrets} .; imagegen rollback shop --last --yes")
        self.assertEqual(self.lab.versions(), before)

    def test_the_same_sequence_is_shown_to_its_checkout_and_waived_by_another(self):
        self.share()
        self.assertIn("nothing to do", self.other("imagegen deploy shop --yes", 0))
        self.lab.edit("services/app.yaml", "description: .*", "description: amended")
        self.assertRegex(self.lab.run("rm -r out; imagegen deploy node01 --yes"), "(?s)same sequence.*/app.service.*RO042")
        self.assertRegex(self.other("imagegen deploy shop --yes", 1), r"ND039: another checkout .* deployed by \S+")
        self.other("imagegen deploy shop --skip ND039 --dry-run", 0)
        self.assertIn("1 node returned", self.other("imagegen rollback shop --yes", 0))
        self.assertIn("nothing to do", self.other("imagegen deploy shop", 0))
        self.lab.run("cp -a ../other/profiles .")


class Releases(DeployedCase):
    def ship(self):
        """A release that restarts nothing, and its commit."""
        version, commit = self.lab.next_version(), self.lab.run(COMMIT).strip()
        self.lab.run("IMAGEGEN_OPERATOR=ci imagegen deploy shop --yes")
        return version, commit

    def test_another_checkout_goes_back_two_releases_and_keeps_the_new_password(self):
        (lost, _), (first, _), (second, commit), (third, _) = (self.ship() for _ in range(4))
        self.lab.run("rm secrets/shop/keys/admin; imagegen secrets shop")
        self.ship()
        password, floor = self.lab.on("node01", PASSWORD), self.lab.sequence
        self.assertNotIn(".deploy", self.lab.run("git ls-files"))
        self.share()
        self.assertIn(f"only {third}, {second}, {first}", self.other(f"imagegen rollback shop {lost} --yes", 1))
        self.other(f"imagegen rollback {second} --yes", 2)
        plan = self.other(f"imagegen rollback {second} --dry-run", 0)
        self.assertRegex(plan, f"(?s)-> {second}.*commit {commit[:12]}\n.*newer values: admin")
        self.other("IMAGEGEN_OPERATOR=laptop " + re.search("`(imagegen .* --yes)`", plan)[1], 0)
        self.assertEqual(self.lab.versions(), [second] * 3)
        self.assertEqual((self.lab.on("node01", PASSWORD), self.lab.state("node01")["floor"]), (password, floor))
        self.assertRegex(self.lab.run("imagegen status shop"), f"restored by laptop .* commit {commit[:12]}")
        self.assertRegex(self.lab.run("imagegen history"), rf"rollback +{second} +{commit[:12]} +laptop .* done +node01, node02")
        for words, version in (("--all", first), (f"{third} --fleet shop", third)):
            self.other(f"imagegen rollback {words} --yes", 0)
            self.assertEqual(self.lab.versions(), [version] * 3)
        self.assertIn("another checkout has changed", self.lab.deploy("--resume", 1))
        self.assertIn("RO041", self.lab.run("imagegen deploy shop --dry-run"))

    def test_going_back_after_new_secrets_goes_back_a_release(self):
        before = self.lab.versions()
        self.ship()
        self.lab.run("rm secrets/shop/keys/admin; imagegen secrets shop; echo >>profiles/shop/fleet.yaml")
        self.lab.deploy("--secrets-only")
        password = self.lab.on("node01", PASSWORD)
        self.assertEqual([(change["action"], change["dirty"]) for change in self.changes()[:2]], [("secrets", False), ("deploy", False)])
        self.lab.run("imagegen rollback shop --yes")
        self.assertEqual((self.lab.versions(), self.lab.on("node01", PASSWORD)), (before, password))

    def test_a_file_with_a_replaced_password_does_not_return(self):
        self.lab.edit("services/app.yaml", "tasks:", "environment: {OLD: {secret-value: admin}}\ntasks:")
        self.ship()
        self.lab.edit("services/app.yaml", "OLD", "NEW")
        self.ship()
        self.assertIn("needed again", self.lab.run("imagegen rollback --dry-run"))
        self.lab.run("rm secrets/shop/keys/admin; imagegen secrets shop")
        self.lab.deploy("--secrets-only")
        self.assertRegex(self.lab.run("imagegen rollback shop --yes", 1), "RO044.*admin")
        self.lab.edit("services/app.yaml", "environment: .*\n", "")
        self.lab.next_version()


class Failures(DeployedCase):
    def setUp(self):
        super().setUp()
        self.before, service = self.lab.versions(), self.lab.profiles / "services/app.yaml"
        self.addCleanup(self.lab.next_version)
        self.addCleanup(service.write_text, service.read_text())

    def test_another_checkout_takes_back_a_rollout_that_failed_halfway(self):
        self.lab.release("app")
        self.lab.edit("services/app.yaml", "tasks:", "health: {ready: {command: [/bin/grep, node01, /etc/hostname]}}\ntasks:")
        self.lab.deploy("--confirm-within 25", 1)
        self.assertEqual([self.changes(node)[0]["result"] for node in NODES], ["done", "failed", "not-started"])
        self.share()
        for said in ("1 node returned", "nothing to roll back"):
            self.assertIn(said, self.other("imagegen rollback shop --last --yes", 0))
            self.assertEqual(self.lab.versions(), self.before)

    def test_a_node_that_goes_back_by_itself_says_so(self):
        self.lab.release("app")
        run = self.lab.start("exec imagegen deploy shop --yes --confirm-within 15").until("node01: switches")
        eventually(lambda: "unconfirmed" in self.lab.state("node01"))
        run.kill()
        eventually(lambda: self.changes()[0]["result"] == "went-back")
        self.assertEqual(self.lab.versions(), self.before)
        self.assertIn("rolled back automatically", self.lab.run("imagegen status shop"))

    def test_another_checkout_runs_the_task_that_a_rollout_still_owes(self):
        self.lab.next_version()
        self.lab.edit("services/app.yaml", "tasks:", "tasks:\n  migrate: {when: after-rollout, script: rm /run/may}")
        self.assertIn("RO024", self.lab.deploy(status=1))
        self.lab.on("node01", "touch /run/may; printf '17 {\"cut' >>/var/lib/imagegen/history")
        self.share()
        self.assertIn("runs task app.migrate", self.other("imagegen deploy shop --yes", 0))
        self.assertIn("nothing to do", self.other("imagegen deploy shop --yes", 0))

    def test_nodes_without_a_history_are_taken_back_once(self):
        self.lab.next_version()
        self.lab.deploy("--without node03")
        for node in NODES:
            self.lab.on(node, "rm -f /var/lib/imagegen/history /etc/imagegen/sets/*/earlier")
        self.share()
        for said in ("2 nodes returned", "nothing to roll back"):
            self.assertIn(said, self.other("imagegen rollback shop --last --yes", 0))
            self.assertEqual(self.lab.versions(), self.before)


class InUse(TeamCase):
    """The tests follow each other."""

    def test_1_voters_that_were_set_up_by_hand_do_not_restart_together(self):
        self.lab.edit("fleet.yaml", "defaults:", "groups: {app: {service: app, voters: [node01, node02, node03]}}\ndefaults:\n  mode: bootstrap")
        self.lab.pin()
        for node in NODES:  # As the runbook of f6bdaba does it.
            self.lab.run(f"""root={self.lab.hosts.root(node)}; cd out/shop/{node}
                cp -r files/. extra-files/. $root; cp -r units/. $root/etc/systemd/system""")
            self.lab.on(node, "systemctl daemon-reload; systemctl enable --now app")
        said = self.lab.run("imagegen deploy shop --skip ND040 --format json 2>/dev/null", None)
        self.assertNotIn('"node01", "node02", "node03"', json.dumps(json.loads(said)))

    def test_2_status_and_the_plan_count_them_as_serving(self):
        self.assertRegex(self.lab.run("imagegen status shop"), "(?s)3 of 3 voters ready.*not installed by imagegen")
        self.assertIn("--skip ND040", self.lab.run("imagegen deploy shop", 1))

    def test_3_a_voter_whose_first_release_fails_runs_its_own_unit_again(self):
        self.lab.edit("services/app.yaml", "infinity", "nonsense")
        self.assertIn("RO020", self.lab.deploy("--skip ND040 --confirm-within 15", 1))
        self.lab.edit("services/app.yaml", "nonsense", "infinity")
        for node in NODES:
            self.lab.on(node, "systemctl is-active app && systemctl is-enabled app && test ! -L /etc/systemd/system/app.service")

    def test_4_they_are_taken_over_one_at_a_time(self):
        self.assertEqual(re.findall("switches|services ready", self.lab.deploy("--skip ND040")), ["switches", "services ready"] * 3)
        self.assertEqual(self.lab.versions(), ["0.1.0"] * 3)


class NixOS(nixos.NixOSCase):
    def test_another_checkout_goes_back_two_releases_and_meets_the_floor(self):
        lab = self.lab
        lab.deploy()
        first = self.systems()
        lab.run("mkdir ../other; cp -a profiles secrets ../other")
        lab.release()
        lab.deploy()
        starts, version = self.starts(), lab.next_version()
        self.assertIn("no service restarts", lab.deploy())
        self.assertEqual(self.starts(), starts)
        self.assertRegex(lab.run("imagegen status etcd"), f"node01 +{version} +ready +deployed by")
        self.assertIn("ND003", lab.run("cd ../other; imagegen deploy etcd --yes", 1))
        self.assertIn("ND039", lab.run("cd ../other; cp ../project/profiles/etcd/fleet.yaml profiles/etcd; imagegen deploy etcd --yes", 1))
        lab.on("node01", f"nix-env -p {nixos_hosts.PROFILE} --delete-generations old && nix-store --gc")
        self.assertIn(f"{version} -> 0.1.0", lab.run("cd ../other; rm -r out; imagegen rollback etcd 0.1.0 --yes"))
        self.assertEqual(self.systems(), first)
        lab.edit("fleet.yaml", "sequence: 3", "sequence: 2")
        self.assertIn("sequence 2 is lower than 3", lab.deploy(status=1))
        self.assertEqual(re.findall(r"Z +(\w+) +(\S+) .* done", lab.run("imagegen history")),
                         [("rollback", "0.1.0"), ("deploy", "0.3.0"), ("deploy", "0.2.0"), ("repair", "0.1.0")])
