"""What a host had before imagegen stays or returns, a task writes as its service, and imagegen can leave."""

import re

from lab import eventually
from shop_hosts import OneHost

SERVER = """#!/usr/bin/python3
import http.server, os

class Album(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == "/upload":
            import storage
            storage.add(os.environ["DATA"])
        self.send_response(200)
        self.end_headers()

http.server.HTTPServer(("", 8000), Album).serve_forever()
"""
STORAGE = """import glob

def add(data):
    for directory in [data + "/uploads", *glob.glob(data + "/made-*")]:
        open(directory + "/photo", "w").close()
"""
ALBUM = """service: album
program: {server: {source: album, executable: server.py}}
command: [{program: server}]
working-directory: /opt/album
ports: {web: {tcp: 8000, from: [peers]}}
state: {data: 1MiB}
environment: {DATA: {state: data}}
sandbox: {preset: application}
health: {ready: {http: web, host: localhost, path: /}, steady: 0s}
tasks:
  migrate: {when: before-rollout, run-as: service, script: 'test ! -L "$DATA"; mkdir -p "$DATA/made-1"'}
  prepare: {when: after-rollout, run-as: service, script: 'mkdir -p "$DATA/uploads"'}
  nightly: {schedule: "03:00", run-as: service, script: 'test ! -L "$DATA"; mkdir -p "$DATA/made-at-night"'}
  archive: {schedule: "04:00", run-as: root, environment: {FROM: {state: data, as: "-P {path}/"}}, script: 'tar -cf /run/album.tar $FROM'}
  write: {run-as: service, script: 'test ! -L "$DATA"; mkdir "$DATA/made-$1"; cat >"$DATA/made-$1/photo"; id -u'}
"""
# A daemon of the host. /run/motto.seen is what it has read.
BY_HAND = """printf '%s\\n' '[Service]' 'ExecStartPre=/bin/cp /etc/motto.conf /run/motto.seen' 'ExecStart=/bin/sleep infinity' \\
        'ExecReload=/bin/cp /etc/motto.conf /run/motto.seen' '[Install]' WantedBy=multi-user.target >/lib/systemd/system/motto.service
    echo mine >/etc/motto.conf; systemctl enable --quiet --now motto
    install -d -m 751 -o games -g games /var/lib/motto; install -o games /etc/motto.conf /var/lib/motto/data"""
MOTTO = """service: motto
existing-unit: motto
files: {conf: {path: /etc/motto.conf, text: ours}}
state: {data: 1MiB, more: {path: motto-more, size: 1MiB}}
reload: true
health: {steady: 0s}
tasks:
  drain: {when: before-update, also-before: [restart], run-as: root, script: echo drain >>/run/steps}
  dump: {when: before-update, run-as: root, script: echo dump >>/run/steps}
  undrain: {when: after-update, run-as: root, script: 'test ! -e /run/stuck; echo undrain >>/run/steps'}
"""
# Like Sentinel, it writes what it has learnt when it stops.
LEARNER = """service: learner
user: learner
program: {sh: {path: /bin/sh}}
command: [{program: sh}, -c, "! grep -q broken /etc/learner/conf && exec sleep infinity"]
unit: {Service: {ExecStop: "+/bin/sed -i s/^follow.*/follow=learnt/ /etc/learner/conf"}}
credentials: {db: {secret: db-password}}
health: {steady: 1s}
files:
  conf:
    path: /etc/learner/conf
    text: |
      follow=first
      id=1
      password=@PASSWORD@
    fill: {"@PASSWORD@": {secret-value: db}}
    keep: [follow, id]
"""
EVERYTHING = r"""cd /; find etc opt usr/local root/.cache var/lib/imagegen -printf '%p %y %m %u %l\n' 2>/dev/null | sort;
    cat etc/hosts etc/motto.conf"""


