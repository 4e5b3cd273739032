"""The real dnsmasq and Kea judge what `publish` says about each machine's first request."""

import itertools
import json
import re
import shutil

from office import mac
from site_network import ARM, BIOS, ROUTER, SECOND_CARD, SERVER, UEFI, Request, SiteCase, address_in, exchange

CONTROL = Request(mac(1))
# Each layout lists the cards of a machine, with the network and the kind of address of each.
LAYOUTS = [
    *([(network, "static")] for network in ("lan", "second", "far", "data")),
    *([(network, "dhcp"), ("data", "static")] for network in ("lan", "second", "far")),
    [(None, None), ("data", "static")],
    [("data", "static"), ("lan", "static")],
    [("far", "static"), ("data", "static")],
]
# imagegen's own DHCP server refuses these.
PROXY_LAYOUTS = [[(network, "dhcp")] for network in ("lan", "second", "far")]


class DHCPCase(SiteCase):
    def setUp(self):
        super().setUp()
        self.write_node("control", {"lan": {"mac": CONTROL.mac, "addresses": {"lan": "10.9.0.10"}}})

    def add_machine(self, name, number, layout, architecture=UEFI):
        """Returns the requests of its cards. A card without a network is connected to the server's first one."""
        links, requests = {}, []
        for index, (network, kind) in enumerate(layout):
            card = mac(2 * number + index)
            addresses = {network: "dhcp" if kind == "dhcp" else address_in(network, number)} if network else {}
            links[f"card{index}"] = {"mac": card} | ({"addresses": addresses} if addresses else {})
            if network != "data":
                requests.append(Request(card, network or "lan", architecture))
        self.write_node(name, links, **({"target": {"architecture": "aarch64"}} if architecture == ARM else {}))
        return requests

    def warnings(self, options):
        """Publishes all nodes, and returns the warnings about machines that would not boot."""
        output = self.office.run(self.office.line(f"publish --all --format json {options}") + " 2>publish.log")
        return [finding for finding in json.loads(output)["diagnostics"] if finding["code"] in ("NB061", "NB062", "NB063")]


class Verdicts(DHCPCase):
    def compare(self, options, layouts):
        """Requires the same verdict from `publish`, `simulate` and dnsmasq. Returns how many machines boot."""
        machines = {}
        for number, (layout, architecture) in enumerate(itertools.product(layouts, (UEFI, ARM)), 20):
            machines[f"n{number}"] = self.add_machine(f"n{number}", number, layout, architecture)
        warned = {finding["message"].split()[0] for finding in self.warnings(f"--server {SERVER} {options}")}
        files = self.boot_files([request for requests in machines.values() for request in requests], CONTROL)
        booting = {name for name, requests in machines.items() if any(request in files for request in requests)}
        self.assertEqual(machines.keys() - warned, booting)
        simulated = self.office.run(f"""for node in {' '.join(machines)}; do
            if imagegen simulate --netboot --from pxe $node >/dev/null; then echo $node; fi; done""")
        self.assertEqual(set(simulated.split()), booting)
        for request, file in files.items():
            self.assertEqual(file, "snponly-arm64.efi" if request.architecture == ARM else "snponly-x86_64.efi")
        return len(booting)

    def add_arm_loader(self):
        self.office.write("parts/loaders/ipxe-arm64.efi", "Debian 13's name")

    def test_own_server(self):
        self.assertEqual(self.compare("", LAYOUTS), 4)

    def test_own_server_on_two_cards(self):
        self.add_arm_loader()
        self.assertEqual(self.compare("--interface card1", LAYOUTS), 10)

    def test_own_server_with_a_range_for_unknown_machines(self):
        self.add_arm_loader()
        self.assertEqual(self.compare("--discover 10.9.0.100-10.9.0.199", LAYOUTS), 12)

    def test_proxy(self):
        self.assertEqual(self.compare("--dhcp proxy", LAYOUTS + PROXY_LAYOUTS), 9)

    def test_proxy_on_two_cards(self):
        self.add_arm_loader()
        self.assertEqual(self.compare(f"--dhcp proxy --interface {SECOND_CARD}", LAYOUTS + PROXY_LAYOUTS), 24)


