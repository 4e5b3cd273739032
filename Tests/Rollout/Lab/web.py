"""Four web servers without a quorum, watched by a client that is not one of their peers."""

import contextlib
import http.client
import re
import socket
import threading

from lab import LabCase, eventually
from witness import works

SERVERS = {f"web{number}": f"10.77.0.1{number}" for number in range(1, 5)}
FIRST = {"web1": SERVERS["web1"]}


def page(address):
    with contextlib.closing(http.client.HTTPConnection(address, 8000, timeout=30)) as server:
        server.request("GET", "/")
        answer = server.getresponse()
        if answer.status != 200:
            raise OSError(answer.status)
        return answer.read().decode()


def knock(address):
    socket.create_connection((address, 5432), 0.01).close()


class Outsider:
    """Notes which servers ever fail to serve, and which ever take a connection to the port of their peers."""

    def __init__(self):
        self.failed, self.open, self.stopped = set(), set(), threading.Event()
        self.threads = [threading.Thread(target=work, args=item, daemon=True)
                        for item in SERVERS.items() for work in (self.browse, self.intrude)]
        for thread in self.threads:
            thread.start()

    def browse(self, node, address):
        while not self.stopped.wait(0.25):
            if not works(page, address):
                self.failed.add(node)

    def intrude(self, node, address):
        while not self.stopped.wait(0.005):
            if works(knock, address):
                self.open.add(node)

    def stop(self):
        self.stopped.set()
        for thread in self.threads:
            thread.join()


class ShopCase(LabCase):
    example, nodes = "Tests/Rollout/Lab/shop", SERVERS

    def setUp(self):
        self.addCleanup(self.lab.end_commands)

    def release(self, file, old, new):
        self.lab.next_version()
        self.lab.edit(file, old, new)

    def fault(self, name):
        self.release("services/web.yaml", "FAULT: none", f"FAULT: {name}")
        self.addCleanup(self.lab.edit, "services/web.yaml", f"FAULT: {name}", "FAULT: none")

    def starts(self, unit):
        return {self.lab.on(node, f"systemctl show --value --property=InvocationID {unit}") for node in self.lab.nodes}


