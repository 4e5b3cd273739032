"""The output cloud-init, read by the real cloud-init, which its row in Tests/suites.toml unpacks. $IMAGEGEN is the program.

Only its schema and its readers run: nothing looks for a data source or configures this machine.
"""

import base64
import json
import os
import pathlib
import subprocess
import tempfile
import unittest

CLOUD_INIT = pathlib.Path(__file__).resolve().parents[3] / ".build/cloud-init"
IMAGEGEN = os.path.abspath(os.environ["IMAGEGEN"])
# Prints the file as cloud-init reads it, the same after Jinja, and the keys that it would find in authorized_keys later.
READ = """
import json, sys
from cloudinit import safeyaml, ssh_util, templater
text = open(sys.argv[1]).read()
data = safeyaml.load(text)
rendered = safeyaml.load(templater.render_string("## template: jinja\\n" + text, {}))
lines = "\\n".join(data["users"][0]["ssh_authorized_keys"]).splitlines()
print(json.dumps([data, rendered, [ssh_util.AuthKeyLineParser().parse(line).base64 for line in lines]]))
"""


def key(number: int, comment: str = "operator@laptop") -> str:
    blob = b"\0\0\0\x0bssh-ed25519\0\0\0\x20" + number.to_bytes(32, "big")
    return f"ssh-ed25519 {base64.b64encode(blob).decode()} {comment}"


class UserData(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory(prefix="cloud-init-")
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.file = self.folder / "out/cloud/web1/cloud-init/user-data"
        (self.folder / "profiles/cloud/nodes").mkdir(parents=True)
        self.write("fleet.yaml", {
            "fleet": {"schema": 1, "name": "cloud", "domain": "my.example", "imagegen": "0.6.0"},
            "release": {"version": "0.1.0", "sequence": 1, "epoch": "2026-01-01"},
            "networks": {"lan": {"cidr": "10.1.0.0/24", "names": "hosts-file"}},
            "defaults": {"target": {"distribution": "debian", "version": "13"}, "outputs+": ["cloud-init"]}})

    def write(self, name: str, profile: dict) -> None:
        text = json.dumps(profile, ensure_ascii=False)
        # YAML takes these for line breaks.
        for character in "\x85\u2028\u2029":
            text = text.replace(character, f"\\u{ord(character):04x}")
        (self.folder / "profiles/cloud" / name).write_text(text, encoding="utf-8")

    def imagegen(self, *words: str, status: int = 0) -> str:
        ran = subprocess.run([IMAGEGEN, *words], cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(ran.returncode, status, ran.stderr)
        return ran.stdout + ran.stderr

    def describe(self, access: dict, **more: object) -> None:
        self.write("nodes/web1.yaml", {"node": "web1", "addresses": {"lan": "10.1.0.11"}, "access": access, **more})

    def python(self, *words: object) -> subprocess.CompletedProcess:
        """Debian's Python with cloud-init's modules, and without a network."""
        own = ["--map-root-user"] if os.geteuid() else []
        return subprocess.run(["unshare", *own, "--net", "/usr/bin/python3", "-B", *map(str, words)], cwd=self.folder,
                              env={"PATH": os.environ["PATH"], "PYTHONPATH": f"{CLOUD_INIT}/usr/lib/python3/dist-packages"},
                              capture_output=True, text=True, check=False)

    def schema(self) -> subprocess.CompletedProcess:
        return self.python(CLOUD_INIT / "usr/bin/cloud-init", "schema", "--config-file", self.file)

    def build(self, access: dict, **more: object) -> dict:
        """The user-data of a node, once cloud-init has accepted it."""
        self.describe(access, **more)
        self.said = self.imagegen("build", "web1")
        checked = self.schema()
        self.assertEqual((checked.returncode, checked.stdout), (0, f"Valid cloud-config: {self.file}\n"), checked.stderr)
        read = self.python("-c", READ, self.file)
        self.assertEqual(read.returncode, 0, read.stderr)
        data, rendered, self.keys = json.loads(read.stdout)
        self.assertEqual(rendered, data)
        return data

    def test_an_account_gets_sudo_its_keys_and_the_port(self) -> None:
        admins = {"operator": [key(2), key(1)], "other": [key(3)]}
        data = self.build({"user": "operator", "port": 2200, "authorized-keys": [key(1)], "admins": admins})
        self.assertIn("ssh.socket", data.pop("runcmd")[0])
        self.assertEqual(data, {
            "hostname": "web1", "fqdn": "web1.my.example", "manage_etc_hosts": False, "groups": ["operator"],
            "users": [{"name": "operator", "primary_group": "operator", "shell": "/bin/bash",
                       "sudo": "ALL=(root) NOPASSWD: ALL", "ssh_authorized_keys": [key(1), key(2)]}],
            "write_files": [{"path": "/etc/imagegen/node", "content": "cloud/web1\n"},
                            {"path": "/etc/ssh/sshd_config.d/imagegen-ports.conf", "content": "Port 22\nPort 2200\n"}]})
        self.assertNotIn("warning[PR", self.said)
        self.assertTrue((self.file.parents[1] / "bundle").is_dir())
        self.file.write_text(self.file.read_text().replace("ssh_authorized_keys", "ssh_keys"))
        self.assertEqual(self.schema().returncode, 1, "the schema accepts anything")

    def test_root_may_log_in_and_the_secrets_leave_no_trace(self) -> None:
        data = self.build({"authorized-keys": [key(1)]})
        self.assertEqual((data["disable_root"], data["users"]), (False, [{"name": "root", "ssh_authorized_keys": [key(1)]}]))
        self.assertIn("NODE/cloud-init/user-data", (self.file.parents[2] / "RUNBOOK.md").read_text())
        before = self.file.read_bytes()
        self.imagegen("secrets", "cloud")
        self.imagegen("build", "web1")
        self.assertEqual(self.file.read_bytes(), before)
        self.describe({"authorized-keys": [key(2)]})
        self.assertIn("only a machine that a cloud creates anew reads it", self.imagegen("diff", "web1"))

    def test_text_stays_text(self) -> None:
        comments = ["{{ 6 * 7 }} {% if %} {# ${x}", "a: b # 'c' \"d\" \\n \\", "Zoë 🔑", "*a &b !!c ]"]
        keys = [key(number, comment) for number, comment in enumerate(comments)]
        data = self.build({"user": "no", "authorized-keys": keys})
        self.assertEqual((data["users"][0]["name"], data["users"][0]["ssh_authorized_keys"]), ("no", keys))

    def test_a_comment_does_not_become_a_key(self) -> None:
        keys = [key(number, f"a{end}{key(9)}") for number, end in enumerate("\x85\u2028\u2029")]
        self.build({"authorized-keys": keys})
        self.assertEqual(self.keys, [line.split()[1] for line in keys])

    def test_a_size_past_the_limit_of_aws_is_said(self) -> None:
        self.build({"authorized-keys": [key(1, "x" * 8000), key(2, "x")]})
        spare = 16384 - self.file.stat().st_size
        for more, is_said in ((0, False), (1, True)):
            self.build({"authorized-keys": [key(1, "x" * 8000), key(2, "x" * (1 + spare + more))]})
            self.assertEqual("warning[PR132]: the user-data of web1 has 16385 bytes" in self.said, is_said, self.said)

    def test_keys_count_where_no_release_brings_them(self) -> None:
        self.build({"authorized-keys": [key(1)]}, target={"distribution": "fedora", "version": "42", "systemd": 257})
        self.assertIn("it takes effect when a cloud creates the machine", self.said)
