"""Connects a node to a neighbour and, through wireguard-go, to a peer. Prints who reaches which port, as JSON.

It needs network, mount and process namespaces of its own. tunnel_site.py starts it there, and sends its input.
"""

import contextlib
import ctypes
import json
import os
import pathlib
import socket
import subprocess
import sys
import threading
import uuid
from concurrent.futures import ThreadPoolExecutor

CLONE_NEWNET = 0x40000000
LIBC = ctypes.CDLL(None, use_errno=True)
# An allowed connection may take long on a busy machine. A dropped one never answers.
TIMEOUTS = {True: 30.0, False: 1.0}
PUBLIC_PORTS = ["tcp 2222", "tcp 40000", "tcp 40010"]
# The neighbour has an address in the LAN, the allowed address, the one after it, and one of the tunnel's.
NEIGHBOUR = {"10.9.0.11": ["10.9.0.12", "198.51.100.7", "198.51.100.8", "10.21.0.3"],
             "fd00:9::11": ["fd00:9::12", "2001:db8::7", "2001:db8::8", "fd00:21::3"]}
PATHS = ["tunnel 10.21.0.2>10.21.0.1", "tunnel fd00:21::2>fd00:21::1",
         *(f"lan {source}>{node}" for node, sources in NEIGHBOUR.items() for source in sources),
         *(f"lan {source}>10.21.0.1" for source in NEIGHBOUR["10.9.0.11"]),
         *(f"lan {source}>fd00:21::1" for source in NEIGHBOUR["fd00:9::11"])]


def run(script):
    return subprocess.run(["sh", "-ec", script], check=True, stdout=subprocess.PIPE, text=True,
                          env={"PATH": "/usr/sbin:/usr/bin:/sbin:/bin"}).stdout.strip()


def family_of(address):
    return socket.AF_INET6 if ":" in address else socket.AF_INET


def set_sysctl(key, value):
    pathlib.Path("/proc/sys", key.replace(".", "/")).write_text(str(value))


