"""The fleet of NixosServers/servers.py, evaluated with the real nixpkgs."""

import sys

from real_nixos import ROOT, evaluate, evaluate_with_warnings

sys.path.append(str(ROOT / "Tests/Output/NixosServers"))

from servers import ServerCase


class EvaluatedCase(ServerCase):
    def evaluate_nodes(self, expression, names=None, allows_warnings=False):
        """Builds the fleet, and returns the value of an expression for each node. It sees `config`, `options` and `pkgs`."""
        self.build()
        names = " ".join(f'"{name}"' for name in names or self.numbers)
        text = f"lib.genAttrs [ {names} ] (name: with nixosConfigurations.${{name}}; {expression})"
        return evaluate_with_warnings(self.flake, text)[0] if allows_warnings else evaluate(self.flake, text)