class Remedies(DHCPCase):
    def follow(self, warning):
        return re.search("`(--interface [0-9.]+)`", warning["help"])[1]

    def test_a_second_card_answers_only_when_it_is_named(self):
        requests = self.add_machine("n1", 20, [("second", "static")])
        warning, = self.warnings(f"--server {SERVER}")
        self.assertEqual(self.boot_files(requests, CONTROL), {})
        self.assertIn("n1", self.served().kinds())
        for options in self.follow(warning), "":
            self.assertEqual(self.warnings(options), [])
            self.assertEqual(list(self.boot_files(requests, CONTROL)), requests)
        self.assertEqual(len(self.warnings("--interface none")), 1)
        self.assertEqual(self.boot_files(requests, CONTROL), {})

    def test_a_change_of_the_server_is_checked_for_the_machines_that_are_not_named(self):
        self.add_machine("n1", 20, [("second", "static")])
        self.warnings(f"--server {SERVER} --interface card1")
        self.assertRegex(self.imagegen("publish control --interface none"),
                         r"(?s)warning\[NB061\]: n1 will not boot.*published, but not expected to boot: n1\n")
        self.assertNotIn("NB061", self.imagegen("publish control"))

    def test_an_address_that_the_server_does_not_have_gets_a_warning(self):
        for options, message in (("--server 10.9.0.3", f"that host has {SERVER} (card0)"), ("--server 192.168.1.2", "correct --server"),
                                 ("--server 10.9.0.10", "the address of rack/control"),
                                 (f"--server {SERVER} --interface 10.9.1.3", "correct --interface")):
            self.assertRegex(self.imagegen(f"publish --all {options}"), r"(?s)NB064.*" + re.escape(message))
        self.assertNotIn("warning", self.imagegen(f"publish --all --server {SERVER} --interface {SECOND_CARD}"))
        self.assertIn("not an IP address", self.refused("publish --all --server 10.9.0.256"))

    def test_nixoss_own_installer_needs_a_reservation_beside_another_server(self):
        self.assertNotIn("reserve", self.imagegen("publish --all"))
        self.assertIn("reserve the addresses of rack/control", self.imagegen(f"publish --all --dhcp proxy --server {SERVER}"))

    def test_a_range_for_discovery_needs_a_card_or_a_relay(self):
        strangers = [Request(mac(900), "second"), Request(mac(901), "far")]
        warning, = self.warnings(f"--server {SERVER} --discover 10.9.1.100-10.9.1.120 --discover 10.9.7.100-10.9.7.120")
        self.assertIn("10.9.1.100", warning["message"])
        self.assertEqual(list(self.boot_files(strangers, CONTROL)), strangers[1:])
        self.assertEqual(self.warnings(self.follow(warning)), [])
        self.assertEqual(set(self.boot_files(strangers, CONTROL)), set(strangers))

    def test_a_proxy_answers_a_known_card_in_an_installation_network_and_no_stranger(self):
        self.add_machine("n1", 20, [("far", "static")])
        self.warnings(f"--server {SERVER} --dhcp proxy")
        self.assertEqual(list(self.boot_files([Request(mac(40)), Request(mac(900))], CONTROL)), [Request(mac(40))])

    def test_a_proxy_on_a_second_card_takes_the_reports_there(self):
        self.add_machine("n1", 20, [("second", "static")])
        warning, = self.warnings(f"--server {SERVER} --dhcp proxy")
        self.assertIn("needs a DHCP server of yours", warning["help"])
        self.warnings(self.follow(warning))
        self.assertEqual([self.served()[card].words["imagegen.server"] for card in (mac(1), mac(40))], [SERVER, SECOND_CARD])

    def test_a_tagged_vlan_needs_a_recent_ipxe(self):
        links = {"port": {"mac": mac(2)}, "prod": {"vlan": 30, "on": "port", "addresses": {"lan": "10.9.0.11"}}}
        self.write_node("n1", links, netboot={"tagged": True})
        loader = self.office.parts / "loaders/snponly.efi"
        # The first is the version of Debian 12, then those of Ubuntu 24.04 and Debian 13.
        for version, count in ("1.0.0+git-20190125", 1), ("1.21.1+git-20220113", 1), ("1.21.1+git20250501", 0):
            loader.write_text(f"{version}\0autoexec.ipxe")
            self.assertEqual([finding["code"] for finding in self.warnings(f"--server {SERVER}")], ["NB063"] * count)

    def test_options_that_cannot_work_are_refused(self):
        self.warnings("")
        for options, message in (
                ("--interface card1", "--server"), (f"--server {SERVER} --interface card9", "card1 (10.9.1.2)"),
                (f"--server {SERVER} --dhcp external --interface card1", "no effect"), ("--http-port 8080", "--server"),
                (f"--server {SERVER} --http-port 65536", "1 to 65535"), ("--server pxe1 --dhcp external", "IPv4 address"),
                (f"--server {SERVER} --dhcp external --discover any", "published cards"),
                (f"--server {SERVER} --dhcp external --uki", "remove --uki"),
                (f"--server {SERVER} --dhcp proxy --grub", "--dhcp external")):
            self.assertIn(message, self.refused(f"publish --all {options}"))