class Site:
    def __init__(self):
        self.namespaces = {}
        self.datagrams = {}
        for name in ("lan", "tunnel", "node"):
            assert LIBC.unshare(CLONE_NEWNET) == 0
            self.namespaces[name] = os.open("/proc/self/ns/net", os.O_RDONLY)
            for scope in ("all", "default"):
                set_sysctl(f"net.ipv4.conf.{scope}.rp_filter", 0)
                set_sysctl(f"net.ipv6.conf.{scope}.accept_dad", 0)
            run("ip link set lo up")

    @contextlib.contextmanager
    def inside(self, name):
        """Moves the calling thread into another machine's network."""
        assert LIBC.setns(self.namespaces[name], CLONE_NEWNET) == 0
        try:
            yield
        finally:
            assert LIBC.setns(self.namespaces["node"], CLONE_NEWNET) == 0

    def connect_cables(self):
        for name in ("lan", "tunnel"):
            run(f"ip link add {name}0 up type veth peer name eth0 netns /proc/{os.getpid()}/fd/{self.namespaces[name]}")
        with self.inside("tunnel"):
            run("ip link set eth0 up; ip address add 10.8.0.2/24 dev eth0")
        with self.inside("lan"):
            run("ip link set eth0 up; ip route add 10.9.0.0/24 dev eth0; ip route add fd00:9::/64 dev eth0")
            for node, sources in NEIGHBOUR.items():
                run("; ".join(f"ip address add {source} dev eth0" for source in sources) + f"; ip route add default via {node}")
        # The routes back to the forged addresses let them pass a reverse path filter, and complete a handshake.
        run("""ip address add 10.8.0.1/24 dev tunnel0; ip address add 10.9.0.11/24 dev lan0; ip address add fd00:9::11/64 dev lan0
               ip route add default via 10.9.0.12; ip route add default via fd00:9::12
               ip route add 10.21.0.3 via 10.9.0.12; ip route add fd00:21::3 via fd00:9::12""")

    def start_tunnel(self):
        run("mount -t tmpfs tmpfs /run; cd /run; umask 077; for n in 1 2; do wg genkey >key$n; wg pubkey <key$n >public$n; done")
        for name, own, other in (("node", 1, 2), ("tunnel", 2, 1)):
            with self.inside(name):
                run(f"""wireguard-go wg{own} >/dev/null
                        wg set wg{own} private-key /run/key{own} listen-port 51820 peer "$(cat /run/public{other})" \
                          endpoint 10.8.0.{other}:51820 allowed-ips 10.21.0.{other},fd00:21::{other}
                        ip address add 10.21.0.{own}/24 dev wg{own}; ip address add fd00:21::{own}/64 dev wg{own}
                        ip link set wg{own} up""")

    def listen_everywhere(self, port):
        """Listens on all addresses, so that only the firewall keeps anyone out."""
        transport, number = port.split()
        if transport == "tcp":
            return socket.create_server(("", int(number)), family=socket.AF_INET6, dualstack_ipv6=True, backlog=512)
        listener = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
        listener.bind(("", int(number)))
        threading.Thread(target=self.receive, args=(listener,), daemon=True).start()
        return listener

    def receive(self, listener):
        while True:
            message, sender = listener.recvfrom(64)
            # The reply makes the flow an established one.
            listener.sendto(message, sender)
            self.datagrams[message].set()

    def reaches(self, path, port, is_expected, source_port=0):
        machine, addresses = path.split()
        source, destination = addresses.split(">")
        transport, number = port.split()
        with self.inside(machine):
            client = socket.socket(family_of(source), socket.SOCK_STREAM if transport == "tcp" else socket.SOCK_DGRAM)
        with client:
            client.bind((source, source_port))
            if transport == "udp":
                message = uuid.uuid4().bytes
                self.datagrams[message] = threading.Event()
                client.sendto(message, (destination, int(number)))
                return self.datagrams[message].wait(TIMEOUTS[is_expected])
            client.settimeout(TIMEOUTS[is_expected])
            try:
                client.connect((destination, int(number)))
            except TimeoutError:
                return False
            return True

    def find_open_paths(self, expected):
        attempts = [(path, port, path in paths) for port, paths in expected.items() for path in PATHS]
        with ThreadPoolExecutor(len(attempts)) as pool:
            results = list(pool.map(lambda attempt: self.reaches(*attempt), attempts))
        return {port: [attempt[0] for attempt, result in zip(attempts, results, strict=True) if result and attempt[1] == port]
                for port in expected}

    def joins_flow(self, peer, node, port):
        """Returns whether the neighbour can add a datagram to a flow that the peer has through the tunnel."""
        assert self.reaches(f"tunnel {peer}>{node}", port, True, source_port=20000)
        with self.inside("lan"):
            run(f"ip address add {peer} dev eth0")
        return self.reaches(f"lan {peer}>{node}", port, False, source_port=20000)


def main():
    request = json.load(sys.stdin)
    expected = request["expected"]
    site = Site()
    site.connect_cables()
    for key, value in request["sysctl"].items():
        set_sysctl(key, value)
    # These two bind the tunnel's addresses before it exists.
    listeners = [socket.create_server(place, family=family_of(place[0])) for place in (("10.21.0.1", 5434), ("fd00:21::1", 5435))]
    listeners += [site.listen_everywhere(port) for port in [*expected, *PUBLIC_PORTS]]
    site.start_tunnel()

    without_rules = site.find_open_paths(dict.fromkeys(expected, PATHS))
    result = {"unreached_without_rules": [(port, path) for port in expected for path in PATHS if path not in without_rules[port]]}
    pathlib.Path("/run/rules.nft").write_text(request["rules"])
    run("nft -f /run/rules.nft")
    result["reached"] = site.find_open_paths(expected)
    result["early_listeners"] = [site.reaches(PATHS[0], "tcp 5434", True), site.reaches(PATHS[1], "tcp 5435", True)]
    result["public_ports"] = [site.reaches("lan 198.51.100.8>10.9.0.11", port, True) for port in PUBLIC_PORTS]
    result["joined_flow"] = [site.joins_flow("10.21.0.2", "10.21.0.1", "udp 5140"), site.joins_flow("fd00:21::2", "fd00:21::1", "udp 5141")]
    # A container engine publishes a port of the range, by translating it to one that is open.
    run("""nft add table ip engine; nft 'add chain ip engine published { type nat hook prerouting priority dstnat; }'
           nft add rule ip engine published tcp dport 30051 dnat to 10.9.0.11:40000""")
    result["published"] = {source: site.reaches(f"lan {source}>10.9.0.11", "tcp 30051", source == "198.51.100.7")
                           for source in ("198.51.100.7", "198.51.100.8")}
    print(json.dumps(result))


if __name__ == "__main__":
    main()
