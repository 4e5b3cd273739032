"""What a NixOS node keeps through a rollout: its host key, its host ID, a boot loader that can be updated, and running jobs."""

import json
import re

import nixos
import nixos_hosts
from hosts import EQUIPPED, INPUTS
from lab import NODES, LabCase, eventually

NODE = "node01"
KEY = "ssh_host_ed25519_key"
# As on NixOS, sshd reads the key that the generated configuration names, and restarts at a switch.
MODULE = """{ config, ... }: {
  environment.etc."ssh/sshd_config".text = "HostKey ${config.services.openssh.hostKeyPath}\\nUsePAM yes\\n";
  system.activationScripts.sshd = "[ ! -d /run/systemd/system ] || systemctl try-restart ssh";
  environment.etc.version.text = "%s";
  %s
}"""
SERVICE = """service: app
program: {sh: {path: /bin/sh}}
command: [{program: sh}, -c, exec sleep infinity]
sandbox: {preset: none}
credentials: {token: {secret: token}}
tasks: {report: {schedule: yearly, script: sleep 3000, timeout: 1h}}
"""


class SingleNodeCase(LabCase):
    example, nodes, packages = "Tests/Rollout/Lab/fleets/bare", {NODE: NODES[NODE]}, EQUIPPED

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        lab = cls.lab
        (lab.profiles / "fleet.yaml").write_text("""fleet: {schema: 1, name: bare, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks: {lan: {cidr: 10.77.0.0/24}}
secrets: {token: {kind: password}}
""" + INPUTS)
        cls.write_node()
        cls.write_module()
        nixos.install(lab)

    @classmethod
    def write_node(cls, access=None, name=NODE, **settings):
        keys = [(cls.lab.directory / "operator.pub").read_text().strip()]
        profile = {"node": name, "mac": "52:54:00:00:00:01", "addresses": {"lan": NODES[NODE]}, "target": {"nixos": "25.11"},
                   "nix": "own.nix", "access": {"ssh": NODES[NODE], "authorized-keys": keys} | (access or {}),
                   "disk": {"layout": "single-ext4", "device": "/dev/vda", "size": "50GiB", "volumes": {"root": "rest"}}}
        profile |= {key.replace("_", "-"): value for key, value in settings.items()}
        (cls.lab.profiles / f"nodes/{name}.yaml").write_text(json.dumps(profile))

    @classmethod
    def write_module(cls, settings=""):
        (cls.lab.profiles / "own.nix").write_text(MODULE % (cls.lab.next_version(), settings))

    def assert_refused(self, code, command="imagegen deploy bare --yes"):
        """Runs a command that must change nothing, and returns its output."""
        before = nixos_hosts.systems(self.lab), self.lab.on(NODE, "grep -v ^dry-activate /var/log/switches")
        output = self.lab.run(command, 1)
        self.assertIn(f"error[{code}]", output)
        self.assertEqual((nixos_hosts.systems(self.lab), self.lab.on(NODE, "grep -v ^dry-activate /var/log/switches")), before)
        return output


class HostKey(SingleNodeCase):
    def presented_key(self):
        return self.lab.run(f"ssh-keyscan -t ed25519 {NODES[NODE]} 2>/dev/null | grep -v ^# | ssh-keygen -lf -").split()[1]

    def assert_key_is_in(self, directory, fingerprint):
        self.assertEqual(self.lab.on(NODE, "sshd -T | sed -n 's/^hostkey //p'"), f"{directory}/{KEY}")
        self.assertEqual(self.lab.on(NODE, f"ssh-keygen -lf {directory}/{KEY}.pub").split()[1], fingerprint)
        self.assertEqual(self.presented_key(), fingerprint)

    def move_to(self, directory):
        self.write_node({"host-key-directory": "secrets"}, secrets_directory=directory)
        self.write_module()
        output = self.lab.deploy()
        self.assertIn(f"copies its host key to {directory}/{KEY}", output)
        self.assertNotIn("adds host key", output)
        self.assertIn("nothing to do", self.lab.deploy())
        return output

    def test_1_the_key_of_the_store_moves_beside_the_secrets(self):
        fingerprint = self.presented_key()
        self.assertNotIn("keeps its own", self.move_to("/nix/persist/secrets"))
        self.assert_key_is_in("/nix/persist/secrets", fingerprint)
        self.lab.power_cycle(NODE)
        self.lab.wait_until_well()

    def test_2_a_key_of_its_own_follows_each_move_and_a_rollback(self):
        key = f"/nix/persist/secrets/{KEY}"
        self.lab.on(NODE, f"rm {key}; ssh-keygen -q -t ed25519 -N '' -f {key}; systemctl restart ssh")
        fingerprint = self.lab.on(NODE, f"ssh-keygen -lf {key}").split()[1]
        self.lab.deploy(f"--pin {NODE}={fingerprint}")
        # The earlier system finds the store's key in /etc/ssh, which is no longer pinned.
        self.assertIn(f"copies its host key to /etc/ssh/{KEY}", self.lab.roll_back())
        self.assert_key_is_in("/etc/ssh", fingerprint)
        self.assertIn("keeps its own host key", self.move_to("/var/lib/secrets"))
        self.assert_key_is_in("/var/lib/secrets", fingerprint)
        self.lab.on(NODE, f"rm /etc/ssh/{KEY}*")
        self.write_node()
        self.write_module()
        self.lab.deploy("--reboot always")
        self.assert_key_is_in("/etc/ssh", fingerprint)

    def test_3_a_rotation_replaces_the_key_where_it_is_now(self):
        self.lab.environment["IMAGEGEN_IDENTITY"] = str(self.lab.directory / "operator")
        self.lab.run(f"""imagegen operators add operator $LAB/operator.pub; ssh-keygen -q -t ed25519 -N '' -f $LAB/leaver
            imagegen operators add leaver $LAB/leaver.pub; imagegen operators remove leaver
            imagegen secrets rekey bare --host-key {NODE}""")
        old_fingerprint = self.presented_key()
        self.move_to("/srv/secrets")
        fingerprint = self.lab.run(f"ssh-keygen -lf secrets/bare/{NODE}/{KEY}.pub").split()[1]
        self.assertNotEqual(fingerprint, old_fingerprint)
        self.assert_key_is_in("/srv/secrets", fingerprint)


