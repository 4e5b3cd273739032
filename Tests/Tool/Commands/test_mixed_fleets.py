"""The findings about a NixOS node among Debian ones."""

import re

from small_fleet import DEBIAN, INPUTS, MACHINE, SmallFleetCase


class NixOSNode(SmallFleetCase):
    def setUp(self):
        super().setUp()
        self.write_fleet(f"{DEBIAN}, {MACHINE}")
        (self.profiles / "own.nix").write_text("{ }\n")
        with (self.profiles / "fleet.yaml").open("a") as file:
            file.write(INPUTS)

    def test_the_help_for_an_inherited_distribution_makes_a_nixos_node(self):
        for setting in "target: {nixos: '26.11'}", "nix: own.nix":
            with self.subTest(setting):
                self.write_node(setting)
                (finding,) = self.findings("PR031")
                target = re.search(r"choose NixOS with `(.*?)`", finding["help"])[1]
                self.write_node(target + "\nnix: own.nix")
                self.type("imagegen build n1; test -d out/shop/flake/nodes/n1")

    def test_a_wait_puts_the_health_checks_on_the_node_whatever_the_services_are_called(self):
        for store, web in ("a", "b"), ("b", "a"):
            with self.subTest(store=store):
                service = "program: {sleep: {nix: 'nixpkgs#coreutils', executable: sleep}}\ncommand: [{program: sleep}, infinity]\n"
                self.write("service", store, service + "ports: {api: {tcp: 8000}}\nhealth: {ready: {tcp: api}}")
                self.write("service", web, service + f"requires: [{store}]")
                self.write_node("target: {distribution: null, version: null}\nservices: [a, b]\nfirst-boot: {enable: false}")
                self.assertIn("without first-boot units", str(self.findings("PR100")))
                self.write("service", web, service + f"requires: [{store}.healthy]")
                self.assertEqual(self.findings("PR100"), [])
