"""`imagegen-install` judges the bundle of a NixOS node on a root that is laid out from the node's evaluated system."""

import contextlib
import os
import pathlib
import re
import shutil
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
sys.path += [str(HERE), str(HERE.parents[1] / "Tool/Commands")]

import real_nixos
from project import ROOT, ProjectCase
from system_root import SystemRoot

KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example"


class NodeCase(ProjectCase):
    def lay_out(self, node, fleet=None):
        fleet = fleet or self.profiles.name
        self.type(f"imagegen secrets {fleet}; imagegen build {fleet}/{node}")
        self.root = SystemRoot(self.path / "root", self.path / "out" / fleet / "flake", node)
        (self.bundle,) = self.path.glob(f"out/{fleet}/{node}/bundle/*.tar")
        self.keys = self.path / "secrets" / fleet / "keys"

    def installer(self, command, status=0):
        return self.type(f"imagegen-install {command} {self.bundle} --keys {self.keys} --root root", status)

    def assert_accepted(self):
        self.assertIn("signature and contents are valid", self.installer("verify"))
        self.assertEqual(self.installer("check"), "this node can run the bundle\n")

    def program_of(self, unit):
        return re.search(r"(?m)^ExecStart=(\S+)", self.root.system["units"][unit]["text"])[1]

    @contextlib.contextmanager
    def without(self, path):
        self.root.at(path).rename(self.path / "aside")
        yield
        (self.path / "aside").rename(self.root.at(path))


class PlasmaCloud(NodeCase):
    fleet = "profiles/plasmacloud"

    def test_node01_is_accepted_until_it_lacks_something(self):
        self.lay_out("node01")
        self.assertFalse(os.path.lexists(self.root.at("/usr/bin/python3")))
        self.assert_accepted()
        self.run_commands_of_the_manual()

        program = self.program_of("iam.service")
        with self.without(program):
            self.assertIn(f"refused[ND024]: iam.service: {program} does not exist", self.installer("check", 22))
        with self.without("/opt/iam/iam-server"):
            self.assertIn("program /opt/iam/iam-server is missing", self.installer("check", 22))
        with self.without(next(package["path"] for package in self.root.system["packages"] if package["name"] == "python3")):
            self.assertIn(f"the interpreter 'python3' of {program} is missing", self.installer("check", 21))
        with self.without(self.root.system["profile"] + "/bin/imagegen-install"):
            self.assertIn("refused[ND024]: chainfire-cluster-join.service", self.installer("check", 25))
        with self.without(self.root.system["units"]["iam.service"]["directory"]):
            self.assertIn("refused[ND021]: iam.service", self.installer("check", 25))
        with self.without("/etc/nixos/secrets/node01.key"):
            self.assertIn("the secret is missing", self.installer("check", 29))

        # The installer records each run below /run.
        listing = "find root -path root/run -prune -o -printf '%p %l %T@\n'"
        before = self.type(listing)
        for command in "install --no-start", "stage":
            self.assertRegex(self.installer(command, 20), r"(?s)ND067.*imagegen deploy")
        self.assertEqual(self.type(listing), before)

    def run_commands_of_the_manual(self):
        section = (ROOT / "docs/reference/installer.md").read_text().split("\n## Checking a NixOS node\n")[1]
        stand_ins = """scp() { cp -r "${@:2:$#-2}" root/root; }
                       ssh() { shift; (cd root/root; "$@" --root ..); }\n"""
        output = self.type(stand_ins + re.search(r"(?s)```sh\n(.*?)```", section)[1])
        self.assertRegex(output, "signature and contents are valid\nthis node can run the bundle\n")


class Programs(NodeCase):
    fleet = "Tests/Output/RealNixOS/programs"

    def setUp(self):
        super().setUp()
        (self.profiles / "payloads").mkdir()
        shutil.copy("/usr/bin/true", self.profiles / "payloads/compiled")
        self.type("git init -q; git add .; git -c user.name=operator -c user.email=operator@example.org commit -qm Start")

    def check_running(self, mounts):
        """Runs `check` inside the root, whose kernel reports these file systems, and returns the refusals of ND044."""
        self.root.write("/proc/1/mounts", "".join(f"/dev/disk {path} {kind} rw 0 0\n" for path, kind in mounts.items()))
        self.type(f"cp $(command -v imagegen-install) {self.bundle} {self.keys}/release.pub root/root")
        result = subprocess.run(
            ["unshare", "--net", "--uts", "sh", "-ec",
             f"hostname web01; chroot root /root/imagegen-install check /root/{self.bundle.name} --keys /root --skip ND035"],
            cwd=self.path, capture_output=True, text=True, check=False)
        refusals = re.findall(r"refused\[(\w+)\]: .*?: (.*)", result.stderr)
        self.assertIn(result.returncode, [29] if refusals else [0, 50], result.stderr)
        return refusals

    def test_every_kind_of_program_is_accepted_and_missed(self):
        self.lay_out("full")
        self.assert_accepted()
        for unit in "app.service", "compiled.service", "metrics.service", "nginx.service", "worker@.service":
            with self.subTest(unit), self.without(self.program_of(unit)):
                status = 25 if unit == "nginx.service" else 22
                self.assertIn(f"refused[ND024]: {unit}: {self.program_of(unit)} does not exist", self.installer("check", status))

        mounts = real_nixos.evaluate(self.root.flake, "lib.mapAttrs (_: it: it.fsType) nixosConfigurations.full.config.fileSystems")
        self.assertEqual(self.check_running(mounts), [])
        self.assertEqual(self.check_running(mounts | {"/": "xfs"}), [("ND044", "/ is xfs, but the disk layout says ext4")])
        del mounts["/srv"]
        self.assertEqual(self.check_running(mounts), [("ND044", "nothing is mounted at /srv")])

    def test_a_node_without_services_or_disk_accepts_only_its_own_bundle(self):
        self.lay_out("empty")
        self.assert_accepted()
        self.type("imagegen build full")
        (self.bundle,) = self.path.glob("out/programs/full/bundle/*.tar")
        self.assertIn("the bundle is for node 'full', but this is node 'empty'", self.installer("check", 20))


class Starter(NodeCase):
    def test_the_starter_evaluates_opens_only_ssh_to_everyone_and_accepts_its_bundle(self):
        self.type(f"imagegen init --nixos profiles/rack; sed -i 's|<YOUR_SSH_PUBLIC_KEY>|{KEY}|' profiles/rack/fleet.yaml")
        self.lay_out("node01", "rack")
        self.assert_accepted()
        firewall = real_nixos.evaluate(self.root.flake, """with nixosConfigurations.node01.config.networking.firewall;
            { inherit enable allowedTCPPorts allowedUDPPorts; }""")
        self.assertEqual(firewall, {"enable": True, "allowedTCPPorts": [22], "allowedUDPPorts": []})
