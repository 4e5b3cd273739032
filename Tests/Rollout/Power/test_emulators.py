"""The real curl and ipmitool against BMCs that others have written."""
from bmc_emulators import Pyghmi, Sushy
from power_case import PowerCase, machine


class Emulators(PowerCase):
    def test_both_switch_their_machines_and_no_program_has_the_password_in_its_arguments(self):
        first, second = machine(1), machine(2)
        sushy, pyghmi = self.serving(Sushy(first, self.certificate)), self.serving(Pyghmi(second))
        self.rack(pyghmi, sushy)
        self.assertEqual(self.power("on rack --yes", 1).count("has another machine"), 2)
        self.rack(sushy, pyghmi)
        self.imagegen("publish --all")
        self.assertIn("n1 starts from the network every time", self.power(f"on rack --boot network --from {self.office.root} --yes"))
        self.power("reset rack --boot disk --yes")
        self.office.run("strace -f --seccomp-bpf -e execve -s 999 -o calls imagegen power off rack --yes")
        for each in (first, second):
            self.assertEqual((each.signals, each.starts), (["on", "off", "on", "shutdown"], ["network", "disk"]))
        self.assertEqual(set(pyghmi.events), {"login", "efi"})
        calls = (self.office.path / "calls").read_text()
        self.assertEqual([text in calls for text in ("/curl", "/ipmitool", "c d:e")], [True, True, False])

    def test_a_wrong_ipmi_password_is_tried_once_with_either_cipher_suite(self):
        bmcs = [self.serving(Pyghmi(machine(number), password="another", has_suite_17=number == 1)) for number in (1, 2)]
        self.rack(*bmcs)
        self.assertEqual(self.power("status", 1).count("refuses the login"), 2)
        self.assertEqual([bmc.events for bmc in bmcs], [["login"]] * 2)
        self.set_password("another")
        self.edit("nodes/n2", netboot={"uuid": None, "serial": "CZ2"})
        self.power("status n2")
        self.edit("nodes/n2", power={"cipher": 17})
        self.assertIn("no session with cipher suite 17", self.power("status n2", 1))
