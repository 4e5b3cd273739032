"""Two quorum groups on the same nodes, of which one has only a port for clients."""

import base64

from lab import HERE, LabCase

TASK = "tasks: {migrate: {when: before-rollout, one-way: true, script: 'true'}}\n"


class TwoGroups(LabCase):
    example = HERE / "fleets/two-groups"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.lab.pin()
        cls.lab.deploy()
        cls.lab.edit("fleet.yaml", "schema: 1", "schema: 1, formed: true")

    def test_1_a_formed_group_without_a_port_for_peers_is_updated(self):
        version = self.lab.release("pg")
        self.lab.deploy()
        self.assertEqual(self.lab.versions(), [version] * 3)

    def test_2_a_group_that_is_down_stops_only_its_own_update(self):
        for node in ("node02", "node03"):
            self.lab.on(node, "systemctl stop pg")
        version = self.lab.release("kv")
        self.lab.run("imagegen deploy node01 --yes")
        self.assertEqual(self.lab.state("node01")["version"], version)

        self.lab.release("pg")
        self.lab.run("imagegen build node01")
        bundle, = self.lab.project.glob("out/two-groups/node01/bundle/*.tar")
        said = self.lab.on("node01", "base64 -d >/tmp/bundle; imagegen-install check /tmp/bundle --skip ND035 2>&1; echo status $?",
                           text=base64.b64encode(bundle.read_bytes()).decode())
        self.assertRegex(said, r"(?s)refused\[ND038\]: pg.service: only 0 of 2 peers answer.*status 28")
        self.assertNotIn("group kv", said)
        self.lab.deploy()

    def test_3_a_downgrade_past_a_one_way_task_is_refused(self):
        self.lab.run("cp -a profiles before")
        self.lab.edit("services/kv.yaml", r"\Z", TASK)
        self.lab.release("kv")
        self.assertNotIn("RO189", self.lab.deploy())
        self.assertIn("ND049: the one-way task kv.migrate has run", self.lab.run("imagegen rollback two-groups --yes", 1))

        refusal, downgrade = "from before the one-way task kv.migrate", "--profiles before --allow-downgrade --dry-run"
        self.assertIn(refusal, self.lab.run(f"imagegen deploy two-groups {downgrade}", 1))
        # Nodes without a history, such as those that were installed by hand, rely on their installer.
        self.lab.on("node01", "rm /var/lib/imagegen/history")
        self.assertIn(refusal, self.lab.run(f"imagegen deploy node01 {downgrade}", 1))
        self.lab.edit("services/kv.yaml", "tasks: .*\n", "")
        for _ in range(2):
            self.lab.release("kv")
            self.assertNotRegex(self.lab.deploy(), "RO189|ND049")

        # The history still knows the task when no kept release has it.
        self.lab.on("node02", "imagegen-install gc")
        self.assertIn(refusal, self.lab.run(f"imagegen deploy node02 {downgrade}", 1))

    def test_4_a_failed_command_probe_shows_its_last_line(self):
        self.lab.edit("services/kv.yaml", "health: .*", "health: {ready: {command: [/usr/bin/python3, -c, 'import no_driver']}}")
        self.lab.release("kv")
        said = self.lab.deploy("--confirm-within 20s", 1)
        self.assertIn("python3 ended with 1: ModuleNotFoundError: No module named 'no_driver'", said)
