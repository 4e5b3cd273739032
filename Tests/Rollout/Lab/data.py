"""A service with data is renamed and moved, as docs/operating/changes.md says."""

import json
import re

from lab import LabCase, guide_section


def blocks(section: str, kind: str) -> list[str]:
    """The examples in a section of the guide."""
    text = guide_section(section)
    return re.findall(rf"(?s)```{kind}\n(.*?)```", text)


class DataCase(LabCase):
    """The tests of a class build on each other."""

    example, fleet, nodes = "Tests/Rollout/Lab/fleets/notes", "shop", {"web1": "10.77.0.11", "web2": "10.77.0.12"}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.lab.pin()
        cls.first = cls.lab.deploy()
        cls.lab.on("web1", "echo one >>/var/lib/notes/records")

    def place(self, **services):
        for node, names in services.items():
            self.lab.edit(f"nodes/{node}.yaml", "services: .*", f"services: [{names}]")
        self.lab.next_version()

    def rename(self, old, new, node):
        self.lab.run(f"cd profiles/shop/services; mv {old}.yaml {new}.yaml")
        self.lab.edit(f"services/{new}.yaml", "service: .*", f"service: {new}")
        self.place(**{node: new})

    def served(self, node, directory="notes"):
        return self.lab.on(node, f"cat /var/lib/{directory}/served").split()


class Guide(DataCase):
    def test_1_a_moved_service_takes_its_data_along(self):
        self.assertIn("web1: /var/lib/notes starts empty", self.first)
        self.place(web1="", web2="notes")
        self.lab.on("web1", "systemctl stop notes")
        self.assertIn("to finish the move", self.lab.run("imagegen status web1", 1))
        self.lab.on("web1", "systemctl start notes")
        refusal = blocks("Move a service with its data", "text")[0]
        self.assertIn(refusal, self.lab.run("imagegen deploy web2 --yes", 1))
        self.assertIn("web2: uses the data that is in /var/lib/notes", self.lab.run("".join(blocks("Move a service with its data", "sh"))))
        self.assertEqual(self.served("web2"), ["one"])

    def test_2_a_renamed_service_keeps_its_directory(self):
        self.lab.on("web2", "echo two >>/var/lib/notes/records")
        self.rename("notes", "memo", "web2")
        self.assertIn("leaves the data in /var/lib/notes behind", self.lab.run("imagegen diff web2"))
        said = self.lab.deploy(status=1)
        self.assertIn(blocks("Rename a service", "text")[0].replace("web1", "web2"), said)
        self.assertIn(state := re.search("`(state: .*?)`", said)[1], blocks("Rename a service", "yaml")[0])
        self.lab.edit("services/memo.yaml", "state: .*", state)
        self.assertNotIn("/var/lib/notes", self.lab.deploy())
        self.assertEqual(self.served("web2"), ["one", "two"])


class Slips(DataCase):
    def test_1_the_plan_refuses_a_move_without_the_data(self):
        self.place(web1="", web2="notes")
        self.assertIn("error[RO130]", self.lab.run("imagegen deploy shop", 1))

    def test_2_a_silent_node_may_have_the_data(self):
        self.lab.hosts("off", "web1")
        self.addCleanup(self.lab.hosts, "on", "web1")
        self.assertIn("web1 may have the data for /var/lib/notes", self.lab.run("imagegen deploy web2 --yes", 1))

    def test_3_a_move_in_two_rollouts_is_noticed_and_its_copy_goes_to_the_user(self):
        self.lab.edit("services/notes.yaml", "state:", "user: notes\ntasks:\n"
                      "  migrate: {when: before-rollout, script: 'echo migrated >>/var/lib/notes/records'}\nstate:")
        self.assertIn("web1: leaves the data in /var/lib/notes behind", self.lab.run("imagegen deploy web1 --yes"))
        self.lab.follow(self.lab.deploy(status=1), "tar")
        self.lab.deploy()
        self.assertEqual(self.served("web2"), ["one", "migrated"])

    def test_4_a_move_back_does_not_serve_the_old_copy(self):
        self.place(web1="notes", web2="")
        self.assertIn("older or less data", said := self.lab.deploy(status=1))
        self.lab.follow(said, "tar")
        self.lab.deploy()
        self.assertEqual(self.served("web1")[:2], ["one", "migrated"])

    def test_5_the_operator_may_start_empty_and_go_back(self):
        self.lab.edit("services/notes.yaml", "tasks:\n.*\n", "")
        self.rename("notes", "memo", "web1")
        plan = json.loads(self.lab.run("imagegen deploy web1 --start-empty --format json --dry-run"))["plans"][0]["nodes"][0]
        self.assertEqual((plan["leftData"], plan["emptyData"]), (["/var/lib/notes"], ["/var/lib/memo"]))
        self.lab.follow(self.lab.deploy(status=1), "--start-empty")
        self.assertEqual(self.served("web1", "memo"), [])
        self.assertIn("leaves the data in /var/lib/memo behind", self.lab.run("imagegen rollback shop --last --yes"))
        self.assertIn("one", self.served("web1"))

    def test_6_a_restore_needs_a_task(self):
        self.assertIn("error[RO140]", self.lab.deploy("--restore", 1))

    def test_7_a_package_may_have_data_that_no_profile_names(self):
        for unit in "postgresql", "cache":
            self.lab.on("web1", rf"printf '[Service]\nExecStart=sleep infinity\n' >/usr/lib/systemd/system/{unit}.service")
            (self.lab.profiles / f"services/{unit}.yaml").write_text(f"service: {unit}\nexisting-unit: {unit}\n")
        self.place(web1="postgresql, cache")
        self.lab.deploy()
        self.place(web1="", web2="postgresql, cache")
        said = self.lab.deploy(status=1)
        self.assertIn("error[RO130]: web2 would start postgresql without any data", said)
        self.assertIn("error[RO130]: web2 would start cache without any data", said)

    def test_8_a_directory_inside_the_former_one_is_another(self):
        self.lab.edit("services/memo.yaml", "user: .*\n", "")
        self.place(web1="memo", web2="")
        self.lab.deploy("--start-empty")
        self.lab.edit("services/memo.yaml", "state: .*", "state: {data: {size: 1MiB, path: memo/inner}}")
        self.lab.next_version()
        self.lab.follow(self.lab.deploy(status=1), "--start-empty")
        self.assertEqual(self.served("web1", "memo/inner"), [])

    def test_9_so_is_a_directory_around_it(self):
        self.lab.edit("services/memo.yaml", "memo/inner", "diary/inner")
        self.lab.next_version()
        self.lab.deploy("--start-empty")
        self.lab.on("web1", "echo nine >/var/lib/diary/inner/records")
        self.lab.edit("services/memo.yaml", "diary/inner", "diary")
        self.lab.next_version()
        self.lab.follow(self.lab.deploy(status=1), "--start-empty")
        self.assertEqual(self.served("web1", "diary"), [])
        self.lab.run("imagegen rollback shop --last --yes")
        self.assertEqual(self.served("web1", "diary/inner"), ["nine"])
