"""What `check` and the report say about who can reach a port."""

import re

from small_fleet import SmallFleetCase

OPEN = ["everyone", "nothing: no firewall"]
LOOPBACK = ["this node", "loopback address"]


class OpenPorts(SmallFleetCase):
    def write_service(self, port: str, argument: str = "{port: http}", more: str = "") -> None:
        self.write("service", "web", f"""program: {{server: {{path: /usr/bin/server}}}}
command: [{{program: server}}, {argument}]
ports: {{http: {{tcp: 8000, {port}}}}}
{more}""")

    def reach(self, node: str = "shop/n1", port: int = 8000) -> list[str]:
        """Returns the cells "Open to" and "Enforced by" of the node's report."""
        self.type(f"imagegen build {node}")
        page = (self.path / "out" / node / "report/index.html").read_text()
        return re.findall("<td[^>]*>(.*?)</td>", re.search(f"(?s)tcp/{port}.*?</tr>", page)[0])[-2:]

    def test_a_private_port_that_nothing_closes_is_refused(self):
        self.write_node("services: [web]")
        for port, argument in ("from: [local]", "{port: http}"), ("from: [peers]", "{listen: http}"), ("", "{listen: http}"):
            with self.subTest(port=port, argument=argument):
                self.write_service(port, argument)
                self.assertIn("error[FL114]", self.type("imagegen build shop/n1", 1))

    def test_the_report_follows_what_is_enforced(self):
        for port, argument, node, reach in (
                ("from: [peers, clients]", "{port: http}", "", OPEN),
                ("from: [local]", "{listen: http}", "", LOOPBACK),
                ("from: [local], socket: true", "serve", "", LOOPBACK),
                ("from: [local]", "{port: http}", "firewall: false", OPEN),
                ("from: [local]", "{port: http}", "firewall: true", ["this node", "firewall"]),
                ("from: [peers]", "{port: http}", "firewall: true", ["10.10.0.0/24", "firewall"])):
            with self.subTest(port=port, argument=argument, node=node):
                self.write_service(port, argument)
                self.write_node("services: [web]\n" + node)
                self.assertEqual((self.findings("FL114"), self.reach()), ([], reach))
                self.assertIn(f"{int(reach[0] != 'this node')} of them open", self.type("cat out/shop/n1/report/index.html"))

    def test_an_address_that_only_a_probe_gets_binds_nothing(self):
        self.write_service("from: [local]", more="health: {ready: {command: [/usr/bin/probe, {listen: http}]}}")
        self.write_node("services: [web]")
        self.assertEqual(len(self.findings("FL114")), 1)

    def test_a_node_without_peers_admits_nobody_to_their_port(self):
        self.write_service("from: [peers]")
        self.write("node", "n1", "services: [web]\nfirewall: true")
        self.assertEqual(self.reach(), ["this node", "firewall"])

    def test_both_fixes_for_peers_in_a_network_without_a_cidr_restrict_the_port(self):
        self.edit("fleet.yaml", "{cidr: 10.10.0.0/24}", "{}")
        self.write("node", "n1", "addresses: {lan: dhcp}\nservices: [web]\nfirewall: true")
        self.write("node", "n2", "addresses: {lan: dhcp}")
        self.write_service("from: [peers]")
        (error,) = self.findings("NX013")
        self.assertRegex(error["help"], "give lan a `cidr`.* addresses or prefixes")

        self.write_service("from: [192.0.2.0/24]")
        self.assertEqual((self.findings("NX013"), self.reach()), ([], ["192.0.2.0/24", "firewall"]))
        self.write_service("from: [peers]")
        self.write_fleet()
        self.assertEqual((self.findings("NX013"), self.reach()), ([], ["10.10.0.0/24", "firewall"]))

    def test_nixos_has_a_firewall_unless_the_profile_turns_it_off(self):
        self.type("""rm -r profiles; imagegen init profiles/shop --nixos; ssh-keygen -q -t ed25519 -N '' -f key
                     sed -i "s|<YOUR_SSH_PUBLIC_KEY>|$(cat key.pub)|" profiles/shop/fleet.yaml
                     echo 'firewall: false' >>profiles/shop/nodes/node02.yaml""")
        self.assertEqual(self.findings("FL114"), [])
        self.assertEqual(self.reach("shop/node01", 9100), ["10.10.0.0/24", "firewall"])
        self.assertEqual(self.reach("shop/node02", 9100), OPEN)
        self.assertRegex(self.type("cat out/shop/index.html"), r"(?s)Nodes without a firewall.*<td[^>]*>node02</td>")

    def test_the_firewall_of_a_starter_closes_its_private_and_all_undeclared_ports(self):
        self.type("""mkdir .ssh app; ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519
                     cd app; git init -q; git config user.name operator; git config user.email operator@my.example
                     echo '#!/bin/sh' >serve; chmod +x serve; git add serve; git commit -qm Start""")
        for options, closed in (("", set()), ("--vm", set()), ("--app serve --port 8000", set()),
                                ("--app serve --port 8000 --domain shop.my.example", {"tcp dport { 2019, 8000 }"})):
            with self.subTest(options):
                output = self.type(f"cd app; git clean -qfdx; imagegen init profiles/shop {options}; imagegen check; imagegen build --all")
                self.assertNotRegex(output, "FL114|PR147")
                rules = self.type("cat app/out/shop/*/files/etc/imagegen/firewall.nft")
                self.assertIn("policy accept", rules)
                self.assertEqual(set(re.findall(r"(\S.*) drop", rules)), closed | {"meta l4proto { tcp, udp }"})
                self.assertIn("tcp dport { 22 } accept", rules)
