"""NixOS nodes: the real nix, nix-env, ssh, systemd and etcd, with stand-ins for nixpkgs and switch-to-configuration."""

import etcd
from lab import HERE, NODES

PROFILE = "/nix/var/nix/profiles/system"


class NixOSCase(etcd.EtcdCase):
    @classmethod
    def form(cls):
        """Leaves the hosts as an installation would. node03 is reached with sudo."""
        lab = cls.lab
        key = (lab.directory / "operator.pub").read_text().strip()
        lab.edit("fleet.yaml", "target: .*", f'target: {{nixos: "25.11"}}\n  access: {{authorized-keys: [{key}]}}')
        lab.edit("fleet.yaml", "  mode:", "  disk: {layout: single-ext4, device: /dev/vda, size: 50GiB, volumes: {root: rest}}\n  mode:")
        lab.edit("nodes/node03.yaml", "user: root", "user: admin7")
        lab.program("nix", f'exec "{HERE}/nix" "$@"')
        lab.run("imagegen secrets etcd && imagegen build etcd")
        for node in NODES:
            lab.run(f"""root=/proc/$(cat $LAB/{node}.pid)/root
                cp -r out/etcd/{node}/extra-files/. $root; cp -r profiles/etcd/payloads $root/opt/etcd
                cp "$(dirname "$IMAGEGEN")/imagegen-install" $root/usr/bin
                cp -r out/etcd/{node}/{{units,files}} "{HERE}/switch-to-configuration" $root/srv""")
            lab.on(node, f"""set -e; touch /etc/NIXOS; rm /etc/os-release; echo 'ID=nixos' >/etc/os-release
                mkdir -p /etc/nix; printf 'substituters =\\nbuild-users-group =\\n' >/etc/nix/nix.conf
                mkdir /srv/{{bin,sw}}; ln -s /opt/etcd /srv/sw/bin; mv /srv/switch-to-configuration /srv/bin
                nix-env -p {PROFILE} --set $(nix-store --add /srv); systemd-run {PROFILE}/bin/switch-to-configuration test
                useradd -m -p '*' admin7; cp -r /root/.ssh /home/admin7; chown -R admin7 /home/admin7
                echo 'admin7 ALL=(root) NOPASSWD: ALL' >/etc/sudoers.d/admin7""")
        lab.wait_until_well()

    def systems(self):
        """What each node runs, which is also what it boots."""
        pairs = [self.lab.on(node, f"readlink -f /run/current-system {PROFILE}").split() for node in NODES]
        self.assertEqual([running for running, _ in pairs], [default for _, default in pairs])
        return [running for running, _ in pairs]


class Update(NixOSCase):
    def goes_back(self, reason):
        before = self.systems()
        self.assertRegex(self.lab.deploy("--confirm-within 30", 1), f"node02 failed: .*{reason}")
        self.assertEqual(self.systems(), before)

    def test_a_system_is_copied_tested_and_only_then_the_default(self):
        old, before = self.systems(), self.starts()
        self.lab.release()
        self.lab.run(': >"$LAB/nix.log"')
        self.lab.deploy()
        new = self.systems()
        self.assert_all_restarted(before)
        self.assertEqual(self.lab.on("node03", "tail -n 2 /var/log/switches").splitlines(),
                         [f"test {new[2]} {old[2]}", f"boot {new[2]} {new[2]}"])
        calls = [line for line in (self.lab.directory / "nix.log").read_text().splitlines() if "node03" in line]
        self.assertEqual([verb for line in calls for verb in ("eval", "build", "copy") if verb in line.split()],
                         ["eval", "build", "copy"])
        self.assertIn("nothing to do", self.lab.deploy())
        self.lab.deploy("--rollback")
        self.assertEqual(self.systems(), old)

    def test_a_slow_service_gets_its_time_to_start(self):
        self.lab.edit("services/etcd.yaml", "timeout: 120s", "timeout: 1h")
        self.lab.deploy()
        self.assertRegex(self.lab.on("node02", "cat /var/log/switch-caller"), "^timeout 4590 ")

    def test_a_system_that_is_not_ready_goes_back_with_its_secrets(self):
        certificates = "cat /etc/nixos/secrets/*.crt"
        before = self.lab.on("node02", certificates)
        self.lab.run("imagegen secrets etcd --renew")
        self.lab.edit("services/etcd.yaml", "--config-file,", "--no-such-flag, --config-file,")
        self.goes_back("not ready: etcd.service")
        self.assertEqual(self.lab.on("node02", certificates), before)
        self.lab.wait_until_well()
        starts = self.starts()
        self.lab.deploy("--secrets-only")
        self.assertNotEqual(self.lab.on("node02", certificates), before)
        self.assert_all_restarted(starts)

    def test_a_system_without_sshd_goes_back_by_itself(self):
        self.lab.edit("services/etcd.yaml", "\ndescription: .*", "\ndescription: without sshd")
        self.goes_back("reached within")

    def test_a_full_boot_partition_is_a_failure(self):
        self.lab.release()
        self.lab.on("node02", "touch /run/boot-is-full")
        self.addCleanup(self.lab.on, "node02", "rm /run/boot-is-full")
        self.goes_back("No space left")
