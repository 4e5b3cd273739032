"""What `init --backup` writes. Tests/Rollout/Lab/backups.py saves and restores with it."""

import re
import textwrap

from shop import ShopCase

DATABASE = "service: db\nexisting-unit: postgresql@15-main\n"


class Backups(ShopCase):
    def add(self, file: str, text: str) -> None:
        with (self.user.path / "profiles/shop" / file).open("a") as stream:
            stream.write(text + "\n")

    def test_a_new_app_has_its_state_in_the_backup(self) -> None:
        self.write("Dockerfile", "FROM scratch\n")
        for app in "Dockerfile", "server.py":
            self.user.run("rm -r profiles; chmod +x server.py; git add -A")
            self.assertIn("deploy shop --start-empty", self.user.run(f"imagegen init profiles/shop --app {app} --port 8000 --backup 2>&1"))
            self.user.commit()
            self.assertNotRegex(self.user.run("imagegen check 2>&1"), r"warning\[(?!FL087)")
        self.assertIn("DIRECTORIES=/var/lib/shop\n", self.content("etc/systemd/system/backup-save.service"))

    def test_the_backup_of_a_fleet_follows_its_services(self) -> None:
        self.add("services/shop.yaml", self.user.run("imagegen init --backup 2>&1", 1).split("add `")[1].split("`")[0])
        self.user.commit()
        said = self.user.run("imagegen init --backup 2>&1")
        self.assertEqual(self.user.run("git status --porcelain"), "?? profiles/shop/services/backup.yaml\n")
        self.add("fleet.yaml", "\n".join(["secrets:", *re.findall("  backup-.*", said)]))
        self.assertIn("already has a service", self.user.run("imagegen init profiles/shop --backup 2>&1", 1))
        self.add("services/db.yaml", DATABASE)
        self.user.run(r"sed -i 's/\[shop\]/[backup, shop, db]/' profiles/shop/nodes/web1.yaml")
        self.add("nodes/web1.yaml", "override: {shop: {user: shop, instances: [a, b], writes: [/srv/uploads]}}")
        self.add("services/backup.yaml", re.search("(?s)PR145.*?add `(.*?)`", self.user.run("imagegen check 2>&1", 1))[1])
        self.user.commit()
        self.assertIn(r'"DIRECTORIES=/srv/uploads\n/var/lib/shop/a\n/var/lib/shop/b"', self.content("etc/systemd/system/backup-save.service"))
        self.assertNotIn("PR145", self.said)

    def add_backup(self):
        self.add("services/shop.yaml", "state: {data: 1GiB}")
        self.user.commit()
        self.add("fleet.yaml", "\n".join(["secrets:", *re.findall("  backup-.*", self.user.run("imagegen init --backup"))]))
        self.user.edit("[shop]", "[backup, shop]", "nodes/web1.yaml")

    def test_a_database_on_another_node_is_named_until_it_is_saved_or_declared(self):
        self.add_backup()
        self.add("services/db.yaml", "service: db\nexisting-unit: mariadb")
        self.add("nodes/db1.yaml", "node: db1\nservices: [db]\naddresses: {lan: 10.1.0.12}\ntarget: {distribution: debian, version: '12'}")
        self.assertNotIn("PR145", self.user.run("imagegen check"))
        self.add("services/shop.yaml", "requires: [db]")
        self.assertRegex(self.user.run("imagegen check"), "(?s)PR145.*db on db1 is in no backup.*add backup to the `services` of db1")
        self.user.edit("[db]", "[backup, db]", "nodes/db1.yaml")
        self.assertIn("db names no directory", self.user.run("imagegen check", 1))
        self.add("services/db.yaml", "has-data: false")
        self.assertNotIn("PR145", self.user.run("imagegen check"))
        self.user.edit("has-data: false", "state: {data: {path: mysql}}", "services/db.yaml")
        self.user.edit("# STOP: db.service", re.search("(?s)PR151.*?`(STOP: .*?)`", self.user.run("imagegen check", 1))[1], "services/backup.yaml")
        self.assertNotRegex(self.user.run("imagegen check"), "PR145|PR151")
        self.user.edit("STOP: mariadb.service", "STOP: mariadb.service renamed", "services/backup.yaml")
        self.assertIn("STOP names renamed", self.user.run("imagegen check", 1))

    def test_a_custom_backup_is_told_of_a_postgresql_that_it_cannot_restore(self):
        self.add("services/shop.yaml", "state: {data: 1GiB}")
        self.add("services/db.yaml", DATABASE)
        self.add("services/archive.yaml", "service: archive\ntasks: {restore: {when: restore, script: 'true'}}")
        self.user.edit("[shop]", "[archive, db, shop]", "nodes/web1.yaml")
        self.add("services/archive.yaml", re.search("(?s)PR145.*?add `(.*?)`", self.user.run("imagegen check", 1))[1])
        self.assertNotIn("PR145", self.user.run("imagegen check"))

    def test_a_backup_of_directories_is_told_of_a_postgresql_that_is_the_only_data(self):
        self.add("services/db.yaml", DATABASE)
        self.add("services/archive.yaml", "service: archive\nenvironment: {DIRECTORIES: {node: data-directories}}\n"
                 "tasks: {restore: {when: restore, script: 'true'}}")
        self.user.edit("[shop]", "[archive, db, shop]", "nodes/web1.yaml")
        self.add("services/archive.yaml", re.search("(?s)PR145.*?add `(.*?)`", self.user.run("imagegen check", 1))[1])
        self.assertNotIn("PR145", self.user.run("imagegen check"))

    def test_the_job_waits_for_what_the_backup_requires(self):
        self.add_backup()
        self.add("services/db.yaml", DATABASE)
        self.add("services/backup.yaml", "requires: [db]")
        self.user.edit("shop]", "shop, db]", "nodes/web1.yaml")
        self.assertRegex(self.content("etc/systemd/system/backup-save.service"), "After=.*postgresql@15-main.service")

    def test_a_copy_of_the_script_is_refused(self):
        self.add_backup()
        script = self.content("etc/restic-backup/backup.sh")
        self.assertNotIn("PR150", self.said)
        self.user.edit("builtin: backup", "text: |\n" + textwrap.indent(script, " " * 6), "services/backup.yaml")
        self.assertRegex(self.user.run("imagegen check", 1), r"(?s)error\[PR150.*`builtin: backup`")

    def test_diff_and_review_name_the_data_of_a_deleted_node(self):
        self.add("services/shop.yaml", "state: {data: 1GiB}")
        self.user.commit()
        self.user.run("imagegen build; cd profiles/shop/nodes; sed s/web1/web2/ web1.yaml >web2.yaml; git rm -q web1.yaml; git add web2.yaml")
        self.assertRegex(self.user.run("imagegen diff shop"), "shop/web1: removed from the fleet; leaves the data in /var/lib/shop behind")
        self.assertRegex(self.user.run("imagegen review HEAD"), "web1:\n.*removed.*\n.*leaves the data in /var/lib/shop behind\n-")
