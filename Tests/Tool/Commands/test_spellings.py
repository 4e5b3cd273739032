"""Other spellings of a value mean the same as the usual one, and the JSON Schema agrees with `check`."""

import json

import jsonschema
import yaml
from project import ProjectCase

SERVICE = "service: app\nprogram: {sh: {path: /bin/sh}}\ncommand: [{program: sh}]\nports: {web: {tcp: 80, from: [clients]}}\n"


class Spellings(ProjectCase):
    fleet = "Tests/Tool/Commands/esp"

    def setUp(self):
        super().setUp()
        (self.profiles / "services").mkdir()
        (self.profiles / "services/app.yaml").write_text(SERVICE)
        self.validator = jsonschema.Draft202012Validator(json.loads(self.type("imagegen schema")))

    def write_node(self, settings):
        """Returns whether the schema accepts the node."""
        text = f"node: n1\naddresses: {{lan: 10.10.0.11}}\nservices: app\n{settings}\n"
        (self.profiles / "nodes/n1.yaml").write_text(text)
        return self.validator.is_valid(yaml.safe_load(text))

    def test_another_spelling_gives_the_same_values(self):
        key = yaml.safe_load((self.profiles / "fleet.yaml").read_text())["defaults"]["access"]["authorized-keys"][0]
        for template, usual, other in [
            ("packages+: %s", "[jq]", "jq"), ("access: {authorized-keys: %s}", f"[{key}]", key),
            ("override: {app: {ports: {web: {from: %s}}}}", "[peers]", "peers"),
            ("target: {architecture: %s}", "aarch64", "arm64"), ("target: {architecture: %s}", "x86_64", "amd64"),
            ("firewall: %s", "true", "yes"), ("first-boot: {enable: %s}", "false", "Off"),
            ("mirrors: {security: %s}", "false", "FALSE"), ("override: {app: {reload: %s}}", "false", "no"),
        ]:
            with self.subTest(template % other):
                values = []
                for value in usual, other:
                    self.assertTrue(self.write_node(template % value))
                    explanation = self.type("imagegen check --explain n1 2>/dev/null")
                    values.append([line for line in explanation.splitlines() if ".yaml:" not in line])
                self.assertEqual(*values)

    def test_a_single_name_server_is_a_list(self):
        self.edit("nodes/n1.yaml", "disk:", "networkd: true\ndisk:")
        self.edit("fleet.yaml", "[10.10.0.1]", "10.10.0.53")
        self.type("imagegen build n1; grep -rq DNS=10.10.0.53 out/esp/n1/")

    def test_the_schema_accepts_yes_as_editors_read_it(self):
        self.assertTrue(self.validator.is_valid({"node": "n1", "firewall": "yes"}))
        self.assertFalse(self.validator.is_valid({"node": "n1", "firewall": "maybe"}))

    def test_commands_and_unclear_values_need_a_list(self):
        for settings in ["packages: jq curl", "packages: false", "kernel:\n  arguments: quiet,splash",
                         "override: {app: {command: /bin/sh}}", "override: {app: {container: {entrypoint: sh}}}"]:
            with self.subTest(settings):
                self.assertFalse(self.write_node(settings))
                self.assertRegex(self.type("imagegen check", 1), "(?s)expected a list.*help: write")

    def test_capitals_are_a_boolean_in_json_and_stay_in_a_text(self):
        self.write_node("override: {app: {files: {a: {json: {debug: TRUE}}, b: {text: DEBUG=@D@, fill: {'@D@': True}}}}}")
        self.type("imagegen secrets esp; imagegen build n1")
        self.type("""grep -rq '"debug": true' out/esp/n1/; grep -rq DEBUG=True out/esp/n1/""")

    def test_a_boolean_parameter_may_be_yes(self):
        self.edit("services/app.yaml", "ports:", "parameters: {debug: {type: boolean}}\nports:")
        self.write_node("parameters: {app: {debug: yes}}\noverride: {app: {environment: {DEBUG: {parameter: debug}}}}")
        self.type("imagegen secrets esp; imagegen build n1; grep -rq DEBUG=true out/esp/n1/")
