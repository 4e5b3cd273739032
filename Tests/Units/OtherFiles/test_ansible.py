"""Files are linted under the names that Ansible's tasks give them."""

import re

from linter import SERVICE, LintCase

UNITS = "/etc/systemd/system"
DESTINATION = f"{UNITS}/docker.service.d/override.conf"
WRONG = "[Service]\nRestrat=always\n"
TASKS, OVERRIDE = "roles/app/tasks/main.yml", "roles/app/templates/override.conf.j2"
TASK = f"- name: Install\n  ansible.builtin.template:\n    src: override.conf.j2\n    dest: {DESTINATION}\n"


class Tasks(LintCase):
    def claims(self, files, *arguments):
        self.write(files)
        return sorted((one["code"], one["severity"], one["unit"]) for one in self.lint(*arguments or ["."]) if one["severity"] != "note")

    def test_each_way_to_write_a_task_is_read(self):
        for kind, text in {
            "mapping": TASK,
            "words": f"- template: src=override.conf.j2 dest='{DESTINATION}' mode=0644\n",
            "arguments": f"- template:\n  args: {{src: override.conf.j2, dest: {DESTINATION}}}\n",
            "block": f"---\n- when: x\n  block:\n  - template: {{src: override.conf.j2, dest: {DESTINATION}}}\n...\n",
            "anchors and tags": "- &first {debug: {msg: !unsafe '{{'}}\n- <<: *first\n  name: a\n  name: b\n" + TASK,
            "loop": f"- template: {{src: '{{{{ item }}}}.j2', dest: '{UNITS}/docker.service.d/{{{{item}}}}'}}\n  loop: [override.conf]\n",
            "named loop": TASK.replace("override.conf.j2", "'{{ file }}'") + "  loop: [override.conf.j2]\n  loop_control: {loop_var: file}\n",
            "loop of mappings": "- template: {src: '{{ item.from }}', dest: '{{ item.to }}'}\n"
                                f"  with_items: [{{from: override.conf.j2, to: {DESTINATION}}}]\n",
            "variable directory": TASK.replace(UNITS, '"{{ unit_directory }}').replace(".conf\n", '.conf"\n'),
            "path of the role": TASK.replace("override.conf.j2", '"{{ role_path }}/templates/override.conf.j2"'),
            "untidy": "\ufeff" + TASK.replace("\n", "\r\n"),
        }.items():
            with self.subTest(kind):
                self.assertEqual(self.claims({TASKS: text, OVERRIDE: WRONG}), [("SY001", "warning", "docker.service")])

    def test_a_playbook_finds_its_files_as_ansible_does(self):
        play = f"- hosts: all\n  tasks:\n  - copy: {{src: systemd/override.conf, dest: {UNITS}/docker.service.d/}}\n"
        for file in ("files/systemd/override.conf", "systemd/override.conf"):
            self.assertEqual(self.claims({"site.yaml": play, file: WRONG}), [("SY001", "warning", "docker.service")])

    def test_the_files_of_a_copied_directory_are_read(self):
        files = {TASKS: f"- copy: {{src: docker/, dest: {UNITS}/docker.service.d}}\n", "roles/app/files/docker/a.conf": WRONG}
        self.assertEqual(self.claims(files), [("SY001", "warning", "docker.service")])

    def test_roles_that_install_a_drop_in_of_the_same_name_still_meet(self):
        files = {}
        for role, other in [("app", "db"), ("db", "app")]:
            files |= {TASKS.replace("app", role): TASK, OVERRIDE.replace("app", role): "[Service]\nNice=5\n",
                      f"roles/{role}/templates/{role}.service": SERVICE.format("").replace("Description=Web", f"After={other}.service")}
        self.assertEqual([claim[0] for claim in self.claims(files)], ["GR002"])

    def test_other_destinations_give_no_name(self):
        for kind, text in {
            "variable name": TASK.replace("docker", "{{ name }}"),
            "another program": TASK.replace(DESTINATION, "/etc/avahi/services/web.service"),
            "a file on the host": TASK + "    remote_src: true\n",
            "malformed": TASK + "  - [\n",
        }.items():
            with self.subTest(kind):
                self.write({TASKS: text, OVERRIDE: WRONG, "web.service": SERVICE.format("")})
                self.assertEqual([(finding["severity"], finding.get("unit")) for finding in self.lint(".")], [("warning", None)])
                self.assertIn(f"checked only the lines of {OVERRIDE}", self.last_line)

    def test_a_cycle_through_a_drop_in_is_a_warning_for_each_unit_that_gets_it(self):
        files = {
            TASKS: TASK.replace("docker", "db") + TASK.replace("docker", "cache"), OVERRIDE: "[Unit]\nAfter=app.service\n",
            "roles/app/templates/db.service.j2": SERVICE.format(""), "roles/app/templates/cache.service.j2": SERVICE.format(""),
            "roles/app/templates/app.service.j2": SERVICE.format("").replace("Description=Web", "After=db.service\nAfter=cache.service")}
        self.assertEqual([claim[:2] for claim in self.claims(files)], [("GR002", "warning")] * 2)
        self.assertEqual([self.imagegen("lint", ".", "--fail-on", level).returncode for level in ("error", "cycle")], [0, 1])
        self.assertEqual(self.claims(files | {OVERRIDE: "[Unit]\nBefore=app.service\n"}), [])

    def test_a_file_with_several_names_is_reported_and_fixed_once(self):
        self.write({TASKS: TASK + TASK.replace("docker", "db"), OVERRIDE: "[Service]\nNice=5 # for now\n"})
        self.assertEqual(self.codes("."), ["SY006"])
        self.assertEqual(self.imagegen("lint", "--diff", ".").stdout.count("+Nice=5"), 1)
        self.assertEqual(self.imagegen("lint", "--fix", ".").returncode, 0)
        self.assertEqual((self.top / OVERRIDE).read_text(), "[Service]\n# for now\nNice=5\n")

    def test_an_error_that_does_not_depend_on_the_name_stays(self):
        mount = "[Mount]\nWhat=/dev/sdb\nWhere=/srv/data\nTyp=ext4\n"
        files = {TASKS: f"- copy: {{src: data.mount, dest: {UNITS}/srv-data.mount}}\n", "roles/app/files/data.mount": mount}
        self.assertEqual(self.claims(files), [("SY001", "error", "srv-data.mount")])
        self.assertEqual(self.claims({TASKS: TASK, OVERRIDE: WRONG}, OVERRIDE), [("SY001", "error", "docker.service")])

    def test_the_help_names_the_task_and_a_setting_overrides_it(self):
        files = {TASKS: TASK, OVERRIDE: WRONG}
        self.write(files)
        [warning] = self.lint("roles/app/templates")
        self.assertIn(TASKS, warning["help"])
        files[".imagegen.yaml"] = f"lint: {{installed-as: {{{OVERRIDE}: db.service.d/a.conf}}}}"
        self.assertEqual(self.claims(files), [("SY001", "error", "db.service")])


