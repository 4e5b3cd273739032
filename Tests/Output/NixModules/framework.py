"""The flake's tests with NixOS's test framework and disko, for which there are no stand-ins. It needs REAL_NIXOS=1."""

import json

from flakes import FleetCase

TEST = "fleet.packages.x86_64-linux.vm_fleet"


class Framework(FleetCase):
    def setUp(self):
        super().setUp()
        for node in (self.work / "profiles/parts/nodes").iterdir():
            if node.stem != "web":
                node.unlink()

    def module(self, text):
        (self.work / "profiles/parts/nix/taste.nix").write_text(text)

    def test_a_machine_has_its_own_card_and_does_not_start_what_is_left_out(self):
        self.module('{ imagegen.vmTest.leaveOut = [ "store" ]; boot.consoleLogLevel = 3; }')
        self.edit("services/other.yaml", "service: other", "service: other\nrequires: [store]")
        self.edit("nodes/web.yaml", "52:54:00:20:00:11", "52:54:00:12:01:01")
        options, arguments, ready = self.value(f"""with {TEST}.nodes.web; [
            (toString (virtualisation.qemu.networkingOptions ++ virtualisation.qemu.options)) boot.kernelParams
            (lib.findFirst (one: one.name == "imagegen-test-ready") null environment.systemPackages).text ]""")
        self.assertEqual(options.count("mac=52:54:00:12:01:01"), 1)
        self.assertEqual(options.count("$QEMU_VDE_SOCKET_2"), options.count("-netdev"))
        self.assertLessEqual({"systemd.mask=store.service", "systemd.mask=other.service"}, set(arguments))
        self.assertEqual(ready.replace("'", "").strip().splitlines()[-1], "steady 600 5 new queue:queue@first.service shell:shell.service")

    def test_a_machine_needs_neither_a_switch_with_lacp_nor_a_dns_server(self):
        self.edit("fleet.yaml", "dns: [10.20.0.1]", "dns: [10.20.0.1], names: dns")
        self.edit("nodes/web.yaml", 'mac: "52:54:00:20:00:11"\naddresses: {lan: 10.20.0.11}',
                  'links: {both: {bond: ["52:54:00:20:00:11", "52:54:00:20:01:11"], mode: 802.3ad, addresses: {lan: 10.20.0.11}}}')
        bonds, hosts = self.value(f'with {TEST}.nodes.web; [ (lib.catAttrs "bondConfig" (lib.attrValues systemd.network.netdevs)) networking.hosts ]')
        self.assertEqual(bonds, [{"Mode": "active-backup"}])
        self.assertIn("web.example.internal", hosts["10.20.0.11"])

    def test_a_module_that_contradicts_the_framework_fails_only_the_test(self):
        self.module('{ config, ... }: { assertions = [ { assertion = config.fileSystems ? "/boot"; message = "not here"; } ]; }')
        self.assertIn("#packages.x86_64-linux.vm_fleet.cause", self.value(f"{TEST}.buildCommand"))
        self.assertIn("not here", self.nix("eval", f"{TEST}.cause", status=1).stderr)

    def test_another_flake_gets_the_installation_test_and_keeps_the_assertion(self):
        remote = '{ fileSystems."/far" = { device = "a:/b"; fsType = "nfs"; }; }'
        script, sizes = self.value(f"""with (system [ web-disks {remote} ]).system.build.installTest;
            [ config.testScriptString (lib.catAttrs "size" nodes.machine.virtualisation.emptyDiskImages) ]""")
        self.assertEqual((script.count("findmnt"), sizes), (2, [60 * 1024]))
        renamed = '(system [ web-disks { disko.devices.disk.main.device = lib.mkForce "/dev/vda"; } ]).system.build.toplevel.outPath'
        self.assertIn("disko would wipe /dev/vda", self.nix("eval", renamed, status=1).stderr)

    def test_a_thousand_clones_start_their_voters_and_one_more(self):
        (self.work / "profiles/parts/nodes/web.yaml").unlink()
        self.edit("fleet.yaml", "10.20.0.0/24", "10.20.0.0/16")
        self.edit("fleet.yaml", "defaults:", "groups: {queue: {service: queue, voters: [n7, n500, n999]}}\ndefaults:\n  outputs: [nixos, extra-files]")
        for number in range(1000):
            high, low = divmod(number, 250)
            (self.work / f"profiles/parts/nodes/n{number}.yaml").write_text(json.dumps({
                "node": f"n{number}", "mac": f"52:54:00:20:{high:02x}:{low:02x}", "addresses": {"lan": f"10.20.{high + 1}.{low}"},
                "disk": {"layout": "lvm", "device": f"/dev/disk/by-id/ata-{number}", "size": "60GiB", "volumes": {"root": "rest"}},
                "services": ["queue"]}))
        packages, machines = self.value(f"map builtins.attrNames [ fleet.packages.x86_64-linux {TEST}.nodes ]")
        self.assertEqual([name for name in packages if name.startswith("vm_")], ["vm_fleet", "vm_install_n0"])
        self.assertEqual(machines, ["n0", "n500", "n7", "n999"])
