"""After a one-way task, the program from before it never starts unasked."""

import re

from backups import BackupCase
from database_backups import FLEET
from hosts import retarget
from lab import LabCase
from projects import COMMIT

APP = """service: notes
program: {main: {source: ../../start}}
command: [{program: main}]
user: notes
state: {data: 1MiB}
health: {steady: 1s}
tasks:
  tidy: {schedule: "03:00", script: /opt/notes/start once}
"""
TASK = "  migrate: {when: before-rollout, one-way: true, script: 'echo 2 >/var/lib/notes/schema'}\n"
PROGRAM = '#!/bin/sh\necho "%s sees $(cat /var/lib/notes/schema)" >>/var/lib/notes/log\n[ -n "$1" ] || %s\n'
OTHER = "service: other\nprogram: {sleep: {path: /usr/bin/sleep}}\ncommand: [{program: sleep}, infinity]\nhealth: {steady: 0s}\n"


class OneWay(LabCase):
    example, fleet, nodes = "Tests/Rollout/Lab/fleets/notes", "shop", {"web1": "10.77.0.11", "web2": "10.77.0.12"}

    def release(self, name, task="", works=True):
        (self.lab.project / "start").write_text(PROGRAM % (name, "exec sleep infinity" if works else "exit 1"))
        (self.lab.profiles / "services/notes.yaml").write_text(APP + task)
        self.lab.next_version()
        self.lab.run("chmod +x start; git init -q; git add start")

    def starts(self, name):
        """How often a program has met the migrated data."""
        return self.lab.on("web1", "cat /var/lib/notes/log").count(f"{name} sees 2")

    def is_running(self, node, unit="notes"):
        return self.lab.on(node, f"systemctl is-active {unit} || true").strip() == "active"

    def test_1_a_failed_release_leaves_the_old_program_stopped(self):
        lab = self.lab
        (lab.profiles / "services/other.yaml").write_text(OTHER)
        for node in self.nodes:
            lab.edit(f"nodes/{node}.yaml", "services: .*", "services: [notes, other]")
        self.release("old")
        lab.pin()
        lab.deploy()
        before = lab.versions()
        self.release("broken", TASK, works=False)
        self.assertIn("leaves notes stopped", lab.run("imagegen deploy shop --dry-run"))
        said = lab.deploy("--canary web1", 1)
        self.assertIn("notes.service stays stopped", said)
        self.assertIn("the program from before it still runs on web2", said)
        self.assertEqual(lab.versions(), before)
        lab.power_cycle("web1")
        lab.on("web1", "systemctl start notes notes-tidy other")
        self.assertEqual((self.starts("old"), self.is_running("web1"), self.is_running("web2")), (0, False, True))
        self.assertIn("--skip ND049", lab.run("imagegen status shop", 1))

    def test_2_other_services_restart_and_nothing_brings_the_old_program_back(self):
        self.lab.run("imagegen restart other web1 --yes")
        self.assertIn("--skip ND049", self.lab.run("imagegen restart notes web1 --yes", 1))
        self.lab.on("web1", "! imagegen-install restart notes.service")
        for task in "", TASK:
            self.release("old", task)
            self.assertIn("--skip ND049", self.lab.deploy(status=1))
        self.assertEqual(self.starts("old"), 0)

    def test_3_the_printed_command_starts_the_old_program(self):
        command = re.search("`(imagegen restart [^`]*)`", self.lab.run("imagegen status shop", 1))[1]
        self.lab.run(command + " --yes")
        self.assertEqual((self.starts("old"), self.is_running("web1")), (1, True))

    def test_4_a_mended_release_ends_a_hold_and_the_task_may_then_go(self):
        lab = self.lab
        self.release("broken", TASK, works=False)
        lab.deploy("--canary web1", 1)
        self.release("new", TASK)
        lab.deploy()
        self.assertEqual(lab.on("web1", "find /etc/systemd -name 'imagegen-one-way*'"), "")
        self.release("new")
        self.assertNotRegex(lab.deploy(), "ND049|RO189")
        self.release("old")
        self.assertIn("before the one-way task notes.migrate", lab.deploy(status=1))
        self.assertEqual(self.starts("old"), 1)
        lab.deploy("--skip ND049")
        self.assertEqual(self.starts("old"), 2)

    def test_5_a_plan_that_is_not_carried_out_is_no_success(self):
        lab = self.lab
        lab.run("imagegen deploy shop </dev/null")
        self.release("newer")
        for command in "deploy shop", "rollback shop --skip ND049", "restart notes shop", "remove web2":
            self.assertIn("nothing was changed", lab.run(f"imagegen {command} </dev/null", 1))
            lab.run(f"imagegen {command} --dry-run </dev/null")


class Restores(BackupCase):
    """A backup remembers the one-way tasks that have changed its data."""

    backup_settings = ""

    def release(self, name, task="", works=True):
        (self.project / "app/serve").write_text(PROGRAM % (name, "exec sleep infinity" if works else "exit 1"))
        self.write({"services/notes.yaml": APP.replace("../../start", "../../app, executable: serve") + task})
        self.type(f"{COMMIT} --allow-empty")

    def replace_host(self):
        """Saves the data, and gives the repository to a new host."""
        self.type("""imagegen lab run web1 save; imagegen lab exec --on web1 -- tar -cC /var/backups restic >../repository
            imagegen lab down web1; imagegen lab up; imagegen lab exec --on web1 -- tar -xC /var/backups <../repository""")

    def assert_refused(self, options=""):
        self.assertRegex(self.type(f"! imagegen lab deploy shop --yes {options}"), "(?s)before the one-way task notes.migrate.*--skip ND049")
        self.assertNotIn("old sees 2", self.on("cat /var/lib/notes/log"))

    def test_the_old_program_does_not_start_on_restored_data(self):
        self.repository("")
        self.write({"fleet.yaml": FLEET["fleet.yaml"], "nodes/web1.yaml": FLEET["nodes/web1.yaml"].replace("db, shop", "notes, other"),
                    "services/other.yaml": OTHER})
        retarget(self.profiles)
        self.release("old")
        self.type(f"""imagegen init --backup; sed -i 's/other]/other, backup]/' profiles/shop/nodes/web1.yaml
            echo '{self.backup_settings}' >>profiles/shop/services/backup.yaml; {COMMIT}
            imagegen lab up; imagegen lab deploy shop --yes --start-empty; imagegen lab run web1 restic -- init""")
        # The task runs, although its release fails.
        self.release("broken", TASK, works=False)
        self.type("! imagegen lab deploy shop --yes")
        self.replace_host()
        self.release("old")
        for _ in "after the restore", "in the plan":
            self.assert_refused("--restore")
        self.release("new", TASK)
        self.type("imagegen lab deploy shop --yes --restore")

        # The second replacement knows the old program only from the backup of the first.
        self.replace_host()
        self.type("imagegen lab deploy shop --yes --restore")
        self.release("old")
        self.assert_refused()
        self.type("imagegen lab deploy shop --yes --skip ND049")
        self.assertIn("old sees 2", self.on("cat /var/lib/notes/log"))


class RestoresDuringSwitch(Restores):
    """A restore that needs a running service, as that of a database does, comes in the middle of the switch."""

    backup_settings = "requires: [other.ready]"
