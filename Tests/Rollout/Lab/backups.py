"""`init --backup` with Debian's restic: shops lose their host, and get their orders back as the guide says."""

import re

from hosts import retarget
from lab import ROOT, guide_section
from projects import COMMIT, ProjectCase

# Its orders stay in the write-ahead log, and the name of its database is no help to a script.
SHOP = """#!/usr/bin/python3
import os, pathlib, sqlite3
from http.server import BaseHTTPRequestHandler, HTTPServer

data = pathlib.Path(os.environ["DATA"])
(data / "uploads").mkdir(exist_ok=True)
base = sqlite3.connect(data / "it's [all] $mine*", isolation_level=None)
base.executescript("pragma journal_mode=wal; create table if not exists orders (number integer primary key)")

class Shop(BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == "/order":
            number = base.execute("insert into orders default values").lastrowid
            (data / f"uploads/{number}").write_text(str(number))
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b" ".join((data / f"uploads/{number}").read_bytes() for number, in base.execute("select * from orders")))

HTTPServer(("", int(os.environ["PORT"])), Shop).serve_forever()
"""
FAR = {
    "nodes/far.yaml": "node: far\ntarget: {distribution: debian, version: '13'}\naddresses: {main: 10.10.0.13}\n"
                      "services=: [vault]\nfirewall: false\n",
    "services/vault.yaml": """service: vault
packages: [restic-rest-server, postgresql-client]
replaces: [restic-rest-server.service]
program: {server: {path: /usr/bin/restic-rest-server}}
command: [{program: server}, --no-auth, --path, /tmp/vault, --listen, {listen: http}]
ports: {http: {tcp: 8100, from: [peers]}}
sandbox: {preset: application}
health: {ready: {tcp: http}, steady: 0s}
""",
}
ADDRESS = "rest:http://10.10.0.13:8100/shop"
WORKER = """service: worker
program: {sh: {path: /bin/sh}}
command: [{program: sh}, -ec, 'echo "$INSTANCE" >>"$STATE_DIRECTORY/starts"; exec sleep infinity']
instances: [a, b]
state: {data: 1MiB}
health: {steady: 1s}
tasks:
  list: {run-as: root, environment: {DATA: {state: data}}, script: 'find "$DATA" -type f -printf "%P\\n" | sort'}
  prepare: {when: before-rollout, run-as: root, environment: {DATA: {state: data}}, script: 'test -d "$DATA"'}
"""
DATABASE = {
    "fleet.yaml": """fleet: {schema: 1, name: shop, imagegen: 0.6.0}
release: {from: git}
networks: {main: {names: dns}}
defaults: {firewall: false, first-boot: {cluster-health: false}}
secrets:
  db: {kind: password}
""",
    "nodes/web1.yaml": 'node: web1\ntarget: {distribution: debian, version: "13"}\naddresses: {main: 10.10.0.11}\nservices: [postgresql, shop]\n',
    "services/postgresql.yaml": r"""service: postgresql
packages: [postgresql-17]
existing-unit: postgresql@17-main
user: postgres
ports: {sql: {tcp: 5432, from: [peers]}}
credentials: {db: {secret: db}}
files:
  server: {path: /etc/postgresql/17/main/conf.d/server.conf, text: "listen_addresses = '*'"}
  hba: {path: /etc/postgresql/17/main/pg_hba.conf, text: "local all all peer\nhost shop shop 10.10.0.13/32 trust\n"}
health: {live: {tcp: sql}, ready: {command: [/usr/bin/pg_isready]}, steady: 0s}
tasks:
  accounts:
    when: after-rollout
    script: |
      psql -q -v ON_ERROR_STOP=1 <<'SQL'
      select 'create role shop login' where not exists (select from pg_roles where rolname = 'shop') \gexec
      select 'create database shop owner shop' where not exists (select from pg_database where datname = 'shop') \gexec
      SQL
""",
    "services/shop.yaml": """service: shop
user: shop
requires: [postgresql.ready]
program: {server: {source: ../../app, executable: serve}}
command: [{program: server}]
ports: {web: {tcp: 8000, from: [clients]}}
sandbox: {preset: application}
health: {ready: {http: web, path: /}, steady: 0s}
tasks:
  migrate: {when: before-rollout, script: 'psql -c "create table if not exists orders (number serial primary key)"'}
""",
}
DATABASE_SHOP = """#!/usr/bin/python3
import subprocess
from http.server import BaseHTTPRequestHandler, HTTPServer

class Shop(BaseHTTPRequestHandler):
    def do_GET(self):
        order = "insert into orders default values;" * (self.path == "/order")
        numbers = subprocess.check_output(["psql", "-qAtc", order + "select * from orders order by 1"])
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b" ".join(numbers.split()))

HTTPServer(("", 8000), Shop).serve_forever()
"""
SCRIPT_ALONE = """imagegen lab exec backup -- sh -c 'unshare --mount bash "$SCRIPT" restore'"""
# The dump stops among the orders, after more of them than the pipes hold.
STALLING = r"""case "$*" in dump*.sql) /usr/bin/restic "$@" | sed '/^1$/q'; seq 2 100000; touch /run/stalled; exec sleep 600 ;; esac
exec /usr/bin/restic "$@"
"""


