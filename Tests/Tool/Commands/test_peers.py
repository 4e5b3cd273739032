"""`from: [peers]` never admits everyone in a network without a `cidr`."""

import re

from small_fleet import DEBIAN
from test_data_defaults import APP, EditCase


class Peers(EditCase):
    def setUp(self):
        super().setUp()
        self.write_fleet(DEBIAN + ", firewall: true")
        self.edit("fleet.yaml", "{cidr: 10.10.0.0/24}", "{}")
        self.write("service", "cache", APP + "ports: {data: {tcp: 6379, from: [peers]}}")

    def describe(self, own, *others):
        self.write("node", "n1", own + "\nservices: [cache]")
        for number, other in enumerate(others, 2):
            self.write("node", f"n{number}", other)

    def admitted(self):
        self.type("imagegen build n1")
        rules = (self.path / "out/shop/n1/files/etc/imagegen/firewall.nft").read_text()
        self.assertIn("tcp dport { 6379 } drop", rules)
        return sorted(set(re.findall(r"(?m)^ *(.*) tcp dport \{ 6379 \} accept", rules)))

    def test_a_lone_node_has_no_peers(self):
        for own in "addresses: {lan: 100.99.1.1}", "addresses: {lan: dhcp}", "":
            self.describe(own)
            self.assertEqual(self.admitted(), [], own)

    def test_a_node_with_dhcp_admits_the_known_addresses(self):
        for own in "addresses: {lan: [100.99.1.1, dhcp]}", "addresses: {lan: dhcp}":
            self.describe(own, "addresses: {lan: 100.99.1.2}")
            self.assertEqual(self.admitted(), ["ip saddr 100.99.1.2"], own)

    def test_a_peer_without_a_known_address_is_an_error_with_the_ways_to_name_it(self):
        for other in "addresses: {lan: dhcp}", "":
            self.describe("addresses: {lan: 100.99.1.1}", "addresses: {lan: 100.99.1.2}", other)
            self.assertIn("cannot admit n3", self.findings("NX013")[0]["message"])
            self.assertLessEqual({"addresses", "cidr", "from"}, set(self.edits("NX013")))
        self.edit("services/cache.yaml", "[peers]", "[100.99.1.3]")
        self.assertEqual(self.admitted(), ["ip saddr 100.99.1.3"])

    def test_a_cidr_stays_the_peers(self):
        self.edit("fleet.yaml", "lan: {}", "lan: {cidr: 100.99.1.0/24}")
        self.describe("addresses: {lan: dhcp}", "addresses: {lan: dhcp}")
        self.assertEqual(self.admitted(), ["ip saddr 100.99.1.0/24"])
