"""A scratch directory with checkouts, a boot root and a clock, in which imagegen runs without a network."""

import contextlib
import dataclasses
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile
import time
import unittest

from booting import Served

REPOSITORY = pathlib.Path(__file__).resolve().parents[3]
PROGRAM = pathlib.Path(os.environ.get("IMAGEGEN", REPOSITORY / ".build/release/imagegen")).resolve()
HOUR, DAY = 3600, 86400
SERVER = "10.9.0.1"
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example"
SERVICE = """service: kv
program: {server: {nix: "nixpkgs#etcd"}}
command: [{program: server}, --data-dir, {state: data}]
state: {data: 1GiB}
ports: {client: {tcp: 2379, from: [peers]}}
health: {live: {tcp: client}, ready: {http: client, path: /health, quorum: kv}}
"""
# A NixOS boot image, a kernel, loaders and a Debian of a few bytes, which nothing boots. The image's store is a file,
# because earlier.py publishes it with 0.3.0, which rejects a link there.
PARTS = r"""system=1p5n5zl4dlyjcdhh4r8m2q6m0xg7zsbf-nixos-system-installer-25.11 modules=initrd/lib/modules/6.12.0
mkdir -p image loaders $modules/kernel store/$system debian/var/lib/imagegen-os
for file in image/bzImage store/$system/init loaders/undionly.kpxe loaders/snponly.efi; do echo $file >$file; done
for name in virtio_pci virtio_blk virtio_net; do
  echo $name >$modules/kernel/$name.ko; echo kernel/$name.ko: >>$modules/modules.dep
done
: >debian/var/lib/imagegen-os/shared-keys
mksquashfs store initrd/nix-store.squashfs -quiet -no-progress -mem 64M
(cd initrd; find . | cpio --create --format newc --quiet) | zstd -q >image/initrd
printf '#!ipxe\nkernel bzImage init=/nix/store/%s/init initrd=initrd\ninitrd initrd\nboot\n' $system >image/netboot.ipxe"""


def mac(number):
    return f"52:54:00:00:{number >> 8:02x}:{number & 255:02x}"


@dataclasses.dataclass
class Node:
    cards: list
    address: str
    disk: str
    edition: int = 0

    @classmethod
    def number(cls, number):
        return cls([mac(number)], f"10.9.{1 + number // 250}.{1 + number % 250}", f"d{number}")

    def profile(self):
        link = {"bond": self.cards} if self.cards[1:] else {"mac": self.cards[0]}
        links = {"lan0": link | {"addresses": {"lan": self.address}}}
        # The kernel's arguments show which profile a script was made from.
        return {"links": links, "kernel": {"arguments": [f"test.disk={self.disk}", f"test.edition={self.edition}"]},
                "disk": {"layout": "single-ext4", "device": f"/dev/disk/by-id/virtio-{self.disk}", "serial": self.disk,
                         "size": "20GiB", "volumes": {"root": "rest"}}}


@dataclasses.dataclass
class Fleet:
    nodes: dict
    name: str = "rack"
    # Only tests that run an earlier program set this, because that program refuses a later version.
    version: str = "0.6.0"
    formed: bool = False
    voters: tuple = ()
    gateway: str = SERVER
    dns: str = SERVER
    # Debian nodes boot the built-in image, which takes longer to make.
    is_debian: bool = False

    @classmethod
    def of(cls, count, **settings):
        return cls({f"n{number}": Node.number(number) for number in range(1, count + 1)}, **settings)

    def files(self, parts):
        system = {"target": {"nixos": "25.11"}, "netboot": {"image": {"nixos": f"{parts}/image"}}}
        if self.is_debian:
            image = {"kernel": f"{parts}/image/bzImage", "modules": f"{parts}/initrd/lib/modules/6.12.0"}
            system = {"target": {"distribution": "debian", "version": "13"}, "outputs+": ["netboot"],
                      "netboot": {"image": image}}
        fleet = {"fleet": {"schema": 1, "name": self.name, "imagegen": self.version, "formed": self.formed},
                 "release": {"version": "0.1.0", "sequence": 1, "epoch": "2026-01-01"},
                 "inputs": {"nixpkgs": {"github": "NixOS/nixpkgs", "ref": "nixos-25.11"}},
                 "networks": {"lan": {"cidr": "10.9.0.0/16", "gateway": self.gateway, "dns": [self.dns]}},
                 "defaults": system | {"access": {"authorized-keys": [KEY]}}}
        if self.voters:
            fleet["groups"] = {"kv": {"service": "kv", "voters": self.voters}}
            yield "services/kv.yaml", SERVICE
        yield "fleet.yaml", json.dumps(fleet, indent=1)
        for name, node in self.nodes.items():
            voting = {"services": ["kv"], "mode": "bootstrap"} if name in self.voters else {}
            yield f"nodes/{name}.yaml", json.dumps({"node": name} | node.profile() | voting, indent=1)


