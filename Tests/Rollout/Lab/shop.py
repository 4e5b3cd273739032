"""The example `shop` on bare hosts: nginx, gunicorn and PostgreSQL from Debian's packages. The tests build on each other."""

import contextlib
import json
import re
import unittest

from hosts import DEBIAN, RELEASES
from lab import HERE, eventually
from stack import Stack

SITE = "/etc/nginx/sites-available/default"
WEB = ("web1", "web2")
TILL = """credentials: {till: {secret: till-token}}
files:
  till:
    path: /etc/nginx/conf.d/till.conf
    text: server { listen 80; server_name till; return 200 "closed @TOKEN@"; }
    fill: {"@TOKEN@": {secret-value: till}}
"""
HELP = """  help: {path: /etc/nginx/conf.d/help.conf, text: "server { listen 80; server_name help; return 204; }"}
"""


class ShopCase(unittest.TestCase):
    stack: Stack

    def page(self, node, path="/", options=""):
        return self.stack.type(f"imagegen lab exec -- curl -sSi {options} http://{node}{path}")

    def sql(self, statement, node="db1", database="shop"):
        return self.stack.on(node, f'cd /; runuser -u postgres -- psql -qtA -v ON_ERROR_STOP=1 -c "{statement}" {database}')

    def process(self, node, unit):
        """The id of the unit's main process, which must run."""
        process = self.stack.on(node, f"systemctl show --value -p MainPID {unit}")
        self.assertNotEqual(process, "0", unit)
        return process

    def release_of(self, node):
        return json.loads(self.stack.on(node, "imagegen-install status --json 2>/dev/null")).get("version")

    def assertSays(self, said, *texts):
        """Wherever its lines are broken."""
        for text in texts:
            self.assertIn(text, " ".join(said.split()))

    def assertNeedsNoInstaller(self, node):
        found = self.stack.on(node, """set +e; command -v imagegen-install; ls -d /var/lib/imagegen /etc/imagegen/{sets,keys.d} 2>/dev/null
            find / -xdev -lname '*imagegen/current*'; grep -rlE 'imagegen-install|imagegen/current' /etc""", None)
        self.assertEqual(found, "")

    @contextlib.contextmanager
    def no_request_fails(self, *nodes):
        stop = self.stack.directory / "stop"
        stop.unlink(missing_ok=True)
        customers = self.stack.start(f"imagegen lab exec -- python3 {HERE}/customers.py {stop} {' '.join(nodes)}")
        customers.until("asking")
        try:
            yield
        finally:
            stop.touch()
            answers = json.loads(customers.end().splitlines()[-1])
        self.assertEqual(set(answers), {"200", "slow 200"}, answers)