class ExternalServer(DHCPCase):
    """The site's server runs at the router's address. It has a boot file of its own, and no reservations."""

    def setUp(self):
        super().setUp()
        self.use_debian()
        self.add_machine("signed", 20, [("lan", "dhcp"), ("data", "static")])
        self.office.write("parts/loaders/snponly-arm64.efi", "loader")
        self.office.run(f"ip neighbour delete {ROUTER} dev card0; ip address add {ROUTER}/24 dev card0")
        self.imagegen(f"publish control --dhcp external --server {SERVER}")
        self.printed = self.office.run(self.office.line("publish signed --grub") + " 2>publish.log")

    def assert_offers(self):
        expected = {
            Request(mac(1), architecture=BIOS): "undionly.kpxe", Request(mac(1)): "snponly-x86_64.efi",
            Request(mac(1), architecture=9): "snponly-x86_64.efi", Request(mac(1), architecture=ARM): "snponly-arm64.efi",
            Request(mac(1), is_ipxe=True): "autoexec.ipxe", Request(mac(1), architecture=BIOS, is_ipxe=True): "autoexec.ipxe",
            Request(mac(40)): "shimx64.efi", Request(mac(41)): "shimx64.efi", Request(mac(40), is_ipxe=True): "autoexec.ipxe",
            Request(mac(900)): "site.efi", Request(mac(900), is_ipxe=True): "site.ipxe"}
        offers = exchange(list(expected), Request(mac(901)))
        self.assertEqual({request: (offer.server, offer.file) for request, offer in offers.items()},
                         {request: (ROUTER if "site" in file else SERVER, file) for request, file in expected.items()})
        for file in set(expected.values()) - {"site.efi", "site.ipxe"}:
            fetched = self.office.run(f"busybox tftp -g -r {file} -l fetched {SERVER} 2>/dev/null; cmp fetched pxe/current/tftp/{file}")
            self.assertEqual(fetched, "")

    def test_the_printed_lines_work_in_dnsmasq(self):
        site = self.office.write("site.conf", f"""port=0
dhcp-range=10.9.0.100,10.9.0.199
dhcp-userclass=set:ipxe,iPXE
dhcp-boot=site.efi,,{ROUTER}
dhcp-boot=tag:ipxe,site.ipxe,,{ROUTER}
{self.printed.partition("# If it is Kea")[0]}""")
        command = ["dnsmasq", "--no-daemon", "--no-ping", "--leasefile-ro", f"--conf-file={site}"]
        with self.own_dnsmasq(), self.daemon(command, "IP range"):
            self.assert_offers()

    def test_the_printed_lines_work_in_kea(self):
        classes = json.loads(self.printed[self.printed.index("[\n"):])
        classes.append({"name": "ipxe", "test": "option[77].hex == 'iPXE'",
                        "option-data": [{"name": "boot-file-name", "data": "site.ipxe"}]})
        site = self.office.write("site.json", json.dumps({"Dhcp4": {
            "interfaces-config": {"interfaces": ["card0"]}, "lease-database": {"type": "memfile", "persist": False},
            "client-classes": classes, "option-data": [{"name": "boot-file-name", "data": "site.efi"}],
            "subnet4": [{"id": 1, "subnet": "10.9.0.0/24", "pools": [{"pool": "10.9.0.100 - 10.9.0.199"}], "next-server": ROUTER}]}}))
        with self.own_dnsmasq(), self.daemon([shutil.which("kea-dhcp4", path="/usr/sbin"), "-c", str(site)], "DHCP4_STARTED"):
            self.assert_offers()

    def test_imagegen_opens_no_dhcp_port(self):
        with self.own_dnsmasq():
            self.assertEqual(set(re.findall(r":(\d+) ", self.office.run("ss --no-header -4 --udp --listening --numeric"))), {"69"})
        self.assertIn("boots store/", self.office.run("imagegen lint pxe; imagegen simulate --netboot --from pxe signed"))

    def test_each_command_says_when_the_lines_change(self):
        changed = "the lines for the site's DHCP server have changed"
        self.assertIn(changed, (self.office.path / "publish.log").read_text())
        for words in "publish --all", "boot arm signed --yes", "boot disarm signed", "boot installed signed":
            self.assertNotIn("site's DHCP", self.imagegen(words))
        said = self.imagegen("publish signed --loader ipxe --dry-run")
        self.assertIn("DHCP server would need a change", said)
        self.assertNotIn("site-dnsmasq.conf", said)
        for words in "publish signed --loader ipxe", "boot retire signed", "boot rollback":
            self.assertIn(changed, self.imagegen(words))
        self.assertIn("remove imagegen's lines", self.imagegen(f"publish --all --dhcp proxy --server {SERVER}"))