class Album(OneHost):
    services = ("album",)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        (cls.stack.profiles / "album").mkdir()
        for file, text in {"album/server.py": SERVER, "album/storage.py": STORAGE, "services/album.yaml": ALBUM,
                           "services/motto.yaml": MOTTO, "services/learner.yaml": LEARNER}.items():
            cls.write(file, text)
        (cls.stack.profiles / "album/server.py").chmod(0o755)
        cls.stack.up()

    def upload(self):
        """The status of a request that writes into every directory of the tasks."""
        request = "import urllib.request as web; print(web.urlopen('http://localhost:8000/upload').status)"
        return self.on(f'python3 -c "{request}" 2>&1 | tail -n 1')

    def check_tasks_of_a_dynamic_user(self):
        self.assertEqual(self.upload(), "200")
        user = self.on("systemctl show -P UID album")
        self.assertEqual(self.stack.type("echo picture | imagegen lab run web1 write -- running").strip(), user)
        self.assertEqual(self.on("cat /var/lib/album/made-running/photo"), "picture")
        self.on("systemctl stop album")
        self.stack.type("imagegen lab run web1 write -- stopped </dev/null")
        self.on("systemctl start album; systemctl start album-nightly")
        eventually(lambda: self.upload() == "200")
        self.on("cd /var/lib/album; ls made-1/photo made-stopped/photo made-at-night/photo")
        self.assertIn("made-1/photo", self.on("systemctl start album-archive; tar -tf /run/album.tar"))
        self.assertIn("made-1/photo", self.stack.type("""imagegen lab exec album -- sh -c 'find "$DATA"'"""))

    def check_state_follows_its_user(self):
        self.stack.release(("services/album.yaml", "state:", "user: album\nstate:"), ("services/album.yaml", "made-1", "made-2"))
        # The new account has the working directory as its home.
        self.assertSays(self.stack.deploy(status=1), "RO202", "`HOME: /var/lib/album`")
        self.stack.release(("services/album.yaml", "environment: {DATA:", "environment: {HOME: /var/lib/album, DATA:"))
        self.stack.deploy()
        self.assertEqual(self.upload(), "200")
        self.stack.type("imagegen lab run web1 write -- static </dev/null")
        self.assertEqual(self.on("test -e /var/lib/album/made-2/photo; find /var/lib/album/ ! -user album"), "")


