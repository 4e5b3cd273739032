"""The real NixOS and the real systemd-networkd judge a node without a MAC address, and one with its own firewall."""

import json
import sys

from evaluated_servers import EvaluatedCase
from real_nixos import ROOT
from servers import APP

sys.path.append(str(ROOT / "Tests/Output/NixosServers"))

import test_existing_machines as machines

FILES = """builtins.seq config.system.build.toplevel.drvPath (lib.mapAttrs (_: unit: unit.text) config.systemd.network.units)"""
# Without a writable /sys, networkd does not wait for udev.
NETWORKD = """mount -t tmpfs none /run; mount -t sysfs -o ro none /sys; mkdir -p /run/systemd/{network,netif}; chmod 777 /run/systemd/netif
cp files/* /run/systemd/network
ip link add enp1s0 type veth peer name veth0; ip link add eth1 type veth peer name veth1; ip link add ens9 type bridge
SYSTEMD_LOG_TARGET=console timeout 5 /lib/systemd/systemd-networkd 2>&1 | sed -n 's/: Configuring with.*//p'"""


class Machines(machines.MachineCase, EvaluatedCase):
    def configured_cards(self):
        """Returns the cards that networkd takes for the node's files."""
        (self.path / "files").mkdir(exist_ok=True)
        self.type("rm -f files/*")
        for name, text in self.evaluate_nodes(FILES, ["web"])["web"].items():
            (self.path / "files" / name).write_text(text)
        (self.path / "networkd").write_text(NETWORKD)
        return sorted(self.type("unshare --mount --net bash -e networkd").split())

    def test_networkd_takes_the_named_card_or_all_wired_ones(self):
        self.write_machine(addresses={"lan": "10.20.0.11"}, interface="enp1s0")
        self.assertEqual(self.configured_cards(), ["enp1s0"])
        self.write_machine(addresses={"lan": "dhcp"}, access={"ssh": "web.example.org"})
        self.assertEqual(self.configured_cards(), ["enp1s0", "eth1"])

    def test_the_modules_alone_configure_iptables(self):
        self.write_service("cache", ports={"data": {"tcp": 11211, "from": ["clients"]}}, **APP)
        self.write_node("web", machines.IPTABLES + "networking.firewall.allowedTCPPorts = [ 443 ];", services=["cache"], firewall="modules")
        found = self.evaluate_nodes("""builtins.seq config.system.build.toplevel.drvPath (with config.networking;
            [ firewall.enable nftables.enable firewall.allowedTCPPorts (lib.hasInfix "9100" firewall.extraCommands) ])""")
        self.assertEqual(json.dumps(found["web"]), "[true, false, [22, 443], true]")
