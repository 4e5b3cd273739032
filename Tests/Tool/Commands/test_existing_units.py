"""What `graph`, `simulate` and the report show of services with `existing-unit`."""

import json

from small_fleet import SmallFleetCase


class ExistingUnits(SmallFleetCase):
    def setUp(self):
        super().setUp()
        self.write("service", "store", "existing-unit: postgresql.service\nwrapper: true\nstart: {estimate: 7s}")
        self.write("service", "proxy", "existing-unit: nginx.service\nrequires: [store]")
        self.write_node("services: [store, proxy]")

    def test_a_simulated_boot_starts_them_in_their_order(self):
        output = self.type("imagegen simulate n1")
        self.assertRegex(output, r"critical chain: .*postgresql.service -> nginx.service")
        self.assertIn("only the dependencies from the profiles are known for nginx.service, postgresql.service", output)
        self.assertRegex(self.type("imagegen simulate --fail postgresql n1"), r"nginx.service +Requires=postgresql.service")

    def test_the_graph_has_the_dependency_between_them(self):
        for options in "", "--stock":
            self.assertIn('"postgresql.service" -> "nginx.service"', self.type(f"imagegen graph {options} n1"))
        json.loads(self.type("imagegen graph --format json n1 2>/dev/null"))

    def test_the_pictures_of_the_report_have_them(self):
        self.type("imagegen build n1")
        for picture in "graph.svg", "boot.svg":
            self.assertIn("nginx", (self.path / "out/shop/n1/report" / picture).read_text())

    def test_a_note_names_those_of_nixos(self):
        self.write_fleet("target: {nixos: '26.11'}")
        self.write_node("services: [store]")
        self.assertIn("left out the units that NixOS modules define: postgresql.service", self.type("imagegen simulate n1"))

    def test_the_help_for_an_unknown_unit_leads_to_the_names(self):
        self.assertIn("leave out --fail", self.type("imagegen simulate --fail database n1", 2))
