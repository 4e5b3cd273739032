"""Services with `container`, run by Debian's Podman."""

import json
import os
import re
import textwrap
import time

import oci
from hosts import DEBIAN, RELEASES
from lab import ROOT, eventually, figure
from projects import ProjectCase

LAYERS = "ls -d /var/lib/containers/*/overlay/*/diff | wc -l"
START = """#!/bin/sh
echo "starting $(cat /www/word)" >/dev/stderr
[ "$(cat /www/word)" != broken ] || exit 1
cat /www/word >>/data/starts && exec httpd -f -h /www -p "$1"
"""
APP = """service: app
container: {archive: ../../app.tar}
command: [{port: web}]
ports: {web: {tcp: 80, from: [clients]}}
state: {data: {at: /data}}
credentials: {token: {secret: token}}
environment: {TOKEN_FILE: {secret: token}, DATA: {state: data}, PATH: "/bin:/it's mine"}
files: {config: {path: /etc/app/config, text: "@TOKEN@", fill: {"@TOKEN@": {secret-value: token}}}}
validate: [test, -e, /www/word]
start: {restart-delay: 100ms, timeout: 10s}
health: {live: {command: [test, -s, /data/starts]}, ready: {http: web, path: /word}, steady: 0s}
tasks:
  migrate: {when: before-rollout, script: 'cat /www/word >>"$DATA/migrations"'}
  show: {script: 'id -u; cat "$TOKEN_FILE" /etc/app/config | grep -c .; echo "$PATH" "$@"; grep -E "CapEff|NoNewPrivs" /proc/self/status'}
  as-root: {run-as: root, script: 'id -u; touch /data/roots'}
  slow: {timeout: 1s, script: 'sleep 777'}
  nightly: {schedule: "2099-01-01", script: 'touch /data/nightly'}
"""
# As database images do, it starts as root, takes its directory and becomes a user.
STORE_START = "#!/bin/sh\nchown app /var/lib/store && exec su app -c 'touch /var/lib/store/table && exec httpd -f -h /etc -p 5432'\n"
STORE = """service: store
container: {archive: ../../store.tar}
ports: {sql: {tcp: 5432, from: [local]}}
state: {data: 1MiB}
start: {restart-delay: 100ms}
health: {ready: {tcp: sql}, steady: 0s}
"""
PROGRAM = """service: app
program: {sh: {path: /bin/sh}}
command: [{program: sh}, -c, 'echo program >>"$STATE_DIRECTORY/starts" && exec sleep infinity']
state: {data: 1MiB}
sandbox: {preset: application}
health: {steady: 1s}
"""
JOB = """service: app
container: {archive: ../../app.tar, user: "4321", entrypoint: [sh, -c]}
command: ['{ cat "$0/index"; echo "$1"; ulimit -n; } >seen && echo job done', {file: pages}, {env: WORDS}]
environment: {WORDS: a%b $c}
start: {type: oneshot}
files: {pages: {source: ../../pages}}
writes: [/srv/made, /srv/own]
working-directory: /srv/made
limits: {nofile: 2345}
"""
FLEET = """fleet: {schema: 1, name: shop, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks: {main: {}}
secrets: {token: {kind: hex32}}
defaults: {firewall: true, services: [app, store], first-boot: {enable: false}}
"""
QUADLET = """service: app
packages: [podman]
existing-unit: app
ports: {web: {tcp: 80, from: [clients]}}
files:
  root: {source: ../../root, path: /opt/app/root}
  quadlet:
    path: /etc/containers/systemd/app.container
    text: |
      [Container]
      Rootfs=/opt/app/root:O
      Exec=/busybox httpd -f -h /
      Network=host
health: {ready: {http: web, path: /word}, steady: 0s}
"""


