"""`container` on the operator's machine: what `check` refuses, and what `build` makes of an archive. No engine runs here."""

import json
import pathlib
import sys
import tarfile

from shop import SERVICE, ShopCase

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Rollout/Lab"))
import oci

IMAGE = oci.Image({"word": "one"})


class Containers(ShopCase):
    def setUp(self) -> None:
        super().setUp()
        self.write(".gitignore", "/out\n/web.*\n")
        self.service("container: {archive: ../../web.tar}")

    def service(self, text: str) -> None:
        self.write("profiles/shop/" + SERVICE, f"service: shop\n{text}\n")

    def archive(self, files: dict) -> None:
        (self.user.path / "web.tar").write_bytes(oci.packed(files))

    def without_engines(self) -> str:
        programs = self.root / "programs"
        programs.mkdir()
        for program in pathlib.Path("/usr/bin").iterdir():
            if program.name not in ("podman", "docker", "skopeo", "imagegen"):
                (programs / program.name).symlink_to(program)
        return f'ln -s "$(command -v imagegen)" {programs}; PATH={programs}\n'

    def test_every_form_of_archive_gives_the_image_for_the_node_and_needs_no_engine(self) -> None:
        self.archive(oci.layout(IMAGE))
        listed = self.listed(self.without_engines())
        self.assertEqual((len(listed), listed[f"blobs/sha256/{IMAGE.id}"]), (6, "f"))
        self.assertIn(f"_image={IMAGE.id}\n", self.content("opt/shop/container"))
        self.archive(oci.layout(oci.Image({}, "arm64"), IMAGE, as_list=True))
        self.assertEqual(self.listed(), listed)
        self.service("container: {archive: ../../web.d}")
        self.assertEqual(self.listed("mkdir web.d; tar -xf web.tar -C web.d"), listed)
        self.service("container: {archive: ../../web.tar}")
        self.archive(IMAGE.legacy())
        self.assertIn(f"blobs/sha256/{IMAGE.id}", self.listed("gzip web.tar; mv web.tar.gz web.tar"))
        with tarfile.open(self.bundle()) as bundle:
            self.assertLess(max(member.size for member in bundle), len(oci.base()) * 0.7)

    def test_only_new_and_damaged_layers_are_compressed(self) -> None:
        self.write("bin/gzip", f'#!/bin/sh\necho called >>{self.root}/calls\nexec /usr/bin/gzip "$@"\n')

        def compressions(word: str, before: str = "") -> int:
            self.archive(oci.Image({"word": word}).legacy())
            (self.root / "calls").write_text("")
            self.bundle(f"{before}\nchmod +x bin/gzip; PATH=$PWD/bin:$PATH")
            return len((self.root / "calls").read_text().split())

        self.assertEqual([compressions("one"), compressions("two")], [2, 1])
        self.assertEqual(compressions("three", "truncate -s -1 out/.built/*/*/*/blobs/*/*"), 2)
        compressions("four")
        self.assertEqual(self.bundle().read_bytes(), self.bundle("rm -r out").read_bytes())

    def test_an_unfit_archive_is_refused_and_the_last_build_stays(self) -> None:
        self.archive(oci.layout(IMAGE))
        good = self.bundle().read_bytes()
        sound = oci.layout(IMAGE)
        blobs = [name for name in sound if name.startswith("blobs/")]
        outside = json.dumps([{"Config": f"{IMAGE.id}.json", "Layers": ["0/layer.tar", "../" * 20 + "etc/passwd"]}])
        for files, pattern in [
            *((sound | {name: sound[name] + b" "}, f"FL110.*blob {name[13:]}, which does not match its name") for name in blobs),
            (IMAGE.legacy() | {"1/layer.tar": b"other"}, "does not match its name"),
            (IMAGE.legacy() | {"manifest.json": outside}, "lacks the file"),
            ({name: content for name, content in sound.items() if name != blobs[1]}, "lacks the file"),
            (oci.layout(oci.Image({}, "arm64")), "is for linux/arm64, and the node needs linux/amd64"),
            (oci.Image({}, "arm64").legacy(), "is for linux/arm64"),
            (oci.layout(IMAGE, oci.Image({})), "has 2 images"),
            (sound | {"index.json": "{"}, "damaged index"),
            ({"bin/sh": ""}, "not with `export`"),
        ]:
            self.archive(files)
            self.refused("true", pattern)
        self.refused("echo text >web.tar", "FL088.*cannot read image ../../web.tar: tar: ")
        self.assertIn("web.tar has not been read", self.user.run("imagegen check"))
        self.refused("rm web.tar", "No such file")
        self.assertRegex(self.user.run("imagegen check"), "(?s)web.tar does not exist.*write it with `podman save`")
        self.assertEqual(next((self.user.path / "out/shop/web1/bundle").glob("*.tar")).read_bytes(), good)
        self.archive(sound)
        self.assertEqual(self.bundle().read_bytes(), good)

    def test_a_damaged_copy_is_found_and_made_again(self) -> None:
        self.archive(oci.layout(IMAGE))
        self.bundle()
        said = self.refused("echo >>$(ls -S out/.built/shop/*/*/blobs/sha256/* | head -1)", "kept copy.*does not match its name")
        self.user.run(said.split("run `")[1].split("`")[0])

    def test_commands_that_only_look_get_nothing_and_a_build_names_the_missing_engine(self) -> None:
        self.write("Dockerfile", "FROM scratch\n")
        path = self.without_engines()
        for source, engines in ("build: ../../Dockerfile", "podman or docker"), ('from: "localhost:1/shop:1"', "skopeo, podman or docker"):
            self.service(f"container: {{{source}}}")
            self.user.commit()
            self.assertIn("FL087", self.user.run(f"PATH={self.root}/programs:$PATH; imagegen check"))
            self.assertIn("restarts shop", self.user.run("imagegen review HEAD~"))
            self.assertIn(f"needs {engines} on this machine", self.user.run(path + "imagegen build", 3))
            path = f"PATH={self.root}/programs\n"
        self.assertEqual(self.user.run("git status --porcelain"), "")

    def test_an_excluded_file_does_not_change_the_image(self) -> None:
        self.write("Dockerfile", "FROM scratch\n")
        self.service("container: {build: ../.., exclude: [static]}")
        self.user.commit()
        self.write("profiles/shop/images.lock", json.dumps({"version": 1, "images": {"localhost:1/gone:1": "sha256:" + "1" * 64}}))
        self.assertRegex(self.user.run("imagegen pin"), r"(?s)^(?=.*gone:1: .*removed)(?=.*FROM of a Dockerfile)")
        self.assertIn("the image of shop is built from a Dockerfile", self.user.run("imagegen pin --input shop", 1))
        for name, restarts in ("static/style.css", False), ("shop.ini", True):
            self.write(name, "other")
            self.user.commit()
            self.assertEqual("restarts shop" in self.user.run("imagegen review HEAD~"), restarts)

    def test_a_changed_pin_restarts_the_service_and_a_damaged_lock_is_refused(self) -> None:
        self.service('container: {from: "localhost:1/shop"}')
        for digit in "12":
            self.write("profiles/shop/images.lock", json.dumps({"version": 1, "images": {"localhost:1/shop:latest": "sha256:" + digit * 64}}))
            self.user.commit()
        self.assertIn("restarts shop", self.user.run("imagegen review HEAD~"))
        self.assertIn("all pinned images of shop are locked", self.user.run("imagegen pin --missing"))
        self.assertIn("did you mean shop?", self.user.run("imagegen pin --input shopp", 1))
        for text, cause in ("<<<<<<<", "is not a lock of images"), ('{"version": 2}', "format 2"):
            self.write("profiles/shop/images.lock", text)
            self.assertIn(cause, self.user.run("imagegen check", 1))

    def test_the_settings_reach_podman_and_a_user_gets_none_of_the_rights_of_root(self) -> None:
        self.archive(oci.layout(IMAGE))

        def options(settings: str) -> str:
            self.service(f"container: {{archive: ../../web.tar{settings}}}")
            return " ".join(line for line in self.content("opt/shop/container").splitlines() if line.startswith(("_options=", "_rights=")))
        self.assertRegex(options(""), "--cap-drop=all --security-opt=no-new-privileges.* --init.*CHOWN.*DAC_OVERRIDE.*FOWNER.*SETGID.*SETUID")
        self.assertEqual(options(", init: true"), options(""))
        self.assertNotIn("--init", options(", init: false"))
        self.assertIn("_rights=(--user=7:7 --cap-add=NET_RAW)", options(", user: '7:7', capabilities: [NET_RAW]"))

    def test_a_volume_that_may_be_lost_is_named_alone(self) -> None:
        self.archive(oci.layout(oci.Image({}, Volumes={"/data": {}, "/cache": {}})))
        service = "container: {archive: ../../web.tar}\nstate: {data: {at: /data}}\n"
        self.service(service)
        said = self.user.run("imagegen build shop", 1)
        self.assertNotIn("has-data", said)
        self.service(service + said.split("set `")[1].split("`")[0])
        self.bundle()
        self.assertNotIn("FL111", self.said)

    def test_a_volume_needs_state(self) -> None:
        self.archive(oci.layout(oci.Image({}, Volumes={"/data/": {}})))
        self.said = self.user.run("imagegen build shop", 1)
        self.assertIn("error[FL111]", self.said)
        self.service("container: {archive: ../../web.tar}\nstate: {" + self.said.split("`state`: `")[1].split("`")[0] + "}")
        self.bundle()
        self.assertNotIn("FL111", self.said)
        self.assertIn("does not describe the container", (self.user.path / "out/shop/web1/report/index.html").read_text())

    def test_a_part_of_a_volume_does_not_keep_the_rest(self) -> None:
        self.archive(oci.layout(oci.Image({}, Volumes={"/data": {}})))
        start = "container: {archive: ../../web.tar}\nfiles: {conf: {path: /data/shop.conf, text: a}}\nstate: {data: {at: /data/logs}"
        self.service(start + "}")
        self.said = self.user.run("imagegen build shop", 1)
        self.assertIn("error[FL111]", self.said)
        self.service(start + ", " + self.said.split("`state`: `")[1].split("`")[0] + "}")
        self.bundle()
        self.assertNotIn("FL111", self.said)

    def test_what_is_left_out_is_refused_by_name(self) -> None:
        self.write("compose.yaml", "services: {}\n")
        for text, words in [
            ("container: {from: a, rootless: true}", "rootless Podman is not supported"),
            ("container: {from: a, pod: shop}", "pods are not supported"),
            ("container: {from: a, networks: [back]}", "networks between containers are not supported"),
            ("container: {compose: ../../compose.yaml}", "compose files are not supported"),
            ("container: {build: ../../compose.yaml}", "compose files are not supported"),
            ("container: {build: ../..}", "git tracks no Dockerfile"),
            ("container: {from: a, archive: a.tar}", "cannot be combined"),
            ("image: redis", "container: {from: IMAGE}"),
            ("container: redis", "container: {from: IMAGE}"),
            ("container: {from: a}\nports: ['80:8080']", "no port is mapped"),
            ("container: {from: a}\nports: {web: {tcp: '80:8080'}}", "no port is mapped"),
            ("container: {from: a}\nstate: {data: /data}", "{at: /data}"),
            ("container: {from: a}\ndepends_on: [db]", "use `requires`"),
            ("container: {}", "build"),
            ("container: {from: 'A B'}", "an image such as"),
            ("container: {from: a}\nstate: {data: {at: '/a:b'}}", "has a colon"),
            *((f"container: {{from: a}}\n{key}: {value}", f"{key} and container cannot be combined") for key, value in [
                ("user", "shop"), ("reload", "SIGHUP"), ("instances", "[a]"), ("existing-unit", "nginx"), ("sandbox", "{preset: none}"),
                ("program", "{a: {path: /a}}"), ("try-first", "true")]),
            ("container: {from: a}\nports: {web: {tcp: 80, socket: true}}", "ports.web.socket and container cannot be combined"),
            ("packages: [jq]\nstate: {data: {at: /data}}", "at only works with container"),
        ]:
            self.service(text)
            self.assertIn(words, self.user.run("imagegen check", 1), text)
        self.service("container: {from: a}")
        self.user.edit("debian, version: '12'", "ubuntu, version: '22.04'", "nodes/web1.yaml")
        self.assertIn("needs Podman 4.3", self.user.run("imagegen check", 1))

    def test_the_help_for_a_habit_of_compose_leads_to_a_service_that_builds(self) -> None:
        self.archive(oci.layout(IMAGE))
        self.write("Dockerfile", "FROM scratch\n")
        self.user.commit()
        image = "container: {archive: ../../web.tar}\n"
        for slip, advice, followed in [
            (image + "environment: [A=b]", "`environment: {NAME: VALUE}`", image + "environment: {A: b}"),
            (image + "command: serve -p 80", "`command: [WORD, WORD]`", image + "command: [serve, -p, 80]"),
            (image + "state: {data: {at: /a}, logs: {at: /b}}", "`path: shop-more`", image + "state: {data: {at: /a}, logs: {at: /b, path: shop-more}}"),
            ("container: {build: ../.., args: {A: b}}", "name it in `archive`", image),
        ]:
            self.service(slip)
            self.assertIn(advice, " ".join(self.user.run("imagegen check", 1).split()), slip)
            self.service(followed)
            self.bundle()

    def test_init_writes_a_container_for_a_dockerfile(self) -> None:
        self.user.run("git rm -rqf profiles; mkdir api; printf 'FROM scratch\\nEXPOSE 8080/tcp\\n' | tee Dockerfile >api/web.Dockerfile; touch compose.yaml")
        self.user.commit()
        self.assertIn("compose file", self.user.run("imagegen init --app compose.yaml --port 80", 1))
        for number, (app, lines) in enumerate([("Dockerfile", "  build: ../..\n\n"), (".", "  build: ../..\n\n"),
                                               ("api/web.Dockerfile", "  build: ../../api\n  dockerfile: web.Dockerfile\n")]):
            self.assertEqual("exposes port 8080" in self.user.run(f"imagegen init profiles/app{number} --app {app} --port {8080 + number}"), number > 0)
            path = self.user.path / f"profiles/app{number}/services/app{number}.yaml"
            self.assertIn("container:\n" + lines, path.read_text())
            self.user.run(f"sed -i -E 's/^# (state|tasks):/\\1:/' {path}; imagegen check app{number}")
