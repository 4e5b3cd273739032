"""Waits for a service's health and for its mounts under a real systemd, with units from the nixpkgs in NIXOS_SOURCE."""

from evaluated_host import EvaluatedHost
from health_waits import NODE, WaitCase, WaitTests
from hosts import EQUIPPED
from lab import eventually
from real_nixos import nix_programs

NAMES = "client|cluster-health|follower|hopeful|imagegen-mounts|imagegen-programs|imagegen/|plain|report|slow|workers"
INPUTS = """inputs:
  nixpkgs: {url: "github:NixOS/nixpkgs/nixos-26.11"}
  disko: {url: "github:nix-community/disko/latest", follows: [nixpkgs]}
"""
MACHINE = """mac: "52:54:00:20:00:01"
disk: {layout: single-ext4, device: /dev/disk/by-id/virtio-node01, size: 50GiB, volumes: {root: rest}}
"""


class NixOS(WaitTests, WaitCase):
    packages = EQUIPPED

    @classmethod
    def setUpClass(cls):
        # Nix may have to be downloaded, which is impossible in the network of the lab.
        nix_programs()
        super().setUpClass()
        lab = cls.lab
        key = (lab.directory / "operator.pub").read_text().strip()
        lab.edit("fleet.yaml", "target: .*\n.*\n", f'target: {{nixos: "26.11"}}\n  access: {{authorized-keys: [{key}]}}\n{INPUTS}')
        lab.edit(f"nodes/{NODE}.yaml", r"\Z", MACHINE)
        lab.edit("services/plain.yaml", r"\Z", "user: plain\nwrites: [/srv/data/plain]\n")
        # On NixOS, only its module can give an existing unit dependencies.
        lab.edit(f"nodes/{NODE}.yaml", "packaged, ", "")
        (lab.profiles / "services/packaged.yaml").unlink()
        lab.run("git init -q; imagegen secrets waits")
        cls.on("echo 'volume /srv/data tmpfs defaults 0 0' >>/etc/fstab")
        cls.host = EvaluatedHost(lab, NODE, NAMES)
        cls.host.install()

    def deploy(self):
        self.lab.next_version()
        self.host.evaluate()
        return self.lab.deploy()

    def test_9_the_operator_can_repeat_the_health_check_and_a_switch_does_not(self):
        def last_run():
            return self.property("cluster-health-check", "ExecMainStartTimestampMonotonic")

        at_boot = last_run()
        self.assertNotEqual(at_boot, "0")
        self.lab.edit("services/hopeful.yaml", r"\Z", "environment: {RELEASE: third}\n")
        self.deploy()
        self.assertEqual(last_run(), at_boot)
        self.on("systemctl start cluster-health-check")
        self.assertNotEqual(last_run(), at_boot)

    def test_9_a_service_starts_again_with_its_mount(self):
        plain = self.invocations("plain")
        self.on("systemctl stop /srv/data")
        eventually(lambda: self.property("imagegen-mounts@plain", "SubState") == "running")
        self.on("systemctl start /srv/data")
        self.assert_started(plain)
