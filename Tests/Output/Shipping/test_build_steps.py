"""`build` of a program or a directory, and directories in `files`."""

import signal
import subprocess
import time

from shop import SERVICE, ShopCase

MAKE = """#!/bin/sh
echo "run for $IMAGEGEN_SYSTEM $IMAGEGEN_SYSTEM_VERSION $IMAGEGEN_ARCHITECTURE" | tee -a ../runs
env >../variables
rm -rf dist && mkdir -p dist/bin dist/lib && cp server.py dist/lib && ln -s ../lib/server.py dist/bin/server
[ ! -e ../then ] || . ../then
"""
NODE = "node: web{0}\nservices: [shop]\naddresses: {{lan: 10.1.0.1{0}}}\ntarget: {{distribution: debian, version: '{1}'}}\n"


class Steps(ShopCase):
    def setUp(self) -> None:
        super().setUp()
        self.write("make", MAKE)
        self.write(".gitignore", "/dist\n/out\n")
        self.user.edit("executable: server.py", "executable: bin/server, build: {command: [sh, make], output: dist}", SERVICE)
        self.user.commit()

    def runs(self) -> list[str]:
        path = self.user.path.parent / "runs"
        return path.read_text().splitlines() if path.exists() else []

    def test_a_step_runs_once_for_each_kind_of_node_and_again_after_a_change(self) -> None:
        self.write("profiles/shop/nodes/web2.yaml", NODE.format(2, 12))
        self.write("profiles/shop/nodes/web3.yaml", NODE.format(3, 13))
        self.assertEqual(self.listed(), {"bin/server": "-> ../lib/server.py"})
        self.assertIn("building shop.server for debian 13, x86_64\n  run for debian 13 x86_64\n", self.user.run("imagegen build shop --rebuild"))
        self.assertEqual(self.runs(), ["run for debian 12 x86_64", "run for debian 13 x86_64"] * 2)
        self.bundle("echo '# more' >>profiles/shop/fleet.yaml")
        self.assertEqual(len(self.runs()), 4)
        self.bundle("echo '# new' >>server.py")
        self.assertIn("# new", self.content("opt/shop/lib/server.py"))
        self.assertEqual(len(self.runs()), 6)

    def test_the_output_of_an_earlier_run_is_not_taken_for_a_new_one(self) -> None:
        self.bundle()
        self.user.run("echo true >make; git commit -qam Nothing")
        self.assertIn("has not left dist", self.user.run("imagegen build", 1))
        self.assertEqual(self.user.run("ls dist; git status --porcelain"), "bin\nlib\n")

    def test_an_output_that_git_tracks_is_not_replaced(self) -> None:
        self.user.run("sh make; git add -f dist; git commit -qm Output")
        said = self.user.run("imagegen build", 1)
        self.assertEqual(len(self.runs()), 1)
        self.user.run(said.split("run `")[1].split("`")[0] + "; git commit -qm Ignored; imagegen build")

    def test_an_output_cannot_overlap_what_imagegen_or_git_keeps(self) -> None:
        self.user.run("mkdir secrets; ln -s secrets link")
        for output, options, place in [("secrets", "", "the secret store"), ("link/shop", "", "the secret store"),
                                       ("var", "--secrets var/store", "the secret store"), ("out/shop", "", "the output directory"),
                                       ("dist", "--out dist/fleets", "the output directory"), ("profiles/shop/nodes", "", "the profiles"),
                                       ("profiles", "", "the profiles"), ("out/.deploy", "", "the output directory"),
                                       ("profiles/shop/nodes/new.yaml", "", "the profiles"), (".git/objects", "", "git's own")]:
            self.user.edit("output: dist", f"output: {output}", SERVICE)
            for verb in ("check", "build"):
                self.assertIn(f"output {output} overlaps {place}", self.user.run(f"imagegen {verb} {options}", 1))
            self.user.edit(f"output: {output}", "output: dist", SERVICE)
        self.assertEqual(self.runs(), [])

    def test_an_output_beside_imagegens_files_is_refused(self) -> None:
        for output in "out/site", "profiles/shop/dist":
            self.user.edit("output: dist", f"output: {output}", SERVICE)
            self.assertRegex(self.user.run("imagegen check", 1), rf"error\[FL088\]: .*{output} overlaps")
            self.user.run("git checkout -q .")

    def test_only_files_that_no_step_has_made_are_kept(self) -> None:
        self.bundle("sh make; echo mine >'dist/lib/a photo'")
        self.assertIn(f"now in {self.user.path}/.imagegen-kept/1/dist\n", self.said)
        for _ in range(2):
            self.bundle("echo edited >dist/lib/server.py", "--rebuild")
        self.user.edit("[sh, make]", "[sh, ./make]", SERVICE)
        self.bundle("echo '# new' >>server.py; git commit -qam New")
        self.assertEqual(self.user.run("git status --porcelain; cd .imagegen-kept; ls; grep -R . *"),
                         "1\n2\n1/dist/lib/a photo:mine\n2/dist/lib/server.py:edited\n")

    def test_a_step_that_fails_puts_the_former_output_back_even_after_one_was_killed(self) -> None:
        self.write("dist/photo", "mine")
        for endings in (["exit 1"], ["kill -TERM $PPID $$"], ["kill -KILL $PPID", "exit 1"]):
            for ending in endings:
                self.user.run(f"echo '{ending}' >../then; ! imagegen build")
            self.assertEqual(self.user.run("ls dist; git status --porcelain"), "photo\n")

    def test_commands_that_only_look_run_nothing_and_say_what_is_missing(self) -> None:
        self.assertRegex(self.user.run("imagegen check"), r"FL087.*dist has not been built(?s:.*)run `imagegen build`")
        self.assertEqual(self.runs(), [])
        self.assertNotIn("FL087", self.user.run("imagegen build && imagegen check"))
        self.user.run("echo '# new' >>server.py; git commit -qam New")
        self.assertRegex(self.user.run("imagegen diff 2>&1"), r"(?s)^(?=.*older than its source)(?=.*restarts shop)")
        self.assertIn("restarts shop", self.user.run("imagegen review HEAD~"))
        self.assertEqual(len(self.runs()), 1)

    def test_a_step_gets_no_key_and_an_agent_only_if_it_asks(self) -> None:
        variables = self.user.path.parent / "variables"
        secrets = "export SSH_AUTH_SOCK=/agent IMAGEGEN_SUDO_PASSWORD=word IMAGEGEN_OPERATOR=word OWN=kept"
        self.bundle(secrets)
        self.assertNotRegex(variables.read_text(), "=word|/agent")
        self.assertIn("OWN=kept", variables.read_text())
        self.user.edit("output: dist", "output: dist, ssh-agent: true", SERVICE)
        self.bundle(secrets)
        self.assertIn("SSH_AUTH_SOCK=/agent", variables.read_text())

    def test_what_a_step_leaves_is_refused_with_a_way_out(self) -> None:
        for then, pattern in [("echo no compiler >&2; exit 97", "FL088.*status 1: run for.*no compiler.*make this work: cd"),
                              ("echo no such package >&2; echo see the log >&2; exit 1", r"FL088.*no such package \| see the log"),
                              ("rm -r dist", "FL088.*has not left dist"), ("rm dist/bin/server", "FL088.*without bin/server"),
                              ("ln -s /usr/bin/python3 dist/bin", "FL088.*leads out of it.*pip install --target"),
                              ("touch dist/.env", r"FL082.*has \.env.*`exclude`: \.env")]:
            with self.subTest(then):
                self.refused(f"rm -rf out; echo '{then}' >../then", pattern)
        self.user.edit("executable:", "exclude: [.env], executable:", SERVICE)
        self.assertNotIn(".env", self.listed())

    def test_an_interrupted_step_leaves_nothing_that_counts_as_built(self) -> None:
        self.write("dist/photo", "mine")
        self.user.run("echo 'touch ../waits; exec sleep 600' >../then")
        line = ["bash", "-c", "exec imagegen build shop"]
        with subprocess.Popen(line, cwd=self.user.path, env=self.user.environment, start_new_session=True) as build:
            while not (self.user.path.parent / "waits").exists() and build.poll() is None:
                time.sleep(0.05)
            build.send_signal(signal.SIGTERM)
        # The lock is free only once the step has ended too.
        self.assertIn("has not been built", self.user.run("rm ../then; flock --timeout 60 . imagegen check"))
        self.assertEqual(self.user.run("ls dist"), "photo\n")
        self.bundle()
        self.assertEqual(len(self.runs()), 2)

    def test_a_single_file_is_the_program(self) -> None:
        self.user.edit("executable: bin/server, ", "", SERVICE)
        self.user.edit("output: dist", "output: dist/lib/server.py", SERVICE)
        self.assertEqual(self.shipped(), {"server.py": "0755"})
        self.bundle("echo 'cp server.py dist/lib' >make; echo mine >dist/lib/server.py")
        self.bundle("echo '# new' >>server.py")
        self.assertEqual(self.user.run("cat .imagegen-kept/*/dist/lib/server.py"), "mine\n")


class Directories(ShopCase):
    def test_a_directory_is_a_tree_that_its_service_reads(self) -> None:
        self.write("profiles/shop/" + SERVICE, "service: shop\nexisting-unit: nginx\nreload: true\nfiles:\n"
                   "  pages: {source: ../../static, path: /srv/www}\n  site: {text: 'root @;', fill: {'@': {file: pages}}}\n")
        self.assertEqual(self.listed(), {"style.css": "f"})
        self.assertIn("root /srv/www;", self.content("etc/shop/site.conf"))
        self.assertIn("reloads nginx", self.user.run("echo 'b {}' >>static/style.css; imagegen diff"))
        self.refused("sed -i 's,path: /srv/www,owner: www-data,' profiles/shop/" + SERVICE, "owner does not work for a directory")
