"""A right unit has no finding, and a mistake has one."""

from linter import SERVICE, SYSTEM, LintCase

TEMPLATE = "[Unit]\n{}\n[Service]\nExecStart=/usr/bin/web %i\n"


class SingleFindings(LintCase):
    def test_a_bare_template_means_the_instance_of_the_same_name(self):
        for name in ("web@.service", "web.service"):
            for key, code in [("Requires", "GR020"), ("Requisite", "GR021")]:
                for order, expected in [("After=db@.service", []), ("", [code])]:
                    with self.subTest(name, key=key, order=order):
                        files = {name: TEMPLATE.format(f"{key}=db@.service\n{order}").replace(" %i", ""), "db@.service": TEMPLATE.format("")}
                        self.assertEqual(self.found(files, ".", "--ignore", "GR042"), expected)

    def test_a_bare_template_may_be_ordered_with_a_specifier(self):
        files = {"web@.service": TEMPLATE.format("Requires=db@.service\nAfter=db@%i.service"), "db@.service": TEMPLATE.format("")}
        self.assertEqual(self.found(files), [])

    def test_only_what_is_meant_as_a_drop_in_needs_its_suffix(self):
        for name, text, setting, expected in [
            ("env", "PORT=8080\n", "EnvironmentFile=/etc/systemd/system/web.service.d/env\n", []),
            ("settings", "User=web\n", "EnvironmentFile=-/etc/systemd/system/%n.d/settings\n", []),
            ("prepare.sh", "#!/bin/sh\n[ -d /srv ]\n", "", []),
            ("README", "Put local changes here.\n", "", []),
            ("override", "[Service]\nNice=5\n", "", ["DR002"]),
            ("limits.cnf", "LimitNOFILE=9\n", "", ["DR002"]),
        ]:
            with self.subTest(name):
                self.assertEqual(self.found({"web.service": SERVICE.format(setting), f"web.service.d/{name}": text}), expected)

    def test_a_comment_is_one_finding_wherever_it_starts(self):
        for section, line in [
            ("Unit", "Wants= # none so far"), ("Unit", "After=;none so far"), ("Unit", "Documentation= # none so far"),
            ("Unit", "Documentation=man:web(1) # and no more"), ("Unit", "RequiresMountsFor= # none so far"),
            ("Service", "Environment= # none so far"), ("Service", "Restart= # not yet"), ("Service", "ReadWritePaths= # none so far"),
            ("Service", "SystemCallFilter= # none so far"),
            ("Install", "WantedBy= # nothing more"),
        ]:
            with self.subTest(line):
                self.assertEqual(self.found({"web.service": SERVICE.format("") + f"[{section}]\n{line}\n"}), ["SY006"])
        self.assertEqual(self.found({"web.service": SERVICE.format("CapabilityBoundingSet= # none at all\n")}), ["SY039"])

    def test_a_missing_template_is_found_behind_a_specifier(self):
        web = SERVICE.format("").replace("Description=Web", "OnFailure=alert-mail@%n.service")
        self.assertEqual(self.found({"web.service": web, "alert-mails@.service": TEMPLATE.format("")}), [])
        self.assertEqual(self.found({"web.service": web, "alert-mial@.service": TEMPLATE.format("")}), ["GR011"])
        self.assertEqual(self.found({"web.service": web}, ".", "--closed", "--select", "GR011"), ["GR011"])
        self.assertEqual(self.found({"web.service": web, "alert-mail@.service": TEMPLATE.format("")}, ".", "--closed", "--select", "GR011"), [])

    def test_an_automount_needs_a_mount_unit_or_a_line_in_fstab(self):
        root = SYSTEM | {"etc/systemd/system/srv-data.automount": "[Automount]\nWhere=/srv/data\n[Install]\nWantedBy=multi-user.target\n"}
        for others, expected in [({}, ["TI001"]), ({"etc/fstab": "/dev/sdb /srv/data/ ext4 noauto 0 0\n"}, []),
                                 ({"etc/systemd/system/srv-data.mount": "[Mount]\nWhat=/dev/sdb\nWhere=/srv/data\n"}, [])]:
            self.assertEqual(self.found(root | others, "--root", ".", "--select", "TI"), expected)

    def test_a_shutdown_must_wait_for_a_stop_command(self):
        for order, expected in [("", ["GR037"]), ("Before=shutdown.target", []), ("After=systemd-remount-fs.service", [])]:
            early = f"DefaultDependencies=no\nConflicts=shutdown.target\n{order}"
            unit = SERVICE.format("ExecStop=/usr/bin/web --flush\n").replace("Description=Web", early)
            self.assertEqual(self.found({"web.service": unit}, ".", "--select", "GR037"), expected)
