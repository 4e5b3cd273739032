"""No secret is lost by following the help: other checkouts, old copies of the store, and a store that is gone."""

import hashlib
import json

import etcd
import nixos
from hosts import EQUIPPED
from lab import HERE, NODES, LabCase, eventually
from leaks import LeakWatch
from plans import WITHIN

KEY, PASSWORD = "sha256sum /etc/imagegen/secrets/data-key", "sha256sum /etc/imagegen/secrets/admin"
ONE_NODE = {"node01": NODES["node01"]}
HISTORY, KEYS = "/var/lib/imagegen/secrets-history", "/etc/imagegen/keys.d"
SECRETS_ONLY = "deploy FLEET --secrets-only"
CHANGES = "deploy FLEET", SECRETS_ONLY, "deploy FLEET --reboot always", "remove node02"


class Checkouts(LabCase):
    """Each test has a second checkout, with the profiles alone."""

    delivered = "/etc/imagegen/secrets"

    def setUp(self):
        self.lab.run("rm -rf ../other; mkdir ../other; cp -a profiles ../other")

    def other(self, line, status=None):
        return self.lab.run(f"cd ../other; {line}", status)

    def pins(self):
        return " ".join(f"--pin {node}={self.lab.fingerprint(node)}" for node in self.nodes)

    def new_store(self):
        return f"rm -rf secrets out; imagegen secrets {self.lab.fleet} --start-anew --yes"

    def adopt(self, options=""):
        return self.lab.run(f"imagegen secrets adopt {self.lab.fleet} --yes {options}")

    def stored(self, name):
        return hashlib.sha256((self.lab.project / "secrets" / self.lab.fleet / "keys" / name).read_bytes()).hexdigest()

    def running(self, name):
        return {self.lab.on(node, f"sha256sum {self.delivered}/{name}")[:64] for node in NODES}

    def kept(self):
        return self.lab.on("node01", f"sha256sum {HISTORY}/values/*")

    def replace(self, name):
        """Gives the store another value, and returns the one that it had."""
        old = self.stored(name)
        self.lab.run(f"imagegen secrets replace {name} --yes")
        return old

    def plan(self, options=""):
        return json.loads(self.lab.run(f"imagegen deploy {self.lab.fleet} --format json {options} --dry-run"))["plans"][0]

    def traces(self):
        """Changes with every file of imagegen's on the nodes, also with one that came and went."""
        # The countdown of the last rollout ends a moment after its confirmation.
        eventually(lambda: not any(self.lab.on(node, "pidof imagegen-install", check=False) for node in self.nodes))
        find = "find /etc/imagegen /etc/nixos /var/lib/imagegen /run/imagegen /usr/local/bin /root -printf '%p %T@\\n'"
        return [self.lab.on(node, find, check=False) for node in self.nodes]

    def assert_other_changes_nothing(self, reason, commands=(*CHANGES, "rollback FLEET --last")):
        before = self.traces()
        self.other("mkdir -p out; cp -a ../project/out/.deploy out || true")
        for command in commands:
            said = self.other(f"imagegen {command.replace('FLEET', self.lab.fleet)} --yes {self.pins()}", 1)
            self.assertRegex(said, f"RO050.*{reason}")
            self.assertEqual(said.count("error["), 1, said)
        self.assertIn("does not trust this checkout", self.other(f"imagegen status {self.lab.fleet}", 0))
        self.assertEqual(self.traces(), before)


class Shop(Checkouts):
    example = HERE / "team"
    fleet = "shop"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for node in NODES.keys() - cls.nodes.keys():
            (cls.lab.profiles / f"nodes/{node}.yaml").unlink()
        cls.lab.pin()
        cls.lab.deploy()

    def setUp(self):
        super().setUp()
        self.service = (self.lab.profiles / "services/app.yaml").read_text()

    def revert_profile(self):
        (self.lab.profiles / "services/app.yaml").write_text(self.service)
        self.lab.release("app")


