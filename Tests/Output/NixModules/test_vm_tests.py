"""Which tests in virtual machines a flake offers, which nodes they start, and their throw-away secrets."""

import re
import shutil

from flakes import HERE, FleetCase

OFFERED = 'builtins.filter (lib.hasPrefix "vm_") (builtins.attrNames fleet.packages.x86_64-linux)'
FACTS = """builtins.mapAttrs (name: _: builtins.fromJSON (builtins.readFile "${fleet}/nodes/${name}/test.json"))
    (builtins.readDir "${fleet}/nodes")"""


class VirtualMachines(FleetCase):
    def choice(self, left_out=""):
        found = self.value(f'import "${{fleet}}/modules/vm-choice.nix" ({FACTS}) (name: name == "{left_out}")')
        return sorted(found["machines"]), found["omissions"]

    def write(self, path, text):
        (self.work / "profiles/parts" / path).write_text(text)

    def plasmacloud(self):
        shutil.rmtree(self.work / "profiles/parts")
        shutil.copytree(HERE.parents[2] / "profiles/plasmacloud", self.work / "profiles/parts")
        self.edit("fleet.yaml", "name: plasmacloud", "name: parts")

    def test_a_cluster_is_tested_only_with_all_its_voters_and_before_it_is_formed(self):
        self.plasmacloud()
        self.imagegen("build node02")
        self.assertEqual(self.value(OFFERED), ["vm_install_node02"])
        self.imagegen("build node01 node03")
        self.assertEqual(self.value(OFFERED), ["vm_fleet", "vm_install_node01"])
        self.assertEqual(self.choice(), (["node01", "node02", "node03"], []))
        self.assertEqual(self.choice("node03")[0], [])
        # As if an earlier version had built it.
        (self.out / "flake/nodes/node01/test.json").unlink()
        self.assertEqual(self.value(OFFERED), ["vm_install_node02"])
        self.edit("fleet.yaml", "formed: false", "formed: true")
        self.imagegen("build parts")
        self.assertEqual(self.value(OFFERED), ["vm_install_node01"])

    def test_encrypted_layouts_are_not_offered_and_another_node_replaces_one_that_is_left_out(self):
        self.assertEqual(self.value(OFFERED), ["vm_fleet", "vm_install_web"])
        self.assertEqual(self.choice("btrfs"), (["lvm", "web"], []))

    def test_a_node_is_left_out_with_the_node_that_it_requires(self):
        self.write("services/db.yaml", "service: db\nexisting-unit: db.service")
        self.edit("services/other.yaml", "service: other", "service: other\nrequires: [db]")
        self.edit("fleet.yaml", "networks:", "networks:\n  far: {cidr: 10.21.0.0/24}")
        for settings, works in ("{lan: 10.20.0.99}", True), ("{lan: dhcp}", False), ("{far: 10.21.0.9}", False):
            with self.subTest(settings):
                self.write("nodes/db.yaml", f'node: db\nmac: "52:54:00:20:00:99"\nservices: [db]\naddresses: {settings}\n'
                           "nix: [nix/hardware-configuration.nix, nix/loader.nix]")
                self.imagegen("build db web")
                machines, omissions = self.choice()
                self.assertEqual("web" in machines, works)
                self.assertEqual("web is left out: it cannot reach a node with db in the test" in omissions, not works)

    def test_the_runbook_has_a_whole_row_for_a_node_that_is_not_built(self):
        self.edit("nodes/raid.yaml", "secret: disk", "secret: unknown")
        self.imagegen("build web")
        self.assertIn("root@zfs", (self.out / "RUNBOOK.md").read_text())

    def secrets(self):
        """Runs the script, and returns the files of each node by name."""
        script = self.value(f'import "${{fleet}}/modules/vm-secrets.nix" (builtins.mapAttrs (_: one: one.files) ({FACTS}))')
        self.call("bash", "-euc", script, out=str(self.work / "made"))
        return {node.name: {file.name: file for file in node.rglob("*") if file.is_file()} for node in (self.work / "made").iterdir()}

    def assert_pair(self, certificate, key):
        self.assertEqual(self.call("openssl", "x509", "-noout", "-pubkey", "-in", certificate).stdout,
                         self.call("openssl", "pkey", "-pubout", "-in", key).stdout)

    def test_nodes_trust_each_other_and_have_a_dummy_for_each_real_file(self):
        self.plasmacloud()
        self.edit("fleet.yaml", "  primary:", "  webhook: https://hooks.example/private-token\n  primary:")
        self.edit("fleet.yaml", "    user: root", f'    user: root\n    password-hash: "$6$privatesalt${"a" * 86}"')
        self.imagegen("secrets parts")
        made = self.secrets()
        one, two = made["node01"], made["node02"]
        for purpose in "sslclient", "sslserver":
            self.call("openssl", "verify", "-x509_strict", "-CAfile", one["ca.crt"], "-purpose", purpose,
                      "-verify_hostname", "node02.plasma.local", "-verify_ip", "192.168.100.12", two["node02.crt"])
        self.assert_pair(two["node02.crt"], two["node02.key"])
        self.assertEqual(one["iam-admin"].read_text(), two["iam-admin"].read_text())
        real = {file.name: file for file in (self.out / "node01/extra-files").rglob("*") if file.is_file() and "ssh_host" not in file.name}
        self.assertEqual(one.keys(), real.keys())
        self.assertEqual(one["iam-admin"].stat().st_size, real["iam-admin"].stat().st_size)
        for secret in "private-token", "privatesalt", real["iam-admin"].read_text().strip():
            self.call("grep", "-rlF", "-e", secret, self.out / "flake", "made", status=1)

    def test_dummies_have_the_form_of_their_kind(self):
        self.edit("fleet.yaml", "secrets:", """authorities: {edge: {key: ed25519}, wide: {key: ecdsa-p384}}
secrets:
  hex: {kind: hex32}
  raw: {kind: key32}
  token: {kind: given}
  site: {kind: given-certificate, names: ["*.shop.example"]}""")
        more = "".join(f"{name}: {{secret: {name}}}, " for name in ("hex", "raw", "token"))
        more += "".join(f"{name}: {{certificate: {name}}}, " for name in ("edge", "wide", "site"))
        self.edit("services/store.yaml", "credentials: {", "credentials: {" + more)
        self.edit("services/store.yaml", "ADMIN: {secret-value: admin}", """URL: {secret-value: token, as: "it's $a {value}"}""")
        self.imagegen("build web")
        made = self.secrets()["web"]
        self.assertTrue(re.fullmatch("[0-9a-f]{64}\n", made["hex"].read_text()))
        self.assertEqual(made["raw"].stat().st_size, 32)
        self.assertIn('URL="it\'s \\$a test-dummy-token"\n', [file.read_text() for file in made.values()])
        site = made["given.site.crt"]
        self.call("openssl", "verify", "-CAfile", site, "-verify_hostname", "www.shop.example", site)
        keys = [file for file in made.values() if file.suffix == ".key"]
        self.assertEqual(len(keys), 3)
        for key in keys:
            self.assert_pair(key.with_suffix(".crt"), key)
