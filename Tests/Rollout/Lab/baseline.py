"""A closed firewall, people, directories, links, absent files and the time zone, on hosts that had things of their own."""

import base64
import functools
import hashlib
import http.server
import json
import re
import socket
import subprocess
import threading
import urllib.request
from typing import ClassVar

from firewall import LISTENER
from lab import LabCase, eventually
from witness import works

ADDRESSES = {"node01": "10.77.0.11", "node02": "10.77.0.12", "node03": "10.77.0.13"}


class BaselineCase(LabCase):
    example, nodes, offered = "Tests/Rollout/Lab/fleets/bare", {"node01": ADDRESSES["node01"]}, ("nftables", "sudo", "tzdata")

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.sequence = 0
        cls.write()
        cls.lab.pin()

    @classmethod
    def write(cls, services=None, placement=None, secrets=None, **defaults):
        """Writes the profiles of the next release. Without `placement`, every node runs every service."""
        cls.sequence += 1
        services, top = services or {}, cls.lab.profiles
        (top / "services").mkdir(exist_ok=True)
        for path in (top / "services").iterdir():
            path.unlink()
        for name, service in services.items():
            (top / f"services/{name}.yaml").write_text(json.dumps({"service": name} | service, indent=1))
        for node, address in cls.nodes.items():
            (top / f"nodes/{node}.yaml").write_text(json.dumps({
                "node": node, "addresses": {"lan": address}, "access": {"ssh": address},
                "services": placement.get(node, []) if placement else list(services)}))
        (top / "fleet.yaml").write_text(json.dumps({
            "fleet": {"schema": 1, "name": "bare"}, "networks": {"lan": {"cidr": "10.77.0.0/24", "names": "dns"}},
            "release": {"version": f"0.{cls.sequence}.0", "sequence": cls.sequence, "epoch": "2026-01-01"}, "secrets": secrets or {},
            "defaults": {"target": {"distribution": "debian", "version": cls.debian}, "first-boot": {"enable": False}}
            | {key.replace("_", "-"): value for key, value in defaults.items()}}, indent=1))

    def on(self, script, node="node01"):
        return self.lab.on(node, "set -e; " + script).strip()

    def deploy(self, options="", status=0):
        """What the rollout says, without line breaks."""
        return re.sub(r"\s+", " ", self.lab.deploy(options, status))


def listener(*sockets):
    return {"program": {"python": {"path": "/usr/bin/python3"}}, "command": [{"program": "python"}, "/opt/listen.py", "0", *sockets],
            "packages": ["python3"], "sandbox": {"preset": "none"}, "user": "root"}


