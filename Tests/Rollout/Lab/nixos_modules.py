"""The unit of a NixOS module, with a certificate from the fleet's store."""

import ssl

import nixos
from hosts import EQUIPPED
from lab import NODES, LabCase, eventually


class ModuleUnit(LabCase):
    example, nodes, packages = "Tests/Rollout/Lab/module-unit", {"node01": NODES["node01"]}, EQUIPPED

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.lab.edit("nodes/node01.yaml", "OPERATOR", (cls.lab.directory / "operator.pub").read_text().strip())
        nixos.install(cls.lab)
        cls.lab.wait_until_well()

    def served(self):
        return ssl.get_server_certificate((NODES["node01"], 8443)).strip()

    def test_the_unit_serves_a_renewed_certificate(self):
        for options in ("", "--secrets-only"):
            old = self.served()
            self.lab.run("imagegen secrets module-unit --renew")
            self.assertIn("restarts reader.service, site.service", self.lab.deploy(options))
            self.assertNotEqual(self.served(), old)
            self.assertIn(self.served(), self.lab.on("node01", "cat /var/lib/tls/site.crt"))

    def test_a_service_comes_back_with_the_unit_that_it_requires(self):
        self.lab.on("node01", "systemctl stop site && ! systemctl is-active reader && systemctl start site")
        eventually(lambda: self.lab.on("node01", "systemctl is-active reader || true") == "active")
        self.lab.wait_until_well()

    def test_a_lost_key_comes_back_with_its_owner(self):
        self.lab.on("node01", "rm /var/lib/tls/site.key /run/owner-before-switch")
        self.lab.deploy()
        self.assertEqual(self.lab.on("node01", "cat /run/owner-before-switch"), "daemon")
