"""What the clients of gunicorn on one server meet in a release: with a twin, with a socket, and with neither."""

import atexit
import contextlib
import hashlib
import json
import signal
import socket
import unittest
import urllib.request

import activation
from hosts import retarget
from lab import HERE, Lab, eventually, figure
from load import Client
from wishes import DAEMON

NODE, ADDRESS, TWIN_PORT = "node01", "10.77.0.11", 61000
APP = """import os, time
{start}
def app(environment, answer):
    answer("{status}", [])
    seen = ["{word}", os.environ["TOKEN"], open(os.environ["KEY"]).read().strip(), *sorted(os.listdir("/etc/web"))]
    return [" ".join(seen).encode()]
open("/run/web/mark", "w").write("{word}")
"""
SLOW_TWIN = 'time.sleep(600 * ("twin" in os.environ["RUNTIME_DIRECTORY"]))'
LEFTOVERS = """systemctl list-units --all --plain --no-legend '*twin*'; find /run /run/systemd/system -maxdepth 1 -name '*twin*'
    nft list tables | grep twin; grep twin /proc/1/mounts; ss -Hltn 'sport >= 61000'; :"""


def get(port=8000):
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{ADDRESS}:{port}/", timeout=20) as answer:
        return answer.read().decode()


def is_reached(port):
    with contextlib.suppress(OSError), socket.create_connection((ADDRESS, port), timeout=1):
        return True
    return False