class Firewall(BaselineCase):
    nodes = ADDRESSES
    exporter = listener("tcp,0.0.0.0,9100", "tcp,0.0.0.0,80", "tcp,0.0.0.0,9094") | {
        "ports": {"metrics": {"tcp": 9100, "from": [{"each": "monitor"}]}, "web": {"tcp": 80, "from": ["clients"]}},
        "health": {"ready": {"tcp": "web"}, "steady": "0s"}}
    services: ClassVar = {
        "exporter": exporter, "monitor": {"files": {"targets": {"yaml": {"each": "exporter", "port": "metrics", "as": "{address}:{port}"}}}}}
    placement: ClassVar = {"node01": ["exporter"], "node02": ["monitor"]}

    def reachable(self, caller=None, ports=(22, 80, 7000, 9094, 9100)):
        if caller is None:
            return [port for port in ports if works(lambda port=port: socket.create_connection((ADDRESSES["node01"], port), 0.5).close())]
        probe = f"for port in {' '.join(map(str, ports))}; do ! timeout 1 bash -c \"</dev/tcp/{ADDRESSES['node01']}/$port\" || echo $port; done"
        return [int(port) for port in self.on(probe, caller).split()]

    def test_1_status_names_the_ports_that_stay_open_without_closed(self):
        self.lab.on("node01", "cat >/opt/listen.py", text=LISTENER)
        self.write(self.services, self.placement, firewall=True)
        self.deploy()
        self.on("systemd-run --unit legacy python3 /opt/listen.py 0 tcp,0.0.0.0,7000 tcp,127.0.0.1,7001 udp,0.0.0.0,40000")
        eventually(lambda: self.reachable() == [22, 80, 7000, 9094])
        self.assertEqual(self.reachable("node02"), [22, 80, 7000, 9094, 9100])
        self.assertEqual(self.reachable("node03"), [22, 80, 7000, 9094])
        said = re.sub(r"\s+", " ", self.lab.run("imagegen status bare"))
        self.assertIn("no service declares: tcp 7000 (legacy.service), tcp 9094 (exporter.service)", said)

    def test_2_closing_is_refused_for_each_listener_until_its_port_is_declared(self):
        self.write(self.services, self.placement, firewall="closed")
        said = self.deploy(status=1)
        self.assertCountEqual(re.findall(r"would cut off (\S+), which listens on (\w+) port (\d+)", said),
                              [("legacy.service", "tcp", "7000"), ("exporter.service", "tcp", "9094")])
        self.assertIn("add `port-9094: {tcp: 9094, from: [clients]}` to the `ports` of its service", said)
        self.assertIn("a service with `existing-unit: legacy.service`", said)
        self.assertEqual(self.reachable(), [22, 80, 7000, 9094])

        self.exporter["ports"]["port-9094"] = {"tcp": 9094, "from": ["local"]}
        self.write(self.services, self.placement, firewall="closed")
        self.assertIn("closes every port that no service declares", self.deploy("--skip ND068"))
        self.assertEqual([self.reachable(caller) for caller in (None, "node02", "node03", "node01")],
                         [[22, 80], [22, 80, 9100], [22, 80], [22, 80, 7000, 9094, 9100]])
        self.assertNotIn("declares", self.lab.run("imagegen status bare"))

    def test_3_replies_and_the_bridges_of_containers_pass_but_other_bridges_do_not(self):
        self.on("timeout 5 bash -c '</dev/tcp/10.77.0.12/22'")
        for bridge, is_local in (("docker0", True), ("br-3f2a9c81d4e7", True), ("virbr0", True), ("br-lan", False), ("vmbr0", False)):
            answer = self.on(f"""ip link add {bridge} type bridge; ip address add 172.18.0.1/24 dev {bridge}; ip link set {bridge} up
                unshare --net sleep 60 >/dev/null 2>&1 & guest=$!; sleep 0.3
                ip link add outer type veth peer name inner netns $guest; ip link set outer master {bridge} up
                nsenter -t $guest -n sh -ec 'ip address add 172.18.0.2/24 dev inner; ip link set inner up'
                for port in 22 7000 9100; do ! nsenter -t $guest -n timeout 3 bash -c "</dev/tcp/172.18.0.1/$port" || echo $port; done
                ip link delete outer; kill $guest; ip link delete {bridge}""")
            self.assertEqual(answer.split(), ["22", "7000"] if is_local else ["22"], bridge)

    def test_4_a_rollback_opens_and_closes_without_a_refusal(self):
        self.write(self.services, self.placement, firewall=True)
        self.assertIn("opens every port that no service declares", self.deploy())
        self.assertEqual(self.reachable(), [22, 80, 7000])
        self.lab.roll_back()
        self.assertEqual(self.reachable(), [22, 80])

    def test_5_a_service_without_nodes_admits_nobody(self):
        self.write(self.services, {"node01": ["exporter"]}, firewall="closed")
        self.deploy()
        self.assertEqual(self.reachable("node02"), [22, 80])


