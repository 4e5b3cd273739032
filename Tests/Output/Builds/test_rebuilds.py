"""Builds over an earlier output: what they leave alone, repair and refuse."""

import json
import re

from builds import BuildCase

HOST_KEY = "extra-files/etc/ssh/ssh_host_ed25519_key"


class Rebuilds(BuildCase):
    def listing(self, fields="%P %y %m"):
        return self.type(f"find out/plasmacloud -printf '{fields}\\n' | sort")

    def test_an_unchanged_build_touches_nothing(self):
        for preparation in "true", "imagegen secrets plasmacloud":
            self.type(f"{preparation}; imagegen build plasmacloud")
            before = self.listing("%P %i %C@")
            self.type("imagegen build plasmacloud; imagegen build node02")
            self.assertEqual(self.listing("%P %i %C@"), before)

    def test_each_kind_of_damage_is_repaired(self):
        self.type("imagegen secrets plasmacloud; imagegen build plasmacloud; cp -a out/plasmacloud intact")
        intact = self.listing()
        for damage in [
            "printf X | dd of=node02/units/iam.service conv=notrunc",
            "rm node02/netboot/cmdline",
            f"chmod 644 node02/{HOST_KEY}",
            "chmod 777 node02/units",
            "mkdir node02/empty",
            "truncate --size 100 node02/manifest.json",
            "echo >>node02/SHA256SUMS",
            "echo >>flake/services/iam.nix",
            "rm -r flake/nodes/node03",
            "chmod 700 flake",
            "echo >>SHA256SUMS",
        ]:
            with self.subTest(damage):
                self.type(f"(cd out/plasmacloud; {damage}); imagegen build plasmacloud; diff -r intact out/plasmacloud")
                self.assertEqual(self.listing(), intact)

    def test_a_lost_list_of_files_is_named_with_a_step_that_works(self):
        self.type("imagegen build site")
        for file in "SHA256SUMS", "fleet.json", "debian/SHA256SUMS", "debian/manifest.json":
            with self.subTest(file):
                output = self.type(f"rm out/site/{file}; imagegen build site", 1)
                self.assertIn(f"out/site/{file} is missing or damaged", output)
                directory = re.search(r"move (\S+) to a safe place", output)[1]
                self.type(f"mv {directory} $(mktemp -d -p .); imagegen build site")

    def test_diff_gives_a_new_ssh_key_the_class_port_on_each_system(self):
        self.type("imagegen build site")
        self.authorize_new_key()
        for node in "intel", "debian":
            self.assertIn("changes who can log in as root", self.type(f"imagegen diff {node} --fail-on port", 1))

    def test_a_build_of_one_node_keeps_what_each_other_node_adds_to_the_flake(self):
        self.type("ssh-keygen -q -t ed25519 -N '' -C operator -f key")
        differences = [
            f"access: {{authorized-keys+: [{(self.path / 'key.pub').read_text().strip()}]}}",
            "target: {architecture: aarch64}",
            "override: {iam: {start: {timeout: 61s}}}",
            'override: {iam: {program: {server: {nix: "self#other-iam"}}}}',
        ]
        # The runbook lists the first nodes, which are therefore always resolved.
        template = (self.profiles / "nodes/node03.yaml").read_text().replace("mode: bootstrap", "mode: join")
        for number, line in enumerate([""] * 50 + differences, start=20):
            text = template.replace("node03", f"node{number}").replace("01:03", f"01:{number}")
            self.append(f"plasmacloud/nodes/node{number}.yaml", text.replace("100.13", f"100.{number}") + line)
        self.type("imagegen build plasmacloud")
        before = self.listing("%P %i")
        self.type("imagegen build node01")
        self.assertEqual(self.listing("%P %i"), before)


class DamagedManifests(BuildCase):
    def setUp(self):
        super().setUp()
        self.type("imagegen secrets site; imagegen build site; mv secrets lost")
        self.node = self.path / "out/site/intel"
        self.manifest = self.node / "manifest.json"
        self.key = (self.node / HOST_KEY).read_bytes()

    def assert_refused(self):
        output = self.type("imagegen build site", 1)
        self.assertRegex(output, "out/site/intel/manifest.json is (missing or )?damaged")
        self.assertIn("move out/site/intel to a safe place", output)
        self.assertEqual((self.node / HOST_KEY).read_bytes(), self.key)

    def test_the_last_copy_of_a_secret_stays(self):
        text = self.manifest.read_text()
        without_entries = json.dumps(json.loads(text) | {"files": [], "secrets": []}, indent=2)
        for damaged in "", text[:100], without_entries:
            with self.subTest(damaged[-40:]):
                self.manifest.write_text(damaged)
                self.assert_refused()
        self.type("mv out/site/intel saved; imagegen build site")

    def test_it_stays_when_the_node_has_left_the_fleet(self):
        self.manifest.write_text(self.manifest.read_text().replace('"secret"', '"secres"'))
        self.type("rm profiles/site/nodes/intel.yaml")
        self.assert_refused()
