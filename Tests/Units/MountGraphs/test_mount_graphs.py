"""imagegen and this machine's systemd agree about cycles through mounts, swaps and drop-ins. Needs root."""

import tempfile
import unittest
from pathlib import Path

from compare import find_disagreements
from judge import Judge
from linting import Linter, Mode, boot_errors
from random_hosts import random_host
from trees import Tree, drop_in, section, unit

UNLOCK = unit("unlock.service")
BANNER = unit(
    "banner.service", "Wants=getty@tty1.service", "After=getty@tty1.service", "Before=systemd-user-sessions.service")
KEEP_SCREEN = section("Service", "TTYVTDisallocate=no")


def mount(name: str, source: str, place: str, file_system: str, *lines: str, options: str = "defaults",
          wanted_by: str = "multi-user.target") -> Tree:
    body = section("Mount", f"What={source}", f"Where={place}", f"Type={file_system}", f"Options={options}")
    return unit(name, *lines, body=body, wanted_by=wanted_by)


def locked_disk(*options: str) -> Tree:
    listed = ",".join(["x-systemd.requires=unlock.service", *options])
    return UNLOCK | {"etc/fstab": f"/dev/vda1 / ext4 defaults 0 0\n/dev/mapper/data /srv/data ext4 {listed} 0 0\n"}


class GraphCase(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.judge = Judge()
        cls.linter = Linter(cls.judge, Path(cls.enterClassContext(tempfile.TemporaryDirectory())))

    def assert_verdict(self, has_cycle: bool, *hosts: Tree) -> None:
        for tree, verdict in zip(hosts, self.judge.verdicts(list(hosts))):
            self.assertEqual(bool(verdict.cycle), has_cycle, f"systemd disagrees with the test: {tree}")
            for mode in Mode:
                findings = self.linter.cycles(tree, mode)
                self.assertEqual(bool(boot_errors(findings)), has_cycle, f"{mode.value}: {findings}\n{tree}")

    def assert_cycle(self, *hosts: Tree) -> None:
        self.assert_verdict(True, *hosts)

    def assert_no_cycle(self, *hosts: Tree) -> None:
        self.assert_verdict(False, *hosts)


class TheJudge(GraphCase):
    def test_it_orders_a_swap_before_swap_target_as_on_a_machine(self):
        def late_swap(*lines: str) -> Tree:
            return UNLOCK | unit("swapfile.swap", "After=unlock.service", *lines, body=section("Swap", "What=/swapfile"))

        by_default, without_defaults = self.judge.verdicts([late_swap(), late_swap("DefaultDependencies=no")])
        self.assertIn("swap.target", " ".join(by_default.cycle))
        self.assertEqual(without_defaults.cycle, [])

    def test_its_generators_take_swaps_devices_checks_and_automounts_as_on_a_machine(self):
        [verdict] = self.judge.verdicts([{
            "etc/fstab": "/dev/mapper/vault /srv ext4 x-systemd.automount 0 2\n/dev/vdc none swap sw 0 0\n",
            "etc/crypttab": "vault /dev/vdb none luks\n",
        }])
        self.assertEqual(verdict.cycle, [])
        self.assertLessEqual({
            ("swap.target", "after", "dev-vdc.swap"),
            ("local-fs.target", "after", "srv.automount"),
            ("srv.mount", "after", "dev-mapper-vault.device"),
            ("srv.mount", "after", "systemd-fsck@dev-mapper-vault.service"),
            ("dev-mapper-vault.device", "pulls", "systemd-cryptsetup@vault.service"),
        }, verdict.edges)


class KnownHosts(GraphCase):
    def test_a_drop_in_for_a_template_or_its_instance_hides_no_cycle(self):
        drop_ins = [{}, drop_in("getty@.service", KEEP_SCREEN), drop_in("getty@tty1.service", KEEP_SCREEN)]
        self.assert_cycle(*(BANNER | files for files in drop_ins))

    def test_a_drop_in_for_a_template_makes_no_cycle(self):
        check = "systemd-fsck@dev-vdb.service"
        lines = (f"Requires={check}", f"After={check}")
        disk = mount("srv.mount", "/dev/vdb", "/srv", "ext4", *lines, wanted_by="local-fs.target")
        self.assert_no_cycle(disk, disk | drop_in("systemd-fsck@.service", section("Service", "TimeoutSec=30min")))

    def test_a_line_of_fstab_that_requires_an_ordinary_service(self):
        self.assert_cycle(locked_disk())
        [error] = boot_errors(self.linter.cycles(locked_disk(), Mode.ROOT))
        self.assertEqual((Path(error["file"]).name, error["line"]), ("fstab", 2))

    def test_the_early_boot_does_not_wait_for_an_optional_or_remote_line_of_fstab(self):
        self.assert_no_cycle(locked_disk("nofail"), locked_disk("_netdev"))

    def test_sshfs_is_a_network_file_system_and_9p_is_not(self):
        def share(file_system: str) -> Tree:
            lines = ("Wants=network-online.target", "After=network-online.target unlock.service")
            return UNLOCK | mount("srv.mount", "files.example:/share", "/srv", file_system, *lines)

        self.assert_no_cycle(share("fuse.sshfs"))
        self.assertEqual(self.linter.cycles(share("fuse.sshfs"), Mode.PROJECT), [])
        self.assert_cycle(share("9p"))

    def test_a_mount_below_dev_has_no_default_dependencies(self):
        pages = mount("dev-pages.mount", "hugetlbfs", "/dev/pages", "hugetlbfs", "After=unlock.service")
        self.assert_no_cycle(UNLOCK | pages)

    def test_a_swap_file_waits_for_the_mount_that_holds_it(self):
        disk = mount("data.mount", "/dev/mapper/data", "/data", "ext4", "After=unlock.service", options="nofail")
        swap = unit("data-swapfile.swap", body=section("Swap", "What=/data/swapfile"), wanted_by="swap.target")
        self.assert_cycle(UNLOCK | disk | swap)


class RandomHosts(GraphCase):
    def test_the_first_seeds(self):
        seeds = range(1, 25)
        verdicts = self.judge.verdicts([random_host(seed) for seed in seeds])
        self.assertEqual({bool(verdict.cycle) for verdict in verdicts}, {False, True})
        disagreements = [
            disagreement for seed, verdict in zip(seeds, verdicts)
            for disagreement in find_disagreements(self.linter, seed, verdict, list(Mode))
        ]
        if disagreements:
            self.fail("\n".join(map(str, disagreements)))
