"""Programs and files with a `url`, from a server on the loopback interface."""

import hashlib
import http.server
import io
import json
import tarfile
import threading
import zipfile

import test_baseline
from project import shell
from test_baseline import NIXOS, disk

SCRIPT = b"#!/bin/sh\necho tool\n"


def tar(entries, compression="gz"):
    """An entry whose content is a text is a symbolic link."""
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode=f"w:{compression}") as archive:
        for name, content in entries.items():
            member = tarfile.TarInfo(name)
            member.mode = 0o755
            if isinstance(content, str):
                member.type, member.linkname, content = tarfile.SYMTYPE, content, b""
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))
    return stream.getvalue()


def zipped(entries):
    stream = io.BytesIO()
    with zipfile.ZipFile(stream, "w") as archive:
        for name, content in entries.items():
            archive.writestr(name, content)
    return stream.getvalue()


class Downloads(test_baseline.BaselineCase):
    has_network = True

    def setUp(self):
        super().setUp()
        self.served, self.requests = {}, []
        case = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                case.requests.append(self.path)
                content = case.served.get(self.path)
                self.send_response(404 if content is None else 200)
                self.end_headers()
                self.wfile.write(content or b"")

            def log_message(self, *_):
                pass

        self.server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Handler))
        threading.Thread(target=self.server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(self.server.shutdown)

    def offer(self, name, content):
        self.served["/" + name] = content
        return {"url": f"http://127.0.0.1:{self.server.server_port}/{name}", "sha256": hashlib.sha256(content).hexdigest()}

    def write_program(self, program, **keys):
        self.write_service("app", program={"tool": program}, command=[{"program": "tool"}], **keys)

    def shipped(self):
        self.type("imagegen build --all")
        return self.files_of_bundle()

    def files_of_bundle(self):
        manifest = json.loads(self.type("tar -xOf out/shop/a/bundle/*.tar manifest.json"))
        return {file["path"]: file for file in manifest["files"]}

    def test_only_a_build_downloads_and_only_once_for_all_nodes(self):
        self.write_program(self.offer("tool-1.2.tar.gz", tar({"tool-1.2/app": SCRIPT, "tool-1.2/LICENSE": b"free"})))
        self.write_node("b", {"lan": "10.9.0.12"}, ["app"], target={"version": "12"})
        self.type("git init -q . && git add . && git -c user.name=a -c user.email=a@example.com commit -qm a")
        self.edit("services/app.yaml", '"sha256": "', '"exclude": ["LICENSE"], "sha256": "')
        self.type("imagegen check && imagegen lint --all && imagegen review HEAD")
        self.assertEqual(self.requests, [])
        self.assertIn("opt/app", self.shipped())
        self.served.clear()
        self.type("imagegen build --all")
        self.assertEqual(self.requests, ["/tool-1.2.tar.gz"])

    def test_an_executable_is_found_with_or_without_the_top_directory(self):
        for name, content in (("t.tar.xz", tar({"t-1/bin/tool": SCRIPT}, "xz")), ("t.zip?raw=1", zipped({"t-1/bin/tool": SCRIPT}))):
            for executable in "bin/tool", "t-1/bin/tool":
                self.write_program(self.offer(name, content) | {"executable": executable})
                self.assertEqual(self.shipped()[f"opt/app/{executable}"]["sha256"], hashlib.sha256(SCRIPT).hexdigest())

    def test_other_names_are_not_unpacked(self):
        jar = zipped({"a": b"a"})
        self.write_program(self.offer("tool-amd64", SCRIPT), files={
            "library": self.offer("library.jar", jar) | {"path": "/opt/lib/library.jar", "mode": "0640", "group": "www-data"},
            "theme": self.offer("theme.tgz", tar({"style.css": b"a"})) | {"path": "/srv/theme"}}, user="www-data")
        files = self.shipped()
        self.assertEqual([files["opt/lib/library.jar"][key] for key in ("sha256", "mode", "group")], [hashlib.sha256(jar).hexdigest(), "0640", "www-data"])
        self.assertEqual((files["srv/theme"]["type"], files["srv/theme"]["files"]), ("tree", 1))
        self.assertIn("opt/app/tool-amd64", files)

    def test_a_bad_download_is_named_and_changes_nothing(self):
        self.write_program(self.offer("good", SCRIPT))
        before = self.shipped()
        good = tar({"app": SCRIPT})
        for program, status, words in (
                (self.offer("a.tgz", good) | {"sha256": "0" * 64}, 1, f"has the digest {hashlib.sha256(good).hexdigest()}"),
                (self.offer("b.tgz", good) | {"url": self.offer("c", b"")["url"] + "-gone.tgz", "sha256": "1" * 64}, 3, "404"),
                (self.offer("d.tgz", b"<html>"), 1, "cannot be unpacked"),
                (self.offer("e.tgz", tar({"app": SCRIPT, "../escaped": b"x"})), 1, "../escaped leaves its directory"),
                (self.offer("f.tgz", tar({"app": SCRIPT, f"{self.path}/escaped": b"x"})), 1, "leaves its directory"),
                (self.offer("g.tgz", tar({"app": SCRIPT, "link": str(self.path), "link/escaped": b"x"})), 1, "cannot be unpacked"),
                (self.offer("h.tgz", tar({"app": SCRIPT, "link": "/etc/shadow"})), 1, "link"),
                (self.offer("i.tgz", tar({"ap": SCRIPT})), 1, "did you mean ap?")):
            self.write_program(program)
            self.assertIn(words, " ".join(self.type("imagegen build --all", status).split()))
            self.assertEqual(list(self.path.rglob("escaped")), [])
        self.assertEqual(self.files_of_bundle(), before)

    def test_profiles_that_cannot_work_are_refused(self):
        download = self.offer("tool", SCRIPT)
        for program, pattern in (({"url": download["url"]}, "url is set without sha256"),
                                 (download | {"url": "https://token@my.example/tool"}, "has an account in it"),
                                 (download | {"url": "file:///etc/shadow"}, "an http or https URL"),
                                 (download | {"exclude": ["docs"]}, "exclude does not work with the url of a single file")):
            self.write_program(program)
            self.assert_refused(pattern)

    def test_a_nixos_flake_gets_the_program_and_diff_sees_a_new_version(self):
        self.write_fleet(target=NIXOS)
        self.write_program(self.offer("tool-1.tgz", tar({"tool-1/app": SCRIPT})))
        self.write_node("a", {"lan": "10.9.0.11"}, ["app"], disk=disk("a"))
        self.write_node("b", {"lan": "10.9.0.12"}, [], disk=disk("b"))
        self.type("imagegen check && imagegen build b")
        self.assertEqual(self.built("flake/payloads/x86_64-linux/app-tool/app"), SCRIPT.decode())
        self.write_program(self.offer("tool-2.tgz", tar({"tool-2/app": SCRIPT + b"\n"})))
        self.assertIn("restarts app", shell("imagegen diff a", self.path).stdout)
