"""ssh as sites have it: rate limits, jump hosts, other ports, host keys and login shells."""

import json
import os
import re
import shlex
import signal

from hosts import EQUIPPED, INPUTS
from lab import LabCase, eventually, figure

FIRST, SECOND = "10.77.0.11", "10.77.0.12"
WITH_BASTION = {"node01": FIRST, "bastion": SECOND}
STATUS = "imagegen status shop"


class SiteCase(LabCase):
    """An operator whose ~/.ssh and /etc/ssh/ssh_config are files of the lab."""

    example, nodes = "Tests/Rollout/Lab/team", {"node01": FIRST}
    fleet = "shop"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        lab = cls.lab
        lab.run('rm profiles/shop/nodes/*; mkdir -p "$LAB/home/.ssh"; echo "root:x:0:0::$LAB/home:/bin/sh" >"$LAB/passwd"')
        mounts = 'mount --bind "$LAB/passwd" /etc/passwd; mount --bind "$LAB/ssh_config" /etc/ssh/ssh_config; exec "$0" "$@"'
        program = shlex.quote(lab.environment["IMAGEGEN"])
        lab.environment["IMAGEGEN"] = str(lab.program("at-site", f"""exec unshare --mount sh -ec '{mounts}' {program} "$@" """))
        lab.environment["HOME"] = f"{lab.directory}/home"
        cls.configure()
        cls.profile()

    @classmethod
    def configure(cls, user="", system=""):
        (cls.lab.directory / "home/.ssh/config").write_text(user)
        (cls.lab.directory / "ssh_config").write_text(system)

    @classmethod
    def profile(cls, access="", node="node01", address=FIRST):
        (cls.lab.profiles / f"nodes/{node}.yaml").write_text(f"node: {node}\naddresses: {{lan: {address}}}\naccess: {{{access}}}\n")

    def sshd(self, node, edit):
        """Changes sshd's configuration with a script for sed, until the test ends."""
        restart = "systemctl reset-failed ssh; systemctl restart ssh; until ss -ltnp | grep -q sshd; do sleep 0.1; done"
        self.lab.on(node, f"sed -i.old {shlex.quote(edit)} /etc/ssh/sshd_config; {restart}")
        self.addCleanup(self.lab.on, node, f"mv /etc/ssh/sshd_config{{.old,}}; {restart}")

    def answers(self, options=""):
        self.assertEqual(self.lab.run(f"imagegen run node01 -c hostname {options}"), "node01\n")

    def fails(self, text, status=1):
        """As the first command for a while, which has no reason to wait for a rate limit."""
        said = self.lab.run('rm -rf "$LAB"/imagegen-connections-*; imagegen run node01 -c true', status)
        self.assertRegex(said, text)
        return said

    def limit_with_ufw(self, node):
        self.lab.on(node, """set -e
            sed -i '/^IPT_SYSCTL/d; s/^IPT_MODULES=.*/IPT_MODULES=/; s/^IPV6=.*/IPV6=no/' /etc/default/ufw
            ufw logging off; ufw limit 22/tcp; ufw --force enable""")
        self.addCleanup(self.lab.on, node, "ufw disable")

    def rejected(self, node):
        return int(re.search(r"(\d+) +\d+ REJECT", self.lab.on(node, "iptables -nvxL ufw-user-limit"))[1])


class RateLimit(SiteCase):
    packages = EQUIPPED

    def test_pinning_and_a_rollout_with_a_slow_start_pass_ufw_limit(self):
        lab = self.lab
        self.limit_with_ufw("node01")
        lab.pin()
        lab.deploy()
        version = lab.release("app")
        lab.edit("services/app.yaml", "\ncommand:", "\nunit: {Service: {ExecStartPre: /bin/sleep 15}}\ncommand:")
        lab.run(f"{STATUS} || true; imagegen deploy shop --dry-run")
        # The operator's other connections use up what is left.
        lab.run(f"for _ in 1 2 3 4 5 6; do ssh-keyscan -t ed25519 {FIRST} || exit 0; done; exit 1")
        logins = "journalctl --sync; journalctl -u ssh | grep -c Accepted"
        before = int(lab.on("node01", logins))
        self.assertIn("in case a firewall limits", lab.deploy())
        self.assertEqual(int(lab.on("node01", logins)) - before, 2, "one for the rollout, one before the confirmation")
        self.assertEqual(lab.versions(), [version])
        self.assertNotIn("unconfirmed", lab.state("node01"))
        self.assertIn(self.rejected("node01"), range(1, 10))


