"""Every cycle that `lint` reports as a warning fails the run, and a project can say which packages its hosts have."""

import re

from linter import SERVICE, LintCase


def service(lines):
    return SERVICE.format("").replace("Description=Web", lines)


BEFORE_NETWORK = {"firewall.service": service("Before=network-pre.target\nWants=network-pre.target")}
ACROSS_DIRECTORIES = {"api/api.service": service("After=queue.service"), "queue/queue.service": service("After=api.service")}


class CycleCase(LintCase):
    def status(self, *words):
        return self.imagegen("lint", *words, ".").returncode

    def cycles(self):
        return [finding for finding in self.lint(".") if finding["message"].startswith("ordering cycle")]

    def follow_help(self, text):
        self.write({".imagegen.yaml": re.search(r"lint: \{host-packages: \{.*?\}\}", " ".join(text.split()))[0]}, fresh=False)


class Status(CycleCase):
    def test_a_cycle_that_is_a_warning_fails_unless_only_errors_do(self):
        for files in (BEFORE_NETWORK, ACROSS_DIRECTORIES):
            self.write(files)
            self.assertEqual((self.status(), self.status("--fail-on", "error")), (1, 0))
            self.write({".imagegen.yaml": "lint: {fail-on: error}"}, fresh=False)
            self.assertEqual(self.status(), 0)

    def test_another_warning_does_not_fail(self):
        self.assertEqual(self.found({"web.service": service("After=network-online.target")}), ["GR024"])
        self.assertEqual(self.status(), 0)


class HostPackages(CycleCase):
    def test_the_setting_in_the_help_ends_the_cycle_and_no_other(self):
        self.write(BEFORE_NETWORK)
        [cycle] = self.cycles()
        self.assertIn("{cloud-init: false}", cycle["help"])
        self.follow_help(cycle["help"])
        self.assertEqual((self.cycles(), self.status()), ([], 0))
        self.write(ACROSS_DIRECTORIES, fresh=False)
        self.assertEqual((len(self.cycles()), self.status()), (1, 1))

    def test_a_service_of_an_unknown_package_can_be_named(self):
        self.write({"app.socket": "[Unit]\nAfter=vault.service\n[Socket]\nListenStream=80\n[Install]\nWantedBy=sockets.target\n",
                    "app.service": SERVICE.format("")})
        [cycle] = self.cycles()
        self.assertIn("{vault.service: false}", cycle["help"])
        self.follow_help(cycle["help"])
        self.assertEqual(self.status(), 0)

    def test_a_package_that_the_hosts_have_is_tried_although_no_unit_names_it(self):
        self.write({"keys.service": service("DefaultDependencies=no\nAfter=sysinit.target\nBefore=systemd-tmpfiles-setup.service")})
        without = len(self.cycles())
        self.write({"seed.service": service("DefaultDependencies=no\nAfter=network-pre.target\nBefore=local-fs.target"),
                    ".imagegen.yaml": "lint: {host-packages: {cloud-init: false}}"})
        self.assertEqual((without, self.cycles()), (1, []))
        self.write({".imagegen.yaml": "lint: {host-packages: {cloud-init: false, firewalld: true}}"}, fresh=False)
        [cycle] = self.cycles()
        self.assertIn("firewalld", cycle["message"])

    def test_an_unknown_name_is_refused_with_the_right_one(self):
        for wrong, right in (("cloudinit", "cloud-init"), ("docker.service", "docker.io")):
            self.write({"web.service": SERVICE.format(""), ".imagegen.yaml": f"lint: {{host-packages: {{{wrong}: false}}}}"})
            [finding] = self.lint(".")
            self.assertEqual((finding["code"], finding["help"]), ("SY098", f"write {right}"))
            self.write({".imagegen.yaml": f"lint: {{host-packages: {{{right}: false}}}}"}, fresh=False)
            self.assertEqual(self.lint("."), [])

    def test_it_also_counts_for_the_units_of_a_fleet(self):
        self.write({})
        self.imagegen("init", "profiles/rack")
        with (self.top / "profiles/rack/services/hello.yaml").open("a") as profile:
            profile.write("unit: {Unit: {After: cloud-final.service}}\n")
        result = self.imagegen("lint", "--all")
        self.assertEqual(result.returncode, 1, result.stdout)
        self.assertIn("ordering cycle", self.imagegen("check").stderr)
        self.follow_help(result.stdout)
        self.assertEqual(self.imagegen("lint", "--all").returncode, 0)
        self.assertNotIn("ordering cycle", self.imagegen("check").stderr)


class Ansible(CycleCase):
    def role(self, line, defaults=""):
        self.write({"roles/app/templates/api.service.j2": service(line), "roles/app/defaults/main.yml": defaults,
                    "roles/app/templates/queue.service.j2": service("After=api.service")})

    def test_a_cycle_behind_a_variable_or_a_condition_is_a_warning(self):
        for line, defaults in (
                ("After={{ api_after }}", "api_after: queue.service"),
                ("After={{ broker }}.service", "broker: queue"),
                ("After={{ units | join(' ') }}", "units: [network.target, queue.service]"),
                ("After={{ other | default('queue.service') }}", ""),
                ("After=network.target{% if local %} queue.service{% endif %}", "")):
            with self.subTest(line):
                self.role(line, defaults)
                [cycle] = self.cycles()
                self.assertEqual((cycle["severity"], self.status()), ("warning", 1))
                self.assertIn("after templating, api.service has After=queue.service", cycle["message"])

    def test_other_values_give_no_cycle(self):
        for line, defaults in (("After={{ api_after }}", "api_after: db.service"), ("After={{ unknown }}", ""),
                               ("After={{ broker | upper }}.service", "broker: queue")):
            self.role(line, defaults)
            self.assertEqual(self.cycles(), [])

    def test_roles_that_ship_a_unit_of_the_same_name_can_close_a_cycle(self):
        for parent, count in (("roles", 1), ("hosts", 0)):
            self.write({f"{parent}/{name}/files/notify.service": SERVICE.format("") for name in ("api", "queue")} | {
                f"{parent}/api/files/api.service": service("After=queue.service"),
                f"{parent}/queue/files/queue.service": service("After=api.service")})
            self.assertEqual(len(self.cycles()), count)

    def test_a_unit_that_is_installed_for_a_user_is_not_in_the_graph_of_the_system(self):
        unit = service("After=default.target\nBefore=network.target").replace("multi-user.target", "default.target")
        for manager, has_cycle in (("user", False), ("system", True)):
            self.write({
                "roles/app/tasks/main.yml": f"- copy: {{src: sync.service, dest: /etc/systemd/{manager}/sync.service}}\n",
                "roles/app/files/sync.service": unit, "roles/app/files/web.service": service("After=network.target")})
            self.assertEqual(self.status() == 1, has_cycle)
