"""Unmanaged networks, source addresses, ranges of ports, and nodes behind NAT."""

import json
import re
import shutil

from project import ProjectCase, shell

KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example"
DEBIAN = 'defaults: {target: {distribution: debian, version: "13"}, firewall: true, networkd: true}'
NIXOS = f"""defaults: {{target: {{nixos: "26.11"}}, access: {{authorized-keys: [{KEY}]}}}}
inputs: {{nixpkgs: {{url: "github:NixOS/nixpkgs/nixos-26.11"}}}}"""
CARD = 'mac: "52:54:00:09:00:01"\n'
DISK = "disk: {layout: lvm, device: /dev/disk/by-id/virtio-d1, serial: d1, size: 40GiB, volumes: {root: rest}}\n"
PROGRAM = "program: {server: {path: /opt/server}}\n"
MESH = "mesh: {cidr: 10.21.0.0/24, managed: false}"


class SiteCase(ProjectCase):
    defaults = DEBIAN

    def setUp(self):
        super().setUp()
        shutil.rmtree(self.profiles)
        self.write_fleet()
        self.write_node()

    def write(self, path, text):
        (self.profiles / path).parent.mkdir(parents=True, exist_ok=True)
        (self.profiles / path).write_text(text + "\n")

    def write_fleet(self, network=MESH):
        self.write("fleet.yaml", f"""fleet: {{schema: 1, name: shop, imagegen: 0.6.0}}
release: {{version: 0.1.0, sequence: 1, epoch: 2026-01-01}}
networks: {{lan: {{cidr: 10.9.0.0/24, gateway: 10.9.0.1, dns: [10.9.0.1]}}, {network}}}
{self.defaults}""")

    def write_node(self, network=CARD + "addresses: {mesh: 10.21.0.1, lan: 10.9.0.11}"):
        self.write("nodes/a.yaml", f"node: a\n{network}\nservices: [app]\n" + (DISK if self.defaults == NIXOS else ""))

    def write_service(self, ports, argument="serve", more=""):
        self.write("services/app.yaml", f"service: app\n{PROGRAM}command: [{{program: server}}, {argument}]\nports: {{{ports}}}\n{more}")

    def findings(self, severity="error"):
        document = json.loads(shell("imagegen check --format json", self.path).stdout)
        return [finding for finding in document["diagnostics"] if finding["severity"] == severity]

    def assert_refused(self, code, text):
        """Returns the help of the one error."""
        errors = self.findings()
        self.assertEqual([error["code"] for error in errors], [code], errors)
        self.assertIn(text, errors[0]["message"])
        return errors[0]["help"]

    def output(self, pattern):
        """Builds the fleet, and returns the text of the matching files."""
        self.type("imagegen build --all")
        return "".join(file.read_text() for file in sorted((self.path / "out/shop").glob(pattern)) if file.is_file())