class Monitoring(BaselineCase):
    nodes, offered = ADDRESSES, (*BaselineCase.offered, "prometheus", "prometheus-alertmanager", "prometheus-node-exporter")

    def serve_exporter(self):
        """Returns the `url` and `sha256` of Debian's exporter, in an archive on a local web server."""
        served = self.lab.directory / "served"
        served.mkdir()
        archive = served / "exporter-1.0.tar.gz"
        archive.write_bytes(base64.b64decode(self.on("""cd $(mktemp -d); apt-get -qq update >&2; apt-get -qq download prometheus-node-exporter >&2
            dpkg-deb -x *.deb .; tar -cz -C usr bin/prometheus-node-exporter | base64""", "node03")))
        server = http.server.HTTPServer(("127.0.0.1", 0), functools.partial(http.server.SimpleHTTPRequestHandler, directory=served))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        return {"url": f"http://127.0.0.1:{server.server_port}/{archive.name}", "sha256": hashlib.sha256(archive.read_bytes()).hexdigest()}

    def test_prometheus_reaches_a_downloaded_exporter_and_strangers_only_its_page(self):
        targets = {"each": "exporter", "port": "metrics", "as": "{address}:{port}"}
        settings = {"global": {"scrape_interval": "1s"}, "scrape_configs": [{"job_name": "node", "static_configs": [{"targets": targets}]}]}
        self.write({
            "exporter": {"program": {"main": self.serve_exporter() | {"executable": "prometheus-node-exporter"}}, "command": [{"program": "main"}],
                         "ports": {"metrics": {"tcp": 9100, "from": [{"each": "prometheus"}]}}, "health": {"ready": {"tcp": "metrics"}}},
            "prometheus": {"packages": ["prometheus"], "existing-unit": "prometheus", "ports": {"web": {"tcp": 9090, "from": ["clients"]}},
                           "files": {"config": {"path": "/etc/prometheus/prometheus.yml", "yaml": settings}}, "health": {"ready": {"tcp": "web"}}},
            "alerts": {"packages": ["prometheus-alertmanager"], "existing-unit": "prometheus-alertmanager",
                       "ports": {"api": {"tcp": 9093, "from": ["local"]}}, "health": {"ready": {"tcp": "api"}}},
        }, {"node01": ["exporter"], "node02": ["prometheus", "alerts"]}, firewall="closed")
        self.deploy()
        self.assertIn(":9094", self.on("ss -Hltn", "node02"))
        opened = [(node, port) for node in ("node01", "node02") for port in (9090, 9093, 9094, 9100)
                  if works(lambda node=node, port=port: socket.create_connection((ADDRESSES[node], port), 0.5).close())]
        self.assertEqual(opened, [("node02", 9090)])
        query = f"http://{ADDRESSES['node02']}:9090/api/v1/query?query=up"
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        eventually(lambda: [row["value"][1] for row in json.load(opener.open(query))["data"]["result"]] == ["1"])
        self.assertEqual(self.on(f"timeout 1 bash -c '</dev/tcp/{ADDRESSES['node01']}/9100' || echo closed", "node03"), "closed")


