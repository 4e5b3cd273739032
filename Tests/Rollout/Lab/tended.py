"""A host that other tools tend as well, as on Ubuntu: needrestart, ssh.socket, another apt, netplan, `reset-failed`."""

import json
import re
import shutil

from lab import NODES, ROOT, LabCase, eventually

# Each with what the job runs, and a drop-in.
FAILURES = {
    "status": ("exit 3", ""),
    "signal": ("kill -KILL $$", ""),
    "timeout with status 0": ("trap 'exit 0' TERM; sleep 900 & wait", ""),
    "earlier command": ("true", "[Service]\nExecStartPre=false"),
    "missing file": ("true", "[Service]\nEnvironmentFile=/missing"),
}


class Tended(LabCase):
    """The tests build on each other."""

    example, nodes = "Tests/Rollout/Lab/fleets/tended", {"node01": NODES["node01"]}
    offered = ("needrestart", "netplan.io", "tree")

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.on("DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends needrestart netplan.io")
        cls.on("systemctl disable --now ssh.service; systemctl enable --now ssh.socket")
        cls.lab.pin()
        cls.lab.deploy()

    @classmethod
    def on(cls, script, **how):
        return cls.lab.on("node01", "set -e\n" + script, **how)

    def release(self, file, old, new):
        self.lab.edit(file, old, new)
        self.lab.next_version()

    def restarts(self, action):
        before = self.on("systemctl show -P InvocationID plain")
        action()
        return self.on("systemctl show -P InvocationID plain") != before

    def update_libc(self):
        self.on("cd /usr/lib/*-linux-gnu; cp -p libc.so.6 new; mv new libc.so.6; needrestart -l -r a")

    def assertSSHHasNotFailed(self):
        self.assertNotRegex(self.on("journalctl --sync; journalctl -u ssh.service -u ssh.socket"), "Cannot bind|Failed with")

    def run_job(self, script, drop_in=""):
        self.on("cat >/etc/job", text=script)
        self.on("""mkdir -p /run/systemd/system/plain-job.service.d; cat >/run/systemd/system/plain-job.service.d/own.conf
            systemctl daemon-reload; systemctl start plain-job || true
            systemctl reset-failed; systemctl daemon-reload; journalctl --sync""", text=drop_in)

    def assertJob(self, result):
        said = self.lab.run("imagegen status --format json", int(result == "failed"))
        self.assertEqual(json.loads(said)["nodes"][0]["tasks"][0]["result"], result)

    def test_1_needrestart_leaves_services_to_upgrade(self):
        self.assertFalse(self.restarts(self.update_libc))
        self.assertIn("restart due: plain", self.lab.run("imagegen status"))
        self.assertTrue(self.restarts(lambda: self.lab.run("imagegen upgrade tended --yes")))
        self.assertNotIn("RO104", self.lab.run("imagegen status"))

    def test_1_upgrade_reports_a_service_that_cannot_start_again(self):
        directory = "/run/systemd/system/plain.service.d"
        drop_in = "[Service]\nExecStartPre=/bin/false\nRestart=no"
        self.on(f"mkdir {directory}; cat >{directory}/broken.conf; systemctl daemon-reload", text=drop_in)
        self.update_libc()
        said = self.lab.run("imagegen upgrade tended --yes", 1)
        self.assertRegex(said, r"error\[RO020\]: node01 failed: plain.service")
        self.on(f"rm -r {directory}; systemctl daemon-reload")
        self.lab.follow(said, "--yes")
        self.on("systemctl is-active plain")
        self.lab.run("imagegen status")

    def test_2_apt_waits_for_its_locks(self):
        self.release("nodes/node01.yaml", "services:", "packages: [tree]\nservices:")
        for verb, lock in ("deploy", "cache/apt/archives"), ("upgrade", "cache/apt/archives"), ("upgrade", "lib/apt/lists"):
            self.on(f"""rm -f /run/locked; systemd-run -q --unit holder python3 -c "import fcntl, signal
file = open('/var/{lock}/lock', 'w'); fcntl.lockf(file, fcntl.LOCK_EX); open('/run/locked', 'w'); signal.pause()" """)
            eventually(lambda: self.on("ls /run/locked", check=False))
            command = self.lab.start(f"imagegen {verb} tended --yes")
            eventually(lambda: self.on("grep -rs '^E: Could not get lock' /run/imagegen/apt", check=False))
            self.on("systemctl stop holder")
            command.end()
        self.on("tree --version")

    def test_3_the_plan_warns_of_netplan_beside_networkd(self):
        self.on("netplan set ethernets.spare.dhcp4=true")
        self.lab.next_version()
        self.assertNotIn("RO125", self.lab.run("imagegen deploy tended --dry-run"))
        settings = 'networkd: true\nmac: "52:54:00:00:01:01"\n'
        self.release("nodes/node01.yaml", "services:", settings + "services:")
        self.addCleanup(self.release, "nodes/node01.yaml", settings, "")
        said = self.lab.run("imagegen deploy tended --dry-run")
        self.assertIn("warning[RO125]", said)
        self.lab.follow(said, "systemctl enable")
        self.on("systemctl is-enabled systemd-networkd; systemctl disable systemd-networkd")
        self.on("rm " + re.search(r"/etc/netplan/\S+\.yaml", said)[0])
        self.assertNotIn("RO125", self.lab.run("imagegen deploy tended --dry-run"))

    def test_4_a_failed_job_stays_failed_without_the_journal(self):
        self.assertJob("never")
        for name, failure in FAILURES.items():
            with self.subTest(name):
                self.run_job(*failure)
                self.on("journalctl --rotate --vacuum-time=1us")
                self.assertJob("failed")
                self.run_job("true")
                self.assertJob("done")

    def test_5_a_job_whose_requirement_fails_stays_failed_after_a_boot(self):
        self.on(r"printf '[Service]\nType=oneshot\nExecStart=false\n' >/run/systemd/system/first.service")
        self.run_job("true", "[Unit]\nRequires=first.service\nAfter=first.service")
        self.assertJob("failed")
        self.lab.power_cycle("node01")
        self.assertEqual(self.on("systemctl show -P ActiveState ssh.service"), "inactive")
        self.assertJob("failed")
        self.run_job("true")
        self.assertJob("done")

    def test_6_sshd_takes_an_admin_and_a_rollback(self):
        key = (self.lab.directory / "operator.pub").read_text().strip()
        login = f"ssh -F none -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null ada@{NODES['node01']} true"
        self.release("nodes/node01.yaml", "services:", f"access: {{admins: {{ada: [{key}]}}}}\nservices:")
        self.lab.deploy()
        self.lab.run(login)
        self.lab.run("imagegen rollback tended --yes")
        self.assertIn("Permission denied", self.lab.run(login, 255))
        self.assertSSHHasNotFailed()

    def test_7_sshd_takes_the_files_of_a_service_but_no_typo(self):
        shutil.copy(ROOT / "profiles/examples/stacks/shop/services/ssh.yaml", self.lab.profiles / "services")
        self.lab.edit("services/ssh.yaml", "validate: .*", "health: {steady: 1s}")
        self.release("nodes/node01.yaml", "plain", "plain, ssh")
        self.lab.deploy()
        self.release("services/ssh.yaml", "PasswordAuthentication", "Typo")
        self.assertIn("sshd -t", self.lab.deploy(status=1))
        self.release("services/ssh.yaml", "Typo", "X11Forwarding")
        self.lab.deploy()
        self.assertSSHHasNotFailed()

    def test_8_remove_leaves_sshd_running_and_needrestart_as_it_was(self):
        self.lab.run("imagegen remove node01 --yes")
        self.on("systemctl is-active ssh.service; test ! -e /etc/needrestart/conf.d/imagegen.conf")
        self.assertSSHHasNotFailed()

    def test_9_sshd_takes_a_new_host_key(self):
        self.on("cat >replace", text=(ROOT / "Sources/Rollout/NodeConnections/Resources/replace-host-key.sh").read_text())
        key = self.on("ssh-keygen -q -t ed25519 -N '' -f key; sh replace <key; cat key.pub").split()[1]
        self.assertIn(key, self.lab.run(f"ssh-keyscan -t ed25519 {NODES['node01']}"))
        self.assertSSHHasNotFailed()


class Debian12(Tended):
    debian = "12"
