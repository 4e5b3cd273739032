"""A NixOS node's backup, restore and migration, with real restic, PostgreSQL and systemd, and units from the real nixpkgs."""

import re

from evaluated_host import EvaluatedHost
from hosts import EQUIPPED
from lab import ROOT, LabCase, eventually
from nixpkgs_copy import nixpkgs_directory

NAMES = "backup|clock|imagegen-programs|imagegen/|ledger|notes|postgres|shop|ssh_config|visits"
DATA_UNITS = ["backup-save.timer", "notes", "shop", "visits"]
RECORD = "/nix/var/imagegen-data"
LEDGER = """service: ledger
program: {sh: {path: /bin/sh}}
command: [{program: sh}, -ec, cat /var/lib/ledger/schema; exec sleep infinity]
user: ledger
state: {data: {path: ledger}}
sandbox: {preset: application}
health: {steady: 1s}
tasks:
  migrate: {when: before-rollout, script: exit 1; id -un >/var/lib/ledger/schema}
  fetch: {when: restore, run-as: root, script: echo entries >"$1/book"}
"""


class Shop(LabCase):
    example, nodes, packages = "Tests/Output/RealNixOS/shop", {"web1": "10.77.0.11", "vault": "10.77.0.12"}, EQUIPPED
    offered = ("jq", "openssh-client", "postgresql", "restic", "sqlite3")

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        lab = cls.lab
        lab.edit("fleet.yaml", r"ssh-ed25519 [^]]*", (lab.directory / "operator.pub").read_text().strip())
        lab.run("git init -q; git add profiles")
        steps = lab.run("imagegen init profiles/shop --backup")
        lab.edit("fleet.yaml", r"\Z", "".join(re.findall(r"(?m)^  backup-\w+: .*\n", steps)) + "  backup-ssh: {kind: given}\n")
        lab.edit("nodes/web1.yaml", "clock", "backup, clock")
        cls.save_over_sftp()
        lab.run("echo old-token | imagegen secrets set shop/token")
        cls.host = EvaluatedHost(lab, "web1", NAMES)
        cls.host.install_database()
        cls.host.install()
        cls.reinstall()

    @classmethod
    def save_over_sftp(cls):
        """Follows the manual's recipe."""
        lab = cls.lab
        lab.run("ssh-keygen -qt ed25519 -N '' -f $LAB/backup-key")
        host_key = lab.on("vault", "useradd -m -p '*' saver; mkdir ~saver/.ssh; cat >~saver/.ssh/authorized_keys; "
                          "cut -d ' ' -f 2 /etc/ssh/ssh_host_ed25519_key.pub", text=(lab.directory / "backup-key.pub").read_text())
        section = (ROOT / "docs/apps/backups.md").read_text().split("## Save over sftp")[1]
        recipe = re.search("(?s)```yaml\n(.*?)```", section)[1].replace("backups.my.example", cls.nodes["vault"])
        credentials, files = recipe.replace("AAAA…", host_key).split("files:\n")
        lab.edit("services/backup.yaml", "credentials:\n", credentials)
        lab.edit("services/backup.yaml", r"\Z", files)
        lab.run(f"""imagegen secrets set shop/backup-ssh --from $LAB/backup-key
            echo sftp:saver@{cls.nodes['vault']}:shop | imagegen secrets set shop/backup-repository""")

    @classmethod
    def reinstall(cls):
        """Erases all that an installation erases, and gives the accounts other numbers."""
        cls.lab.on("web1", f"""set -e; systemctl is-system-running --wait || true; systemctl stop postgresql {' '.join(DATA_UNITS)}
            rm -rf /var/lib/{{imagegen,postgresql,restic-backup,shop}} /var/cache/restic-backup /srv/notes {RECORD}
            for user in notes shop; do number=$(id -u $user); userdel $user; useradd --system --uid $number former$number; done""")
        cls.host.enter()

    def on(self, script):
        return self.lab.on("web1", script)

    def sql(self, statement, database="shop"):
        return self.lab.on("web1", f"runuser -u postgres -- psql -XAtq -v ON_ERROR_STOP=1 -p 5544 -d {database}", text=statement)

    def running(self, *units):
        return [unit for unit in units if self.on(f"systemctl is-active {unit} || true") == "active"]

    def assert_held(self):
        self.assertEqual(self.running("clock", "postgresql", *DATA_UNITS), ["clock", "postgresql"])

    def assert_serving(self):
        self.assertEqual(self.running(*DATA_UNITS), DATA_UNITS)

    def state(self):
        return self.on("readlink /run/current-system; systemctl show --value -p MainPID shop; cat /etc/shop/settings; ls /opt/shop/migrations")

    def release(self, change="true"):
        self.lab.next_version()
        self.lab.run(f"cd profiles/shop; {change}")
        self.host.evaluate()

    def manual_command(self, word):
        return re.search(rf"imagegen run web01 -c '(.*{word}.*)'", (ROOT / "docs/machines/nixos-data.md").read_text())[1]

    def data(self):
        dump = self.on("runuser -u postgres -- pg_dumpall -p 5544 | grep -v '^.\\(un\\)\\?restrict '")
        return dump, self.on("cat /var/lib/shop/upload /srv/notes/note; sqlite3 /srv/notes/index 'select * from words'")

    def test_0_an_installation_activates_the_system_through_nixos_enter(self):
        tools = nixpkgs_directory() / "pkgs/by-name/ni"
        self.assertIn('nixos-enter --root "$mountPoint"', (tools / "nixos-install/nixos-install.sh").read_text())
        self.assertIn('IN_NIXOS_ENTER=1 chroot "$mountPoint" "$system/activate"', (tools / "nixos-enter/nixos-enter.sh").read_text())
        self.assertRegex(self.lab.run("imagegen build web1"), "wait for `imagegen deploy shop/web1 --restore`")

    def test_1_a_new_node_waits_through_a_reboot_and_new_secrets_until_it_may_start_empty(self):
        lab = self.lab
        self.assert_held()
        self.assertRegex(lab.run("imagegen status shop", 1), "(?s)shop.service .it waits for .*--restore")
        lab.run("echo token | imagegen secrets set shop/token")
        lab.deploy("--secrets-only")
        self.host.boot()
        self.assert_held()
        refusal = lab.deploy(status=1)
        self.assertIn("ND065", refusal)
        self.assert_held()
        self.assertIn("runs task shop.migrate", lab.follow(refusal, "--start-empty"))
        self.assert_serving()
        self.assertEqual(self.on("cat /var/lib/shop/starts"), "0")
        lab.run("imagegen status shop")

    def test_2_neither_an_update_nor_a_rescue_holds_the_node_or_repeats_the_migration(self):
        self.release("sed -i 's/infinity/1000000/' services/clock.yaml")
        self.assertNotIn("shop.migrate", self.lab.deploy())
        self.host.enter()
        self.assert_serving()

    def test_3_a_migration_sees_the_next_system_and_its_failure_leaves_the_old_one_running(self):
        before = self.state()
        self.release("""echo 'select missing from orders;' >app/migrations/2.sql; echo new-token | (cd ../..; imagegen secrets set shop/token)
            sed -i 's/text: first/text: second/; s/^user: shop/&\\npackages: [jq]/; s/^    when: .*/&\\n    one-way: true/' services/shop.yaml""")
        self.assertRegex(self.lab.deploy(status=1), '(?s)column "missing".*failed in task shop.migrate')
        self.assertEqual(self.state(), before)
        self.assertRegex(self.on("tail -n 1 /var/lib/shop/migrations"), r"^shop sees second, new-token and /nix/store/\w+-jq-")
        self.assertEqual(self.on("cat /etc/nixos/secrets/token"), "token")

        self.release("echo 'alter table orders add if not exists price int;' >app/migrations/2.sql")
        self.assertRegex(self.lab.deploy(), "(?s)runs task shop.migrate.*switches")
        self.sql("select price from orders")
        self.assertIn("ND049: the one-way task shop.migrate", self.lab.run("imagegen rollback shop --yes", 1))

    def test_4_the_nightly_job_saves_the_data_unless_it_cannot_dump_a_database(self):
        self.sql("""insert into orders (item, price) select md5(n::text), n from generate_series(1, 5000) n;
            create role auditor login password 'x'; create database "the archive" owner auditor;""")
        self.on("""runuser -u shop -- sh -c 'echo picture >/var/lib/shop/upload'; cd /srv/notes
            runuser -u notes -- sh -c "echo note >note; sqlite3 index 'create table words as select 42'" """)
        self.lab.run("imagegen run web1 restic -- init")
        self.sql('alter database "the archive" allow_connections false')
        self.assertIn("cannot dump the database the archive", self.on("! systemctl start backup-save && journalctl -u backup-save"))
        self.sql('alter database "the archive" allow_connections true')
        self.on("systemctl stop postgresql")
        self.assertIn("postgresql.service has to run", self.lab.run("imagegen run web1 save", 1))
        self.on("systemctl start postgresql.target visits; systemctl start backup-save || { journalctl -u backup-save; false; }")
        self.assertIn("/postgresql/main.sql", self.lab.run("imagegen run web1 restic -- ls latest"))

    def test_5_a_restore_leaves_data_in_use_alone(self):
        before = self.data(), self.state()
        self.assertIn("has its data already", self.lab.deploy("--restore"))
        self.assertEqual((self.data(), self.state()), before)

    def test_6_a_reinstalled_node_gets_every_row_back_after_an_interrupted_restore(self):
        lab, before = self.lab, self.data()
        self.reinstall()
        self.on("echo stray >/srv/notes/stray")
        refusal = lab.deploy("--restore", 1)
        self.assertIn("ND066", refusal)

        # The first attempt loses its power while it loads the database.
        self.on("""echo 'echo "select pg_sleep(1000);"' >/run/slow; restic=$(readlink /run/current-system/sw/bin/restic); rm $restic
            printf '#!/bin/sh\\ncase $* in *main.sql) sh /run/slow ;; esac\\nexec /usr/bin/restic "$@"\\n' >$restic; chmod +x $restic""")
        command = lab.start("imagegen deploy shop --yes --restore --set-aside /srv/notes").until("runs task backup.restore")
        eventually(lambda: self.on("ls /var/lib/postgresql/*.restoring/.s.PGSQL.5432 2>/dev/null || true"))
        command.kill()
        self.host.boot()
        self.on("ln -sf /usr/bin/restic $(readlink /run/current-system/sw/bin/restic)")
        self.assert_held()

        said = lab.follow(lab.deploy(status=1), "--restore")
        self.assertRegex(said, "(?s)restored snapshot.*runs task shop.migrate")
        self.assert_serving()
        self.assertEqual(self.data(), before)
        self.assertEqual(self.on("tail -n 1 /var/lib/shop/starts; cat /srv/notes.unfinished.*/data/stray").split(), ["5000", "stray"])
        self.assertEqual(self.on("stat -c %U /var/lib/shop/upload /srv/notes/note").split(), ["shop", "notes"])
        self.on("systemctl start backup-save")

    def test_7_the_manual_returns_a_node_to_its_backup(self):
        before = self.data()
        self.sql("delete from orders")
        self.on(f"""systemctl stop postgresql {' '.join(DATA_UNITS)}
            for directory in /srv/notes /var/lib/postgresql /var/lib/shop; do mv $directory $directory.old; done""")
        self.on(self.manual_command("mkdir hold").removesuffix(" && systemctl reboot"))
        self.host.boot()
        self.lab.deploy("--restore")
        self.assertEqual(self.data(), before)

    def test_8_a_new_service_needs_a_choice_and_starts_only_after_its_migration(self):
        lab, before = self.lab, self.state()
        (lab.profiles / "services/ledger.yaml").write_text(LEDGER)
        self.release("sed -i 's/clock/clock, ledger/' nodes/web1.yaml")
        self.assertRegex(lab.deploy(status=1), "ND065: the data of /var/lib/ledger has")
        self.assertIn("would boot its services before task ledger.migrate", lab.deploy("--start-empty --reboot always", 1))
        self.assertIn("task ledger.migrate has failed", lab.deploy("--start-empty", 1))
        self.assertEqual(self.state(), before)
        self.release("sed -i 's/exit 1; //' services/ledger.yaml")
        lab.deploy("--start-empty")
        self.assertEqual(self.on("journalctl -o cat -t sh -u ledger"), "ledger")

    def test_9_a_running_node_gets_a_directory_back_that_was_moved_aside(self):
        before = self.state()
        self.on(self.manual_command("mv -T").replace("notes", "ledger"))
        self.assertRegex(self.lab.deploy("--restore"), "(?s)runs task ledger.fetch.*runs task ledger.migrate")
        self.assertEqual(self.on("stat -c %U /var/lib/ledger/book; systemctl is-active ledger").split(), ["ledger", "active"])
        self.assertEqual(self.state(), before)
