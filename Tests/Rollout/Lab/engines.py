"""Images that the operator's podman, Docker or skopeo builds or fetches."""

import json
import os
import pathlib
import re
import subprocess
import tempfile
import unittest.mock

import oci
from containers import START, STORE_START, HostCase
from lab import eventually
from projects import COMMIT, ProjectCase

DOCKERFILE = """FROM scratch
COPY busybox /
COPY . /www
RUN ["/busybox", "touch", "/www/made"]
USER 1000
CMD ["/busybox", "httpd", "-f", "-h", "/www", "-p", "8000"]
"""


def hide(test, *names):
    """Until the test ends, as if these programs were not installed."""
    programs = pathlib.Path(test.enterContext(tempfile.TemporaryDirectory()))
    for directory in map(pathlib.Path, os.get_exec_path()):
        for program in directory.glob("*"):
            if program.name not in names and not (programs / program.name).is_symlink():
                (programs / program.name).symlink_to(program)
    test.enterContext(unittest.mock.patch.dict(os.environ, PATH=str(programs)))


def use_docker(test):
    """A Docker engine of the test's own, which leaves the machine's network alone, in place of podman and skopeo."""
    directory = pathlib.Path(test.enterContext(tempfile.TemporaryDirectory(prefix="docker.", dir="/tmp")))
    host, log = f"unix://{directory}/socket", directory / "log"
    settings = {"hosts": [host], "data-root": f"{directory}/data", "exec-root": f"{directory}/run", "pidfile": f"{directory}/pid",
                "deprecated-key-path": f"{directory}/key.json", "storage-driver": "vfs", "bridge": "none"}
    (directory / "daemon.json").write_text(json.dumps(settings))
    with log.open("w") as output:
        engine = subprocess.Popen(["unshare", "--mount", "dockerd", "--config-file", directory / "daemon.json", "--iptables=false",
                                   "--ip-forward=false", "--ip-masq=false"], stdout=output, stderr=output)
    test.addCleanup(engine.wait)
    test.addCleanup(engine.terminate)
    eventually(lambda: "API listen on" in log.read_text())
    test.enterContext(unittest.mock.patch.dict(os.environ, DOCKER_HOST=host, DOCKER_CONFIG=f"{directory}/client"))
    hide(test, "podman", "skopeo")


class Dockerfile(ProjectCase):
    def test_podman_builds_from_the_tracked_files(self):
        # This way of running RUN needs no control groups, which a test machine may not hand out.
        self.enterContext(unittest.mock.patch.dict(os.environ, BUILDAH_ISOLATION="chroot"))
        self.builds_what_init_has_written_from_the_tracked_files_alone()
        self.a_failing_build_changes_nothing()

    def test_docker_builds_it_too(self):
        use_docker(self)
        self.builds_what_init_has_written_from_the_tracked_files_alone()
        self.a_failing_build_changes_nothing()

    def builds_what_init_has_written_from_the_tracked_files_alone(self):
        files = {"Dockerfile": DOCKERFILE, "index.html": "one", ".gitignore": "/ignored\n", "ignored": "private"}
        self.begin(files, "--app Dockerfile", before="cp /bin/busybox .")
        self.start()
        date = "imagegen lab exec --on web1 -- /opt/shop/container probe /busybox date -r /www/index.html +%s"
        first = int(self.type(date))
        self.assertIn("building the image of Dockerfile", self.update("index.html"))
        self.assertGreater(int(self.type(date)), first)
        self.assertEqual(self.type("imagegen lab exec --on web1 -- /opt/shop/container probe /busybox ls /www").split(), ["Dockerfile", "busybox", "index.html", "made"])

    def a_failing_build_changes_nothing(self):
        said = self.type(f"echo 'COPY missing /' >>Dockerfile; {COMMIT}; ! imagegen lab deploy shop --yes")
        self.assertRegex(said, r"(?s)FL088.*cannot build the image of Dockerfile.*missing")
        self.assertEqual(self.get(), "two")


class Registry(HostCase):
    """Debian's docker-registry on this machine's loopback interface."""

    def serve(self, login):
        directory = self.project.parent
        settings = {"version": "0.1", "storage": {"filesystem": {"rootdirectory": f"{directory}/registry"}}, "http": {"addr": "127.0.0.1:0"}}
        if login:
            self.type(f"htpasswd -Bbc {directory}/users ada c0rrect")
            settings["auth"] = {"htpasswd": {"realm": "test", "path": f"{directory}/users"}}
        (directory / "registry.yaml").write_text(json.dumps(settings))
        log = directory / "registry.log"
        with log.open("w") as output:
            server = subprocess.Popen(["docker-registry", "serve", directory / "registry.yaml"], stdout=output, stderr=output)
        self.addCleanup(server.wait)
        self.addCleanup(server.terminate)
        self.host = eventually(lambda: re.search(r"listening on (127.0.0.1:\d+)", log.read_text()))[1]
        (directory / "auth.json").write_text("{}")
        self.enterContext(unittest.mock.patch.dict(os.environ, REGISTRY_AUTH_FILE=f"{directory}/auth.json"))
        for name in "app", "store":
            self.type(f"sed -i 's,archive: [^}}]*,from: \"{self.host}/{name}:1\",' profiles/shop/services/{name}.yaml")

    def push(self, name, word):
        """With an image for another architecture first."""
        files = {"start": START if name == "app" else STORE_START, "www/": "", "www/word": word}
        images = [oci.Image(files, architecture, Entrypoint=["/start"]) for architecture in ("arm64", "amd64")]
        (self.project / "push.tar").write_bytes(oci.packed(oci.layout(*images, as_list=True)))
        self.type(f"skopeo copy -q --all --dest-tls-verify=false --dest-creds ada:c0rrect oci-archive:push.tar docker://{self.host}/{name}:1")

    def pins(self):
        return list(json.loads((self.project / "profiles/shop/images.lock").read_text())["images"].values())

    def test_a_tag_stays_at_its_pin_until_pin_moves_it(self):
        self.serve(login=True)
        for name in "app", "store":
            self.push(name, "one")
        self.assertIn("FL087", self.type("imagegen check"))
        said = self.type("! imagegen build")
        self.type(re.search(r"`(skopeo login [^`]*)`", said)[1] + " --tls-verify=false -u ada -p c0rrect")
        self.assertIn("commit it", self.type("imagegen lab up; imagegen build"))
        first = self.pins()
        for name in "app", "store":
            self.push(name, "two")
        self.type("rm -r out/.built")
        self.deploy()
        self.assertEqual((self.word(), self.pins()), ("one", first))
        self.assertRegex(self.type("imagegen pin --input app"), r"app:1: sha256:\w+ -> sha256:")
        self.assertEqual([now == then for now, then in zip(self.pins(), first, strict=True)], [False, True])
        self.deploy()
        self.assertEqual(self.word(), "two")

    def test_podman_alone_pins_what_skopeo_pins(self):
        self.pins_what_skopeo_pins(lambda: hide(self, "skopeo"))

    def test_docker_alone_pins_what_skopeo_pins(self):
        self.pins_what_skopeo_pins(lambda: use_docker(self))
        self.type("imagegen lab up")
        self.deploy()
        self.assertEqual(self.word(), "one")

    def pins_what_skopeo_pins(self, change_engine):
        self.serve(login=False)
        for name in "app", "store":
            self.push(name, "one")
        self.type("imagegen pin")
        first = self.pins()
        change_engine()
        self.assertIn("fetching", self.type("rm profiles/shop/images.lock; imagegen build"))
        self.assertEqual(self.pins(), first)
        self.assertIn("up to date", self.type("imagegen pin"))
