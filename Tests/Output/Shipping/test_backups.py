"""What `init --backup` writes. Tests/Rollout/Lab/backups.py saves and restores with it."""

import re

from shop import ShopCase

DATABASE = "service: db\nexisting-unit: postgresql@15-main\n"


class Backups(ShopCase):
    def add(self, file: str, text: str) -> None:
        with (self.user.path / "profiles/shop" / file).open("a") as stream:
            stream.write(text + "\n")

    def test_a_new_app_has_its_state_in_the_backup(self) -> None:
        self.write("Dockerfile", "FROM scratch\n")
        for app in "Dockerfile", "server.py":
            self.user.run("rm -r profiles; chmod +x server.py; git add -A")
            self.assertIn("deploy shop --start-empty", self.user.run(f"imagegen init profiles/shop --app {app} --port 8000 --backup 2>&1"))
            self.user.commit()
            self.assertNotRegex(self.user.run("imagegen check 2>&1"), r"warning\[(?!FL087)")
        self.assertIn("DIRECTORIES=/var/lib/shop\n", self.content("etc/systemd/system/backup-save.service"))

    def test_the_backup_of_a_fleet_follows_its_services(self) -> None:
        self.add("services/shop.yaml", self.user.run("imagegen init --backup 2>&1", 1).split("add `")[1].split("`")[0])
        self.user.commit()
        said = self.user.run("imagegen init --backup 2>&1")
        self.assertEqual(self.user.run("git status --porcelain"), "?? profiles/shop/services/backup.yaml\n")
        self.add("fleet.yaml", "\n".join(["secrets:", *re.findall("  backup-.*", said)]))
        self.assertIn("already has a service", self.user.run("imagegen init profiles/shop --backup 2>&1", 1))
        self.add("services/db.yaml", DATABASE)
        self.user.run(r"sed -i 's/\[shop\]/[backup, shop, db]/' profiles/shop/nodes/web1.yaml")
        self.add("nodes/web1.yaml", "override: {shop: {user: shop, instances: [a, b], writes: [/srv/uploads]}}")
        self.add("services/backup.yaml", re.search("(?s)PR145.*?add `(.*?)`", self.user.run("imagegen check 2>&1"))[1])
        self.user.commit()
        self.assertIn(r'"DIRECTORIES=/srv/uploads\n/var/lib/shop/a\n/var/lib/shop/b"', self.content("etc/systemd/system/backup-save.service"))
        self.assertNotIn("PR145", self.said)
