"""Stands in for GitHub: a proxy on the loopback interface that forwards nothing, and answers from local repositories."""

import http.server
import json
import pathlib
import ssl
import subprocess
import threading


class Forge(http.server.ThreadingHTTPServer):
    """`github:OWNER/NAME` is the repository NAME in the directory."""

    def __init__(self, directory: pathlib.Path) -> None:
        super().__init__(("127.0.0.1", 0), Request)
        self.directory = directory
        self.asked: set[str] = set()
        certificate, key = directory / "forge.crt", directory / "forge.key"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                        "-subj", "/CN=forge", "-addext", "subjectAltName=DNS:github.com,DNS:api.github.com",
                        "-keyout", key, "-out", certificate], check=True, capture_output=True)
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(certificate, key)
        self.environment = {"https_proxy": f"http://127.0.0.1:{self.server_port}", "NIX_SSL_CERT_FILE": str(certificate)}
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()

    def answer(self, path: str) -> bytes:
        _, name, kind, reference = path.removeprefix("/repos").removesuffix(".tar.gz")[1:].split("/", 3)
        self.asked.add(name)

        def git(*words: str) -> bytes:
            return subprocess.run(["git", "-C", self.directory / name, *words], check=True, capture_output=True).stdout

        if kind != "commits":
            return git("archive", "--format=tar.gz", "--prefix=source/", reference)
        commit, tree = git("log", "-1", "--format=%H %T", reference).decode().split()
        return json.dumps({"sha": commit, "commit": {"tree": {"sha": tree}}}).encode()


class Request(http.server.BaseHTTPRequestHandler):
    server: Forge

    def do_CONNECT(self) -> None:
        self.send_response_only(200)
        self.end_headers()
        with self.server.tls.wrap_socket(self.connection, server_side=True) as connection:
            Request(connection, self.client_address, self.server)

    def do_GET(self) -> None:
        try:
            status, body = 200, self.server.answer(self.path)
        except subprocess.CalledProcessError:
            status, body = 404, b"Not Found"
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)
