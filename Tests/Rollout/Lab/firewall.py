"""The firewall beside nftables.service and ufw, and releases that drop a private port."""

import json
import re
import socket
import threading

import web
from hosts import EQUIPPED
from witness import works

ADDRESS = web.FIRST["web1"]
OWN_RULES = "printf 'flush ruleset\\ntable inet own {}\\n' >/etc/nftables.conf"
# Each verb follows each other one.
VERBS = "start start reload reload restart restart stop stop reload start restart reload stop restart start stop"
# Arguments: the seconds to wait, then TRANSPORT,ADDRESS,PORT for each socket.
LISTENER = """import socket, sys, time
time.sleep(int(sys.argv[1]))
held = []
for transport, address, port in (word.split(",") for word in sys.argv[2:]):
    held.append(socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, socket.SOCK_STREAM if transport == "tcp" else socket.SOCK_DGRAM))
    held[-1].bind((address, int(port)))
    if transport == "tcp":
        held[-1].listen()
time.sleep(9999)
"""
AWAIT_BOOT = "systemctl is-system-running --wait || { systemctl status --failed --lines 20; false; }"


def is_open(port, seconds=1):
    return works(lambda: socket.create_connection((ADDRESS, port), seconds).close())


class HostCase(web.ShopCase):
    nodes = web.FIRST

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        # The test connects from an address outside the network of the peers.
        cls.lab.run("cd profiles/shop; rm nodes/web[234].yaml")
        cls.lab.edit("fleet.yaml", "public: {}", "public: {cidr: 10.77.0.8/29}")
        cls.lab.edit("services/web.yaml", "health: {", "health: {steady: 0s, ")
        cls.lab.edit("services/queue.yaml", "ports:", "health: {ready: {tcp: api}, steady: 0s}\nports:")
        cls.lab.pin()
        cls.lab.deploy()

    def on(self, script):
        return self.lab.on("web1", "set -e; " + script)

    def watch(self, port):
        """An event that is set once a stranger has connected."""
        opened, ended = threading.Event(), threading.Event()

        def knock():
            while not ended.is_set():
                if is_open(port, 0.003):
                    opened.set()
                ended.wait(0.001)

        threading.Thread(target=knock, daemon=True).start()
        self.addCleanup(ended.set)
        return opened


