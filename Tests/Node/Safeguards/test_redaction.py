"""The installer's log shows what a server or a probe has said, without the node's secrets."""

import http.server
import json
import shutil
import threading

from built_node import BuiltNodeCase

SECRET = "correct  hörse battery staple"
SETTINGS = "networks: {lan: {cidr: 10.77.0.0/24}}\nsecrets: {token: {kind: given}}"


class Refusal(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(500)
        self.end_headers()
        self.wfile.write(self.server.answer.encode())

    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"status": self.server.answer}).encode())

    def log_message(self, *_):
        pass


class Redaction(BuiltNodeCase):
    def setUp(self):
        super().setUp()
        self.server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Refusal))
        threading.Thread(target=self.server.serve_forever).start()
        self.addCleanup(self.server.shutdown)
        self.probe = self.user.path / "probe"

    def install_service(self, ready):
        service = f"""credentials: {{token: {{secret: token}}}}
ports: {{api: {{tcp: {self.server.server_port}, from: [local]}}}}
health: {{ready: {ready}}}
setup: {{port: api, post: /setup, json: {{a: b}}, retry: {{attempts: 1}}}}"""
        self.configure(1, {"web": service}, more=SETTINGS)
        self.user.run("imagegen secrets set token", text=SECRET.encode())
        self.build(1, {"web": service}, more=SETTINGS)
        self.install(1)

    def install_command_probe(self):
        (self.node / "bin").mkdir()
        shutil.copy("/bin/sh", self.node / "bin/sh")
        self.install_service(f"{{command: [/bin/sh, {self.probe}]}}")

    def failure_reason(self, script=None):
        if script:
            self.probe.write_text(script)
        lines = [json.loads(line) for line in self.installer("health web --timeout 0 --json", 1).splitlines()]
        return lines[0]["reason"]

    def test_an_error_answer_is_redacted_before_it_is_cut(self):
        self.install_service("{tcp: api}")
        for padding in ("bad token ", "x" * 192):
            self.server.answer = padding + SECRET
            self.assertIn(f'response="{padding}[secret]"\n', self.installer("setup web", 1))
            self.assertIn(f'"response":"{padding}[secret]"', self.installer("setup web --json", 1))

    def test_a_node_without_a_release_knows_its_secrets_too(self):
        self.install_service("{tcp: api}")
        self.user.run("rm -r $NODE/{etc/imagegen,var/lib/imagegen}; cp -r out/shop/db1/{files,extra-files}/etc/imagegen $NODE/etc")
        self.server.answer = SECRET
        self.assertIn('response="[secret]"', self.installer("setup web", 1))

    def test_an_answer_is_withheld_if_a_secret_is_unreadable(self):
        self.install_service("{tcp: api}")
        self.server.answer = SECRET
        self.user.run("chown 900 $(realpath $NODE/var/lib/imagegen/releases/*/files/etc/imagegen/secrets/token)")
        said = self.user.run("setpriv --bounding-set -all imagegen-install setup web --root $NODE", 1)
        self.assertIn("HTTP 500", said)
        self.assertIn('response="[withheld', said)

    def test_an_unexpected_value_is_redacted_before_it_is_cut(self):
        self.install_service("{http: api, path: /, json: {status: ok}}")
        self.server.answer = "x" * 192 + SECRET
        self.assertEqual(self.failure_reason(), f"GET /: 200, but status is {'x' * 192}[secret], not ok")

    def test_a_failed_command_shows_its_last_line(self):
        self.install_command_probe()
        for script, reason in {
            "exit 3": "",
            "echo first; echo last; echo; exit 3": ": last",
            f"echo first; echo 'Error: {SECRET}' >&2; exit 3": ": Error: [secret]",
            "seq 100000; exit 3": ": 100000",
            f"echo '{'x' * 192}{SECRET}'; exit 3": f": {'x' * 192}[secret]",
        }.items():
            with self.subTest(script):
                self.assertEqual(self.failure_reason(script), "/bin/sh ended with 3" + reason)

    def test_a_command_that_passes_leaves_nothing_in_the_log(self):
        self.install_command_probe()
        self.probe.write_text(f"echo '{SECRET}' >&2")
        self.assertEqual(self.installer("health web --timeout 0"), "web: Service healthy\n")
