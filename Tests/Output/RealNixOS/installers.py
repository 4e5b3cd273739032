"""A node that needs a VLAN, a bond, a bridge or firmware gets an installer that has them."""

import os

from evaluated_servers import EvaluatedCase
from real_nixos import evaluate
from servers import APP, KEY

NETWORK = "lib.mapAttrs (_: unit: unit.text) (lib.filterAttrs (_: unit: unit.enable) config.systemd.network.units)"


class Installers(EvaluatedCase):
    def test_each_installer_has_its_nodes_network_keys_and_firmware(self):
        self.write_tagged_node("tagged", access={"port": 2200})
        card, second = self.card("bonded"), self.card("second")
        self.write_node("bonded", links={"team": {"bond": [card["mac"], second["mac"]], "mode": "802.3ad", "addresses": card["addresses"]}})
        card = self.card("bridged")
        self.write_node("bridged", links={"ethernet": {"mac": card["mac"]}, "br0": {"bridge": ["ethernet"], "addresses": card["addresses"]}})
        self.write_node("blade", kernel={"modules": ["bnx2x"]}, netboot={"firmware-files": ["firmware-bnx2x"]})
        self.write_node("plain")
        names = ["tagged", "bonded", "bridged", "blade"]
        networks = self.evaluate_nodes(NETWORK, names)
        installers = self.evaluate_nodes(f"""with config; {{
            network = {NETWORK}; image = system.build.netbootImage.drvPath; system = system.build.toplevel.name;
            variant = system.nixos.variant_id; ports = services.openssh.ports; modules = boot.kernelModules;
            firmware = map lib.getName [ hardware.firmware ] != [ ] && hardware.enableRedistributableFirmware;
            isFiltered = networking.firewall.enable; keys = users.users.root.openssh.authorizedKeys.keys; }}""",
                                         [f"{name}-installer" for name in names])
        for name in names:
            installer = installers[f"{name}-installer"]
            with self.subTest(name):
                self.assertEqual(installer["network"], networks[name])
                self.assertTrue(installer["system"].startswith(f"nixos-system-{name}-installer-"))
                self.assertEqual((installer["variant"], installer["isFiltered"], installer["keys"]), ("installer", False, [KEY]))
                self.assertEqual(installer["ports"], [22, 2200] if name == "tagged" else [22])
                self.assertEqual((installer["firmware"], "bnx2x" in installer["modules"]), (name == "blade",) * 2)
        self.assertNotIn("plain-installer", evaluate(self.flake, "builtins.attrNames nixosConfigurations"))

    def test_the_network_evaluates_inside_the_installers_of_nixos_images(self):
        self.write_service("app", ports={"http": {"tcp": 8000, "from": ["peers"]}}, **APP)
        self.write_tagged_node("tagged", services=["app"])
        network = self.evaluate_nodes(NETWORK)["tagged"]
        images = os.environ["NIXOS_IMAGES_SOURCE"]
        for module in "kexec-installer", "netboot-installer":
            found = evaluate(self.flake, f"""with lib.nixosSystem {{
                  modules = [ {images}/nix/{module}/module.nix nixosModules.tagged-network
                              {{ nixpkgs.hostPlatform = "x86_64-linux"; boot.zfs.forceImportRoot = false; }} ]; }};
                {{ network = {NETWORK}; system = config.system.build.toplevel.drvPath;
                   restores = config.systemd.services.restore-network.enable; }}""")
            self.assertLessEqual(network.items(), found["network"].items())
            self.assertFalse(found["restores"])

    def test_the_network_keeps_its_firewall_in_another_system(self):
        self.write_tagged_node("tagged")
        self.build()
        self.assertTrue(evaluate(self.flake, """(lib.nixosSystem {
            modules = [ nixosModules.tagged-network { nixpkgs.hostPlatform = "x86_64-linux"; } ]; }).config.networking.firewall.enable"""))
