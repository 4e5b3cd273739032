"""Probes and steps over plain HTTP: the installer's own client against nginx and Python, and beside curl."""

import contextlib
import json
import socket
import subprocess
import threading
import time

from isolation import isolated, replace
from node import NodeCase
from servers import Server

OK = b"HTTP/1.1 200 OK\r\n"
CHUNKED = OK + b"Transfer-Encoding: chunked\r\n\r\n"
NGINX = """
daemon off; master_process off; user root; pid nginx.pid; error_log stderr;
events {}
http {
  access_log off;
  client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
  server {
    listen 127.0.0.1:80 default_server; listen [::1]:8080 default_server;
    location = /host { return 200 "$http_host $request_uri"; }
    location / { return 400; }
  }
  server {
    listen 127.0.0.1:80; server_name shop.example;
    location = /up { return 200 "$http_x_probe"; }
    location = /chunks { ssi on; default_type text/html; return 200 'in <!--# echo var="host" --> pieces'; }
    location = /closed { ssi on; chunked_transfer_encoding off; default_type text/html; return 200 "until the end"; }
    location = /empty { return 204; }
    location = /moved { return 301 /up; }
    location = /silent { return 444; }
  }
}
"""


class PlainHTTP(NodeCase):
    def setUp(self):
        super().setUp()
        # The first curl in PATH fails, and no proxy answers.
        (self.root / "curl").write_text("#!/bin/sh\nexit 99\n")
        (self.root / "curl").chmod(0o755)
        self.environment = {"PATH": str(self.root), "http_proxy": f"http://127.0.0.1:{self.closed_port()}"}

    def refusal(self, url, **probe):
        """Why a probe does not hold; None if it does."""
        self.configure(ready={"http": url} | probe)
        environment = self.environment if url.startswith("http:") else None
        status, _, _, lines = self.run_step("health", "chainfire", "--timeout", "0", environment=environment)
        self.assertEqual(status, 1 if "reason" in lines[0] else 0, lines)
        return lines[0].get("reason")

    def plain(self, *answers):
        server = Server(None, answers)
        self.addCleanup(server.close)
        return server

    def daemon(self, port, *words):
        process = subprocess.Popen(words)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)

        def listens():
            self.assertIsNone(process.poll())
            with socket.socket() as client:
                return client.connect_ex(("127.0.0.1", port)) == 0

        self.wait_until(listens)

    def raw(self, pieces, pause=0.0):
        """The URL of a server that sends these bytes to each client, and closes."""
        listener = socket.create_server(("127.0.0.1", 0))

        def serve():
            with contextlib.suppress(OSError):
                while True:
                    with listener.accept()[0] as connection, contextlib.suppress(OSError):
                        connection.recv(1 << 16)
                        for piece in pieces:
                            connection.sendall(piece)
                            time.sleep(pause)

        threading.Thread(target=serve, daemon=True).start()
        self.addCleanup(listener.close)
        self.addCleanup(listener.shutdown, socket.SHUT_RDWR)
        return f"http://127.0.0.1:{listener.getsockname()[1]}/up"

    @isolated
    def test_nginx(self):
        (self.root / "nginx.conf").write_text(NGINX)
        self.daemon(80, "nginx", "-p", self.root, "-c", "nginx.conf", "-e", "stderr")
        shop = {"host": "shop.example", "X-Probe": 'a "b"'}
        self.assertRegex(self.refusal("http://127.0.0.1/up?token=s3cret"), "^GET /up: 400; (?!.*s3cret)")
        for path, probe, reason in (
            ("/up", {"body": 'a "b"'}, None), ("/up", {"body": "ok"}, "200, but the body is not ok"),
            ("/chunks", {"body": "in shop.example pieces"}, None), ("/closed", {"body": "until the end"}, None),
            ("/empty", {"status": [204]}, None), ("/moved", {}, "301"),
            ("/silent", {}, "connection closed before the end of the answer"),
        ):
            with self.subTest(path=path, probe=probe):
                found = self.refusal("http://127.0.0.1" + path, headers=shop, **probe)
                self.assertEqual(found, reason and f"GET {path}: {reason}")
        for url in ("http://127.0.0.1:80/host", "http://[::1]:8080/host?a=/../b#c", "http://localhost:8080/a/.././host"):
            with self.subTest(url=url):
                said = subprocess.run(["curl", "-qsfg", "--noproxy", "*", url], capture_output=True, text=True, check=True)
                self.assertIsNone(self.refusal(url, body=said.stdout))

    @isolated
    def test_names_come_from_hosts_and_from_the_dns(self):
        port = self.plain((200, "")).port
        (self.root / "etc/hosts").write_text("127.0.0.9 listed.test\r\n127.0.0.1\tListed.test # the second\r\n")
        self.assertIsNone(self.refusal(f"http://listed.test:{port}/up"))
        replace("/etc/resolv.conf", "nameserver 127.0.0.1\nsearch shop.test\n", self.root)
        self.daemon(53, "dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--local=/#/",
                    "--host-record=web.shop.test,127.0.0.1")
        for name in ("web.shop.test", "web"):
            self.assertIsNone(self.refusal(f"http://{name}:{port}/up"))
        self.assertEqual(self.refusal(f"http://gone.test:{port}/up"), "GET /up: cannot resolve gone.test")

    def test_answers_are_those_of_curl(self):
        for answer in (
            OK + b"Content-Length: 2\r\n\r\nok, and more", b"HTTP/1.0 200\n\nok", OK + b"A: b\r\n c\r\n\r\nok",
            b"HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n" + OK + b"\r\nok",
            CHUNKED + b"1;a=b\r\no\r\nA\r\nk and more\r\n0\r\nTrailer: a\r\n\r\n", b"HTTP/1.1 503 Busy\r\n\r\nlater",
            b"HTTP/1.1 304 Not Modified\r\nContent-Length: 7\r\n\r\n",
            OK + b"Content-Length: 9\r\n\r\nhalf", CHUNKED + b"2\r\nok\r\n", CHUNKED + b"zz\r\nok\r\n0\r\n\r\n",
            OK + b"Content-Length: -2\r\n\r\nok", b"", b"ok\n", b"SSH-2.0-OpenSSH\r\n", b"HTTP/1.1 100 Continue\r\n\r\n",
        ):
            with self.subTest(answer=answer):
                url = self.raw([answer])
                said = subprocess.run(["curl", "-qs", "--noproxy", "*", "-w", "%{http_code}", url],
                                      capture_output=True, text=True, check=False)
                if said.returncode == 0:
                    body = {"body": said.stdout[:-3]} if said.stdout[:-3] else {}
                    self.assertIsNone(self.refusal(url, status=[int(said.stdout[-3:])], **body))
                else:
                    self.assertRegex(self.refusal(url) or "", "^GET /up: (connection closed|not an HTTP response)")

    def test_a_long_answer_is_read_to_its_end(self):
        head, body = OK + b"Content-Length: 3000000\r\n\r\n", b"x" * 3_000_000
        self.assertIsNone(self.refusal(self.raw([head, body])))
        self.assertIn("connection closed", self.refusal(self.raw([head, body[1:]])))

    def test_one_time_limit_holds_for_a_server_that_never_stops_talking(self):
        self.assertEqual(self.refusal(self.raw([OK + b"\r\n"] + [b"x"] * 10_000, pause=0.1)), "GET /up: timed out")

    def test_both_schemes_send_the_same_headers_and_give_the_same_reasons(self):
        headers = {"Host": "shop.example", "User-Agent": "probe", "X-Empty": "", "X-Text": 'a "b" \\c'}
        for scheme, server in (("http", self.plain((400, ""))), ("https", self.serve((400, "")))):
            with self.subTest(scheme=scheme):
                self.assertRegex(self.refusal(f"{scheme}://127.0.0.1:{server.port}/up", headers=headers), "^GET /up: 400; .*`headers: {Host")
                self.assertEqual(server.requests, [("GET", "/up", "")])
                self.assertEqual({name: server.headers[0].get_all(name) for name in headers},
                                 {name: [value] for name, value in headers.items()})
                self.assertEqual(self.refusal(f"{scheme}://127.0.0.1:{self.closed_port()}/up"), "GET /up: connection refused")

    def test_a_refused_connection_names_a_server_that_listens_only_on_loopback(self):
        self.assertIn("only on a loopback address", self.refusal(f"http://127.0.0.2:{self.plain((200, '')).port}/up"))

    def test_a_node_joins_and_reports(self):
        leader, hook = self.plain("cut", (503, "no leader"), (201, "{}")), self.plain((500, ""))
        body = {"id": "é" * 16000}
        self.configure(f"http://127.0.0.1:{leader.port}", request={"method": "PUT", "json": body}, patience=0,
                       peers=(f"127.0.0.1:{leader.port}",), more={"webhook_url": f"http://127.0.0.1:{hook.port}?a=b"})
        self.assertEqual(self.run_step("join", "chainfire", environment=self.environment)[:2], (0, [
            "ERROR Join request failed: connection error", "ERROR Join request failed: HTTP 503",
            "INFO Successfully joined cluster"]))
        method, path, text = leader.requests[-1]
        self.assertEqual((method, path, json.loads(text)), ("PUT", "/admin/member/add", body))
        self.assertEqual(leader.headers[-1].get_all("Content-Type"), ["application/json"])
        self.assertIn("WARN cannot send the report: HTTP 500", self.run_step("cluster-health", environment=self.environment)[1])
        self.assertEqual([request[:2] for request in hook.requests], [("POST", "/?a=b")])
