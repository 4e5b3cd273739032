"""nixosModules in another flake, options that users set, and machines without a disk layout."""

import json
import unittest

from flakes import HAS_NIXOS, FleetCase

TASTE = ("time.timeZone", "users.mutableUsers", "networking.useDHCP", "services.openssh.settings.PermitRootLogin",
         "boot.loader.systemd-boot.configurationLimit")


class ForeignFlake(FleetCase):
    def parts(self, modules: str) -> list[object]:
        return self.ask(f"system [ {modules} ]", 'fileSystems."/".device', "networking.hostName", "systemd.services ? store")

    def test_each_part_brings_only_itself(self) -> None:
        self.assertEqual(self.parts("web-disks"), ["/dev/pool/root", "nixos", False])
        self.assertEqual(self.parts("root web-network"), ["/dev/own", "web", False])
        self.assertEqual(self.parts("root web-services"), ["/dev/own", "nixos", True])

    def test_parts_go_together_and_beside_disko(self) -> None:
        self.assertEqual(self.parts("disko.nixosModules.disko web-disks web-network web-services"),
                         ["/dev/pool/root", "web", True])

    def test_the_disks_come_with_their_guard(self) -> None:
        self.assertEqual(self.ask("system [ zfs-disks ]", "imagegen.diskOwner"), ["parts/zfs"])

    def test_services_leave_ssh_users_and_firewall_alone(self) -> None:
        options = ("services.openssh.enable", "users.mutableUsers", "users.users.root.openssh.authorizedKeys.keys or [ ]",
                   "networking.firewall.allowedTCPPorts", "networking.nftables.enable", "networking.useNetworkd")
        self.assertEqual(self.ask("system [ root web-services ]", "users.users.store.group", *options),
                         ["store", *self.ask("system [ root ]", *options)])

    def test_a_node_is_the_same_in_both_flakes_however_often_it_is_imported(self) -> None:
        options = ("users.motd", "systemd.services.store.serviceConfig", 'fileSystems."/boot".options',
                   "imagegen.existingUnits")
        own = self.ask("fleet.nixosConfigurations.web.config", *options)
        self.assertEqual(own[0], "parts 10.20.0.11 true")
        self.assertEqual(self.ask("system [ web ]", *options), own)
        self.assertEqual(self.ask("systemWith { inherit self; inputs = { }; } [ web web-disks web-services ]", *options), own)

    @unittest.skipIf(HAS_NIXOS, "the real nixpkgs is evaluated without a store")
    def test_no_secret_enters_the_store(self) -> None:
        self.imagegen("secrets parts")
        self.parts("web")
        secret = self.imagegen("secrets show admin").strip()
        self.call("grep", "-rqFe", secret, self.out)
        self.call("grep", "-rqFe", secret, "store", status=1)

    def test_a_node_named_like_a_part_gets_a_note(self) -> None:
        self.edit("nodes/zfs.yaml", "node: zfs", "node: web-disks")
        self.call("mv", "profiles/parts/nodes/zfs.yaml", "profiles/parts/nodes/web-disks.yaml")
        self.assertIn("nixosModules.web-disks is this whole node", self.imagegen("check"))


class Options(FleetCase):
    def test_an_own_module_sets_them_without_force(self) -> None:
        self.assertEqual(self.ask("system [ web ]", *TASTE), ["Europe/Berlin", True, True, "yes", 2])

    def test_sshd_and_the_initrd_listen_on_the_ports_of_the_profile(self) -> None:
        self.edit("nodes/lvm.yaml", "disk:\n", "access: {port: 2200}\ndisk:\n  unlock: {ways: [ssh]}\n")
        ports, early, drivers = self.ask("system [ lvm ]", "services.openssh.ports", "boot.initrd.network.ssh.port",
                                         "boot.initrd.availableKernelModules")
        self.assertEqual([2200 in ports, early, "vmxnet3" in drivers], [True, 2222, True])

    def test_check_refuses_to_lock_deploy_out(self) -> None:
        self.edit("nix/taste.nix", '"yes"', '"no"')
        self.assertIn("would lock out `deploy`", self.imagegen("check", 1))
        self.edit("fleet.yaml", "  access:\n", "  access:\n    user: admin\n")
        self.assertEqual(self.ask("system [ web ]", TASTE[3]), ["no"])

    def test_nix_refuses_to_lock_deploy_out_unless_it_is_forced(self) -> None:
        for value, count in (('"no"', 1), ('"yes"', 0), ('lib.mkForce "no"', 0)):
            assertions = f"(system [ running {{ {TASTE[3]} = {value}; }} ]).assertions"
            failed = json.loads(self.nix("eval", f"builtins.filter (one: !one.assertion) {assertions}").stdout)
            self.assertEqual(["would lock out" in one["message"] for one in failed], [True] * count)


class RunningMachine(FleetCase):
    def test_it_keeps_its_file_systems_accounts_console_and_host_key(self) -> None:
        self.imagegen("secrets parts")
        device, arguments, has_disks, *taste = self.ask(
            "fleet.nixosConfigurations.running.config", 'fileSystems."/".device', "toString boot.kernelParams",
            "fleet.nixosModules ? running-disks", *TASTE[:4])
        self.assertEqual([device, has_disks], ["/dev/disk/by-label/nixos", False])
        self.assertEqual(taste, ["UTC", True, False, "prohibit-password"])
        self.assertNotIn("console=", arguments)
        for name in ("install.json", "extra-files/etc/ssh"):
            self.assertEqual([(self.out / node / name).exists() for node in ("web", "running")], [True, False])

    def test_it_is_not_installed(self) -> None:
        self.imagegen("secrets parts")
        self.assertIn("running has no disk in its profile", self.imagegen("install running --dry-run", 1))
        self.assertNotRegex((self.out / "RUNBOOK.md").read_text(), r"running.* --(arm|install)")

    def test_check_names_what_its_modules_lack(self) -> None:
        self.assertNotRegex(self.imagegen("check"), "NX003|NX051")
        self.edit("nodes/running.yaml", ", nix/loader.nix", "")
        self.assertIn("nothing sets the boot loader of running", self.imagegen("check"))
        self.edit("nodes/running.yaml", "hardware-configuration", "loader")
        self.assertIn("NX003", self.imagegen("check", 1))
