"""The manual's staging and its several repositories, on hosts; and `exec` for each kind of service."""

import json
import pathlib
import signal
import sys
import tempfile
from typing import ClassVar

from asking import Terminal
from hosts import retarget
from lab import ROOT, LabCase, eventually

sys.path.insert(0, str(ROOT / "Tests/Manual"))
import pages
from reader import Reader

AWKWARD = """ a "b" 'c' $HOME `id` %n \\n \\$ é end"""
SLEEPER = {"program": {"sleep": {"path": "/bin/sleep"}}, "command": [{"program": "sleep"}, "infinity"]}
SERVICES = {
    "worker": SLEEPER | {"instances": ["one", "two"], "state": {"data": "1MiB"}, "environment": {"ODD": AWKWARD}},
    "packaged": {"existing-unit": "packaged", "environment": {"ADDED": "by the profile"}},
    "notes": {"user": "notes", "files": {"text": {"path": "/etc/notes", "text": "hello"}}},
}
PACKAGED = """set -e; useradd --system packaged; echo 'OPTIONS="-a  -b"' >/etc/default/packaged; echo own >/etc/packaged.key
cat >/usr/lib/systemd/system/packaged.service <<END
[Service]
ExecStart=/bin/sleep infinity
User=packaged
Group=daemon
SupplementaryGroups=adm
UMask=0027
WorkingDirectory=/usr/share
Environment="TEXT=one\\\\ntwo\\\\tthree"
EnvironmentFile=/etc/default/packaged
LoadCredential=key:/etc/packaged.key
[Install]
WantedBy=multi-user.target
END
systemctl daemon-reload"""


class PageCase(LabCase):
    example, network = "Tests/Rollout/Lab/fleets/bare", "10.10.0.0/24"
    page = ""

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.reader = Reader(pathlib.Path(tempfile.mkdtemp(dir=cls.lab.directory)), cls.lab.environment)

    @classmethod
    def follow(cls, blocks: list[pages.Block]) -> None:
        for block in blocks:
            if block.file:
                retarget(cls.reader.save(block).parent)
            for step in block.steps if block.is_run else []:
                cls.reader.must("[ ! -d .git ] || git add --all\n" + step.command)
        cls.lab.project = cls.reader.place

    @classmethod
    def first_deploy(cls, fleet: str, node: str) -> None:
        cls.lab.run(f"imagegen deploy {fleet} --yes --pin {node}={cls.lab.fingerprint(node)}")


