"""`deploy --restore` on a new server, with scripts that can be stopped at any point. backups.py has restic and PostgreSQL."""

import itertools
import re

from lab import ROOT, LabCase, eventually

BACKUP = """service: backup
tasks:
  save: {schedule: "2199-01-01", script: "true"}
  restore:
    when: restore
    script: |
      for directory; do echo one >>"$directory/records"; done
      . /etc/halfway
      for directory; do echo two >>"$directory/records"; done
"""
MIGRATION = "tasks:\n  migrate: {when: before-rollout, run-as: service, script: 'echo migrated >>/var/lib/notes/records'}\n"
WHOLE = ["one", "two", "migrated"]


class RestoreCase(LabCase):
    example, fleet, nodes = "Tests/Rollout/Lab/fleets/notes", "shop", {"web1": "10.77.0.11"}
    has_database = False

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        lab, requires = cls.lab, "requires: [database]\n" if cls.has_database else ""
        (lab.profiles / "nodes/web2.yaml").unlink()
        (lab.profiles / "services/backup.yaml").write_text(BACKUP + requires)
        lab.edit("services/notes.yaml", "state:", requires + MIGRATION + ("user: notes\nstate:" if cls.has_database else "state:"))
        lab.edit("nodes/web1.yaml", "notes", "notes, backup, database" if cls.has_database else "notes, backup")
        if cls.has_database:
            (lab.profiles / "services/database.yaml").write_text("service: database\nexisting-unit: database\nhealth: {steady: 1s}\n")
        lab.run("imagegen secrets shop")

    def setUp(self):
        self.lab.hosts("down", "web1")
        self.lab.add("web1", self.nodes["web1"])
        self.lab.on("web1", r"printf '[Service]\nExecStart=sleep infinity\n' >/usr/lib/systemd/system/database.service")
        self.halfway("systemctl is-active database" if self.has_database else "")
        self.refusal = self.lab.deploy(f"--pin web1={self.lab.fingerprint('web1')}", 1)

    def halfway(self, script):
        self.lab.on("web1", "cat >/etc/halfway", text=script)

    def served(self):
        """None if the app has never started."""
        said = self.lab.on("web1", "cat /var/lib/notes/served 2>/dev/null || echo never")
        return None if said == "never" else said.split()

    def assert_waiting(self):
        self.assertIsNone(self.served())
        self.assertEqual(self.lab.on("web1", "systemctl is-active backup-save.timer", check=False), "inactive")
        self.assertIn("ND065", self.lab.deploy(status=1))

    def cut_halfway(self, script="sleep infinity"):
        self.halfway(f"touch /run/halfway; {script}")
        run = self.lab.start("exec imagegen deploy shop --yes --restore").until("runs task backup.restore")
        eventually(lambda: self.lab.on("web1", "ls /run/halfway", check=False))
        run.kill()
        self.halfway("")


class Database(RestoreCase):
    has_database = True

    def test_a_restore_that_loses_power_does_not_go_live_and_is_repeated(self):
        self.assertIn("ND065: the data of /var/lib/notes, database.service is not on this node", self.refusal)
        self.cut_halfway()
        self.lab.power_cycle("web1")
        self.lab.on("web1", "! imagegen-install recover")
        self.assert_waiting()
        self.halfway("systemctl is-active database")
        self.lab.follow(self.refusal, "--restore")
        self.assertEqual(self.served(), WHOLE)
        self.lab.on("web1", "systemctl is-active backup-save.timer && test ! -e /etc/systemd/system.control")
        self.assertIn("nothing is restored", self.lab.deploy("--restore"))