class LimitedJumpHost(SiteCase):
    nodes, packages = WITH_BASTION, EQUIPPED

    def test_commands_in_a_row_wait_for_its_ufw_limit(self):
        self.lab.run(f"ssh-keyscan {SECOND} >~/.ssh/known_hosts")
        self.limit_with_ufw("bastion")
        self.profile(f"jump: {SECOND}")
        self.lab.pin("node01")
        self.lab.run("for _ in $(seq 6); do imagegen run node01 -c true; done")
        self.assertGreater(self.rejected("bastion"), 0)


class Accounts(SiteCase):
    packages = EQUIPPED

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.lab.on("node01", """useradd -m -p '*' deployer; cp -r /root/.ssh ~deployer; cd ~deployer; mkdir -p .config/fish
            echo 'printf welcome' | tee .bashrc .tcshrc .config/fish/config.fish; chown -R deployer .""")
        cls.lab.pin()
        cls.profile("user: deployer")

    def setUp(self):
        self.account()

    def account(self, shell="/bin/bash", sudoers="deployer ALL=(root) NOPASSWD: ALL"):
        self.lab.on("node01", f"usermod -s {shell} deployer; cat >/etc/sudoers.d/deployer", text=sudoers + "\n")

    def test_rollouts_reach_fish_and_tcsh_that_print_and_have_no_sftp(self):
        self.sshd("node01", "/Subsystem/d")
        words = ["C:\\\\share", "end\\", "hi!there", "two\nlines", "'$HOME\""]
        for shell in ("/usr/bin/fish", "/usr/bin/tcsh"):
            self.account(shell)
            version = self.lab.release("app")
            self.lab.deploy()
            self.assertEqual(self.lab.versions(), [version])
            self.assertEqual(self.lab.run(f"imagegen run node01 say -- {shlex.join(words)}"), "".join(f"[{word}]\n" for word in words))

    def test_sudo_and_the_login_shell_are_named_when_they_refuse(self):
        for sudoers in ("deployer ALL=(root) ALL", "Defaults requiretty\ndeployer ALL=(root) NOPASSWD: ALL"):
            self.account(sudoers=sudoers)
            line, path = re.search(r"add `(.*)` to (\S+)", self.fails("RO004")).groups()
            self.lab.on("node01", f"cat >{path}", text=line + "\n")
            self.answers()
            self.lab.on("node01", f"rm {path}")
        self.account("/usr/sbin/nologin")
        self.fails("does not run commands: This account is currently not available")

    def test_what_a_command_prints_is_not_taken_for_a_failure(self):
        said = json.loads(self.lab.run("imagegen run node01 --format json -c 'echo a; echo sudo: a password is required >&2'"))
        self.assertEqual((said["output"], said["errors"]), ("a\n", "sudo: a password is required\n"))

    def test_input_and_output_of_any_size_pass_unchanged(self):
        self.lab.run("set -o pipefail; head -c 70M /dev/urandom >large; imagegen run node01 -c cat <large | cmp - large")
        self.assertIn("more than 64 MiB", self.lab.run("imagegen run node01 -c cat --format json <large", 1))
        self.lab.edit("services/app.yaml", "tasks:", "tasks:\n  count: {script: wc -l}")
        self.assertEqual(self.lab.run("seq 3 | imagegen run node01 count"), "3\n")
        self.lab.run("mkfifo endless")
        for redirection in ("<>endless", "<&-", "0>/dev/null", "</dev/zero"):
            self.answers(redirection)

    def test_ctrl_c_and_a_closed_pipe_end_the_command(self):
        run = self.lab.start("exec imagegen run node01 -c 'timeout 900 sleep 901 & echo begun; sleep 902'").until("begun")
        eventually(lambda: self.lab.on("node01", "pgrep -cf '^sleep 90'", check=False) == "2")
        self.assertIn("interrupted", run.signal(signal.SIGINT).end(1))
        self.lab.run("imagegen run node01 -c 'sleep 903 & yes' | head -n 1")
        self.assertEqual(self.lab.on("node01", "pgrep -f '^sleep 90'", check=False), "")


