"""The example `shop` on one host: logins, a repository, faults, and another Debian. The tests of a class build on each other."""

import base64
import hashlib
import shutil

from hosts import DEBIAN
from lab import eventually
from shop import ShopCase
from stack import Stack

KEEPER = """service: keeper
program: {sh: {path: /bin/sh}}
command: [{program: sh}, -c, "exec sleep infinity"]
"""


class OneHost(ShopCase):
    """web1 alone, with the services of the example that a class names."""

    services = ("nginx", "app", "postgresql")
    debian = DEBIAN

    @classmethod
    def setUpClass(cls):
        cls.stack = Stack("shop", cls.addClassCleanup, cls.debian)
        for node in "db1", "web2":
            (cls.stack.profiles / f"nodes/{node}.yaml").unlink()
        cls.stack.edit("nodes/web1.yaml", "nginx, app", ", ".join(cls.services))
        cls.stack.edit("fleet.yaml", "  packages: [jq, htop]\n", "")
        cls.stack.edit("fleet.yaml", "[upgrades, ssh]", "[ssh]")

    @classmethod
    def write(cls, file, text):
        (cls.stack.profiles / file).write_text(text)

    def on(self, script, status=0):
        return self.stack.on("web1", script, status)

    def is_installed(self, package):
        return self.on(f"dpkg-query -W -f '${{db:Status-Status}}' {package}", None) == "installed"


class Units(OneHost):
    """Units that the host runs before imagegen comes."""

    services = ("keeper",)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.write("services/keeper.yaml", KEEPER)
        cls.stack.up("--package nginx")

    def sshd_policy(self):
        """Over a new connection."""
        return self.stack.type("imagegen lab exec -- ssh web1 sshd -T | grep ^password")

    def test_1_sshd_outlives_a_first_release_that_fails(self):
        self.stack.release(("services/keeper.yaml", "exec sleep infinity", "exit 1"))
        self.assertSays(self.stack.deploy(status=1), "it rolled back, and has no release")
        self.assertIn("passwordauthentication yes", self.sshd_policy())
        self.stack.release(("services/keeper.yaml", "exit 1", "exec sleep infinity"))
        self.stack.deploy()
        self.assertIn("passwordauthentication no", self.sshd_policy())

    def test_2_a_release_that_locks_the_deployer_out_goes_back(self):
        before = self.release_of("web1")
        self.stack.release(("services/ssh.yaml", "PasswordAuthentication no", "DenyUsers root"))
        self.assertSays(self.stack.deploy("--confirm-within 20s", 1), f"it rolled back to release {before}")
        self.assertIn("passwordauthentication no", self.sshd_policy())
        self.stack.edit("services/ssh.yaml", "DenyUsers root", "PasswordAuthentication no")

    def test_3_sshd_outlives_its_service(self):
        self.stack.release(("fleet.yaml", "services: [ssh]", "services: []"))
        self.assertNotIn("stops ssh", self.stack.deploy())
        self.assertIn("passwordauthentication yes", self.sshd_policy())
        self.stack.type("imagegen lab off web1; imagegen lab on web1")
        self.assertIn("passwordauthentication yes", self.sshd_policy())

    def test_4_a_replaced_unit_stops_and_returns_with_a_rollback(self):
        self.on("apt-get -qq install --no-install-recommends nginx; systemctl start nginx")
        self.stack.release(("services/keeper.yaml", "command:", "ports: {http: {tcp: 80, from: [clients]}}\ncommand:"))
        self.assertSays(self.stack.deploy(status=1), "ND018", "replaces")
        self.stack.release(("services/keeper.yaml", "command:", "replaces: [nginx]\ncommand:"))
        self.assertSays(self.stack.deploy(), "stops nginx.service")
        self.assertEqual(self.on("systemctl is-active nginx", 3), "inactive")
        self.stack.type("imagegen lab off web1; imagegen lab on web1")
        self.assertEqual(self.on("systemctl is-active nginx", 3), "inactive")
        self.stack.roll_back()
        self.assertIn("Welcome to nginx", self.on("exec 3<>/dev/tcp/127.0.0.1/80; printf 'GET /\\r\\n' >&3; cat <&3"))
        self.assertEqual(self.on("systemctl is-enabled nginx"), "enabled")


