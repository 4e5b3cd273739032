"""Fleets with data and a backup that earlier versions have set up, and that this version takes over."""

import json
import os
import re
from unittest import mock

from backups import ADDRESS, FAR, SHOP, BackupCase
from cluster_backups import REJOIN_OTHERS, RESTORE_MAJORITY, ClusterCase
from lab import NODES
from projects import COMMIT
from upgrade import programs


def using_programs_of(commit):
    return mock.patch.dict(os.environ, IMAGEGEN=str(programs(commit, "imagegen", "imagegen-install") / "imagegen"))


class EarlierShop(BackupCase):
    commit, version = "ba596261", "0.4.0"
    # That version has no `=` for replacing a list.
    services_key = "services:"

    def set_up_shop(self):
        """Deploys the shop, and saves its first two orders on another host."""
        self.repository(SHOP)
        output = self.type("imagegen init profiles/shop --app app/serve --port 8000 --backup")
        self.write({name: text.replace("services=:", self.services_key) for name, text in FAR.items()})
        self.follow(output)
        self.type(f"""echo {ADDRESS} | imagegen lab secrets set backup-repository; imagegen lab deploy shop --yes --start-empty
            imagegen lab run web1 restic -- init""")
        self.assertEqual((self.get("order"), self.get("order")), ("1", "1 2"))
        self.type("imagegen lab run web1 save")

    def follow_upgrade_steps(self):
        """Makes the edits that CHANGELOG.md asks for."""
        self.assertLessEqual({"PR147", "PR150"}, set(re.findall(r"error\[(\w+)", self.type("! imagegen check"))))
        self.write(FAR)
        backup = self.profiles / "services/backup.yaml"
        backup.write_text(re.sub(r"(?m)^( +)text: \|\n(?:(?:\1 .*)?\n)+", r"\1builtin: backup\n", backup.read_text()))
        self.type(f"sed -i 's/imagegen: 0.4.0/imagegen: 0.5.0/' profiles/shop/fleet.yaml; {COMMIT}")
        self.assertNotIn("PR150", self.type("imagegen check"))

    def active_version(self):
        return json.loads(self.on("imagegen-install status --json"))["version"]

    def test_it_is_updated_rolled_back_and_restored_from_the_earlier_backup(self):
        with using_programs_of(self.commit):
            self.set_up_shop()
        earlier_version = self.active_version()
        self.assertEqual(self.on("imagegen-install --version"), f"imagegen-install {self.version}")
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


class ShopOfFifthVersion(EarlierShop):
    commit, version = "1e6b610a", "0.5.0"
    services_key = "services=:"

    def follow_upgrade_steps(self):
        self.type(f"sed -i 's/imagegen: 0.5.0/imagegen: 0.6.0/' profiles/shop/fleet.yaml; {COMMIT}; imagegen check")


class ClusterOfFifthVersion(ClusterCase):
    def versions(self):
        return {json.loads(self.on("imagegen-install status --json", node))["version"] for node in NODES}

    def assert_values(self, expected):
        self.assertEqual([self.etcd.numbers(address) for address in NODES.values()], [expected] * 3)

    def test_it_is_updated_rolled_back_and_restored_from_the_earlier_backups(self):
        with using_programs_of("1e6b610a"):
            self.write_cluster("0.5.0")
            self.configure("STOP: kv.service")
            self.start_cluster()
            self.etcd.put(NODES["node01"], 1, 30)
            # That version saves a cluster's data only until it is declared formed.
            for node in NODES:
                self.type(f"imagegen lab run {node} save")
            self.declare_formed()
            self.type("imagegen lab deploy registry --yes")
        earlier_versions = self.versions()

        self.type("imagegen lab status")
        self.replace("fleet.yaml", "imagegen: 0.5.0", "imagegen: 0.6.0")
        self.assertNotRegex(self.type("imagegen lab deploy registry --yes"), "PR145|PR15")
        self.assertTrue(self.versions().isdisjoint(earlier_versions))
        self.etcd.put(NODES["node02"], 2, 30)

        self.type("imagegen lab rollback registry --yes")
        self.assertEqual(self.versions(), earlier_versions)
        self.assert_values({1, 2})

        self.replace_hosts(*NODES)
        self.replace("fleet.yaml", " formed: true,", "")
        self.follow(RESTORE_MAJORITY)
        self.declare_formed()
        self.replace("fleet.yaml", "voters:", "leader: node02, voters:")
        self.follow(REJOIN_OTHERS.replace("remove node01", "remove node01 --yes"))
        self.etcd.put(NODES["node01"], 3, 30)
        self.assert_values({1, 3})