class Office:
    # Each command gets an empty network, unless the test has made one of its own.
    isolation = (REPOSITORY / "Tests/Support/without-network",)

    def __init__(self, case, program=PROGRAM):
        self.path = pathlib.Path(case.enterContext(tempfile.TemporaryDirectory(prefix="imagegen-")))
        self.root, self.log, self.parts = self.path / "pxe", self.path / "access.log", self.path / "parts"
        self.program = program
        self.now = int(time.time())
        self.log.touch()
        self.parts.mkdir()
        subprocess.run(["sh", "-ec", PARTS], cwd=self.parts, check=True)
        self.script("bin/mmdebstrap", f"exec tar -C {self.parts}/debian -c var")
        (self.path / "bin/imagegen").symlink_to(program)

    def write(self, name, text):
        path = self.path / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def script(self, name, text):
        self.write(name, f"#!/bin/bash\n{text}\n").chmod(0o755)

    def check_out(self, fleet, where="."):
        directory = self.path / where / "profiles" / fleet.name
        if directory.exists():
            shutil.rmtree(directory)
        for name, text in fleet.files(self.parts):
            self.write(directory / name, text)

    def start(self, line, where=".", stdin=subprocess.DEVNULL):
        """Starts a line of the shell, whose clock stands still at `now`."""
        environment = {"PATH": f"{self.path}/bin:{os.environ['PATH']}:/usr/sbin", "HOME": str(self.path), "TZ": "UTC",
                       "LC_ALL": "C.UTF-8", "NO_COLOR": "1", "NO_FAKE_STAT": "1"}
        clock = ["faketime", "-m", "--exclude-monotonic", "-f", time.strftime("%F %T", time.gmtime(self.now))]
        return subprocess.Popen([*self.isolation, *clock, "sh", "-ec", line],
                                cwd=self.path / where, env=environment, stdin=stdin, stdout=subprocess.PIPE,
                                stderr=subprocess.STDOUT, text=True, errors="replace")

    @contextlib.contextmanager
    def service(self, line):
        """Keeps a command running, and lends its output."""
        with self.start(f"echo $$; exec env {line}") as process:
            command = int(process.stdout.readline())
            try:
                yield process.stdout
            finally:
                os.kill(command, signal.SIGTERM)

    def attempt(self, line, where="."):
        with self.start(line, where) as process:
            said = process.communicate()[0]
        return process.returncode, said

    def run(self, line, status=0, where="."):
        found, said = self.attempt(line, where)
        assert found == status, f"`{line}` ended with {found}, not with {status}:\n{said}"
        return said

    def line(self, words, to=None):
        """The whole command line for words such as `boot arm n1`."""
        builds = words.startswith(("publish", "boot arm"))
        return f"imagegen {words} --to {to or self.root}" + (f" --ipxe {self.parts}/loaders" if builds else "")

    def report(self, node, what, **values):
        """Adds a machine's report to the web server's log."""
        query = "&".join(f"{key}={value}" for key, value in values.items())
        date = time.strftime("%d/%b/%Y:%T +0000", time.gmtime(self.now))
        with self.log.open("a") as log:
            log.write(f'10.9.9.9 - - [{date}] "GET /report/{node}/{what}?{query} HTTP/1.1" 204 0 "-" "Wget"\n')


def contents(directory):
    """Every file and link below a directory."""
    return {str(path.relative_to(directory)): path.readlink() if path.is_symlink() else path.read_bytes()
            for path in directory.rglob("*") if path.is_symlink() or path.is_file()}


class OfficeCase(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.office = Office(self)

    def imagegen(self, words, status=0, to=None, where="."):
        return self.office.run(self.office.line(words, to), status, where)

    def publish(self, fleet, words="--all"):
        self.office.check_out(fleet)
        return self.imagegen(f"publish {words}")

    def served(self):
        return Served(self.office.root)

    def assert_boots(self, *kinds):
        """What the machines with the cards 1, 2 and so on boot."""
        served = self.served()
        self.assertEqual(tuple(served[mac(index + 1)].kind for index in range(len(kinds))), kinds)

    def refused(self, words, to=None, where="."):
        """The message of a command that has to fail, and to leave the root as it is."""
        before = self.served().generation
        status, said = self.office.attempt(self.office.line(words, to), where)
        self.assertIn(status, (1, 2, 3), f"{words}\n{said}")
        self.assertEqual(self.served().generation, before, said)
        return said

    def offered(self, said, pattern):
        """The part of a help line that matches."""
        self.assertRegex(said, f"help: .*?({pattern})")
        return re.search(f"help: .*?({pattern})", said)[1]