class Settings(SiteCase):
    nodes = WITH_BASTION

    def setUp(self):
        self.configure()
        self.profile()
        self.lab.run("rm -f secrets/shop/known_hosts ~/.ssh/known_hosts")
        self.lab.pin("node01")

    def test_a_port_comes_from_the_system_the_user_or_the_profile_with_the_same_pin(self):
        self.sshd("node01", "1i Port 2200")
        self.fails(f"{FIRST} port 22: Connection refused\n.*access.port", 3)
        self.configure(system="Port 2200\n")
        self.answers()
        self.configure(user="Host 10.77.*\n  Port 2200\n  HostKeyAlias mine\n")
        self.answers()
        self.configure(user="Port 1\n")
        self.profile("port: 2200")
        self.answers()

    def test_the_right_key_works_straight_after_several_tries_with_a_wrong_one(self):
        """Debian 13's sshd drops the operator's connections for a while after the fourth."""
        self.lab.on("node01", "systemctl reset-failed ssh; systemctl restart ssh")
        self.lab.run("ssh-keygen -q -t ed25519 -N '' -f $LAB/wrong")
        self.configure(user=f"IdentitiesOnly yes\nIdentityFile {self.lab.directory}/wrong\n")
        for _ in range(4):
            self.assertIn("refuses the login", self.lab.run("imagegen run node01 -c true", 1))
        self.configure()
        self.answers()

    def test_a_name_that_works_wins_over_the_address(self):
        self.profile(address=SECOND)
        self.configure(user=f"Host node01\n  HostName {FIRST}\n")
        self.answers()
        self.profile("ssh: unknown.invalid")
        self.fails("does not resolve.*\n.*access.ssh", 3)

    def test_the_users_time_limit_and_mistakes_count(self):
        proxy = f"ProxyCommand sh -c 'sleep 6; exec busybox nc {FIRST} 22'\n"
        self.configure(user=proxy + "ConnectTimeout 60\n")
        self.answers()
        self.configure(user=proxy + "ConnectTimeout 1\n")
        self.fails("timed out", 3)
        self.configure(user="Prot 22\n")
        self.fails("config: line 1: Bad configuration option")

    def test_the_store_may_have_an_odd_path_and_untidy_pins(self):
        store = '"$PWD"/' + shlex.quote("100% ${a} \"b\" 'c' \\ #")
        self.lab.run(f"cp -a secrets {store}; sed -i 's/^/\ufeff/; s/$/\r/' {store}/shop/known_hosts")
        self.answers(f"--secrets {store}")
        self.lab.run("echo '<<<<<<< HEAD' >>secrets/shop/known_hosts")
        self.fails("conflict markers", 3)

    def test_any_type_of_key_is_pinned_and_the_operators_own_is_offered(self):
        lab = self.lab
        lab.on("node01", "ssh-keygen -A")
        self.sshd("node01", r"1i HostKey /etc/ssh/ssh_host_ecdsa_key\nHostKey /etc/ssh/ssh_host_rsa_key")
        ecdsa, rsa = (lab.on("node01", f"ssh-keygen -lf /etc/ssh/ssh_host_{kind}_key").split()[1] for kind in ("ecdsa", "rsa"))
        # Nothing in the operator's configuration takes the place of a pin.
        self.configure(user=f"KnownHostsCommand /bin/sh -c 'ssh-keyscan {FIRST} | sed s/^{FIRST}/node01/'\nStrictHostKeyChecking no\n")
        lab.follow(self.fails("RO003.*" + re.escape(ecdsa)), "--pin")
        self.answers()
        self.assertNotIn("ed25519", lab.run("cat secrets/shop/known_hosts; rm secrets/shop/known_hosts"))
        lab.run(f"ssh-keyscan {SECOND} | sed s/^{SECOND}/{FIRST}/ >~/.ssh/known_hosts")
        self.assertIn("has a different key for node01", lab.run("imagegen deploy shop", 1))
        lab.run(f"ssh-keyscan -H -t rsa {FIRST} >~/.ssh/known_hosts")
        self.assertRegex(lab.run("imagegen deploy shop", 1), "(?s)has the same key for node01.*--pin node01=" + re.escape(rsa))
        lab.run(f"imagegen deploy shop --pin node01={rsa} --dry-run")
        self.configure(system="HostKeyAlgorithms ecdsa-sha2-nistp256,rsa-sha2-512\n")
        self.answers()

    def test_a_rollout_passes_a_jump_host_and_its_failures_are_named(self):
        lab = self.lab
        self.sshd("node01", f"1i Port 2200\\nAllowUsers *@{SECOND}")
        self.profile("port: 2200")
        self.fails("node01 refuses the login")
        self.profile(f"jump: {SECOND}, port: 2200")
        self.fails("the jump host's key is not known")
        lab.run(f"ssh-keyscan {SECOND} >secrets/shop/known_hosts")
        lab.pin("node01")
        lab.deploy()
        self.profile(f"jump: nobody@{SECOND}")
        self.fails(f"cannot be reached through nobody@{SECOND}.*Permission denied")
        self.profile(f"jump: '{SECOND}:23'")
        self.fails(f"{SECOND} port 23: Connection refused", 3)
        self.profile(f"jump: {SECOND}")
        self.fails("connect failed: Connection refused", 3)
        self.profile("port: 2200")
        lab.on("bastion", "echo 'hosts: files' >/etc/nsswitch.conf")
        self.configure(user=f"Host node*\n  ProxyJump {SECOND}\n")
        self.answers()
        self.sshd("bastion", "1i AllowTcpForwarding no")
        self.fails("forbids forwarding")