class Advice(LintCase):
    def test_a_file_that_is_named_like_a_drop_in_is_checked_as_one(self):
        for name in ("nginx.service.overrides.conf", "nginx.service.override", "nginx.service.conf.j2", "nginx.service.txt"):
            with self.subTest(name):
                self.write({name: "[Unit]\nAfter=remote-fs.target\n" + WRONG})
                self.assertEqual([(one["code"], one["unit"]) for one in self.lint(name)], [("SY001", "nginx.service")])

    def test_no_advice_replaces_the_unit_of_a_package(self):
        for name, text in [("nginx.service.overrides.conf", WRONG), ("vpn.service.txt", WRONG), ("nginx.service.bak", SERVICE.format("")),
                           ("systemd-logind.SERVICE", SERVICE.format(""))]:
            for others in ({}, {"web.service": SERVICE.format("")}):
                with self.subTest(name, others=others):
                    self.write({name: text} | others)
                    result = self.imagegen("lint", ".")
                    self.assertRegex(result.stdout + result.stderr, re.escape(name.split(".")[0]) + r"\.service\.d")
                    self.assertNotIn("rename it", result.stdout + result.stderr)
        self.write({"web.service.txt": SERVICE.format("")})
        self.assertIn("rename it to web.service", self.imagegen("lint", ".").stderr)
