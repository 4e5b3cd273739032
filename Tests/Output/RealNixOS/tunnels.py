"""The firewall of a NixOS node, as the real nixpkgs writes it, with a real WireGuard tunnel."""

import shutil
import sys

from real_nixos import ROOT, evaluate

sys.path += [str(ROOT / "Tests/Tool/Commands"), str(ROOT / "Tests/Units/NodeFirewall")]

from project import ProjectCase
from tunnel_site import NIXOS, check_site, write_fleet

FACTS = """with nixosConfigurations.a; builtins.seq config.system.build.toplevel.drvPath {
    tables = lib.mapAttrs (_: table: { inherit (table) family content; }) config.networking.nftables.tables;
    sysctl = lib.filterAttrs (key: _: lib.hasSuffix "nonlocal_bind" key) config.boot.kernel.sysctl;
    networks = lib.concatMapStrings (unit: unit.text) (lib.attrValues config.systemd.network.units); }"""


class Tunnel(ProjectCase):
    def test_ports_answer_through_the_tunnel_and_to_their_sources_and_nowhere_else(self):
        shutil.rmtree(self.profiles)
        write_fleet(self.path / "profiles/site", NIXOS)
        self.type("imagegen secrets site; imagegen build a")
        facts = evaluate(self.path / "out/site/flake", FACTS)
        self.assertIn("Address=10.9.0.11/24", facts["networks"])
        self.assertNotRegex(facts["networks"], r"10\.21\.|fd00:21:")
        rules = "".join(f"table {table['family']} {name} {{\n{table['content']}}}\n" for name, table in facts["tables"].items())
        # Some kernels cannot match this empty set of NixOS's, which only `nixos-firewall-tool` fills.
        rules = rules.replace("meta l4proto . th dport @temp-ports accept", "")
        check_site(self, rules, facts["sysctl"])
