"""What `build` and `check` say about installing NixOS. Tests/Interop/nixos-anywhere gives the commands to the real program."""

import json
import re
import shlex

from builds import BuildCase

LINKS = """links:
  uplink: {mac: "52:54:00:00:02:01"}
  inner: {vlan: 20, on: uplink, addresses: {lan: 192.168.100.21}}
"""


class PlainInstallation(BuildCase):
    def setUp(self):
        super().setUp()
        self.profiles = self.path / "profiles/site"

    def paste(self, said):
        """Runs the printed block. Returns what nixos-anywhere would have delivered, among the other output."""
        stand_in = 'nixos-anywhere() { while [ "$1" != --extra-files ]; do shift; done; cat "$2"/etc/ssh/*_key; }\n'
        return self.type(stand_in + re.search(r"erases the disks.*:\n((?:    .*\n)+)", said)[1])

    def arguments(self, options=""):
        return shlex.split(re.search("(?m)^ +nixos-anywhere .*", self.type(f"imagegen build intel {options}"))[0])

    def test_the_block_creates_missing_secrets_and_leaves_none_of_an_encrypted_store_behind(self):
        self.assertIn("PRIVATE KEY", self.paste(self.type("imagegen build intel --out 'my out'")))
        self.authorize_new_key()
        self.type("imagegen operators add operator key.pub --fleet site --identity key")
        said = self.type("imagegen build intel --identity key")
        self.type("grep -r 'OPENSSH PRIVATE KEY' out", 1)
        self.assertIn("PRIVATE KEY", self.paste(said))
        self.type("grep -r 'OPENSSH PRIVATE KEY' out", 1)

    def test_the_host_is_that_of_the_profile_or_else_the_address(self):
        arguments = self.arguments()
        self.assertEqual(arguments[-1], "root@192.168.100.21")
        self.assertIn(shlex.join(arguments), (self.path / "out/site/RUNBOOK.md").read_text())
        self.assertEqual(json.loads((self.path / "out/site/intel/install.json").read_text())["argv"][-1], arguments[-1])
        self.append("site/nodes/intel.yaml", "access: {ssh: intel.example.org, port: 2200}")
        arguments = self.arguments("--out 'a #b'")
        self.assertEqual(arguments[-4:], ["--ssh-port", "2200", "--target-host", "root@intel.example.org"])
        self.assertIn("path:a%20%23b/site/flake#intel", arguments)

    def test_the_step_after_the_installation_sends_a_published_node_to_its_disk(self):
        said = self.type("imagegen secrets site; imagegen build intel")
        self.assertRegex(said, r"(?s)imagegen publish .*nixos-anywhere --flake .*imagegen boot installed ")
        script = "cat pxe/current/http/mac/52-54-00-00-02-01.ipxe"
        self.type(self.offered(said, "publish"))
        self.assertNotIn("IMAGEGEN-LOCAL", self.type(script))
        self.paste(said)
        self.type(self.offered(said, "boot installed"))
        self.assertIn("IMAGEGEN-LOCAL node=intel", self.type(script))

        self.type("imagegen boot disarm site/intel --to pxe")
        self.assertNotIn("IMAGEGEN-LOCAL", self.type(script))
        runbook = (self.path / "out/site/RUNBOOK.md").read_text()
        step = re.search(r"(?s)nixos-anywhere --flake .*?\n(imagegen boot installed site/intel [^\n]*)", runbook)[1]
        self.type("imagegen publish site/intel --to pxe; " + step.replace("/srv/pxe", "pxe"))
        self.assertIn("IMAGEGEN-LOCAL node=intel", self.type(script))

    def test_a_node_without_netboot_needs_no_step_after_the_installation(self):
        self.append("site/nodes/intel.yaml", "outputs-: [netboot]")
        said = self.type("imagegen secrets site; imagegen build intel")
        self.assertIn("nixos-anywhere --flake", said)
        self.assertNotIn("boot installed", said)

    def test_neither_debian_nor_a_formed_fleet_gets_the_command(self):
        self.assertNotIn("nixos-anywhere", self.type("imagegen secrets site; imagegen build debian"))
        self.edit("fleet.yaml", "name: site", "name: site, formed: true")
        self.assertNotIn("nixos-anywhere --", self.type("imagegen build site; cat out/site/RUNBOOK.md"))

    def test_a_vlan_is_lost_after_kexec_unless_ssh_uses_an_untagged_card(self):
        self.assertNotIn("NX053", self.type("imagegen check site"))
        self.edit("nodes/intel.yaml", 'mac: "52:54:00:00:02:01"\naddresses: {lan: 192.168.100.21}\n', LINKS)
        self.assertRegex(self.type("imagegen check site"), r"intel.yaml:5:.*warning\[NX053\].*VLAN inner")
        self.assertIn("NX053", self.type("imagegen secrets site; imagegen install intel --dry-run", 3))
        self.edit("fleet.yaml", "networks:", "networks:\n  setup: {cidr: 192.168.7.0/24}")
        self.edit("nodes/intel.yaml", '02:01"', '02:01", addresses: {setup: 192.168.7.21}')
        self.append("site/nodes/intel.yaml", "access: {ssh: 192.168.7.21}")
        self.assertNotIn("NX053", self.type("imagegen check site"))

    def test_a_layout_with_a_kept_disk_has_no_installation_test(self):
        def has_test():
            self.type("imagegen build intel")
            return "layout" in json.loads((self.path / "out/site/flake/nodes/intel/test.json").read_text())

        disk = "disks: {bulk: {device: /dev/disk/by-id/virtio-bulk, size: 1TB, volumes: {data: {size: rest, mount: /srv}}}}"
        self.edit("nodes/intel.yaml", "layout: lvm", f"layout: lvm, {disk}")
        self.assertTrue(has_test())
        self.edit("nodes/intel.yaml", "size: 1TB", "size: 1TB, keep: true")
        self.assertFalse(has_test())
