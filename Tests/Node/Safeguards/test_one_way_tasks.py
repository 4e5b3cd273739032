"""The installer refuses a release that brings back the program from before a one-way task."""

import json

from built_node import PROGRAM, BuiltNodeCase


class OneWayTasks(BuiltNodeCase):
    def build_release(self, sequence, program, script=None):
        """Builds a release with a version of the program, and with the one-way task if it has a script."""
        task = f"tasks: {{migrate: {{when: before-rollout, one-way: true, script: echo {script}}}}}" if script else ""
        self.configure(sequence, {"web": task})
        service = self.user.path / "profiles/shop/services/web.yaml"
        service.write_text(service.read_text().replace(PROGRAM, "program: {main: {source: ../../start}}\n"))
        self.user.run(f"""printf '#!/bin/sh\\necho {program}\\n' >start; chmod +x start; git init -q; git add start
            install -D /bin/true $NODE/bin/sh; imagegen secrets shop; imagegen build db1; cp out/shop/db1/bundle/*.tar {sequence}.tar
            install -Dm 644 -t $NODE/etc/imagegen/keys.d secrets/shop/keys/release.pub""")

    def install_releases(self, *releases):
        for sequence, release in enumerate(releases, 1):
            self.build_release(sequence, *release)
            self.assertNotIn("ND049", self.install(sequence))

    def assert_is_refused_until_waived(self, sequence, options=""):
        plan = self.installer(f"plan {sequence}.tar --json {options}")
        self.assertEqual(json.loads(plan.splitlines()[0])["bypassedTasks"], ["web.migrate"])
        for command in ("plan --check", "check", "install --no-start"):
            said = self.installer(f"{command} {sequence}.tar {options}", 29)
            self.assertIn(f"refused[ND049]: release {sequence}.0.0 brings back the program from before the one-way task web.migrate", said)
        self.install(sequence, options + " --skip ND049", 50)
        self.assertNotIn("ND049", self.installer(f"check {sequence}.tar {options}"))

    def test_the_old_program_under_a_new_sequence(self):
        self.install_releases(["old"], ["new", "first"])
        self.build_release(3, "old")
        self.assert_is_refused_until_waived(3)

    def test_the_old_program_beside_the_task(self):
        self.install_releases(["old"], ["new", "first"])
        self.build_release(3, "old", "first")
        self.assert_is_refused_until_waived(3)

    def test_the_task_may_go_but_the_old_program_may_not_return_afterwards(self):
        self.install_releases(["old"], ["new", "first"], ["new"], ["newer"])
        self.assertNotIn("ND049", self.installer("check 2.tar --allow-downgrade 2"))
        self.build_release(5, "old")
        self.assert_is_refused_until_waived(5)

    def test_a_program_that_the_task_has_not_outdated_stays(self):
        self.install_releases(["same"], ["same", "first"], ["same", "second"], ["same"])

    def test_a_downgrade_past_the_task(self):
        self.install_releases(["old"], ["new", "first"])
        self.assertIn("refused[ND049]", self.installer("rollback --no-start", 29))
        self.assert_is_refused_until_waived(1, "--allow-downgrade 1")

    def test_an_earlier_state_of_the_task_under_a_new_sequence(self):
        self.install_releases(["same", "first"], ["same", "second"])
        self.build_release(3, "same", "first")
        self.assert_is_refused_until_waived(3)
