"""What `check` and `build` make of a cluster with a backup. Tests/Rollout/Lab/cluster_backups.py runs such jobs."""

import re
import subprocess

from shop import ShopCase

VOTERS = ["db1", "db2", "db3"]
SERVICE = "program: {main: {path: /usr/bin/sleep}}\ncommand: [{program: main}, infinity]\nstate: {data: 1MiB}\n"
FLEET = """fleet: {schema: 1, name: shop, formed: true, imagegen: 0.6.0}
release: {version: 1.0.0, sequence: 1, epoch: 2026-01-01}
networks: {lan: {cidr: 10.1.0.0/24}}
groups:
  db: {service: db, voters: [db1, db2, db3]}
defaults: {target: {distribution: debian, version: "13"}, mode: bootstrap, firewall: true}
"""


class ClusterBackups(ShopCase):
    def setUp(self):
        super().setUp()
        self.user.run("rm -r profiles/shop/*")
        self.write("profiles/shop/fleet.yaml", FLEET)
        self.write("profiles/shop/services/app.yaml", "service: app\n" + SERVICE)
        self.write("profiles/shop/services/db.yaml", "service: db\nports: {raft: {tcp: 7001, from: [peers]}}\n" + SERVICE)
        for number, node in enumerate(VOTERS, 11):
            self.add_node(node, number, "db, app")
        self.user.commit()
        self.add("fleet.yaml", "\n".join(["secrets:", *re.findall("  backup-.*", self.user.run("imagegen init --backup"))]))
        self.user.run("sed -i 's/app]/app, backup]/' profiles/shop/nodes/*")

    def add_node(self, node, number, services):
        self.write(f"profiles/shop/nodes/{node}.yaml", f"node: {node}\naddresses: {{lan: 10.1.0.{number}}}\nservices: [{services}]\n")

    def add(self, file, text):
        with (self.user.path / "profiles/shop" / file).open("a") as stream:
            stream.write(text + "\n")

    def set(self, line):
        self.user.edit("environment:\n", f"environment:\n  {line}\n", "services/backup.yaml")

    def warnings(self):
        """The code and the text of each finding about backups."""
        said = self.user.run("imagegen check || [ $? = 1 ]")
        return re.findall(r"(?s)(?:warning|error)\[(PR1(?:45|51|52))\](.*?)(?=\n\n|\Z)", said)

    def follow(self, code, words, variable):
        """Sets the variable as the only warning says, and expects no more."""
        [(found, text)] = self.warnings()
        self.assertEqual(found, code)
        self.assertIn(words, text)
        self.set(re.search(f"`({variable}: .*?)`", text)[1])

    def setting(self, node, unit, key):
        text = (self.user.path / f"out/shop/{node}/units/{unit}").read_text()
        return re.search(f'(?m)^(?:Environment="?)?{key}=(.*?)"?$', text)[1]

    def saved(self):
        self.user.run("imagegen build shop")
        return self.setting("db1", "backup-save.service", "DIRECTORIES").split("\\n")

    def test_a_formed_cluster_is_saved_and_has_to_stop(self):
        self.follow("PR151", "reads the files of db", "STOP")
        self.assertEqual((self.saved(), self.warnings()), (["/var/lib/app", "/var/lib/db"], []))

    def test_a_member_without_data_needs_no_backup(self):
        self.add("services/db.yaml", "has-data: false")
        self.assertEqual((self.saved(), self.warnings()), (["/var/lib/app"], []))

    def test_a_package_that_is_a_member_has_to_name_its_data(self):
        self.write("profiles/shop/services/db.yaml", "service: db\nexisting-unit: etcd\nports: {raft: {tcp: 2380, from: [peers]}}\n")
        self.assertRegex(str(self.warnings()), "PR145.*db names no directory")
        self.add("services/db.yaml", "state: {data: {path: etcd}}")
        self.follow("PR151", "reads the files of db", "STOP")
        self.assertEqual((self.saved(), self.warnings()), (["/var/lib/app", "/var/lib/etcd"], []))

    def test_only_a_voter_needs_a_backup_of_its_own(self):
        self.set("STOP: db")
        self.add_node("db4", 14, "db")
        self.assertEqual(self.warnings(), [])
        self.add_node("db3", 13, "db")
        self.assertRegex(str(self.warnings()), "PR145.*db on db3 is in no backup")

    def test_systemd_starts_the_voters_jobs_at_different_times_and_as_often(self):
        self.set("STOP: db")
        schedule = '"03:00"'
        for following in '"03:00"', "daily", "Mon 23:50 UTC", '"*:0/15"', '"02,14:10,40"':
            self.user.edit(schedule, following, "services/backup.yaml")
            schedule = following
            self.user.run("imagegen build shop")
            times = []
            for node in VOTERS:
                said = subprocess.check_output(["systemd-analyze", "calendar", "--iterations=24", "--base-time=2027-01-04 00:00:00 UTC",
                                                self.setting(node, "backup-save.timer", "OnCalendar")], text=True, env={"TZ": "UTC"})
                times.append(re.findall(r"(\d{4}-\S+ \d\d):(\d\d)", said)[4:20])
            self.assertEqual(len({time for own in times for time in own}), 3 * 16, schedule)
            self.assertLessEqual(len({hour for own in times for hour, _ in own}), 17, schedule)

    def test_a_node_keeps_the_time_that_its_own_file_sets(self):
        self.set("STOP: db")
        self.add("nodes/db2.yaml", 'override: {backup: {tasks: {save: {schedule: "05:00"}}}}')
        self.user.run("imagegen build shop")
        self.assertEqual(self.setting("db2", "backup-save.timer", "OnCalendar"), "05:00")

    def test_a_group_that_cannot_be_asked_has_to_accept_an_outage(self):
        self.user.edit("tcp", "udp", "services/db.yaml")
        self.add("services/db.yaml", "requires: [app]")
        self.set("STOP: app.service")
        self.follow("PR152", "cannot ask the others", "INTERRUPT")
        self.assertEqual(self.warnings(), [])
        self.user.edit("INTERRUPT: db", "INTERRUPT: db dc", "services/backup.yaml")
        self.assertIn("INTERRUPT names dc", str(self.warnings()))

    def test_voters_need_a_port_at_which_they_can_be_asked(self):
        self.set("STOP: db")
        port = "tcp: 7001, from: [peers]"
        for following, can_ask in ("tcp: 7001, from: [clients]", True), ("udp: 7001, from: [peers]", False), ("tcp: 7001", False), \
                ("tcp: 7001, from: [local]", False), ("tcp: 7001, from: [peers], socket: true", False):
            self.user.edit(port, following, "services/db.yaml")
            port = following
            self.assertEqual("cannot ask the others" not in str(self.warnings()), can_ask, port)

    def test_a_requirement_on_another_node_cannot_be_protected(self):
        self.write("profiles/shop/services/store.yaml", "service: store\n" + SERVICE)
        self.add_node("store1", 20, "store, backup")
        self.set("STOP: db store")
        self.assertEqual(self.warnings(), [])
        self.add("services/db.yaml", "requires: [store]")
        self.follow("PR152", "most voters of db require", "INTERRUPT")
        self.assertEqual(self.warnings(), [])