class People(BaselineCase):
    shared: ClassVar = {"share": {"files": {"dumps": {"path": "/srv/dumps", "directory": True, "group": "editors", "mode": "2775"}}}}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.lab.run('ssh-keygen -q -t ed25519 -N "" -C editor@example -f "$LAB/editor"')
        cls.key = (cls.lab.directory / "editor.pub").read_text().strip()

    def users(self, **people):
        return {"users": {name: {"keys": [self.key]} | more for name, more in people.items()}}

    def log_in(self, script, user="editor"):
        options = ["BatchMode=yes", "IdentitiesOnly=yes", "StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null"]
        words = ["ssh", "-F", "none", "-i", self.lab.directory / "editor", *(f"-o{option}" for option in options)]
        result = subprocess.run([*words, f"{user}@{ADDRESSES['node01']}", script], capture_output=True, text=True, check=False)
        return result.stdout.strip() if result.returncode == 0 else None

    def test_1_a_user_logs_in_shares_a_directory_and_has_no_sudo(self):
        self.write(self.shared, packages=["sudo"], access=self.users(editor={"groups": ["editors", "www-data"]}, guest={"uid": 2001}))
        self.assertRegex(self.deploy(), r"gains access as editor: SHA256:\S+ editor@example \(no sudo; groups editors, www-data\)")
        self.assertEqual(self.log_in("id -u", "guest"), "2001")
        self.assertIn(int(self.log_in("id -u")), range(1000, 60000))
        self.assertEqual(self.log_in("echo mine >/srv/dumps/a; echo notes >notes; stat -c '%G %a' /srv/dumps/a . | cut -d' ' -f1"), "editors\neditor")
        self.assertIsNone(self.log_in("touch /srv/dumps/b", "guest"))
        self.assertIsNone(self.log_in("ls /home/editor", "guest"))
        self.assertIsNone(self.log_in("sudo -n true"))
        self.assertIsNone(self.log_in("true", "root"))

    def test_2_accounts_that_would_give_more_are_refused(self):
        self.on("useradd -m cloud; echo 'cloud ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/cloud; useradd -m -G sudo boss; useradd -r robot")
        self.write(self.shared, packages=["sudo"], access=self.users(
            editor={"groups": ["editors"], "uid": 3000}, cloud={}, boss={}, robot={}, late={"uid": 2001}))
        said = self.deploy(status=1)
        for reason in (r"cloud .{30}already has sudo", r"boss .{30}already has sudo", r"robot .{30}a system account",
                       r"editor .{30}the uid \d+, and not 3000", r"late .{30}get the uid 2001, which guest has"):
            self.assertRegex(said, reason.replace(".{30}", ".{20,40}?"))
        self.assertEqual(self.on("getent passwd late || :"), "")

    def test_3_a_group_that_amounts_to_root_shows_in_the_plan_and_a_rollback_revokes_it(self):
        self.write(self.shared, packages=["sudo"], access=self.users(editor={"groups": ["docker", "editors", "www-data"]}, guest={"uid": 2001}))
        self.assertIn("gains access as editor: the group docker, which amounts to being an admin", self.deploy())
        self.assertEqual(sorted(self.log_in("id -Gn").split()), ["docker", "editor", "editors", "www-data"])
        self.lab.roll_back()
        self.assertEqual(sorted(self.log_in("id -Gn").split()), ["editor", "editors", "www-data"])

    def test_4_removal_revokes_keys_and_granted_groups_and_keeps_the_rest(self):
        self.on("useradd -m -G games,audio old; gpasswd -a editor video")
        self.write(self.shared, packages=["sudo"], access=self.users(editor={"groups": ["editors"]}, old={"groups": ["games", "editors"]}))
        self.deploy()
        self.assertIsNone(self.log_in("true", "guest"))
        self.assertIn("editor: the group www-data", self.lab.roll_back(status=1))
        self.lab.run("imagegen remove node01 --yes")
        self.assertIsNone(self.log_in("true"))
        self.assertEqual([sorted(self.on(f"id -Gn {name}").split()) for name in ("editor", "old")], [["editor", "video"], ["audio", "games", "old"]])
        self.assertEqual(self.on("cat /home/editor/notes /srv/dumps/a"), "notes\nmine")

    def test_5_the_hosts_own_settings_of_sshd_neither_undo_a_login_nor_a_revocation(self):
        self.on(f"""mkdir /etc/ssh/central; echo '{self.key}' | tee /etc/ssh/central/late >/etc/ssh/central/old; cp /root/.ssh/authorized_keys /etc/ssh/central/root
            printf 'AuthorizedKeysFile /etc/ssh/central/%%u\\nAllowGroups ro?t ssh-*\\n' >/etc/ssh/sshd_config.d/10-policy.conf; systemctl reload ssh""")
        self.write(access=self.users(late={}))
        said = self.deploy(status=1)
        self.assertIn("would accept keys in the home directory of late", said)
        *lines, path = re.search(r"put the lines `(.*?)` and `(.*?)` into (\S+conf)", said).groups()
        self.lab.on("node01", f"cat >{path}", text="\n".join([*lines, ""]))
        self.assertIn("AllowGroups of sshd would keep late out", self.deploy(status=1))
        self.write(access=self.users(late={"groups": ["ssh-users"]}))
        self.deploy()
        self.assertEqual(self.log_in("id -un", "late"), "late")
        self.on("groupadd ssh-others; gpasswd -a late ssh-others")
        self.write()
        self.deploy()
        self.assertIsNone(self.log_in("true", "late"))
        self.assertEqual(self.on("cat /etc/ssh/central/old"), self.key)


class PeopleOnDebian12(People):
    debian = "12"


