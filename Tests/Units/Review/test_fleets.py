"""What a review says of fleets."""

import pathlib
import shutil
from typing import ClassVar

from project import ReviewCase

EXAMPLES = pathlib.Path(__file__).resolve().parents[3] / "profiles"
SERVICE = "profiles/shop/services/shop.yaml"


def node(name, number, services):
    return {f"profiles/shop/nodes/{name}.yaml": f"node: {name}\nservices: [{services}]\naddresses: {{lan: 10.1.0.{number}}}\n"}


class Sources(ReviewCase):
    """A program of the repository, released from git."""

    files: ClassVar = {
        "app/server.py": "#!/usr/bin/python3\n",
        "profiles/shop/fleet.yaml": "fleet: {schema: 1, name: shop, imagegen: 0.6.0}\nrelease: {from: git}\nnetworks: {lan: {cidr: 10.1.0.0/24}}\n"
                                    "defaults: {target: {distribution: debian, version: '12'}, firewall: false}\n",
        SERVICE: "service: shop\nprogram: {server: {source: ../../app, executable: server.py}}\ncommand: [{program: server}]\n"
                 "ports: {http: {tcp: 8000}}\n",
        "profiles/shop/services/mail.yaml": "service: mail\nprogram: {mail: {path: /usr/bin/mail}}\ncommand: [{program: mail}]\n",
        **node("web1", 11, "shop"), **node("web2", 12, "shop"), **node("post", 13, "mail"),
    }

    def test_a_changed_source_restarts_its_service_on_the_nodes_that_run_it(self):
        self.write({"app/new.py": "pass\n"})
        self.assertEqual(self.review(), "2 nodes restart units\n- shop/web1, shop/web2: restarts shop.service\n")
        self.user.commit()
        self.assertEqual(self.lines("main HEAD"), ["- shop/web1, shop/web2: restarts shop.service"])
        self.user.run("imagegen review main --fail-on reload", 1)
        self.user.run("imagegen review main --fail-on port --fail-on error")

    def test_a_base_is_reviewed_with_the_fleets_that_use_it(self):
        self.user.run("cd profiles; mkdir base; git mv shop/fleet.yaml shop/services base")
        self.write({"profiles/shop/fleet.yaml": "fleet: {schema: 1, name: shop, imagegen: 0.6.0}\nuses: ../base\n"})
        self.assertEqual(self.user.run("imagegen review main --fail-on restart --fail-on error"), "")
        self.settle()
        self.edit("profiles/base/services/shop.yaml", "ports:", "environment: {MODE: new}\nports:")
        self.assertEqual(self.lines(), ["- shop/web1, shop/web2: restarts shop.service"])

    def test_compressed_bundles_are_compared(self):
        self.edit("profiles/shop/fleet.yaml", "{from: git}", "{from: git, compression: zstd}")
        self.settle()
        self.write({"app/server.py": "#!/usr/bin/python3\n" + "pass\n" * 1000})
        self.assertEqual(self.lines(), ["- shop/web1, shop/web2: restarts shop.service"])

    def test_another_commit_and_a_comment_are_no_change(self):
        self.write({"README": "text\n", "rancher/fleet.yaml": "namespace: shop\n"})
        self.edit(SERVICE, "service: shop\n", "# The shop.\nservice: shop\n")
        self.user.commit()
        self.assertEqual(self.user.run("imagegen review main --fail-on content"), "")

    def test_ports_and_nodes_come_and_go(self):
        self.edit(SERVICE, "8000", "8001")
        self.write(node("web3", 14, "shop"))
        self.user.run("git rm -q profiles/shop/nodes/post.yaml profiles/shop/services/mail.yaml")
        self.assertIn("- shop/post: removed from the fleet\n- shop/web3: added to the fleet\n"
                      "- shop/web1, shop/web2:\n  - opens tcp 8001\n  - closes tcp 8000\n", self.review())

    def test_a_private_port_that_loses_its_rule_is_unprotected_unless_its_unit_ends(self):
        self.edit("profiles/shop/fleet.yaml", "firewall: false", "firewall: true")
        self.edit(SERVICE, "8000", "8000, from: [peers]")
        self.settle()
        self.user.run("imagegen build shop")
        for change, verb in (((SERVICE, "8000", "8001"), "closes"), ((SERVICE, "peers", "clients"), "opens"),
                             (("profiles/shop/fleet.yaml", "true", "false"), "opens")):
            self.edit(*change)
            for said in (self.review(), self.user.run("imagegen diff web1")):
                self.assertIn("stops protecting tcp 8000\n", said)
                self.assertEqual([word for word in ("opens", "closes") if f"{word} tcp 8000" in said], [verb])
            self.user.run("git checkout -q profiles")
        self.write(node("web1", 11, "mail"))
        self.assertIn("closes tcp 8000", self.review())
        self.assertNotIn("stops protecting", self.review())

    def test_a_fleet_that_fails_check_is_named_before_and_after(self):
        self.edit(SERVICE, "command:", "comand:")
        said = self.user.run("imagegen review main --fail-on wipe", 1)
        self.assertIn("- shop no longer passes `imagegen check`", said)
        self.assertRegex(said, rf"- error PR\d+ .*comand.* \({SERVICE}:3\)")
        self.settle()
        self.write({"README": "text\n"})
        self.assertEqual(self.review(), "")
        self.assertIn("profiles/shop is not reviewed", self.user.run("imagegen review main --fail-on wipe"))
        self.edit(SERVICE, "comand:", "command:")
        self.assertIn("- profiles/shop is not reviewed: it fails `imagegen check` at the base: PR",
                      self.user.run("imagegen review main --fail-on wipe", 1))

    def test_the_store_and_the_results_are_neither_needed_nor_changed(self):
        self.user.run("imagegen secrets shop; imagegen build shop")
        self.settle()
        self.write({"app/server.py": "#!/usr/bin/python3\npass\n", "secrets/other/value": "planted\n"})
        before = self.user.files()
        self.assertEqual(self.lines(), ["- shop/web1, shop/web2: restarts shop.service",
                                        "- secrets is not reviewed: review does not read secrets or results"])
        self.assertEqual(self.user.files(), before)

    def test_operators_and_secrets_of_an_encrypted_store_are_named_without_a_key(self):
        self.edit("profiles/shop/fleet.yaml", "defaults:", "secrets: {db: {kind: password}, api: {kind: password}}\ndefaults:")
        self.checkout("guest")
        self.user.run("imagegen secrets shop; imagegen operators add user $KEYS/user.pub")
        self.settle()
        self.user.run("imagegen operators add guest $KEYS/guest.pub; imagegen secrets replace db; imagegen secrets rename api mail")
        for then in ["git add -A; git commit -qm change", "touch README"]:
            said = self.user.run("HOME=/none imagegen review main --fail-on content", 1)
            for line in ["operator guest is added to secrets/shop", "gets other values of db\n", "api of secrets/shop is renamed to mail"]:
                self.assertIn(line, said)
            self.user.run(then)
        self.user.run("imagegen review main --fail-on operator", 1)
        self.settle()
        self.user.run("imagegen secrets replace mail; imagegen review main --fail-on operator; git checkout -q .")
        self.user.run("imagegen operators remove guest")
        self.assertRegex(self.review(), "(?s)operator guest is removed.*gets another key.*sealed again")
        self.assertNotIn("other values", self.review())

    def test_a_bare_repository_in_the_fleet_configures_nothing(self):
        trace = self.stand_in("planted")
        self.write({"profiles/shop/HEAD": "ref: refs/heads/main\n", "profiles/shop/refs/a": "", "profiles/shop/objects/a": "",
                    "profiles/shop/config": "[core]\nrepositoryformatversion = 0\nworktree = .\nfsmonitor = planted\n"})
        self.assertRegex(self.review(), "^1 part is not reviewed\n- profiles/shop/HEAD is not reviewed")
        self.assertFalse(trace.exists())

    def test_a_source_outside_the_repository_is_an_error(self):
        (self.root / "outside").mkdir()
        (self.root / "outside/server.py").write_text("#!/usr/bin/python3\n")
        self.edit(SERVICE, "../../app", "../" * 20 + f"{self.root}/outside".lstrip("/"))
        self.assertEqual(self.codes(), [("FL081", SERVICE)])