class Trust(Shop):
    def test_a_fresh_clone_does_not_replace_the_secrets(self):
        before, pins = self.lab.on("node01", KEY), " ".join(f"--pin {node}={self.lab.fingerprint(node)}" for node in NODES)
        self.other(f"imagegen secrets shop; imagegen deploy shop --yes {pins}")
        self.assertEqual(self.lab.on("node01", KEY), before)

    def test_a_second_store_changes_nothing_even_with_the_public_key(self):
        self.other(self.new_store(), 0)
        self.other("cp ../project/secrets/shop/keys/release.pub secrets/shop/keys/release-laptop.pub", 0)
        self.assert_other_changes_nothing("has the release key")

    def test_a_store_without_the_private_key_changes_nothing(self):
        self.other("cp -a ../project/secrets .; rm secrets/shop/keys/release.key", 0)
        self.assert_other_changes_nothing("no private release key", ["deploy FLEET --reboot always"])

    def test_a_revoked_key_changes_nothing_and_a_second_signer_goes_on(self):
        self.other("cp -a ../project/secrets .", 0)
        revoked = self.lab.run("cut -d ' ' -f 2 secrets/shop/keys/release.pub").strip()
        self.addCleanup(self.lab.on, "node02", f"cd {KEYS}; rm -f revoked threshold ci.pub")
        self.lab.on("node02", f"echo {revoked[1:]} >{KEYS}/revoked")
        self.assert_other_changes_nothing("revoked:1", [SECRETS_ONLY])
        self.lab.on("node02", f"printf '{revoked.upper()}\\r\\n' >{KEYS}/revoked")
        self.assert_other_changes_nothing("is revoked", [SECRETS_ONLY, "secrets adopt FLEET"])
        self.other("imagegen secrets shop --release-key ci", 0)
        self.lab.on("node02", f"cd {KEYS}; cat >ci.pub; echo 2 >threshold", text=self.other("cat secrets/shop/keys/release-ci.pub"))
        self.other("imagegen deploy shop --secrets-only --yes", 0)

    def test_starting_anew_rescues_the_secrets_and_locks_the_old_store_out(self):
        before = [self.stored(name) for name in ("admin", "data-key")]
        self.other("cp -a ../project/secrets .", 0)
        self.lab.on("node01", f"rm -r {HISTORY}; echo 2 >{KEYS}/threshold")
        self.lab.run(self.new_store())
        traces = self.traces()
        said = self.lab.follow(self.lab.deploy(self.pins(), 1), "secrets adopt")
        self.assertRegex(said, "(?s)copy admin, data-key.*cost: one signature is enough")
        self.assertEqual(self.traces(), traces)
        self.assertNotIn(self.stored("admin"), before)
        self.adopt("--without node03")
        self.assertEqual([self.stored(name) for name in ("admin", "data-key")], before)
        # A node that comes late does not undo what the others have got since.
        self.replace("admin")
        self.lab.deploy("--without node03")
        self.lab.follow(said, "--yes")
        self.assertIn("nothing to do", self.adopt())
        version = self.lab.release("app")
        self.lab.deploy()
        self.assertEqual((self.lab.versions(), self.running("data-key")), ([version] * 3, {before[1]}))
        self.assertNotIn(before[0], self.running("admin"))
        self.assert_other_changes_nothing("has the release key", [SECRETS_ONLY])


