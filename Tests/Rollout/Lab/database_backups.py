"""Backups of database servers that are being written to, set up as the messages say."""

import json
import re

from backups import BackupCase
from hosts import retarget
from lab import ROOT
from projects import COMMIT

FLEET = {
    "fleet.yaml": """fleet: {schema: 1, name: shop, imagegen: 0.6.0}
release: {from: git}
networks: {main: {names: dns}}
defaults: {first-boot: {cluster-health: false}}
secrets:
  backup-repository: {kind: given}
  backup-password: {kind: password}
""",
    "nodes/web1.yaml": 'node: web1\ntarget: {distribution: debian, version: "13"}\naddresses: {main: 10.10.0.11}\nservices: [db, shop]\n',
    "services/shop.yaml": """service: shop
user: shop
packages: [python3]
requires: [db.ready]
program: {server: {source: ../../app, executable: serve}}
command: [{program: server}]
ports: {web: {tcp: 8000, from: [clients], socket: true}}
state: {data: 1GiB}
sandbox: {preset: application}
health: {ready: {http: web, path: /}, steady: 0s}
""",
}
# An order is acknowledged with its number, once the database and an upload have it.
SHOP = """#!/usr/bin/python3
import pathlib, socket, subprocess
listener = socket.socket(fileno=3)
while True:
    with listener.accept()[0] as client:
        number = b""
        if b"/order" in client.recv(999):
            number = subprocess.check_output(%r).strip()
            pathlib.Path(f"/var/lib/shop/{int(number)}").touch()
        client.sendall(b"HTTP/1.0 200 OK\\r\\n\\r\\n" + number)
"""
CUSTOMER = """
import time, urllib.request
while True:
    time.sleep(0.05)
    try:
        number = int(urllib.request.urlopen("http://127.0.0.1:8000/order").read())
        print(number, file=open("/run/acknowledged", "a"))
    except (OSError, ValueError):
        pass
"""
# Each of these changes its files all the time, and none is a database server.
ORDINARY_WRITERS = """
import itertools, os, sqlite3, time
os.chdir("/var/lib/shop")
files = [open("log", "a+b", 0), open("plain-log", "wb", 0), open("upload", "w+b", 0)]
base = sqlite3.connect("50% of #1?", isolation_level=None)
base.executescript("pragma journal_mode=wal; create table visits (number)")
for number in itertools.count():
    os.makedirs(f"queue/{number}")
    open(f"queue/{number}/job", "w").write("x")
    if number >= 500:
        os.remove(f"queue/{number - 500}/job")
        os.rmdir(f"queue/{number - 500}")
        for file in files:
            file.write(b"more")
        open("session", "w").write(str(number % 10))
        base.execute("insert into visits values (?)", [number])
        time.sleep(0.005)
"""
IN_PLACE_WRITER = """
import os, time
descriptor = os.open("/var/lib/shop/pages", os.O_RDWR | os.O_CREAT)
while True:
    os.pwrite(descriptor, os.urandom(8192), 0)
    time.sleep(0.01)
"""