class OutageCase(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        atexit.register(cls.doClassCleanups)
        signal.signal(signal.SIGTERM, signal.default_int_handler)
        lab = cls.lab = Lab(HERE / "fleets/bare", {NODE: ADDRESS}, cls.addClassCleanup, offered=("gunicorn",))
        (lab.profiles / "fleet.yaml").write_text("""fleet: {schema: 1, name: bare, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks: {lan: {cidr: 10.77.0.0/24}}
secrets: {token: {kind: given}}
defaults: {target: {distribution: debian, version: "12"}, services: [web], first-boot: {enable: false}}
""")
        retarget(lab.profiles)
        (lab.profiles / f"nodes/{NODE}.yaml").write_text(json.dumps({"node": NODE, "addresses": {"lan": ADDRESS}, "access": {"ssh": ADDRESS}}))
        (lab.profiles / "services").mkdir(exist_ok=True)
        cls.write("first")
        lab.run("printf first-token | imagegen secrets set bare/token")
        lab.pin()
        lab.deploy()

    @classmethod
    def write(cls, word, start="", status="200 OK", port=None, threads=1, more_files=None, **keys):
        files = {"app": {"path": "/etc/web/app.py", "text": APP.format(word=word, start=start, status=status)},
                 "config": {"path": "/etc/web/config.py", "text": f"bind, threads, graceful_timeout = '@BIND@', {threads}, 3",
                            "fill": {"@BIND@": {"listen": "web"}}}}
        (cls.lab.profiles / "services/web.yaml").write_text(json.dumps({
            "service": "web", "packages": ["gunicorn"], "program": {"server": {"path": "/usr/bin/gunicorn"}},
            "command": [{"program": "server"}, "--config", {"file": "config"}, "--chdir", "/etc/web", "app:app"],
            "files": files | (more_files or {}), "runtime-directory": "web", "credentials": {"token": {"secret": "token"}},
            "environment": {"TOKEN": {"secret-value": "token"}, "KEY": {"secret": "token", "as-path": True}},
            "ports": {"web": {"tcp": 8000, "from": ["clients"]} | (port or {})}, "sandbox": {"preset": "application"},
            "health": {"ready": {"http": "web"}, "steady": "0s"}} | {key.replace("_", "-"): value for key, value in keys.items()}))
        cls.lab.next_version()

    def run_of(self, unit="web"):
        return self.lab.on(NODE, f"systemctl show -P InvocationID {unit}")

    def under_load(self, status, keeps_alive=False):
        """What deploy has said, and what a client has met."""
        client = Client(ADDRESS, 8000, keeps_alive)
        try:
            said = self.lab.deploy(status=status)
        finally:
            met = client.end()
        self.assertGreater(met["requests"], 5)
        return said, met


class Twins(OutageCase):
    def refused(self, reason):
        before = self.run_of(), get(), self.lab.on(NODE, "cat /run/web/mark")
        said, met = self.under_load(1)
        self.assertRegex(said, f"(?s)after a trial instance of web.*RO106.*{reason}")
        self.assertEqual((met["failed"], self.lab.on(NODE, LEFTOVERS)), (0, ""))
        self.assertEqual((self.run_of(), get(), self.lab.on(NODE, "cat /run/web/mark")), before)
        return said

    def test_a_release_that_exits_or_answers_500_fails_no_request(self):
        self.write("broken", start='raise OSError("no database for " + os.environ["TOKEN"])', try_first=True)
        said = self.refused("it has ended")
        self.assertIn("no database for ", said)
        self.assertNotIn("-token", said)
        self.write("broken", status="500 Broken", try_first=True)
        self.refused("GET /: 500")

    def test_the_twin_has_the_files_and_secrets_of_the_next_release_and_the_sandbox(self):
        check = """assert os.environ["TOKEN"] == open(os.environ["KEY"]).read().strip() == "second-token" and os.getuid() != 0
assert open("/etc/web/new").read() == "new" and not os.access("/var/tmp/of-the-host", os.F_OK)"""
        self.lab.on(NODE, "touch /var/tmp/of-the-host")
        self.lab.run("printf second-token | imagegen secrets set bare/token")
        self.write("second", start=check, try_first=True, more_files={"new": {"path": "/etc/web/new", "text": "new"}})
        self.assertIn("tests web with a trial instance", self.lab.deploy())
        self.assertEqual((get(), self.lab.on(NODE, LEFTOVERS)), ("second second-token second-token app.py config.py new", ""))

    def test_no_stranger_reaches_a_twin_and_nothing_is_left_of_one_whatever_ends_it(self):
        self.write("slow", start=SLOW_TWIN, try_first=True)
        before = get()
        for end in (lambda run: run.signal(signal.SIGINT).end(None), lambda run: run.kill(), lambda run: (self.lab.power_cycle(NODE), run.kill())):
            run = self.lab.start("exec imagegen deploy bare --yes").until("tests web")
            eventually(lambda: self.lab.on(NODE, f"ss -Hltn sport = {TWIN_PORT}"))
            self.assertFalse(is_reached(TWIN_PORT))
            end(run)
            eventually(lambda: not self.lab.on(NODE, LEFTOVERS), 60)
            eventually(lambda: is_reached(8000))
            self.assertEqual(get(), before)

    def test_a_twin_whose_port_is_taken_is_refused_and_the_help_switches_without_it(self):
        self.lab.on(NODE, f"systemd-run --quiet --collect --unit other python3 -m http.server --directory /usr/share {TWIN_PORT}")
        self.addCleanup(self.lab.on, NODE, "systemctl stop other")
        eventually(lambda: is_reached(TWIN_PORT))
        self.write("third", try_first=True)
        said = self.lab.deploy(status=1)
        self.assertIn(f"another program listens on a port that it needs: tcp {TWIN_PORT}", said)
        self.lab.follow(said, "--skip RO106")
        self.assertRegex(get(), "^third ")


class Sockets(OutageCase):
    def test_a_socket_comes_keeps_connections_moves_and_goes(self):
        self.write("broken", start="raise OSError()")
        self.assertRegex(self.lab.deploy(status=1), r"(?s)outage: web has one node.*\(restarts: 1\)")
        self.assertRegex(self.lab.run("imagegen restart web --dry-run"), r"outage: web has one node, .* restart;\s+see `imagegen explain socket`")

        held = {"port": {"socket": True}, "try_first": True}
        self.write("deaf", **held, command=["/usr/bin/false"])
        self.assertRegex(self.lab.deploy(status=1), "help: let the program of web take its socket from systemd")
        self.write("held", **held)
        self.assertIn("outage: the socket of web changes", self.lab.deploy())
        unit = self.run_of("web-web.socket")
        self.write("again", **held)
        said, met = self.under_load(0)
        self.assertNotIn("outage:", said)
        self.assertEqual((met["failed"], get().split()[0], self.run_of("web-web.socket")), (0, "again", unit))
        self.write("broken", start="raise OSError()", **held)
        self.assertEqual((self.under_load(1)[1]["failed"], self.lab.on(NODE, LEFTOVERS)), (0, ""))

        # Only systemd has the port now.
        self.lab.on(NODE, "systemctl stop web 2>&1")
        self.write("closed", port={"socket": True, "from": ["local"]})
        self.lab.deploy()
        self.assertEqual((is_reached(8000), self.lab.on(NODE, "ss -Hltn sport = 8000").split()[3]), (False, "127.0.0.1:8000"))
        self.lab.run("imagegen rollback bare --yes")
        self.assertRegex(get(), "^again ")
        self.write("plain")
        self.lab.deploy()
        self.assertEqual((get().split()[0], self.lab.on(NODE, "systemctl list-units --all --no-legend 'web*.socket'")), ("plain", ""))
        self.lab.run("imagegen status bare")


class OnNixOS(activation.ModuleCase):
    def test_a_socket_outlasts_a_release_and_follows_its_port(self):
        lab = self.lab
        for name in "services", "payloads":
            (lab.profiles / name).mkdir(exist_ok=True)
        (lab.profiles / "payloads/server").write_text(DAEMON)
        (lab.profiles / "payloads/server").chmod(0o755)
        lab.edit(f"nodes/{NODE}.yaml", "^{", '{"services": ["app"], ')

        def release(word, port):
            (lab.profiles / "services/app.yaml").write_text(json.dumps({
                "service": "app", "command": [{"program": "server"}], "environment": {"WORD": word}, "sandbox": {"preset": "application"},
                "program": {"server": {"nix": "self#app", "payload": "payloads/server", "sha256": hashlib.sha256(DAEMON.encode()).hexdigest()}},
                "ports": {"web": {"tcp": port, "from": ["clients"], "socket": True}}, "health": {"ready": {"http": "web"}, "steady": "0s"}}))
            lab.next_version()
            lab.deploy()
            self.assertIn(word, get(port))
            return lab.on(NODE, "systemctl show -P InvocationID 'app*.socket'")

        self.assertEqual(release("one", 8000), release("two", 8000))
        release("three", 8001)
        self.assertFalse(is_reached(8000))


class Figures(OutageCase):
    """For `scripts/test bench`. A client that keeps its connection needs gunicorn's threads."""

    def test_failed_requests_by_key_and_release(self):
        releases = {"good": ({}, 0), "exits": ({"start": "raise OSError()"}, 1), "answers-500": ({"status": "500 Broken"}, 1)}
        failed = {}
        for name, keys in {"plain": {}, "seamless": {"try_first": True, "port": {"socket": True}}}.items():
            for keeps_alive in False, True:
                settings = keys | {"threads": 1 + 3 * keeps_alive}
                self.write("before", **settings)
                self.lab.deploy()
                for release, (flaw, status) in releases.items():
                    self.write(release, **settings, **flaw)
                    met = self.under_load(status, keeps_alive)[1]
                    case = f"{name}-{release}" + ("-keep-alive" if keeps_alive else "")
                    failed[case] = met["failed"]
                    figure(case, f"{met['failed']} of {met['requests']}")
                    if keys and (status or not keeps_alive):
                        self.assertEqual(met["failed"], 0)
        figure("seamless", sum(failed[f"seamless-{release}"] for release in releases))
