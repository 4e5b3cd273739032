"""A NixOS machine fits a profile without a MAC address, and with a firewall of its own modules."""

from servers import APP, ServerCase

IPTABLES = 'networking.firewall.extraCommands = "iptables -A nixos-fw -p tcp --dport 9100 -j nixos-fw-accept";'


class MachineCase(ServerCase):
    def write_machine(self, module=None, **settings):
        self.write_node("web", module, **{"links": None, "outputs-": ["netboot"]} | settings)
        if "links" not in settings:
            self.edit("nodes/web.yaml", "links: null\n", "")

    def errors(self):
        return [(each["code"], each["message"], each["help"]) for each in self.findings(status=1)]

    def network(self):
        self.assertEqual(self.findings(), [])
        self.build()
        return (self.flake / "nodes/web/network.nix").read_text()


class Cards(MachineCase):
    def test_a_fixed_address_needs_the_name_of_its_interface(self):
        self.write_machine(addresses={"lan": "10.20.0.11"})
        ((code, _, advice),) = self.errors()
        self.assertEqual(code, "NX014")
        self.assertIn("`interface: enp1s0`", advice)
        self.write_machine(addresses={"lan": "10.20.0.11"}, interface="enp1s0")
        self.assertIn('Name = "enp1s0";', self.network())

    def test_dhcp_needs_neither(self):
        self.write_machine(addresses={"lan": "dhcp"}, access={"ssh": "web.example.org"})
        self.assertRegex(self.network(), r'(?s)Name = "en\* eth\*";.*anyInterface = true;')

    def test_a_node_that_boots_from_the_network_needs_its_address(self):
        self.write_machine(addresses={"lan": "10.20.0.11"}, interface="enp1s0", **{"outputs-": ["report"]})
        ((_, _, advice),) = self.errors()
        self.assertIn("`outputs-: [netboot]`", advice)

    def test_a_name_that_cannot_stand_for_one_card_is_refused(self):
        address = {"addresses": {"lan": "10.20.0.11"}}
        for settings, cause in (({"interface": "en*"} | address, "is not an interface name"),
                                ({"interface": "eno1", "mac": "52:54:00:20:00:01"} | address, "either `mac` or `interface`"),
                                ({"links": {"a": {"interface": "eno1"} | address, "b": {"interface": "eno1"}}}, "is also the interface"),
                                ({"links": {"a": {"interface": "eno1"}, "br0": {"bridge": ["a"]} | address}}, "for the bridge br0")):
            self.write_machine(**settings)
            self.assertIn(cause, self.errors()[0][1])

    def test_a_vlan_can_be_on_a_named_card(self):
        self.write_machine(links={"port": {"interface": "eno1"}, "office": {"vlan": 20, "on": "port", "addresses": {"lan": "10.20.0.11"}}},
                           disk=None, module='fileSystems."/".device = "/dev/sda1"; boot.loader.grub.device = "/dev/sda";')
        self.assertRegex(self.network(), r'(?s)Name = "eno1";\s*};\s*vlan = \[ "office" \];')


class Firewall(MachineCase):
    def setUp(self):
        super().setUp()
        self.write_service("cache", ports={"data": {"tcp": 11211, "from": ["peers"]}}, **APP)

    def test_the_modules_can_keep_their_rules_for_iptables(self):
        self.write_node("web", IPTABLES, services=["cache"])
        self.assertIn("set `firewall: modules`", self.errors()[0][2])
        self.write_node("web", IPTABLES, services=["cache"], firewall="modules")
        self.assertNotRegex(self.network(), "firewall|nftables|closedPorts")
        for page in "web/report/index.html", "index.html":
            self.assertIn("modules decide", (self.path / "out/site" / page).read_text())

    def test_false_still_switches_the_firewall_off(self):
        self.write_node("web", services=["cache"], firewall=False)
        self.assertRegex(self.network(), r"firewall(\.| = \{\s*)enable = false;")

    def test_the_change_counts_as_opening_the_ports(self):
        self.write_node("web", services=["cache"])
        self.build()
        for firewall, effect in ("modules", "which may open any port"), (False, "which opens all ports"):
            self.write_node("web", services=["cache"], firewall=firewall)
            said = self.type("imagegen diff --fail-on port", 1)
            self.assertIn(effect, said)
            self.assertNotIn("closes", said)

    def test_another_system_has_no_modules(self):
        self.write_node("web", services=[], firewall="modules", target={"nixos": None, "distribution": "debian", "version": "13"})
        self.assertIn("`firewall: false`", self.errors()[0][2])