class Values(Shop):
    def test_an_earlier_copy_of_the_store_does_not_bring_a_password_back(self):
        self.lab.run("cp -a secrets ../other; rm secrets/shop/keys/admin; imagegen secrets shop")
        self.lab.deploy("--secrets-only")
        new = self.lab.on("node01", PASSWORD)
        self.lab.release("app")
        self.other("cp -a ../project/profiles .; imagegen deploy shop --yes")
        self.assertEqual(self.lab.on("node01", PASSWORD), new)

    def test_a_replaced_secret_is_named_kept_for_a_generation_and_restored(self):
        leaks = LeakWatch(self.lab)
        self.addCleanup(leaks.stopped.set)
        self.lab.run("cp -a secrets ../other")
        # As an earlier version leaves a node.
        self.lab.on("node01", f"rm -r {HISTORY}")
        first = self.replace("admin")
        self.lab.release("app")
        self.assertEqual([node["secretChanges"]["replaces"] for node in self.plan()["nodes"]], [["admin"]] * 3)
        self.assertRegex(self.lab.deploy(), f"node01 {WITHIN} replaces admin\n")
        self.assertIn(first, self.kept())
        second = self.replace("admin")
        self.lab.deploy("--secrets-only")
        self.assertNotIn(first, self.kept())
        self.assertIn("admin that was already replaced on node01, node02, node03", self.other("imagegen deploy shop --secrets-only --yes", 1))
        self.assertIn("stale in this secret store: admin", self.other("imagegen status shop", 0))

        third = self.stored("admin")
        said = self.lab.run("imagegen secrets restore admin", 1)
        self.assertRegex(said, "(?s)restores admin.*cost: admin")
        self.assertEqual(self.running("admin") | {self.stored("admin")}, {third})
        self.lab.follow(said)
        self.assertEqual(self.running("admin") | {self.stored("admin")}, {second})
        self.assertIn(third, self.kept())
        self.other("imagegen secrets recover shop/admin --yes", 0)
        self.assertIn("nothing to do", self.other("imagegen deploy shop --secrets-only", 0))

        self.assertEqual(self.lab.on("node01", f"find {HISTORY} -perm /077; grep -c {second} {HISTORY}/record || true"), "0")
        self.assertEqual(leaks.places(), [])
        # The build's manifest has the digest of the store's value, which these two no longer are.
        self.lab.run("imagegen build shop")
        leaks.secrets = lambda: [first, third]
        self.assertEqual(leaks.places(), [])

    def test_a_data_key_is_replaced_only_by_name(self):
        old = self.replace("data-key")
        new, said = self.stored("data-key"), self.lab.deploy(status=1)
        self.assertIn("RO052", said)
        self.lab.follow(self.lab.follow(said))
        self.assertEqual(self.running("data-key") | {self.stored("data-key")}, {old})
        self.assertIn(new, self.lab.run("sha256sum secrets/shop/keys/replaced-*.data-key; imagegen secrets shop --check"))
        self.replace("data-key")
        self.lab.deploy("--replace-key admin", 1)
        self.assertIn("cost: services cannot read", self.lab.follow(said, "--replace-key"))
        self.assertEqual(self.running("data-key"), {self.stored("data-key")})
        self.assertIn(old, self.kept())

    def test_a_dropped_secret_stays_and_is_recovered(self):
        old = self.stored("data-key")
        self.lab.on("node01", f"rm -r {HISTORY}")
        self.lab.edit("services/app.yaml", "  data-key: .*\n", "")
        self.lab.release("app")
        self.assertRegex(self.lab.deploy(), f"node02 {WITHIN} drops data-key\n")
        self.revert_profile()
        self.replace("data-key")
        self.assertIn("replaced on node01, node02, node03", self.lab.deploy(status=1))
        self.lab.run("rm secrets/shop/keys/data-key")
        self.assertIn("secrets recover shop/data-key", self.lab.deploy(status=1))
        self.lab.run("imagegen secrets recover shop/data-key --node node01 --yes")
        self.assertIn("adds data-key", self.lab.deploy())
        self.assertEqual(self.running("data-key"), {old})

    def test_a_rollout_that_went_back_leaves_no_value(self):
        self.lab.run("cp -a secrets ../other")
        self.replace("admin")
        self.lab.release("app")
        self.lab.edit("services/app.yaml", "infinity", "nonsense")
        self.assertIn("RO020", self.lab.deploy("--confirm-within 15", 1))
        self.assertIn("nothing to do", self.other("imagegen deploy shop --secrets-only", 0))
        self.revert_profile()
        self.lab.deploy()
        self.lab.roll_back()
        self.lab.deploy()
        self.assertEqual(self.running("admin"), {self.stored("admin")})

    def test_a_killed_rollout_counts_once_the_node_keeps_it(self):
        self.lab.run("cp -a secrets ../other")
        old = self.replace("admin")
        run = self.lab.start("exec imagegen deploy shop --secrets-only --yes").until("node01: switches")
        eventually(lambda: self.stored("admin") in self.lab.on("node01", PASSWORD))
        run.kill()
        self.assertIn(old, self.kept())
        self.lab.deploy("--secrets-only")
        self.assertIn("RO051", self.other("imagegen deploy node01 --secrets-only", 1))

    def test_a_damaged_record_and_wrong_options_change_nothing(self):
        self.addCleanup(self.lab.on, "node03", f"sed -i '$d' {HISTORY}/record")
        self.lab.on("node03", f"echo nonsense >>{HISTORY}/record")
        self.lab.release("app")
        before = self.traces()
        self.assertIn("RO053]: node03", self.lab.deploy(status=1))
        self.assertIn("did you mean admin?", self.lab.run("imagegen secrets restore shop/admn --yes", 1))
        self.assertEqual(self.traces(), before)