class Shop(ShopCase):
    @classmethod
    def setUpClass(cls):
        cls.stack = Stack("shop", cls.addClassCleanup)
        cls.keys = {}
        for name in "first", "second":
            cls.stack.type(f"ssh-keygen -q -t ed25519 -N '' -C {name}@my.example -f {cls.stack.directory}/{name}")
            cls.keys[name] = (cls.stack.directory / f"{name}.pub").read_text().strip()
        cls.stack.edit("fleet.yaml", "    admins:\n", f"    admins:\n      keeper: [{cls.keys['first']}]\n")
        cls.stack.edit("fleet.yaml", "secrets:\n", "secrets:\n  till-token: {kind: password}\n")
        cls.stack.edit("services/nginx.yaml", "files:\n", TILL)
        cls.stack.up()
        cls.bare = cls.stack.on("web1", "dpkg-query -W -f '${Package}\\n'").split()
        cls.first = cls.stack.deploy()

    def login(self, key, command, status=0):
        options = f"-F none -o BatchMode=yes -o IdentitiesOnly=yes -o IdentityAgent=none -i {self.stack.directory}/{key}"
        options += f" -o StrictHostKeyChecking=accept-new -o UserKnownHostsFile={self.stack.directory}/known_hosts"
        return self.stack.type(f"imagegen lab exec -- /usr/bin/ssh {options} keeper@web1 {command}", status)

    def fingerprint(self, key):
        return self.stack.type(f"ssh-keygen -lf {self.stack.directory}/{key}.pub").split()[1]

    def test_1_one_deploy_makes_the_shop_of_bare_hosts(self):
        self.assertFalse({"nginx", "gunicorn"} & set(self.bare))
        self.assertRegex(self.first, r"(?s)db1: all services ready.*task postgresql.accounts.*task app.migrate.*web1: switches")
        self.sql("insert into items values ('tea')")
        for node in WEB:
            self.assertIn("\n1 items", self.page(node))
        self.assertEqual(self.stack.on("web2", "cat /proc/sys/net/core/somaxconn"), "1024")
        # Large enough for the compiler of queries, which a sandbox can break.
        self.assertIn("JIT:", self.sql("explain select sum(i) from generate_series(1, 9000000) i"))
        self.assertEqual(self.sql("select sum(i) from generate_series(1, 9000000) i"), "40500004500000")
        self.assertIn("nothing to do", self.stack.deploy())

    def test_1_then_a_new_password_reaches_the_database_before_the_app(self):
        ask = "select rolpassword from pg_authid where rolname = 'shop'"
        before = self.sql(ask)
        self.stack.type("imagegen lab secrets replace shop/db-password")
        said = self.stack.deploy("--secrets-only")
        self.assertRegex(said, r"(?s)db1: all services ready.*task postgresql.accounts.*web1: all services ready")
        self.assertNotEqual(self.sql(ask), before)
        for node in WEB:
            self.assertIn("\n1 items", self.page(node))
        self.assertIn("nothing to do", self.stack.deploy())

    def test_2_the_dump_runs_twice_and_restores(self):
        # After a boot, systemd says that a timer has fired when it was first started.
        self.stack.type("imagegen lab off db1; imagegen lab on db1")
        eventually(lambda: self.stack.type("imagegen lab status", None).count("  ready  ") == 3)
        self.assertIn("postgresql.dump has not run yet", self.stack.type("imagegen lab status"))
        self.assertEqual(self.stack.on("db1", "systemctl is-active postgresql-dump.timer"), "active")
        self.stack.on("db1", """chmod u-w /var/lib/shop-dumps; systemctl start postgresql-dump.service || systemctl reset-failed
            chmod u+w /var/lib/shop-dumps""")
        self.assertIn("postgresql.dump failed at", self.stack.type("imagegen lab status", 1))
        for title in "milk", "rice":
            self.sql(f"insert into items values ('{title}')")
            self.stack.on("db1", "systemctl start postgresql-dump.service")
        self.assertRegex(self.stack.type("imagegen lab status"), r"postgresql.dump succeeded at .*, last good run \d+ \w+ ago")
        self.stack.on("db1", """cd /var/lib/shop-dumps; runuser -u postgres -- createdb copy
            runuser -u postgres -- pg_restore -d copy "$(ls -t | head -n 1)" """)
        self.assertEqual(self.sql("select title from items", database="copy"), self.sql("select title from items"))
        self.assertIn("rice", self.sql("select title from items", database="copy"))

    def test_3_a_typo_fails_no_request_and_changes_no_node(self):
        self.stack.release(("files/site.conf", "listen", "lisen"))
        self.addCleanup(self.stack.edit, "files/site.conf", "lisen", "listen")
        with self.no_request_fails(*WEB):
            said = self.stack.deploy(status=1)
        self.assertSays(said, "RO100", 'unknown directive "lisen"')
        self.assertEqual([self.release_of(node) for node in ("db1", *WEB)], ["0.1.0"] * 3)

    def test_4_changed_and_new_files_reload_node_by_node(self):
        units = [(node, unit) for node in WEB for unit in ("nginx", "app")] + [("db1", f"postgresql@{RELEASES[DEBIAN].postgresql}-main")]
        before = [self.process(*unit) for unit in units]
        self.stack.release(
            ("files/site.conf", "  location", "  add_header X-Shop open;\n  location"),
            ("services/nginx.yaml", "files:\n", "files:\n" + HELP), ("services/nginx.yaml", "closed", "open"),
            ("services/postgresql.yaml", "work_mem = 8MB", "work_mem = 9MB"))
        with self.no_request_fails(*WEB):
            said = self.stack.deploy()
        token = self.stack.type("cat $(find out/.lab/secrets -name till-token)").strip()
        self.assertSays(said, "+ /etc/nginx/conf.d/help.conf ~ /etc/nginx/conf.d/till.conf")
        self.assertRegex(said, r"(?s)web1 .* reloads nginx.service.*web1: all services ready.*web2: switches")
        for node in WEB:
            self.assertIn("X-Shop: open", self.page(node))
            self.assertTrue(self.page(node, options="-H 'Host: till'").endswith(f"open {token}"))
            self.assertIn("204 No Content", self.page(node, options="-H 'Host: help'"))
        self.assertEqual(self.sql("show work_mem"), "9MB")
        self.assertEqual([self.process(*unit) for unit in units], before)

    def test_5_a_removed_key_cannot_log_in(self):
        self.assertSays(self.first, f"gains access as keeper: {self.fingerprint('first')}")
        self.assertIn("uid=0", self.login("first", "sudo -n id"))
        self.assertIn("Permission denied", self.login("second", "true", 255))
        # As an installation leaves it.
        self.stack.on("web1", f"""cd ~keeper; install -d -m 700 -o keeper .ssh
            echo '{self.keys["first"]}' | install -m 600 -o keeper /dev/stdin .ssh/authorized_keys""")
        self.stack.release(("fleet.yaml", self.keys["first"], self.keys["second"]), ("fleet.yaml", "1024", "2048"))
        said = self.stack.type("imagegen lab deploy web1 --yes")
        self.assertSays(said, f"loses access as keeper: {self.fingerprint('first')} first@my.example",
                        f"gains access as keeper: {self.fingerprint('second')} second@my.example")
        self.assertSays(self.stack.roll_back(status=1), "ND051", self.fingerprint("first"))
        self.assertIn("Permission denied", self.login("first", "true", 255))
        self.assertIn("uid=0", self.login("second", "sudo -n id"))
        self.assertEqual(self.stack.on("web1", "cat /proc/sys/net/core/somaxconn"), "2048")

    def test_6_the_key_of_the_examples_is_refused_outside_the_lab(self):
        self.stack.type("git clone -q . ../servers; cd ../servers; imagegen secrets shop; imagegen build shop")
        self.assertSays(self.stack.type("cd ../servers; imagegen deploy shop --offline", 1), "RO103", "fleet.yaml", "1 error")
        self.stack.type("cd ../servers; sed -i /operator:/d profiles/shop/fleet.yaml; imagegen deploy shop --offline")

    def test_7_a_rollback_past_a_one_way_task_takes_a_waiver(self):
        before = self.release_of("web1")
        task = """  price: {when: before-rollout, one-way: true, script: cd /opt/app && python3 -B price.py}\n"""
        (self.stack.profiles / "app/price.py").write_text("import shop\nshop.query('alter table items add price int')\n")
        version = self.stack.release(("services/app.yaml", "tasks:\n", "tasks:\n" + task))
        self.assertSays(self.stack.type("imagegen lab deploy web1 --yes"), "task app.price is one-way")
        self.assertEqual(self.sql("select count(price) from items"), "0")
        said = self.stack.roll_back(status=1)
        self.assertSays(said, "the one-way task app.price has run")
        self.assertEqual(self.release_of("web1"), version)
        self.stack.follow(said, "--skip")
        self.assertEqual(self.release_of("web1"), before)
        self.assertIn(" items", self.page("web1"))
        self.stack.edit("services/app.yaml", task, "")
        (self.stack.profiles / "app/price.py").unlink()

    def test_8_files_leave_the_profile_and_that_of_the_package_returns(self):
        service = self.stack.profiles / "services/nginx.yaml"
        service.write_text(re.sub(r"credentials:.*\nfiles:\n( .*\n)+", "", service.read_text()))
        self.stack.release(("services/nginx.yaml", "path: /health", "path: /"))
        self.stack.type("imagegen lab deploy web1 --yes")
        self.assertIn("Welcome to nginx", self.page("web1", options="-H 'Host: till'"))
        self.assertEqual(self.stack.on("web1", "dpkg --verify nginx-common | sed -n /etc/p; ls -A /etc/nginx/conf.d"), "")

    def test_9_an_edited_file_of_a_package_stays(self):
        self.stack.on("web1", f"echo '# mine' >>{SITE}")
        self.stack.release(("services/nginx.yaml", "ports:", f"files: {{site: {{path: {SITE}, text: '# ours'}}}}\nports:"))
        self.assertSays(self.stack.type("imagegen lab deploy web1 --yes", 1), "ND040", SITE)
        self.assertEqual(self.stack.on("web1", f"tail -n 1 {SITE}"), "# mine")

    def test_9_then_the_shop_serves_after_eject_and_a_reboot(self):
        self.stack.type("imagegen lab eject db1 web2 --yes")
        self.stack.type("imagegen lab off db1 web2; imagegen lab on db1 web2")
        self.assertIn(" items", self.page("web2", options="--fail --retry 60 --retry-delay 1 --retry-all-errors"))
        self.stack.on("db1", "systemctl start postgresql-dump.service; nft list table inet imagegen")
        for node in "db1", "web2":
            self.assertNeedsNoInstaller(node)
            self.assertEqual(self.stack.on(node, "systemctl --failed --no-legend"), "")
