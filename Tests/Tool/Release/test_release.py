"""scripts/release, in a repository of its own. The real gh talks to a mock of GitHub through a Unix socket."""

import http.server
import json
import os
import pathlib
import re
import socketserver
import subprocess
import tempfile
import threading
import unittest
import urllib.parse

ROOT = pathlib.Path(__file__).resolve().parents[3]
VERSION = re.search(r"(?m)^## (.*)", (ROOT / "CHANGELOG.md").read_text())[1]
TAG = f"v{VERSION}"
PACKAGES = [f"imagegen_{VERSION}_amd64.deb", f"imagegen-{VERSION}-linux-x86_64.tar.gz"]
RELEASES = "/repos/owner/imagegen/releases"


class GitHubHandler(http.server.BaseHTTPRequestHandler):
    """Records the release and its assets in the server."""

    def do_POST(self):
        url, body = urllib.parse.urlsplit(self.path), self.rfile.read(int(self.headers["Content-Length"]))
        release_url = f"http://github.localhost{RELEASES}/1"
        answer = {"url": release_url, "upload_url": release_url + "/assets{?name,label}"}
        if url.path == "/graphql":
            fields = {"ref": {"id": "1"}} if f"refs/tags/{TAG}".encode() in body else {"url": "https://git.example/imagegen"}
            answer = {"data": {"repository": fields}}
        elif url.path == f"{RELEASES}/1/assets":
            self.server.assets[urllib.parse.parse_qs(url.query)["name"][0]] = body
        elif url.path in (RELEASES, f"{RELEASES}/1"):
            self.server.release |= json.loads(body)
        else:
            self.send_error(404)
            return
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())

    def do_PATCH(self):
        self.do_POST()

    def do_HEAD(self):
        self.send_error(404)

    def log_message(self, *_):
        pass


class Release(unittest.TestCase):
    def setUp(self):
        self.home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.checkout = self.home / "checkout"
        self.checkout.mkdir()
        self.github = self.enterContext(socketserver.UnixStreamServer(str(self.home / "socket"), GitHubHandler))
        self.github.release, self.github.assets = {}, {}
        threading.Thread(target=self.github.serve_forever, daemon=True).start()
        self.addCleanup(self.github.shutdown)
        # The job `package-check` runs the real scripts/package.
        self.shell(f"""(cd '{ROOT}'; cp -r --parents .gitignore CHANGELOG.md scripts/release Sources/*/*/ToolVersion.swift ~/checkout)
            echo true | tee scripts/setup scripts/test
            echo 'mkdir -p dist; cd dist; echo program | tee {" ".join(PACKAGES)}; sha256sum imagegen* >SHA256SUMS' >scripts/package
            chmod +x scripts/*; gh config set http_unix_socket ~/socket
            git init -q; git config user.name Owner; git config user.email owner@example.org; git add -A; git commit -qm first
            git remote add origin http://github.localhost/owner/imagegen""")

    def shell(self, script, status=0):
        environment = {"PATH": os.environ["PATH"], "HOME": self.home, "GH_HOST": "github.localhost", "GH_TOKEN": "token"}
        result = subprocess.run(["bash", "-ec", script], cwd=self.checkout, env=environment, text=True, check=False,
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(result.returncode, status, result.stdout)
        return result.stdout

    def follow_help(self, refused_command):
        self.shell(re.search("`(.*)`", self.shell(refused_command, 1))[1])

    def test_a_tag_becomes_a_release_with_the_packages_and_their_digests(self):
        self.follow_help(f"scripts/release/build {TAG}")
        self.follow_help(f"scripts/release/publish {TAG}")
        self.shell(f"scripts/release/publish {TAG}")
        self.assertEqual(self.github.assets, {name: (self.checkout / "dist" / name).read_bytes() for name in [*PACKAGES, "SHA256SUMS"]})
        self.assertEqual((self.github.release["tag_name"], self.github.release["draft"]), (TAG, False))
        self.assertIn(f"https://git.example/imagegen/blob/{TAG}/CHANGELOG.md", self.github.release["body"])

    def test_a_damaged_package_is_not_published(self):
        self.shell(f"git tag {TAG}; scripts/release/build {TAG}; echo damage >>dist/{PACKAGES[1]}")
        self.follow_help(f"scripts/release/publish {TAG}")
        self.assertEqual(self.github.release, {})
        self.shell(f"scripts/release/publish {TAG}")

    def test_a_new_tag_needs_its_version_and_changelog_in_the_tagged_commit(self):
        build = "scripts/release/build v9.0.0"
        self.shell("git tag v9.0.0")
        for message, fix in (("ToolVersion.swift", f"sed -i s/{VERSION}/9.0.0/ Sources/*/*/ToolVersion.swift"),
                             ("add a section", "echo '## 9.0.0' >>CHANGELOG.md"),
                             ("commit or remove", "git commit -qam next"),
                             ("does not have the tag", "git tag --force v9.0.0")):
            self.assertIn(message, self.shell(build, 1))
            self.assertFalse((self.checkout / "dist").exists())
            self.shell(fix)
        self.shell(build)

    def test_failing_tests_stop_the_release(self):
        self.shell(f"echo false >scripts/test; git commit -qam break; git tag {TAG}")
        self.shell(f"scripts/release/build {TAG}", 1)
        self.assertFalse((self.checkout / "dist").exists())