class Sealed(Shop):
    """An encrypted store with given secrets, two of them in one file of variables. The tests follow each other."""

    nodes = ONE_NODE

    def variables(self):
        return self.lab.on("node01", "tr '\\0' '\\n' </proc/$(systemctl show -P MainPID app)/environ | grep ^APP_").split()

    def test_1_missing_secrets_name_their_commands_and_status_shows_the_end_of_a_certificate(self):
        lab = self.lab
        lab.environment["IMAGEGEN_IDENTITY"] = str(lab.directory / "operator")
        lab.run("imagegen operators add laptop $LAB/operator.pub")
        lab.edit("fleet.yaml", "secrets:", "secrets:\n  mail: {kind: given}\n  pay: {kind: given}\n"
                                           "  site: {kind: given-certificate, names: [shop.example.org]}")
        lab.edit("services/app.yaml", "credentials:", "environment: {APP_MAIL: {secret-value: mail}, APP_PAY: {secret-value: pay}}\n"
                                                      "credentials:\n  mail: {secret: mail}\n  pay: {secret: pay}\n  site: {certificate: site}")
        lab.release("app")
        self.assertIn("`imagegen secrets set shop/mail`", lab.deploy(status=1))
        end = lab.run("""openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -keyout ../key -out ../crt \\
            -subj /CN=shop -addext subjectAltName=DNS:shop.example.org -addext basicConstraints=CA:FALSE 2>/dev/null
            openssl x509 -in ../crt -noout -enddate -dateopt iso_8601""")[9:19]
        lab.run("""echo m1 | imagegen secrets set mail; echo p1 | imagegen secrets set pay
            imagegen secrets set site --from ../crt --from ../key""")
        self.assertIn("adds mail, pay, site\n", lab.deploy())
        self.assertRegex(lab.run("unset IMAGEGEN_IDENTITY; HOME=$LAB imagegen status shop"), f"secrets not compared.*site ends {end}")

    def test_2_each_variable_is_guarded_and_the_profile_may_return(self):
        self.lab.run("cp -a secrets ../other; echo m2 | imagegen secrets set mail")
        self.lab.edit("services/app.yaml", "APP_PAY", "APP_BANK")
        self.lab.release("app")
        self.assertIn("RO054", self.lab.deploy("--secrets-only", 1))
        self.assertIn("replaces mail\n", self.lab.deploy())
        self.revert_profile()
        self.lab.deploy()
        said = self.other("echo p2 | imagegen secrets set pay; imagegen deploy shop --secrets-only --yes", 1)
        self.assertRegex(said, "RO051.* of mail ")
        self.assertEqual(self.variables(), ["APP_MAIL=m2", "APP_PAY=p1"])
        self.lab.run("imagegen secrets restore shop/mail --yes")
        self.assertEqual(self.variables(), ["APP_MAIL=m1", "APP_PAY=p1"])
        self.assertEqual(self.lab.run("test ! -e secrets/shop/keys/mail; imagegen secrets show mail").strip(), "m1")

    def test_3_a_store_that_cannot_be_read_is_reported_once(self):
        before = self.traces()
        self.other("cp -a ../project/secrets .", 0)
        for fault, cause in (("unset IMAGEGEN_IDENTITY; HOME=$LAB", "is encrypted"), ("truncate -s -1 secrets/shop/keys/pay.age", "is damaged")):
            said = self.other(f"{fault}; imagegen deploy shop --yes --reboot always", 1)
            self.assertEqual(said.count(cause), 1, said)
        self.assertEqual(self.traces(), before)

    def test_4_starting_anew_rescues_given_secrets(self):
        self.lab.run(self.new_store(), None)
        self.adopt(self.pins())
        self.assertIn("nothing to do", self.lab.deploy())


