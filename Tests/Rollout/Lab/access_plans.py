"""The plan says who gains and loses access and which services end, in the same words on Debian and on NixOS."""

import json
import re

import nixos_identity
from lab import LabCase

APP = """service: app
program: {sh: {path: /bin/sh}}
command: [{program: sh}, -c, exec sleep infinity]
sandbox: {preset: none}
ports: {api: {tcp: 9100, from: [%s]}}
"""


class Plans:
    """The tests for both systems. They build on one another, and need `write_node` and `next_release`."""

    def write_app(self, sources):
        (self.lab.profiles / "services").mkdir(exist_ok=True)
        (self.lab.profiles / "services/app.yaml").write_text(APP % sources)

    def new_key(self, name):
        self.lab.run(f'ssh-keygen -q -t ed25519 -N "" -C {name}@example -f "$LAB/{name}"')
        return (self.lab.directory / f"{name}.pub").read_text().strip()

    def run_unwrapped(self, line):
        """What a command says, with each wrapped remark on one line."""
        return re.sub(r"\n  (?=\w)", " ", self.lab.run(line))

    def plan(self):
        self.next_release()
        return self.run_unwrapped(f"imagegen deploy {self.lab.fleet} --dry-run")

    def test_1_ports_and_logins_are_named_and_so_is_their_way_back(self):
        self.write_app("peers")
        self.write_node(services=["app"])
        self.assertIn("tcp 9100: nobody -> 10.77.0.0/24", self.plan())
        self.lab.deploy()
        self.write_app("198.51.100.7")
        self.write_node(services=["app"], keys=[self.new_key("ada")])
        self.assertRegex(self.plan(), r"gains access as root: SHA256:\S+ ada@example\n.*tcp 9100: 10.77.0.0/24 -> 198.51.100.7\n")
        (node,) = json.loads(self.lab.run(f"imagegen deploy {self.lab.fleet} --dry-run --format json 2>/dev/null"))["plans"][0]["nodes"]
        self.assertEqual([(port["port"], port["opens"], port["closes"]) for port in node["ports"]], [("tcp 9100", True, True)])
        self.assertIn("ada@example", node["granted"][0])
        self.lab.deploy()
        self.assertRegex(self.run_unwrapped(f"imagegen rollback {self.lab.fleet} --dry-run"),
                         r"loses access as root: SHA256:\S+ ada@example\n.*tcp 9100: 198.51.100.7 -> 10.77.0.0/24\n")

    def test_2_a_release_without_such_a_change_names_none(self):
        self.assertNotRegex(self.plan(), "access|tcp|no longer runs|description")

    def test_3_a_service_that_ends_is_named(self):
        self.write_node(services=[])
        said = self.plan()
        for words in "stops app.service", "no longer runs app", "tcp 9100: 198.51.100.7 -> nobody", "loses access as root":
            self.assertIn(words, said)


class Debian(Plans, LabCase):
    example, fleet, nodes, offered = "Tests/Rollout/Lab/fleets/notes", "shop", {"web1": "10.77.0.11"}, ("nftables",)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        (cls.lab.profiles / "nodes/web2.yaml").unlink()
        cls.lab.pin()
        cls.lab.deploy()
        cls.profile = (cls.lab.profiles / "nodes/web1.yaml").read_text()

    def write_node(self, services, keys=()):
        (self.lab.profiles / "nodes/web1.yaml").write_text(self.profile)
        keys = [(self.lab.directory / "operator.pub").read_text().strip(), *keys]
        self.lab.edit("nodes/web1.yaml", "services: .*",
                      f"services: {json.dumps(['notes', *services])}\nfirewall: true\naccess: {json.dumps({'authorized-keys': keys})}")

    def next_release(self):
        self.lab.next_version()

    def test_4_a_rollback_says_that_a_key_stays_in_its_user_s_own_file(self):
        self.lab.on("web1", f"echo '{(self.lab.directory / 'ada.pub').read_text().strip()}' >>/root/.ssh/authorized_keys")
        said = self.run_unwrapped("imagegen rollback shop --yes")
        self.assertRegex(said, "keeps access as root: .* ada@example, through that user's own authorized_keys")
        self.assertNotIn("loses access", said)
        self.lab.on("web1", "grep -q '^ssh.* ada@example' /root/.ssh/authorized_keys")

    def test_5_a_rollback_names_the_service_that_it_brings_back(self):
        self.write_node(services=[])
        self.next_release()
        self.lab.deploy()
        self.assertIn("update; starts app\n", self.run_unwrapped("imagegen rollback shop --dry-run"))

    def test_6_a_release_without_a_description_is_said_to_have_none(self):
        self.lab.on("web1", 'rm "$(readlink -f /etc/imagegen/release.json)"')
        self.next_release()
        self.assertIn("its release has no description, so the plan cannot say which ports open or close",
                      self.run_unwrapped("imagegen deploy shop --dry-run --skip ND041"))


class NixOS(Plans, nixos_identity.SingleNodeCase):
    @classmethod
    def write_node(cls, services=(), keys=(), **settings):
        keys = [(cls.lab.directory / "operator.pub").read_text().strip(), *keys]
        super().write_node(access={"authorized-keys": keys}, services=list(services), **settings)

    def next_release(self):
        self.write_module()

    def test_4_a_reboot_hides_no_service_that_ends(self):
        self.write_node(services=[])
        self.write_module('boot.kernelParams = [ "quiet" ];')
        said = self.run_unwrapped("imagegen deploy bare --dry-run --reboot needed")
        for words in "reboots, and boots it once", "stops app.service", "no longer runs app", "loses access as root":
            self.assertIn(words, said)

    def test_5_the_programs_with_another_version_are_named(self):
        package = """environment.systemPackages = [ (derivation { name = "tool-%s"; system = "x86_64-linux"; builder = "/bin/busybox";
            args = [ "sh" "-ec" "/bin/busybox mkdir -p $out/bin; : >$out/bin/tool" ]; }) ];"""
        self.write_module(package % "1.0")
        self.assertNotIn("other versions", self.lab.deploy())
        self.write_module(package % "1.1")
        self.assertIn("other versions: tool 1.0 -> 1.1\n", self.run_unwrapped("imagegen deploy bare --dry-run"))