class OwnRouter(DHCPCase):
    """The router of the network is a node of the fleet, and may be its DHCP server."""

    def write_router(self, address=ROUTER, ports=None):
        if ports:
            service = {"service": "dhcp", "existing-unit": "dnsmasq.service", "ports": ports}
            self.office.write("profiles/rack/services/dhcp.yaml", json.dumps(service))
        self.write_node("router", {"lan": {"mac": mac(2), "addresses": {"lan": address}}}, services=["dhcp"] if ports else [])

    def codes(self, options):
        return re.findall(r"warning\[(NB06[56])]", self.imagegen(f"publish --all {options}"))

    def test_the_help_for_the_gateways_address_leads_to_leases_with_that_router(self):
        self.imagegen("publish --all")
        self.write_router()
        routes = re.search("`routes: {(.*): (.*)}`", self.refused("publish --all"))
        fleet = self.office.path / "profiles/rack/fleet.yaml"
        fleet.write_text(fleet.read_text().replace(f'"gateway": "{ROUTER}"', f'"routes": {json.dumps({routes[1]: routes[2]})}'))
        self.assertNotIn("warning", self.imagegen(f"publish --all --server {SERVER}"))
        request = Request(mac(2))
        with self.own_dnsmasq():
            self.assertEqual(exchange([CONTROL], request)[CONTROL].router, ROUTER)

    def test_a_second_server_in_the_network_gets_a_warning(self):
        self.write_router("10.9.0.53", {"dhcp": {"udp": 67, "from": ["clients"]}})
        self.assertRegex(self.imagegen("publish --all"), r"(?s)NB065.*rack/router runs a DHCP server.*--dhcp external` and --server")
        for mode, codes in ("own", ["NB065"]), ("proxy", []), ("none", []), ("external", []):
            self.assertEqual(self.codes(f"--server {SERVER} --dhcp {mode}"), codes, mode)

    def test_a_server_in_another_network_gets_none(self):
        self.write_router("10.9.0.53", {"dhcp": {"udp": 67, "from": ["clients"]}})
        self.write_node("router", {"data": {"mac": mac(2), "addresses": {"data": "10.20.0.1"}}}, services=["dhcp"],
                        **{"outputs-": ["netboot"]})
        self.assertEqual(self.codes(f"--server {SERVER}"), [])

    def test_a_boot_server_on_that_node_needs_external_and_open_ports(self):
        ports = {"dhcp": {"udp": 67, "from": ["clients"]}}
        self.write_router(SERVER, ports)
        self.assertCountEqual(self.codes(f"--server {SERVER} --dhcp proxy"), ["NB065", "NB066"])
        output = self.imagegen(f"publish --all --server {SERVER} --dhcp external")
        self.assertNotIn("NB065", output)
        for transport, number in re.findall(r"(tcp|udp) (\d+)", re.search("no service opens (.*)", output)[1]):
            ports[f"port{number}"] = {transport: int(number), "from": ["peers"]}
        self.assertEqual(ports.keys(), {"dhcp", "port80", "port69"})
        self.write_router(SERVER, ports)
        self.assertEqual(self.codes(f"--server {SERVER} --dhcp external"), [])
