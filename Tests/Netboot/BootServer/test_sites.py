"""A root among other things: a second fleet, another PXE server, and directories with misleading names."""

import re
import urllib.parse

from booting import DISK, Served, run_script
from office import SERVER, Fleet, Node, OfficeCase, mac


class TwoFleets(OfficeCase):
    def lease(self, card):
        """The router and the resolver that the real dnsmasq gives a card."""
        self.office.script("bound", '[ "$1" != bound ] || echo $router $dns')
        self.office.script("lease", f"""set -e
            ip link add server type veth peer name machine address {card}
            ip address add {SERVER}/16 dev server; ip link set server up; ip link set machine up
            dnsmasq --no-daemon --no-ping --leasefile-ro --conf-file=pxe/current/dhcp/dnsmasq.conf 2>dnsmasq.log &
            busybox udhcpc -f -q -n -t 60 -T 1 -i machine -s ./bound 2>udhcpc.log""")
        return self.office.run("env -u LD_PRELOAD unshare --map-root-user --net --pid --fork ./lease").split()

    def test_a_second_fleet_does_not_change_the_gateway_or_the_resolver_of_the_first(self):
        self.publish(Fleet.of(1))
        self.publish(Fleet({"t1": Node.number(2)}, name="trial", gateway="10.9.0.254", dns="10.9.0.253"), "trial")
        self.assertEqual([self.lease(mac(1)), self.lease(mac(2))], [[SERVER, SERVER], ["10.9.0.254", "10.9.0.253"]])

    def test_fleets_change_their_gateway_alone_or_together(self):
        self.publish(Fleet.of(2))
        self.publish(Fleet.of(2, gateway="10.9.0.2"), "n1")
        self.assertIn("router,10.9.0.2\n", self.served().dhcp)
        for gateway in "10.9.0.2", "10.9.0.3":
            self.office.check_out(Fleet({"t1": Node.number(3)}, name="trial", gateway=gateway))
            self.publish(Fleet.of(2, gateway=gateway))
        self.assertIn("router,10.9.0.3\n", self.served().dhcp)


class AnotherPXEServer(OfficeCase):
    def get(self, url):
        """Asks the nginx of the root's unit, in namespaces where it has the server's address."""
        self.office.script("get", f"""set -e
            busybox ip link set lo up; busybox ip address add {SERVER} dev lo
            mkdir -p run/imagegen-boot-http log/imagegen-boot
            mount --bind run /run; mount --bind log /var/log
            $1 2>nginx.log &
            trap "cat nginx.log" ERR
            curl --silent --fail --retry 30 --retry-delay 1 --retry-connrefused "$2"
            kill -QUIT $(cat /run/imagegen-boot-http/nginx.pid); wait""")
        nginx = re.search("ExecStart=(.*)", self.units()["imagegen-boot-http.service"])[1]
        user = "--map-user 1000 --map-group 1000 --keep-caps"
        return self.office.run(f"unshare {user} --net --mount --pid --fork ./get '{nginx}' '{url}'")

    def units(self):
        return {file.name: file.read_text() for file in self.office.root.glob("state/systemd/imagegen-*")}

    def test_a_machine_that_is_chained_from_its_menu_reports_to_this_server(self):
        self.publish(Fleet.of(1), f"--all --dhcp none --server {SERVER}")
        self.imagegen("boot arm n1 --yes")
        entry = f"http://{SERVER}/current/http/boot.ipxe"
        scripts = urllib.parse.urljoin(entry, re.search("set g (.*)", self.get(entry))[1])
        words = dict(re.findall(r"imagegen\.(\w+)=(\S+)", self.get(f"{scripts}/mac/{mac(1).replace(':', '-')}.ipxe")))
        self.get(f"http://{words['server']}/report/n1/installed?nonce={words['nonce']}")
        self.imagegen("boot reports log/imagegen-boot/reports.log")
        self.assertEqual(run_script(self.office.root / "current/http/node/rack-n1.ipxe").kind, DISK)
        self.office.run("imagegen lint pxe")

    def test_no_unit_runs_dnsmasq_until_the_server_does_dhcp_again(self):
        self.publish(Fleet.of(1))
        server = self.offered(self.refused("publish --all --dhcp none"), "--server")
        for options, has_dhcp in (f"--dhcp none {server} {SERVER}", False), ("", False), ("--dhcp own", True):
            self.imagegen(f"publish --all {options}")
            self.assertEqual(any("sbin/dnsmasq" in unit for unit in self.units().values()), has_dhcp, options)
            self.assertEqual(self.office.run("systemd-analyze verify pxe/state/systemd/imagegen-*"), "")


class Names(OfficeCase):
    def test_a_typing_error_makes_no_second_root(self):
        self.publish(Fleet.of(1))
        for words in ("boot list", "boot disarm --all", "boot installed n1", "boot retire n1", "boot rollback", "boot collect",
                      "boot reports access.log", "boot arm n1 --yes"):
            self.assertIn("pxee", self.refused(words, to="pxee"))
            self.assertFalse((self.office.path / "pxee").exists(), words)

    def test_the_units_name_a_root_without_parent_components(self):
        self.office.check_out(Fleet.of(1))
        self.office.run("mkdir -p sites/first; ln -s sites/first link")
        for spelling, directory in ("sites/../pxe", "pxe"), ("./link/..//other/", "sites/other"):
            self.imagegen("publish --all", to=spelling)
            self.assertEqual(self.office.run(f"systemd-analyze verify {directory}/state/systemd/imagegen-*"), "")
            unit = self.office.path / directory / "state/systemd/imagegen-boot-http.service"
            self.assertIn(f"BindReadOnlyPaths={self.office.path.resolve() / directory}\n", unit.read_text())

    def test_a_root_with_a_colon_in_its_name_stays_local_with_a_warning(self):
        self.office.script("bin/ssh", "touch connected; exit 255")
        self.office.check_out(Fleet.of(1))
        self.assertNotIn("warning", self.imagegen("publish --all", to="./a:b"))
        for words in "publish --all", "boot list", "boot reports access.log", "boot installed n1":
            self.assertRegex(self.imagegen(words, to="a:b"), r"(?s)warning.*\./a:b")
        self.assertEqual(Served(self.office.path / "a:b").kinds(), {"n1": DISK})
        self.assertFalse((self.office.path / "connected").exists())
        self.imagegen("publish --all", 3, to="a:c")
        self.assertEqual([(self.office.path / name).exists() for name in ("connected", "a:c")], [True, False])