class HostCase(ProjectCase):
    # How Podman is called for the store that has the app.
    version, podman = DEBIAN, "podman"

    def setUp(self):
        self.make({"profiles/shop/fleet.yaml": FLEET, "profiles/shop/services/app.yaml": APP, "profiles/shop/services/store.yaml": STORE,
                   "profiles/shop/nodes/web1.yaml": f"node: web1\naddresses: {{main: 10.10.0.11}}\ntarget: {{distribution: debian, version: '{self.version}'}}\n"})
        self.sequence, self.ids = 0, {}
        self.store = oci.Image({"start": STORE_START}, Cmd=["/start"], Volumes={"/var/lib/store": {}}).save(self.project / "store.tar")
        self.addCleanup(self.type, "imagegen lab down")

    def on(self, script):
        (self.project / "script").write_text(script)
        return self.type('imagegen lab exec --on web1 -- bash -ec "$(cat script)"').strip()

    def image(self, word, **files):
        image = oci.Image({"start": START, "www/": "", "www/word": word + "\n", "data/": "", "data/seed": word} | files,
                          Entrypoint=["/start"], User="app")
        self.ids[word] = image.save(self.project / "app.tar").id

    def deploy(self, succeeds=True, options=""):
        self.sequence += 1
        self.type(f"sed -i 's/version: .*, epoch/version: 0.{self.sequence}.0, sequence: {self.sequence}, epoch/' profiles/shop/fleet.yaml")
        return self.type(f"{'' if succeeds else '! '}imagegen lab deploy shop --yes {options}")

    def word(self):
        return self.get("word").strip()

    def get(self, path=""):
        return self.type(f"imagegen lab exec -- curl -fsS --noproxy '*' http://web1/{path}")

    def power_cut(self):
        self.type("imagegen lab off web1; imagegen lab on web1")
        self.on("systemctl is-system-running --wait")
        eventually(lambda: "listening" in self.on("! ss -Hltn sport :80 | grep -q . || echo listening"))

    def stored(self):
        return set(self.on(f"{self.podman} images --no-trunc --quiet; podman images --no-trunc --quiet").replace("sha256:", "").split())


class Waiting(HostCase):
    def test_a_container_waits_for_a_check_that_runs_in_another(self):
        self.image("one")
        services = self.project / "profiles/shop/services"
        store = STORE.replace("{tcp: sql}", "{command: [test, '!', -e, /var/lib/store/busy]}").replace("100ms", "100ms, timeout: 20s")
        (services / "store.yaml").write_text(store)
        (services / "app.yaml").write_text(re.sub("files: .*", "requires: [store.healthy]", APP))
        # With first-boot steps, first-boot.json lacks this check.
        self.type("sed -i 's/enable: false/enable: true/' profiles/shop/fleet.yaml; imagegen lab up")
        self.deploy()
        self.on("touch /var/lib/store/busy; systemctl restart --no-block app")
        eventually(lambda: self.on("journalctl -o cat -u app-awaits-store | grep -c 'ended with 1' || true") != "0")
        self.assertEqual(self.on("systemctl is-active app || true"), "inactive")
        self.on("rm /var/lib/store/busy")
        eventually(lambda: self.on("systemctl is-active app || true") == "active")


class Migrations(HostCase):
    """A release starts the service that a migration requires first, and holds the migration's own service back."""

    def require_store(self):
        app = APP.replace('text: "@TOKEN@"', 'text: "store @TOKEN@"').replace("cat /www/word >>", "cut -c-5 /etc/app/config >>")
        (self.project / "profiles/shop/services/app.yaml").write_text(app + "requires: [store]\n")

    def test_the_migration_of_a_first_release_has_its_file_with_a_secret(self):
        self.image("one")
        self.require_store()
        self.type("imagegen lab up")
        self.deploy()
        self.assertEqual(self.on("cat /var/lib/app/migrations"), "store")

    def test_the_migration_of_a_release_that_adds_the_service_has_the_new_file(self):
        self.image("one")
        self.type("sed -i 's/app, store/app/' profiles/shop/fleet.yaml; imagegen lab up")
        self.deploy()
        self.require_store()
        self.type("sed -i 's/\\[app]/[app, store]/' profiles/shop/fleet.yaml")
        self.deploy()
        self.assertEqual(self.on("cat /var/lib/app/migrations").split(), ["one", "store"])


