"""The installer warns about a release that drops or predates a one-way task."""

import json

from built_node import BuiltNodeCase


def migration(script):
    return {"web": f"tasks: {{migrate: {{when: before-rollout, one-way: true, script: echo {script}}}}}"}


class OneWayTasks(BuiltNodeCase):
    def install_releases(self, *releases):
        for sequence, services in enumerate(releases, 1):
            self.build(sequence, services)
            self.assertNotIn("ND049", self.install(sequence))

    def assert_each_command_warns(self, sequence, warning, options=""):
        plan = self.installer(f"plan {sequence}.tar --json {options}")
        self.assertEqual(json.loads(plan.splitlines()[0])["bypassedTasks"], ["web.migrate"])
        for command in ("plan", "plan --check", "check", "install --no-start"):
            said = self.installer(f"{command} {sequence}.tar {options}")
            self.assertEqual(said.count(f"warning[ND049]: release {sequence}.0.0 {warning} one-way task web.migrate"), 1, said)
        self.assertNotIn("ND049", self.installer(f"check {sequence}.tar {options}"))

    def test_a_release_that_drops_the_task(self):
        self.install_releases({"web": ""}, migration("first"))
        self.build(3, {"web": ""})
        self.assert_each_command_warns(3, "drops the")

    def test_a_downgrade_past_the_task(self):
        self.install_releases({"web": ""}, migration("first"))
        self.assertIn("refused[ND049]", self.installer("rollback --no-start", 29))
        self.assert_each_command_warns(1, "drops the", "--allow-downgrade 1")

    def test_a_downgrade_past_a_task_that_was_dropped_since(self):
        self.install_releases({"web": ""}, migration("first"))
        self.build(3, {"web": ""})
        self.install(3)
        self.assertNotIn("ND049", self.installer("check 2.tar --allow-downgrade 2"))
        self.assert_each_command_warns(1, "drops the", "--allow-downgrade 1")

    def test_a_downgrade_past_a_later_run_of_the_task(self):
        self.install_releases(migration("first"), migration("second"), migration("second"))
        self.assertNotIn("ND049", self.installer("check 2.tar --allow-downgrade 2"))
        self.assert_each_command_warns(1, "is from before the last run of the", "--allow-downgrade 1")

    def test_an_earlier_state_under_a_new_sequence(self):
        self.install_releases(migration("first"), migration("second"))
        self.build(3, migration("first"))
        self.assert_each_command_warns(3, "is from before the last run of the")
