"""The warnings about a service that restricts sshd's port. Tests/Units/NodeFirewall tries the rules themselves."""

import re

from small_fleet import DEBIAN, INPUTS, MACHINE, SmallFleetCase


class SSHPort(SmallFleetCase):
    def write_site(self, defaults, port, node=""):
        self.write_fleet(defaults + ", firewall: true")
        self.edit("fleet.yaml", "24}}", "24}, mesh: {cidr: 10.21.0.0/24, managed: false}}\n" + INPUTS)
        self.write("service", "ssh", f"existing-unit: sshd.service\nports: {{ssh: {{tcp: 22, {port}}}}}")
        self.write("node", "n1", "addresses: {lan: 10.10.0.11, mesh: 10.21.0.1}\nservices: [ssh]\n" + node)

    def test_the_help_for_a_port_in_another_network_names_the_address_there(self):
        self.write_site(DEBIAN, "network: mesh, from: [peers]")
        (warning,) = self.findings("FL134")
        self.assertIn("ssh connects to 10.10.0.11", warning["message"])
        self.write_site(DEBIAN, "network: mesh, from: [peers]", node=re.search("`(.*)`", warning["help"])[1])
        self.assertEqual(self.findings("FL134"), [])

    def test_the_help_for_a_local_port_names_sources_that_end_the_warning(self):
        self.write_site(DEBIAN, "from: [local]")
        (warning,) = self.findings("FL134")
        self.assertIn("`peers` or the addresses of your operators", warning["help"])
        for source in "peers", "192.0.2.7":
            self.write_site(DEBIAN, f"from: [local, {source}]")
            self.assertEqual(self.findings("FL134"), [], source)

    def test_only_a_port_that_locks_deploy_out_gets_the_warning(self):
        for port, node, count in [("from: [local]", "", 1), ("from: [peers]", "", 0), ("network: lan, from: [peers]", "", 0),
                                  ("network: mesh, from: [peers]", "access: {ssh: n1.vpn.example}", 0),
                                  ("network: mesh, from: [peers]", "access: {port: 2222}", 0)]:
            self.write_site(DEBIAN, port, node=node)
            self.assertEqual(len(self.findings("FL134")), count, (port, node))

    def test_nixos_does_not_open_a_restricted_port_to_everyone(self):
        configuration = self.path / "out/shop/flake/nodes/n1/configuration.nix"
        self.write_site(MACHINE, "from: [peers]")
        self.assertNotIn("FL114", self.type("imagegen build n1"))
        self.assertIn("openFirewall = false", configuration.read_text())