class Life(HostCase):
    drills = "closed-ports crash"

    def test_the_life_of_two_containers(self):
        self.image("one")
        self.type("imagegen lab up")
        self.assertIn("installs catatonit, podman", self.deploy())
        self.assertEqual(self.word(), "one")
        self.assertIn("starting one", self.type("imagegen lab logs app"))
        for step in (self.tasks_run_in_the_container, self.secrets_stay_out_of_the_store, self.a_new_top_layer_is_all_that_travels,
                     self.a_broken_image_goes_back, self.a_full_disk_changes_nothing, self.data_outlives_a_power_cut,
                     self.a_rollback_needs_no_store, self.only_kept_images_remain, self.drills_pass, self.a_dropped_container_stops_cleanly,
                     self.remove_takes_only_our_images):
            started = time.monotonic()
            step()
            figure(f"{step.__name__} seconds", round(time.monotonic() - started))

    def tasks_run_in_the_container(self):
        shown = r"(?s)1234\n.*2\n.*/bin:/it's mine a b\n.*CapEff:\s+0+400\n.*NoNewPrivs:\s+1"
        self.assertRegex(self.type("imagegen lab run web1 app.show -- a b"), shown)
        self.exec_runs_in_the_container()
        self.assertRegex(self.type("imagegen lab run web1 app.as-root"), r"(?m)\b0$")
        self.assertIn("killed after 1 s", self.type("! imagegen lab run web1 app.slow"))
        self.assertEqual(self.on("grep -lszx '77[7]' /proc/*/cmdline || true"), "")
        self.on("systemctl stop app; systemctl start app-nightly")
        self.assertEqual(self.on("systemctl show -P ActiveState app; stat -c %u /var/lib/app/{nightly,roots} /var/lib/store/table").split(),
                         ["inactive", "1234", "0", "1234"])
        self.assertRegex(self.type("imagegen lab run web1 app.show -- a b"), shown)
        self.exec_runs_in_the_container()
        self.on("systemctl start app")

    def exec_runs_in_the_container(self):
        self.assertEqual(self.type("""echo in | imagegen lab exec app -- sh -c 'cat; id -u; echo "$DATA"; exit 7' || echo $?"""), "in\n1234\n/data\n7\n")

    def secrets_stay_out_of_the_store(self):
        """Podman 4.3 cannot keep a variable out of it, and `check` says so."""
        if self.version != "12":
            self.type("sed -i 's/^environment: {/&TOKEN: {secret-value: token}, /' profiles/shop/services/app.yaml")
            self.assertNotIn("FL113", self.deploy())
            self.podman = "podman " + self.on("cat /var/lib/imagegen/images/*.transient")
            self.type("imagegen lab run web1 app.show")
            self.assertEqual(self.type("""imagegen lab exec app -- sh -c 'echo "$TOKEN"'""").strip(), self.on("cat /etc/app/config"))
        self.assertEqual(self.on("find /var/lib/containers /proc/[0-9]*/cmdline -type f -not -path '*/merged/*' -print0 |"
                                 "xargs -0 grep -lsFf /etc/app/config || true"), "")

    def a_new_top_layer_is_all_that_travels(self):
        received = "cat /proc/net/dev | awk '$1 != \"lo:\" && NR > 2 { sum += $2 } END { print sum }'"
        before, store = int(self.on(received)), self.on("systemctl show -P InvocationID store")
        self.image("two")
        self.deploy()
        sent = int(self.on(received)) - before
        figure("bytes for a new top layer", sent)
        self.assertLess(sent, 200_000)
        self.assertEqual((self.word(), self.on("systemctl show -P InvocationID store")), ("two", store))
        self.assertEqual(self.on("cat /var/lib/app/migrations").split(), ["one", "two"])
        self.assertEqual(self.on("stat -c '%u %a' /var/lib/app{,/seed}; cat /var/lib/app/seed"), "1234 700\n1234 644\none")

    def a_broken_image_goes_back(self):
        self.image("broken")
        self.assertIn("starting broken", self.deploy(succeeds=False))
        self.assertEqual(self.word(), "two")
        self.assertNotIn(self.ids["broken"], self.stored())
        self.type("imagegen lab status")
        oci.Image({}).save(self.project / "app.tar")
        self.assertIn("app refuses it", self.deploy(succeeds=False))

    def a_full_disk_changes_nothing(self):
        self.image("large", noise=os.urandom(2_000_000))
        run = self.on("systemctl show -P InvocationID app")
        # Each layer passes through this directory.
        self.on("mount -t tmpfs -o size=1M none /var/tmp")
        self.assertRegex(" ".join(self.deploy(succeeds=False).split()), "Podman cannot unpack the image: .*no space left on device")
        self.assertEqual((self.word(), self.on("systemctl show -P InvocationID app")), ("two", run))

    def a_rollback_needs_no_store(self):
        self.on(f"{self.podman} rmi --all --force; podman rmi --all --force")
        self.type("imagegen lab rollback shop --yes")
        self.assertEqual(self.word(), "one")

    def data_outlives_a_power_cut(self):
        before, layers = self.on("cat /var/lib/app/starts").split(), self.on(LAYERS)
        self.power_cut()
        self.assertEqual((self.word(), self.on("cat /var/lib/app/starts").split()), ("two", [*before, "two"]))
        self.assertIn("one", before)
        self.assertEqual(self.on(LAYERS), layers)

    def only_kept_images_remain(self):
        # The host has an image of its own, and has got one of the next releases by itself.
        self.own = set()
        for word in "own", "three":
            self.image(word)
            (self.project / "script").write_text("mkdir /tmp/i; tar -x -C /tmp/i; podman untag $(podman pull -q oci:/tmp/i); rm -r /tmp/i")
            self.type('imagegen lab exec --on web1 -- bash -ec "$(cat script)" <app.tar')
            self.own.add(self.ids[word])
        self.on("".join(f"podman tag {image} localhost/own:{image[:8]};" for image in self.own))
        for word in "three", "four", "five":
            self.image(word)
            self.deploy()
        self.assertEqual(self.stored(), {self.ids[word] for word in ("one", "four", "five")} | {self.store.id} | self.own)
        self.image("six")
        self.deploy()
        self.assertEqual(self.stored(), {self.ids[word] for word in ("four", "five", "six")} | {self.store.id} | self.own)

    def drills_pass(self):
        self.assertRegex(self.type(f"imagegen lab drill {self.drills}"), "5432")

    def a_dropped_container_stops_cleanly(self):
        self.type("sed -i 's/app, store/store/' profiles/shop/fleet.yaml")
        self.deploy()
        self.assertEqual(self.on("systemctl is-system-running; ls /run/imagegen-containers").split(), ["running", "store"])

    def remove_takes_only_our_images(self):
        said = self.type("imagegen lab remove web1 --yes")
        for data in "/var/lib/store", "/var/lib/app":
            self.assertIn(data, said)
        self.assertEqual((self.stored(), self.on("podman ps --all --quiet; ls /run/imagegen-containers; ls /var/lib/store")), (self.own, "table"))


