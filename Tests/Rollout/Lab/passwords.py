"""An account whose sudo wants a password, with the real sudo and PAM."""

import json
import re
import signal

from asking import QUESTION, Terminal
from lab import Lab, LabCase

PASSWORD = "c0rrect 'horse' $tapl\\é"
VARIABLE = "IMAGEGEN_SUDO_PASSWORD"
# No password is remembered, and all that sudo reads is logged.
SUDOERS = "Defaults timestamp_timeout=0, log_input, !compress_io, logfile=/var/log/sudo.log\n{} ALL=(root) ALL\n"


def demand_password(lab: Lab, node: str, user: str) -> None:
    lab.on(node, "chpasswd", text=f"{user}:{PASSWORD}\n")
    lab.on(node, f"cat >/etc/sudoers.d/{user}", text=SUDOERS.format(user))


class Passwords(LabCase):
    example, fleet, nodes = "Tests/Rollout/Lab/team", "shop", {"web1": "10.77.0.11", "web2": "10.77.0.12"}

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        lab = cls.lab
        lab.run("rm profiles/shop/nodes/*")
        for node, address in lab.nodes.items():
            (lab.profiles / f"nodes/{node}.yaml").write_text(f"node: {node}\naddresses: {{lan: {address}}}\naccess: {{user: ada}}\n")
            lab.on(node, """set -e; useradd -m ada; cp -r /root/.ssh ~ada; chown -R ada ~ada
                printf 'auth %s\\n' 'requisite pam_faillock.so preauth' 'sufficient pam_unix.so' \
                  '[default=die] pam_faillock.so authfail' >/etc/pam.d/common-auth""")
            demand_password(lab, node, "ada")
        lab.environment[VARIABLE] = PASSWORD
        lab.pin()

    def setUp(self) -> None:
        for node in self.lab.nodes:
            self.lab.on(node, "faillock --user ada --reset")
            demand_password(self.lab, node, "ada")

    def tearDown(self) -> None:
        for node in self.lab.nodes:
            self.assertEqual(self.lab.on(node, "grep -rlsF -D skip c0rrect /var/log /run /tmp /home /root /var/lib/imagegen || true"), "")
        self.assertEqual(self.lab.run('grep -rlsF -D skip c0rrect . "$LAB"/said-* || true'), "")

    def failed_attempts(self) -> int:
        return sum(len(re.findall(r"(?m) V$", self.lab.on(node, "faillock --user ada"))) for node in self.lab.nodes)

    def test_the_variable_serves_a_rollout_and_reaches_no_other_program(self) -> None:
        lab = self.lab
        spy = lab.program("ssh", 'echo "$*" >>"$LAB/ssh.log"; env >>"$LAB/ssh.log"; exec /usr/bin/ssh "$@"')
        self.addCleanup(spy.unlink)
        hook = lab.program("hook", 'env >"$LAB/hook.log"')
        lab.run(f"cd profiles/shop; cp {hook} .; echo 'rollout: {{after: ./hook}}' >>fleet.yaml")
        version = lab.release("app")
        lab.deploy()
        self.assertEqual(lab.versions(), [version] * 2)
        for log in ("ssh.log", "hook.log"):
            self.assertRegex(text := (lab.directory / log).read_text(), "(?m)^PATH=")
            self.assertNotRegex(text, f"c0rrect|{VARIABLE}")
        self.assertEqual(lab.run("seq 3 | imagegen run web1 -c 'id -un; cat'"), "root\n1\n2\n3\n")
        self.assertIn("id -un", lab.on("web1", "cat /var/log/sudo-io/*/*/*/stdin"))
        lab.run("imagegen status shop")
        self.assertEqual(self.failed_attempts(), 0)

    def test_a_terminal_asks_once_after_the_help_has_said_so(self) -> None:
        self.assertIn(f"type it at a terminal, or set {VARIABLE}", self.lab.run(f"{VARIABLE}= imagegen status shop", 1))
        version = self.lab.release("app")
        terminal = Terminal(self.lab, f"unset {VARIABLE}; imagegen deploy shop")
        said = terminal.until("sudo password of ada on web").type(PASSWORD + "\n").until(QUESTION).type("y\n").end()
        self.assertEqual((said.count("sudo password"), said.count("c0rrect")), (1, 0))
        self.assertEqual(self.lab.versions(), [version] * 2)

    def test_ctrl_c_at_the_question_ends_the_command_without_a_finding(self) -> None:
        terminal = Terminal(self.lab, f"unset {VARIABLE}; exec imagegen status shop")
        self.assertNotIn("RO004", terminal.until("sudo password of ada on web").type("\x03").end(-signal.SIGINT))

    def test_a_wrong_password_is_one_failed_attempt_in_the_whole_fleet(self) -> None:
        for count, setting in enumerate(("passwd_tries=3", "passwd_tries=1"), 1):
            for node in self.lab.nodes:
                self.lab.on(node, f"echo Defaults {setting} >>/etc/sudoers.d/ada")
            said = self.lab.run(f"{VARIABLE}=wrong imagegen deploy shop --yes", 1)
            self.assertRegex(said, r"RO004.*web\d refuses the sudo password\n.*again with the right password")
            self.assertRegex(said, r"web\d was not given the sudo password, because web\d has refused it")
            self.assertEqual(self.failed_attempts(), count)
        self.lab.deploy()

    def test_a_sudo_that_stops_asking_does_not_pass_the_password_on(self) -> None:
        lab = self.lab
        # The session of the command is the second one that is given the password.
        spy = lab.program("ssh", f"""case $* in *SUDO_ASKPASS*setsid*)
            /usr/bin/ssh -F none -n -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -q root@{lab.nodes["web1"]} \
              "sed -i 's/) ALL/) NOPASSWD: ALL/' /etc/sudoers.d/ada" ;; esac; exec /usr/bin/ssh "$@" """)
        self.addCleanup(spy.unlink)
        said = json.loads(lab.run("echo input | imagegen run web1 --format json -c 'cat; env'"))
        self.assertRegex(said["output"], r"^input\n")
        self.assertIn("NOPASSWD", lab.on("web1", "cat /etc/sudoers.d/ada"))
