"""Nothing is wiped for a system that cannot start: evaluation warns, and disko's script refuses."""

import os
import pty
import re
import subprocess

from evaluated_servers import EvaluatedCase
from servers import disk, single_disk

DEFINITIONS = """let
  fs = format: mountpoint: { type = "filesystem"; inherit format mountpoint; };
  esp = { size = "1G"; type = "EF00"; content = fs "vfat" "/boot"; };
  rest = content: { size = "100%"; inherit content; };
  root = rest (fs "ext4" "/");
  luks = settings: rest ({ type = "luks"; name = "system"; content = fs "ext4" "/"; } // settings);
  disk = name: partitions: { type = "disk"; device = "/dev/disk/by-id/nvme-NODE-${name}"; content = { type = "gpt"; inherit partitions; }; };
  single = partitions: { disk.main = disk "main" partitions; };
  member = name: size: type: { inherit size type; content = { type = "mdraid"; inherit name; }; };
  arrays = metadata: {
    disk = builtins.mapAttrs (name: _: disk name { boot = member "boot" "1G" "EF00"; root = member "root" "100%" "FD00"; }) { main = 1; second = 2; };
    mdadm.boot = { type = "mdadm"; level = 1; inherit metadata; content = fs "vfat" "/boot"; };
    mdadm.root = { type = "mdadm"; level = 1; content = fs "ext4" "/"; };
  };
  pool = settings: single { inherit esp; zfs = rest { type = "zfs"; pool = "tank"; }; } // {
    zpool.tank = { type = "zpool"; datasets.root = { type = "zfs_fs"; mountpoint = "/"; options.mountpoint = "legacy"; };
                   rootFsOptions = { encryption = "on"; keyformat = "passphrase"; keylocation = "file://KEY"; }; } // settings;
  };
  inMemory = single { inherit esp; nix = rest (fs "ext4" "/nix"); } // { nodev."/".fsType = "tmpfs"; };
in
"""
# The guard's next step after these checks. The machine of this test has no disks.
PASSES = "is not there"
QUIET = "boot.zfs.forceImportRoot = false;"


class WipingCase(EvaluatedCase):
    supplies_key = True

    def setUp(self):
        super().setUp()
        # Only a key in /tmp or /run is known to be gone at boot.
        self.key = f"/tmp/{self.path.name}.key"
        self.addCleanup(subprocess.run, ["rm", "-f", self.key], check=True)

    def write_layout(self, name, devices, module="", firmware="uefi", **settings):
        self.write(f"{name}-disks.nix", (DEFINITIONS + f"{{ disko.devices = {devices}; }}\n").replace("NODE", name).replace("KEY", self.key))
        wipes = {each: disk(f"{name}-{each}") for each in (["main", "second"] if "arrays" in devices else ["main"])}
        module += f'imagegen.suppliedKeyFiles = [ "{self.key}" "/etc/passwd" ];' * self.supplies_key
        self.write_node(name, module=QUIET + module, disk={"file": f"{name}-disks.nix", "firmware": firmware, "wipes": wipes}, **settings)

    def evaluate_all(self):
        """Returns the warnings and disko's script of each node. Each system must still instantiate, for an update."""
        return self.evaluate_nodes("""builtins.seq config.system.build.toplevel.drvPath
            { inherit (config) warnings; script = config.system.build.diskoScript.text; }""", allows_warnings=True)

    def run_guard(self, node, stdin=subprocess.DEVNULL):
        """Runs disko's script on a machine without disks, and returns why it has wiped nothing."""
        places = {f"IMAGEGEN_{name}": str(self.path / name) for name in ("RUN", "BLOCK", "DEVICES", "SYS", "ETC")}
        for place in places.values():
            os.makedirs(place, exist_ok=True)
        result = subprocess.run(["bash", "-c", node["script"]], env=os.environ | places, stdin=stdin, capture_output=True, text=True, check=False)
        self.assertEqual(result.returncode, 1, result.stderr)
        self.assertIn("nothing was wiped", result.stderr)
        return result.stderr

    def assert_refused(self, node, reason):
        (warning,) = node["warnings"]
        self.assertIn(reason, warning)
        self.assertIn(reason, self.run_guard(node))
        return warning

    def assert_accepted(self, node):
        self.assertEqual(node["warnings"], [])
        self.assertIn(PASSES, self.run_guard(node))


class BootLoaders(WipingCase):
    def test_an_esp_on_an_array_needs_grub_and_metadata_at_the_end(self):
        self.write_layout("systemd", 'arrays "1.0"')
        advice = re.search(r"`(boot.loader = .*)`", self.assert_refused(self.evaluate_all()["systemd"], "systemd-boot cannot be installed on the array"))[1]
        self.write_layout("systemd", 'arrays "1.0"', advice)
        self.write_layout("metadata", 'arrays "1.2"', advice)
        nodes = self.evaluate_all()
        self.assert_accepted(nodes["systemd"])
        self.assert_refused(nodes["metadata"], "the firmware cannot read the array at /boot")

    def test_other_layouts_that_no_boot_loader_takes(self):
        bios = 'grub = { size = "1M"; type = "EF02"; };'
        encrypted = f'single {{ {bios} root = luks {{ passwordFile = "KEY"; }}; }}'
        self.write_layout("plain", "single { inherit esp root; }")
        self.write_layout("untyped", 'single { inherit root; esp = esp // { type = "8300"; }; }')
        self.write_layout("encrypted", encrypted, firmware="bios")
        self.write_layout("cryptodisk", encrypted, "boot.loader.grub.enableCryptodisk = true;", firmware="bios")
        self.write_layout("logical", f"""single {{ {bios} root = luks {{ passwordFile = "KEY"; content = {{ type = "lvm_pv"; vg = "pool"; }}; }}; }}
            // {{ lvm_vg.pool = {{ type = "lvm_vg"; lvs.root = {{ size = "100%FREE"; content = fs "ext4" "/"; }}; }}; }}""", firmware="bios")
        self.write_layout("misplaced", f'single {{ {bios} inherit root; esp = esp // {{ content = fs "vfat" "/esp"; }}; }}', firmware="both")
        nodes = self.evaluate_all()
        self.type(f"echo key >{self.key}")
        self.assert_accepted(nodes["plain"])
        self.assert_accepted(nodes["cryptodisk"])
        self.assert_refused(nodes["untyped"], "systemd-boot needs an EFI system partition at /boot")
        self.assert_refused(nodes["encrypted"], "GRUB cannot be installed, because /boot is encrypted")
        self.assert_refused(nodes["logical"], "GRUB cannot be installed, because /boot is encrypted")
        self.assert_refused(nodes["misplaced"], "GRUB needs a vfat file system at /boot")