class WayBack(OneHost):
    """`keeper` takes some seconds to become ready, and `saver` needs a file of its release to stop."""

    services = ("keeper", "saver")

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.write("services/keeper.yaml", KEEPER + """health:
  ready: {command: [/bin/sh, -c, 'find /run/systemd/units/invocation:keeper.service ! -newermt -8sec | grep -q .']}
  steady: 0s
""")
        cls.write("services/saver.yaml", KEEPER.replace("keeper", "saver") + """files: {note: {path: /etc/saver.conf, text: saved}}
unit: {Service: {ExecStop: +/bin/cp /etc/saver.conf /run/saved}}
""")
        cls.stack.up()

    def test_1_a_first_release_that_fails_stops_with_its_files(self):
        self.stack.release(("services/keeper.yaml", "exec sleep infinity", "exit 1"))
        self.assertSays(self.stack.deploy(status=1), "it rolled back, and has no release")
        self.assertEqual(self.on("cat /run/saved; rm /run/saved"), "saved")

    def test_2_deploy_ends_when_the_former_release_is_ready(self):
        good = self.stack.release(("services/keeper.yaml", "exit 1", "exec sleep infinity"), ("nodes/web1.yaml", "keeper, saver", "keeper"))
        self.stack.deploy()
        self.stack.release(("services/keeper.yaml", "exec sleep infinity", "exit 1"), ("nodes/web1.yaml", "keeper", "keeper, saver"))
        self.assertSays(self.stack.deploy(status=1), f"it rolled back to release {good}")
        self.stack.type("imagegen lab status")
        self.assertEqual(self.on("cat /run/saved"), "saved")

    def test_3_status_does_not_offer_the_release_that_has_failed(self):
        self.on("systemctl stop keeper")
        said = self.stack.type("imagegen lab status", 1)
        self.assertNotIn("lab deploy", said)
        self.stack.follow(self.stack.follow(said, "restart"), "--yes")
        self.stack.type("imagegen lab status")

    def test_4_a_dropped_service_stops_with_its_files(self):
        self.stack.release(("services/keeper.yaml", "exit 1", "exec sleep infinity"))
        self.stack.deploy()
        self.on("rm /run/saved")
        self.stack.roll_back()
        self.assertEqual(self.on("cat /run/saved"), "saved")

    def test_5_it_runs_again_if_the_switch_fails_or_is_killed_after_its_stop(self):
        self.stack.release(("services/saver.yaml", "ExecStop:", "ExecStopPost: -+/bin/sh /run/fault, ExecStop:"))
        self.stack.deploy()
        before = self.release_of("web1")
        self.stack.release(("nodes/web1.yaml", "keeper, saver", "keeper"),
                           ("services/keeper.yaml", "health:", "files: {note: {path: /etc/keeper.conf, text: new}}\nhealth:"))
        for fault in "touch /etc/keeper.conf", "systemctl kill --signal KILL imagegen-deploy":
            self.on(f"rm /run/saved; echo 'rm /run/fault; {fault}' >/run/fault")
            self.assertNotIn('"timestamp"', self.stack.deploy(status=1))
            eventually(lambda: self.on("systemctl is-active saver", None) == "active")
            self.assertEqual((self.on("rm -f /etc/keeper.conf; cat /run/saved"), self.release_of("web1")), ("saved", before))
        self.stack.deploy()
        self.assertEqual(self.on("systemctl is-active saver", None), "inactive")


