"""BMCs behind a real sshd, and those for which ipmitool waits in vain."""
from bmc_emulators import Pyghmi
from power_case import PowerCase, machine
from sshd import ServerCase


class Silence(PowerCase):
    def test_a_dead_bmc_is_not_taken_for_a_refused_login(self):
        bmc = self.serving(Pyghmi(machine()))
        self.rack(bmc)
        bmc.close()
        self.assertIn("does not answer", self.power("status", 3))

    def test_ipmi_reads_an_unanswered_boot_flag_back_and_sends_a_reset_once(self):
        server = machine(is_on=True)
        bmc = self.serving(Pyghmi(server, unanswered=["boot", "reset"]))
        self.rack(bmc)
        self.edit("nodes/n1", disk={"firmware": "bios"})
        self.power("reset n1 --boot disk --yes")
        self.assertEqual((server.starts, set(bmc.events)), (["disk"], {"login", "bios"}))
        self.assertIn("may or may not have reset", self.power("reset n1 --yes", 3))
        self.assertEqual(server.signals, ["off", "on", "reset"])


class Via(ServerCase, PowerCase):
    def test_both_clients_run_on_the_other_host(self):
        self.rack(self.mock(machine(1)), self.serving(Pyghmi(machine(2))), is_pinned=False)
        for node, client in (("n1", "curl"), ("n2", "ipmitool")):
            self.edit(f"nodes/{node}", power={"via": "pxe@operator"})
            self.office.script(f"bin/{client}", "exit 1")
        self.power(f"status --pin n1={self.certificate.pin}")
        self.edit("nodes/n2", power={"via": "nobody@operator"})
        self.assertIn("is not reached by ssh", self.power("status n2", 3))
