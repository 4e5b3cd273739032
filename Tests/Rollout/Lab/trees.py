"""Data beside a program of many files, and the ways back past it and on a full disk."""

import re
import shutil

from lab import LabCase, eventually, guide_section, offered_command

SERVICE = """service: site
program: {server: {source: ../../site, executable: serve}}
command: [{program: server}]
user: site
working-directory: /opt/site
state: {data: 1MiB}
credentials: {token: {secret: token}}
sandbox: {preset: application}
health: {steady: 1s}
tasks:
  export: {run-as: root, script: 'echo entry >>lib/ledger'}
  undrain: {when: after-update, script: 'true'}
  nightly: {schedule: daily, script: 'true'}
"""
MIGRATION = "  migrate: {when: before-rollout, run-as: root, script: 'test -s lib/ledger'}\n"
WRITES = "writes: [/opt/site/uploads]\n"
FILL = """mkdir -p /var/tmp/ballast; cd /var/tmp/ballast; head -c 1G /dev/zero >>bytes || true
seq -f "$RANDOM-%g" 6000 | xargs touch 2>/dev/null || true; df --output=avail,iavail . | tail -n 1"""


class SiteCase(LabCase):
    example, nodes = "Tests/Rollout/Lab/shop", {"web1": "10.77.0.11"}

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.lab.run(r"""git init -q; cd profiles/shop; rm nodes/web[234].yaml services/*
            sed -i '/firewall/d; s/web, queue/site/; $a secrets: {token: {kind: password}}' fleet.yaml""")
        cls.write()
        cls.lab.pin()

    @classmethod
    def write(cls, more: str = "", files: int = 300, start: str = "true") -> str:
        version, site = cls.lab.next_version(), cls.lab.project / "site"
        shutil.rmtree(site, ignore_errors=True)
        (site / "lib").mkdir(parents=True)
        for number in range(files):
            (site / f"lib/{number}").write_text(str(number or version))
        (site / "serve").write_text(f"#!/bin/sh\n{start} && exec sleep infinity\n")
        (cls.lab.profiles / "services/site.yaml").write_text(SERVICE + more)
        cls.lab.run("chmod +x site/serve; git add site")
        return version

    def there(self, script: str) -> list[str]:
        return self.lab.on("web1", f"set -e; cd /opt/site; {script}").split()

    def assert_runs(self, version: str) -> None:
        self.assertEqual(self.there("imagegen-install attest >&2; systemctl is-active site; cat lib/0; find /opt -name '*~'"),
                         ["active", version])

    def release(self, more: str = "", files: int = 300) -> str:
        version = self.write(more, files)
        self.lab.deploy()
        self.assert_runs(version)
        return version

    def go_back(self, version: str) -> None:
        self.lab.run(f"imagegen rollback shop {version} --yes")
        self.assert_runs(version)


class Data(SiteCase):
    """The tests follow each other. /opt is another file system than that of the releases."""

    def assert_kept(self) -> None:
        self.assertEqual(self.there("cat lib/ledger own/note; stat -c %U:%a own; find -L . -name '*before-imagegen*'"),
                         ["entry", "note", "site:700"])

    def test_1_written_files_follow_the_releases(self):
        self.lab.on("web1", "mount -t tmpfs -o mode=755 none /opt")
        first = self.release()
        self.lab.run("imagegen run web1 export")
        self.there("install -d -o site -m 700 own; echo note >own/note")
        self.assertIn("added: /opt/site/lib/ledger", self.lab.run("imagegen status shop"))
        self.release(MIGRATION)
        self.assert_kept()
        self.go_back(first)
        self.there("imagegen-install gc")
        self.assert_kept()

    def test_2_a_release_with_new_writes_crashes(self):
        [before] = self.lab.versions()
        self.write(MIGRATION + WRITES, start="echo photo >uploads/photo && false")
        self.lab.deploy(status=1)
        self.assert_runs(before)
        self.assert_kept()
        self.assertEqual(self.there("cat uploads/photo"), ["photo"])

    def test_3_a_rollback_passes_new_writes_and_the_node_goes_forward_again(self):
        [before], writes = self.lab.versions(), "writes: [/opt/site/lib/cache]\n"
        self.release(writes)
        self.there("echo page >lib/cache/page")
        for step in (lambda: self.go_back(before), lambda: self.release(writes, files=3), self.release):
            step()
            self.assert_kept()
            self.assertEqual(self.there("cat lib/cache/page uploads/photo"), ["page", "photo"])

    def test_4_remove_leaves_the_data_and_nothing_else(self):
        leftovers = "find /var/lib/{,systemd/timers} -maxdepth 1 -name '*site*'"
        self.assertEqual(len(self.there(leftovers)), 2)
        self.lab.run("imagegen remove web1 --yes")
        self.assertEqual(self.there("find . ! -type d | sort"), ["./lib/cache/page", "./lib/ledger", "./own/note", "./uploads/photo"])
        self.assertEqual(self.there(leftovers), [])


