"""Edits of a service or a node, with what each means. Every edit gets a node and a service of its own in one fleet."""

import dataclasses
import hashlib
import json

from edited_fleet import Fleet
from module_edits import KEY

OTHER_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl ada@example"
SCRIPTS = {name: f"#!/bin/sh\nexec sleep {name}\n" for name in ("infinity", "3000")}
ADMIN = "198.51.100.7"


def program(script):
    return {"server": {"payload": f"payloads/{script}", "executable": "server", "sha256": hashlib.sha256(SCRIPTS[script].encode()).hexdigest()}}


def port(*sources, number=9100, transport="tcp", **more):
    return {"ports": {"api": {transport: number, "from": list(sources)} | more}}


def config(text, **more):
    return {"files": {"config": {"text": text} | more}}


def task(schedule="daily", script="echo"):
    return {"tasks": {"clean": {"schedule": schedule, "script": script}}}


@dataclasses.dataclass
class Edit:
    name: str
    # The keys that the service has before and after. None stands for a node that lacks the service.
    service: tuple = ({}, {})
    node: tuple = ({}, {})
    # The heaviest class, or None if nothing on the node changes. A dictionary has one for each system.
    kind: object = "port"
    # What opens and closes behind a firewall, and then without one.
    ports: tuple = ("", "")
    open_ports: tuple = ("", "")
    # What happens to the service's unit: restarts, reloads, starts or stops.
    unit: str = ""
    says: str = ""


RELOAD = {"reload": ["/bin/kill", "-HUP", "1"]}
BOUND = {"command": [{"program": "server"}, {"listen": "api"}]}
OPENS, CLOSES, MOVES = ("tcp 9100", ""), ("", "tcp 9100"), ("tcp 9101", "tcp 9100")
PORT_EDITS = [
    Edit("new-public-port", ({}, port("clients")), ports=OPENS, open_ports=OPENS),
    Edit("new-peers-port", ({}, port("peers")), ports=OPENS, open_ports=OPENS),
    Edit("new-local-port", ({}, port("local")), open_ports=OPENS),
    Edit("new-udp-port", ({}, port("clients", transport="udp")), ports=("udp 9100", ""), open_ports=("udp 9100", "")),
    Edit("public-port-goes", (port("clients"), {}), ports=CLOSES, open_ports=CLOSES),
    Edit("peers-port-goes", (port("peers"), {}), ports=CLOSES, open_ports=CLOSES),
    Edit("local-port-goes", (port("local"), {}), open_ports=CLOSES),
    Edit("clients-to-local", (port("clients"), port("local")), ports=CLOSES),
    Edit("local-to-clients", (port("local"), port("clients")), ports=OPENS),
    Edit("clients-to-peers", (port("clients"), port("peers")), ports=CLOSES),
    Edit("peers-to-clients", (port("peers"), port("clients")), ports=OPENS),
    Edit("clients-to-address", (port("clients"), port(ADMIN)), ports=CLOSES),
    Edit("one-more-address", (port("peers"), port("peers", ADMIN)), ports=OPENS),
    Edit("one-address-less", (port("peers", ADMIN), port("peers")), ports=CLOSES),
    Edit("other-address", (port(ADMIN), port("198.51.100.8")), ports=("tcp 9100", "tcp 9100")),
    Edit("wider-prefix", (port("198.51.100.0/25"), port("198.51.100.0/24")), ports=OPENS),
    Edit("prefix-in-halves", (port("198.51.100.0/24"), port("198.51.100.0/25", "198.51.100.128/25"))),
    Edit("address-of-a-peer", (port("peers"), port("peers", "10.9.0.200"))),
    Edit("other-number", (port("peers"), port("peers", number=9101)), ports=MOVES, open_ports=MOVES),
    Edit("other-transport", (port("clients"), port("clients", transport="udp")),
         ports=("udp 9100", "tcp 9100"), open_ports=("udp 9100", "tcp 9100")),
    Edit("longer-range", (port("peers", number="9100-9110"), port("peers", number="9100-9120")),
         ports=("tcp 9111-9120", ""), open_ports=("tcp 9111-9120", "")),
    Edit("one-network", (port("clients"), port("clients", network="lan")), ports=CLOSES),
    Edit("new-loopback-port", ({}, BOUND | port("local"))),
    Edit("loopback-to-clients", (BOUND | port("local"), BOUND | port("clients")), ports=OPENS, open_ports=OPENS),
    Edit("clients-to-loopback", (BOUND | port("clients"), BOUND | port("local")), ports=CLOSES, open_ports=CLOSES),
    Edit("service-comes", (None, port("peers")), ports=OPENS, open_ports=OPENS),
    Edit("service-goes", (port("peers"), None), ports=CLOSES, open_ports=CLOSES),
    Edit("firewall-off", (port("198.51.100.0/24"),) * 2, ({"firewall": True}, {"firewall": False}), ports=OPENS, open_ports=OPENS),
    Edit("firewall-on", (port("198.51.100.0/24"),) * 2, ({"firewall": False}, {"firewall": True}), ports=CLOSES, open_ports=CLOSES),
    Edit("firewall-off-public", (port("clients"),) * 2, ({"firewall": True}, {"firewall": False})),
]
OTHER_EDITS = [
    Edit("nothing", kind=None),
    Edit("argument", ({}, {"command": [{"program": "server"}, "-v"]}), kind="restart", unit="restarts"),
    Edit("variable", ({"environment": {"A": "1"}}, {"environment": {"A": "2"}}), kind="restart", unit="restarts"),
    Edit("payload", ({}, {"program": program("3000")}), kind="restart", unit="restarts"),
    Edit("limit", ({}, {"limits": {"nofile": 4096}}), kind="restart", unit="restarts"),
    Edit("timeout", ({}, {"start": {"timeout": "10s"}}), kind="restart", unit="restarts"),
    Edit("raw-directive", ({}, {"unit": {"Service": {"Nice": "5"}}}), kind="restart", unit="restarts"),
    Edit("file", (config("a"), config("b")), kind="restart", unit="restarts"),
    Edit("new-file", ({}, config("a")), kind="restart", unit="restarts"),
    Edit("file-goes", (config("a"), {}), kind="restart", unit="restarts"),
    Edit("file-mode", (config("a"), config("a", mode="0444")), kind="restart", unit="restarts"),
    Edit("reloaded-file", (RELOAD | config("a"), RELOAD | config("b")), kind="reload", unit="reloads"),
    Edit("restarting-file", (RELOAD | config("a", restart=True), RELOAD | config("b", restart=True)), kind="restart", unit="restarts"),
    Edit("new-secret", ({}, {"credentials": {"token": {"secret": "token"}}}), kind="restart", unit="restarts"),
    Edit("unit-comes", (None, {}), kind="restart", unit="starts"),
    Edit("unit-goes", ({}, None), kind="restart", unit="stops"),
    Edit("data-stays-behind", ({"state": {"data": {"path": "left"}}}, None), kind="restart", unit="stops",
         says="leaves the data in /var/lib/left behind"),
    Edit("data-moves", ({"state": {"data": {"path": "old"}}}, {"state": {"data": {"path": "new"}}}), kind="restart", unit="restarts",
         says="leaves the data in /var/lib/old behind"),
    Edit("task-script", (task(), task(script="true")), kind="content", says="runs task"),
    Edit("task-schedule", (task(), task("weekly")), kind="restart", says="restarts task-schedule-clean.timer"),
    Edit("task-comes", ({}, task()), kind="restart", says="starts task-comes-clean.timer"),
    Edit("task-goes", (task(), {}), kind="restart"),
    Edit("migration", ({}, {"tasks": {"up": {"when": "before-rollout", "script": "true"}}}), kind="restart", says="before the rollout"),
    Edit("package", node=({}, {"packages": ["jq"]}), kind="content"),
    Edit("kernel-setting", node=({}, {"sysctl": {"net.core.somaxconn": 2048}}), kind={"debian": "reload", "nixos": "restart"}),
    Edit("kernel-module", node=({}, {"kernel": {"modules": ["br_netfilter"]}}), kind="reboot"),
    Edit("new-key", node=({}, {"access": {"authorized-keys": [KEY, OTHER_KEY]}}), says="gains access as root: SHA256:"),
    Edit("key-goes", node=({"access": {"authorized-keys": [KEY, OTHER_KEY]}}, {}), says="loses access as root: SHA256:"),
    Edit("new-admin", node=({}, {"access": {"admins": {"ada": [OTHER_KEY]}}}), says="gains access as ada: SHA256:"),
    Edit("admin-goes", node=({"access": {"admins": {"ada": [OTHER_KEY]}}}, {}), says="loses access as ada: SHA256:"),
]


