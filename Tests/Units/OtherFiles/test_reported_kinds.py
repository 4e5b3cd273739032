"""Kinds of bugs from public reports, and warnings that were false or mostly noise in public projects."""

from linter import SERVICE, LintCase

DAEMON = "[Unit]\nDescription=Worker\n[Service]\nExecStart=/usr/bin/worker\nRestart=always\n"


class ReportedBugs(LintCase):
    def all_codes(self, files):
        self.write(files)
        return [finding["code"] for finding in self.lint(".")]

    def test_instances_that_keep_their_state_apart_need_runtime_directories_of_their_own(self):
        for lines, expected in (("StateDirectory=proxy/%i\nRuntimeDirectory=proxy\n", ["EX051"]),
                                ("LogsDirectory=proxy-%I\nRuntimeDirectory=proxy\n", ["EX051"]),
                                ("StateDirectory=proxy/%i\nRuntimeDirectory=proxy/%i\n", []),
                                ("StateDirectory=proxy/%i\nRuntimeDirectory=proxy\nRuntimeDirectoryPreserve=yes\n", [])):
            self.assertEqual(self.found({"proxy@.service": SERVICE.format(lines)}), expected, lines)

    def test_two_templates_that_run_together_need_runtime_directories_of_their_own(self):
        for directory, expected in (("vm/%i", ["EX051"]), ("agent/%i", []), ("%p/%i", [])):
            agent = SERVICE.format(f"RuntimeDirectory={directory}\n").replace("Description=Web", "After=vm@%i.service")
            self.assertEqual(self.found({"vm@.service": SERVICE.format("RuntimeDirectory=vm/%i\n"), "agent@.service": agent}), expected)

    def test_a_service_that_waits_for_its_requirements_should_wait_for_its_setup_too(self):
        for kind, order, is_found in (("oneshot", "", True), ("oneshot", " setup.service", False), ("simple", "", False)):
            lines = f"Requires=postgresql.service\nWants=setup.service\nAfter=postgresql.service{order}"
            codes = self.all_codes({"web.service": SERVICE.format("").replace("Description=Web", lines),
                                    "setup.service": f"[Service]\nType={kind}\nExecStart=/usr/bin/setup\n"})
            self.assertEqual("GR022" in codes, is_found)

    def test_a_unit_that_starts_at_login_must_not_start_the_graphical_session(self):
        for lines, parent, expected in (("Wants=graphical-session.target", "default.target", ["GR059"]),
                                        ("BindsTo=graphical-session.target", "default.target", ["GR059"]),
                                        ("PartOf=graphical-session.target", "graphical-session.target", [])):
            unit = SERVICE.format("").replace("Description=Web", lines + "\nAfter=graphical-session.target")
            self.assertEqual(self.found({"systemd/user/panel.service": unit.replace("multi-user.target", parent)}), expected)


class FalseWarnings(LintCase):
    def test_a_line_of_tmpfiles_counts_however_it_is_aligned(self):
        unit = SERVICE.format("ProtectSystem=strict\nReadWritePaths=/run/exporter/text\n")
        for line, expected in (("d      /run/exporter/text    0755 root root -", []), ("D\t/var/run/exporter\t0755", []),
                               ("# d /run/exporter", ["TF008"]), ("d  /run/exporters 0755", ["TF008"])):
            self.assertEqual(self.found({"metrics.service": unit, "misc/node.conf": line + "\n"}), expected, line)

    def test_a_program_of_the_project_may_start_a_daemon(self):
        for name, text, expected in (
                ("control.py", 'UNIT = "worker.service"\nrun(["systemctl", action, UNIT])\n', []),
                ("units.go", 'const worker = "worker.service"\n', []),
                ("install.sh", "cp worker.service /etc/systemd/system\nsystemctl start web\n", ["GR056"]),
                ("tasks.yml", '- copy: {src: "worker.service", dest: /etc/systemd/system}\n', ["GR056"])):
            self.assertEqual(self.found({"worker.service": DAEMON, name: text}), expected, name)

    def test_a_warning_that_depends_on_the_installation_says_so(self):
        self.write({"web.service.j2": SERVICE.format("ExecStartPre=/bin/sh -c 'echo -e hello'\nWorkingDirectory=/srv/%I\n")})
        helps = {finding["code"]: finding["help"] for finding in self.lint(".")}
        self.assertIn("BusyBox", helps["EX069"])
        self.assertIn("keeps its name when it is installed", helps["TP001"])

    def test_the_name_of_a_mount_is_only_a_warning_in_a_template(self):
        for name, severity in (("data.mount", "error"), ("data.mount.j2", "warning")):
            header = "# {{ ansible_managed }}\n" if name.endswith(".j2") else ""
            self.write({name: header + "[Mount]\nWhat=/dev/sdb1\nWhere=/srv/data\n"})
            self.assertEqual([finding["severity"] for finding in self.lint(".") if finding["code"] == "MT001"], [severity])

    def test_a_service_that_retries_soon_gets_a_note_about_the_network(self):
        for lines, expected in (("Restart=always\nRestartSec=5\n", ("GR060", "note")), ("Restart=always\n", ("GR060", "note")),
                                ("Restart=always\nRestartSec=90\n", ("GR024", "warning")), ("RestartSec=5\n", ("GR024", "warning"))):
            self.write({"web.service": SERVICE.format(lines).replace("Description=Web", "After=network-online.target")})
            self.assertIn(expected, [(finding["code"], finding["severity"]) for finding in self.lint(".")])