class Keys(WipingCase):
    def test_every_kind_of_key_file_must_exist_and_have_content(self):
        layouts = {"password": 'luks { passwordFile = "KEY"; }', "settings": 'luks { settings.keyFile = "KEY"; }',
                   "additional": 'luks { passwordFile = "/etc/passwd"; additionalKeyFiles = [ "KEY" ]; }',
                   "enrolled": 'luks { passwordFile = "KEY"; postCreateHook = "systemd-cryptenroll --unlock-key-file=KEY"; }'}
        for name, partition in layouts.items():
            self.write_layout(name, f"single {{ inherit esp; root = {partition}; }}")
        self.write_layout("pool", 'pool { postCreateHook = "zfs set keylocation=prompt tank"; }')
        nodes = self.evaluate_all()
        for preparation in "true", f"touch {self.key}":
            self.type(preparation)
            for name, node in nodes.items():
                self.assertIn(f"the key file {self.key} is missing or empty", self.run_guard(node), name)
        self.type(f"echo key >{self.key}")
        for node in nodes.values():
            self.assert_accepted(node)

    def test_evaluation_warns_until_the_profile_brings_the_key_file(self):
        self.supplies_key = False
        self.write_fleet(secrets={"disk": {"kind": "password"}})
        self.write_layout("web", 'single { inherit esp; root = luks { passwordFile = "KEY"; }; }')
        (warning,) = self.evaluate_all()["web"]["warnings"]
        self.assertIn(f"key file {self.key} of web, which the installation does not bring", warning)
        self.edit("nodes/web.yaml", "  firmware:", f"  key-files: {{{self.key}: {{secret: disk}}}}\n  firmware:")
        self.assertEqual(self.evaluate_all()["web"]["warnings"], [])

    def test_a_key_that_disko_creates_or_asks_for_needs_no_file(self):
        self.write_layout("hook", 'single { inherit esp; root = luks { passwordFile = "KEY"; preCreateHook = "echo key >KEY"; }; }')
        self.write_layout("device", 'single { inherit esp; root = luks { settings.keyFile = "/dev/mapper/key"; }; }')
        self.write_layout("asked", "single { inherit esp; root = luks { }; }")
        nodes = self.evaluate_all()
        self.assert_accepted(nodes["hook"])
        self.assert_accepted(nodes["device"])
        self.assertIn("has no terminal", self.run_guard(nodes["asked"]))
        controller, terminal = pty.openpty()
        self.addCleanup(os.close, controller)
        self.addCleanup(os.close, terminal)
        self.assertIn(PASSES, self.run_guard(nodes["asked"], terminal))

    def test_a_pool_whose_key_is_gone_at_boot_is_refused(self):
        self.write_layout("pool", "pool { }")
        self.type(f"echo key >{self.key}")
        advice = re.search(r"`(.*)`", self.assert_refused(self.evaluate_all()["pool"], "which does not exist at boot"))[1]
        self.write_layout("pool", f"pool {{ {advice} }}")
        self.assert_accepted(self.evaluate_all()["pool"])

    def test_a_layout_of_the_profile_needs_its_passphrase_too(self):
        self.write_fleet(secrets={"disk": {"kind": "password"}})
        self.write_node("web", disk=single_disk("web", encryption={"secret": "disk"}))
        node = self.evaluate_all()["web"]
        self.assertEqual(node["warnings"], [])
        self.assertIn("the key file /run/imagegen/disk-keys/disk is missing", self.run_guard(node))


class Memory(WipingCase):
    def test_the_host_key_and_the_secrets_must_reach_a_disk(self):
        on_disk = {"secrets-directory": "/nix/persist/secrets", "access": {"host-key-directory": "secrets"}}
        self.write_layout("lost", "inMemory")
        self.write_layout("bound", "inMemory", 'fileSystems."/etc/ssh" = { device = "/nix/ssh"; fsType = "none"; options = [ "bind" ]; };')
        self.write_layout("kept", "inMemory", **on_disk)
        self.write_layout("overruled", "inMemory", "imagegen.installation.problems = lib.mkForce [ ];")
        nodes = self.evaluate_all()
        warning = self.assert_refused(nodes["lost"], "/etc/ssh, in memory")
        self.assertRegex(warning, "`secrets-directory` .* /nix/persist/secrets, and `access.host-key-directory` to `secrets`")
        self.assert_refused(nodes["bound"], "/etc/ssh, in memory")
        self.assert_accepted(nodes["kept"])
        self.assert_accepted(nodes["overruled"])
