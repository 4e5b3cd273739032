"""What the linter assumes about a unit's manager, its installation and the files that it has not read."""

from linter import SERVICE, LintCase

IN_HOME = "[Service]\nExecStart=/home/me/bin/notes\nStandardOutput=append:/home/me/notes.log\n[Install]\nWantedBy=default.target\n"
ORDER = "[Unit]\nAfter=uplink.service\n"
MAKEFILE = {"Makefile": "install:\n\tsed 's,BINDIR,/usr/bin,' dump.service >$(DESTDIR)/dump.service\n"}


class Managers(LintCase):
    def messages(self, files):
        self.write(files)
        return "\n".join(finding["message"] for finding in self.lint("."))

    def test_a_unit_of_a_user_or_of_an_unknown_manager_does_not_run_as_root(self):
        for directory in ("systemd/user", "systemd/user/jobs/daily", "dotfiles"):
            for text in (IN_HOME, IN_HOME.replace("=/home", "=+/home")):
                self.assertNotIn("root", self.messages({f"{directory}/notes.service": text}), directory)

    def test_a_unit_of_the_system_does(self):
        job = "[Service]\nType=oneshot\nExecStart=/home/me/bin/notes\n"
        for files in ({"etc/systemd/system/notes.service": IN_HOME}, {"notes.service": IN_HOME.replace("default", "multi-user")},
                      {"notes.service": job, "web.service": SERVICE.format("")}):
            self.assertIn("a program in a home directory runs as root", self.messages(files))

    def test_a_program_in_tmp_is_a_risk_for_any_account(self):
        self.assertEqual(self.found({"notes.service": IN_HOME.replace("/home/me/bin", "/tmp")}), ["SE006"])


class Installations(LintCase):
    def test_a_file_with_a_units_name_may_be_installed_as_a_drop_in(self):
        task = "- copy:\n    src: order.service\n    mode: '0644'\n    dest: /etc/systemd/system/{}.service.d/order.conf\n"
        script = "install -m 644 \\\n  files/order.service \\\n  /etc/systemd/system/dnsmasq.service.d/order.conf\n"
        for installer in ({"main.yml": task.format("order")}, {"main.yml": task.format("dnsmasq")}, {"install.sh": script}):
            for text in (ORDER, ORDER + "[Service]\nExecStartPre=/usr/bin/prepare\n"):
                self.assertEqual(self.found({"files/order.service": text} | installer), [], installer)

    def test_another_task_of_the_playbook_does_not_excuse_it(self):
        tasks = "- copy: {src: order.service, dest: /etc/systemd/system/}\n- file: {path: /etc/systemd/system/ssh.service.d/}\n"
        self.assertEqual(self.found({"files/order.service": ORDER, "main.yml": tasks}), ["EX008"])

    def test_a_placeholder_hides_no_warning_about_its_command(self):
        for command in ("/bin/sh -c 'BINDIR/dump 2>&1 | logger'", "/bin/sh -c 'BINDIR/dump &'", "/usr/bin/sudo BINDIR/dump"):
            text = SERVICE.format("ExecStartPre=BINDIR/prepare\n").replace("/usr/bin/web", command)
            installed = self.found({"dump.service": text.replace("BINDIR", "/usr/bin")})
            self.assertTrue(installed, command)
            self.assertEqual(self.found({"dump.service": text} | MAKEFILE), installed)

    def test_a_pipe_is_told_from_a_filter_of_a_template(self):
        for script, codes in [("@bindir@/dump | logger", ["EX046"]), ("/usr/bin/dump {{ name | logger }}", [])]:
            text = SERVICE.format("").replace("/usr/bin/web", f"/bin/sh -c '{script}'")
            self.assertEqual(self.found({"dump.service.in": text}), codes)


class UnreadUnits(LintCase):
    def test_a_drop_in_waits_in_vain_unless_its_unit_is_known_to_want_the_network(self):
        drop_in = "[Unit]\nAfter=network-online.target\n"
        self.assertEqual(self.found({"redis-server.service.d/wait.conf": drop_in}), ["GR024"])
        self.assertEqual(self.found({"docker.service.d/wait.conf": drop_in}), [])
        own = SERVICE.format("").replace("Description=Web", "Wants=network-online.target\nAfter=network-online.target")
        self.assertEqual(self.found({"site/web.service.d/wait.conf": drop_in, "app/web.service": own}), [])

    def test_a_units_own_name_does_not_hide_a_similar_one(self):
        asking = {"ledger-verify.service": SERVICE.format("").replace("Description=Web", "After=ledger.service")}
        self.assertEqual(self.found(asking), [])
        self.assertEqual(self.found(asking | {"ledger-send.service": SERVICE.format("")}), ["GR049"])

    def test_a_binding_in_a_stock_unit_with_a_drop_in_does_not_crash(self):
        self.write({
            "systemd-networkd-wait-online.service.d/uplink.conf": "[Unit]\nBindsTo=uplink.service\n",
            "systemd-networkd.service": "[Service]\nType=oneshot\nRemainAfterExit=no\nExecStart=/bin/true\n",
        })
        self.assertEqual(self.imagegen("lint", ".", "--select", "GR032").returncode, 0)

    def test_the_drop_ins_of_two_units_are_kept_apart(self):
        order = "[Unit]\nAfter=network.target remote-fs.target time-sync.target\n"
        files = {
            "api.service.d/site.conf": order + "[Install]\nAlias=api.socket\n",
            "web.service.d/site.conf": "[Install]\nAlias=web.socket\n",
        }
        self.assertEqual(self.found(files), ["IN005", "IN005"])