class Inverses(Album):
    """The tests build on each other."""

    services = ("album", "motto", "learner")

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.stack.on("web1", BY_HAND + "; apt-get -qq update; apt-get -qq install --no-install-recommends nftables sudo")
        cls.before = cls.stack.on("web1", EVERYTHING)
        cls.stack.deploy("--skip ND040")

    def steps(self):
        return self.on("cat /run/steps; rm /run/steps").split()

    def test_1_data_of_the_host_keeps_its_owner_and_mode(self):
        self.assertEqual(self.on("cd /var/lib; stat -c '%U %a' motto motto/data motto-more").split("\n"),
                         ["games 751", "games 755", "root 755"])
        self.stack.release(("services/learner.yaml", "user:", "state: {data: {path: motto, size: 1MiB}}\nuser:"),
                           ("services/motto.yaml", "data: 1MiB, ", ""))
        self.assertSays(self.stack.deploy(status=1), "ND063", "var/lib/motto", "user: games")
        self.assertEqual(self.on("stat -c '%U %a' /var/lib/motto"), "games 751")
        self.stack.edit("services/learner.yaml", "state: {data: {path: motto, size: 1MiB}}\n", "")

    def test_2_a_task_writes_as_its_service(self):
        self.check_tasks_of_a_dynamic_user()
        self.steps()
        self.stack.edit("services/motto.yaml", "state: {", "user: daemon\nstate: {data: 1MiB, ")
        self.check_state_follows_its_user()
        self.assertEqual(self.on("stat -c %U /var/lib/motto /var/lib/motto-more").split(), ["games", "daemon"])
        self.assertEqual(self.steps(), ["drain", "dump", "undrain"])

    def test_3_a_repaired_file_reaches_its_daemon(self):
        self.on("echo edited >/etc/motto.conf; systemctl reload motto")
        self.assertSays(self.stack.follow(self.stack.deploy(status=1), "--skip"), "reloads motto.service")
        self.assertEqual(self.on("cat /run/motto.seen"), "ours")

    def test_3_a_rollback_gives_a_reloading_daemon_a_newer_file(self):
        self.stack.release(("services/motto.yaml", "text: ours", "text: later"))
        self.stack.deploy()
        self.on("touch /run/motto.loaded")
        self.stack.type("imagegen lab rollback shop --yes")
        self.assertEqual(self.on("find -L /etc/motto.conf -newer /run/motto.loaded -exec cat {} +"), "ours")
        self.stack.release(("services/motto.yaml", "text: later", "text: ours"))
        self.stack.deploy()

    def test_4_tasks_surround_other_steps_and_the_next_deploy_runs_one_that_failed(self):
        self.on("rm -f /run/steps; touch /run/stuck")
        self.assertSays(self.stack.type("imagegen lab restart motto web1 --yes", 1), "failed in task motto.undrain")
        self.on("rm /run/stuck")
        self.stack.deploy()
        self.assertEqual(self.steps(), ["drain", "undrain"])
        self.assertIn("nothing to do", self.stack.deploy())

    def test_5_the_profile_wins_over_kept_lines_once_and_the_way_back_returns_them(self):
        conf = "grep -v password /etc/learner/conf"
        self.on("sed -i s/id=1/id=7/ /etc/learner/conf; systemctl restart learner")
        self.stack.release(("services/learner.yaml", "follow=first", "follow=second\n      broken"))
        said = self.stack.type("imagegen lab deploy shop --dry-run")
        self.assertSays(said, "/etc/learner/conf does not get the line `follow=second`", "RO131", "--overwrite-kept follow")
        self.stack.deploy("--overwrite-kept follow", 1)
        self.assertEqual(self.on(conf).split(), ["follow=learnt", "id=7"])
        self.assertEqual(self.steps(), ["drain", "dump", "undrain"])
        self.stack.release(("services/learner.yaml", "\n      broken", ""))
        self.stack.follow(self.stack.deploy(), "--overwrite-kept")
        self.assertEqual(self.on(conf).split(), ["follow=second", "id=7"])
        self.on("systemctl restart learner")
        self.assertEqual(self.on(conf).split(), ["follow=learnt", "id=7"])

    def test_6_a_dropped_service_runs_with_the_file_of_the_host_until_a_rollback(self):
        self.stack.release(("nodes/web1.yaml", "motto, ", ""))
        self.assertNotIn("no service restarts", self.stack.deploy())
        self.assertEqual(self.on("cat /run/motto.seen; systemctl is-active motto; ls -d /etc/motto.conf*").split(),
                         ["mine", "active", "/etc/motto.conf"])
        self.stack.type("imagegen lab rollback shop --yes")
        self.assertEqual(self.on("cat /etc/motto.conf.before-imagegen /run/motto.seen").split(), ["mine", "ours"])

    def test_7_remove_keeps_the_last_copy_of_a_secret_and_then_leaves_the_host_as_it_was(self):
        self.stack.type("imagegen lab secrets replace shop/db-password")
        said = self.stack.type("imagegen lab remove web1 --yes", 1)
        self.assertSays(said, "RO133", "db-password")
        self.assertEqual(self.upload(), "200")
        said = self.stack.follow(said, "--discard-secret")
        self.assertSays(said, "ends the login of operator: SHA256:", "ends the firewall rule: tcp dport { 8000 } drop",
                        "gets back its own /etc/motto.conf", "keeps the data in /var/lib/album")
        self.assertNotRegex(said, "ends the firewall rule: (?!.* dport )")
        # The accounts stay, and their tools keep a copy of the former files.
        self.assertEqual(*(re.sub(r"(?m)^etc/\w+- .*\n", "", text) for text in (self.on(EVERYTHING), self.before)))
        self.assertEqual(self.on("systemctl is-active album learner motto; cat /run/motto.seen; nft list tables").split(),
                         ["inactive", "inactive", "active", "mine"])
        self.assertEqual(self.on("systemctl list-units --all --no-legend 'album*' 'imagegen*'; ls /var/lib/album/uploads"), "photo")
        self.assertIn("nothing to do", self.stack.type("imagegen lab remove web1 --yes"))

    def test_8_the_host_takes_a_release_again_and_keeps_its_services_after_eject(self):
        self.stack.deploy()
        learner = self.process("web1", "learner")
        self.assertSays(self.stack.type("imagegen lab eject web1 --yes"), "restarts album.service")
        self.assertEqual(self.process("web1", "learner"), learner)
        self.assertEqual(self.upload(), "200")
        self.assertNeedsNoInstaller("web1")
        self.stack.type("imagegen lab off web1; imagegen lab on web1")
        eventually(lambda: self.upload() == "200")
        self.assertEqual(self.on("systemctl is-active learner album-nightly.timer; nft list tables").split("\n"),
                         ["active", "active", "table inet imagegen"])
        self.assertIn("nothing to do", self.stack.type("imagegen lab eject web1 --yes"))


class Debian13(Album):
    """Its systemd leaves the state of a dynamic user to `nobody`, and maps that."""

    debian = "13"

    def test_a_task_writes_as_its_service(self):
        self.stack.deploy()
        self.assertEqual(self.on("stat -c %U /var/lib/album/"), "nobody")
        self.check_tasks_of_a_dynamic_user()
        self.check_state_follows_its_user()
        self.stack.type("imagegen lab rollback shop --yes")
        self.assertEqual(self.upload(), "200")


class Drill(Album):
    services = ("motto",)

    def test_the_advice_for_an_existing_unit_that_stays_down_works(self):
        self.on(BY_HAND)
        self.stack.deploy("--skip ND040")
        said = self.stack.type("imagegen lab drill crash", 1)
        advice = re.search(r"give the service `(.*)`", " ".join(said.split()))[1]
        self.stack.release(("services/motto.yaml", "reload:", advice + "\nreload:"))
        self.assertNotIn("fewest ready: ;", self.stack.type("imagegen lab drill update crash"))