class ProfileFleet(Fleet):
    """Has a node for each edit. out/ and git are from before the edits, and the profiles from after them."""

    def __init__(self, directory, edits, system, has_firewall=True):
        super().__init__(directory)
        self.system, self.has_firewall = system, has_firewall
        if system == "debian":
            self.replace("fleet.yaml", '{nixos: "26.11"}', '{distribution: debian, version: "12"}')
            self.replace("fleet.yaml", "inputs:", "# inputs:")
        self.replace("fleet.yaml", "defaults:", "secrets: {token: {kind: password}}\ndefaults:")
        for name, text in SCRIPTS.items():
            self.write({f"payloads/{name}": text})
            (self.profiles / "payloads" / name).chmod(0o755)
        self.write_side(edits, 1)
        self.run("secrets", "f")
        self.write_side(edits, 0)
        self.run("secrets", "f")
        self.build_and_commit()
        self.write_side(edits, 1)
        self.replace("fleet.yaml", "version: 0.1.0, sequence: 1", "version: 0.2.0, sequence: 2")

    def write_side(self, edits, side):
        for number, edit in enumerate(edits, start=10):
            keys = edit.service[side]
            service = {"service": edit.name, "program": program("infinity"), "command": [{"program": "server"}], "user": "app"}
            service |= keys if keys is not None else edit.service[1 - side]
            if self.system == "nixos":
                service["program"] = {"server": service["program"]["server"] | {"nix": f"self#{edit.name}"}}
            node = {"node": edit.name, "addresses": {"lan": f"10.9.0.{number}"}, "firewall": self.has_firewall,
                    "services": [] if keys is None else [edit.name]}
            if self.system == "nixos":
                node |= {"mac": f"52:54:00:09:00:{number:02x}",
                         "disk": {"layout": "single-ext4", "device": f"/dev/disk/by-id/virtio-d{number}", "size": "40GiB", "volumes": {"root": "rest"}}}
            self.write({f"services/{edit.name}.yaml": json.dumps(service), f"nodes/{edit.name}.yaml": json.dumps(node | edit.node[side])})

    def reviewed(self):
        """Returns the lists of `review` by node, in the form that `diff` has them."""
        nodes = {}
        for change in json.loads(self.run("review", "HEAD", "--format", "json"))["changes"]:
            for name in change.get("nodes", []):
                node = nodes.setdefault(name.removeprefix("f/"), {"kinds": []})
                node["kinds"].append(change["kind"])
                for key in "opens", "closes", "restarts", "reloads", "starts", "stops":
                    node[key] = sorted(node.get(key, []) + change.get(key, []))
        return nodes