class Files(RestoreCase):
    def test_a_task_that_has_outlived_its_rollout_ends_before_the_next_one(self):
        self.cut_halfway("while sleep 0.1; do echo stale >>/var/lib/notes/records; done")
        self.assert_waiting()
        self.lab.deploy("--restore")
        self.assertEqual(self.served(), WHOLE)

    def test_half_a_restore_is_set_aside_even_if_the_task_is_gone(self):
        self.halfway("exit 1")
        self.lab.deploy("--restore", 1)
        self.lab.edit("nodes/web1.yaml", ", backup", "")
        self.addCleanup(self.lab.edit, "nodes/web1.yaml", "notes", "notes, backup")
        self.assertIn("is now in /var/lib/notes.unfinished", self.lab.follow(self.lab.deploy(status=1), "--start-empty"))
        self.assertEqual(self.served(), ["migrated"])
        self.assertEqual(self.lab.on("web1", "cat /var/lib/notes.unfinished.*/data/records"), "one")

    def test_a_restore_that_brings_nothing_has_failed(self):
        self.halfway("rm /var/lib/notes/records; exit 0")
        self.assertIn("has left no file in /var/lib/notes", self.lab.deploy("--restore", 1))
        self.assert_waiting()

    def test_a_restore_for_a_new_service_cannot_write_to_the_others(self):
        self.lab.deploy("--restore")
        self.lab.follow(self.lab.run("imagegen run web1 restore", 1))
        self.lab.run("cd profiles/shop/services; sed s/notes/memo/ notes.yaml >memo.yaml")
        self.lab.edit("nodes/web1.yaml", "backup", "backup, memo")
        self.addCleanup(self.lab.edit, "nodes/web1.yaml", ", memo", "")
        self.lab.next_version()
        self.halfway("rm /var/lib/notes/records || true")
        self.lab.follow(self.lab.deploy(status=1), "--restore")
        self.assertEqual(self.lab.on("web1", "cat /var/lib/memo/served").split(), WHOLE)
        self.assertEqual(self.lab.on("web1", "cat /var/lib/notes/records").split()[:3], WHOLE)

    def test_the_manual_returns_a_running_node_to_its_backup(self):
        self.lab.follow(self.refusal, "--start-empty")
        section = (ROOT / "docs/apps/backups.md").read_text().partition("## Return to a backup")[2]
        self.lab.run(re.search(r"(?s)```sh\n(.*?)```", section)[1])
        self.assertEqual(self.served(), WHOLE)


class RunningDatabase(RestoreCase):
    has_database = True

    def test_a_backup_is_added_unasked_and_never_restored_over_the_database(self):
        self.lab.edit("nodes/web1.yaml", "notes, backup, ", "")
        self.lab.deploy()
        self.lab.edit("nodes/web1.yaml", "database", "backup, database")
        self.lab.next_version()
        self.lab.deploy()
        self.lab.edit("nodes/web1.yaml", "backup", "notes, backup")
        self.lab.next_version()
        self.assertIn("could overwrite the data of database.service", self.lab.deploy("--restore", 1))
        self.lab.run("imagegen remove web1 --yes")
        self.lab.follow(self.lab.deploy("--restore", 1), "--start-empty")
        self.assertEqual(self.served(), ["migrated"])


class InstalledPackages(RestoreCase):
    has_database = True

    def test_packages_that_run_on_the_new_server_neither_replace_nor_overwrite_the_backup(self):
        (self.lab.profiles / "services/cache.yaml").write_text("service: cache\nexisting-unit: cache\nstate: {data: 1MiB}\n")
        self.lab.edit("nodes/web1.yaml", "backup", "backup, cache")
        unit = "[Service]\nStateDirectory=cache\nExecStart=sleep infinity\nExecStop=truncate -s 0 /var/lib/cache/records\n"
        self.lab.on("web1", "cat >/usr/lib/systemd/system/cache.service; systemctl start cache database", text=unit)
        refusal = self.lab.deploy("--restore", 1)
        self.lab.on("web1", re.search("(?s)ND066: database.service.*?`(systemctl .*?)`", refusal)[1])
        self.lab.deploy("--restore")
        self.assertEqual(self.lab.on("web1", "cat /var/lib/cache/records").split(), ["one", "two"])


class FileSweep(RestoreCase):
    """The operator dies and the node loses power before each call of a program that changes the node."""

    TRAP = """#!/bin/sh
        case "${0##*/} $1" in 'systemctl show' | 'systemctl is-'* | 'systemctl list-'* | 'systemctl --'*) ;; *)
          echo >>/var/tmp/calls
          [ "$(wc -l </var/tmp/calls)" != NUMBER ] || { touch /run/halfway; sleep infinity; }
        esac
        exec "/usr/bin/${0##*/}" "$@"
        """

    def is_cut_before(self, number):
        self.lab.on("web1", "cd /usr/local/bin; cat >trap; chmod +x trap; "
                    "for name in systemctl systemd-run systemd-tmpfiles chown sync; do ln -s trap $name; done",
                    text=self.TRAP.replace("NUMBER", str(number)))
        self.halfway("sync /etc")
        run = self.lab.start("exec imagegen deploy shop --yes --restore")
        eventually(lambda: run.process.poll() is not None or self.lab.on("web1", "ls /run/halfway", check=False), 300)
        if run.process.poll() is not None:
            run.end()
            return False
        run.kill()
        self.lab.power_cycle("web1")
        return True

    def test_no_cut_lets_half_the_data_go_live(self):
        for number in itertools.takewhile(self.is_cut_before, itertools.count(1)):
            self.lab.deploy(status=None)
            self.assertEqual((self.served() or WHOLE)[:2], WHOLE[:2], number)
            self.assertNotEqual(self.served(), [], number)
            self.lab.deploy("--restore")
            self.assertEqual(self.lab.on("web1", "cat /var/lib/notes/records").split()[:3], WHOLE, number)
            self.setUp()
        self.assertGreater(number, 8)


class DatabaseSweep(FileSweep):
    has_database = True