class Steps(ShopCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.lab.pin()
        cls.lab.deploy()

    def setUp(self):
        super().setUp()
        self.outsider = Outsider()
        self.addCleanup(self.outsider.stop)

    def test_a_broken_release_stops_exactly_one_server_and_names_its_answer(self):
        versions = self.lab.versions()
        self.fault("refuses")
        said = self.lab.deploy("--confirm-within 15s --jobs 32", 1)
        self.assertEqual((self.outsider.failed, self.lab.versions()), ({"web1"}, versions))
        self.assertRegex(said, r"web1: waiting \d+ s for web.service: GET /up: 400")
        self.assertRegex(said, r"RO020\]: web1 failed: .*GET /up: 400")
        self.assertEqual(set(re.findall(r'web1: \| .*HTTP/1.1" (\d+)', said)), {"400"}, said)
        self.assertNotIn("sandbox", said)
        eventually(lambda: works(page, SERVERS["web1"]))

    def test_an_address_that_the_machine_lacks_is_noticed(self):
        self.release("nodes/web4.yaml", "public: 10.77.0.14", "public: 10.77.0.24")
        self.addCleanup(self.lab.edit, "nodes/web4.yaml", "public: 10.77.0.24", "public: 10.77.0.14")
        self.assertIn("error[RO161]: web4 does not have address 10.77.0.24", self.lab.run("imagegen deploy web4", 1))

    def test_new_firewall_rules_restart_nothing_and_never_open_the_port_of_the_peers(self):
        before = self.starts("web") | self.starts("queue")
        self.release("services/queue.yaml", "ports: {", "ports: {metrics: {tcp: 9187, from: [peers]}, ")
        said = self.lab.deploy()
        self.assertIn("4 nodes in 1 step\n1. update; no service restarts", said)
        self.assertIn("reloads imagegen-firewall.service", said)
        self.lab.on("web4", "set -e; for verb in start reload restart stop; do systemctl $verb nftables; done")
        self.release("services/queue.yaml", "tcp: 5432", "tcp: 5433")
        self.addCleanup(self.lab.edit, "services/queue.yaml", "tcp: 5433", "tcp: 5432")
        self.assertIn("queue.service still listens on tcp port 5432", self.lab.run("imagegen deploy web4 --yes", 1))
        self.assertEqual((self.outsider.failed, self.outsider.open), (set(), set()))
        self.assertEqual(self.starts("web") | self.starts("queue"), before)
        self.assertIn("9187", self.lab.on("web4", "nft list ruleset"))
        self.lab.on("web1", f"exec 3<>/dev/tcp/{SERVERS['web4']}/5432")
        self.lab.on("web4", "systemctl stop imagegen-firewall")
        self.addCleanup(self.lab.on, "web4", "systemctl start imagegen-firewall")
        eventually(lambda: self.outsider.open == {"web4"})

    def test_a_changed_file_of_a_payload_restarts_its_service_alone_behind_the_firewall(self):
        web, queue = self.starts("web"), self.starts("queue")
        self.release("payloads/web/style.css", "black", "green")
        digest = re.search(r"set sha256 to (\w+)", self.lab.run("imagegen check shop", 1))[1]
        self.lab.edit("services/web.yaml", "[0-9a-f]{64}", digest)
        said = self.lab.deploy("--at-once 3")
        self.assertIn("4 nodes in 2 steps\n1. update; first node of web", said)
        self.assertEqual(re.findall(r"restarts (.*)", said), ["web.service"] * 4)
        self.assertEqual(self.outsider.open, set())
        self.assertEqual((self.starts("web") & web, self.starts("queue")), (set(), queue))
        self.assertEqual({page(address) for address in SERVERS.values()}, {"body { color: green }\n"})


class Neighbours(ShopCase):
    """A unit of the host's own, which cannot live with the next release."""

    nodes = FIRST

    def test_a_release_that_breaks_another_unit_goes_back_unless_that_is_waived(self):
        lab = self.lab
        for node in SERVERS.keys() - FIRST.keys():
            (lab.profiles / f"nodes/{node}.yaml").unlink()
        lab.pin()
        lab.deploy()
        self.release("services/web.yaml", "FAULT: none", "FAULT: harmless")
        # As on a host that has been up for a while, whose units are looked at only for a reason.
        prepare = """cat >/etc/systemd/system/proxy.service; systemctl enable proxy; systemctl restart proxy
            touch --no-dereference --date=-1hour /run/systemd/units/*"""
        for setting, reaction, trouble in [("ExecReload=false", "systemctl reload proxy", "could not reload"),
                                           ("Restart=no", "exit 0", "ran before, and no longer does"),
                                           ("Restart=no", "exit 1", "has failed"), ("Restart=always", "exit 1", "keeps restarting")]:
            lab.on("web1", prepare, text=f"""[Install]
                WantedBy=multi-user.target
                [Service]
                {setting}
                ExecStart=sh -c 'while sleep 3; do ! systemctl cat web | grep -q harmless || {reaction}; done'""")
            said = lab.deploy(status=1)
            self.assertIn(f"web1 failed: proxy.service {trouble}; it rolled back to release 0.1.0", said)
            eventually(lambda: lab.on("web1", "systemctl is-active proxy", check=False) == "active")
        self.assertIn("which the profile names", lab.deploy("--allow-failed web", 2))
        lab.deploy("--allow-failed proxy")
        self.assertEqual(lab.versions(), ["0.2.0"])


class Causes(ShopCase):
    """What `deploy` says of one server. The tests follow each other."""

    nodes = FIRST

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for node in SERVERS.keys() - cls.nodes.keys():
            (cls.lab.profiles / f"nodes/{node}.yaml").unlink()
        cls.lab.pin()

    def test_1_the_plan_for_a_bare_machine_has_its_refusals_and_leaves_nothing(self):
        self.lab.on("web1", "mount -o remount,noexec /run; mount -t tmpfs -o noexec none /tmp; mv /usr/sbin/nft /root")
        self.addCleanup(self.lab.on, "web1", "mv /root/nft /usr/sbin")
        self.assertRegex(self.lab.run("imagegen deploy shop", 1), r"ND012: .*nft.*\n.*help: install the package")
        self.assertEqual(self.lab.on("web1", "find /run /tmp /var/tmp /var/lib /usr/local/bin /etc -maxdepth 1 -name '*imagegen*'"), "")

    def test_2_a_first_release_that_fails_shows_its_journal_and_suspects_the_sandbox(self):
        self.fault("writes")
        said = self.lab.deploy(status=1)
        self.assertRegex(said, r"web1: \| OSError: .*Read-only file system: '/srv/uploads'")
        self.assertRegex(said, r"help: the sandbox may be the cause: ProtectSystem=.*`writes: .* in service web")
        self.assertNotIn("daemon-reload", said)

    def test_3_a_terminal_has_one_line_for_the_waiting(self):
        said = self.lab.run("script -qec 'imagegen deploy shop --yes' /dev/null")
        self.assertRegex(said, r"\x1b\[K\x1b\[\?7lweb1: waiting \d+ s for ")
        self.assertNotRegex(said, r"waiting \d+ s for [^\x1b]*\n")

    def test_4_a_refusal_at_staging_has_the_help_of_the_node(self):
        self.lab.next_version()
        self.lab.on("web1", "touch /usr/lib/systemd/system/queue.service")
        self.addCleanup(self.lab.on, "web1", "rm /usr/lib/systemd/system/queue.service")
        self.assertRegex(self.lab.deploy(status=1), r"cannot take the release: ND022.*\n.*help: use it with `existing-unit`")

    def test_5_an_earlier_sequence_gets_help_that_deploy_can_follow(self):
        self.lab.edit("fleet.yaml", r"sequence: \d+", "sequence: 1")
        self.addCleanup(self.lab.next_version)
        said = self.lab.deploy(status=1)
        self.assertRegex(said, r"ND003.*\n.*help: pull the latest profiles or increase release.sequence")
        # The installer's option of that name takes a number, and that of deploy takes none.
        self.assertEqual(re.findall(r"--allow-downgrade.", said), ["--allow-downgrade`"])
        self.assertRegex(said, r"`imagegen deploy [^`]*--allow-downgrade`")

    def test_6_a_newer_installer_stays_and_another_build_of_this_version_is_replaced(self):
        path = "/usr/local/bin/imagegen-install"
        ours = self.lab.on("web1", f"cp {path} /root/installer; {path} --version")
        for version, stays in (("imagegen-install 10.0.0", True), (ours, False)):
            wrapper = f'#!/bin/sh\n[ "$1" != --version ] || exec echo {version}\nexec /root/installer "$@"\n'
            self.lab.on("web1", f"rm {path}; cat >{path}; chmod +x {path}", text=wrapper)
            self.lab.next_version()
            self.lab.deploy()
            self.assertEqual(self.lab.on("web1", f"head -c 2 {path}") == "#!", stays)

    def test_7_a_new_kernel_of_the_same_flavour_needs_a_reboot(self):
        self.lab.on("web1", "cat >/usr/local/bin/uname; chmod +x /usr/local/bin/uname", text="""#!/bin/sh
            case $1 in -r) echo 6.1.0-9-amd64 ;; -v) echo '#1 SMP Debian 6.1.27-1' ;; *) exec /bin/uname "$@" ;; esac""")
        self.addCleanup(self.lab.on, "web1", "rm /usr/local/bin/uname")
        for name, build, is_due in (("6.1.0-9-amd64", "6.1.27-1", False), ("6.1.0-10-cloud-amd64", "6.1.38-1", False),
                                    ("6.1.0-9-amd64", "6.1.27-2", True), ("6.1.0-9-amd64", "6.1.27-1", False),
                                    ("6.1.0-10-amd64", "6.1.38-1", True)):
            self.lab.on("web1", f"cat >/boot/vmlinuz-{name}", text=f"MZ\0{name} (builder) #1 SMP Debian {build}\0")
            self.assertEqual("nothing to do" not in self.lab.run("imagegen deploy shop --reboot needed --dry-run"), is_due, (name, build))
