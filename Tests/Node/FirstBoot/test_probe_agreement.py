"""One table of HTTP answers for both probes: the installer's, and the script that checks existing units on NixOS."""

import http.server
import pathlib
import subprocess
import threading

from node import NodeCase

SCRIPT = pathlib.Path(__file__).parents[3] / "Sources/Output/ScriptProbes/Resources/nixos-health.sh"
HOST = "shop.example"
MIB = 1 << 20


def page(status=200, body=b"ok", length=None):
    return b"HTTP/1.1 %d X\r\nContent-Length: %d\r\n\r\n%s" % (status, length or len(body), body)


def redirect(location, status=302):
    return f"HTTP/1.1 {status} X\r\nlocation: {location}\r\nContent-Length: 0\r\n\r\n".encode()


PAGES = {"/good": page(), "/bad": page(500), "/a/good": page(), "/a/b?next=1": page(), "/caf%c3%a9": page(), "/hop/0": page()}
PAGES |= {f"/hop/{count + 1}": redirect(str(count)) for count in range(6)}
FOLLOW = {"follow_redirects": True}
LENIENT = FOLLOW | {"status": [200, 302]}
# The answer to /a/b, the probe, and a part of the reason if the probe has to fail.
TABLE = [
    (page(), {"body": "ok"}, None),
    (page(body=b" ok\n\n"), {"body": "ok"}, None),
    (page(body=b"one\ntwo"), {"body": "one\ntwo"}, None),
    (page(body=b""), {"body": "ok"}, "the body is not ok"),
    (page(500), {}, "500"),
    (page(204, b""), {"status": [204]}, None),
    (page(body=b"x" * 1_500_000), {}, None),
    (page(body=b"ok".ljust(MIB) + b"ignored"), {"body": "ok"}, None),
    (page(body=b"ok".ljust(MIB - 1) + b"x"), {"body": "ok"}, "the body is not ok"),
    (page(body=bytes(range(256))), {}, None),
    (page(length=9), {}, "GET"),
    (b"HTTP/1.0 200 OK\r\n\r\nok", {"body": "ok"}, None),
    (b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\no\r\n1\r\nk\r\n0\r\n\r\n", {"body": "ok"}, None),
    (b"HTTP/1.1 103 Early Hints\r\n\r\n" + page(), {}, None),
    (b"SSH-2.0-server\r\n", {}, "GET"),
    (b"", {}, "GET"),
    (redirect("/good"), {}, "302"),
    (redirect("/bad"), {"status": [302]}, None),
    (redirect("/bad?token=hidden"), LENIENT, "-> /bad: 404"),
    (redirect("/bad"), LENIENT, "-> /bad: 500"),
    (redirect("/good", 201), FOLLOW, "201"),
    (page(302), LENIENT, None),
    (redirect("/hop/5"), LENIENT, "more than 5 redirects"),
    (redirect("/a/b"), LENIENT, "more than 5 redirects"),
]
TABLE += [(redirect("/good", status), FOLLOW | {"body": "ok"}, None) for status in (301, 302, 303, 307, 308)]
TABLE += [(redirect(location), FOLLOW, None) for location in (
    "good", "../good", "?next=1", "/good#top", "/café", "/hop/4", f"//{HOST}/good", f"https://{HOST}/good",
    f"HTTP://{HOST.upper()}/good", f"https://{HOST}:443/good", f"http://{HOST}:PORT/good", "http://127.0.0.1:PORT/good")]
for other_site in "http://127.0.0.2:PORT", "//127.0.0.1:1", f"http://{HOST}:1", f"https://{HOST}.invalid", f"http://{HOST}@127.0.0.2":
    TABLE += [(redirect(other_site + "/bad"), LENIENT, None), (redirect(other_site + "/good"), FOLLOW, "302")]


class Site(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        answer = self.server.first_answer if self.path == "/a/b" else PAGES.get(self.path.lower(), page(404))
        self.wfile.write(answer.replace(b"PORT", b"%d" % self.server.server_port) if self.headers["Host"] == HOST else page(400))

    def log_message(self, *_):
        pass


class ProbeAgreement(NodeCase):
    def ask_installer(self, url, probe):
        self.configure(ready={"http": url, "headers": {"Host": HOST}} | probe)
        status, _, _, lines = self.run_step("health", "chainfire", "--timeout", "0")
        return status, lines[0].get("reason", "")

    def ask_script(self, url, probe):
        script = '. "$0"; probe_http "$1" "$2" "$3" "$4" && { [ -z "$5" ] || has_body "$5"; }'
        words = [url, " ".join(map(str, probe.get("status", [200]))), HOST if "follow_redirects" in probe else "",
                 f'header = "Host: {HOST}"', probe.get("body", "")]
        result = subprocess.run(["bash", "--posix", "-c", script, SCRIPT, *words], capture_output=True, text=True, check=False)
        self.assertEqual(result.stderr, "")
        return result.returncode, result.stdout

    def test_the_script_shows_the_last_line_of_a_command_unless_it_may_have_a_secret(self):
        for secrets, command, expected in [
            ("imagegen_secrets=", "echo first; echo last >&2; echo; exit 3", (1, "sh ended with 3: last\n")),
            ("imagegen_secrets=", "exit 3", (1, "sh ended with 3\n")),
            ("imagegen_secrets=", "echo fine", (0, "")),
            (":", "echo last; exit 3", (1, "sh ended with 3: [withheld: it may contain a secret]\n")),
        ]:
            script = f'. "$0"; {secrets}; probe_command sh -c "$1"'
            result = subprocess.run(["bash", "--posix", "-c", script, SCRIPT, command], capture_output=True, text=True, check=False)
            self.assertEqual((result.returncode, result.stdout + result.stderr), expected)

    def test_both_probes_judge_each_answer_alike(self):
        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Site))
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        for answer, probe, reason in TABLE:
            server.first_answer = answer
            for ask in self.ask_installer, self.ask_script:
                with self.subTest(ask.__name__, answer=answer[:80], probe=probe):
                    status, said = ask(f"http://127.0.0.1:{server.server_port}/a/b", probe)
                    self.assertEqual(status, 1 if reason else 0, said)
                    self.assertIn(reason or "", said)
                    self.assertNotIn("hidden", said)