class UnmanagedNetworks(SiteCase):
    def test_the_help_leads_to_an_address_that_no_card_gets(self):
        self.write_service("sql: {tcp: 5432, network: mesh, from: [peers]}", "{listen: sql}")
        self.write_fleet("mesh: {cidr: 10.21.0.0/24}")
        self.write_node(CARD + "addresses: {lan: 10.9.0.11}")
        self.assertIn("`managed: false`", self.assert_refused("FL015", "no address in network mesh"))
        self.write_fleet()
        bond = 'bond: ["52:54:00:09:00:01", "52:54:00:09:00:02"]'
        for network in (CARD + "addresses: {mesh: 10.21.0.1, lan: 10.9.0.11}",
                        f"links: {{lan: {{{bond}, addresses: {{lan: 10.9.0.11}}}}}}\naddresses: {{mesh: 10.21.0.1}}",
                        f"links: {{lan: {{{bond}, addresses: {{lan: 10.9.0.11, mesh: 10.21.0.1}}}}}}"):
            with self.subTest(network):
                self.write_node(network)
                files = self.output("a/files/etc/systemd/network/10-lan*")
                self.assertIn("Address=10.9.0.11/24", files)
                self.assertNotIn("10.21.", files)
                self.assertIn("10.21.0.1:5432", self.output("a/units/app.service"))

    def test_ssh_prefers_a_managed_address(self):
        self.write_service("")
        self.type("imagegen secrets shop")
        self.assertIn("host 10.9.0.11 port 22", self.type("imagegen status shop", status=3))
        self.write_node(CARD + "addresses: {mesh: 10.21.0.1, lan: dhcp}")
        self.assertIn("host 10.21.0.1 port 22", self.type("imagegen status shop", status=3))

    def test_the_own_name_leads_into_the_tunnel_only_where_a_service_needs_that(self):
        for argument, line in (("{listen: web}", "10.9.0.11 a"), ('{address: web, as: "{address}"}', "10.21.0.1 a"),
                               ('{each: app, port: web, as: "{host}"}', "10.21.0.1 a")):
            with self.subTest(argument):
                self.write_service("web: {tcp: 8080, from: [clients]}", argument)
                self.assertIn(line, self.output("a/files/etc/hosts"))
        self.write_service("web: {tcp: 8080, from: [clients]}", "{listen: web}", "health: {ready: {http: web}}")
        self.write_node(CARD + "addresses: {mesh: 10.21.0.1, lan: dhcp}")
        self.assertNotIn("10.21.0.1", self.output("a/files/etc/[hi]*"))

    def test_a_card_needs_an_address_besides_the_tunnels(self):
        self.write_service("")
        self.write_node(CARD + "addresses: {mesh: 10.21.0.1}")
        self.assertIn("lan: dhcp", self.assert_refused("FL061", "only in unmanaged networks"))
        self.write_node(CARD + "addresses: {mesh: 10.21.0.1, lan: dhcp}")
        self.assertEqual(self.findings(), [])

    def test_a_managed_address_cannot_stand_beside_links(self):
        self.write_service("")
        self.write_node(f"links: {{lan: {{{CARD.strip()}}}}}\naddresses: {{lan: 10.9.0.11, mesh: 10.21.0.1}}")
        self.assertIn("addresses only works on a node without links", str(self.findings()))

    def test_what_would_have_no_effect_or_listen_everywhere_is_refused(self):
        self.write_service("sql: {tcp: 5432, network: mesh, from: [peers]}", "{listen: sql}")
        for settings, text in (("", "no cidr"), ("cidr: 10.21.0.0/24, mtu: 1420", "mtu has no effect"),
                               ("cidr: 10.21.0.0/24, gateway: 10.21.0.9", "gateway has no effect")):
            self.write_fleet(f"mesh: {{managed: false, {settings}}}")
            self.assert_refused("FL130", text)
        self.write_fleet()
        self.write_node(CARD + "addresses: {lan: 10.9.0.11, mesh: dhcp}")
        self.assert_refused("FL130", "needs a fixed address")

    def test_references_names_and_certificates_have_the_address(self):
        self.write_fleet(MESH + "}\nauthorities: {cluster: {}")
        self.write_service("api: {tcp: 8443, network: mesh, from: [peers]}", '{each: app, port: api, as: "{host}={address}"}',
                           "credentials: {tls: {certificate: cluster}}")
        self.write("nodes/b.yaml", "node: b\nnetworkd: false\naddresses: {mesh: 10.21.0.2}\nservices: [app]")
        self.type("imagegen secrets shop")
        self.assertIn("b=10.21.0.2", self.output("a/units/app.service"))
        self.assertIn("10.21.0.2 b", self.output("a/files/etc/hosts"))
        self.assertIn("IP Address:10.21.0.1", self.type("for file in $(find secrets/shop/a -name '*.crt'); do openssl x509 -text -in $file; done"))

    def test_names_lead_into_the_tunnel_where_a_reference_or_a_cluster_needs_it(self):
        self.write_node(CARD + "addresses: {lan: 10.9.0.11, mesh: 10.21.0.1}")
        self.write("nodes/b.yaml", "node: b\nnetworkd: false\naddresses: {lan: 10.9.0.12, mesh: 10.21.0.2}\nservices: [app]")
        for over, line in (("", "10.9.0.12 b"), ("over: mesh, ", "10.21.0.2 b")):
            self.write_service("api: {tcp: 8443, from: [peers]}", f'{{each: app, port: api, {over}as: "{{host}}"}}')
            self.assertIn(line, self.output("a/files/etc/hosts"))
        self.write_fleet(MESH + "}\ngroups: {app: {service: app, voters: [a, b, c]}")
        self.edit("fleet.yaml", "firewall: true", "firewall: true, mode: bootstrap")
        self.write("nodes/c.yaml", "node: c\nnetworkd: false\naddresses: {lan: 10.9.0.13, mesh: 10.21.0.3}\nservices: [app]")
        self.write_service("api: {tcp: 8443, network: mesh, from: [peers]}")
        self.assertIn("10.21.0.2 b", self.output("a/files/etc/hosts"))

    def test_a_port_for_clients_of_the_network_needs_a_firewall_and_the_report_names_the_network(self):
        self.write_service("web: {tcp: 8080, network: mesh, from: [clients]}")
        self.assertIn("everyone through mesh", self.output("a/report/index.html"))
        self.edit("fleet.yaml", "firewall: true, ", "")
        self.assertIn("FL114", [error["code"] for error in self.findings()])


