"""What `check` says about two listeners on one port, and whether the kernel agrees."""

import re
import shlex

from small_fleet import SmallFleetCase

NIXOS = """disk: {layout: single-ext4, device: /dev/disk/by-id/virtio-n1, size: 50GiB, volumes: {root: rest}}
mac: "52:54:00:00:00:01"
access: {authorized-keys: [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example]}
"""
INPUTS = """inputs:
  nixpkgs: {url: "github:NixOS/nixpkgs/nixos-26.11"}
  disko: {url: "github:nix-community/disko/latest", follows: [nixpkgs]}
"""
BIND = """import socket, sys
servers = [socket.create_server((word.split(":")[0], int(word.split(":")[1]))) for word in sys.argv[1:]]"""


class PortConflicts(SmallFleetCase):
    def write_service(self, name: str, port: str, argument: str) -> None:
        self.write("service", name, f"""program: {{server: {{path: /opt/{name}/server}}}}
command: [{{program: server}}, {argument}]
ports: {{main: {{{port}}}}}""")

    def severities(self) -> list[str]:
        return [finding["severity"] for finding in self.findings("FL010")]

    def assert_can_listen(self, *other_addresses: str) -> None:
        """Binds the addresses in the node's units, and the others, in a network that has only the node's address."""
        addresses = re.findall(r"ExecStart=\S+/server (\S+)", self.type("imagegen build n1; cat out/shop/n1/units/*"))
        self.assertEqual(len(addresses) + len(other_addresses), 2)
        script = f"ip link set lo up; ip address add 10.10.0.11/24 dev lo; python3 -c {shlex.quote(BIND)} $0 $1"
        self.type(f"unshare -rn sh -ec {shlex.quote(script)} {' '.join([*addresses, *other_addresses])}")

    def test_the_help_for_the_resolvers_port_leads_to_an_address_that_is_free(self):
        self.write_fleet('target: {nixos: "26.11"}')
        self.edit("fleet.yaml", "defaults:", INPUTS + "defaults:")
        self.write_node(NIXOS + "services: [dns]")
        self.write_service("dns", "tcp: 53, from: [clients]", "{port: main}")
        self.assertEqual(self.severities(), ["warning"])
        self.assertIn("set the port's `network`", self.findings("FL010")[0]["help"])
        self.edit("services/dns.yaml", "tcp: 53", "tcp: 53, network: lan")
        self.assertEqual(self.severities(), ["note"])
        self.edit("services/dns.yaml", "{port: main}", re.search("`(.*?)`", self.findings("FL010")[0]["help"])[1])
        self.assertEqual(self.severities(), [])
        self.assert_can_listen("127.0.0.53:53")

    def test_two_services_share_a_number_once_both_are_told_different_addresses(self):
        self.write_node("services: [inner, outer]\nfirewall: false")
        self.write_service("inner", "tcp: 8000, from: [local]", "{port: main}")
        self.write_service("outer", "tcp: 8000, network: lan, from: [clients]", "{listen: main}")
        (finding,) = self.findings("FL010")
        self.assertEqual((finding["severity"], finding["help"]), ("error", "give inner its address with `{listen: main}`"))
        self.edit("services/inner.yaml", "{port: main}", "{listen: main}")
        self.assertEqual(self.severities(), [])
        self.assert_can_listen()
        self.edit("services/outer.yaml", "network: lan, ", "")
        self.assertEqual(self.severities(), ["error"])

    def test_ports_in_different_networks_are_never_refused(self):
        self.edit("fleet.yaml", "networks: {", "networks: {wan: {cidr: 10.20.0.0/24}, ")
        self.write("node", "n1", "addresses: {lan: 10.10.0.11, wan: 10.20.0.11}\nservices: [inner, outer]\nfirewall: false")
        self.write_service("outer", "tcp: 8000, network: wan, from: [clients]", "{listen: main}")
        for argument, severities in (("{listen: main}", []), ("{port: main}", ["note"])):
            self.write_service("inner", "tcp: 8000, network: lan, from: [clients]", argument)
            self.assertEqual(self.severities(), severities)