class Damage(SiteCase):
    """The tests follow each other."""

    def damage(self, command: str) -> None:
        self.there(f"""rm -rf /var/backups/imagegen-edits; echo entry >lib/ledger
            cd /var/lib/imagegen/releases/$(basename $(readlink /etc/imagegen/current)); {command}""")

    def assert_saved(self, said: str) -> None:
        self.assertIn("kept only in /var/backups/imagegen-edits", said)
        self.assertEqual(self.lab.on("web1", "cat /var/backups/imagegen-edits/opt/site/lib/ledger"), "entry")

    def test_1_the_same_release_brings_the_lists_again(self):
        self.release()
        self.damage("rm -r lists")
        self.lab.deploy("--skip ND041")
        self.assertEqual(self.there("cat lib/ledger; test ! -e /var/backups/imagegen-edits"), ["entry"])

    def test_2_another_release_saves_the_tree(self):
        for command in "rm lists/*", "rm /etc/imagegen/current/manifest.json":
            self.damage(command)
            version = self.write()
            self.assert_saved(self.lab.deploy("--skip ND041"))
            self.assert_runs(version)

    def test_3_an_unreadable_record_of_units_is_refused_until_a_deploy_resets_it(self):
        self.there("truncate -s 65M /etc/imagegen/host-units")
        self.write()
        self.assertIn("host-units", self.lab.deploy(status=1))
        said = self.lab.run("imagegen remove web1 --yes", 1)
        self.assertIn("host-units", said)
        self.lab.run(offered_command(said, "ND041") + " --yes")
        self.assertEqual(self.there("cat /etc/imagegen/host-units"), ["ssh.service"])

    def test_4_rollback_and_remove_save_the_tree(self):
        self.damage("rm lists/*")
        self.lab.run("imagegen rollback shop --yes")
        self.assert_saved(self.lab.on("web1", "journalctl _SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID imagegen-deploy)"))
        self.damage("rm lists/*")
        self.assert_saved(self.lab.run("imagegen remove web1 --yes"))


class FullDisk(SiteCase):
    """The tests follow each other."""

    def fill(self) -> None:
        """The hosts of a lab have their files in one tmpfs."""
        own = self.lab.hosts.directory / "out/.lab"
        resize = f"nsenter --target $(<{own}/keeper) --user --mount mount --options-mode ignore -o remount,{{}} {own}/memory"
        used, inodes = map(int, self.there("df -k --output=used,iused / | tail -n 1"))
        self.lab.run(resize.format(f"size={used + 40_000}k,nr_inodes={inodes + 5000}"))
        self.addCleanup(self.there, "rm -rf /var/tmp/ballast")
        self.assertEqual(self.there(FILL), ["0", "0"])

    def test_1_the_guide_frees_it(self):
        lab, first = self.lab, self.release()
        lab.run("imagegen run web1 export; imagegen secrets replace shop/token --yes")
        self.release(WRITES)
        token = self.there("echo photo >uploads/photo; cat /etc/imagegen/secrets/*token*")
        # The history's next line needs another block.
        self.there("cd /var/lib/imagegen; yes '' | head -c $((4096 - $(stat -c %s history) % 4096)) >>history")
        self.fill()
        self.assertRegex(lab.run("imagegen upgrade shop --yes", 1), r"(?s)ND015.*disk is full.*`imagegen-install gc`")
        self.write(WRITES)
        self.assertRegex(lab.deploy(status=1), r"(?s)ND015.*`imagegen-install gc`")

        section = guide_section("Free a full disk")
        look, back, clean, restart = re.findall(r"```sh\n(.*?)```", section, re.DOTALL)
        self.assertRegex(lab.run(look), r"(?s)0 MiB free.*/var/tmp/ballast")
        self.assertEqual(self.there(FILL), ["0", "0"])
        self.assertNotIn("cannot", lab.run(back))
        self.assert_runs(first)
        self.assertRegex(lab.run("imagegen history"), r"rollback .* done")
        self.assertEqual(self.there(FILL), ["0", "0"])
        self.assertIn("removed /var/lib/imagegen/releases/", lab.run(clean))
        self.there("rm -r /var/tmp/ballast")
        self.assertNotIn("MiB free", lab.run(restart))
        self.assertEqual(self.there("cat lib/ledger uploads/photo /etc/imagegen/secrets/*token*"), ["entry", "photo", *token])

    def test_2_the_node_goes_back_by_itself_after_a_power_cut(self):
        [before] = self.lab.versions()
        self.write("writes: [/opt/site/lib/cache]\n", files=3)
        self.lab.run(f"imagegen build web1; cp out/shop/web1/bundle/*.tar {self.lab.hosts.root('web1')}/root/next.tar")
        self.there("""imagegen-install install /root/next.tar --confirm-within 1h --skip ND035 || [ $? = 50 ]
            echo page >/opt/site/lib/cache/page""")
        self.fill()
        # The first boot grants the time once more.
        self.lab.power_cycle("web1")
        eventually(lambda: "again" in self.there("cat /etc/imagegen/unconfirmed"))
        self.assertEqual(self.there(FILL), ["0", "0"])
        self.lab.power_cycle("web1")
        eventually(lambda: "lastRun" in self.lab.state("web1"))
        self.assert_runs(before)
        self.assertEqual(self.there("cat lib/ledger lib/cache/page"), ["entry", "page"])
