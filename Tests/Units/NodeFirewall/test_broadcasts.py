"""A real DHCP client and dnsmasq judge the warning about broadcasts that the firewall drops."""

import itertools
import pathlib
import re
import subprocess
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tool/Commands"))

from small_fleet import DEBIAN, SmallFleetCase

# The client asks as often as its first argument says. An answer ends the wait at once.
EXCHANGE = """mount -t tmpfs tmpfs /run
ip netns add client
ip link add name lan up type veth peer name eth0 netns client
ip address add 10.10.0.11/24 dev lan
ip -netns client link set eth0 up
nft -f out/shop/n1/files/etc/imagegen/firewall.nft
dnsmasq --no-daemon --conf-file=/dev/null --port=0 --no-ping --leasefile-ro --dhcp-range=10.10.0.100,10.10.0.200 2>/run/log &
until grep -q 'IP range' /run/log; do kill -0 $!; sleep 0.05; done
ip netns exec client busybox udhcpc -i eth0 -n -q -t "$1" -T 1 -s /bin/true"""


class DHCP(SmallFleetCase):
    def write_port(self, keys):
        self.write("service", "dhcp", f"existing-unit: dnsmasq.service\nports: {{dhcp: {{udp: 67, {keys}}}}}")

    def gets_lease(self, is_expected):
        self.type("imagegen build n1")
        isolated = ["unshare", "--map-root-user", "--net", "--mount", "--pid", "--fork", "--kill-child"]
        result = subprocess.run([*isolated, "sh", "-ec", EXCHANGE, "exchange", "60" if is_expected else "2"], cwd=self.path,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        self.assertRegex(result.stdout, "lease of .* obtained|no lease")
        return result.returncode == 0

    def test_the_warning_comes_if_a_client_gets_no_lease_and_its_help_brings_one(self):
        self.write_fleet(DEBIAN + ", firewall: true")
        self.write_node("services: [dhcp]")
        sources = "peers", "clients", "10.10.0.0/24", "peers, 0.0.0.0", "0.0.0.0/0"
        for network, source in itertools.product(("", "network: lan, "), sources):
            with self.subTest(network=network, source=source):
                self.write_port(f"{network}from: [{source}]")
                warnings = self.findings("FL135")
                self.assertEqual(self.gets_lease(not warnings), not warnings)
                for warning in warnings:
                    self.write_port(re.search("write `(.*)`", warning["help"])[1])
                    self.assertEqual(self.findings("FL135"), [])
                    self.assertTrue(self.gets_lease(True))

    def test_the_help_for_other_protocols_keeps_the_port_within_its_network(self):
        self.write_fleet(DEBIAN + ", firewall: true")
        self.write_node("services: [mdns]")
        self.write("service", "mdns", "existing-unit: avahi-daemon.service\nports: {mdns: {udp: 5353, network: lan, from: [clients]}}")
        (warning,) = self.findings("FL135")
        self.assertIn("remove the port's `network`, and write `from: [10.10.0.0/24]`", warning["help"])
        self.edit("services/mdns.yaml", "network: lan, from: [clients]", "from: [10.10.0.0/24]")
        self.assertEqual(self.findings("FL135"), [])
