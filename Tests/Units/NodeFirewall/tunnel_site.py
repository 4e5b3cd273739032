"""A fleet with a VPN, source addresses and ranges, and who must reach its ports."""

import json
import pathlib
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example"
DEBIAN = '{target: {distribution: debian, version: "13"}, firewall: true, networkd: true}'
NIXOS = f"""{{target: {{nixos: "26.11"}}, access: {{authorized-keys: [{KEY}]}}}}
inputs: {{nixpkgs: {{url: "github:NixOS/nixpkgs/nixos-26.11"}}}}"""
DISK = "disk: {layout: lvm, device: /dev/disk/by-id/virtio-d1, size: 40GiB, volumes: {root: rest}}\n"
FLEET = """fleet: {schema: 1, name: site, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks:
  lan: {cidr: 10.9.0.0/24, gateway: 10.9.0.1}
  six: {cidr: "fd00:9::/64"}
  mesh: {cidr: 10.21.0.0/24, managed: false}
  mesh6: {cidr: "fd00:21::/64", managed: false}
defaults: """
NODE = """node: a
mac: "52:54:00:09:00:01"
addresses: {mesh: 10.21.0.1, mesh6: "fd00:21::1", lan: 10.9.0.11, six: "fd00:9::11"}
services: [app, ssh]
access: {ssh: 10.21.0.1, port: 2222}
"""
SERVICE = """service: app
program: {server: {path: /opt/app/server}}
command: [{program: server}, {listen: early}, {listen: early6}]
ports:
  wireguard: {udp: 51820, from: [clients]}
  sql: {tcp: 5432, network: mesh, from: [peers]}
  sql6: {tcp: 5433, network: mesh6, from: [peers]}
  early: {tcp: 5434, network: mesh, from: [peers]}
  early6: {tcp: 5435, network: mesh6, from: [peers]}
  log: {udp: 5140, network: mesh, from: [peers]}
  log6: {udp: 5141, network: mesh6, from: [peers]}
  web: {tcp: 8080, network: mesh, from: [clients]}
  gossip: {tcp: 7946, from: [peers]}
  metrics: {tcp: 9100, from: [198.51.100.7, "2001:db8::7", 10.21.0.0/24, "fd00:21::/64"]}
  data: {tcp: 30000-30100, from: [198.51.100.6/31, "2001:db8::6/127"]}
  media: {udp: 31000-31100, from: [198.51.100.7]}
  public: {tcp: 40000-40010, from: [clients]}
"""
# NixOS opens sshd's ports by itself. Its other port, 2222, has to stay open.
SSH = "service: ssh\nexisting-unit: sshd.service\nports: {ssh: {tcp: 22, network: mesh, from: [peers]}}\n"

TUNNEL, TUNNEL6 = "tunnel 10.21.0.2>10.21.0.1", "tunnel fd00:21::2>fd00:21::1"
OFFICE = {"lan 198.51.100.7>10.9.0.11", "lan 2001:db8::7>fd00:9::11"}
# For each port, the paths that must reach it. tunnel.py tries all the others too.
EXPECTED = {
    "tcp 22": {TUNNEL}, "tcp 5432": {TUNNEL}, "tcp 5433": {TUNNEL6}, "udp 5140": {TUNNEL}, "udp 5141": {TUNNEL6}, "tcp 8080": {TUNNEL},
    "tcp 7946": {TUNNEL, TUNNEL6, "lan 10.9.0.12>10.9.0.11", "lan fd00:9::12>fd00:9::11"},
    "tcp 9100": {TUNNEL, TUNNEL6} | OFFICE,
    "tcp 30000": OFFICE, "tcp 30050": OFFICE, "tcp 30100": OFFICE,
    "udp 31050": {"lan 198.51.100.7>10.9.0.11"},
}


def write_fleet(directory, defaults):
    files = {"fleet.yaml": FLEET + defaults + "\n", "nodes/a.yaml": NODE + (DISK if defaults == NIXOS else ""),
             "services/app.yaml": SERVICE, "services/ssh.yaml": SSH}
    for name, text in files.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text(text)


def check_site(test, rules, sysctl):
    """Gives a node these nftables rules and kernel settings, and asserts who reaches it."""
    request = {"rules": rules, "sysctl": sysctl, "expected": {port: sorted(paths) for port, paths in EXPECTED.items()}}
    isolated = ["unshare", "--map-root-user", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
    process = subprocess.run([*isolated, sys.executable, HERE / "tunnel.py"], input=json.dumps(request), capture_output=True,
                             text=True, check=False)
    test.assertEqual(process.returncode, 0, process.stderr)
    result = json.loads(process.stdout)
    test.assertEqual(result["unreached_without_rules"], [])
    test.assertEqual({port: set(paths) for port, paths in result["reached"].items()}, EXPECTED)
    test.assertEqual(result["early_listeners"], [True, True])
    test.assertEqual(result["public_ports"], [True, True, True])
    test.assertEqual(result["published"], {"198.51.100.7": True, "198.51.100.8": False})
    test.assertEqual(result["joined_flow"], [False, False])