class BackupCase(ProjectCase):
    def on(self, script, node="web1"):
        (self.project / "../script").write_text(script)
        return self.type(f'imagegen lab exec --on {node} -- bash -ec "$(cat ../script)"').strip()

    def repository(self, server):
        self.make({"app/serve": server, ".gitignore": "/out/\n"})
        self.type(f"chmod +x app/serve; git init -q; git config user.name Operator; git config user.email operator@example.org; {COMMIT}")
        self.profiles = self.project / "profiles/shop"
        self.addCleanup(self.type, "imagegen lab down")

    def write(self, files):
        for name, text in files.items():
            (self.profiles / name).parent.mkdir(parents=True, exist_ok=True)
            (self.profiles / name).write_text(text)

    def follow(self, said):
        """Types the printed commands in the lab, and answers their questions."""
        for line in re.findall(r"(?m)^ *((?:imagegen|git) .*)", said):
            line = re.sub(r"^imagegen (?!lab)", "imagegen lab ", line)
            self.type(f"<<<{ADDRESS} {line}{' --yes' * ('deploy' in line)}")

    def wrap_restic(self, script):
        self.on(f"cat >/usr/local/bin/restic <<'END'\n#!/bin/sh\n{script}\nEND\nchmod +x /usr/local/bin/restic")

    def snapshots(self):
        return self.type("imagegen lab run web1 restic -- list snapshots --quiet | sort")

    def refuses_to_save(self, words):
        before = self.snapshots()
        self.assertIn(words, self.type("! imagegen lab run web1 save"))
        self.assertEqual(self.snapshots(), before)

    def lose_the_host(self):
        self.type("imagegen lab down web1; imagegen lab up")
        self.assertRegex(self.type("! imagegen lab deploy shop --yes"), "(?s)ND065.*--restore")
        self.assertEqual(self.on("ss -Hltn sport :8000; systemctl list-timers --no-legend 'backup*'"), "")

    def restore(self):
        """The lab pins the key of a new host by itself."""
        section = guide_section("Replace a dead server")
        self.follow(re.sub(r" --pin \S+", "", "".join(block for block in re.findall(r"(?s)```sh\n(.*?)```", section) if "--restore" in block)))


