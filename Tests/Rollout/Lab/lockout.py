"""A release whose firewall would close ssh to its own connection is refused, and the printed edit admits it."""

import re

import nixos_apps
from lab import LabCase

SSH = "service: ssh\nexisting-unit: {unit}\nports: {{ssh: {{tcp: 22, {port}}}}}\n"


def printed_sources(said: str) -> str:
    return re.search(r"write `(from: [^`]*)`", said)[1]


class Debian(LabCase):
    example, fleet, nodes, offered = "Tests/Rollout/Lab/fleets/notes", "shop", {"web1": "10.77.0.11"}, ("nftables",)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        (cls.lab.profiles / "nodes/web2.yaml").unlink()
        cls.lab.edit("fleet.yaml", "defaults:", "  mesh: {cidr: 10.21.0.0/24, managed: false}\ndefaults:\n  firewall: true")
        cls.lab.edit("nodes/web1.yaml", "}", ", mesh: 10.21.0.1}")
        cls.lab.pin()
        cls.lab.deploy()
        cls.lab.edit("nodes/web1.yaml", "services: .*", "services: [notes, ssh]")

    def deploy(self, port, status=0):
        (self.lab.profiles / "services/ssh.yaml").write_text(SSH.format(unit="ssh.service", port=port))
        self.lab.next_version()
        return self.lab.deploy(status=status)

    def refused(self, port):
        history = "imagegen-install status --json | cut -c -200; journalctl -u imagegen-firewall -o cat | wc -l"
        before = self.lab.on("web1", history)
        said = self.deploy(port, 1)
        self.assertIn("error[RO203]", said)
        self.assertEqual(self.lab.on("web1", history), before)
        return said

    def test_sources_without_the_operator_are_refused_and_the_printed_ones_work(self):
        for port in "from: [local]", "from: [198.51.100.7, '2001:db8::/32']":
            self.deploy(printed_sources(self.refused(port)))
            self.assertIn("tcp dport", self.lab.on("web1", "nft list table inet imagegen"))

    def test_a_port_in_another_network_is_refused(self):
        self.assertIn('`access: {ssh: "10.21.0.1"}`', self.refused("network: mesh, from: [clients]"))

    def test_whatever_admits_the_operator_is_accepted(self):
        self.deploy("from: [clients]")
        # The operator of a lab is in none of the fleet's networks, until this route gives it an address there.
        self.lab.run("ip route replace 10.77.0.11 dev br0 src 10.77.0.1")
        for port in "from: [peers]", "from: [10.77.0.0/16]", "network: lan, from: [clients]", "from: [clients]":
            self.deploy(port)


class NixOS(nixos_apps.AppCase):
    def test_sources_without_the_operator_are_refused_and_the_printed_ones_work(self):
        def restrict(port):
            (self.lab.profiles / "services/ssh.yaml").write_text(SSH.format(unit="sshd.service", port=port))

        self.lab.edit("nodes/one.yaml", r"services: \[", "services: [ssh, ")
        restrict("from: [198.51.100.7]")
        said = self.deploy("touch public/page", status=1)
        self.assertIn("error[RO203]", said)
        restrict(printed_sources(said))
        self.assertNotIn("RO203", self.lab.run("imagegen deploy site --dry-run", None))
