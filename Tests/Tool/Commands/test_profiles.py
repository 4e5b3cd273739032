"""Commands with profiles that have warnings or errors, or that were written for an earlier version."""

import concurrent.futures
import os
import re
import shutil
import subprocess

from project import ROOT, ProjectCase, shell

REACHING = ["status", "history", "logs", "ssh node01 -- true", "run node01 -c true", "rollback", "rollback --last"]


class Bases(ProjectCase):
    def setUp(self):
        super().setUp()
        self.type("""imagegen secrets shop; imagegen build shop
            cd profiles; cp -r shop base; rm -r base/nodes base/secret-store.id; sed -i 's/name: shop/name: base/' base/fleet.yaml
            find shop -mindepth 1 -maxdepth 1 ! -name nodes ! -name secret-store.id -exec rm -r {} +
            printf 'fleet: {schema: 1, name: shop, imagegen: 0.6.0}\\nuses: ../base\\n' >shop/fleet.yaml""")

    def test_a_fleet_whose_description_moves_to_a_base_stays_the_only_one_and_the_same(self):
        self.type("imagegen diff --fail-on reload")
        for place in "profiles", "profiles/base":
            self.assertIn("checked: shop (3)\n", self.type(f"imagegen check --profiles {place}"))

    def test_a_base_cannot_be_named_and_needs_a_user(self):
        for words in "build base", "secrets base", "status base", "logs --fleet base":
            self.assertRegex(self.type(f"imagegen {words}", 1), "(?s)base has no nodes.*name one of: shop")
        self.assertIn("PR032", self.type("rm -r profiles/shop; imagegen check", 1))

    def test_a_mistake_in_a_base_is_reported_once(self):
        self.type("cd profiles; cp -r shop staging; rm staging/secret-store.id; sed -i s/shop/staging/ staging/fleet.yaml")
        self.edit("../base/services/app.yaml", "description:", "descripton:")
        for words in "check", "check --format json", "build --all":
            self.assertEqual(self.type(f"imagegen {words}", 1).count("PR020"), 1, words)

    def test_two_fleets_cannot_share_the_name_of_their_base(self):
        self.type("cd profiles; sed -i 's/, name: shop//' shop/fleet.yaml; cp -r shop staging; rm staging/secret-store.id")
        self.assertIn("are both named base", self.type("imagegen build --all", 1))


class Warnings(ProjectCase):
    def golden(self, case):
        """What `check` and `deploy` warn of in a golden case."""
        project = self.path / case.name
        profiles = project / "profiles/fleet"
        for source in ROOT / "Tests/GoldenTests/Base", case / "profiles":
            shutil.copytree(source, profiles, dirs_exist_ok=True, symlinks=True)
        for marker in [*profiles.rglob("*.deleted"), *profiles.rglob("*.link")]:
            subprocess.run(["rm", "-rf", marker.with_suffix("")], check=True)
            if marker.suffix == ".link":
                marker.with_suffix("").symlink_to(marker.read_text().strip())
            marker.unlink()
        if (case / "git").exists():
            shell("git init -q; git add -A; git -c user.name=a -c user.email=a@example.org commit -qm start", profiles)
        return [set(re.findall(r"\S+ warning\[\w+\]", shell(f"imagegen {words}", project).stdout))
                for words in ("check", "deploy --dry-run", "deploy --offline")]

    def test_the_plan_shows_the_warnings_of_every_golden_case(self):
        texts = {case: (case / "expected.txt").read_text() for case in (ROOT / "Tests/GoldenTests/Cases").iterdir()}
        cases = [case for case, text in texts.items() if "warning[" in text and "error[" not in text]
        # `deploy` runs the build step of which `check` warns.
        cases = [case for case in cases if "warning[FL087]" not in texts[case]]
        self.assertGreater(len(cases), 30)
        with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
            for case, (checked, planned, offline) in zip(cases, pool.map(self.golden, cases), strict=True):
                with self.subTest(case.name):
                    self.assertTrue(checked)
                    self.assertLessEqual(checked, planned)
                    self.assertLessEqual(checked, offline)


class MisplacedPaths(ProjectCase):
    def add(self, text):
        with (self.profiles / "services/app.yaml").open("a") as service:
            service.write(text + "\n")

    def test_a_path_under_the_name_of_a_password(self):
        self.add("environment: {PASSWORD: {secret: token}}")
        self.assertIn("error[PR102]", self.type("imagegen build shop", 1))

    def test_a_path_that_is_filled_into_a_text_in_place_of_a_password(self):
        wrong = ["requirepass $X", "define('DB_PASSWORD', '$X');", "url = postgres://app:$X@db/app"]
        right = ["password_file = $X", "password = <$X", "TOKEN=$(cat $X)", "# the secret $X"]
        text = "\\n".join(wrong + right)
        self.edit("services/app.yaml", "config: {toml", f'other: {{text: "{text}", fill: {{"$X": {{secret: token}}}}}}\n  config: {{toml')
        self.assertEqual(self.type("imagegen check", 1).count("error[PR102]"), len(wrong))
        self.assertIn("write {secret-value: token}", self.type("imagegen check", 1))
        self.edit("services/app.yaml", '"$X": {secret:', '"$X": {secret-value:')
        self.add("user: app")
        self.assertNotIn("PR102", self.type("imagegen check"))

    def test_a_file_in_a_directory_that_the_service_writes_to(self):
        self.edit("services/app.yaml", "config: {toml", "config: {path: /srv/app/app.toml, toml")
        self.add("user: app\nwrites: [/srv/app]")
        self.assertIn("error[PR099]", self.type("imagegen build shop", 1))

    def test_what_plainly_takes_a_path_is_left_alone(self):
        self.edit("services/store.yaml", "infinity", "--private-key, {key: peer}, --secret-key, {key: peer}")
        self.edit("services/app.yaml", "infinity", "--askpass, {secret: token}, --authrpc.jwtsecret, {secret: token}")
        self.add("environment: {SSH_PRIVATE_KEY: {secret: token}}")
        self.assertNotIn("PR102", self.type("imagegen check"))
        self.add("environment-file: {path: /etc/app.env, entries: {JWT_SECRET: {secret: token}}}")
        self.assertIn("PR102", self.type("imagegen check", 1))