class Files(BackupCase):
    def test_a_shop_with_sqlite_and_uploads_comes_back(self):
        self.repository(SHOP)
        said = self.type("imagegen init profiles/shop --app app/serve --port 8000 --backup")
        retarget(self.profiles)
        self.write(FAR)
        self.follow(said)
        self.follow((ROOT / "docs/apps/backups.md").read_text().split("## Try it in the lab")[1])

        self.write({"services/worker.yaml": WORKER})
        self.type(f"""echo 'services+: [worker]' >>profiles/shop/nodes/web1.yaml; {COMMIT}
            echo {ADDRESS} | imagegen lab secrets set backup-repository; imagegen lab deploy shop --yes --start-empty""")
        self.assertEqual(self.type("imagegen lab run web1 list").split(), ["a/starts", "b/starts"])
        self.assertIn("restic -- init", self.type("! imagegen lab run web1 save"))
        self.type("imagegen lab run web1 restic -- init")
        self.assertEqual([self.get("order") for _ in range(3)][-1], "1 2 3")
        self.on(r"cd /var/lib/shop/uploads; printf 'SQLite format 3\0' >odd; truncate -s 1024 odd; systemctl start backup-save")
        self.assertNotIn("-wal", self.type("imagegen lab run web1 restic -- ls latest"))
        self.get("order")
        self.no_bad_backup_becomes_the_latest()

        self.lose_the_host()
        # The shop's account gets another number.
        self.on("useradd --system first; useradd --system second")
        self.restore()
        self.assertEqual((self.get(), self.get("order")), ("1 2 3", "1 2 3 4"))
        self.assertEqual(self.on("cat /var/lib/worker/*/starts; wc -c </var/lib/shop/uploads/odd").split(), ["a", "a", "b", "b", "1024"])
        self.settings_take_effect()

    def no_bad_backup_becomes_the_latest(self):
        self.wrap_restic('/usr/bin/restic "$@" || exit; [ "$2" != backup ] || { echo unreadable >&2; exit 3; }')
        self.refuses_to_save("unreadable")
        # A run that is killed leaves its snapshot, with the fourth order.
        self.wrap_restic('/usr/bin/restic "$@" || exit; [ "$2" != backup ] || kill -KILL $PPID')
        self.type("! imagegen lab run web1 save")
        self.on("rm /usr/local/bin/restic /var/lib/worker/b/starts")
        self.refuses_to_save("/var/lib/worker/b is empty")
        self.on("rm -r /var/lib/shop; systemctl restart shop; touch /var/lib/shop/new")
        self.refuses_to_save("/var/lib/shop is empty, or is not the data")

    def settings_take_effect(self):
        self.type(f"""sed -i 's|# SKIP: .*|SKIP: /var/lib/worker/a|; s/# STOP: .*/STOP: worker@b/; s/^  KEEP: .*/  KEEP: --keep-last 1/' \\
            profiles/shop/services/backup.yaml; {COMMIT}; imagegen lab deploy shop --yes""")
        self.on("rm /var/lib/worker/*/starts")
        self.refuses_to_save("-- --anew")
        self.type("imagegen lab run web1 save -- --anew")
        self.assertEqual((len(self.snapshots().split()), self.on("cat /var/lib/worker/*/starts")), (1, "b"))
        self.assertNotIn("worker/a", self.type("imagegen lab run web1 restic -- ls latest"))


class PostgreSQL(BackupCase):
    def client(self):
        return self.on("psql -h 10.10.0.11 -U shop -Atc 'select count(*) from orders' 2>&1 || true", "far")

    def test_a_shop_with_postgresql_comes_back_after_a_restore_that_was_cut_off(self):
        self.repository(DATABASE_SHOP)
        self.write(DATABASE)
        retarget(self.profiles)
        self.write(FAR)
        self.type(f"{COMMIT}; imagegen lab up; imagegen lab deploy shop --yes")
        self.assertEqual([self.get("order") for _ in range(3)][-1], "1 2 3")
        said = self.type("imagegen init --backup")
        self.write({"fleet.yaml": DATABASE["fleet.yaml"] + "".join(re.findall(r"  backup-.*\n", said))})
        self.type("sed -i 's/shop]/shop, backup]/' profiles/shop/nodes/web1.yaml")
        self.follow(said)
        self.get("order")
        self.on("systemctl stop 'postgresql@*'")
        self.refuses_to_save("has to run")

        self.lose_the_host()
        self.wrap_restic(STALLING)
        self.type("imagegen lab deploy web1 --restore --yes >../cut 2>&1 & echo $! >../process")
        self.on("timeout 600 sh -c 'until [ -e /run/stalled ]; do sleep 1; done'")
        self.assertIn('role "shop" does not exist', self.client())
        self.type("imagegen lab off web1; kill $(cat ../process) || true; imagegen lab on web1")
        self.on("systemctl is-system-running --wait || true; rm /usr/local/bin/restic")
        # The boot does not wait for the unit that undoes the unconfirmed release.
        self.on("timeout 600 sh -c 'while systemctl is-active --quiet imagegen-unconfirmed; do sleep 1; done'")
        self.assertRegex(self.client(), 'role "shop" does not exist|Connection refused')
        self.assertEqual(self.on("ss -Hltn sport :8000"), "")
        self.type("imagegen lab deploy web1 --restore --yes")
        self.assertEqual((self.client(), self.get(), self.get("order")), ("3", "1 2 3", "1 2 3 4"))
        # As after a cut between the end of the script and the node's record of it.
        self.type(SCRIPT_ALONE + "; imagegen lab run web1 save; imagegen lab status")
        self.assertIn("has roles or tables", self.type("! " + SCRIPT_ALONE))
        self.assertEqual(self.client(), "4")


