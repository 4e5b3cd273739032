"""The key files of a user's disko file, and secrets on a node whose root is in memory."""

import re
import shlex

from own_disks import CRYPTSETUP, FAST_KEY, OwnDisksCase


class KeyFiles(OwnDisksCase):
    def test_the_printed_command_the_runbook_and_the_plan_name_each_key_file(self):
        self.build()
        command = re.search("(?m)^ +(nixos-anywhere .*)", self.type("imagegen build vault"))[1]
        self.assertIn("--disk-encryption-keys /tmp/disk.key out/own-disks/vault/disk-keys/disk", command)
        self.assertEqual(shlex.split(command).count("--disk-encryption-keys"), 3)
        runbook = (self.out / "RUNBOOK.md").read_text()
        self.assertIn(command, runbook)
        self.assertIn("imagegen secrets show own-disks/disk --node vault", runbook)
        self.assertNotIn("secrets show own-disks/raw", runbook)
        files = self.key_files()
        self.assertEqual(list(files), ["/run/keys/data.key", "/tmp/disk.key", "/tmp/recovery.key"])
        self.assertEqual({file.stat().st_mode & 0o777 for file in files.values()}, {0o600})

    def test_a_key_reaches_no_other_output(self):
        self.build()
        self.assertEqual(self.type("grep -rlF -f out/own-disks/vault/disk-keys/disk out"), "out/own-disks/vault/disk-keys/disk\n")

    def test_a_volume_that_is_formatted_with_the_whole_file_opens_with_the_typed_passphrase(self):
        self.build()
        self.type(f"truncate -s 20M volume; {CRYPTSETUP} -q luksFormat {FAST_KEY} volume {self.key_files()['/tmp/disk.key']}")
        self.unlock_by_typing("volume", "disk --node vault")

    def test_a_further_secret_of_a_layout_can_be_typed_too(self):
        (self.profiles / "nodes/vault.yaml").write_text("""node: vault
mac: "52:54:00:20:00:11"
addresses: {lan: 10.20.0.11}
disk:
  layout: custom
  device: /dev/disk/by-id/nvme-a
  size: 512GB
  partitions:
    ESP: {size: 1GiB, type: esp, format: vfat, mount: /boot}
    root: {size: rest, luks: {secret: disk, more-secrets: [recovery], format: ext4, mount: /}}
""")
        self.build()
        key = self.key_files()["/run/imagegen/disk-keys/recovery"]
        self.type(f"truncate -s 20M volume; {CRYPTSETUP} -q luksFormat {FAST_KEY} volume {key}")
        self.unlock_by_typing("volume", "recovery")

    def test_a_raw_key_keeps_a_final_line_feed(self):
        key = bytes(range(31)) + b"\n"
        (self.path / "raw").write_bytes(key)
        self.type("imagegen secrets set raw --from raw")
        self.build()
        self.assertEqual(self.key_files()["/run/keys/data.key"].read_bytes(), key)

    def test_an_encrypted_store_writes_the_same_files_only_on_request(self):
        self.authorize_new_key()
        self.build()
        plain = {path: file.read_bytes() for path, file in self.key_files().items()}
        self.type("imagegen operators add operator key.pub --identity key; imagegen build own-disks")
        self.assertFalse(any(file.exists() for file in self.key_files().values()))
        self.type("imagegen build vault --extra-files --identity key")
        self.assertEqual({path: file.read_bytes() for path, file in self.key_files().items()}, plain)

    def test_an_unchanged_key_is_no_difference(self):
        self.build()
        self.assertNotIn("disk-keys", self.type("imagegen diff vault --fail-on content"))

    def test_the_secret_is_renamed_in_the_profile_and_is_not_replaced_or_removed_unasked(self):
        self.build()
        key = self.key_files()["/tmp/recovery.key"].read_bytes()
        self.assertIn("passphrase of disks", self.type("imagegen secrets replace recovery", 1))
        self.assertIn("vault.yaml:9", self.type("imagegen secrets remove own-disks/recovery --yes", 1))
        self.type("imagegen secrets rename own-disks/recovery spare --yes; imagegen build own-disks")
        self.assertEqual(self.key_files()["/tmp/recovery.key"].name, "spare")
        self.assertEqual(self.key_files()["/tmp/recovery.key"].read_bytes(), key)

    def test_a_path_that_the_disko_file_does_not_read_is_refused_unless_it_may_be_computed(self):
        self.edit("nodes/vault.yaml", "/tmp/disk.key", "/tmp/disk")
        self.assertRegex(self.type("imagegen check", 1), r"vault.yaml:8:5: error\[DK033\]")
        self.edit("encrypted.nix", '"/tmp/disk.key"', 'let name = "disk"; in "/tmp/${name}"')
        self.type("imagegen check --fail-on warning")

    def test_a_path_that_a_shell_would_split_is_refused(self):
        self.edit("nodes/vault.yaml", "/tmp/disk.key", "/tmp/disk;key")
        self.assertIn("an absolute path of letters", self.type("imagegen check", 1))

    def test_a_layout_is_told_to_use_encryption(self):
        self.edit("nodes/web.yaml", "file: in-memory.nix, wipes: {main: {device: /dev/disk/by-id/nvme-b, size: 512GB}}",
                  "layout: lvm, device: /dev/disk/by-id/nvme-b, size: 512GB, volumes: {root: rest}, key-files: {/k: {secret: disk}}")
        self.assertIn("`encryption: {secret: NAME}`", self.type("imagegen check", 1))