class UnmanagedNetworksOnNixOS(SiteCase):
    defaults = NIXOS

    def test_the_card_the_boot_scripts_and_the_installation_ignore_the_address(self):
        self.write_service("sql: {tcp: 5432, network: mesh, from: [peers]}", "{listen: sql}", "health: {ready: {http: sql}}")
        self.assertNotIn("10.21.0.1/", self.output("flake/nodes/a/network.nix"))
        self.assertIn("root@10.9.0.11", self.output("a/install.json"))
        self.assertIn("http://10.21.0.1:5432/", self.output("flake/nodes/a/*"))
        for addresses in ("10.9.0.11", "dhcp"):
            self.write_node(CARD + f"addresses: {{mesh: 10.21.0.1, lan: {addresses}}}")
            for pattern in ("a/install.json", "a/netboot/*", "a/vm/*"):
                self.assertNotIn("10.21.", self.output(pattern))


class SourcesAndRanges(SiteCase):
    def test_both_are_in_the_firewall_and_the_report(self):
        self.write_service('metrics: {tcp: 9100, from: [198.51.100.7, "2001:DB8::/32"]}, data: {tcp: "30000-32767", from: [peers]}')
        rules = self.output("a/files/etc/imagegen/firewall.nft")
        for rule in ("ip saddr 198.51.100.7 tcp dport { 9100 } accept", "ip6 saddr 2001:db8::/32 tcp dport { 9100 } accept",
                     "ip saddr 10.9.0.0/24 tcp dport { 30000-32767 } accept", "tcp dport { 9100, 30000-32767 } drop"):
            self.assertIn(rule, rules)
        self.assertRegex(self.output("a/report/index.html"), r"(?s)198.51.100.7/32, 2001:db8::/32.*tcp/30000-32767")
        self.assertEqual(self.type("tar -xOf out/shop/a/bundle/*.tar imagegen-bundle"), "imagegen.bundle/5\n")

    def test_mistakes_are_refused_with_their_fix(self):
        for port, code, text, fix in (
                ("tcp: 32767-30000", "PR022", "ends before it begins", "30000-32767"),
                ("tcp: 1-65536", "PR022", "is not a port", ""),
                ("tcp: 80, from: [198.51.100.7/24]", "PR022", "host bits", "198.51.100.0/24"),
                ("tcp: 80, from: [office.example]", "PR022", "not an address", ""),
                ('tcp: 80, from: ["::ffff:198.51.100.7"]', "PR022", "IPv4-mapped", ""),
                ("tcp: 80, from: [mesh]", "PR022", "is not local", "`network`"),
                ("tcp: 80, from: [peer]", "PR022", "is not local", "peers"),
                ('tcp: 80, network: lan, from: ["2001:db8::7"]', "FL132", "no IPv6 address", "`network`")):
            with self.subTest(port):
                self.write_service(f"web: {{{port}}}")
                self.assertIn(fix, self.assert_refused(code, text))

    def test_a_source_outside_the_tunnel_gets_a_warning_whose_help_admits_it(self):
        self.write_service("web: {tcp: 80, network: mesh, from: [peers, 198.51.100.7, 10.21.0.9]}")
        warning, = (finding for finding in self.findings("warning") if finding["code"] == "FL133")
        self.assertIn("198.51.100.7", warning["message"])
        self.write_service(f"web: {{tcp: 80, from: [{re.search('write ([0-9./]+)', warning['help'])[1]}, 198.51.100.7]}}")
        self.assertNotIn("FL133", str(self.findings("warning")))
        self.assertIn("ip saddr 198.51.100.7 tcp dport { 80 } accept", self.output("a/files/etc/imagegen/firewall.nft"))

    def test_a_range_is_refused_where_one_number_is_needed(self):
        data = "data: {tcp: 30000-30100, from: [peers]}"
        for ports, argument, more in (
                (data, "{port: data}", ""), (data, "{listen: data}", ""), (data, '{address: data, as: "{address}:{port}"}', ""),
                (data, '{each: app, port: data, as: "{address}:{port}"}', ""), (data, "serve", "health: {ready: {tcp: data}}"),
                (data, "serve", "try-first: true"), ("data: {tcp: 30000-30100, socket: true}", "serve", "")):
            with self.subTest(argument=argument, more=more):
                self.write_service(ports, argument, more)
                self.assert_refused("PR200", "data is the range 30000-30100")
        self.write_service(data, '{each: app, port: data, as: "{address}"}')
        self.assertEqual(self.findings(), [])

    def test_ranges_conflict_where_they_overlap(self):
        for other, conflicts in (("tcp: 30050", True), ("tcp: 29000-30000", True), ("tcp: 30101-30200", False), ("udp: 30050", False)):
            with self.subTest(other):
                self.write_service(f"data: {{tcp: 30000-30100}}, other: {{{other}}}")
                self.assertEqual([error["code"] for error in self.findings()], ["FL010"] * conflicts)

    def test_a_range_must_not_close_ssh(self):
        self.write("services/app.yaml", "service: app\nexisting-unit: app.service\nports: {low: {tcp: 20-25, from: [peers]}}")
        self.assert_refused("FL131", "would close port 22")
        self.write_service("below: {tcp: 20-21}, above: {tcp: 23-3000}, datagrams: {udp: 20-25}")
        self.assertEqual(self.findings(), [])
        self.write_node(CARD + "addresses: {lan: 10.9.0.11}\naccess: {port: 2222}")
        self.assert_refused("FL131", "would close port 2222")