class DatabaseCase(BackupCase):
    def start_shop(self):
        """Returns the line that `check` offers for stopping the database."""
        self.repository(SHOP % (self.order,))
        self.write(FLEET | {"services/db.yaml": self.service})
        retarget(self.profiles)
        self.type(f"{COMMIT}; imagegen init --backup; sed -i 's/shop]/shop, backup]/' profiles/shop/nodes/web1.yaml")
        state, stop = re.search("(?s)PR145.*?`(state: .*?)`.*?`(STOP: .*?)`", self.type("! imagegen check")).groups()
        # The tests begin with a backup that does not stop the database.
        self.write({"services/db.yaml": self.service + state.replace("NAME", self.directory) + "\nsafe-to-copy: true\n"})
        self.type(f"{COMMIT}; imagegen lab up; imagegen lab deploy shop --yes --start-empty; imagegen lab run web1 restic -- init")
        return stop

    def configure(self, line):
        self.type(f"sed -Ei 's/^  (# )?{line.split(':')[0]}: .*/  {line}/' profiles/shop/services/backup.yaml; {COMMIT}")

    def run_in_background(self, name, program):
        self.on(f"cat >/run/{name}.py <<'END'\n{program}\nEND\nsystemd-run --unit {name} python3 /run/{name}.py")

    def wait_for(self, condition):
        self.on(f"timeout 300 sh -c 'until {condition}; do sleep 0.2; done'")

    def acknowledged(self):
        """Waits for new orders, and returns the number of the last one."""
        self.on(": >/run/acknowledged")
        self.wait_for("[ $(wc -l </run/acknowledged) -ge 20 ]")
        return int(self.on("tail -n 1 /run/acknowledged"))

    def save(self):
        return re.search(r"saved snapshot (\w+)", self.type("imagegen lab run web1 save"))[1]

    def tags(self):
        return [snapshot["tags"][0] for snapshot in json.loads(self.type("imagegen lab run web1 restic -- snapshots --json 2>/dev/null"))]

    def replace_host(self):
        self.type("""imagegen lab exec --on web1 -- tar -cC /var/backups restic >../saved.tar; imagegen lab down web1; imagegen lab up
            imagegen lab exec --on web1 -- tar -xC /var/backups <../saved.tar""")

    def assert_orders(self, last):
        self.assertEqual(self.on(self.listing).split()[:last], [str(number + 1) for number in range(last)])
        self.on(f"test -e /var/lib/shop/{last}")

    def restore_five_backups(self):
        self.configure(self.start_shop())
        self.assertNotRegex(self.type("imagegen lab deploy shop --yes"), "PR145|PR151")
        self.run_in_background("customer", CUSTOMER)
        backups = [(self.acknowledged(), self.save()) for _ in range(5)]
        for last, snapshot in backups:
            self.configure(f'SNAPSHOT: "{snapshot}"')
            self.replace_host()
            if snapshot == backups[0][1]:
                self.on(f"apt-get -q update; DEBIAN_FRONTEND=noninteractive apt-get -qy install {self.package}; systemctl start {self.unit}")
                self.restore_over_package()
            else:
                self.type("imagegen lab deploy web1 --restore --yes")
            self.assert_orders(last)


class MariaDB(DatabaseCase):
    package, unit, directory = "mariadb-server", "mariadb", "mysql"
    service = """service: db
packages: [mariadb-server]
existing-unit: mariadb
user: mysql
health: {ready: {command: [/usr/bin/mariadb-admin, ping]}, steady: 0s}
tasks:
  accounts:
    when: after-rollout
    run-as: root
    script: |
      mariadb -e 'create database if not exists shop; create table if not exists shop.orders (id int primary key, body text);
        grant all on shop.* to shop@localhost identified via unix_socket'
"""
    order = ("mariadb", "shop", "-Ne", "insert into orders select count(*) + 1, repeat('x', 9000) from orders returning id")
    listing = "mariadb-check shop | grep -q OK; mariadb shop -Ne 'select id from orders order by id'"

    def restore_over_package(self):
        self.assertIn("goes live with the files that it has in /var/lib/mysql", self.type("! imagegen lab deploy web1 --dry-run"))
        said = self.type("! imagegen lab deploy web1 --restore --yes")
        self.assertRegex(said, "(?s)ND066: /var/lib/mysql.*--skip ND066")
        self.type(re.search("`([^`]*--set-aside[^`]*)`", said)[1])
        self.on("test -f /var/lib/mysql.unfinished.*/data/ibdata1")

    def test_five_backups_have_every_acknowledged_order(self):
        self.restore_five_backups()

    def test_a_snapshot_of_the_busy_database_is_partial_and_displaces_nothing(self):
        self.configure(self.start_shop())
        self.configure("KEEP: --keep-last 1")
        self.type("imagegen lab deploy shop --yes")
        self.run_in_background("customer", CUSTOMER)
        last, complete = self.acknowledged(), self.save()
        self.configure('STOP: ""')
        # The profile wrongly says `safe-to-copy`, so only the job can notice the writes.
        self.type("imagegen lab deploy shop --yes")
        for _ in range(2):
            said = self.type("! imagegen lab run web1 save")
            self.assertRegex(said, "mariadb.service has written to /var/lib/mysql/.*add mariadb.service to STOP")
        self.assertEqual(self.tags(), ["complete", "partial"])
        self.assertIn("failed in a manual run of the task backup.save", self.type("! imagegen lab status"))

        partial = re.search(r"snapshot (\w+) is only partial", said)[1]
        self.configure("STOP: mariadb")
        self.replace_host()
        self.assertIn(f"partial snapshot {partial} is newer than {complete}", self.type("imagegen lab deploy web1 --restore --yes"))
        self.assert_orders(last)
        self.save()
        self.assertEqual(self.tags(), ["complete"])


