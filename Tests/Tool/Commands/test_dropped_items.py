"""Lists of services and packages that replace inherited ones."""

import re

from small_fleet import DEBIAN, SmallFleetCase

BOTH_ROLES = "roles: [web, monitored]\n"


class DroppedItems(SmallFleetCase):
    def setUp(self):
        super().setUp()
        self.write("service", "web", "packages: [nginx]\nexisting-unit: nginx.service")
        self.write("service", "exporter", "existing-unit: exporter.service")
        self.write("role", "web", "services: [web]")
        self.write("role", "monitored", "services: [exporter]")
        self.write_node(BOTH_ROLES)

    def dropped(self) -> list[str]:
        return [re.search("drops (.*) from", found["message"])[1] for found in self.findings("PR147")]

    def services(self) -> list[str]:
        return re.findall(r"(?m)^services\[\d\]: (.*)", self.type("imagegen check --explain n1"))

    def test_the_error_names_the_item_and_its_origin_and_both_offers_work(self):
        output = self.type("imagegen check", 1)
        self.assertRegex(output, r"(?s)monitored.yaml:2:1: error\[PR147\].*drops web from n1.*roles/web.yaml:2")
        for key, services in zip(re.findall("`(services.:)`", output), (["web", "exporter"], ["exporter"]), strict=True):
            self.write("role", "monitored", f"{key} [exporter]")
            self.assertEqual((self.dropped(), self.services()), ([], services))

    def test_a_dropped_ssh_key_gets_a_note(self):
        first, second = (self.type(f"ssh-keygen -q -t ed25519 -N '' -C {name} -f {name}; cat {name}.pub").strip() for name in "ab")
        self.write("role", "web", f"access: {{authorized-keys=: [{first}]}}")
        for operator, severities in ("", ["note"]), ("+", []), ("=", []):
            self.write_node(f"{BOTH_ROLES}access: {{authorized-keys{operator}: [{second}]}}")
            self.assertEqual([found["severity"] for found in self.findings("PR147")], severities)

    def test_nodes_with_the_same_loss_share_a_finding(self):
        self.write("node", "n2", BOTH_ROLES)
        [found] = self.findings("PR147")
        self.assertIn("from n1, n2", found["message"])

    def test_only_what_is_lost_in_the_end_is_reported(self):
        for text, dropped in (("services+: [web]", []), ("services: [exporter, web]", []), ("services=: []", []),
                              ("services: null", []), ("services: [web]", ["exporter"]),
                              ("services: []", ["exporter", "web"]), ("packages=: []", ["web"])):
            with self.subTest(text):
                self.write_node(BOTH_ROLES + text)
                self.assertCountEqual(self.dropped(), dropped)

    def test_a_package_is_lost_unless_another_list_has_it(self):
        self.write_fleet(DEBIAN + ", packages: [jq, vim, nginx]")
        override = "override: {web: {packages: [curl]}}"
        for text, dropped in (("packages: [curl]", ["jq, vim"]), ("packages=: [curl]", []), (override, []),
                              ("packages=: []\n" + override, ["nginx"]),
                              ("packages=: []\noverride: {web: {packages=: [curl]}}", [])):
            with self.subTest(text):
                self.write_node("roles: [web]\n" + text)
                self.assertEqual(self.dropped(), dropped)

    def test_the_defaults_of_a_used_fleet_are_inherited_too(self):
        self.write_fleet(DEBIAN + ", services: [web]")
        self.write_node("")
        self.type("cd profiles; mv shop base; mkdir shop; mv base/nodes shop; sed -i s/shop/base/ base/fleet.yaml")
        (self.profiles / "fleet.yaml").write_text("fleet: {schema: 1, name: shop, imagegen: 0.6.0}\nuses: ../base\ndefaults: {services: [exporter]}\n")
        self.assertEqual(self.dropped(), ["web"])

    def test_a_misplaced_replacement_is_refused(self):
        for text, message in (("services+: [web]\nservices=: [exporter]", "cannot be combined"),
                              ("services: [web]\nservices=: [exporter]", "cannot be combined"),
                              ("services=: web exporter", "expected a list"), ("roles=: [web]", "PR025")):
            self.write_node(text)
            self.assertIn(message, self.type("imagegen check", 1))

    def test_explain_and_the_schema_know_the_forms(self):
        schema = self.type("imagegen schema")
        for key in "services=", "packages=":
            self.assertIn(f"`{key}` replaces", self.type(f"imagegen explain {key}"))
            self.assertIn(f'"{key}"', schema)