class ReferencesToSources(SiteCase):
    """Node a refers to a port of b, which admits only certain addresses. Both are in the LAN and in the tunnel."""

    def setUp(self):
        super().setUp()
        self.write_node(CARD + "addresses: {lan: 10.9.0.11, mesh: 10.21.0.1}")
        self.write("nodes/b.yaml", "node: b\nnetworkd: false\naddresses: {lan: 10.9.0.12, mesh: 10.21.0.2}\nservices: [cache]")
        self.write_service("", '{each: cache, port: api, as: "{host}={address}"}')

    def admit(self, sources):
        self.write("services/cache.yaml", f"service: cache\nexisting-unit: cache\nports: {{api: {{tcp: 11211, from: [{sources}]}}}}")

    def test_the_address_and_the_name_lead_into_a_network_that_is_admitted(self):
        self.write_fleet(MESH + ', mesh6: {cidr: "fd00:21::/64", managed: false}')
        self.edit("nodes/a.yaml", "10.21.0.1", '10.21.0.1, mesh6: "fd00:21::1"')
        self.edit("nodes/b.yaml", "10.21.0.2", '10.21.0.2, mesh6: "fd00:21::2"')
        for sources, address in (("10.21.0.0/24, 198.51.100.7", "10.21.0.2"), ('"fd00:21::/64"', "fd00:21::2"),
                                 ("10.21.0.9, 10.9.0.0/24", "10.9.0.12"), ("10.0.0.0/8", "10.9.0.12"), ("peers, 10.21.0.1", "10.9.0.12")):
            with self.subTest(sources):
                self.admit(sources)
                self.assertRegex(self.output("a/units/app.service"), rf"b=\[?{address}")
                self.assertIn(f"{address} b", self.output("a/files/etc/hosts"))

    def test_a_network_that_is_not_admitted_is_refused_with_one_that_is(self):
        self.admit("10.21.0.0/24")
        self.edit("services/app.yaml", "port: api,", "port: api, over: lan,")
        advice = self.assert_refused("FL020", "closes port api of cache to a in network lan")
        self.edit("services/app.yaml", "over: lan", re.search("`(over: .*?)`", advice)[1])
        self.assertIn("b=10.21.0.2", self.output("a/units/app.service"))

    def test_a_router_of_the_site_keeps_the_source_address(self):
        self.write_fleet("rack1: {cidr: 10.1.0.0/24, gateway: 10.1.0.1, site: dc}, rack2: {cidr: 10.2.0.0/24, gateway: 10.2.0.1, site: dc}")
        self.write_node("networkd: false\naddresses: {lan: 10.9.0.11, rack1: 10.1.0.11}")
        self.edit("nodes/b.yaml", "mesh: 10.21.0.2", "rack2: 10.2.0.12")
        self.admit("10.1.0.0/24")
        self.assertIn("b=10.2.0.12", self.output("a/units/app.service"))

    def test_the_members_of_a_cluster_meet_in_the_admitted_network(self):
        self.write_fleet(MESH + "}\ngroups: {cache: {service: cache, voters: [a, b, c]}")
        self.edit("fleet.yaml", "firewall: true", "firewall: true, mode: bootstrap")
        self.edit("nodes/a.yaml", "[app]", "[cache]")
        self.write("nodes/c.yaml", "node: c\nnetworkd: false\naddresses: {lan: 10.9.0.13, mesh: 10.21.0.3}\nservices: [cache]")
        self.admit("10.21.0.0/24, 198.51.100.7")
        self.assertIn("10.21.0.2 b", self.output("a/files/etc/hosts"))
        self.assertNotIn("10.9.0.12", self.type("tar -xOf out/shop/a/bundle/*.tar manifest.json"))

    def test_a_node_announces_the_address_at_which_the_others_reach_it(self):
        self.edit("nodes/b.yaml", "[cache]", "[app]")
        self.write_service("api: {tcp: 2380, from: [10.21.0.0/24, 198.51.100.7]}",
                           '{address: api, as: "own={address}"}, {each: app, port: api, as: "{address}", join: "+"}')
        self.assertIn("own=10.21.0.1 10.21.0.1+10.21.0.2", self.output("a/units/app.service").replace('"', ""))
        self.assertIn("10.21.0.1 a", self.output("a/files/etc/hosts"))


