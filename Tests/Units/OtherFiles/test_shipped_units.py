"""Units and drop-ins that a profile has in `files`."""

import json
import re

from linter import REPOSITORY
from test_fleets import FLEET, WEB, FleetCase, fleet

MOUNT = "[Mount]\nWhat=10.0.0.9:/export\nWhere=/srv/media\nType=nfs\n"
UNIT_PATH = "/etc/systemd/system/srv-media.mount"
EXISTING_UNIT = "existing-unit: srv-media.mount\n"
SHARE = "profiles/shop/services/share.yaml"
COMMANDS = (["lint", "--all"], ["lint", "--node", "n0001"], ["check"], ["build", "n0001"])


class ShippedUnits(FleetCase):
    def ship(self, path, text, lines="", web_lines="", **file_keys):
        """Writes a fleet in which the service `share` has one file."""
        files = json.dumps({"unit": {"path": path, "text": text} | file_keys})
        self.write(fleet(web_lines, node_count=1) | {
            "profiles/shop/fleet.yaml": FLEET.replace("[web]", "[web, share]"),
            SHARE: f"service: share\nfiles: {files}\n{lines}"})

    def test_a_misspelt_directive_is_found_in_every_directory_that_systemd_reads(self):
        directories = ["/etc/systemd/system.attached", "/etc/systemd/system.control", "/lib/systemd/system",
                       "/usr/lib/systemd/system", "/usr/local/lib/systemd/system", "/etc/systemd/user", "/usr/lib/systemd/user"]
        files = {"srv-media.mount": MOUNT + "Optoins=ro\n", "other.service.d/limits.conf": "[Service]\nLimitNOFLIE=9\n",
                 "web.service.d/limits.conf": "[Service]\nLimitNOFLIE=9\n"}
        for directory in directories:
            for name, text in files.items():
                with self.subTest(f"{directory}/{name}"):
                    self.ship(f"{directory}/{name}", text)
                    [error] = [finding for finding in self.lint("--all") if finding["severity"] != "note"]
                    self.assertEqual((error["file"], error["line"], error["severity"]), (SHARE, 2, "error"))
                    self.assertIn(f"line {len(text.splitlines())} of {directory}/{name}: ", error["message"])

    def test_the_mistake_stops_every_command(self):
        self.ship("/usr/local/lib/systemd/system/srv-media.mount", MOUNT + "Optoins=ro\n")
        for command in COMMANDS:
            with self.subTest(command=command):
                self.assertEqual(len(re.findall(r"error\[SY\d+\].*Optoins", self.run_with_status(1, *command))), 1)

    def test_correct_files_get_no_finding_and_are_counted(self):
        self.ship(UNIT_PATH, MOUNT, EXISTING_UNIT, web_lines="user: web\nrequires: [share]\nwrites: [/srv/media]\n")
        self.assertEqual(self.lint("--all"), [])
        self.assertIn("read 5 units and 1 drop-in", self.last_line)
        helper = "[Unit]\nDescription=Helper\nWants=packaged.service\n[Service]\nType=oneshot\nUser=packaged\nExecStart=/usr/bin/helper\n"
        self.ship("/usr/local/lib/systemd/system/helper.service", helper,
                  web_lines="unit: {Unit: {Requires: helper.service, After: helper.service}}\n")
        self.assertEqual(self.codes("--all"), [])
        self.ship("/usr/local/lib/systemd/system/srv-media.mount", MOUNT + "# imagegen: ignore[SY001] A patched systemd.\nOptoins=ro\n")
        self.assertEqual(self.codes("--all"), [])
        self.ship("/usr/share/doc/systemd/srv-media.mount", MOUNT + "Optoins=ro\n")
        self.assertEqual(self.lint("--all"), [])

    def test_a_cycle_with_a_generated_unit_is_found(self):
        self.ship(UNIT_PATH, "[Unit]\nAfter=web.service\n" + MOUNT, EXISTING_UNIT, web_lines="requires: [share]\n")
        self.assertIn("ordering cycle", self.run_with_status(1, "lint", "--all"))

    def test_the_advice_for_a_unit_in_the_reserved_directory_builds(self):
        for path in UNIT_PATH, "/run/systemd/system/srv-media.mount":
            self.ship(path, MOUNT)
            [error] = self.lint("--all")
            self.assertEqual(error["code"], "PR045")
            heading, page = re.findall(r'see "(.*)" in the manual \((.*)\)', error["help"])[0]
            self.assertIn(f"\n## {heading}\n", (REPOSITORY / "docs" / page).read_text())
            key, advised_path = re.findall(r"`(.*)`(?:, at ([^;]+))?", error["help"])[0]
            self.ship(advised_path or path, MOUNT, key)
            self.run_with_status(0, "build", "n0001")

    def test_the_advice_for_a_drop_in_and_for_fstab_names_no_other_directory(self):
        for path, advice in ("/etc/systemd/system/web.service.d/limits.conf", "under `unit`"), ("/etc/fstab", "Mount a network share"):
            self.ship(path, "# text\n", EXISTING_UNIT)
            [error] = self.lint("--all")
            self.assertIn(advice, error["help"])

    def test_a_name_takes_only_the_escapes_of_systemd(self):
        text = MOUNT.replace("/srv/media", "/srv/nas-media")
        for name, codes in (r"srv-nas\x2dmedia.mount", []), (r"srv-nas\media.mount", ["PR022"]), (r"srv-nas\x2.mount", ["PR022"]):
            self.ship("/usr/local/lib/systemd/system/srv-nas\\x2dmedia.mount", text, f"existing-unit: {name}\n")
            self.assertEqual(self.codes("--all"), codes, name)

    def test_a_unit_cannot_be_rendered_on_the_node(self):
        self.ship(UNIT_PATH, MOUNT, EXISTING_UNIT, keep=["Type"])
        self.assertEqual(self.codes("--all"), ["PR045"])


class GeneratedUnits(FleetCase):
    def test_both_lints_skip_a_literal_value_and_no_other(self):
        variables = "{A: {literal: $HOME/a}, B: $HOME/b, C: {literal: plain}}"
        self.write(fleet(f"environment: {variables}\ntasks: {{tidy: {{schedule: daily, script: 'true'}}}}\n", node_count=1))
        self.run_with_status(0, "build", "n0001")
        for arguments in ["--all"], ["out/shop/n0001/units"]:
            findings = [finding for finding in self.lint(*arguments) if finding["code"] == "EN005" or "suppression" in finding["message"]]
            self.assertEqual({finding["message"] for finding in findings}, {"systemd does not expand 'B=$HOME/b'"})

    def test_a_task_may_run_as_the_user_of_a_package(self):
        task = "tasks: {dump: {schedule: daily, script: 'true'}}\n"
        self.write(fleet(node_count=1) | {WEB: f"service: web\nexisting-unit: postgresql@15-main\nuser: postgres\n{task}"})
        self.assertNotIn("SE007", self.codes("--all"))
