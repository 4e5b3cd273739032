"""From an app to its servers: the commands of the README, and what `init --app` learns of hosts."""

import json
import re
import signal
import termios
import urllib.request

from asking import QUESTION, Terminal
from lab import ROOT, Lab, LabCase, eventually
from sites import FIRST, SECOND, SiteCase

APP = '''#!/usr/bin/env python3
import os, pathlib, socketserver
from http.server import BaseHTTPRequestHandler

TOKEN = os.environ.get("API_TOKEN", "")

class Shop(BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path != "/offer":
            return self.send_error(404)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(pathlib.Path("static/offer").read_bytes() + TOKEN.encode())

socketserver.TCPServer.allow_reuse_address = True
socketserver.TCPServer(("", int(os.environ["PORT"])), Shop).serve_forever()
'''
TOKEN = "a 'token' for $5 or 100%"
INIT = "imagegen init --app ./server.py --port 8000"
TWO = {"node01": FIRST, "node02": SECOND}


def enter_app(lab: Lab) -> None:
    """Makes a repository with the app the operator's working directory."""
    lab.project = lab.directory / "shop"
    (lab.project / "static").mkdir(parents=True)
    (lab.project / "server.py").write_text(APP)
    (lab.project / "static/offer").write_text("first ")
    (lab.directory / "home/.ssh").mkdir(parents=True, exist_ok=True)
    lab.environment["HOME"] = f"{lab.directory}/home"
    lab.run("""git init -q; git config user.name operator; git config user.email operator@my.example
               chmod +x server.py; git add -A; git commit -qm Start""")


def host_key(lab: Lab, node: str) -> str:
    return " ".join(lab.on(node, "cat /etc/ssh/ssh_host_ed25519_key.pub").split()[:2])


def know(lab: Lab, nodes: dict[str, str]) -> None:
    """The operator's known_hosts has the key of each node under this name, and no other."""
    lines = [f"{name} {host_key(lab, node)}\n" for node, name in nodes.items()]
    (lab.directory / "home/.ssh/known_hosts").write_text("".join(lines))


def get(url: str) -> str:
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=30) as answer:
        return answer.read().decode()


class Readme(LabCase):
    """The machines have other names than the nodes that they become, as at a provider."""

    example = "Tests/Rollout/Lab/team"

    def offers(self) -> list[str]:
        return [get(f"http://{address}:8000/offer") for address in self.nodes.values()]

    def deploy(self, line: str, status: int = 0) -> str:
        return Terminal(self.lab, line).until(QUESTION).type("y\n").end(status)

    def test_five_commands_run_an_app_and_a_commit_and_one_more_update_it(self) -> None:
        lab = self.lab
        enter_app(lab)
        know(lab, self.nodes)
        section = (ROOT / "README.md").read_text().split("\n## Deploy and update an app\n")[1].split("\n## ")[0]
        (block,) = re.findall(r"```sh\n(.*?)```", section, re.DOTALL)
        page = (ROOT / "docs/start/install.md").read_text()
        (installing,) = re.findall(r"```sh\n(pipx install git.*?)```", page, re.DOTALL)
        lines = (installing + block).replace("192.0.2.", "10.77.0.").splitlines()
        commands = [part.strip() for line in lines for part in re.split(r"&&|\|\||[;|]", line.split(" #")[0])]
        self.assertLessEqual(len([command for command in commands if not command.startswith("git ")]), 5)
        # The program under test takes the place of the installation.
        install, init, secret, commit, deploy, logs = lines
        self.assertIn(" install ", install)
        hosts_files = [lab.on(node, "cat /etc/hosts") for node in self.nodes]

        Terminal(lab, init).end()
        asking = Terminal(lab, secret).until("(one line): ")
        # What is typed before the echo is off is discarded.
        eventually(lambda: not termios.tcgetattr(asking.screen)[3] & termios.ECHO)
        self.assertNotIn(TOKEN, asking.type(TOKEN + "\n").end())
        lab.run(commit)
        self.assertNotIn("warning", self.deploy(deploy).replace("ND035", ""))
        self.assertEqual(self.offers(), ["first " + TOKEN] * 3)
        self.assertEqual(lab.run("git status --porcelain; git ls-files secrets out"), "")
        self.assertEqual([lab.on(node, "cat /etc/hosts") for node in self.nodes], hosts_files)

        lab.run("printf 'second ' >static/offer; git commit -qam Second")
        self.assertIn("static/offer", self.deploy(deploy))
        self.assertEqual(self.offers(), ["second " + TOKEN] * 3)

        lab.run(r"""printf '#!/bin/sh\ncat >"$LAB/told"\n' >profiles/shop/notify; chmod +x profiles/shop/notify
                    sed -i 's/^# rollout:/rollout:/' profiles/shop/fleet.yaml
                    sed -i 's/.get("API_TOKEN", "")/["API_TOKN"]/' server.py; git add -A; git commit -qm Broken""")
        following = lab.start(logs).until("web3")
        self.deploy(deploy, 1)
        self.assertEqual(self.offers(), ["second " + TOKEN] * 3)
        said = following.until("KeyError: 'API_TOKN'").signal(signal.SIGINT).end(None)
        self.assertEqual({re.search(r"web\d", line)[0] for line in said.splitlines() if "KeyError" in line}, {"web1"})
        told = json.loads((lab.directory / "told").read_text())
        self.assertEqual(told["outcome"], "failed")
        self.assertEqual([node["active"] for node in told["nodes"]], [node["from"] for node in told["nodes"]])