class RecordedBackup(BackupCase):
    """The profiles and the repository that ba596261 has written. Tests/Compatibility/make-backups made them."""

    def test_the_current_script_restores_an_old_snapshot_and_the_old_script_is_refused(self):
        self.make({".gitignore": ""})
        self.type(f"""tar -xf '{ROOT}/Tests/Compatibility/recorded/ba596261/stored.tar.xz' -C .. ./backups
            cp -a ../backups/project/. .; mv profiles/shop/services/backup.yaml ..
            sed -i 's/, backup//' profiles/shop/fleet.yaml; imagegen init profiles/shop --backup
            git checkout profiles/shop/fleet.yaml; sed -i 's/kind: password/kind: given/' profiles/shop/fleet.yaml; {COMMIT}""")
        self.addCleanup(self.type, "imagegen lab down")
        self.type("""imagegen lab up; imagegen lab secrets set backup-password <../backups/password
            tar -cC ../backups restic | imagegen lab exec --on web1 -- tar -xC /var/backups
            imagegen lab deploy shop --yes --restore""")
        restored = self.on("""cd /; cat /var/lib/shop/upload; sqlite3 /var/lib/shop/orders.db 'select * from orders'
            runuser -u postgres -- psql -Atc 'select * from orders'""")
        self.assertEqual(restored.split(), ["first", "1", "2"])

        self.assertIn("saved snapshot", self.type("imagegen lab run web1 save"))
        self.type(f"mv ../backup.yaml profiles/shop/services; {COMMIT} --allow-empty")
        self.assertIn("error[PR150]", self.type("! imagegen lab deploy shop --yes"))


class RecordedPartialBackup(BackupCase):
    """The profiles, the repository and the record of a failed run that 1e6b610a has written, with `make-backups --partial`."""

    def restore_on_new_host(self):
        return self.type("""imagegen lab up; imagegen lab secrets set backup-password <../backups/password
            tar -cC ../backups restic | imagegen lab exec --on web1 -- tar -xC /var/backups
            imagegen lab deploy shop --yes --restore""")

    def test_a_partial_snapshot_is_restored_only_by_name_and_its_failed_run_is_reported(self):
        self.make({".gitignore": ""})
        self.type(f"""tar -xf '{ROOT}/Tests/Compatibility/recorded/1e6b610a/stored.tar.xz' -C .. ./backups
            cp -a ../backups/project/. .; sed -i 's/kind: password/kind: given/' profiles/shop/fleet.yaml; {COMMIT}""")
        self.addCleanup(self.type, "imagegen lab down")
        partial = re.search(r"partial snapshot (\w+) is newer", self.restore_on_new_host())[1]
        self.assertEqual(self.on("cat /var/lib/shop/upload"), "first")

        self.type("""imagegen lab status
            tar -cC ../backups/saved var/lib/imagegen/good-runs | imagegen lab exec --on web1 -- tar -xC /""")
        self.assertIn("failed in a manual run of the task backup.save", self.type("! imagegen lab status"))

        self.type(f"sed -i 's/# SNAPSHOT: .*/SNAPSHOT: \"{partial}\"/' profiles/shop/services/backup.yaml; {COMMIT}; imagegen lab down web1")
        self.restore_on_new_host()
        restored = self.on("cd /; cat /var/lib/shop/upload; runuser -u postgres -- psql -Atc 'select * from orders'")
        self.assertEqual(restored.split(), ["second", "2"])