class Nftables(HostCase):
    def setUp(self):
        super().setUp()
        self.on(OWN_RULES + "; systemctl reset-failed; systemctl restart nftables; systemctl start imagegen-firewall")

    def tables(self, script=":"):
        return sorted(re.findall(r"table inet (\w+)", self.on(script + "; nft list tables")))

    def try_all_verbs(self):
        self.on(f"for verb in {VERBS}; do systemctl reset-failed; systemctl $verb nftables || :; nft list table inet imagegen; done")

    def test_no_verb_opens_a_port_whatever_the_hosts_rules_are(self):
        opened = self.watch(5432)
        for rules in (":", "nft list ruleset >>/etc/nftables.conf", "echo nonsense >>/etc/nftables.conf", "rm /etc/nftables.conf"):
            self.on(rules)
            self.try_all_verbs()
            self.assertFalse(opened.is_set(), rules)
        self.lab.run("imagegen status shop")
        self.on("systemctl stop imagegen-firewall")
        self.assertTrue(opened.wait(60))

    def test_the_verbs_do_to_the_hosts_rules_what_they_did(self):
        self.assertEqual(self.tables("sed -i s/own/other/ /etc/nftables.conf; systemctl reload nftables"), ["imagegen", "other"])
        self.assertEqual(self.tables("systemctl stop nftables"), ["imagegen"])
        self.assertEqual(self.tables("systemctl stop imagegen-firewall; systemctl start nftables"), ["other"])
        self.on("systemctl start imagegen-firewall; echo nonsense >>/etc/nftables.conf; ! systemctl restart nftables")

    def test_commands_that_the_host_has_changed_stay(self):
        undo = "rm -rf /etc/systemd/system/nftables.service*; systemctl daemon-reload"
        self.addCleanup(self.on, undo)
        self.on("sed s/own/other/ /etc/nftables.conf >/etc/other.conf")
        for change in ("sed s/nftables.conf/other.conf/ /lib/systemd/system/nftables.service >nftables.service",
                       "mkdir nftables.service.d; printf '[Service]\\nExecStart=\\nExecStart=nft -f /etc/other.conf' >nftables.service.d/override.conf"):
            self.on(f"{undo}; cd /etc/systemd/system; {change}; systemctl daemon-reload")
            self.try_all_verbs()
            self.assertEqual(self.tables("systemctl start nftables"), ["imagegen", "other"])

    def test_the_firewall_starts_before_tmp_is_ready(self):
        # It is not ordered after the units that mount and empty /tmp.
        self.on("systemctl stop imagegen-firewall; mount -t tmpfs -o ro none /tmp")
        self.addCleanup(self.on, "umount /tmp")
        self.assertEqual(self.tables("systemctl start imagegen-firewall"), ["imagegen", "own"])

    def test_a_boot_loads_both_also_if_the_releases_are_mounted_late(self):
        late = """mv /var/lib/imagegen /srv/late; mkdir /var/lib/imagegen
            echo '/srv/late /var/lib/imagegen none bind,x-systemd.requires=late.service' >>/etc/fstab
            printf '[Unit]\\nDefaultDependencies=no\\n[Service]\\nType=oneshot\\nRemainAfterExit=yes\\nExecStart=sleep 3' >/etc/systemd/system/late.service"""
        for change in ("systemctl enable nftables", late):
            self.on(change)
            self.lab.power_cycle("web1")
            self.assertEqual(self.tables(AWAIT_BOOT), ["imagegen", "own"])
            self.try_all_verbs()
        self.on("systemctl disable nftables; sed -i /late/d /etc/fstab; umount -l /var/lib/imagegen; mv -T /srv/late /var/lib/imagegen")
        self.lab.power_cycle("web1")

    def test_without_the_firewall_nothing_is_left_and_the_hosts_rules_are_untouched(self):
        self.on("nft add table inet unsaved")
        self.release("fleet.yaml", "firewall: true", "firewall: false")
        for command in ("imagegen deploy shop --yes", "imagegen remove web1 --yes"):
            self.lab.run(command)
            self.assertEqual(self.tables(), ["own", "unsaved"])
            self.assertEqual(self.on("systemctl show --value -p DropInPaths nftables; find /etc/systemd /run/systemd/generator -name '*firewall*' -o -name system-generators"), "")
            self.release("fleet.yaml", r"firewall: \w+", "firewall: true")
            self.lab.deploy()
            self.assertEqual(self.tables(), ["imagegen", "own", "unsaved"])


class NftablesOnDebian12(Nftables):
    debian = "12"