class Changes(SiteCase):
    def compare(self, before, after):
        """Returns the ports that `diff` says are opened and closed."""
        self.write_service(f"web: {{{before}}}")
        self.type("imagegen build --all")
        self.write_service(f"web: {{{after}}}")
        node = json.loads(self.type("imagegen diff --format json 2>/dev/null"))["nodes"][0]
        return node["opens"], node["closes"]

    def test_a_wider_source_is_an_opened_port_and_a_narrower_one_a_closed_port(self):
        for narrow, wide in (("from: [198.51.100.7]", "from: [198.51.100.0/24]"), ('from: [peers]', 'from: [peers, "2001:db8::7"]'),
                             ("from: [198.51.100.7]", "from: [clients]"), ("network: mesh, from: [clients]", "from: [clients]")):
            with self.subTest(narrow=narrow, wide=wide):
                self.assertEqual(self.compare("tcp: 9100, " + narrow, "tcp: 9100, " + wide), (["tcp 9100"], []))
                self.assertEqual(self.compare("tcp: 9100, " + wide, "tcp: 9100, " + narrow), ([], ["tcp 9100"]))

    def test_only_the_difference_of_two_ranges_is_opened_or_closed(self):
        narrow, wide = "udp: 30000-30100, from: [clients]", "udp: 29999-30200, from: [clients]"
        self.assertEqual(self.compare(narrow, wide), (["udp 29999", "udp 30101-30200"], []))
        self.assertEqual(self.compare(wide, narrow), ([], ["udp 29999", "udp 30101-30200"]))

    def test_review_names_the_new_source(self):
        self.write_service("web: {tcp: 30000-30100, from: [198.51.100.7]}")
        self.type("git init -q; git add profiles; git -c user.name=test -c user.email=test@example.org commit -qm Start")
        self.edit("services/app.yaml", "198.51.100.7", "198.51.100.0/24")
        said = self.type("imagegen review HEAD --fail-on port", status=1)
        self.assertIn("opens tcp 30000-30100", said)
        self.assertIn("tcp 30000-30100: 198.51.100.7 -> 198.51.100.0/24", said)


class ChangesOnNixOS(Changes):
    defaults = NIXOS

    def test_ranges_and_sources_in_a_module_count_too(self):
        self.write_service("")
        self.write_node(CARD + "addresses: {lan: 10.9.0.11}\nnix: own.nix")
        self.write("own.nix", """{ networking.firewall = { allowedUDPPortRanges = [ { from = 6000; to = 6010; } ];
            extraInputRules = "ip saddr { 10.0.0.1, 10.0.0.2 } tcp dport 7000 accept"; }; }""")
        self.type("imagegen build --all")
        self.edit("own.nix", "6010", "6020")
        self.edit("own.nix", "10.0.0.2", "10.0.0.0/24")
        self.assertEqual(json.loads(self.type("imagegen diff --format json 2>/dev/null"))["nodes"][0]["opens"], ["tcp 7000", "udp 6011-6020"])