class Debian13(Life):
    version, drills = "13", f"{Life.drills} update bad-release"

    def test_the_first_release_starts_the_unit_of_its_own_quadlet(self):
        (self.project / "profiles/shop/services/app.yaml").write_text(QUADLET)
        self.type("sed -i 's/app, store/app/' profiles/shop/fleet.yaml; mkdir root; cp /bin/busybox root; echo one >root/word; git init -q; git add root")
        self.type("imagegen lab up")
        self.deploy()
        self.assertEqual(self.word(), "one")
        self.power_cut()
        self.assertEqual(self.word(), "one")
        self.type("imagegen lab status")


class Password(HostCase):
    """The store knows its password only from a task in its running container, and the app exits with another one."""

    LOG_IN = 'wget -qO- http://127.0.0.1:5432/password | cmp - "$TOKEN_FILE"'

    def test_a_new_one_reaches_the_store_before_the_app_and_goes_back_with_the_app(self):
        reads = {"credentials": {"token": {"secret": "token"}}, "environment": {"TOKEN_FILE": {"secret": "token"}}}
        services = {
            "store": {"ports": {"sql": {"tcp": 5432, "from": ["local"]}}, "health": {"ready": {"tcp": "sql"}, "steady": "0s"},
                      "state": {"data": {"at": "/data"}},
                      "tasks": {"accounts": {"when": "after-rollout", "script": 'pidof httpd && cat "$TOKEN_FILE" >/data/password'}}},
            "app": {"ports": {"web": {"tcp": 80, "from": ["clients"]}}, "health": {"ready": {"http": "web", "path": "/word"}, "steady": "0s"},
                    "requires": ["store"], "command": [{"port": "web"}], "state": {"data": {"at": "/data"}}, "start": {"restart-delay": "100ms"},
                    "tasks": {"migrate": {"when": "before-rollout", "script": self.LOG_IN}}}}
        for name, keys in services.items():
            service = {"service": name, "container": {"archive": f"../../{name}.tar"}} | reads | keys
            (self.project / f"profiles/shop/services/{name}.yaml").write_text(json.dumps(service))
        oci.Image({}, Cmd=["httpd", "-f", "-h", "/data", "-p", "5432"]).save(self.project / "store.tar")
        start = START.replace("\n", f"\n{self.LOG_IN} || exit\n", 1)
        replace, known = "imagegen lab secrets replace token", lambda: self.on("cat /var/lib/store/password")
        self.image("one", start=start)
        self.type("imagegen lab up")
        self.deploy()
        passwords = [known()]
        self.assertIn("with task store.accounts", self.type(f"{replace}; imagegen lab deploy shop --secrets-only --yes"))
        passwords.append(known())
        self.image("two", start=start)
        self.type(replace)
        self.assertRegex(self.deploy(), r"(?s)runs task store.accounts.*runs task app.migrate")
        passwords.append(known())
        self.assertEqual((self.word(), len(set(passwords))), ("two", 3))
        self.image("broken", start=start)
        self.type(replace)
        offered = re.search(r"if the new value of token is the cause, `([^`]*)`", " ".join(self.deploy(succeeds=False).split()))
        self.assertEqual((self.word(), known()), ("two", passwords[-1]))
        self.type(f"{offered[1]} --yes")
        self.assertIn("nothing to do", self.type("imagegen lab deploy shop --secrets-only --yes"))
        plan = self.type(f"{replace}; imagegen lab deploy shop --secrets-only --dry-run")
        self.assertIn("not yet: task store.accounts, which waits until this release runs on web1", plan)
        self.assertRegex(self.type("imagegen lab deploy shop --secrets-only --format json --dry-run"), r'"postponedTasks": ?\[\s*"store.accounts"\s*\]')


