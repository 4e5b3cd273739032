"""A site in a network namespace: a boot server with two cards, a router that relays DHCP, and firmware that asks."""

import contextlib
import ctypes
import dataclasses
import ipaddress
import json
import os
import re
import select
import shlex
import socket
import struct
import subprocess
import time

from office import KEY, OfficeCase

CLONE_NEWNET = 0x40000000
SERVER, SECOND_CARD, ROUTER = "10.9.0.2", "10.9.1.2", "10.9.0.1"
SERVER_MAC, ROUTER_MAC = "02:00:00:00:00:01", "02:00:00:00:00:fe"
# The server has a card in `lan` and in `second`. A relay leads to `far`, and nothing leads to `data`.
NETWORKS = {"lan": "10.9.0", "second": "10.9.1", "far": "10.9.7", "data": "10.20.0"}
BIOS, UEFI, ARM = 0, 7, 11
SITE = f"""link set lo up
link add card0 address {SERVER_MAC} up type veth peer name lan
link add card1 address {SERVER_MAC} up type veth peer name second
link set lan up
link set second up
address add {SERVER}/24 dev card0
address add {SECOND_CARD}/24 dev card1
neighbour add {ROUTER} lladdr {ROUTER_MAC} dev card0
neighbour add 10.9.0.250 lladdr {ROUTER_MAC} dev card0
neighbour add 10.9.1.250 lladdr {ROUTER_MAC} dev card1
route add 10.9.7.0/24 via {ROUTER}
"""


@dataclasses.dataclass(frozen=True)
class Request:
    mac: str
    network: str = "lan"
    architecture: int = UEFI
    is_ipxe: bool = False

    def frame(self, number, to_proxy):
        """Returns a DHCPDISCOVER, or the request that firmware sends to a proxy once it has an address."""
        prefix, is_relayed = NETWORKS[self.network], self.network == "far"
        options = {53: b"\3" if to_proxy else b"\1", 55: bytes([1, 3, 43, 60, 66, 67]), 94: b"\1\3\x10", 97: bytes(17),
                   93: struct.pack("!H", self.architecture), 60: b"PXEClient:Arch:%05d:UNDI:003016" % self.architecture}
        if self.is_ipxe:
            options[77] = b"iPXE"
        client = f"{prefix}.250" if to_proxy else "0.0.0.0"
        relay = f"{prefix}.1" if is_relayed and not to_proxy else "0.0.0.0"
        server = SECOND_CARD if self.network == "second" else SERVER
        source, target = (client, server) if to_proxy else (relay, server if is_relayed else "255.255.255.255")
        body = struct.pack("!4BIHH4s8x4s208s", 1, 1, 6, is_relayed, number, 0, 0x8000, socket.inet_aton(client),
                           socket.inet_aton(relay), raw(self.mac)) + b"\x63\x82\x53\x63"
        body += b"".join(bytes([code, len(value)]) + value for code, value in options.items()) + b"\xff"
        ports = (4011, 4011) if to_proxy else (67 if is_relayed else 68, 67)
        header = struct.pack("!BBHIBBH4s4s", 0x45, 0, 28 + len(body), 0, 64, 17, 0, socket.inet_aton(source),
                             socket.inet_aton(target))
        checksum = struct.pack("!H", 0xFFFF - sum(struct.unpack("!10H", header)) % 0xFFFF)
        packet = header[:10] + checksum + header[12:] + struct.pack("!4H", *ports, 8 + len(body), 0) + body
        return (raw(SERVER_MAC) if to_proxy or is_relayed else b"\xff" * 6) + raw(self.mac) + b"\x08\0" + packet


@dataclasses.dataclass(frozen=True)
class Offer:
    address: str
    server: str
    file: str
    router: str = dataclasses.field(default="", compare=False)

    @classmethod
    def read(cls, message):
        options, rest = {}, message[240:]
        while rest and rest[0] != 255:
            options[rest[0]], rest = rest[2:2 + rest[1]], rest[2 + rest[1]:]
        file = (options.get(67) or message[108:236]).partition(b"\0")[0].decode()
        return cls(socket.inet_ntoa(message[16:20]), socket.inet_ntoa(message[20:24]), file,
                   socket.inet_ntoa(options[3]) if 3 in options else "")


def raw(mac):
    return bytes.fromhex(mac.replace(":", ""))


def exchange(requests, control, to_proxy=False):
    """Returns the offers by their requests. `control` is sent last and must be answered, so no timeout decides."""
    offers, waiting = {}, [*requests, control]
    with contextlib.ExitStack() as stack:
        cables = {}
        for name in "lan", "second":
            cables[name] = stack.enter_context(socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(0x800)))
            cables[name].bind((name, 0x800))
        # Small batches fit into the server's buffer.
        for start in range(0, len(requests), 20):
            numbers = [*range(start, min(start + 20, len(requests))), len(requests)]
            for number in numbers:
                request = waiting[number]
                cables["second" if request.network == "second" else "lan"].send(request.frame(number, to_proxy))
            offers.pop(len(requests), None)
            while ready := select.select(cables.values(), [], [], 0 if len(requests) in offers else 120)[0]:
                message = ready[0].recv(2000)[42:]
                if message[:1] == b"\2":
                    offers[int.from_bytes(message[4:8], "big")] = Offer.read(message)
            assert len(requests) in offers, "the DHCP server did not answer the control request"
    return {request: offers[number] for number, request in enumerate(requests) if number in offers}


