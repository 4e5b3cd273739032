"""A NixOS node keeps the promises of a Debian node. boot_order.py boots a machine with these settings."""

import re

from evaluated_servers import EvaluatedCase
from servers import APP, KEY, mirror, single_disk


class Promises(EvaluatedCase):
    def test_a_switch_leaves_a_scheduled_job_alone(self):
        self.write_service("app", tasks={"report": {"schedule": "hourly", "script": "sleep 3000"}}, **APP)
        self.write_node("web", services=["app"])
        units = self.evaluate_nodes('map (unit: config.systemd.units.${unit}.text) [ "app-report.service" "app.service" ]')
        job, service = units["web"]
        unit_section, service_section = job.split("[Service]")
        self.assertIn("\nX-StopOnRemoval=false\n", unit_section)
        self.assertIn("\nX-RestartIfChanged=false\n", service_section)
        self.assertNotRegex(service, "X-RestartIfChanged|X-StopOnRemoval")

    def test_the_job_of_an_existing_unit_finds_that_units_programs_and_the_systems(self):
        tasks = {"nightly": {"schedule": "daily", "script": "forgejo dump"}}
        self.write_service("forgejo", tasks=tasks, **{"existing-unit": "forgejo.service"})
        self.write_service("trim", tasks=tasks, **{"existing-unit": "fstrim.service"})
        self.write_node("web", services=["forgejo", "trim"], module="services.forgejo.enable = true;")
        jobs = self.evaluate_nodes('map (job: config.systemd.units."${job}-nightly.service".text) [ "forgejo" "trim" ]')["web"]
        forgejo, trim = (re.findall(r'(?m)^Environment="?PATH=(.*)', job)[-1] for job in jobs)
        self.assertRegex(forgejo, "-forgejo-[^:]*/bin:.*/run/current-system/sw/bin")
        self.assertIn("/run/current-system/sw/bin", trim)

    def test_only_physical_x86_servers_get_microcode(self):
        self.write_node("physical")
        self.write_node("guest", disk=single_disk("guest", device="/dev/disk/by-id/virtio-guest"))
        self.write_node("arm", target={"architecture": "aarch64"})
        self.write_node("choosy", module="hardware.cpu.amd.updateMicrocode = false; hardware.cpu.intel.updateMicrocode = lib.mkDefault false;")
        images = self.evaluate_nodes("map baseNameOf config.boot.initrd.prepend")
        self.assertEqual({name: sorted(found) for name, found in images.items()},
                         {"physical": ["amd-ucode.img", "intel-ucode.img"], "guest": [], "arm": [], "choosy": ["intel-ucode.img"]})

    def test_the_boot_loader_takes_the_first_place_only_without_netboot(self):
        without_netboot = {"outputs-": ["netboot"]}
        self.write_node("single")
        self.write_node("mirrored", disk=mirror("mirrored"))
        self.write_node("bios", disk=single_disk("bios", firmware="bios"))
        self.write_node("single-alone", **without_netboot)
        self.write_node("mirrored-alone", disk=mirror("mirrored-alone"), **without_netboot)
        found = self.evaluate_nodes("""with config.boot.loader;
            [ efi.canTouchEfiVariables (if grub.enable then grub else systemd-boot).extraInstallCommands ]""")
        arguments = {name: (writes, re.findall(r"add-boot-entries.sh (\S+)", hook)) for name, (writes, hook) in found.items()}
        self.assertEqual(arguments, {"single": (False, ["after-network"]), "mirrored": (False, ["after-network"]), "bios": (False, []),
                                     "single-alone": (True, []), "mirrored-alone": (False, ["first"])})

    def test_modules_get_ports_and_data_directories(self):
        self.write_service("app", ports={"http": {"tcp": 8000}}, state={"data": {"path": "app"}}, **APP)
        self.write_node("web", services=["app"],
                        module='environment.etc.facts.text = toString ([ node.ports.app.http.tcp ] ++ node.dataDirectories);')
        self.assertEqual(self.evaluate_nodes("config.environment.etc.facts.text"), {"web": "8000 /var/lib/app"})

    def test_one_profile_gives_debian_and_nixos_the_same_settings(self):
        sysctl = {"net.core.somaxconn": 4096, "kernel.pid_max": 65536, "vm.max_map_count": 262144, "kernel.kptr_restrict": 2,
                  "fs.inotify.max_user_watches": 1024, "net.ipv4.ip_forward": 1, "net.core.rmem_max": 8388608}
        settings = {"sysctl": sysctl, "kernel": {"modules": ["wireguard"]}, "services": ["app"],
                    "access": {"port": 2200, "admins": {"ada": [KEY]}}}
        self.write_service("app", user="app", files={"settings": {"path": "/etc/app/settings", "text": "one\n", "mode": "0640", "owner": "app"}})
        self.write_node("web", **settings)
        nixos = self.evaluate_nodes("""with config; {
            sysctl = environment.etc."sysctl.d/60-nixos.conf".text; modules = boot.kernelModules; ports = services.openssh.ports;
            network = systemd.network.units."10-lan.network".text; keys = users.users.ada.openssh.authorizedKeys.keys;
            file = { inherit (environment.etc."app/settings") text mode user; }; }""")["web"]

        self.write_fleet(defaults={"target": {"distribution": "debian", "version": "12"}, "access": {"authorized-keys": [KEY]}})
        self.write_node("web", networkd=True, **settings)
        self.build()
        etc = self.path / "out/site/web/files/etc"

        def settings_in(text):
            return {line.replace(" ", "").replace("=false", "=no") for line in text.splitlines() if line and line[0] != "#"}

        (debian_sysctl,) = etc.glob("sysctl.d/*")
        self.assertLessEqual(settings_in(debian_sysctl.read_text()), settings_in(nixos["sysctl"]))
        self.assertLessEqual(settings_in((etc / "modules-load.d/imagegen.conf").read_text()), set(nixos["modules"]))
        self.assertEqual(settings_in((etc / "systemd/network/10-lan.network").read_text()), settings_in(nixos["network"]))
        self.assertEqual(nixos["file"], {"text": (etc / "app/settings").read_text(), "mode": "0640", "user": "app"})
        self.assertEqual((nixos["ports"], nixos["keys"]), ([22, 2200], [KEY]))