class Hosts(SiteCase):
    nodes = TWO

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        enter_app(cls.lab)

    def setUp(self) -> None:
        self.lab.run("git reset -q --hard $(git rev-list --max-parents=0 HEAD); git clean -qdfx")
        self.configure()
        know(self.lab, self.nodes)

    def node(self, name: str) -> str:
        return (self.lab.project / f"profiles/shop/nodes/{name}.yaml").read_text()

    def refuses(self, hosts: str, text: str, status: int = 1) -> None:
        self.assertIn(text, self.lab.run(f"{INIT} {hosts}", status))
        self.assertEqual(self.lab.run("git status --porcelain --ignored; ls"), "server.py\nstatic\n")

    def test_an_alias_a_port_and_a_user_with_sudo_reach_the_profile(self) -> None:
        lab = self.lab
        self.sshd("node02", "$a Port 2200")
        lab.on("node02", "useradd -m -p '*' deployer; cp -r /root/.ssh ~deployer; chown -R deployer ~deployer")
        self.configure(f"Host front\n  HostName {FIRST}\n")
        know(lab, {"node01": FIRST, "node02": f"[{SECOND}]:2200"})
        hosts = f"root@front deployer@{SECOND}:2200"
        self.refuses(hosts, "add `deployer ALL=(root) NOPASSWD: ALL`")
        lab.on("node02", "echo 'deployer ALL=(root) NOPASSWD: ALL' >/etc/sudoers.d/imagegen")
        lab.run(f"{INIT} {hosts}")
        self.assertIn(f"addresses: {{main: {FIRST}}}", self.node("front"))
        self.assertEqual(lab.run("imagegen run front -c hostname; imagegen run web1 -c 'hostname; id -un'"),
                         "node01\nnode02\nroot\n")

    def test_the_system_is_the_one_that_the_host_names(self) -> None:
        self.lab.on("node02", r"mv /etc/os-release{,.old}; printf 'ID=ubuntu\nVERSION_ID=24.04\n' >/etc/os-release")
        self.addCleanup(self.lab.on, "node02", "mv /etc/os-release{.old,}")
        self.lab.run(f"{INIT} root@{FIRST} root@{SECOND}")
        self.assertIn(f'target: {{distribution: debian, version: "{self.debian}"}}', self.node("web1"))
        self.assertIn('target: {distribution: ubuntu, version: "24.04"}', self.node("web2"))

    def test_the_steps_get_the_python_of_a_system_that_is_not_known(self) -> None:
        self.lab.on("node02", r"mv /etc/os-release{,.old}; printf 'ID=debian\nVERSION_ID=99\n' >/etc/os-release")
        self.addCleanup(self.lab.on, "node02", "mv /etc/os-release{.old,}")
        self.lab.run(f"touch requirements.txt; {INIT} root@{SECOND}")
        version = self.lab.on("node02", "python3 -V | grep -o '3[.][0-9]*' | head -1").strip()
        service = (self.lab.project / "profiles/shop/services/shop.yaml").read_text()
        self.assertIn(f"!= 'debian 99' ] || IMAGEGEN_PYTHON_VERSION={version} ", service)
        self.assertIn("packages: [python3]\n", service)

    def test_an_unknown_key_is_pinned_only_by_the_operator(self) -> None:
        lab = self.lab
        know(lab, {"node01": FIRST})
        both, fingerprint = f"{INIT} root@{FIRST} root@{SECOND}", lab.fingerprint("node02")
        pins = lab.project / "secrets/shop/known_hosts"
        said = lab.run(both)
        self.assertEqual([host_key(lab, node) in pins.read_text() for node in self.nodes], [True, False])
        self.assertIn(f"--pin web2={fingerprint}", said)
        # Without a terminal, the deploy pins the key and stops at its plan.
        lab.run("\n".join(line for line in said.splitlines() if line.startswith("  ")), 1)
        self.assertIn(host_key(lab, "node02"), pins.read_text())

        lab.run("git rm -qr profiles; git commit -qm Again; git clean -qdfx")
        self.assertIn(fingerprint, Terminal(lab, both).until("[y/N] ").type("n\n").end(1))
        self.assertFalse(pins.exists() or (lab.project / "profiles").exists())
        Terminal(lab, both).until("[y/N] ").type("y\n").end()
        self.assertEqual(lab.run("imagegen run web2 -c hostname"), "node02\n")

    def test_nothing_is_written_for_a_host_that_is_not_what_it_should_be(self) -> None:
        self.refuses(f"root@{FIRST} root@{SECOND}:2201", "does not answer", 3)
        self.refuses(f"root@{FIRST} root@{FIRST}:22", "are the same machine", 2)
        self.assertIn("ssh needs port 22", self.lab.run(f"imagegen init --app ./server.py --port 22 --domain shop.my.example root@{FIRST}", 2))
        self.lab.on("node01", "mkdir -p /etc/imagegen; echo other/db1 >/etc/imagegen/node")
        self.addCleanup(self.lab.on, "node01", "rm /etc/imagegen/node")
        self.refuses(f"root@{FIRST}", 'is already the node "other/db1"')
        know(self.lab, {"node01": SECOND})
        self.refuses(f"root@{SECOND}", "your known_hosts has another")

    def test_a_missing_interpreter_becomes_a_package_of_the_service(self) -> None:
        self.lab.run(f"sed -i '1s/python3/-S php -n/' server.py; {INIT} root@{FIRST}")
        self.assertIn("packages: [php-cli]\n", (self.lab.project / "profiles/shop/services/shop.yaml").read_text())

    def test_the_starter_answers_outside_a_repository(self) -> None:
        lab = self.lab
        self.addCleanup(lab.on, "node02", "rm /etc/imagegen/node")
        lab.run(f"""mkdir "$LAB/plain"; cd "$LAB/plain"; imagegen init; rm profiles/starter/nodes/node0[13].yaml
                    sed -i 's/version: "13"/version: "{self.debian}"/' profiles/starter/fleet.yaml  # as the host
                    sed -i 's/10[.]10[.]0/10.77.0/' profiles/starter/{{fleet,nodes/node02}}.yaml; imagegen secrets starter
                    imagegen deploy starter --yes --pin node02={lab.fingerprint("node02")}""")
        self.assertEqual(get(f"http://{SECOND}:7400/"), "hello from node02\n")
