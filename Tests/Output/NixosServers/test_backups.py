"""What `init`, `check` and `build` do for backups and migrations on NixOS. RealNixOS/restoring.py runs the results."""

import re

from servers import APP, BackupCase

MIGRATION = {"migrate": {"when": "before-rollout", "script": "migrate"}}


class Starters(BackupCase):
    def packages(self):
        return re.search(r"packages: \[(.*)]", (self.profiles / "services/backup.yaml").read_text())[1]

    def test_a_nixos_fleet_gets_the_names_of_nixpkgs(self):
        self.write_shop()
        self.assertEqual(self.packages(), "restic, cacert, jq, sqlite")
        self.assertEqual(self.findings(), [])

    def test_a_mixed_fleet_gets_one_service_for_both_systems(self):
        self.write_debian_node()
        self.assertIn("add backup to the `services` of old, web", self.write_shop())
        self.assertEqual(self.packages(), "restic, ca-certificates, jq, sqlite3")
        self.write_debian_node("backup")
        self.assertNotIn("PR145", self.build())

    def test_a_new_fleet_has_a_database_to_save_and_says_how_its_node_starts(self):
        steps = self.write_starter()
        self.assertIn("imagegen deploy site --start-empty", steps)
        self.assertEqual(self.findings(), [])
        self.assertIn("wait for `imagegen deploy site/node01 --restore`", self.build())
        self.assertIn("imagegen deploy site/node01 --start-empty", (self.path / "out/site/RUNBOOK.md").read_text())
        self.assertNotIn("--restore", self.type("imagegen build node02"))


class Modules(BackupCase):
    def test_check_refuses_until_a_module_names_its_data(self):
        self.write_shop(services=["cache", "mysql", "nginx"])
        self.write_service("cache", **{"existing-unit": "memcached.service", "has-data": False})
        self.write_service("mysql", **{"existing-unit": "mysql.service"})
        self.write_service("nginx", **{"existing-unit": "nginx.service"})
        (finding,) = self.findings(status=1)
        self.assertEqual(finding["code"], "PR145")
        self.assertIn("`state: {data: {path: NAME}}`", finding["help"])
        self.write_service("mysql", state={"data": {"path": "mysql"}}, writes=["/srv/dumps"], user="mysql",
                           **{"existing-unit": "mysql.service", "safe-to-copy": True})
        self.assertEqual(self.findings(), [])
        self.build()
        self.assertRegex((self.path / "out/site/web/units/backup-save.service").read_text(), "DIRECTORIES=/srv/dumps.*/var/lib/mysql")
        self.assertNotRegex((self.flake / "nodes/web/services.nix").read_text(), "/srv/dumps|/var/lib/mysql")

    def test_only_nodes_with_such_tasks_import_their_modules(self):
        self.write_service("api", tasks=MIGRATION, **APP)
        self.write_node("api", services=["api"])
        self.write_node("plain")
        self.write_shop()
        self.build()
        selections = {node: self.flake / f"nodes/{node}/modules.nix" for node in ("api", "plain", "web")}
        imports = {node: re.findall("restore-hold|rollout-tasks", path.read_text()) if path.exists() else [] for node, path in selections.items()}
        self.assertEqual(imports, {"api": ["rollout-tasks"], "plain": [], "web": ["restore-hold", "rollout-tasks"]})

    def test_diff_announces_a_migration(self):
        self.write_service("api", tasks=MIGRATION, **APP)
        self.write_node("api", services=["api"])
        self.build()
        self.write_service("api", tasks={"migrate": MIGRATION["migrate"] | {"script": "migrate --all", "one-way": True}}, **APP)
        self.assertIn("runs the one-way task api.migrate before the rollout", self.type("imagegen diff api"))