class NixOS(Checkouts):
    """An etcd cluster with a password. The tests follow each other."""

    delivered = "/etc/nixos/secrets"
    packages = EQUIPPED

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.lab.edit("fleet.yaml", "groups:", "secrets: {token: {kind: password}}\ngroups:")
        cls.lab.edit("services/etcd.yaml", "credentials:", "credentials:\n  token: {secret: token}")
        nixos.Update.form.__func__(cls)

    def host_keys(self):
        return [self.lab.on(node, "sha256sum /etc/ssh/ssh_host_ed25519_key*") for node in NODES]

    def test_1_nodes_without_keys_refuse_a_second_store(self):
        self.other(self.new_store(), 0)
        self.assert_other_changes_nothing("are not those of", CHANGES)

    def test_2_a_host_key_stays_and_a_replaced_password_is_kept(self):
        self.lab.on("node02", "cd /etc/ssh; rm ssh_host_*; ssh-keygen -q -t ed25519 -N '' -f ssh_host_ed25519_key; systemctl restart ssh")
        self.lab.run("cp -a secrets ../other")
        before, old = self.host_keys(), self.replace("token")
        self.lab.release()
        self.assertRegex(self.lab.deploy(self.pins()), rf"node02 {WITHIN}replaces token\s+keeps its own host key")
        self.assertEqual(self.host_keys(), before)
        self.assertIn("nothing to do", self.lab.deploy())
        self.assertIn("RO051", self.other(f"imagegen deploy etcd --secrets-only --yes {self.pins()}", 1))
        self.lab.run("imagegen secrets restore etcd/token --yes")
        self.assertEqual(self.running("token") | {self.stored("token")}, {old})

    def test_3_nodes_with_keys_refuse_a_second_store(self):
        self.other(self.new_store(), 0)
        self.assert_other_changes_nothing("has the release key")

    def test_4_the_help_leads_from_a_lost_store_to_a_serving_cluster(self):
        before = self.host_keys(), self.running("token")
        start_anew(self)
        self.assertEqual((self.host_keys(), self.running("token")), before)


class Authorities(Checkouts):
    packages = EQUIPPED

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.lab.pin()
        cls.lab.deploy()

    def test_a_rotation_returns_a_step_and_an_old_copy_does_not(self):
        self.lab.run("cp -a secrets ../other")
        for step in ("trust", "sign", "trust"):
            self.lab.run(f"imagegen secrets etcd --rotate peers --step {step}")
            self.assertIn("replaces CA peers", self.lab.deploy("--secrets-only"))
        said = self.other("imagegen deploy etcd --secrets-only --yes", 1)
        for name in ("CA peers", "certificate node01-peers"):
            self.assertRegex(said, rf"error\[RO051.*{name}")

    def test_the_help_leads_from_a_lost_store_to_a_serving_cluster(self):
        start_anew(self)


def start_anew(case):
    """Loses the store of an etcd cluster, and does what the messages say."""
    lab = case.lab
    etcd.Etcd(lab).put(etcd.FIRST, 1, 30)
    lab.run(case.new_store())
    said = lab.follow(lab.deploy(case.pins(), 1), "secrets adopt")
    case.assertIn("no node has the key of CA peers", said)
    lab.follow(said)
    lab.next_version()
    said = lab.deploy(status=1)
    case.assertNotIn("--rotate", said)
    lab.follow(lab.follow(said, "--together"), "--yes")
    etcd.Etcd(lab).put(etcd.SECOND, 2, 30)
