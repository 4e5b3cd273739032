"""A shop with data and a backup that ba596261 has set up, and that this version takes over."""

import json
import os
import re
from unittest import mock

from backups import ADDRESS, FAR, SHOP, BackupCase
from projects import COMMIT
from upgrade import programs


class EarlierShop(BackupCase):
    def set_up_shop(self):
        """Deploys the shop, and saves its first two orders on another host."""
        self.repository(SHOP)
        output = self.type("imagegen init profiles/shop --app app/serve --port 8000 --backup")
        self.write({name: text.replace("services=:", "services:") for name, text in FAR.items()})
        self.follow(output)
        self.type(f"""echo {ADDRESS} | imagegen lab secrets set backup-repository; imagegen lab deploy shop --yes --start-empty
            imagegen lab run web1 restic -- init""")
        self.assertEqual((self.get("order"), self.get("order")), ("1", "1 2"))
        self.type("imagegen lab run web1 save")

    def follow_upgrade_steps(self):
        """Makes the edits that docs/operating/upgrading.md asks for."""
        self.assertLessEqual({"PR147", "PR150"}, set(re.findall(r"warning\[(\w+)", self.type("imagegen check"))))
        self.write(FAR)
        backup = self.profiles / "services/backup.yaml"
        backup.write_text(re.sub(r"(?m)^( +)text: \|\n(?:(?:\1 .*)?\n)+", r"\1builtin: backup\n", backup.read_text()))
        self.type(f"sed -i 's/imagegen: 0.4.0/imagegen: 0.5.0/' profiles/shop/fleet.yaml; {COMMIT}")
        self.assertNotIn("PR150", self.type("imagegen check"))

    def active_version(self):
        return json.loads(self.on("imagegen-install status --json"))["version"]

    def test_it_is_updated_rolled_back_and_restored_from_the_earlier_backup(self):
        with mock.patch.dict(os.environ, IMAGEGEN=str(programs("ba596261", "imagegen", "imagegen-install") / "imagegen")):
            self.set_up_shop()
        earlier_version = self.active_version()
        self.assertEqual(self.on("imagegen-install --version"), "imagegen-install 0.4.0")
        self.type("imagegen lab status")

        self.follow_upgrade_steps()
        self.type("imagegen lab deploy shop --yes")
        self.assertNotEqual(self.active_version(), earlier_version)
        self.assertEqual(self.get("order"), "1 2 3")

        self.type("imagegen lab rollback shop --yes")
        self.assertEqual((self.active_version(), self.get()), (earlier_version, "1 2 3"))

        self.lose_the_host()
        self.restore()
        self.assertEqual(self.get(), "1 2")
        self.assertIn("saved snapshot", self.type("imagegen lab run web1 save"))
