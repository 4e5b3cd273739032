"""A node that the common installer cannot reach is led to its own. RealNixOS/installers.py evaluates it."""

import re

from servers import ServerCase


class Installers(ServerCase):
    def write_image(self, directory, system):
        """Writes what `nix build` leaves of a system's netbootImage."""
        init = f"/nix/store/{'1' * 32}-nixos-system-{system}-26.11/init"
        self.write(f"{directory}/netboot.ipxe", f"#!ipxe\nkernel bzImage init={init} initrd=initrd\ninitrd initrd\nboot\n")
        self.write(f"{directory}/bzImage", "kernel")
        self.write(f"{directory}/initrd", "initrd")

    def publish(self, status=0):
        # A tagged VLAN needs a newer iPXE than Debian 12's, such as that of nixpkgs.
        for name in "undionly.kpxe", "snp.efi":
            self.write(f"ipxe/{name}", "1.21.1+ autoexec.ipxe")
        return self.findings("publish --all --to pxe --dry-run --ipxe profiles/site/ipxe", status)

    def test_the_advice_leads_from_a_vlan_or_firmware_to_the_nodes_own_installer(self):
        for write, netboot, code in [(self.write_tagged_node, {"tagged": True}, "NX053"),
                                     (self.write_node, {"firmware-files": ["firmware-bnx2x"]}, "NX054")]:
            with self.subTest(code):
                self.type("rm -rf profiles/site/netboot-web")
                write("web", netboot=netboot)
                (warning,) = self.findings()
                self.assertEqual(warning["code"], code)
                directory = re.search(r"nixos: ([\w-]+)", warning["help"])[1]
                write("web", netboot=netboot | {"image": {"nixos": directory}})
                self.assertEqual(self.findings(), [])
                self.assertIn("its own installer, which is web-installer", self.build())
                (error,) = self.publish(status=1)
                self.assertIn("#nixosConfigurations.web-installer.config.system.build.netbootImage", error["help"])

                self.write_image(directory, "installer")
                self.assertEqual([each["code"] for each in self.publish()], ["NB060"])
                self.write_image(directory, "web-installer")
                self.assertEqual(self.publish(), [])

    def test_a_node_with_a_single_card_keeps_the_common_installer(self):
        self.write_node("web", netboot={"image": {"nixos": "netboot"}})
        self.write_image("netboot", "installer")
        self.assertEqual(self.publish(), [])
        self.assertNotIn("its own installer", self.build())
        self.assertEqual(list(self.flake.rglob("*installer*")), [])

    def test_a_node_with_the_installers_name_is_reported(self):
        self.write_tagged_node("web", netboot={"tagged": True, "image": {"nixos": "netboot"}})
        self.write_node("web-installer")
        (warning,) = self.findings()
        self.assertIn("web gets no installer of its own", warning["message"])
