"""An empty assignment resets a list, which is neither the same as a value nor always the same as no assignment."""

from linter import SERVICE, LintCase

JOB = {"web.service": "[Service]\nType=oneshot\nExecStart=/usr/bin/web\n"}


class Resets(LintCase):
    def all_codes(self, files):
        self.write(files)
        return {finding["code"] for finding in self.lint(".")}

    def test_an_empty_bounding_set_has_no_capability(self):
        cases = [([], False), ([""], True), (["CAP_IPC_LOCK", ""], True), (["", "CAP_IPC_LOCK"], False), (["", "~CAP_CHOWN"], True),
                 (["", "~"], False), (["~CAP_CHOWN"], False)]
        for values, is_removed in cases:
            lines = "User=web\nAmbientCapabilities=CAP_IPC_LOCK\n" + "".join(f"CapabilityBoundingSet={value}\n" for value in values)
            self.assertEqual("SE017" in self.all_codes({"web.service": SERVICE.format(lines)}), is_removed, values)

    def test_a_list_that_is_reset_no_longer_excuses_a_mistake(self):
        cases = [
            ("SE020", "User=web\nCapabilityBoundingSet=CAP_CHOWN\n", "AmbientCapabilities=CAP_CHOWN", "AmbientCapabilities="),
            ("SE023", "SystemCallFilter=~@mount\n", "SystemCallArchitectures=native", "SystemCallArchitectures="),
            ("SE026", "ExecPaths=/usr\n", "NoExecPaths=/", "NoExecPaths="),
            ("EN018", "ExecStartPre=/usr/bin/load ${CREDENTIALS_DIRECTORY}/key\n", "LoadCredential=key:/etc/key", "LoadCredentialEncrypted="),
        ]
        for code, mistake, excuse, reset in cases:
            files = {"web.service": SERVICE.format(f"{mistake}{excuse}\n")}
            self.assertNotIn(code, self.all_codes(files))
            self.assertIn(code, self.all_codes(files | {"web.service.d/reset.conf": f"[Service]\n{reset}\n"}))

    def test_one_empty_trigger_resets_those_of_every_kind(self):
        timer = "[Timer]\n{}OnUnitActiveSec=1h\n[Install]\nWantedBy=timers.target\n"
        never_starts = self.all_codes(JOB | {"web.timer": timer.format("")})
        self.assertTrue(never_starts)
        self.assertEqual(self.all_codes(JOB | {"web.timer": timer.format("OnBootSec=1min\n")}), set())
        self.assertLessEqual(never_starts, self.all_codes(JOB | {"web.timer": timer.format("OnBootSec=1min\nOnCalendar=\n")}))

    def test_a_target_that_is_reset_no_longer_wants_the_unit(self):
        files = {"web.service": SERVICE.format("").replace("Description=Web", "After=cloud-final.service")}
        self.assertIn("GR004", self.all_codes(files))
        files["web.service"] += "WantedBy=\nWantedBy=cloud-init.target\n"
        self.assertNotIn("GR004", self.all_codes(files))