class Repository(OneHost):
    """The package `greeter` comes from a signed repository in a directory of the host."""

    services = ("greeter",)
    place = "/srv/greeter-packages"
    unknown_key = {"12": "NO_PUBKEY", "13": "Missing key"}[DEBIAN]  # in the words of gpgv and sqv

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.work = cls.stack.directory / "packages"
        (cls.work / "keys").mkdir(parents=True, mode=0o700)
        cls.gpg = f"gpg --homedir {cls.work}/keys --batch --quiet"
        cls.addClassCleanup(cls.stack.type, f"gpgconf --homedir {cls.work}/keys --kill all")
        for name in "right", "wrong":
            cls.stack.type(f"""{cls.gpg} --passphrase '' --quick-generate-key {name}@my.example ed25519 sign never
                {cls.gpg} --armor --export {name}@my.example >{cls.stack.profiles}/{name}.asc""")
        cls.write("services/greeter.yaml", "service: greeter\npackages: [greeter]\nexisting-unit: greeter\n")
        source = f'repositories: {{own: {{url: "file:{cls.place}", suite: ./, key: wrong.asc}}}}\n'
        cls.stack.edit("fleet.yaml", "secrets:", source + "secrets:")
        cls.stack.up()
        cls.publish(1)

    @classmethod
    def publish(cls, version, program="/bin/sleep"):
        """Its scripts enable and restart the unit, as those of Debian's packages do."""
        tree, archive = cls.work / f"tree-{version}", cls.work / f"archive-{version}"
        control = f"Package: greeter\nVersion: {version}\nArchitecture: all\nMaintainer: operator@my.example\nDescription: waits\n"
        files = {
            "DEBIAN/control": control,
            "DEBIAN/postinst": "#!/bin/sh\ndeb-systemd-helper enable greeter.service\nsystemctl daemon-reload\n"
                               "deb-systemd-invoke restart greeter.service\n",
            "lib/systemd/system/greeter.service": "[Service]\nExecStart=/usr/bin/greeter infinity\n"
                                                  "[Install]\nWantedBy=multi-user.target\n"}
        for name, text in files.items():
            (tree / name).parent.mkdir(parents=True, exist_ok=True)
            (tree / name).write_text(text)
        (tree / "DEBIAN/postinst").chmod(0o755)
        (tree / "usr/bin").mkdir(parents=True)
        shutil.copy(program, tree / "usr/bin/greeter")
        archive.mkdir()
        cls.stack.type(f"dpkg-deb --root-owner-group --build {tree} {archive}/greeter.deb")
        package = (archive / "greeter.deb").read_bytes()
        index = f"{control}Filename: ./greeter.deb\nSize: {len(package)}\nSHA256: {hashlib.sha256(package).hexdigest()}\n"
        (archive / "Packages").write_text(index)
        cls.stack.type(f"""cd {archive}
            printf 'Date: %s\\nSHA256:\\n {hashlib.sha256(index.encode()).hexdigest()} {len(index)} Packages\\n' "$(date -Ru)" |
                {cls.gpg} --local-user right@my.example --clearsign >InRelease""")
        for file in archive.iterdir():
            content = base64.b64encode(file.read_bytes()).decode()
            cls.stack.on("web1", f"mkdir -p {cls.place}; echo {content} | base64 -d >{cls.place}/{file.name}")

    def version(self):
        return self.on("dpkg-query -W -f '${Version}' greeter")

    def test_1_a_wrong_key_is_refused_before_anything_switches(self):
        said = self.stack.deploy(status=1)
        self.assertSays(said, "ND048", self.place, self.unknown_key)
        self.assertFalse(self.is_installed("greeter"))
        self.assertIsNone(self.release_of("web1"))
        self.stack.release(("fleet.yaml", "wrong.asc", "right.asc"))
        self.stack.follow(said)
        self.assertEqual(self.version(), "1")

    def test_2_upgrade_takes_a_newer_package_and_restarts_its_service_alone(self):
        before = [self.process("web1", unit) for unit in ("greeter", "ssh")]
        self.publish(2)
        self.assertIn("nothing to do", self.stack.deploy())
        self.assertSays(self.stack.type("imagegen lab upgrade shop --yes"), "an upgrade is not rolled back")
        self.assertEqual(self.version(), "2")
        self.assertNotEqual(self.process("web1", "greeter"), before[0])
        self.assertEqual(self.process("web1", "ssh"), before[1])
        self.assertNotIn("RO104", self.stack.type("imagegen lab status"))

    def test_3_status_shows_a_replaced_program_and_a_restart_mends_it(self):
        self.on("cp /usr/bin/greeter /usr/bin/greeter.new; mv /usr/bin/greeter.new /usr/bin/greeter")
        said = self.stack.type("imagegen lab status")
        self.assertSays(said, "restart due: greeter", "RO104")
        self.stack.follow(said, " restart ")
        self.assertEqual(self.on(f"readlink /proc/{self.process('web1', 'greeter')}/exe"), "/usr/bin/greeter")
        self.assertNotIn("RO104", self.stack.type("imagegen lab status"))

    def test_4_a_service_that_fails_after_an_upgrade_is_reported_and_a_fixed_package_repairs_it(self):
        self.publish(3, "/bin/false")
        said = self.stack.type("imagegen lab upgrade shop --yes", 1)
        self.assertRegex(said, rf"RO020\]: web1 failed: greeter.service.*; it still runs release {self.release_of('web1')}, and keeps the upgraded packages")
        self.assertEqual(self.version(), "3")
        status = self.stack.type("imagegen lab status", 1)
        self.assertSays(status, "web1 has failed to restart greeter.service")
        self.assertNotIn("interrupted", status)
        self.publish(4)
        self.stack.follow(said, "upgrade")
        self.assertEqual(self.version(), "4")
        self.stack.type("imagegen lab status")

    def test_5_a_wrong_key_is_refused_although_apt_has_the_lists(self):
        before = self.release_of("web1")
        self.stack.release(("fleet.yaml", "right.asc", "wrong.asc"))
        self.assertSays(self.stack.deploy(status=1), "ND048", self.unknown_key)
        self.assertEqual(self.release_of("web1"), before)