def address_in(network, host):
    return f"{NETWORKS[network]}.{host}"


class SiteCase(OfficeCase):
    def setUp(self):
        super().setUp()
        libc = ctypes.CDLL(None, use_errno=True)
        former = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
        self.addCleanup(os.close, former)
        self.assertEqual(libc.unshare(CLONE_NEWNET), 0, "a network namespace needs root")
        self.addCleanup(libc.setns, former, CLONE_NEWNET)
        self.office.isolation = ()
        subprocess.run(["ip", "-batch", "-"], input=SITE, text=True, check=True)
        self.write_fleet()

    def write_fleet(self, **defaults):
        networks = {name: {"cidr": f"{prefix}.0/24"} | ({} if name == "data" else {"gateway": f"{prefix}.1"})
                    for name, prefix in NETWORKS.items()}
        system = {"target": {"nixos": "25.11"}, "netboot": {"image": {"nixos": f"{self.office.parts}/image"}}}
        self.office.write("profiles/rack/fleet.yaml", json.dumps({
            "fleet": {"schema": 1, "name": "rack", "imagegen": "0.6.0"}, "networks": networks,
            "release": {"version": "0.1.0", "sequence": 1, "epoch": "2026-01-01"},
            "defaults": system | {"access": {"authorized-keys": [KEY]}} | defaults}, indent=1))

    def use_debian(self):
        """Lets the nodes boot the built-in image, with a kernel that passes for signed."""
        kernel = self.office.parts / "vmlinuz"
        kernel.write_bytes(b"MZ".ljust(60, b"\0") + b"\x40\0\0\0" + b"PE".ljust(172, b"\0") + b"\1".ljust(800, b"\0"))
        image = {"kernel": str(kernel), "modules": f"{self.office.parts}/initrd/lib/modules/6.12.0"}
        self.write_fleet(**{"target": {"distribution": "debian", "version": "13"}, "outputs+": ["netboot"],
                            "netboot": {"image": image}})

    def write_node(self, name, links, **keys):
        disk = {"layout": "single-ext4", "device": f"/dev/disk/by-id/virtio-{name}", "serial": name, "size": "20GiB",
                "volumes": {"root": "rest"}}
        profile = {"node": name, "links": links, "disk": disk} | keys
        self.office.write(f"profiles/rack/nodes/{name}.yaml", json.dumps(profile, indent=1))

    @contextlib.contextmanager
    def daemon(self, command, ready):
        """Runs a server from the moment that its log has this text."""
        log = self.office.path / f"{os.path.basename(command[0])}.{time.monotonic_ns()}.log"
        places = {f"KEA_{kind}_DIR": str(self.office.path) for kind in ("PIDFILE", "LOCKFILE")}
        with log.open("w") as output, subprocess.Popen(
                command, stdout=output, stderr=output, env=os.environ | places, cwd=self.office.path) as process:
            try:
                while ready not in log.read_text():
                    self.assertIsNone(process.poll(), log.read_text())
                    time.sleep(0.02)
                yield
            finally:
                process.terminate()

    def own_dnsmasq(self):
        """Runs the published configuration with the addresses that the generated unit listens on."""
        unit = (self.office.root / "state/systemd/imagegen-boot-dhcp.service").read_text()
        options = [word for word in shlex.split(re.search("ExecStart=(.*)", unit)[1]) if re.match("--(bind|listen)", word)]
        configuration = self.office.root / "current/dhcp/dnsmasq.conf"
        return self.daemon(["dnsmasq", "--no-daemon", "--no-ping", "--leasefile-ro", f"--conf-file={configuration}", *options],
                           "hosts.d" if "dhcp-range=" in configuration.read_text() else "TFTP root")

    def nginx(self):
        """Runs the published configuration, and logs requests where `boot reports` reads them."""
        temporary = "".join(f"{kind}_temp_path .;" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        configuration = self.office.write("nginx.conf", f"""daemon off; master_process off; user root; pid nginx.pid;
            error_log stderr notice; events {{}}
            http {{ {temporary} access_log {self.office.log}; include {self.office.root}/current/dhcp/nginx.conf; }}""")
        return self.daemon(["nginx", "-p", str(self.office.path), "-c", str(configuration), "-e", "stderr"], "using the")

    def boot_files(self, requests, control):
        """Returns the file that each request ends with at imagegen's own dnsmasq, after asking a proxy again."""
        with self.own_dnsmasq():
            offers = exchange(requests, control)
            again = [request for request, offer in offers.items() if ipaddress.ip_address(offer.address).is_unspecified]
            final = {request: offer for request, offer in offers.items() if request not in again}
            final |= exchange(again, control, to_proxy=True)
        return {request: offer.file for request, offer in final.items() if offer.file}