class HostID(SingleNodeCase):
    def setUp(self):
        self.lab.on(NODE, "echo 'echo tank' >/usr/local/bin/zpool; chmod +x /usr/local/bin/zpool")

    def host_id(self):
        return self.lab.on(NODE, "hostid")

    def test_1_a_renamed_node_keeps_its_id_with_the_printed_line(self):
        host_id, profile = self.host_id(), self.lab.profiles / "nodes/db.yaml"
        self.lab.run(f"mv profiles/bare/nodes/{NODE}.yaml {profile}; mv secrets/bare/{NODE} secrets/bare/db")
        self.lab.edit("nodes/db.yaml", NODE, "db")
        self.lab.run("imagegen secrets bare")
        self.write_module()
        # A machine that knows its node's name is first taken for another one.
        self.lab.on(NODE, f"mkdir -p /etc/imagegen; echo bare/{NODE} >/etc/imagegen/node")
        self.lab.on(NODE, re.search("`(echo [^`]*)`", self.lab.deploy(status=1))[1])
        self.assert_refused("RO187", "imagegen deploy bare")
        line = re.search('`(host-id: "[^`]*")`', self.assert_refused("RO187"))[1]
        self.lab.edit("nodes/db.yaml", "{", f"{{{line}, ")
        self.lab.deploy()
        self.assertEqual(self.host_id(), host_id)

    def test_2_a_new_id_needs_the_offered_option_unless_the_node_is_known_to_have_no_pool(self):
        self.write_node(name="db", host_id="00000123")
        self.write_module()
        self.assert_refused("RO187", "imagegen deploy bare --yes --reboot always")
        self.assertIn("warning[RO187]", self.lab.follow(self.assert_refused("RO187"), "--skip"))
        self.assertEqual(self.host_id(), "00000123")
        self.write_node(name="db", host_id="00000124")
        self.write_module()
        self.lab.on(NODE, "echo 'exit 1' >/usr/local/bin/zpool")
        self.assertIn("`zpool list` fails", self.assert_refused("RO187"))
        self.lab.on(NODE, "rm /usr/local/bin/zpool")
        self.assertNotIn("RO187", self.lab.deploy())


class Mirror(SingleNodeCase):
    def test_a_missing_esp_stops_the_plan_until_it_is_mounted_or_left_out(self):
        lab = self.lab
        mirror = 'boot.loader.grub.mirroredBoots = [ { path = "/boot-first"; } { path = "/boot-second"; } ];'
        lab.on(NODE, """mkdir /boot-first /boot-second
            printf 'esp %s tmpfs nofail 0 0\\n' /boot-first /boot-second >>/etc/fstab; systemctl daemon-reload; mount /boot-first""")
        self.write_module(mirror)
        output = self.assert_refused("RO188")
        self.assertIn("has not mounted the ESP at /boot-second,", output)
        lab.follow(output, "systemctl start")
        lab.deploy()

        lab.on(NODE, "umount /boot-second")
        self.assertIn("nothing to do", lab.deploy())
        # The confirmation of new secrets also updates the boot loader.
        lab.on(NODE, f"rm /etc/ssh/{KEY}.pub")
        setting = re.search("`(boot.loader[^`]*)`", self.assert_refused("RO188"))[1]
        # The lab's modules have no priorities.
        self.write_module(setting.replace("lib.mkForce ", ""))
        lab.deploy()


class ScheduledJob(SingleNodeCase):
    def job(self):
        return self.lab.on(NODE, "systemctl show -p ActiveState -p InvocationID app-report.service")

    def test_a_new_secret_and_a_restart_neither_start_nor_end_a_job(self):
        lab = self.lab
        (lab.profiles / "services").mkdir(exist_ok=True)
        (lab.profiles / "services/app.yaml").write_text(SERVICE)
        self.write_node(services=["app"])
        self.write_module()
        lab.deploy()
        for is_running in (False, True):
            if is_running:
                lab.on(NODE, "systemctl start --no-block app-report.service")
                eventually(lambda: "=activating" in self.job())
            before = self.job()
            lab.run("imagegen secrets replace token")
            self.write_module()
            self.assertIn("restarts app.service", output := lab.deploy())
            self.assertNotIn("app-report", output + lab.run("imagegen restart app bare --yes"))
            self.assertEqual(self.job(), before)

    def test_an_activation_that_is_given_up_leaves_a_waiting_job_queued(self):
        units = {"late.timer": "[Timer]\nOnActiveSec=1", "late.service": "[Unit]\nAfter=slow.service\n[Service]\nType=oneshot\nExecStart=touch /run/late"}
        for name, text in units.items():
            self.lab.on(NODE, f"cat >/run/systemd/system/{name}", text=text)
        self.write_module("""systemd.services.slow = { wantedBy = [ "multi-user.target" ]; serviceConfig.Type = "oneshot";
            script = "systemctl start --no-block late.timer; exec sleep infinity"; };""")
        self.assertIn("slow.service", self.lab.deploy("--confirm-within 15", 1))
        eventually(lambda: self.lab.on(NODE, "ls /run/late", check=False), 30)
