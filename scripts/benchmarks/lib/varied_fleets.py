"""Writes fleets whose nodes really differ, and other shapes that make single steps grow."""

import json
import pathlib
import random
from typing import Any

KEY: str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl operator@example"
Profile = dict[str, Any]


class VariedFleet:
    """The fleet `varied` in the current directory. Its nodes are n0, n1 and so on, and its services s0, s1 and so on."""

    def __init__(self, is_nixos: bool = False, **settings: Any) -> None:
        self.directory: pathlib.Path = pathlib.Path("profiles/varied")
        self.is_nixos: bool = is_nixos
        defaults: Profile = {"firewall": True, "access": {"authorized-keys": [KEY]}}
        if is_nixos:
            settings["inputs"] = {"nixpkgs": {"github": "NixOS/nixpkgs", "ref": "nixos-26.11"}}
        else:
            defaults["target"] = {"distribution": "debian", "version": "13"}
        self.write("fleet.yaml", {
            "fleet": {"schema": 1, "name": "varied"}, "release": {"version": "0.1.0", "sequence": 1, "epoch": "2026-01-01"},
            "networks": {"lan": {"cidr": "10.0.0.0/16"}}, "secrets": {"token": {"kind": "password"}}, "defaults": defaults} | settings)

    def write(self, name: str, content: Profile | str) -> None:
        """Writes a text, or a profile with one key on each line."""
        path = self.directory / name
        path.parent.mkdir(parents=True, exist_ok=True)
        if not isinstance(content, str):
            content = "".join(f"{key}: {json.dumps(value)}\n" for key, value in content.items())
        path.write_text(content)

    def add_service(self, number: int, **settings: Any) -> None:
        program = {"nix": "nixpkgs#hello", "executable": "hello"} if self.is_nixos else {"path": "/usr/bin/hello"}
        self.write(f"services/s{number}.yaml", {
            "service": f"s{number}", "program": {"server": program}, "packages": ["hello"], "command": [{"program": "server"}, {"listen": "api"}],
            "ports": {"api": {"tcp": 2000 + number, "from": ["peers"]}}, "health": {"ready": {"http": "api", "path": "/"}}} | settings)

    def add_node(self, number: int, services: list[int], **settings: Any) -> None:
        high, low = divmod(number, 250)
        self.write(f"nodes/n{number}.yaml", {
            "node": f"n{number}", "addresses": {"lan": f"10.0.{high}.{low + 2}"}, "services": [f"s{one}" for one in services]} | settings)


def write_differing(count: int, is_nixos: bool = False) -> VariedFleet:
    """Gives each node 8 of 40 services and its own settings. A NixOS node also gets its own disk and its own module."""
    fleet = VariedFleet(is_nixos)
    for number in range(40):
        fleet.add_service(number, parameters={"workers": {"type": "integer", "default": 1}}, environment={"WORKERS": {"parameter": "workers"}},
                          credentials={"token": {"secret": "token"}}, files={"config": {"toml": {"node": {"node": "name"}}}})
    for number in range(count):
        services = sorted(random.Random(number).sample(range(40), 8))
        settings: Profile = {"parameters": {f"s{services[0]}": {"workers": number + 2}}, "sysctl": {"net.core.somaxconn": 1000 + number}}
        if is_nixos:
            settings |= {"mac": f"52:54:00:00:{number // 256:02x}:{number % 256:02x}", "nix": [f"nix/n{number}.nix"], "disk": {
                "layout": "lvm", "device": f"/dev/disk/by-id/virtio-d{number}", "size": f"{100 + number}GiB", "volumes": {"root": "40GiB", "data": "rest"}}}
            fleet.write(f"nix/n{number}.nix", _module(f"n{number}", 30, "  imports = [ ./common.nix ];\n"))
            fleet.write("nix/common.nix", _module("common", 200))
        fleet.add_node(number, services, **settings)
    return fleet


def _module(name: str, size: int, start: str = "") -> str:
    return "{\n" + start + "".join(f'  environment.etc."{name}-{line}".text = "{line}";\n' for line in range(size)) + "}\n"


def write_ranges(count: int) -> VariedFleet:
    """Gives three nodes a service with this many ranges of ports, each with its own source."""
    fleet = VariedFleet()
    ports = {f"p{one}": {"udp": f"{10000 + 20 * one}-{10009 + 20 * one}", "from": [f"20.{one // 128}.{one % 128 * 2}.0/24"]} for one in range(count)}
    fleet.add_service(0, ports=ports | {"api": {"tcp": 2000, "from": ["peers"]}})
    for number in range(3):
        fleet.add_node(number, [0])
    return fleet


def write_mesh(count: int) -> VariedFleet:
    """Gives each node a file that lists all the others."""
    fleet = VariedFleet()
    fleet.add_service(0, files={"config": {"json": {"targets": {"each": "s0", "port": "api", "as": "{host}:{port}"}}}})
    for number in range(count):
        fleet.add_node(number, [0])
    return fleet


def write_groups(count: int) -> VariedFleet:
    """Divides the nodes into clusters of three."""
    groups = {f"s{one}": {"service": f"s{one}", "voters": [f"n{3 * one + place}" for place in range(3)]} for one in range(count // 3)}
    fleet = VariedFleet(groups=groups)
    for number in range(count // 3 * 3):
        fleet.add_service(number // 3)
        fleet.add_node(number, [number // 3], mode="bootstrap")
    return fleet


def write_layers(count: int) -> VariedFleet:
    """Gives one node this many services, of which each waits for three earlier ones."""
    fleet = VariedFleet()
    for number in range(count):
        fleet.add_service(number, requires=[f"s{one}.healthy" for one in range(number // 4 * 4 - 3, number // 4 * 4) if one >= 0])
    fleet.add_node(0, list(range(count)))
    return fleet
