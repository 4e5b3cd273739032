"""Generated NixOS nodes: the real nix, nix-env, ssh, systemd and etcd, with the stand-ins of nixos_hosts.py."""

import etcd
import nixos_hosts
import passwords
from hosts import INPUTS
from lab import NODES
from plans import WITHIN


def install(lab):
    """The generated systems, with the files that nixos-anywhere would bring."""
    lab.run(f"imagegen secrets {lab.fleet} && imagegen build {lab.fleet}")
    for node in lab.nodes:
        lab.run(f"cp -r out/{lab.fleet}/{node}/extra-files/. {lab.hosts.root(node)}")
    nixos_hosts.install(lab, f"out/{lab.fleet}/flake")


class NixOSCase(etcd.EtcdCase):
    @classmethod
    def form(cls):
        """node03 is reached with sudo, which wants a password."""
        lab = cls.lab
        key = (lab.directory / "operator.pub").read_text().strip()
        lab.edit("fleet.yaml", "target: .*", f'target: {{nixos: "25.11"}}\n  access: {{authorized-keys: [{key}]}}')
        lab.edit("fleet.yaml", "  mode:", "  disk: {layout: single-ext4, device: /dev/vda, size: 50GiB, volumes: {root: rest}}\n  mode:")
        lab.edit("fleet.yaml", "firewall: false", "firewall: true")
        lab.edit("fleet.yaml", r"\Z", INPUTS)
        lab.edit("nodes/node03.yaml", "user: root", "user: admin7")
        # NixOS restarts nothing for another description.
        lab.restarting = 'auto-compaction-retention: .*', 'auto-compaction-retention: "1{}"'
        lab.on("node03", "set -e; useradd -m admin7; cp -r /root/.ssh /home/admin7; chown -R admin7 /home/admin7")
        passwords.demand_password(lab, "node03", "admin7")
        lab.environment[passwords.VARIABLE] = passwords.PASSWORD
        install(lab)
        lab.wait_until_well()

    def systems(self):
        return nixos_hosts.systems(self.lab)


class Update(NixOSCase):
    def goes_back(self, reason, options=""):
        before = self.systems()
        self.assertRegex(self.lab.deploy(f"--confirm-within 30 {options}", 1), f"node02 failed: .*{reason}")
        self.assertEqual(self.systems(), before)

    def health_checks(self):
        return [self.lab.on(node, "systemctl is-system-running --wait; systemctl show -p ExecMainPID cluster-health-check") for node in NODES]

    def test_a_system_is_copied_tested_and_only_then_the_default(self):
        old, before, checks = self.systems(), self.starts(), self.health_checks()
        self.lab.release()
        self.lab.run(': >"$LAB/nix.log"')
        self.assertRegex(self.lab.deploy(), f"node03 {WITHIN} restarts etcd.service")
        new = self.systems()
        self.assert_all_restarted(before)
        self.assertEqual(self.health_checks(), checks)
        self.lab.on("node03", "test -s /var/backups/etcd.db")
        self.assertEqual(self.lab.on("node03", "tail -n 3 /var/log/switches").splitlines(),
                         [f"dry-activate {new[2]} {old[2]}", f"test {new[2]} {old[2]}", f"boot {new[2]} {new[2]}"])
        calls = [line for line in (self.lab.directory / "nix.log").read_text().splitlines() if "node03" in line]
        self.assertEqual([verb for line in calls for verb in ("eval", "build", "copy") if verb in line.split()],
                         ["eval", "build", "copy"])
        self.assertIn("nothing to do", self.lab.deploy())
        self.lab.roll_back()
        self.assertEqual(self.systems(), old)

    def test_a_slow_service_gets_its_time_to_start(self):
        self.lab.edit("services/etcd.yaml", "timeout: 120s", "timeout: 1h")
        self.lab.deploy()
        self.assertRegex(self.lab.on("node02", "cat /var/log/switch-caller"), r"^timeout \S+ 4590 ")

    def test_a_system_that_is_not_ready_goes_back_with_its_secrets(self):
        certificates = "cat /etc/nixos/secrets/*.crt"
        before = self.lab.on("node02", certificates)
        self.lab.run("imagegen secrets etcd --renew")
        self.lab.edit("services/etcd.yaml", "--config-file,", "--no-such-flag, --config-file,")
        self.goes_back("etcd")
        self.assertEqual(self.lab.on("node02", certificates), before)
        self.lab.wait_until_well()
        starts = self.starts()
        self.lab.deploy("--secrets-only")
        self.assertNotEqual(self.lab.on("node02", certificates), before)
        self.assert_all_restarted(starts)

    def test_a_system_without_sshd_goes_back_by_itself(self):
        self.lab.edit("services/etcd.yaml", "\nsandbox:", "\nunit: {Unit: {Conflicts: ssh.service}}\nsandbox:")
        # The open connection would show that sshd has stopped, before a new one is tried.
        self.goes_back("reached within", "--allow-failed ssh")

    def test_a_full_boot_partition_is_a_failure(self):
        self.lab.release()
        self.lab.on("node02", "touch /run/boot-is-full")
        self.addCleanup(self.lab.on, "node02", "rm /run/boot-is-full")
        self.goes_back("No space left")
