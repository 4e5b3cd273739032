"""Key files, a root in memory and a mirror that lacks a disk, as the real nixpkgs and disko see them."""

import re
import shlex
import sys

from real_nixos import HERE, ROOT, evaluate, evaluate_with_warnings

sys.path.append(str(HERE.parent / "Builds"))

from own_disks import CRYPTSETUP, FAST_KEY, OwnDisksCase

WEB = "nixosConfigurations.web"
OWN_FILE = "file: in-memory.nix, wipes: {main: {device: /dev/disk/by-id/nvme-b, size: 512GB}}"
DEVICE = "device: /dev/disk/by-id/nvme-b, size: 512GB"


class Storage(OwnDisksCase):
    def evaluate(self, expression):
        return evaluate(self.out / "flake", expression)

    def add_module(self, settings):
        (self.profiles / "own.nix").write_text(f"{{ lib, ... }}: {{ {settings} }}")
        self.append("own-disks/nodes/web.yaml", "nix: own.nix")

    def test_the_commands_of_disko_format_volumes_that_the_secrets_open(self):
        self.build()
        script = self.evaluate("nixosConfigurations.vault.config.disko.devices._create")
        commands = re.findall(r"(?m)^\s*cryptsetup ((?:-q luksFormat|luksAddKey) .*)", re.sub(r"\\\n", " ", script))
        self.assertEqual(len(commands), 3)
        self.type("truncate -s 20M disk-main-data disk-main-system")
        for command in commands:
            command = command.replace("/dev/disk/by-partlabel/", "")
            for path, file in self.key_files().items():
                command = command.replace(path, str(file))
            self.type(f"{CRYPTSETUP} {FAST_KEY} {command}")
        self.unlock_by_typing("disk-main-system", "disk --node vault")
        self.unlock_by_typing("disk-main-system", "recovery")
        self.type(f"{CRYPTSETUP} open --test-passphrase --key-file secrets/own-disks/keys/raw disk-main-data")

    def test_sshd_reads_the_host_key_beside_the_secrets(self):
        self.build()
        settings, _ = self.evaluate(f"with {WEB}.config; [ services.openssh.extraConfig system.build.toplevel.drvPath ]")
        self.assertEqual(re.findall("(?m)^HostKey (.*)", settings), ["/nix/persist/secrets/ssh_host_ed25519_key"])

    def test_the_advice_for_a_root_in_memory_leads_to_a_system_without_warnings(self):
        self.edit("nodes/web.yaml", OWN_FILE, f"layout: lvm, {DEVICE}, tmpfs: {{/: 2GiB}}, volumes: {{nix: rest}}")
        self.edit("nodes/web.yaml", "secrets-directory: /nix/persist/secrets\n", "")
        findings = self.type("imagegen check", 1)
        self.append("own-disks/nodes/web.yaml", re.search("`(secrets-directory: [^`]*)`", findings)[1])
        self.add_module(re.search("`(fileSystems[^`]*)`", findings)[1])
        self.type("imagegen check --fail-on warning")
        self.build()
        device, _ = self.evaluate(f'with {WEB}.config; [ fileSystems."/var/lib/nixos".device system.build.toplevel.drvPath ]')
        self.assertEqual(device, "/nix/persist/var/lib/nixos")

    def missing_places(self):
        """Gives the node's script the files from which NixOS installs GRUB, and returns the ESPs and disks that it misses."""
        _, traces = evaluate_with_warnings(self.out / "flake", f"""({WEB}.extendModules {{ modules = [ {{ nixpkgs.overlays = [
            (_: pkgs: {{ writeText = name: text: lib.traceIf (name == "grub-config.xml") text (pkgs.writeText name text); }})
          ]; }} ]; }}).config.system.build.installBootLoader.drvPath""")
        installer = self.evaluate(f"with {WEB}.config.system.build; builtins.seq toplevel.drvPath [ \"${{installBootLoader}}\" installBootLoader.text ]")
        store = self.path / "store"
        (store / "system/bin").mkdir(parents=True, exist_ok=True)
        path, text = (part.replace("/nix/store", str(store)) for part in installer)
        (store / "system/bin/switch-to-configuration").write_text(f"export INSTALL_BOOTLOADER='{path}'\n")
        (store / path).write_text(text)
        for file, xml in zip(re.findall(r"\S+-grub-config.xml", text), re.findall("(?s)<expr>.*?</expr>", traces), strict=True):
            (store / file).write_text(xml.replace('"/boot', f'"{self.path}/boot'))
        scripts = "".join(f". {shlex.quote(str(ROOT))}/Sources/Rollout/NodeConnections/Resources/nixos-{name}.sh; "
                          for name in ("system", "boot-loader"))
        output = self.type(f"set +e; {scripts} describe_esps {store}/system {store}/system; describe_boot_disks {store}/system")
        return re.findall(f".missing (?:{self.path})?(.*)", output)

    def test_a_node_knows_the_esps_of_a_mirror_and_a_module_can_leave_one_out(self):
        self.edit("nodes/web.yaml", OWN_FILE,
                  f"layout: mirror, {DEVICE}, volumes: {{root: rest}}, disks: {{second: {{device: /dev/disk/by-id/nvme-c, size: 512GB}}}}")
        self.build()
        self.assertEqual(self.missing_places(), ["/boot", "/boot-second"])
        self.add_module('boot.loader.grub.mirroredBoots = lib.mkForce [ { path = "/boot-second"; devices = [ "nodev" ]; } ];')
        self.build()
        self.assertEqual(self.missing_places(), ["/boot-second"])

    def test_a_node_knows_the_disks_of_a_bios_mirror_and_a_module_can_leave_one_out(self):
        self.edit("nodes/web.yaml", OWN_FILE, f"layout: mirror, firmware: bios, {DEVICE}, volumes: {{root: rest}}, "
                  "disks: {second: {device: /dev/disk/by-id/nvme-c, size: 512GB}}")
        self.build()
        first, second = self.missing_places()
        self.assertEqual(second, "/dev/disk/by-id/nvme-c")
        self.add_module(f'boot.loader.grub.devices = lib.mkForce [ "{first}" ];')
        self.build()
        self.assertEqual(self.missing_places(), [first])