class Starter(ReviewCase):
    files: ClassVar = {"server.py": "#!/usr/bin/python3\n"}

    def test_the_fleet_of_an_app_is_reviewed_from_its_first_commit(self):
        self.user.run("chmod +x server.py; git add .; imagegen init profiles/app --app ./server.py --port 8000 --secret TOKEN")
        self.assertRegex(self.review(), r"^1 node is added\n- app/\S+: added to the fleet\n$")
        self.settle()
        self.write({"server.py": "#!/usr/bin/python3\npass\n"})
        self.assertRegex(self.review(), r"^1 node restarts units\n- app/\S+: restarts app.service\n$")


class NixOS(ReviewCase):
    """The example fleet, with payloads and disks."""

    files: ClassVar = {}

    def setUp(self):
        super().setUp()
        shutil.copytree(EXAMPLES / "plasmacloud", self.user.path / "profiles/plasmacloud")
        self.settle()
        self.traces = [self.stand_in(name) for name in ("nix", "nix-instantiate", "nix-build")]

    def test_nodes_with_the_same_effect_share_a_line(self):
        self.edit("profiles/plasmacloud/services/fiberlb.yaml", "wants: [chainfire]", "requires: [chainfire]")
        self.edit("profiles/plasmacloud/nodes/node03.yaml", "root: 80GiB", "root: 70GiB")
        said = self.user.run("imagegen review main --fail-on wipe", 1)
        shared, own = said.split("\n- ")[1:]
        self.assertTrue(shared.startswith(", ".join(f"plasmacloud/node0{number}" for number in (1, 2, 3)) + ":\n"), said)
        self.assertRegex(shared, r"\n  - restarts fiberlb\.service\n")
        self.assertRegex(shared, r"\n  - if chainfire\.service fails, fiberlb\.service now stays down: .*fiberlb\.yaml:9\)")
        self.assertIn("plasmacloud/node03:\n  - wipes /dev/disk/by-id/virtio-plasma-node03 when", own)

    def test_own_modules_are_compared_without_nix(self):
        self.write({"profiles/plasmacloud/own.nix": "{ ... }: {\n  time.timeZone = \"UTC\";\n}\n"})
        self.edit("profiles/plasmacloud/nodes/node01.yaml", "\ndisk:", "\nnix: own.nix\ndisk:")
        self.settle()
        self.edit("profiles/plasmacloud/own.nix", "UTC", "Europe/Paris")
        self.assertEqual(self.lines(), ["- plasmacloud/node01: content: sets the time zone"])
        self.assertFalse(any(trace.exists() for trace in self.traces))
        self.user.run("imagegen check")
        self.assertTrue(any(trace.exists() for trace in self.traces))

    def test_a_fleet_with_its_own_flake_is_named(self):
        self.write({"flake.nix": "{ outputs = _: { }; }\n", "profiles/own/fleet.yaml": "fleet: {schema: 1, name: own, imagegen: 0.6.0}\nflake: ../..\n",
                    "profiles/own/nodes/a.yaml": "node: a\naccess: {ssh: a.example.org}\n"})
        self.assertIn("- own/a: added to the fleet", self.lines())
        self.settle()
        self.write({"hosts/a.nix": "{ }\n"})
        self.assertRegex(self.review(), "- profiles/own is not reviewed: only Nix knows")
        self.user.run("imagegen review main --fail-on reboot", 1)
        self.user.run("imagegen review main --fail-on wipe")
        self.assertFalse(any(trace.exists() for trace in self.traces))