class HostKeyDirectory(OwnDisksCase):
    def test_the_host_key_is_delivered_and_configured_beside_the_secrets(self):
        self.build()
        self.assertEqual(self.type("cd out/own-disks/web/extra-files; find * -printf '%m %p\\n' | sort -k 2").splitlines(), [
            "755 nix", "755 nix/persist", "755 nix/persist/secrets", "600 nix/persist/secrets/ssh_host_ed25519_key",
            "644 nix/persist/secrets/ssh_host_ed25519_key.pub", "600 nix/persist/secrets/token"])
        self.assertIn('"/nix/persist/secrets/ssh_host_ed25519_key"', (self.out / "flake/nodes/web/configuration.nix").read_text())
        self.assertTrue((self.out / "vault/extra-files/etc/ssh/ssh_host_ed25519_key").exists())

    def test_diff_does_not_call_a_moved_key_another_one(self):
        self.build()
        self.edit("nodes/web.yaml", "host-key-directory: secrets", "host-key-directory: ssh")
        self.assertRegex(self.type("imagegen diff web"), r"\+ extra-files/etc/ssh/ssh_host_ed25519_key .*a running node keeps its key")

    def test_only_the_directories_of_nix_itself_are_refused(self):
        previous = "/nix/persist/secrets"
        for path, status in {"/nix": 1, "/nix/store/a": 1, "/nix/var": 1, "/nix/.rw-store/a": 1, "/nix/stores": 0}.items():
            self.edit("nodes/web.yaml", previous, path)
            self.assertEqual("PR045" in self.type("imagegen check", status), bool(status), path)
            previous = path

    def test_the_key_is_refused_where_the_node_gets_no_host_key(self):
        self.append("own-disks/nodes/web.yaml", "outputs: [nixos, files]")
        self.assertIn("host-key-directory needs the output extra-files", self.type("imagegen check", 1))
        (self.profiles / "nodes/web.yaml").write_text(
            'node: web\ntarget: {nixos: null, distribution: debian, version: "13"}\naccess: {host-key-directory: secrets}\n')
        self.assertIn("host-key-directory only works on nodes that run NixOS", self.type("imagegen check", 1))
        self.edit("nodes/web.yaml", "secrets", "ssh")
        self.type("imagegen check")