class Redis(DatabaseCase):
    package, unit, directory = "redis-server", "redis-server", "redis"
    service = """service: db
packages: [redis-server]
existing-unit: redis-server
user: redis
health: {ready: {command: [/usr/bin/redis-cli, ping]}, steady: 0s}
"""
    order = ("redis-cli", "eval", "return redis.call('rpush', 'orders', redis.call('llen', 'orders') + 1)", "0")
    listing = "redis-cli lrange orders 0 -1"

    def restore_over_package(self):
        """Its directory is empty, but the running server would write its empty database there when it stops."""
        self.assertIn("stops redis-server.service", self.type("imagegen lab deploy web1 --restore --yes"))

    def test_five_backups_have_every_acknowledged_order(self):
        self.restore_five_backups()

    def test_a_stopped_database_stays_stopped_and_returns_after_a_kill_and_a_power_cut(self):
        self.configure(self.start_shop())
        self.type("imagegen lab deploy shop --yes")
        self.run_in_background("customer", CUSTOMER)
        self.acknowledged()
        self.wrap_restic('[ "$2" != backup ] || { touch /run/reading; sleep 600; }; exec /usr/bin/restic "$@"')
        for cut in "exec --on web1 -- systemctl kill --signal KILL backup-save", "off web1; imagegen lab on web1":
            self.on("rm -f /run/reading; systemctl start --no-block backup-save")
            self.wait_for("[ -e /run/reading ]")
            self.on("systemctl daemon-reload; systemctl start --no-block redis-server; sleep 3; ! systemctl is-active redis-server")
            self.type(f"imagegen lab {cut}")
            self.wait_for("systemctl is-active redis-server && systemctl is-active shop")

    def test_the_database_serves_while_the_repository_is_locked(self):
        self.configure(self.start_shop())
        self.type("imagegen lab deploy shop --yes")
        started = "systemctl show --property=InvocationID redis-server"
        for moment, stays_up in ("snapshots", True), ("backup", False):
            # The first such command of the job finds the exclusive lock of a `restic check` that is suspended.
            self.wrap_restic(f"""if [ "$2" = {moment} ] && mkdir /run/locked 2>/dev/null; then
                /usr/bin/restic check >/dev/null & echo $! >/run/locker
                until ls /var/backups/restic/locks | grep -qE '^[0-9a-f]{{64}}$'; do :; done; kill -STOP $!; fi
                exec /usr/bin/restic "$@" """)
            before = self.on(started)
            self.on("rm -rf /run/locked; journalctl --rotate --vacuum-time=1us; systemctl start --no-block backup-save")
            self.wait_for('journalctl -u backup-save | grep -q "already locked exclusively by PID"')
            self.wait_for("redis-cli ping && systemctl is-active shop")
            self.assertEqual(self.on(started) == before, stays_up)
            self.on("[ $(systemctl is-active backup-save) = activating ]; kill -CONT $(cat /run/locker)")
            self.wait_for('journalctl -u backup-save | grep -q "saved snapshot"')

    def test_ordinary_writers_leave_a_backup_complete(self):
        self.start_shop()
        self.run_in_background("writers", ORDINARY_WRITERS)
        self.wait_for("[ -s /var/lib/shop/upload ]")
        for _ in range(3):
            self.save()
        self.on("systemctl is-active writers")

    def test_a_partial_snapshot_is_restored_with_the_offered_setting(self):
        self.configure(self.start_shop())
        self.type("imagegen lab deploy shop --yes")
        self.get("order")
        self.run_in_background("writer", IN_PLACE_WRITER)
        self.wait_for("[ -s /var/lib/shop/pages ]")
        self.assertIn("is only partial", self.type("! imagegen lab run web1 save"))
        self.replace_host()
        refusal = self.type("! imagegen lab deploy web1 --restore --yes")
        self.configure(re.search("has only partial snapshots.*`(SNAPSHOT: .*?)`", refusal)[1])
        self.type("imagegen lab deploy web1 --restore --yes")
        self.assert_orders(1)

    def test_the_manual_sets_up_sftp(self):
        self.start_shop()
        self.write({"nodes/far.yaml": FLEET["nodes/web1.yaml"].replace("web1", "far").replace(".11", ".20").replace("db, shop", "")})
        self.type(f"{COMMIT}; imagegen lab up; ssh-keygen -qt ed25519 -N '' -f ../key")
        host_key = self.on(f"""useradd -m -p '*' saver; mkdir ~saver/.ssh; cut -d ' ' -f 2 /etc/ssh/ssh_host_ed25519_key.pub
            echo '{(self.project / "../key.pub").read_text()}' >~saver/.ssh/authorized_keys""", "far")
        self.type("imagegen lab secrets set backup-repository <<<sftp:saver@10.10.0.20:shop; imagegen lab deploy web1 --yes")
        self.assertIn("Host key verification failed", self.type("! imagegen lab run web1 save"))
        self.assertIn("failed in a manual run", self.type("! imagegen lab status web1"))

        section = (ROOT / "docs/apps/backups.md").read_text().split("## Save over sftp")[1]
        additions = re.search("(?s)```yaml\n(.*?)```", section)[1].replace("backups.my.example", "10.10.0.20").replace("AAAA…", host_key)
        credentials, files = additions.split("files:\n")
        service = (self.profiles / "services/backup.yaml").read_text()
        self.write({"services/backup.yaml": service.replace("credentials:\n", credentials) + files,
                    "fleet.yaml": FLEET["fleet.yaml"] + "  backup-ssh: {kind: given}\n"})
        self.get("order")
        self.type(f"""{COMMIT}; imagegen lab secrets set backup-ssh --from ../key; imagegen lab deploy web1 --yes
            imagegen lab run web1 restic -- init; imagegen lab run web1 save; imagegen lab status web1""")
        self.on("systemctl start backup-save")
        self.type("imagegen lab down web1; imagegen lab up; imagegen lab deploy web1 --restore --yes")
        self.on("test -e /var/lib/shop/1")


class OpenLDAP(DatabaseCase):
    """Its unit starts as root, and the daemon then changes to its own account."""

    directory, service, order = "ldap", "service: db\npackages: [slapd]\nexisting-unit: slapd\nhealth: {steady: 1s}\n", ("echo", "1")

    def test_the_files_return_to_an_account_that_no_profile_names(self):
        self.configure(self.start_shop())
        self.type("imagegen lab deploy shop --yes")
        entries, uid = self.on("slapcat"), self.on("id -u openldap")
        self.save()
        for package, option in ("", ""), ("slapd", "--set-aside /var/lib/ldap"):
            self.replace_host()
            self.on(f"useradd --uid {uid} other; apt-get -q update; DEBIAN_FRONTEND=noninteractive apt-get -qy install {package}")
            self.type(f"imagegen lab deploy web1 --restore --yes {option}")
            self.assertEqual((self.on("slapcat"), self.on("stat -c %U /var/lib/ldap/data.mdb")), (entries, "openldap"))
