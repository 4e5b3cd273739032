"""The bundle of a NixOS node, on a small root with the links of NixOS. Tests/Output/RealNixOS/bundle.py uses real evaluations."""

import re
import shutil

from builds import BuildCase
from project import ROOT

KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example"
PROFILE = "/run/current-system/sw/bin"


class NixOSBundle(BuildCase):
    def write(self, path, text, mode=0o444):
        file = self.path / f"root{path}"
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        file.chmod(mode)

    def link(self, path, target):
        link = self.path / f"root{path}"
        link.parent.mkdir(parents=True, exist_ok=True)
        link.symlink_to(target)

    def add_program(self, name, text="placeholder\n"):
        self.write(f"/nix/store/{name}/bin/{name}", text, 0o555)
        self.link(f"/nix/store/profile/bin/{name}", f"/nix/store/{name}/bin/{name}")

    def lay_out(self, out):
        """Makes the root of PlasmaCloud's node01 from the results of a build."""
        self.link("/run/current-system", "/nix/store/system")
        self.link("/nix/store/system/sw", "/nix/store/profile")
        self.link("/etc/static", "/nix/store/etc")
        self.write("/nix/store/etc/hostname", "node01\n")
        self.write("/nix/store/etc/os-release", 'ID=nixos\nVERSION_ID="26.11"\n')
        self.write("/etc/passwd", "root:x:0:0::/root:/bin/sh\nplasmavmc:x:999:999::/var/empty:/bin/false\n")
        self.write("/etc/group", "root:x:0:\nplasmavmc:x:999:\n")
        for name in "hostname", "os-release", "systemd/system":
            self.link(f"/etc/{name}", f"/etc/static/{name}")
        for name in "curl", "env", "imagegen-install", "python3":
            self.add_program(name)
        self.link("/usr/bin/env", "/nix/store/env/bin/env")
        for payload in out.glob("flake/payloads/*/*-server"):
            self.add_program(payload.name, "#!/usr/bin/env -S python3\n")
            self.link(f"/opt/{payload.name.removesuffix('-server')}/{payload.name}", f"/nix/store/{payload.name}/bin/{payload.name}")
        for unit in out.glob("node01/units/*.*"):
            self.write(f"/nix/store/units/{unit.name}", re.sub(rf"{PROFILE}/(\S+-server)", r"/nix/store/\1/bin/\1", unit.read_text()))
            self.link(f"/nix/store/etc/systemd/system/{unit.name}", f"/nix/store/units/{unit.name}")
        shutil.copytree(out / "node01/extra-files", self.path / "root", dirs_exist_ok=True)

    def installer(self, command, status=0, project="."):
        words = f"{project}/out/plasmacloud/node01/bundle/*.tar --keys {project}/secrets/plasmacloud/keys --root root"
        return self.type(f"{ROOT}/Tests/Support/as-root imagegen-install {command} {words}", status)

    def build(self):
        self.type("imagegen secrets plasmacloud; imagegen build node01")
        self.lay_out(self.out)

    def test_build_says_what_the_bundle_is_for_only_on_nixos(self):
        self.assertIn("`imagegen-install check` uses the bundle", self.type("imagegen build node01"))
        self.assertNotIn("imagegen-install check", self.type("imagegen build debian"))
        self.append("site/nodes/intel.yaml", "outputs-: [bundle]")
        self.assertNotIn("imagegen-install check", self.type("imagegen build intel"))

    def test_check_accepts_the_system_and_refuses_what_it_lacks(self):
        self.build()
        self.installer("verify")
        self.assertEqual(self.installer("check"), "this node can run the bundle\n")
        for path, status, refusal in [
            ("nix/store/iam-server", 22, "ND024]: iam.service: /nix/store/iam-server/bin/iam-server does not exist"),
            ("opt/iam", 22, "program /opt/iam/iam-server is missing"),
            ("nix/store/python3", 21, "the interpreter 'python3' of /nix/store/iam-server/bin/iam-server is missing"),
            ("nix/store/units/iam.service", 25, "ND021]: iam.service"),
            ("etc/nixos/secrets/iam-admin", 29, "the secret is missing"),
        ]:
            with self.subTest(path):
                self.type(f"mv root/{path} aside")
                said = self.installer("check", status)
                self.type(f"mv aside root/{path}")
                self.assertIn(refusal, said)

    def test_a_drop_in_replaces_the_command_of_a_unit(self):
        self.build()
        self.write("/nix/store/etc/systemd/system/iam.service.d/overrides.conf", "[Service]\nExecStart=\nExecStart=/nix/store/other/bin/other\n")
        self.assertIn("/nix/store/other/bin/other does not exist", self.installer("check", 25))
        self.add_program("other")
        self.type("sed -i 's|ExecStart=/nix/store/|&absent-|' root/nix/store/units/iam.service")
        self.installer("check")

    def test_install_and_stage_leave_the_system_to_nixos(self):
        self.build()
        # The installer records each run below /run.
        listing = "find root -path root/run -prune -o -printf '%p %l %T@\\n'"
        before = self.type(listing)
        for command in "install --no-start", "stage":
            self.assertRegex(self.installer(command, 20), r"(?s)ND067.*imagegen deploy")
        self.assertRegex(self.installer("plan"), r"(?s)changes no service of NixOS.*add /opt/iam/iam-server")
        self.assertEqual(self.type(listing), before)

    def test_install_still_works_where_nixos_provides_none_of_the_files(self):
        self.build()
        self.type("rm -r root/opt; cp root/nix/store/python3/bin/python3 root/usr/bin")
        self.assertIn("changes no service of NixOS", self.installer("install --no-start"))
        self.assertTrue((self.path / "root/opt/iam/iam-server").is_symlink())


class Starter(BuildCase):
    def test_the_printed_steps_lead_to_a_signed_node_without_warnings_or_open_ports(self):
        said = self.type("rm -r profiles; imagegen init --nixos profiles/rack")
        self.type(f"sed -i 's|<YOUR_SSH_PUBLIC_KEY>|{KEY}|' profiles/rack/fleet.yaml")
        self.assertEqual(self.offered(said, "secrets"), "imagegen secrets rack")
        for word in "secrets", "check", "build":
            self.assertNotRegex(self.type(self.offered(said, word)), "warning|missing \\(")
        self.type("imagegen check --fail-on warning; imagegen lint --all --fail-on warning")
        self.type("imagegen-install verify out/rack/node01/bundle/*.tar --keys secrets/rack/keys")
        network = self.type("cat out/rack/flake/nodes/node01/network.nix")
        self.assertIn("ip saddr 10.10.0.0/24 tcp dport { 9100 } accept", network)
        self.assertNotIn("allowedTCPPorts", network)
