"""Which units of a system from the real nixpkgs wait for a restore. restoring.py runs such a system."""

import re

from evaluated_servers import EvaluatedCase
from real_nixos import EvaluationError
from servers import APP, BackupCase

HELD_UNITS = """builtins.seq config.system.build.toplevel.drvPath (builtins.attrNames
    (lib.filterAttrs (_: unit: lib.hasInfix "imagegen-data/hold" (toString unit.text)) config.systemd.units))"""
SHOP_UNITS = {"backup-save.service", "backup-save.timer", "cluster-health-check.service", "shop.service"}


class Holds(BackupCase, EvaluatedCase):
    def held_units(self, node="web"):
        return set(self.evaluate_nodes(HELD_UNITS, [node])[node])

    def test_the_starter_holds_its_backup_and_runs_its_database(self):
        self.write_starter()
        self.assertEqual(self.held_units("node01"), SHOP_UNITS - {"shop.service"})

    def test_a_mixed_fleet_has_the_backups_programs(self):
        self.write_debian_node()
        self.write_shop()
        self.write_debian_node("backup")
        self.assertEqual(self.held_units(), SHOP_UNITS)
        names = self.evaluate_nodes("map lib.getName config.environment.systemPackages", ["web"])["web"]
        self.assertLessEqual({"jq", "nss-cacert", "restic", "sqlite"}, set(names))

    def test_a_module_with_data_and_the_clients_of_the_database_wait(self):
        self.write_service("redis", state={"data": {"path": "redis-cache"}}, **{"existing-unit": "redis-cache.service"})
        self.write_service("nginx", **{"existing-unit": "nginx.service"})
        self.write_shop(services=["nginx", "redis"], module="""services.nginx.enable = true; services.redis.servers.cache.enable = true;
            services.miniflux = { enable = true; adminCredentialsFile = "/run/admin"; };""")
        self.assertEqual(self.held_units() - SHOP_UNITS, {"miniflux-dbsetup.service", "miniflux.service", "redis-cache.service"})

    def test_a_member_that_has_peers_runs_only_in_a_formed_cluster(self):
        self.write_service("store", state={"data": "1GiB"}, **APP)
        self.write_shop()
        module = "services.postgresql.enable = true;"
        self.write_node("web", services=["backup", "postgresql", "shop", "store"], mode="bootstrap", module=module)
        for name in ("second", "third"):
            self.write_node(name, services=["store"], mode="bootstrap")
        self.write("fleet.yaml", (self.profiles / "fleet.yaml").read_text() + "groups: {store: {service: store, voters: [web, second, third]}}\n")
        for is_formed in (False, True):
            fleet = (self.profiles / "fleet.yaml").read_text()
            self.write("fleet.yaml", re.sub(r"  schema: 1\n(  formed: .*\n)?", f"  schema: 1\n  formed: {str(is_formed).lower()}\n", fleet))
            self.assertEqual("store.service" in self.held_units(), not is_formed)

    def test_naming_a_modules_data_changes_nothing_in_the_system(self):
        paths = []
        for settings in ({}, {"state": {"data": {"path": "forgejo"}}, "writes": ["/srv/git"]}):
            self.write_service("forgejo", user="forgejo", **{"existing-unit": "forgejo.service"}, **settings)
            self.write_node("web", services=["forgejo"], module="services.forgejo.enable = true;")
            paths.append(self.evaluate_nodes("config.system.build.toplevel.drvPath"))
        self.assertEqual(paths[0], paths[1])

    def test_the_unit_of_a_package_must_be_known_to_be_held(self):
        self.write_service("store", state={"data": "1GiB"}, **{"existing-unit": "store.service"})
        self.write_shop(services=["store"])
        with self.assertRaisesRegex(EvaluationError, "store.service cannot wait for its data") as raised:
            self.held_units()
        advice = re.search("`(systemd.services.*?)`", str(raised.exception).split("cannot wait for its data")[-1])[1]
        self.write("web.nix", f"{{ services.postgresql.enable = true; {advice} }}")
        self.assertIn("store.service", self.held_units())
