"""`imagegen lab` for a user without root. The test gives that user subordinate ids and a cgroup, as a login does."""

import json
import os
import pathlib
import pwd
import shutil
import signal
import socket
import subprocess
import tempfile
import unittest
import urllib.request

from hosts import DEBIAN, retarget
from lab import ROOT, eventually

USER = pwd.getpwnam("nobody")
APP = """#!/usr/bin/env python3
import os
from http.server import BaseHTTPRequestHandler, HTTPServer

class App(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"one " + os.environ["API_TOKEN"].encode())

HTTPServer(("", int(os.environ["PORT"])), App).serve_forever()
"""
# The ids are in a mount namespace of the command's own, so this machine's files stay as they are.
LOGIN = """echo 0 >"$CGROUP/login/cgroup.procs"
mount --bind "$HOME/ids" /etc/subuid && mount --bind "$HOME/ids" /etc/subgid
exec setpriv --reuid "$1" --regid "$2" --clear-groups bash -ec "$3"
"""


class UserCase(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.home = pathlib.Path(tempfile.mkdtemp(prefix="rehearsal.", dir="/tmp"))
        cls.addClassCleanup(shutil.rmtree, cls.home)
        cls.project = cls.home / "shop"
        for directory in cls.project, cls.home / "bin", cls.home / ".ssh":
            directory.mkdir()
        for name in "imagegen", "imagegen-install":
            shutil.copy(pathlib.Path(os.environ["IMAGEGEN"]).with_name(name), cls.home / "bin")
        (cls.home / "ids").write_text(f"{USER.pw_name}:700000:65536\n")
        (cls.home / ".gitconfig").write_text("[user]\nname = operator\nemail = operator@my.example\n")
        tree = subprocess.check_output(["findmnt", "-fn", "-t", "cgroup2", "-o", "TARGET"], text=True).strip()
        cls.cgroup = pathlib.Path(tree) / cls.home.name
        (cls.cgroup / "login").mkdir(parents=True)
        cls.addClassCleanup(subprocess.run, ["find", cls.cgroup, "-depth", "-type", "d", "-delete"], check=False)
        cls.prepare()
        cls.home.chmod(0o755)
        subprocess.run(["chown", "-R", f"{USER.pw_uid}:{USER.pw_gid}", cls.home, cls.cgroup], check=True)
        cls.addClassCleanup(cls.type, "imagegen lab down")

    @classmethod
    def prepare(cls):
        """Writes the project, as root."""

    @classmethod
    def start(cls, line):
        environment = {"HOME": str(cls.home), "CGROUP": str(cls.cgroup), "PATH": f"{cls.home}/bin:/usr/bin:/bin"}
        environment |= {name: value for name, value in os.environ.items() if name.lower().endswith("_proxy")}
        return subprocess.Popen(["unshare", "--mount", "bash", "-ec", LOGIN, "-", str(USER.pw_uid), str(USER.pw_gid), line],
                                cwd=cls.project, env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                stderr=subprocess.STDOUT, text=True)

    @classmethod
    def type(cls, line, status=0):
        with cls.start(line) as process:
            said = process.communicate(timeout=1500)[0]
        if os.environ.get("VERBOSE"):
            print(f"\n$ {line}\n{said}", flush=True)
        assert process.returncode == status, f"{line}: status {process.returncode}\n{said}"
        return said

    def drill(self, names="", status=0):
        drills = json.loads(self.type(f"imagegen lab drill {names} --format json", status))["drills"]
        return {drill["drill"]: drill["result"] for drill in drills}


class App(UserCase):
    @classmethod
    def prepare(cls):
        (cls.project / "server.py").write_text(APP)
        (cls.project / "server.py").chmod(0o755)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.type(f"""git init -q; imagegen init --app ./server.py --port 8000 --secret API_TOKEN
            sed -i 's/version: "13"/version: "{DEBIAN}"/' profiles/shop/fleet.yaml profiles/shop/nodes/web1.yaml
            sed '/^addresses/d; /^access/d; s/web1/web2/' profiles/shop/nodes/web1.yaml >profiles/shop/nodes/web2.yaml
            echo 'access: {{ssh: far.example, port: 2200, user: deployer, jump: bastion}}' >>profiles/shop/nodes/web2.yaml
            sed -i 's/^health:.*/&\\n  steady: 1s/' profiles/shop/services/shop.yaml
            git add -A; git commit -qm one; sed -i 's/"one /"two /' server.py; git commit -qam two
            echo 'APT::Default-Release "only-on-this-machine";' >~/apt.conf
            APT_CONFIG=~/apt.conf flock ~/lock imagegen lab up --from HEAD~1""")

    def answer(self, node):
        return self.type(f"imagegen lab exec -- curl -sS http://{node}:8000/")

    def test_0_the_lab_does_not_keep_a_lock_of_its_caller(self):
        self.type("flock --nonblock ~/lock true")

    def test_0_the_lab_belongs_to_the_directory_in_which_it_was_started(self):
        self.assertIn("go to the directory in which you have started it", self.type("cd ~; ! imagegen lab exec -- true 2>&1"))
        self.type("imagegen lab exec -- true")

    def test_1_an_update_is_rehearsed_with_dummy_secrets_and_leaves_the_project_alone(self):
        self.assertEqual(self.answer("web2"), "one lab-dummy-api-token")
        self.type("imagegen lab deploy shop --yes")
        self.assertEqual(self.answer("web2"), "two lab-dummy-api-token")
        self.assertEqual(self.type("git status --porcelain; find . -name .lab -prune -o -name 'release*' -print"), "")
        self.type("imagegen lab exec --on web1 -- sh -c '! command -v curl && ! command -v git && exit 7'", 7)
        self.assertEqual(self.type("imagegen lab exec shop web2 -- 'echo $USER $API_TOKEN; exit 7'", 7), "shop lab-dummy-api-token\n")
        self.assertEqual(self.type("imagegen lab exec echo shop -- word"), "shop word\n")
        self.assertIn("the lab's keys", self.type("imagegen lab publish --all --to pxe", 2))

    def test_2_nothing_but_the_fleet_can_be_reached(self):
        with socket.create_server(("127.0.0.1", 0)) as server, socket.socket(socket.AF_UNIX) as master:
            master.bind(str(self.home / ".ssh/master"))
            (self.home / ".ssh/master").chmod(0o777)
            master.listen()
            configuration = f"Host *\n  ControlMaster auto\n  ControlPath {self.home}/.ssh/master\nHost * !bastion\n  ProxyJump bastion\n"
            self.type(f"printf '{configuration}' >~/.ssh/config; chmod 600 ~/.ssh/config")
            self.assertIn("web1", self.type("imagegen lab run web1 -c hostname"))
            self.assertIn("Could not resolve", self.type("imagegen lab exec -- ssh bastion true", 255))
            self.type(f"imagegen lab exec -- bash -c ': </dev/tcp/127.0.0.1/{server.getsockname()[1]}'", 1)
            for place in "", "--on web1":
                self.assertIn("unreachable", self.type(f"imagegen lab exec {place} -- bash -c ': </dev/tcp/203.0.113.9/22'", 1))
            for listener in server, master:
                listener.setblocking(False)
                self.assertRaises(BlockingIOError, listener.accept)

    def test_3_a_port_is_forwarded_and_a_cable_is_cut(self):
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        with self.start(f"exec imagegen lab forward {port} web1:8000") as forward:
            try:
                self.assertIn("leads to web1:8000", forward.stdout.readline())
                with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://127.0.0.1:{port}/") as page:
                    self.assertEqual(page.read(), b"two lab-dummy-api-token")
            finally:
                forward.terminate()
        self.type("imagegen lab cut web1; ! imagegen lab exec -- curl -sm 1 web1:8000")
        self.type("imagegen lab mend web1; imagegen lab exec -- curl -s --retry 9 --retry-all-errors web1:8000")

    def test_4_the_app_passes_the_drills(self):
        results = self.drill()
        self.assertEqual([name for name, result in results.items() if result != "passed"], ["closed-ports"])

    def test_5_a_hook_learns_of_the_lab_and_offered_commands_stay_in_it(self):
        self.type("""printf '#!/bin/sh\\ncat >~/told\\n' >profiles/shop/notify; chmod +x profiles/shop/notify
            echo 'rollout: {after: ./notify}' >>profiles/shop/fleet.yaml; git add -A; git commit -qm hook""")
        self.assertIn("`imagegen lab deploy shop --yes`", self.type("imagegen lab deploy --dry-run"))
        self.type("imagegen lab deploy shop --yes")
        self.assertIs(json.loads((self.home / "told").read_text())["lab"], True)

    def test_5_another_fleet_and_a_wrong_service_are_named(self):
        self.assertIn("use one of: shop", self.type("imagegen lab exec shpo -- id", 1))
        suggestion = self.type("imagegen lab exec web1 -- id", 1).split("`")[1]
        self.assertIn("uid=0(root)", self.type(suggestion.replace("COMMAND", "id")))
        self.assertIn("uid=0(root)", self.type(self.type("imagegen lab exec web1 id", 127).split("`")[1]))
        self.type("imagegen init profiles/other")
        self.addCleanup(self.type, "git clean -qfd profiles")
        self.assertIn("the lab runs the fleet shop, and not other", self.type("imagegen lab deploy other --yes", 1))

    def test_6_a_service_that_is_not_restarted_fails_a_drill(self):
        self.type("echo 'start: {restart: \"no\"}' >>profiles/shop/services/shop.yaml; git commit -qam three")
        self.assertEqual(self.drill("update crash", 1), {"update": "passed", "crash": "failed"})

    def test_7_down_leaves_nothing_also_after_a_kill(self):
        for is_killed in False, True:
            keeper = json.loads(self.type("imagegen lab up --format json"))["process"]
            with self.start("exec imagegen lab exec -- sh -c 'echo here; exec sleep 600'") as visitor:
                visitor.stdout.readline()
                if is_killed:
                    os.kill(keeper, signal.SIGKILL)
                    eventually(lambda: visitor.poll() is not None)
                self.type("imagegen lab down")
                self.assertEqual(visitor.wait(60), -signal.SIGKILL)
            self.assertIn("populated 0", (self.cgroup / "cgroup.events").read_text())
            self.assertEqual([path for path in (self.cgroup / "login").iterdir() if path.is_dir()], [])
            self.assertNotIn(str(self.home), pathlib.Path("/proc/self/mountinfo").read_text())
            self.assertFalse((self.project / "out/.lab").exists())


class Etcd(UserCase):
    @classmethod
    def prepare(cls):
        shutil.copytree(ROOT / "profiles/examples/clusters/etcd", cls.project / "profiles/etcd")
        retarget(cls.project / "profiles/etcd")
        subprocess.run([cls.project / "profiles/etcd/fetch-program"], check=True, capture_output=True)

    def test_the_example_passes_the_drills(self):
        self.type("echo 'firewall: true' >>profiles/etcd/roles/server.yaml; imagegen lab up; imagegen lab deploy etcd --yes")
        self.assertEqual(set(self.drill().values()), {"passed"})
