"""`logs`, `ssh` and `run` on several nodes."""

import json
import re
import signal

from lab import LabCase, eventually

NODES = {"node01": "10.77.0.11", "node02": "10.77.0.12"}
# A service that prints what is added to a file, and ends at the line `fail`.
SERVICE = r"""service: app
description: release 1
program: {main: {path: /bin/sh}}
command: [{program: main}, {file: script}]
files:
  script:
    text: |
      tail -n 0 -s 0.05 ---disable-inotify -F /etc/said | {
        echo listening
        while read -r line; do [ "$line" != fail ] || kill -9 $$; printf '%b\n' "$line"; done
      }
tasks:
  count: {script: wc -c}
"""


class Daily(LabCase):
    example, nodes, fleet = "Tests/Rollout/Lab/team", NODES, "shop"

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        (cls.lab.profiles / "nodes/node03.yaml").unlink()
        (cls.lab.profiles / "services/app.yaml").write_text(SERVICE)
        for node in NODES:
            cls.lab.on(node, "touch /etc/said")
        cls.lab.pin()
        cls.lab.deploy()

    def setUp(self) -> None:
        self.addCleanup(self.lab.end_commands)

    def say(self, node: str, line: str) -> None:
        """Lets the service print a line, and waits until the journal has it."""
        count = "journalctl --quiet --all -u app -o json | wc -l"
        self.lab.on(node, f"n=$({count}); cat >>/etc/said; until [ $({count}) -gt $n ]; do sleep 0.1; done", text=line + "\n")

    def processes(self, pattern: str) -> list[str]:
        script = f"grep -alE '^{pattern}' /proc/[0-9]*/cmdline 2>/dev/null"
        return [found for node in NODES for found in self.lab.on(node, script, check=False).split()]

    def test_logs_merges_the_nodes_by_time_without_control_characters(self) -> None:
        for node, line in [("node02", "one"), ("node01", r"\033[31mtwo\033[0m\a"), ("node02", "three"), ("node01", "four")]:
            self.say(node, line)
        wanted = [("node02", "one"), ("node01", "two"), ("node02", "three"), ("node01", "four")]
        said = self.lab.run("imagegen logs -n 2")
        self.assertEqual(re.findall(r"^\S+Z (\w+) \S+: (.*)$", said, re.MULTILINE), wanted)
        entries = json.loads(self.lab.run("imagegen logs app --since 1h --format json"))["entries"]
        self.assertEqual([(entry["node"], entry["message"]) for entry in entries[-4:]], wanted)
        self.assertIn(("systemd", "app.service"), [(entry["program"], entry["unit"]) for entry in entries])
        self.assertEqual(self.lab.run(f"imagegen logs app node02 --since {entries[-3]['time']} | cut -d ' ' -f 4"), "three\n")
        self.assertIn("Accepted publickey", self.lab.run("imagegen logs ssh.service node01"))
        self.assertIn("failed in journalctl", self.lab.run("imagegen logs --since never", 1))

    def test_logs_follows_until_ctrl_c_or_a_closed_pipe(self) -> None:
        self.say("node01", "earlier")
        logs = self.lab.start("exec imagegen logs -f").until("earlier")
        self.say("node02", "later")
        self.say("node01", "fail")
        logs.until("later").until("app.service: Main process exited")
        said = logs.signal(signal.SIGINT).end()
        self.assertEqual((said.count("earlier"), said.count("later")), (1, 1))
        self.assertEqual(self.processes("journalctl"), [])
        self.assertEqual(json.loads(self.lab.run("imagegen logs node02 -f -n 1 --format json | head -n 1"))["message"], "later")
        self.assertEqual(self.processes("journalctl"), [])
        self.lab.on("node01", "systemctl restart app; sleep 1")

    def test_a_silent_node_is_named_while_the_others_go_on(self) -> None:
        profile = self.lab.profiles / "nodes/node03.yaml"
        profile.write_text("node: node03\naddresses: {lan: 10.77.0.13}\naccess: {ssh: 10.77.0.13}\n")
        self.addCleanup(profile.unlink)
        others = [self.lab.start(f"imagegen {line}") for line in ("logs", "run --all -c 'echo up'", "ssh node03 -- true")]
        logs = self.lab.start("exec imagegen logs -f").until("node03 does not answer")
        self.say("node01", "still here")
        logs.until("still here").signal(signal.SIGINT).end(3)
        for command, text in zip(others, ("listening", "node02 | up", "RO001")):
            said = command.end(3)
            self.assertIn("node03 does not answer", said)
            self.assertIn(text, said)

    def test_ssh_passes_input_output_and_status_on(self) -> None:
        self.lab.run("head -c 3M /dev/urandom >large; imagegen ssh node01 -- cat <large | cmp - large")
        self.assertEqual(self.lab.run("imagegen ssh node02 -- sh -c 'uname -n; exit 7'", 7), "node02\n")
        self.assertEqual(self.lab.run("imagegen ssh node02 -- 'echo a b | wc -w'"), "2\n")
        self.assertIn("node01\n", self.lab.run("echo 'uname -n; exit 5' | imagegen ssh node01", 5))
        self.assertIn("/dev/pts/", self.lab.run("script -qec 'imagegen ssh node01 -- tty' /dev/null"))
        self.assertIn("/dev/pts/", self.lab.run("printf 'tty\\nexit 6\\n' | script -qec 'imagegen ssh node01' /dev/null", 6))
        self.lab.start("exec imagegen ssh node01 -- 'echo begun; exec sleep 5'").until("begun").signal(signal.SIGTERM).end(None)
        self.assertEqual(list(self.lab.directory.glob("imagegen-ssh*")), [])

    def test_ssh_refuses_a_host_key_that_is_not_the_pinned_one(self) -> None:
        pins = self.lab.project / "secrets/shop/known_hosts"
        self.addCleanup(pins.write_text, pins.read_text())
        other = " ".join((self.lab.directory / "operator.pub").read_text().split()[:2])
        pins.write_text(re.sub(r"ssh-ed25519 \S+", other, pins.read_text()))
        self.assertIn("not the pinned", self.lab.run("imagegen ssh node01 -- true", 1))

    def test_run_gives_each_node_the_input_and_names_its_lines(self) -> None:
        counted = self.lab.run("head -c 5M /dev/zero | imagegen run shop count | sort")
        self.assertEqual(counted, "node01 | 5242880\nnode02 | 5242880\n")
        only = "'[ $(uname -n) = node01 ] || exit 7; printf %s $(wc -c)'"
        said = self.lab.run(f"head -c 9M /dev/zero | imagegen run node01 node02 -c {only}", 1)
        self.assertIn("node01 | 9437184\n", said)
        self.assertIn("node02 failed in the command: exit status 7", said)
        nodes = json.loads(self.lab.run(f"imagegen run node01,node02 -c {only} --format json", 1))["nodes"]
        self.assertEqual([(node["node"], node["status"], node["output"]) for node in nodes], [("node01", 0, "0"), ("node02", 7, "")])

    def test_ctrl_c_and_a_closed_pipe_end_run_on_all_nodes(self) -> None:
        run = self.lab.start("exec imagegen run shop -c 'echo begun; sleep 902'").until("node01 | begun").until("node02 | begun")
        eventually(lambda: len(self.processes("sleep.902")) == 2)
        self.assertIn("interrupted", run.signal(signal.SIGINT).end(1))
        self.lab.run("set -o pipefail; imagegen run shop -c '[ $(uname -n) = node01 ] || exec sleep 902; yes' | head -n 1", 3)
        self.assertEqual(self.processes("sleep.902"), [])
