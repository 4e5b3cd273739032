"""The hooks, run by the real pre-commit, judge a repository as `lint .` does."""

import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

from linter import CONTAINER, IMAGEGEN, REPOSITORY, SERVICE, LintCase

FIXABLE = SERVICE.format("Nice=5 # for now\n")
COMMIT = "git add --all && git -c user.name=test -c user.email=test@example.com commit --quiet --message=test"


def after(other):
    return SERVICE.format("").replace("Description=Web", f"After={other}")


class Hooks(LintCase):
    @classmethod
    def setUpClass(cls):
        cls.home = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.hooks = cls.home / "hooks"
        (cls.hooks / "scripts").mkdir(parents=True)
        for file in (".pre-commit-hooks.yaml", "scripts/pre-commit-hook"):
            shutil.copy(REPOSITORY / file, cls.hooks / file)
        subprocess.run(f"git init --quiet && {COMMIT} && git tag v1.0", shell=True, cwd=cls.hooks, check=True)

    def run_hook(self, *staged, hook="id: imagegen-lint", status=0):
        self.write({".pre-commit-config.yaml": f"repos: [{{repo: {self.hooks}, rev: v1.0, hooks: [{{{hook}}}]}}]"}, fresh=False)
        subprocess.run("git init --quiet && git add --all", shell=True, cwd=self.top, check=True)
        result = subprocess.run(
            ["pre-commit", "run", *(["--files", *staged] if staged else [])], cwd=self.top, capture_output=True, text=True, check=False,
            env=os.environ | {"PATH": f"{IMAGEGEN.parent}:{os.environ['PATH']}", "PRE_COMMIT_HOME": str(self.home / "cache")})
        self.assertEqual(result.returncode, status, result.stdout + result.stderr)
        return result.stdout

    def test_a_cycle_across_directories_is_the_same_warning_whatever_is_staged(self):
        self.write({"api/api.service": after("queue.service"), "queue/queue.service": after("api.service"),
                    "web/web.service": SERVICE.format("")})
        expected = self.imagegen("lint", ".").stdout
        self.assertIn("warning[GR002]", expected)
        for staged in (["api/api.service"], ["queue/queue.service"], ["api/api.service", "queue/queue.service"]):
            self.assertIn(expected, self.run_hook(*staged, status=1))
        self.assertNotIn("GR002", self.run_hook("web/web.service"))
        self.run_hook("queue/queue.service", hook="id: imagegen-lint, args: [--fail-on, error]")

    def test_a_commit_that_only_deletes_a_file_is_checked(self):
        early = SERVICE.format("").replace("Description=Web", "Before=sysinit.target")
        self.write({"seed.service": early, "seed.service.d/early.conf": "[Unit]\nDefaultDependencies=no\n",
                    "broken.service": SERVICE.format("Restrat=always\n"), "notes.txt": ""})
        subprocess.run(f"git init --quiet && {COMMIT} && git rm --quiet notes.txt", shell=True, cwd=self.top, check=True)
        self.run_hook()
        subprocess.run(COMMIT, shell=True, cwd=self.top, check=True)
        (self.top / "seed.service.d/early.conf").unlink()
        output = self.run_hook(status=1)
        self.assertIn("GR003", output)
        self.assertNotIn("SY001", output)

    def test_a_deletion_that_only_the_commit_stages_is_checked(self):
        early = SERVICE.format("").replace("Description=Web", "Before=sysinit.target")
        self.write({"seed.service": early, "seed.service.d/early.conf": "[Unit]\nDefaultDependencies=no\n"})
        subprocess.run(f"git init --quiet && {COMMIT}", shell=True, cwd=self.top, check=True)
        hook = self.top / ".git/hooks/pre-commit"
        hook.write_text(f"#!/bin/sh\nexec {IMAGEGEN} lint --within . --pre-commit\n")
        hook.chmod(0o755)
        (self.top / "seed.service.d/early.conf").unlink()
        result = subprocess.run(
            COMMIT.removeprefix("git add --all && ") + " --all", shell=True, cwd=self.top, capture_output=True, text=True, check=False)
        self.assertEqual(result.returncode, 1)
        self.assertIn("GR003", result.stderr)

    def test_a_repository_that_git_cannot_read_fails_the_hook(self):
        self.write({"web.service": SERVICE.format("")})
        subprocess.run(f"git init --quiet && {COMMIT}", shell=True, cwd=self.top, check=True)
        (self.top / ".git/config").write_text("[broken")
        result = subprocess.run(
            [IMAGEGEN, "lint", "--within", ".", "--pre-commit"], cwd=self.top, capture_output=True, text=True, check=False)
        self.assertEqual(result.returncode, 3)
        self.assertIn("git cannot list the deleted files", result.stderr)

    def test_the_variables_of_a_role_count_for_its_templates(self):
        self.write({"roles/app/templates/web.service.j2": after("{{ earlier }}"), "roles/app/defaults/main.yml": "earlier: graphical.target\n"})
        self.assertIn("ordering cycle", self.run_hook("roles/app/defaults/main.yml", status=1))

    def test_a_commit_that_deletes_the_settings_is_checked_as_a_whole(self):
        self.write({"web.service": after("cloud-final.service"), ".imagegen.yaml": "lint: {host-packages: {cloud-init: false}}"})
        subprocess.run(f"git init --quiet && {COMMIT} && git rm --quiet .imagegen.yaml", shell=True, cwd=self.top, check=True)
        self.assertIn("ordering cycle", self.run_hook(status=1))

    def test_the_manuals_hook_for_fleets_stops_a_mistake_in_a_profile(self):
        hook = re.search(r"- \{(id: imagegen-lint, .*--all.*)\}", (REPOSITORY / "docs/lint/ci-and-editors.md").read_text())[1]
        self.write({})
        self.imagegen("init", "profiles/rack")
        self.assertIn("Passed", self.run_hook("profiles/rack/fleet.yaml", hook=hook))
        self.write({"profiles/rack/nodes/broken.yaml": "node: broken\nrolls: [web]\n"}, fresh=False)
        self.assertIn("rolls", self.run_hook("profiles/rack/nodes/broken.yaml", hook=hook, status=1))

    def test_a_cycle_that_is_accepted_at_one_line_is_accepted_for_all_its_files(self):
        self.write({"api.service": after("queue.service"), "queue.service": after("api.service")})
        self.run_hook("queue.service", status=1)
        self.write({".imagegen.yaml": "lint: {baseline: known.json}"}, fresh=False)
        self.imagegen("lint", ".", "--write-baseline")
        for file in ("api.service", "queue.service"):
            self.assertNotRegex(self.run_hook(file), "GR002|SY092")

    def test_a_file_is_involved_without_a_line_of_its_own(self):
        socket = "[Unit]\nAfter=db.service\n[Socket]\nListenStream=80\n[Install]\nWantedBy=sockets.target\n"
        self.write({"web.socket": socket, "web.service": SERVICE.format(""), "db.service": SERVICE.format("")})
        self.assertIn("web.socket:2:1: error", self.run_hook("db.service", status=1))
        self.write({"web.service": SERVICE.format(""), "web.service.d/reset.conf": "[Service]\nExecStart=\n"})
        self.assertIn("EX008", self.run_hook("web.service.d/reset.conf", status=1))

    def test_a_file_that_lint_leaves_out_does_not_stop_the_hook(self):
        self.write({"panel.service.in": ".include common.service\n\n" + SERVICE.format("")})
        self.assertIn("left out panel.service.in", self.run_hook("panel.service.in"))
        self.write({"web.service": FIXABLE, "node_modules/a/a.service": FIXABLE}, fresh=False)
        self.run_hook("node_modules/a/a.service")
        self.assertIn("web.service:5", self.run_hook("panel.service.in", "web.service", status=1))

    def test_the_hook_fails_for_each_file_for_which_lint_fails(self):
        wrong = "[Service]\nExecStart=/usr/bin/web\nRestrat=always\n"
        files = {
            "a/web.service.jinja": wrong, "b/job.service.epp": wrong, "c/db.service.debian": wrong, "d/main.unit": wrong,
            "e/web.container.tmpl": CONTAINER + "Netwrk=host\n", "f/base.image": "[Image]\nImage=registry.example/a:1\nArc=x\n",
            "g/web.service.d/a.conf.erb": wrong, "debian/web.tmpfiles": "d /run/web 0999 - - -\n",
        }
        self.write(files | {".imagegen.yaml": "lint: {installed-as: {d/main.unit: main.service}}"})
        self.assertEqual({finding["file"] for finding in self.lint(".") if finding["severity"] == "error"}, set(files))
        for name in files:
            self.assertIn(f"{name}:", self.run_hook(name, status=1))
        self.write({".imagegen.yaml": "lint: {ignor: [SY]}"}, fresh=False)
        self.assertIn("ignor", self.run_hook(".imagegen.yaml", status=1))

    def test_the_manuals_hook_stops_a_cycle_in_a_file_that_ansible_installs(self):
        hook = re.search(r"- \{(id: imagegen-lint)\}", (REPOSITORY / "docs/lint/ci-and-editors.md").read_text())[1]
        self.write({
            "roles/web/tasks/main.yml": "- copy: {src: late.conf, dest: /etc/systemd/system/docker.service.d/late.conf}\n",
            "roles/web/files/late.conf": "[Unit]\nAfter=web.service\n", "roles/web/files/web.service": after("docker.service")})
        for staged in ("roles/web/files/late.conf", "roles/web/tasks/main.yml"):
            self.assertIn("ordering cycle", self.run_hook(staged, hook=hook, status=1))

    def test_a_file_that_starts_the_units_of_a_cycle_is_involved(self):
        latent = {"a.service": after("b.service"), "b.service": after("a.service").split("[Install]")[0], "web.service": SERVICE.format("")}
        for starter, text in [("all.service", after("x").replace("After=x", "Wants=b.service")), ("default.target.wants/b.service", "-> ../b.service")]:
            self.write(latent | {starter: text})
            self.assertIn("error[GR002]", self.run_hook(starter, status=1))
            self.assertNotIn("GR002", self.run_hook("web.service"))

    def test_other_files_are_ignored(self):
        others = {"README.md": "# Units\n", "notes/example.ini": "[web]\nport=80\n", "logo.png": b"\x89PNG\0", "latest": "-> nowhere", "-v": ""}
        self.write(others)
        self.assertNotIn("read", self.run_hook(*(f"./{name}" for name in others)))
        self.write({"units/web.service": FIXABLE, "units/.imagegen.yaml": "lint: {ignore: [SY]}"}, fresh=False)
        self.run_hook("README.md", "notes/example.ini")
        self.run_hook("README.md", "units/web.service")

    def test_only_the_given_files_are_reported_and_fixed(self):
        others = {"b.service": FIXABLE, "vendor/c.service": FIXABLE, "a.service.d/d.conf": "[Service]\nLimitNOFILE=9 # few\n"}
        self.write({"a.service": FIXABLE} | others)
        hook = "id: imagegen-lint-fix, exclude: ^vendor/"
        self.assertIn("fixed 1 finding in 1 file", self.run_hook("a.service", "vendor/c.service", hook=hook, status=1))
        self.assertEqual({name: (self.top / name).read_text() for name in others}, others)
        self.assertNotIn("error", self.run_hook("a.service", hook=hook))

    def test_the_users_own_files_arguments_and_settings_apply(self):
        self.write({"deploy/web.unit": FIXABLE, "units/db.service": FIXABLE})
        self.assertIn("deploy/web.unit:5", self.run_hook("deploy/web.unit", hook="id: imagegen-lint, files: ^deploy/", status=1))
        self.run_hook("units/db.service", hook="id: imagegen-lint, args: [units], pass_filenames: false", status=1)
        self.run_hook("units/db.service", hook="id: imagegen-lint, args: [--ignore, SY]")
        self.write({"units/.imagegen.yaml": "lint: {ignore: [SY]}"}, fresh=False)
        self.run_hook("units/db.service")

    def test_the_template_of_a_loose_drop_in_is_a_drop_in(self):
        self.write({"roles/override.conf.j2": "[Service]\nLimitNOFILE={{ files }}\n"})
        self.assertIn("1 drop-in", self.run_hook("roles/override.conf.j2", hook="id: imagegen-lint, files: ^roles/"))

    def test_a_name_for_the_whole_tree_is_refused(self):
        self.write({"units/a.service": FIXABLE})
        result = self.imagegen("lint", "--within", "units", "--name", "b.service", "units")
        self.assertEqual(result.returncode, 2)
        self.assertIn("--name needs a file, and units is a directory", result.stderr)
        self.assertNotEqual(self.imagegen("lint", "--within", "units", "--name", "b.service", "units/a.service").returncode, 2)

    def test_a_path_that_is_not_in_the_tree_is_refused(self):
        self.write({"units/a.service": FIXABLE, "b.service": FIXABLE})
        for path, cause in [("b.service", "is not below units"), ("units/c.service", "does not exist")]:
            result = self.imagegen("lint", "--within", "units", path)
            self.assertEqual(result.returncode, 2)
            self.assertIn(cause, result.stderr)