class DroppedPorts(HostCase):
    def setUp(self):
        super().setUp()
        self.lab.on("web1", "cat >/opt/listen.py", text=LISTENER)
        self.lab.edit("fleet.yaml", r"services: .*", "services: [web, extra]")

    def deploy(self, service, ports="", status=0, steady=0):
        """`extra` has the node's only private ports."""
        (self.lab.profiles / "services/extra.yaml").write_text(f"service: extra\n{service}\nports: {{{ports}}}\nhealth: {{steady: {steady}s}}\n")
        self.lab.next_version()
        return self.lab.deploy(status=status)

    def listening(self, *sockets, after=0):
        command = [{"program": "python"}, "/opt/listen.py", str(after), *sockets]
        return f"program: {{python: {{path: /usr/bin/python3}}}}\nsandbox: {{preset: application}}\ncommand: {json.dumps(command)}"

    def refused(self, port, service, ports=""):
        before = self.lab.versions(), self.on("nft list ruleset")
        said = self.deploy(service, ports, status=1, steady=30)
        self.assertRegex(said, rf"ND064: \S+ still listens on {port}")
        self.assertEqual((self.lab.versions(), self.on("nft list ruleset")), before)
        return said

    def test_a_listener_stays_closed_until_the_help_is_followed(self):
        service = self.listening("tcp,0.0.0.0,7000")
        self.deploy(service, "a: {tcp: 7000, from: [peers]}", steady=2)
        opened = self.watch(7000)
        self.refused("tcp port 7000", service, "a: {tcp: 7001, from: [peers]}")
        self.refused("tcp port 7000", self.listening("tcp,::,7000"))
        said = self.refused("tcp port 7000", service)
        self.assertFalse(opened.is_set())
        self.deploy(service, re.search(r"`(port-[^`]*)`", said)[1])
        self.assertTrue(opened.wait(60))

    def test_a_late_listener_of_udp_is_found_and_those_on_loopback_are_harmless(self):
        self.deploy(self.listening("udp,::,7002"), "a: {udp: 7002, from: [peers]}")
        self.refused("udp port 7002", self.listening("udp,::,7002", after=5), "a: {tcp: 7002, from: [peers]}")
        self.deploy(self.listening("udp,::1,7002", "udp,127.0.0.2,7002", "udp,::ffff:127.0.0.1,7002", "tcp,::,7002"), steady=2)
        self.assertNotIn("7002", self.on("nft list ruleset"))

    def test_a_way_back_is_not_refused(self):
        service = self.listening("tcp,0.0.0.0,7003")
        self.deploy(service)
        self.deploy(service, "a: {tcp: 7003, from: [peers]}")
        self.assertFalse(is_open(7003))
        self.lab.run("imagegen rollback shop --last --yes")
        self.assertTrue(is_open(7003, 30))

    def test_a_foreign_listener_a_socket_and_a_whole_service_may_go(self):
        service, own = self.listening("tcp,0.0.0.0,7004"), "a: {tcp: 7004, from: [peers]}"
        self.deploy(service, own + ", b: {tcp: 7005, from: [peers]}, c: {tcp: 7006, from: [peers], socket: true}")
        self.on("systemd-run python3 /opt/listen.py 0 tcp,0.0.0.0,7005")
        self.deploy(service, own)
        self.release("fleet.yaml", ", extra", "")
        self.lab.deploy()
        self.assertEqual([is_open(port, 30) for port in (7004, 7005, 7006)], [False, True, False])

    def test_the_instances_and_sockets_of_a_packages_unit_are_its_own(self):
        self.on(r"""cd /lib/systemd/system
            printf '[Unit]\nWants=db@main.service db.socket\n[Service]\nExecStart=sleep infinity\n[Install]\nWantedBy=multi-user.target' >db.service
            printf '[Unit]\nPartOf=db.service\n[Service]\nExecStart=python3 /opt/listen.py 0 tcp,::,7007' >db@.service
            printf '[Unit]\nPartOf=db.service\n[Socket]\nListenStream=7008\nAccept=yes' >db.socket
            systemctl daemon-reload""")
        instance, held = "a: {tcp: 7007, from: [peers]}", "b: {tcp: 7008, from: [peers]}"
        self.deploy("existing-unit: db", f"{instance}, {held}")
        self.refused("tcp port 7007", "existing-unit: db", held)
        self.refused("tcp port 7008", "existing-unit: db", instance)


class Ufw(HostCase):
    packages = EQUIPPED

    def closed(self, script):
        self.on(script)
        self.said = self.lab.run("imagegen deploy shop --dry-run")
        return sorted(map(int, re.findall(r"runs ufw, which closes tcp port (\d+)", self.said)))

    def test_the_plan_names_what_ufw_closes_until_the_help_is_followed(self):
        self.assertEqual(self.closed("sed -i '/^IPT_SYSCTL/d; s/^IPT_MODULES=.*/IPT_MODULES=/' /etc/default/ufw; ufw logging off"), [])
        self.assertEqual(self.closed("ufw allow 22; ufw allow 8000/udp; ufw allow from 10.99.0.1; ufw --force enable"), [5432, 8000])
        self.assertFalse(is_open(8000))
        self.assertEqual(self.closed("; ".join(re.findall(r"`(ufw allow [^`]*)`", self.said))), [])
        self.assertEqual((is_open(8000, 30), is_open(5432)), (True, False))
        self.assertEqual(self.closed("ufw prepend deny 80,7990:8010/tcp"), [8000])
        self.assertIn("delete the rule", self.said)
        self.assertEqual(self.closed("ufw --force delete 1; ufw limit 8000/tcp"), [])
        self.assertEqual(self.closed("ufw delete limit 8000/tcp; ufw default allow"), [])
        self.closed("ln -sf /bin/false /usr/sbin/iptables")
        self.assertIn("may close its ports: iptables -S fails", self.said)
