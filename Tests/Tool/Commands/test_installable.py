"""`check` warns about what will stop the installation of a Debian node, and the advice of the disk rules suits Debian."""

import re

from project import ProjectCase

ROOT_PARTITION = "root: {size: rest, format: ext4, mount: /}"
SECOND_DISK = "disks: {second: {serial: second, size: 100GiB}}"


class Installable(ProjectCase):
    fleet = "Tests/Tool/Commands/esp"

    def write_disk(self, settings):
        node = self.profiles / "nodes/n1.yaml"
        node.write_text(node.read_text().partition("disk:")[0] + f"disk: {{serial: n1, size: 100GiB, {settings}}}\n")

    def assert_no_warnings(self):
        self.assertNotIn("warning[", self.type("imagegen check"))

    def test_check_and_build_point_at_an_esp_on_boot(self):
        for command in "check", "build n1":
            self.assertRegex(self.type(f"imagegen {command}"), r"(?s)n1.yaml:10:\d+: warning\[NB042\].*ESP at /boot/efi")
        self.edit("nodes/n1.yaml", "/boot", "/boot/efi")
        self.assert_no_warnings()

    def test_nodes_that_do_not_install_debian_from_the_network_get_no_warning(self):
        debian = 'distribution: debian, version: "13"'
        self.edit("fleet.yaml", "defaults:", "inputs: {nixpkgs: {github: NixOS/nixpkgs, ref: nixos-25.11}}\ndefaults:")
        for file, old, new in [("nodes/n1.yaml", "outputs+", "# outputs+"), ("fleet.yaml", debian, 'nixos: "25.11"'),
                               ("fleet.yaml", debian, 'distribution: ubuntu, version: "24.04"')]:
            self.edit(file, old, new)
            self.assertNotIn("NB042", self.type("imagegen check"))
            self.edit(file, new, old)

    def test_the_key_of_the_examples_is_not_enough(self):
        self.assertRegex(self.type("imagegen check"), r"fleet.yaml.*note\[NB059\]")
        key = self.type("ssh-keygen -q -t ed25519 -N '' -f key; cat key.pub").strip()
        self.edit("fleet.yaml", "authorized-keys: [", f"authorized-keys: [{key}, ")
        self.assertNotIn("NB059", self.type("imagegen check"))

    def test_other_obstacles_are_reported(self):
        self.edit("nodes/n1.yaml", "/boot", "/boot/efi")
        for file, old, new, expected in [
            ("fleet.yaml", "access:", "# access:", "NB042.*no key"),
            ("fleet.yaml", '"13"', '"13", architecture: aarch64', "NB042.*only for x86_64"),
            ("fleet.yaml", "dns: [10.10.0.1]", "dns: []", "NB056.*no time server"),
            ("nodes/n1.yaml", "size: rest", "size: 1GiB", ":11:.*NB042.*does not fit into 1GiB"),
            ("nodes/n1.yaml", "ext4", "ext4, options: [data=journal]", ":11:.*NB042.*data=journal"),
            ("nodes/n1.yaml", "disk:", "machine: {memory: 512MiB}\ndisk:", ":5:.*NB042.*of memory"),
        ]:
            self.edit(file, old, new)
            self.assertRegex(self.type("imagegen check"), expected)
            self.edit(file, new, old)

    def test_the_advice_for_a_missing_esp_makes_the_node_installable(self):
        self.write_disk(f"layout: custom, partitions: {{{ROOT_PARTITION}}}")
        partition = re.search(r"help: add a partition `([^`]*)`\n", self.type("imagegen check", 1))[1]
        self.write_disk(f"layout: custom, partitions: {{efi: {partition}, {ROOT_PARTITION}}}")
        self.assert_no_warnings()

    def test_the_advice_for_a_stripe_makes_the_node_installable(self):
        self.write_disk(f"layout: mirror, raid: stripe, volumes: {{root: 20GiB}}, {SECOND_DISK}")
        self.edit("nodes/n1.yaml", "stripe", re.search(r"no redundancy: use (\w+)\n", self.type("imagegen check", 1))[1])
        self.assert_no_warnings()

    def test_no_advice_leads_to_what_only_nixos_has(self):
        for settings in [f"layout: single-ext4, volumes: {{root: rest}}, {SECOND_DISK}",
                         "layout: lvm, volumes: {root: {size: rest, format: zfs}}",
                         "layout: custom, partitions: {root: {size: rest, luks: {format: ext4, mount: /}}}"]:
            self.write_disk(settings)
            output = self.type("imagegen check", 1)
            self.assertRegex(output, r"(?s)error\[DK.*help: ")
            self.assertNotRegex(output, "(?i)help: .*(zfs|key-file)")
