"""An app that is a directory, on a generated NixOS node."""

import nixos
from hosts import EQUIPPED
from lab import LabCase, eventually

# The system of an earlier version leaves the links of others alone.
EARLIER = '{ systemd.services.imagegen-links.enable = false; }'
EXAMPLE_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example"


class AppCase(LabCase):
    example, fleet, nodes, packages = "Tests/Output/NixModules/app", "site", {"one": "10.77.0.11"}, EQUIPPED

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.lab.edit("fleet.yaml", r"ssh-ed25519 [^]]*", (cls.lab.directory / "operator.pub").read_text().strip())
        cls.lab.run("git init -q; git add profiles")
        nixos.install(cls.lab)
        cls.lab.wait_until_well()

    def deploy(self, change, options="", status=0):
        self.lab.next_version()
        self.lab.run(f"cd profiles/site/shop; {change}; git add ..; git -c user.name=ada -c user.email=ada commit -qm change")
        return self.lab.deploy(options, status)

    def public(self):
        return self.lab.on("one", "cd /opt/shop/public; find * ! -type d | sort").split()


class App(AppCase):
    def test_the_directory_becomes_one_link_and_a_task_has_the_path_of_its_service(self):
        self.lab.edit("services/shop.yaml", "tasks:", "tasks:\n  path: {script: 'echo $PATH'}")
        self.deploy("touch public/page")
        self.assertRegex(self.lab.on("one", "readlink /opt/shop"), "/libexec/shop-server$")
        self.assertIn("/run/unit-path:", self.lab.run("imagegen run one path"))

    def test_root_runs_no_file_of_the_app_and_the_plan_names_what_stops_with_it(self):
        said = self.deploy("rm public/customers.csv public/help; mkdir public/help; echo new >public/help/index")
        self.assertEqual(self.lab.on("one", "cat /run/synced 2>/dev/null || true"), "")
        self.assertEqual(self.public(), ["help/index"])
        self.assertIn("restarts imagegen-links.service, mailer.service, shop.service", said)

    def test_a_service_has_the_tools_of_its_tasks_and_both_find_their_scripts_by_name(self):
        self.assertIn("the report works", self.lab.run("imagegen run one report"))
        self.lab.on("one", "systemctl start shop-report")
        self.assertEqual(eventually(lambda: self.lab.on("one", "cat /var/lib/shop/said || true")), "the report works")


class WaysBack(AppCase):
    def test_a_system_that_removes_no_links_gets_its_own_files_back(self):
        lab, first = self.lab, self.public()
        lab.edit("nodes/one.yaml", r"\Z", "nix: [own.nix]\n")
        self.deploy(f"echo '{EARLIER}' >../own.nix")
        change = "echo '{ }' >../own.nix; rm -rf public; mkdir public; echo new >public/new"
        for options in ("", "--reboot always"):
            self.deploy(f"{change}; sed -i 's/^exec/exit; &/' start", f"{options} --confirm-within 15", 1)
            lab.wait_until_well()
            self.assertEqual(self.public(), first)
            self.deploy("sed -i 's/^exit; //' start", options)
            self.assertEqual(self.public(), ["new"])
            lab.roll_back(options)
            self.assertEqual(self.public(), first)


class Copying(AppCase):
    def test_the_plan_names_the_app_before_the_housekeeping(self):
        self.lab.next_version()
        self.lab.run("cd profiles/site/shop; touch public/planned; git add ..")
        self.assertRegex(self.lab.run("imagegen deploy site --dry-run"), r" restarts mailer.service, shop.service\s+routinely restarts imagegen-links")

    def test_a_system_arrives_while_the_cache_of_the_node_is_down(self):
        self.lab.on("one", """set -e; mkdir /srv/cache; echo 'StoreDir: /nix/store' >/srv/cache/nix-cache-info
            echo 'substituters = http://operator:made-up@127.0.0.1:8099?priority=1' >>/etc/nix/nix.conf
            systemd-run -u cache python3 -m http.server -d /srv/cache -b 127.0.0.1 8099
            curl -s --retry 20 --retry-connrefused --retry-delay 1 127.0.0.1:8099""")
        self.assertNotIn("binary cache", self.deploy("touch public/first"))
        self.assertIn(".narinfo", self.lab.on("one", "journalctl -u cache"))
        # A stopped process leaves each request without an answer, as a firewall that drops packets does.
        for name, outage in ("silent", "kill --signal STOP"), ("refused", "kill --signal KILL"):
            self.lab.on("one", f"systemctl {outage} cache")
            self.assertIn("one: cannot reach the binary cache http://127.0.0.1:8099,", self.deploy(f"touch public/{name}"))
            self.assertIn(name, self.public())

    def test_the_key_of_the_examples_is_refused_for_root(self):
        self.lab.edit("fleet.yaml", "ssh-ed25519 ", f"{EXAMPLE_KEY}, ssh-ed25519 ")
        self.addCleanup(self.lab.edit, "fleet.yaml", f"{EXAMPLE_KEY}, ", "")
        self.lab.next_version()
        self.assertRegex(self.lab.deploy(status=1), r"fleet.yaml:\d+:\d+: error\[RO103\]")

    def test_the_first_error_of_nix_is_shown(self):
        self.lab.on("one", "echo 'not a setting' >>/etc/nix/nix.conf")
        self.addCleanup(self.lab.on, "one", "sed -i '$d' /etc/nix/nix.conf")
        self.assertRegex(self.deploy("touch public/third", status=1), "cannot take the release: .*not a setting")


class EarlierRootInMemory(AppCase):
    def test_a_one_way_task_waits_for_a_system_that_keeps_its_hold(self):
        lab = self.lab
        lab.on("one", "sed -i /imagegen-holds/d /run/current-system/activate")
        lab.on("one", "cat >/usr/local/bin/stat; chmod +x /usr/local/bin/stat",
               text='#!/bin/sh\n[ "$*" != "-f -c %T /etc" ] || exec echo tmpfs\nexec /usr/bin/stat "$@"\n')
        task = "  migrate: {when: before-rollout, one-way: true, script: touch /var/lib/shop/migrated}\n"
        lab.edit("services/shop.yaml", "tasks:\n", "tasks:\n" + task)
        self.assertIn("would forget the one-way task shop.migrate", self.deploy("true", status=1))
        lab.edit("services/shop.yaml", "  migrate: .*\n", "")
        self.deploy("echo 'description: the same program' >>../services/shop.yaml")
        lab.edit("services/shop.yaml", "tasks:\n", "tasks:\n" + task)
        self.deploy("true")
        lab.on("one", "test -e /var/lib/shop/migrated")