class Staging(PageCase):
    nodes: ClassVar = {"web1": "10.10.0.11", "stage1": "10.10.0.21"}

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        lab = cls.lab
        cls.reader.must("git init -q; echo /out/ >.gitignore; git commit -q --allow-empty -m Start")
        page = pages.read("docs/operating/lab.md")
        section = page.text.split("## Staging beside production\n")[1]
        cls.follow(pages.Page(page.path, section).blocks[:-1])
        staging = lab.project / "profiles/staging"
        (staging / "services").mkdir()
        for name, service in SERVICES.items():
            (staging / f"services/{name}.yaml").write_text(json.dumps({"service": name} | service))
        with (staging / "nodes/stage1.yaml").open("a") as node:
            node.write(f"services+: [{', '.join(SERVICES)}]\naccess: {{user: ada}}\n")
        lab.on("stage1", PACKAGED + """; useradd -m ada; cp -r /root/.ssh ~ada; chown -R ada ~ada; echo ada:word | chpasswd
            printf 'Defaults use_pty\\nada ALL=(root) ALL\\n' >/etc/sudoers.d/ada""")
        lab.environment["IMAGEGEN_SUDO_PASSWORD"] = "word"
        lab.run("git add --all; git commit -qm Describe")
        cls.first_deploy("staging", "stage1")
        cls.first_deploy("production", "web1")

    def left(self, node: str) -> str:
        return self.lab.on(node, """ls -d /run/imagegen-{console,variables}.* 2>/dev/null; grep -alE '^sleep.600' /proc/[0-9]*/cmdline
            systemctl list-units --no-legend 'imagegen-task-*'""", check=False)

    def test_each_fleet_has_its_own_settings_and_secrets(self) -> None:
        seen = {fleet: self.lab.run(f"imagegen exec shop {fleet} -- 'echo $(uname -n) $SITE $SESSION_KEY'").split()
                for fleet in ("staging", "production")}
        for fleet, expected in {"staging": ["stage1", "staging.example.org"], "production": ["web1", "shop.example.org"]}.items():
            self.assertEqual(seen[fleet], [*expected, (self.lab.project / f"secrets/{fleet}/keys/session-key").read_text().strip()])
        self.assertNotEqual(seen["staging"][2], seen["production"][2])
        self.assertIn("several fleets have a service shop", self.lab.run("imagegen exec shop -- true", 2))
        self.assertIn("name one of: production, staging", self.lab.run("imagegen deploy base --yes", 1))

    def test_exec_has_the_user_and_the_variables_of_the_running_service(self) -> None:
        for service, unit in {"shop": "shop", "worker@two": "worker@two", "packaged": "packaged"}.items():
            process = "/proc/" + self.lab.on("stage1", f"systemctl show -P MainPID {unit}")
            script = "grep -E '^(Uid|Gid|Groups|Umask)' {0}/status; readlink {0}/cwd; sort -z {0}/environ | grep -zvE '^(%s)=' | tr '\\0' @"
            script %= "INVOCATION_ID|JOURNAL_STREAM|SYSTEMD_EXEC_PID|MEMORY_PRESSURE_(WATCH|WRITE)|PWD|TERM|HOME"
            own = self.lab.run(f"imagegen exec {service} stage1 -- sh <<'END'\n{script.format('/proc/$$')}\nEND")
            running = self.lab.on("stage1", script.format(process))
            self.assertEqual(own, running.replace("=/var/lib/worker/", "=/var/lib/private/worker/"))
        self.assertEqual(self.lab.run("imagegen exec worker@one -- printenv ODD"), AWKWARD + "\n")
        self.assertEqual(self.lab.run("imagegen exec packaged -- 'cat $CREDENTIALS_DIRECTORY/key'"), "own\n")
        self.assertEqual(self.lab.run("imagegen exec packaged -- printenv TEXT"), "one\ntwo\tthree\n")
        self.assertEqual(self.lab.run("imagegen exec notes -- id -un"), "notes\n")

    def test_exec_has_state_and_credentials_while_the_service_is_stopped(self) -> None:
        lab = self.lab
        lab.on("stage1", "systemctl stop shop worker@one")
        self.addCleanup(lab.on, "stage1", "systemctl start shop worker@one")
        self.assertIn("worker@one, the first of 2", lab.run("""imagegen exec worker -- 'echo kept >"$STATE_DIRECTORY/note"'"""))
        self.assertEqual(lab.on("stage1", "cd /var/lib/worker/one; find note -uid $(stat -c %u .) -exec cat {} +"), "kept")
        lab.run("imagegen exec shop staging -- 'cat $CREDENTIALS_DIRECTORY/key' | cmp - secrets/staging/keys/session-key")

    def test_exec_passes_input_output_status_and_ctrl_c_on(self) -> None:
        lab = self.lab
        lab.run("head -c 3M /dev/urandom >$LAB/large; imagegen exec shop web1 -- cat <$LAB/large | cmp - $LAB/large")
        for status in (7, 255):
            self.assertEqual(lab.run(f"imagegen exec shop web1 -- sh -c 'echo \"$0\"; exit {status}' 'a  b'", status), "a  b\n")
        self.assertIn("not found", lab.run("imagegen exec shop web1 -- absent word", 127))
        lab.start("exec imagegen exec shop web1 -- 'echo begun; sleep 600'").until("begun").signal(signal.SIGINT).end(130)
        eventually(lambda: not self.left("web1"))
        # As timeout(1) does it.
        run = lab.start("exec imagegen exec shop web1 -- 'echo begun; sleep 600'").until("begun")
        run.process.terminate()
        run.signal(signal.SIGTERM).end(130)
        eventually(lambda: not self.left("web1"))

    def test_exec_gives_a_terminal_whose_ctrl_c_is_for_the_command(self) -> None:
        for node in self.nodes:
            terminal = Terminal(self.lab, f"imagegen exec shop {node} -- env PS1=ready: bash --norc").until("ready:")
            terminal.type("echo $USER $(tty); sleep 600\n").until("shop /dev/pts/")
            eventually(lambda node=node: "cmdline" in self.left(node))
            terminal.type("\x03").until("^C").type("exit 9\n").end(9)
            Terminal(self.lab, f"imagegen exec shop {node} -- 'echo begun; exec sleep 600'").until("begun").type("\x03").end(130)
            eventually(lambda node=node: not self.left(node))


class Repositories(PageCase):
    nodes: ClassVar = {"web1": "10.10.0.11"}

    def test_a_release_of_one_app_leaves_the_other_running(self) -> None:
        page = pages.read("docs/apps/packages.md")
        section = page.text.split("## Apps from several repositories\n")[1]
        lab, blocks = self.lab, pages.Page(page.path, section).blocks
        self.follow(blocks[:-1])
        self.first_deploy("apps", "web1")
        shop = lab.on("web1", "systemctl show -P InvocationID shop")
        self.follow(blocks[-1:])
        lab.run("imagegen deploy apps --yes")
        self.assertRegex(lab.run("imagegen logs blog"), "(?s)first post.*second post")
        self.assertIn("the shop is open", lab.run("imagegen logs shop"))
        self.assertEqual(lab.on("web1", "systemctl show -P InvocationID shop"), shop)
