"""Hosts and checkouts as aad38e4a and 0bc554ba left them: Tests/Compatibility/make-shared made their files."""

import json

import activation
from lab import NODES, ROOT, LabCase

NODE = "node01"
STORED = ROOT / "Tests/Compatibility/recorded/aad38e4a/stored.tar.xz"


class Debian(LabCase):
    """The tests follow each other."""

    example, nodes = "Tests/Compatibility/desk", {NODE: NODES[NODE]}
    debian = "12"  # The stored files are of such a host.

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        lab = cls.lab
        lab.environment["IMAGEGEN_IDENTITY"] = f"{lab.directory}/keys/laptop"
        # The archive has no owners, and the host has a key of its own.
        lab.run(f"""tar -xf '{STORED}' -C $LAB ./desk ./desk-host ./keys; rm -r profiles; cp -a $LAB/desk/. .
            rm secrets/desk/known_hosts; root={lab.hosts.root(NODE)}
            cp -a --remove-destination $LAB/desk-host/. $root; cp "${{IMAGEGEN%/*}}/imagegen-install" $root/usr/local/bin""")
        lab.on(NODE, "chown app: /etc/app/token.conf; pwconv; grpconv")
        lab.power_cycle(NODE)
        lab.run(f"imagegen deploy desk --secrets-only --pin {NODE}={lab.fingerprint(NODE)} --dry-run")

    def token(self):
        return self.lab.on(NODE, "cat /etc/app/token.conf")

    def test_1_status_and_history_know_what_it_runs(self):
        self.lab.wait_until_well()
        changes = json.loads(self.lab.run("imagegen history --format json"))["nodes"][0]["history"]
        self.assertEqual(len(changes), 6, changes)

    def test_2_a_replaced_secret_comes_back(self):
        self.assertEqual(self.token(), "token second")
        self.lab.run("imagegen secrets restore desk/token --yes")
        self.assertEqual(self.token(), "token first")

    def test_3_it_goes_back_through_its_kept_releases(self):
        versions = set(self.lab.versions())
        for _ in range(2):
            self.lab.run("imagegen rollback desk --yes")
            versions.update(self.lab.versions())
        self.assertEqual(len(versions), 3)

    def test_4_it_takes_a_new_release_without_a_question_about_keys(self):
        self.lab.edit("fleet.yaml", "keeper: \\[", f"keeper: [{(self.lab.directory / 'keys/laptop.pub').read_text().strip()}, ")
        self.lab.run("git commit -qam 'Add a key'")
        self.assertIn("gains access as keeper", self.lab.deploy())
        self.lab.wait_until_well()


class Yard(LabCase):
    """The tests follow each other."""

    example, nodes, debian = "Tests/Compatibility/yard", Debian.nodes, Debian.debian

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        lab = cls.lab
        lab.environment["IMAGEGEN_IDENTITY"] = f"{lab.directory}/keys/laptop"
        lab.run(f"""tar -xf '{STORED.parents[1]}/0bc554ba/stored.tar.xz' -C $LAB ./yard ./yard-host ./keys
            rm -r profiles; cp -a $LAB/yard/. .; root={lab.hosts.root(NODE)}
            cp -a --remove-destination $LAB/yard-host/. $root; cp "${{IMAGEGEN%/*}}/imagegen-install" $root/usr/local/bin""")
        lab.on(NODE, "chown -R app: /etc/app/conf.d/peers /var/lib/app; pwconv; grpconv")
        lab.power_cycle(NODE)

    def test_1_it_runs_its_release_and_blanks_the_secret_of_a_failed_rollout(self):
        self.lab.on(NODE, "imagegen-install health && imagegen-install attest")
        self.assertRegex(self.lab.on(NODE, "echo with refused-token | imagegen-install blank"), "^with (?!refused)")

    def test_2_it_takes_the_new_keys_and_its_data_follows_another_user(self):
        lab = self.lab
        lab.sequence = 2
        lab.release("app")
        lab.edit("services/app.yaml", "user: app", "user: worker")
        former = lab.fingerprint(NODE)
        lab.on(NODE, "test -e /var/lib/imagegen/after-update")
        self.assertIn("renames data to data-key", lab.deploy())
        lab.on(NODE, "test -e /run/undrained -a ! -e /var/lib/imagegen/after-update")
        self.assertNotEqual(lab.fingerprint(NODE), former)
        self.assertEqual(lab.on(NODE, "cat /etc/imagegen/keys.d/*.pub"), lab.run("cat secrets/yard/keys/release.pub").strip())
        self.assertEqual(lab.on(NODE, "stat -c %U /var/lib/app/orders; cat /etc/app/conf.d/peers"), "worker\nfollow node02")

    def test_3_remove_gives_it_back_as_it_was(self):
        lab = self.lab
        lab.run(f"imagegen remove {NODE} --yes")
        self.assertEqual(lab.on(NODE, "sysctl -n net.ipv4.tcp_fin_timeout; apt-mark showauto ucf; tail -qn 1 /etc/hosts /etc/note"),
                         "45\nucf\n10.0.0.1 node01 printer\nof the host")
        self.assertEqual(lab.on(NODE, "find /etc -name '*imagegen*' -o -path /etc/app"), "")


class NixOS(activation.ModuleCase):
    nodes = Debian.nodes

    def test_its_history_and_its_floor_hold(self):
        lab = self.lab
        lab.run(f"tar -xf '{STORED}' -C {lab.hosts.root(NODE)} --strip-components=2 ./bare-host/var/lib/imagegen")
        self.assertRegex(lab.run("imagegen history"), r"(?s)deploy .*0\.4\.0 .*done.*deploy .*0\.3\.0 .*done")
        self.write(activation.service("web"))
        self.assertRegex(lab.deploy(status=1), r"lower than 4")