class Paths(BaselineCase):
    SITES = "/etc/site/enabled"
    LOOK = f"""find /etc/site /srv/old /srv/new /etc/localtime /etc/timezone -printf '%p %y %m %u:%g %l\\n' 2>/dev/null | sort
        cat {SITES}/* /etc/timezone 2>/dev/null || :"""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.lab.on("node01", f"""set -e; mkdir -p {cls.SITES} /etc/site/available /srv/old; cd /etc/site
            echo stock >available/default; echo wiki >available/wiki; echo blog >available/blog; echo by-hand >enabled/own
            ln -s ../available/default enabled/default; ln -s ../available/wiki enabled/same
            echo data >/srv/old/data; chown games:games /srv/old; chmod 750 /srv/old
            ln -sfn /usr/share/zoneinfo/Etc/UTC /etc/localtime; echo Etc/UTC >/etc/timezone""")
        cls.before = cls.lab.on("node01", cls.LOOK).strip()

    def files(self, more=None, **entries):
        entries = {name: {"path": f"{self.SITES}/{name}"} | entry for name, entry in entries.items()}
        return {"site": {"files": entries | {"note": {"path": "/etc/note", "text": "note"}}} | (more or {})}

    def sites(self):
        return self.on(f"cat {self.SITES}/*").split()

    def test_1_entries_take_effect_and_a_rollback_brings_the_originals_back(self):
        self.write(self.files())
        self.deploy()
        self.write(self.files(
            default={"absent": True}, blog={"link": "../available/blog"}, same={"link": "../available/wiki"},
            old={"path": "/srv/old", "directory": True, "group": "www-data"},
            new={"path": "/srv/new/deep", "directory": True, "owner": "www-data", "mode": "3770"},
            more={"validate": ["/bin/sh", "-c", f"test ! -e {self.SITES}/default -a -e {self.SITES}/blog -a -d /srv/new/deep"]},
        ), time_zone="Asia/Tokyo")
        self.deploy()
        self.assertEqual(self.sites(), ["blog", "by-hand", "wiki"])
        self.assertEqual(self.on(f"readlink {self.SITES}/blog; date +%Z; cat /etc/timezone"), "../available/blog\nJST\nAsia/Tokyo")
        self.assertEqual(self.on("stat -c '%a %U:%G' /srv/old /srv/new/deep"), "750 games:www-data\n3770 www-data:www-data")
        self.on("imagegen-install attest")
        self.lab.roll_back()
        self.assertEqual(self.on(self.LOOK), self.before)

    def test_2_a_path_changes_its_kind_in_both_directions_and_a_failed_release_changes_nothing(self):
        kinds = [({"absent": True}, []), ({"text": "text\n"}, ["text"]), ({"link": "../available/blog"}, ["blog"]),
                 ({"link": "/etc/site/available/wiki"}, ["wiki"]), ({"absent": True}, [])]
        crash = {"crash": {"program": {"false": {"path": "/bin/false"}}, "command": [{"program": "false"}],
                           "start": {"type": "oneshot", "restart": "no"}}}
        for entry, content in kinds[:3]:
            before = self.on(self.LOOK)
            self.write(self.files(default=entry) | crash)
            self.deploy(status=1)
            self.assertEqual(self.on(self.LOOK), before, entry)
            self.write(self.files(default=entry))
            self.deploy()
            self.assertEqual(self.sites(), [*content, "by-hand", "wiki"], entry)
        for entry, content in kinds[3:]:
            self.write(self.files(default=entry))
            self.deploy()
            self.assertEqual(self.sites(), [*content, "by-hand", "wiki"], entry)
        self.lab.roll_back()
        self.assertEqual(self.sites(), ["wiki", "by-hand", "wiki"])
        self.write(self.files())
        self.deploy()
        self.assertEqual(self.on(self.LOOK), self.before)

    def test_3_what_would_lose_a_file_or_do_nothing_is_refused(self):
        self.on("ln -s /srv/old /srv/alias")
        self.write(self.files(own={"link": "../available/blog"}, all={"path": "/etc/site/available", "absent": True},
                              behind={"path": "/srv/alias/data", "absent": True},
                              group={"path": "/etc/grouped", "text": "a", "group": "nosuch"}), time_zone="Europe/Berln")
        said = self.deploy(status=1)
        for words in ("a file that does not come from a bundle", "a directory that does not come from a bundle", "srv/alias",
                      "no group named 'nosuch'", "no time zone /usr/share/zoneinfo/Europe/Berln"):
            self.assertIn(words, said)
        self.assertEqual(self.on(self.LOOK), self.before)

    def test_4_a_file_that_returns_is_an_edit_and_its_repair_keeps_it(self):
        self.write(self.files(default={"absent": True}))
        self.deploy()
        self.on(f"echo again >{self.SITES}/default")
        self.assertIn(f"changed by hand: {self.SITES}/default", self.deploy(status=1))
        self.deploy("--skip ND041")
        self.assertEqual(self.sites(), ["by-hand", "wiki"])
        self.on(f"rm $(grep -l again {self.SITES}/.??*)")

    def test_5_code_finds_a_secret_beside_it_that_the_release_does_not_have(self):
        (self.lab.profiles / "www").mkdir()
        (self.lab.profiles / "www/index").write_text('#!/bin/sh\ncat "$(dirname "$(readlink -f "$0")")/settings"\n')
        self.lab.run("git init -q . && git add profiles/bare/www")
        self.write({"wiki": {"credentials": {"token": {"secret": "token"}}, "files": {
            "code": {"source": "www", "path": "/srv/wiki"},
            "uploads": {"path": "/srv/wiki/uploads", "directory": True, "owner": "www-data"},
            "settings": {"path": "/srv/wiki/settings", "group": "www-data", "yaml": {"token": {"secret-value": "token"}}},
            "plain": {"path": "/etc/wiki.conf", "group": "www-data", "mode": "0640", "text": "plain"}}}}, secrets={"token": {"kind": "given"}})
        self.lab.run("printf 'c0rrect\"horse' | imagegen secrets set token")
        for _ in range(2):
            self.deploy()
            self.assertEqual(self.on("setpriv --reuid www-data --regid www-data --clear-groups sh /srv/wiki/index"), r'token: "c0rrect\"horse"')
            self.on("touch $(dirname $(readlink -f /srv/wiki/index))/uploads/photo; test -f /srv/wiki/uploads/photo; imagegen-install attest")
            self.lab.edit("fleet.yaml", r'"sequence": \d+', f'"sequence": {self.sequence + 1}')
        type(self).sequence += 1
        self.assertEqual(self.on("stat -L -c '%a %U:%G' /srv/wiki/settings /etc/wiki.conf"), "640 root:www-data\n640 root:www-data")
        self.assertEqual(self.on("grep -rl 'token: ' /var/lib/imagegen/releases/*/files/srv || :"), "")

    def test_6_remove_gives_the_host_its_files_and_its_time_zone_back(self):
        self.write(self.files(default={"absent": True}, same={"link": "../available/wiki"}, blog={"link": "../available/blog"},
                              old={"path": "/srv/old", "directory": True, "owner": "root", "mode": "0700"},
                              new={"path": "/srv/new", "directory": True}), time_zone="Europe/Berlin")
        self.deploy()
        self.lab.run("imagegen remove node01 --yes")
        self.assertEqual(self.on(self.LOOK), self.before)
        self.assertEqual(self.on("ls /srv/wiki/uploads"), "photo")