class Installation(SiteCase):
    """A host poses as NixOS's installer, and a script that turns host key checks off as nixos-anywhere."""

    nodes = WITH_BASTION

    def test_a_machines_own_key_stays_pinned_until_it_is_installed(self):
        lab = self.lab
        lab.edit("fleet.yaml", "target: .*", """target: {nixos: "25.11"}
  disk: {layout: single-ext4, firmware: both, device: /dev/vda, size: 50GiB, volumes: {root: rest}}""")
        lab.edit("fleet.yaml", r"\Z", INPUTS)
        self.profile(f"port: 2200, jump: {SECOND}, authorized-keys: [{(lab.directory / 'operator.pub').read_text().strip()}]")
        lab.edit("nodes/node01.yaml", "access:", "mac: 52:54:00:00:01:01\naccess:")
        self.sshd("node01", f"1i AllowUsers *@{SECOND}")
        lab.on("node01", """rm /etc/os-release; printf 'ID=nixos\nVARIANT_ID=installer\n' >/etc/os-release
            echo 'echo one' >/usr/local/bin/lsblk; chmod +x /usr/local/bin/lsblk""")
        lab.program("nix", "echo error: no such option >&2; exit 1")
        lab.program("nixos-anywhere", """case $* in *disko*) tar -C shop/node01/extra-files -c etc/ssh |
            ssh -o StrictHostKeyChecking=no -p 2200 root@node01 tar -C / -x ;; esac""")
        own = lab.fingerprint("node01")
        lab.run(f"ssh-keyscan {SECOND} >~/.ssh/known_hosts; imagegen secrets shop")
        self.fails("on port 22 has the SSH host key " + re.escape(own), 3)
        lab.run(f"imagegen deploy shop --pin node01={own}", None)
        lab.run("imagegen secrets shop")
        self.answers()
        install = f"$IMAGEGEN install node01 --yes --wipe one --pin node01={own} 2>&1"
        self.assertRegex(lab.run(install, 1), "node01 has no system to install.*\n.*error: no such option")
        self.assertEqual(lab.fingerprint("node01"), own)
        lab.program("nix", "echo []")
        self.assertRegex(lab.run(install), "(?s)wipes these disks.*node01: is installed")
        self.assertNotEqual(lab.fingerprint("node01"), own)
        self.assertEqual(re.findall(r"SHA256:\S+", lab.run("ssh-keygen -lf secrets/shop/known_hosts")), [lab.fingerprint("node01")])
        # A real installation ends with a reboot, and OpenSSH 10 reads its host keys only when it starts.
        lab.on("node01", "systemctl restart ssh")
        self.answers()


class Crowd(SiteCase):
    """Nodes behind a jump host with the default MaxStartups. They are addresses of one host, with one such sshd too."""

    nodes = WITH_BASTION
    size, runs = int(os.environ.get("CROWD_NODES", "16")), int(os.environ.get("CROWD_RUNS", "1"))

    def ask_all(self, access, runs):
        for number in range(1, self.size + 1):
            self.profile(f"ssh: 10.77.0.{100 + number}, {access}", f"node{number:02}", f"10.77.0.{100 + number}")
        for _ in range(runs):
            said = self.lab.run(STATUS, None)
            self.assertEqual(len(re.findall(r"^ *node\d+ .*no release", said, re.MULTILINE)), self.size, said)

    def test_every_node_answers_each_time(self):
        lab = self.lab
        lab.on("node01", f"for number in $(seq {self.size}); do ip address add 10.77.0.$((100 + number))/24 dev eth0; done")
        lab.run(f"""imagegen secrets shop; ssh-keyscan {SECOND} >~/.ssh/known_hosts
            ssh-keyscan {FIRST} | sed 's/^{FIRST}/10.77.0.1??/' >secrets/shop/known_hosts""")
        self.ask_all(f"jump: {SECOND}", self.runs)
        self.assertEqual(lab.on("bastion", "journalctl --sync; journalctl -u ssh | grep -c Accepted"), str(self.runs))
        # This one logs in to the jump host once for each node.
        self.configure(user=f"Host 10.77.0.1??\n  ProxyCommand ssh -W %h:%p {SECOND}\n")
        self.ask_all("", self.runs)
        self.configure()
        self.ask_all("", self.runs)
        figure("answers", 3 * self.size * self.runs)