class Guide(HostCase):
    """Debian's PostgreSQL stands in for the published image: it has the same superuser, and trusts its socket too."""

    def test_its_task_gives_postgresql_the_new_password(self):
        task = textwrap.dedent(re.search(r"(?s)script: \|\n( +psql .*? SQL\n)", (ROOT / "docs/apps/containers.md").read_text())[1])
        self.type("imagegen lab up --preinstall postgresql")
        major = RELEASES[self.version].postgresql
        self.on(f"""systemctl start postgresql@{major}-main; cd /; runuser -u postgres -- sh -ec 'createuser --superuser shop; createdb shop'
                   sed -i '/^local/s/peer/trust/' /etc/postgresql/{major}/main/pg_hba.conf; systemctl reload postgresql@{major}-main""")
        log_in = "for word in first second; do PGPASSWORD=$word psql -At -h 127.0.0.1 -U shop -c \"select '$word'\" 2>/dev/null || true; done"
        for word in "first", "second":
            self.on(f"export POSTGRES_PASSWORD_FILE=/run/password; printf {word} >/run/password\n{task}")
            self.assertEqual(self.on(log_in), word)


class Seeds(HostCase):
    def test_only_a_missing_directory_is_filled_and_only_from_the_image(self):
        self.type("""sed -i 's|^state: {|&kept: {path: kept, at: /kept}, linked: {path: linked, at: /link/apt}, |' profiles/shop/services/app.yaml
            sed -i 's/app, store/app/' profiles/shop/fleet.yaml; imagegen lab up""")
        oci.Image({"data/": "", "data/seed": "refused"}).save(self.project / "app.tar")
        self.assertIn("app refuses it", self.deploy(succeeds=False))
        self.on("mkdir -p /var/lib/kept /var/lib/.app.filling/data/half")
        self.image("one", **{"kept/": "", "kept/seed": "", "link": "-> /../etc", "etc/apt/": "", "etc/apt/own": ""})
        self.deploy()
        self.assertEqual(self.on("cd /var/lib; find app kept linked -mindepth 1 | sort; find -maxdepth 1 -name '*.filling'; cat app/seed").split(),
                         ["app/migrations", "app/seed", "app/starts", "linked/own", "one"])
        self.assertEqual(self.on("rm /var/lib/linked/own; systemctl restart app; ls /var/lib/linked; podman image mount"), "")

    def test_a_restored_directory_stays_as_the_task_has_left_it(self):
        (self.project / "profiles/shop/services/store.yaml").write_text(
            "service: store\ntasks: {restore: {when: restore, run-as: root, script: 'echo old >$1/migrations'}}\n")
        self.image("one")
        self.type("imagegen lab up")
        self.deploy(options="--restore")
        self.assertEqual(self.on("cd /var/lib/app; ls; cat migrations").split(), ["migrations", "starts", "old", "one"])