class NodesBehindNAT(SiteCase):
    def setUp(self):
        super().setUp()
        self.write_fleet("internet: {}")
        self.write_node(CARD + "addresses: {lan: 10.9.0.11}")
        self.write_service("", '{each: exporter, port: metrics, as: "{host}={address}:{port}"}')
        self.write("nodes/vps.yaml", "node: vps\nnetworkd: false\naddresses: {internet: 203.0.113.20}\nservices: [exporter]")
        self.write("services/exporter.yaml", "service: exporter\nexisting-unit: exporter\nports: {metrics: {tcp: 9100, from: [clients]}}")

    def test_a_reference_has_the_public_address(self):
        self.assertIn("vps=203.0.113.20:9100", self.output("a/units/app.service"))
        self.assertIn("203.0.113.20 vps", self.output("a/files/etc/hosts"))

    def test_the_public_port_must_admit_the_router(self):
        self.edit("services/exporter.yaml", "[clients]", "[peers]")
        self.assertIn("public address", self.assert_refused("FL020", "over the internet"))
        self.edit("services/exporter.yaml", "[peers]", "[peers, 198.51.100.7]")
        self.assertEqual(self.findings(), [])

    def test_the_node_needs_a_gateway(self):
        self.edit("fleet.yaml", " gateway: 10.9.0.1,", "")
        self.assertIn("`gateway`", self.assert_refused("FL020", "no common network"))

    def test_a_public_network_with_a_cidr_needs_a_gateway_too(self):
        self.write_fleet("internet: {cidr: 203.0.113.0/24}")
        self.assertIn("give network internet a `gateway`", self.assert_refused("FL020", "no common network"))
        self.write_fleet("internet: {cidr: 203.0.113.0/24, gateway: 203.0.113.1}")
        self.assertEqual(self.findings(), [])
        self.assertNotIn("no effect", str(self.findings("note")))

    def test_the_help_for_the_other_direction_is_a_vpn_and_works(self):
        self.edit("nodes/a.yaml", "[app]", "[exporter]")
        self.edit("nodes/vps.yaml", "[exporter]", "[app]")
        advice = self.assert_refused("FL020", "no common network")
        self.assertEqual(re.findall("`(.*?)`", advice), ["managed: false"])
        self.write_fleet("internet: {}, " + MESH)
        self.edit("nodes/a.yaml", "10.9.0.11", "10.9.0.11, mesh: 10.21.0.1")
        self.edit("nodes/vps.yaml", "203.0.113.20", "203.0.113.20, mesh: 10.21.0.2")
        self.assertIn("a=10.21.0.1:9100", self.output("vps/units/app.service"))

    def test_over_leads_past_the_tunnel_to_the_public_address(self):
        self.write_fleet("internet: {}, " + MESH)
        self.edit("nodes/a.yaml", "10.9.0.11", "10.9.0.11, mesh: 10.21.0.1")
        self.edit("nodes/vps.yaml", "203.0.113.20", "203.0.113.20, mesh: 10.21.0.2")
        self.edit("services/exporter.yaml", "[clients]", "[198.51.100.7]")
        self.edit("services/app.yaml", "port: metrics,", "port: metrics, over: internet,")
        self.assertIn("vps=203.0.113.20:9100", self.output("a/units/app.service"))
        self.assertIn("203.0.113.20 vps", self.output("a/files/etc/hosts"))
        self.edit("services/exporter.yaml", "ports: {", "ports: {admin: {tcp: 9101, from: [peers]}, ")
        self.edit("services/app.yaml", "{each:", '{each: exporter, port: admin, as: "{host}"}, {each:')
        self.assertIn("{address}", self.assert_refused("FL020", "cannot lead to both"))
        self.edit("services/app.yaml", '"{host}"', '"{address}"')
        self.assertIn(" 10.21.0.2 ", self.output("a/units/app.service"))

    def test_a_node_in_the_same_network_must_be_among_the_sources(self):
        self.edit("nodes/vps.yaml", "internet: 203.0.113.20", "lan: 10.9.0.20")
        self.edit("services/exporter.yaml", "[clients]", "[10.9.0.12]")
        self.assert_refused("FL020", "closes port metrics of exporter to a")
        self.edit("services/exporter.yaml", "10.9.0.12", "10.9.0.8/29")
        self.assertEqual(self.findings(), [])
