"""A root behind sshd."""

import copy
import json
import os
import pty
import re
import shutil

from booting import ARMED, DISK, IMAGE, SILENCE, Served
from office import REPOSITORY, SERVER, Fleet, Node, contents, mac
from sshd import ServerCase


class Operators(ServerCase):
    def test_every_command_does_what_it_does_to_a_local_root(self):
        fleet = Fleet.of(3)
        for words in ("publish --all", "boot installed n1", "boot arm n1 n2 --yes", "boot disarm --all", "publish n2",
                      "boot rollback", "boot retire n3", "boot collect", "boot arm n2 --dry-run"):
            fleet.nodes["n2"].edition += 1
            self.office.check_out(fleet)
            self.imagegen(words, to=self.operator)
            self.imagegen(words, to="local")
            remote, local = self.served(), Served(self.office.path / "local")
            for boot in [*remote.scripts.values(), *local.scripts.values()]:
                boot.words.pop("imagegen.nonce", None)
                boot.words.pop("imagegen.valid", None)
            self.assertEqual((remote.generation, remote.scripts), (local.generation, local.scripts), words)
        self.assert_boots(DISK, IMAGE, SILENCE)
        self.assertEqual(*(json.loads(self.imagegen("boot list --format json", to=to)) for to in (self.operator, "local")))
        self.assertEqual(list(self.office.path.glob("*:*")), [])
        self.refused("boot reports access.log", to=self.operator)
        self.assertIn("n9", self.refused("boot installed n9", to=self.operator))

    def test_an_operator_sets_the_sites_options_and_a_job_cannot(self):
        self.office.check_out(Fleet.of(1))
        said = self.imagegen(f"publish --all --server {SERVER} --dhcp external --http-port 8080", to=self.operator)
        self.assertIn(f"dhcp-mac=set:imagegen,{mac(1)}\n", said)
        self.office.check_out(Fleet.of(2))
        said = self.imagegen("publish --all --http-port 81", to=self.ci)
        self.assertIn("keeps its --http-port", said)
        self.assertIn("the lines for the site's DHCP server have changed", said)
        self.assertEqual(self.served()[mac(2)].words["imagegen.server"], f"{SERVER}:8080")
        self.imagegen("publish --all --dhcp own --interface 10.8.0.1", to=self.operator)
        self.assertIn("--listen-address=10.8.0.1", (self.office.root / "state/systemd/imagegen-boot-dhcp.service").read_text())

    def test_the_servers_shell_takes_the_directory_as_a_name(self):
        self.office.check_out(Fleet.of(1))
        self.imagegen("publish --all", to="'operator:my (new) *root'")
        self.assertEqual(Served(self.home / "my (new) *root").kinds(), {"n1": IMAGE})

    def test_a_server_without_the_key_or_the_program_is_named_with_the_cause(self):
        self.publish(Fleet.of(1))
        self.authorize("")
        self.assertIn("Permission denied", self.refused("publish --all", to=self.ci))
        self.office.script("server/bin/imagegen", "exec no-imagegen")
        self.assertIn("not found", self.refused("publish --all", to=self.operator))

    def arm_at_a_terminal(self, node, meanwhile):
        """Calls `meanwhile` while the question is open. Returns the status and the output."""
        keyboard, terminal = pty.openpty()
        line = self.office.line(f"boot arm {node}", self.operator) + " >&0 2>&0"
        with self.office.start(line, stdin=terminal) as process, open(keyboard, "r+b", buffering=0) as screen:
            os.close(terminal)
            said = b""
            while b"?" not in said:
                said += screen.read(1)
            meanwhile()
            screen.write(b"yes\n")
            return process.wait(), (said + screen.read(65536)).decode()

    def test_a_job_without_the_secret_store_publishes_while_an_operator_arms(self):
        fleet = Fleet.of(3)
        self.office.check_out(fleet)
        self.office.run("imagegen secrets rack")
        self.imagegen("publish --all", to=self.operator)
        self.imagegen("boot installed n3")
        fleet.nodes["n2"].edition = 1
        self.office.check_out(fleet, "job")
        status, said = self.arm_at_a_terminal("n1", lambda: self.imagegen("publish --all", to=self.ci, where="job"))
        self.assertEqual(status, 0, said)
        self.assert_boots(ARMED, IMAGE, DISK)
        self.assertEqual(self.served()[mac(2)].words["test.edition"], "1")
        self.assertFalse((self.office.path / "job/secrets").exists())

        for edition in range(2, 5):
            self.imagegen("boot disarm --all")
            fleet.nodes["n2"].edition = edition
            self.office.check_out(fleet, "job")
            self.office.run(f"(cd job; {self.office.line('publish --all', self.ci)}) & "
                            f"{self.office.line('boot arm n1 --yes', self.operator)}; wait $!")
            self.assert_boots(ARMED, IMAGE, DISK)
            self.assertEqual(self.served()[mac(2)].words["test.edition"], str(edition))

    def test_an_order_is_refused_if_the_machine_was_installed_since_the_question(self):
        self.publish(Fleet.of(1))
        status, said = self.arm_at_a_terminal("n1", lambda: self.imagegen("boot installed n1"))
        self.assertNotEqual(status, 0, said)
        self.assert_boots(DISK)

    def test_an_order_is_refused_if_another_voter_was_armed_since_the_question(self):
        self.publish(Fleet.of(3, voters=("n1", "n2", "n3")))
        self.imagegen("boot installed --all")
        status, said = self.arm_at_a_terminal("n1", lambda: self.imagegen("boot arm n2 --yes"))
        self.assertNotEqual(status, 0, said)
        self.assert_boots(DISK, ARMED, DISK)


