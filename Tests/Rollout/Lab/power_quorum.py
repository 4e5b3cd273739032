"""`power off` and `power reset` ask a real etcd cluster whether it can spare its voters."""

import pathlib
import sys

from hosts import EQUIPPED
from lab import NODES, LabCase

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "Power"))
from bmc_machine import USER, Certificate, Machine
from redfish_mock import RedfishMock


class Voters(LabCase):
    packages = EQUIPPED

    def test_a_majority_stays_and_a_voter_that_is_down_may_be_reset(self):
        lab = self.lab
        lab.pin()
        lab.deploy()
        certificate = Certificate(lab.directory / "bmc")
        machines = [Machine(None, "", serial=node, is_on=True) for node in NODES]
        for machine in machines:
            bmc = RedfishMock([machine], certificate, password="example")
            self.addCleanup(bmc.close)
            lab.edit(f"nodes/{machine.serial}.yaml", r"\Z", f"netboot: {{serial: {machine.serial}}}\n"
                     f"power: {{protocol: redfish, address: '{bmc.address}', user: {USER}, secret: bmc}}\n")
        lab.edit("fleet.yaml", r"\Z", "secrets: {bmc: {kind: given}}\n")
        self.assertIn("no service restarts", lab.deploy())
        lab.follow(lab.run("echo example | imagegen secrets set bmc; imagegen power status", 1), "--pin")

        self.assertIn("cannot spare node01, node02", lab.run("imagegen power reset node01 node02 --yes", 1))
        lab.run("imagegen power reset node01 --yes")
        lab.on("node03", "systemctl stop etcd")
        refusal = lab.run("imagegen power off node02 --yes", 1)
        self.assertIn("not ready: node03", refusal)
        lab.run("imagegen power reset node03 --yes")
        self.assertEqual([machine.signals for machine in machines], [["reset"], [], ["reset"]])
        lab.follow(refusal, "--interrupt")
        self.assertFalse(machines[1].is_on)