class Faults(OneHost):
    """Each fault leaves the release that served, and names a command that works once the cause is gone."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.stack.edit("fleet.yaml", "  firewall:", "  packages: [tree]\n  firewall:")
        cls.stack.up()
        cls.first = cls.stack.deploy()

    def setUp(self):
        self.before = self.release_of("web1")

    def add(self, package):
        return self.stack.release(("fleet.yaml", "packages: [", f"packages: [{package}, "))

    def assertServes(self, version):
        self.assertEqual(self.release_of("web1"), version)
        self.assertIn("\n0 items", self.page("web1"))

    def refused(self, *texts):
        with self.no_request_fails("web1"):
            said = self.stack.deploy(status=1)
        self.assertSays(said, *texts)
        self.assertServes(self.before)
        return said

    def deploy_until_apt_has_unpacked(self):
        """apt then waits for as long as /run/hold is there."""
        hook = 'DPkg::Post-Invoke {"test ! -e /run/hold || touch /run/held; while test -e /run/hold; do sleep 0.2; done";};'
        self.on(f"rm -f /run/held; touch /run/hold; echo '{hook}' >/etc/apt/apt.conf.d/99hold")
        run = self.stack.start("imagegen lab deploy shop --yes")
        eventually(lambda: self.on("ls /run/held", None) == "/run/held")
        return run

    def test_1_the_app_and_its_database_start_on_one_node(self):
        self.assertRegex(self.first, r"(?s)web1: switches.*task postgresql.accounts.*task app.migrate.*all services ready")
        self.assertServes("0.1.0")

    def test_2_deploy_is_killed_during_apt(self):
        version = self.add("jq")
        with self.no_request_fails("web1"):
            self.deploy_until_apt_has_unpacked().kill()
            self.on("rm /run/hold")
            said = self.stack.type("imagegen lab status")
        self.assertServes(self.before)
        self.stack.follow(self.stack.follow(said), "--yes")
        self.assertServes(version)
        self.assertEqual(self.on("jq -n 1+1"), "2")

    def test_3_the_lock_of_dpkg_is_held(self):
        version = self.add("htop")
        holder = "import fcntl, time; file = open('/var/lib/dpkg/lock-frontend', 'w'); fcntl.lockf(file, fcntl.LOCK_EX)"
        self.on(f"""systemd-run -q --unit holder python3 -c "{holder}; open('/run/locked', 'w'); time.sleep(900)" """)
        eventually(lambda: self.on("ls /run/locked", None) == "/run/locked")
        try:
            said = self.refused("ND048", "Unable to acquire the dpkg frontend lock")
        finally:
            self.on("systemctl stop holder")
        self.stack.follow(said)
        self.assertServes(version)

    def test_4_a_package_does_not_exist(self):
        version = self.add("no-such-package")
        said = self.refused("ND048", "Unable to locate package no-such-package")
        self.stack.edit("fleet.yaml", "no-such-package, ", "")
        self.stack.follow(said, "deploy")
        self.assertServes(version)

    def test_5_the_disk_is_full(self):
        version = self.add("sl")
        self.on("mount -t tmpfs -o size=4k none /usr/games; head -c 4096 /dev/zero >/usr/games/ballast")
        said = self.refused("ND048", "No space left on device")
        self.on("umount /usr/games")
        self.stack.follow(said)
        self.assertServes(version)
        self.assertTrue(self.is_installed("sl"))

    def test_6_a_migration_fails(self):
        statement = 'query("alter table itmes add if not exists price int")\n'
        version = self.stack.release(("app/migrate.py", 'text)")\n', 'text)")\n' + statement))
        said = self.refused("app.migrate", 'relation "itmes" does not exist')
        self.stack.edit("app/migrate.py", "itmes", "items")
        self.stack.follow(said)
        self.assertServes(version)
        self.assertEqual(self.sql("select count(price) from items", "web1"), "0")

    def test_7_a_one_way_task_guards_its_data_after_it_has_left_the_profile(self):
        task = "  once: {when: before-rollout, one-way: true, script: 'true'}\n"
        self.stack.release(("services/app.yaml", "tasks:\n", "tasks:\n" + task))
        self.stack.deploy()
        version = self.stack.release(("services/app.yaml", task, ""))
        self.stack.deploy()
        said = self.stack.type(f"imagegen lab rollback shop {self.before} --yes", 1)
        self.assertSays(said, "ND049", "app.once")
        self.assertServes(version)

    def test_8_packages_stay_after_a_rollback_and_their_units_do_not_start(self):
        self.add("memcached")
        self.stack.deploy()
        eventually(lambda: self.on("systemctl is-active memcached", None) == "active")
        self.assertSays(self.stack.roll_back(), "packages stay: memcached")
        self.power_cycle()
        self.assertServes(self.before)
        self.assertTrue(self.is_installed("memcached"))
        self.assertEqual(self.on("systemctl is-active memcached", 3), "inactive")

    def test_9_the_power_fails_during_apt(self):
        version = self.add("cron")
        run = self.deploy_until_apt_has_unpacked()
        self.stack.type("imagegen lab off web1")
        run.kill()
        self.power_cycle()
        self.assertServes(self.before)
        self.stack.follow(self.stack.follow(self.stack.type("imagegen lab status")), "--yes")
        self.assertServes(version)
        self.stack.roll_back()
        self.assertEqual(self.on("systemctl is-enabled cron", 1), "disabled")
        self.assertEqual(self.on("systemctl is-active cron", 3), "inactive")

    def test_9_the_release_after_a_power_cut_does_without_the_package(self):
        self.add("at")
        run = self.deploy_until_apt_has_unpacked()
        self.stack.type("imagegen lab off web1")
        run.kill()
        self.power_cycle()
        eventually(lambda: self.on("systemctl is-active atd", None) == "active")
        self.stack.release(("fleet.yaml", "packages: [at, ", "packages: ["))
        self.stack.deploy()
        self.assertEqual((self.on("systemctl is-enabled atd", 1), self.on("systemctl is-active atd", 3)), ("disabled", "inactive"))

    def power_cycle(self):
        self.stack.type("imagegen lab off web1; imagegen lab on web1")
        self.page("web1", options="--fail --retry 60 --retry-delay 1 --retry-all-errors")


class Debian12(OneHost):
    debian = "12"

    def test_the_shop_starts_and_reloads(self):
        self.stack.up()
        self.stack.deploy()
        self.assertIn("\n0 items", self.page("web1"))
        self.assertRegex(self.sql("show server_version", "web1"), r"^15\.")
        self.stack.release(("files/site.conf", "  location", "  add_header X-Shop open;\n  location"))
        with self.no_request_fails("web1"):
            self.stack.deploy()
        self.assertIn("X-Shop: open", self.page("web1"))
        self.on("systemctl start postgresql-dump.service")
        self.assertIn("postgresql.dump succeeded", self.stack.type("imagegen lab status"))
