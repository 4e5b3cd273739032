"""A profile that is certain to lose data is refused, and passes with the printed edit."""

import re

from small_fleet import DEBIAN, INPUTS, MACHINE, SmallFleetCase

APP = "program: {sleep: {path: /usr/bin/sleep}}\ncommand: [{program: sleep}, infinity]\n"
BACKUP = """files: {script: {path: /etc/backup.sh, builtin: backup}}
tasks: {back: {when: restore, script: 'true'}}
environment:
  DIRECTORIES: {node: data-directories}"""
REDIS = "existing-unit: redis-server\npackages: [redis-server]\n"


class EditCase(SmallFleetCase):
    def edits(self, code):
        """Returns what the help of the only error with this code quotes."""
        finding, = [found for found in self.findings(code) if found["severity"] == "error"]
        return re.findall("`([^`]*)`", finding["help"])

    def add(self, file, line):
        with (self.profiles / file).open("a") as text:
            text.write(line + "\n")

    def assert_passes(self):
        self.assertNotIn("error[", self.type("imagegen check"))


class Backups(EditCase):
    def setUp(self):
        super().setUp()
        self.write("service", "backup", BACKUP)
        self.write_node("services: [db, backup]")

    def test_a_package_that_nothing_depends_on_must_name_its_data_and_stop(self):
        self.write("service", "db", REDIS)
        state, stop, *_ = self.edits("PR145")
        self.add("services/db.yaml", state.replace("NAME", "redis"))
        self.assertEqual(self.edits("PR151")[0], stop)
        self.add("services/backup.yaml", "  " + stop)
        self.assert_passes()

    def test_a_package_may_say_that_it_has_no_data(self):
        self.write("service", "db", REDIS)
        self.add("services/db.yaml", self.edits("PR145")[-1])
        self.assert_passes()

    def test_files_that_are_safe_to_copy_leave_the_output_as_it_is(self):
        self.write("service", "db", "existing-unit: gitea\nstate: {data: {path: gitea}}")
        edits = self.edits("PR151")
        self.assertNotIn("has-data: false", edits)
        self.add("services/db.yaml", edits[-1])
        self.type("imagegen build --quiet; grep -r /var/lib/gitea out/shop/n1/units out/shop/n1/manifest.json -q")

    def test_every_instance_must_stop(self):
        self.write("service", "db", APP + "instances: [a, b]\nstate: {data: 1MiB}")
        self.write("service", "app", APP + "requires: [db]")
        self.write_node("services: [app, db, backup]")
        self.add("services/backup.yaml", "  STOP: db@a.service")
        self.assertIn("db@b.service", self.findings("PR151")[0]["message"])
        self.edit("services/backup.yaml", "STOP: db@a.service", self.edits("PR151")[0])
        self.assert_passes()

    def test_a_well_known_database_must_stop_although_it_is_no_package(self):
        for service in (APP.replace("bin/sleep", "bin/redis-server"), 'container: {from: "docker.io/library/redis:7"}\n'):
            self.write("service", "db", service + "state: {data: 1MiB}")
            self.assertEqual(self.edits("PR151")[0], "STOP: db.service")

    def test_an_ordinary_app_and_stateless_packages_need_no_line(self):
        self.write("service", "db", APP + "state: {data: 1MiB}\nrequires: [nginx]")
        for unit in "nginx", "caddy", "prometheus-node-exporter":
            self.write("service", unit, f"existing-unit: {unit}")
        self.write_node("services: [db, backup, nginx, caddy, prometheus-node-exporter]")
        self.assertNotRegex(self.type("imagegen check"), "PR145|PR151")

    def test_a_node_that_the_backup_leaves_out_gets_a_warning(self):
        self.write("service", "db", APP + "state: {data: 1MiB}")
        self.write("node", "n2", "addresses: {lan: 10.10.0.12}\nservices: [db]")
        self.assertIn("warning[PR145]: the data of db on n2", self.type("imagegen check"))


class Tasks(EditCase):
    def test_a_task_beside_state_must_say_as_whom_it_runs(self):
        self.write_node("services: [app]")
        service = APP + "state: {data: 1MiB}\ntasks:\n  prepare:\n    script: 'true'"
        self.write("service", "app", service)
        for edit in self.edits("PR143"):
            self.write("service", "app", f"{service}\n    {edit}")
            self.assert_passes()


class NixOS(EditCase):
    def setUp(self):
        super().setUp()
        self.write_fleet(MACHINE)
        self.add("fleet.yaml", INPUTS)
        self.write_node("services: [app]")

    def put_root_into_memory(self):
        self.edit("fleet.yaml", "volumes: {root: rest}", "tmpfs: {/: 2GiB}, volumes: {nix: rest}")
        self.add("nodes/n1.yaml", "secrets-directory: /nix/secrets")

    def test_the_answer_for_state_in_memory_names_that_directory_alone(self):
        self.put_root_into_memory()
        self.edit("fleet.yaml", "{nix: rest}", "{nix: 10GiB, srv: {size: rest, mount: /srv}}")
        self.write("service", "app", APP + "user: app\nstate: {cache: 1MiB}\nwrites: [/srv/orders]")
        said = self.type("imagegen build", 1)
        self.assertNotIn("has-data", said)
        state, records = re.findall(r"`(may-lose: [^`]*)`", said)
        self.assertEqual(state, "may-lose: [/var/lib/app]")
        self.add("services/app.yaml", state)
        self.assertEqual(self.edits("NX036")[-2], records)
        self.edit("fleet.yaml", "tmpfs:", records + ", tmpfs:")
        self.type("imagegen build")

    def test_a_node_without_data_may_start_afresh(self):
        self.put_root_into_memory()
        self.write("service", "app", APP + "state: {cache: 1MiB}\nhas-data: false")
        self.assertIn("warning[NX036]", self.type("imagegen build"))

    def test_may_lose_must_name_a_directory_of_the_service(self):
        self.write("service", "app", APP + "state: {cache: 1MiB}\nmay-lose: [/var/lib/other]")
        self.assertIn("name one of these: /var/lib/app", self.type("imagegen check", 1))

    def test_a_file_that_nothing_reads_is_refused_unless_the_profile_knows_better(self):
        self.write("service", "app", "files:\n  ssh:\n    path: /etc/ssh/sshd_config.d/app.conf\n    text: AllowUsers root")
        self.add("services/app.yaml", "    " + self.edits("NX056")[-1])
        self.assert_passes()
        self.write_fleet(DEBIAN)
        self.assert_passes()