class Commands(BaselineCase):
    def write_table(self, text, word="first"):
        compile_table = ["/bin/sh", "-c", 'echo run >>/root/runs; grep -v broken "$0" >"$0.new" || { echo bad table >&2; exit 3; }; mv "$0.new" "$0.db"']
        self.write({"mail": {
            "program": {"sh": {"path": "/bin/sh"}}, "user": "root", "sandbox": {"preset": "none"}, "health": {"steady": "0s"},
            "command": [{"program": "sh"}, "-c", "cp /etc/mail/table.db /root/seen; exec sleep infinity"],
            "reload": ["/bin/cp", "/etc/mail/table.db", "/root/seen"],
            "files": {"table": {"path": "/etc/mail/table", "text": text, "after-change": [*compile_table, {"file": "table"}]},
                      "other": {"text": word}}}})

    def state(self):
        return self.on("cat /root/seen; wc -l </root/runs").split()

    def test_it_runs_before_the_first_start_and_before_the_reload_for_each_change(self):
        self.write_table("one")
        self.assertIn("node01: runs `/bin/sh -c", self.deploy())
        self.assertEqual(self.state(), ["one", "1"])
        self.write_table("one", "second")
        self.assertNotIn("runs `", self.deploy())
        self.assertEqual(self.state(), ["one", "1"])
        self.write_table("two", "second")
        self.deploy()
        self.assertEqual(self.state(), ["two", "2"])
        self.lab.roll_back()
        self.assertEqual(self.state(), ["one", "3"])
        self.write_table("broken")
        self.assertIn("exited with status 3: bad table", self.deploy(status=1))
        self.assertEqual(self.on("cat /etc/mail/table /root/seen").replace("\n", ""), "oneone")


class Triggers(BaselineCase):
    def test_remove_stops_a_unit_that_its_socket_starts_again(self):
        self.on("""cd /usr/lib/systemd/system; printf '[Socket]\\nListenDatagram=/run/relay\\nTriggerLimitBurst=0\\n' >relay.socket
            printf '[Unit]\\nStartLimitBurst=0\\n[Service]\\nExecStart=/bin/sleep infinity\\n' >relay.service; systemctl daemon-reload""")
        self.write({"relay": {"existing-unit": "relay", "health": {"steady": "0s"}}})
        self.deploy()
        self.on("systemctl stop relay.service; systemctl start relay.socket; logger --socket /run/relay unread")
        eventually(lambda: self.on("systemctl is-active relay.service || :") == "active")
        self.lab.run("imagegen remove node01 --yes")
        self.assertEqual(self.on("systemctl is-active relay.service || :"), "inactive")