class Ejected(HostCase):
    def test_containers_start_again_without_imagegen(self):
        self.image("one")
        self.type("imagegen lab up")
        self.deploy()
        self.type("imagegen lab eject web1 --yes")
        self.on("podman rmi --all --force")
        self.power_cut()
        self.assertEqual((self.word(), self.on("ls /var/lib/imagegen /etc/imagegen/current 2>/dev/null || true")), ("one", ""))


class Keys(HostCase):
    def test_a_program_becomes_a_container_and_a_program_again_with_its_data(self):
        service = self.project / "profiles/shop/services/app.yaml"
        self.type("sed -i 's/app, store/app/' profiles/shop/fleet.yaml; imagegen lab up")
        self.image("one")
        for text in PROGRAM, APP.replace("when: before-rollout,", "when: before-rollout, run-as: root,"), PROGRAM:
            service.write_text(text)
            self.deploy()
        self.assertEqual(self.on("cat /var/lib/app/starts").split(), ["program", "one", "program"])
        self.assertEqual(self.on("ls -A /run/imagegen-containers; podman ps --all --quiet; systemctl --failed --no-legend"), "")

    def test_a_job_gets_its_directories_and_limits_and_the_hosts_data_keeps_its_owner(self):
        (self.project / "profiles/shop/services/app.yaml").write_text(JOB)
        self.type("sed -i 's/app, store/app/' profiles/shop/fleet.yaml; mkdir pages; echo page >pages/index; git init -q; git add pages; imagegen lab up")
        self.on("install -d -m 755 -o 77 /srv/own; touch /srv/own/file; chown 77 /srv/own/file")
        oci.Image({}, Entrypoint=["/missing"]).save(self.project / "app.tar")
        self.deploy()
        self.assertEqual(self.on("cat /srv/made/seen; stat -c %u /srv/own /srv/own/file /srv/made").split(),
                         ["page", "a%b", "$c", "2345", "77", "77", "4321"])
        self.assertIn("job done", self.type("imagegen lab logs app"))
        self.assertRegex(self.type("script -qec \"imagegen lab exec app -- sh -c 'test -t 0 && echo terminal \\$PWD'\" /dev/null"), "terminal /srv/made")