class BrokenProfiles(ProjectCase):
    """No node answers, so a command that gets as far as its nodes ends with 3."""

    def setUp(self):
        super().setUp()
        self.type("imagegen secrets shop; git init -q; git add profiles")

    def broken(self, file, old, new):
        self.type("git checkout -q profiles")
        self.edit(file, old, new)
        self.type("imagegen check", 1)

    def test_commands_that_build_nothing_reach_the_nodes(self):
        for edit in [
            ("services/app.yaml", "description:", "descripton:"), ("services/app.yaml", "infinity]", "infinity"),
            ("services/app.yaml", "{secret: token}", "{secret: nothing}"), ("services/app.yaml", "{path: /bin/sleep}", "{payload: gone}"),
            ("nodes/node02.yaml", "{lan: 10.77.0.12}", "{lan: 10.77.0.11}"), ("nodes/node01.yaml", "access:", "sysctl: [\naccess:"),
            ("fleet.yaml", "version: 0.1.0", "version: '0.1"), ("fleet.yaml", "  mode: bootstrap", "  mode: {bootstrap"),
            ("fleet.yaml", "secrets:\n", "<<<<<<< HEAD\nsecrets:\n=======\nsecrets: {}\n>>>>>>> other\n"),
        ]:
            self.broken(*edit)
            for words in [*REACHING, "rollback node01 e7b5ed1", "logs app node01"]:
                with self.subTest(edit=edit, words=words):
                    self.assertRegex(self.type(f"imagegen {words}", 3), r"(?s)RO001.*10\.77\.0\.11")
            self.type("imagegen deploy", 1)

    def test_a_merge_conflict_is_named_at_its_first_marker(self):
        self.broken("services/app.yaml", "description:", "<<<<<<< HEAD\n=======\nuser: app\n>>>>>>> other\ndescription:")
        self.assertIn("app.yaml:2:1: error[PR001]: the file has a merge conflict", self.type("imagegen check", 1))
        self.type("sed -i '/^<<<<<<</,/^>>>>>>>/d' profiles/shop/services/app.yaml; imagegen check")

    def test_the_example_for_an_invalid_value_is_valid(self):
        self.broken("nodes/node01.yaml", "access:", "hostname: a.b\naccess:")
        self.edit("nodes/node01.yaml", "hostname: a.b", re.search("help: .*`(hostname: .*)`", self.type("imagegen check", 1))[1])
        self.type("imagegen check")

    def test_the_warning_leads_to_the_errors(self):
        self.broken("services/app.yaml", "description:", "descripton:")
        said = self.type("imagegen status", 3)
        self.assertIn("services/app.yaml:2:1: warning[RO120]", said)
        self.assertIn("did you mean description", self.type(self.offered(said, "check"), 1))

    def test_a_node_is_not_guessed_where_its_access_is_wrong(self):
        for old, new in ("access:", "acess:"), ("12}\n", "12\n"), ("{ssh: 10.77.0.12}", "{ssh: 10.77.0.12, port: many}"):
            self.broken("nodes/node02.yaml", old, new)
            with self.subTest(new):
                self.assertRegex(self.type("imagegen ssh node02", 1), r"node02.yaml:\d+:\d+: error")
                self.type("imagegen ssh node01", 3)
                for words in "logs", "run shop -c true":
                    self.assertRegex(self.type(f"imagegen {words}", 3), r"(?s)node03 does not answer.*node02.yaml:\d+:\d+: error")
                self.assertNotIn("recorded", self.type("imagegen history node02", 1))
                self.assertRegex(self.type("imagegen status", 3), r"(?s)node01 +unknown.*node03 +unknown.*node02.yaml:\d+:\d+: error")

    def test_a_rollback_does_not_guess_who_votes(self):
        for edit in [("fleet.yaml", "groups:", "gruops:"), ("fleet.yaml", "node03]", "node03"), ("fleet.yaml", "[app, store]", "[app, stor]"),
                     ("services/store.yaml", "state:", "helth: {}\nstate:")]:
            self.broken(*edit)
            with self.subTest(edit):
                self.assertIn("a rollback needs these entries", self.type("imagegen rollback", 1))
                self.type("imagegen logs store node01", 3)
                self.type("imagegen status", 3)

    def test_a_task_runs_only_if_its_own_service_is_right(self):
        self.broken("services/store.yaml", "description:", "descripton:")
        self.type("imagegen run node01 say", 3)
        self.assertIn("store, whose profile has errors", self.type("imagegen run node01 leave", 1))

    def test_every_golden_case_ends_without_a_crash(self):
        cases = sorted((ROOT / "Tests/GoldenTests/Cases").iterdir())

        def status(case):
            for source in ROOT / "Tests/GoldenTests/Base", case / "profiles":
                if source.exists():
                    shutil.copytree(source, self.path / case.name / "profiles/fleet", dirs_exist_ok=True)
            return shell("imagegen run node01 no-such-task", self.path / case.name).returncode

        with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
            self.assertEqual([case.name for case, code in zip(cases, pool.map(status, cases), strict=True) if code != 1], [])