class Wire(ServerCase):
    def test_a_connection_that_is_cut_leaves_the_old_generation_or_the_new_one(self):
        root, saved = self.office.root, self.office.path / "saved"
        self.publish(Fleet.of(2))
        self.imagegen("boot installed n1")
        shutil.copytree(root, saved, symlinks=True)
        self.office.check_out(Fleet.of(3))
        (self.office.parts / "image/bzImage").write_bytes(os.urandom(8000))
        old = contents(root / "current")
        self.imagegen("publish --all", to=self.ci)
        new, cuts, outcomes = contents(root / "current"), int(os.environ.get("CUTS", "5")), set()
        for direction, size in self.traffic().items():
            # They lie closer together towards the end, where the server acts.
            for limit in (size - size * step**2 // cuts**2 for step in range(cuts)):
                with self.subTest(direction=direction, limit=limit):
                    shutil.rmtree(root)
                    shutil.copytree(saved, root, symlinks=True)
                    self.wire(**{direction: limit})
                    status, said = self.office.attempt(self.office.line("publish --all", self.ci))
                    self.traffic()
                    found = contents(root / "current")
                    self.assertIn(status, (0, 3), said)
                    self.assertTrue(found == new or status and found == old, said)
                    self.assert_boots(DISK, IMAGE)
                    outcomes.add(found == new)
                    self.imagegen("publish --all")
                    self.office.run("imagegen lint pxe")
        self.assertEqual(outcomes, {False, True})

    def test_one_changed_node_of_a_thousand_sends_under_100_kB(self):
        fleet = Fleet.of(1000, is_debian=True)
        self.publish(fleet)
        before = self.served()
        fleet.nodes["n500"].disk = "other"
        self.office.check_out(fleet, "job")
        self.imagegen("publish --all", to=self.ci, where="job")
        self.assertEqual([boot.node for card, boot in self.served().scripts.items() if boot != before[card]], ["n500"])
        sent = sum(self.traffic().values())
        print(f"\nfigure: bytes-for-one-node-of-1000 {sent}", flush=True)
        self.assertIn(sent, range(1, 100_000))


class RestrictedKey(ServerCase):
    def setUp(self):
        super().setUp()
        self.fleet = Fleet.of(3)
        self.publish(self.fleet, f"--all --server {SERVER}")
        self.imagegen("boot installed n1")
        self.imagegen("boot arm n2 --yes")
        self.before = self.served()

    def job(self, fleet, options=""):
        self.office.check_out(fleet, "job")
        return self.imagegen(f"publish --all {options}", to=self.ci, where="job")

    def test_it_lists_and_is_refused_all_else(self):
        self.assertIn("rack/n2", self.imagegen("boot list", to=self.ci))
        before = contents(self.office.root)
        for words in ("boot arm n3 --yes", "boot disarm n2", "boot disarm n1", "boot installed n3",
                      "boot retire n1", "boot rollback", "boot collect"):
            self.assertIn("publish", self.refused(words, to=self.ci))
        self.assertEqual(contents(self.office.root), before)

    def test_it_reaches_no_other_root(self):
        self.office.attempt(self.office.line("publish --all", f"{self.ci}-other"))
        self.assertEqual(list(self.office.path.glob("pxe*")), [self.office.root])

    def test_nodes_that_the_checkout_lacks_stay_with_a_note(self):
        said = self.job(Fleet({"n4": Node.number(4)}))
        self.assert_boots(DISK, ARMED, IMAGE, IMAGE)
        for name in self.fleet.nodes:
            self.assertRegex(said, f"note: .*{name}")

    def test_an_armed_node_stays_as_it_is_with_a_note(self):
        (self.office.parts / "image/bzImage").write_text("another installer")
        for key, value in ("edition", 1), ("disk", "other"), ("cards", [mac(9)]):
            fleet = copy.deepcopy(self.fleet)
            setattr(fleet.nodes["n2"], key, value)
            self.assertRegex(self.job(fleet), "note: .*n2")
            self.assertEqual(self.served()[mac(2)], self.before[mac(2)])
            self.assertEqual(self.served()[mac(9)].kind, SILENCE)
        self.assertNotEqual(self.served()[mac(3)].files, self.before[mac(3)].files)

    def test_only_a_node_that_is_not_installed_gets_other_cards(self):
        self.fleet.nodes["n1"].cards, self.fleet.nodes["n3"].cards = [mac(4)], [mac(5)]
        self.assertRegex(self.job(self.fleet), "note: .*n1")
        self.assert_boots(DISK, ARMED, SILENCE, SILENCE, IMAGE)

    def test_loaders_and_settings_stay(self):
        loaders = contents(self.office.root / "current/tftp")
        (self.office.parts / "loaders/undionly.kpxe").write_text("another loader")
        for options in "--server 10.9.0.2", "--dhcp proxy --server 10.9.0.1", "--dhcp none --server 10.9.0.1", "--discover 10.9.200.1-10.9.200.9":
            self.job(self.fleet, options)
            self.assertEqual((self.served().dhcp, self.served().scripts), (self.before.dhcp, self.before.scripts), options)
            self.assertEqual(contents(self.office.root / "current/tftp"), loaders)

    def test_a_key_for_one_fleet_leaves_the_others_alone(self):
        self.publish(Fleet({"t1": Node.number(4)}, name="trial"), "trial")
        before = self.served()[mac(4)]
        self.assertIn("trial", self.refused("publish trial", to=self.ci))
        self.restrict("--fleet rack")
        for words in "publish trial", "boot arm t1 --yes", "boot installed t1", "boot retire trial":
            self.refused(words, to=self.ci)
        self.fleet.nodes["n3"].cards = [mac(4)]
        self.office.check_out(self.fleet)
        for words in "boot rollback", "publish rack", "boot installed --all":
            self.office.attempt(self.office.line(words, self.ci))
            self.assertEqual(self.served()[mac(4)], before, words)
        self.imagegen("boot installed n3", to=self.ci)
        self.assertEqual(self.served()[mac(3)].kind, DISK)


class Guide(ServerCase):
    def test_its_key_lets_its_job_publish_and_not_arm(self):
        guide = (REPOSITORY / "docs/machines/network-boot.md").read_text().replace("/srv/pxe", str(self.office.root))
        self.authorize(re.search(r'restrict,command="[^"]*" ', guide)[0] + (self.home / "ci.pub").read_text())
        (job,) = (block for block in re.findall(r"(?s)```yaml\n(.*?)```", guide) if "imagegen publish" in block)
        self.publish(Fleet.of(1))
        self.imagegen("boot installed n1")
        self.office.check_out(Fleet.of(2), "job")
        self.office.run(re.sub(r"--to \S+?:", "--to ci:", re.search("imagegen publish.*", job)[0]), where="job")
        self.refused("boot arm n2 --yes", to=self.ci, where="job")
        self.assert_boots(DISK, IMAGE)


class Debian(ServerCase):
    def test_an_order_brings_its_system_and_a_job_does_not_replace_that(self):
        fleet = Fleet.of(1, is_debian=True)
        self.office.check_out(fleet)
        self.office.run("imagegen secrets rack")
        self.imagegen("publish --all", to=self.operator)
        self.imagegen("boot arm n1 --yes", to=self.operator)
        armed = self.served()[mac(1)]
        self.assertTrue(list(self.office.root.glob(f"store/sha256/*/{armed.words['imagegen.install']}/install.cpio")))
        fleet.nodes["n1"].edition = 1
        self.office.check_out(fleet, "job")
        self.office.script("bin/mmdebstrap", "exit 1")
        self.imagegen("publish --all", to=self.ci, where="job")
        self.assertEqual(self.served()[mac(1)], armed)
        self.office.run("imagegen lint pxe")
