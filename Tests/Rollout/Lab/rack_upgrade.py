"""`import discovered` and `install --from` on boot roots that earlier versions have written."""

import copy

from lab import eventually
from rack_case import PASSWORD, SERVER, RackCase, addresses
from rack_machine import Machine
from upgrade import programs

# isort: split
from booting import run_script
from office import contents


class Discoverable(Machine):
    def run_image(self, boot):
        super().run_image(boot if boot.node else run_script(self.rack.root / "current/http/unknown.ipxe"))


class EarlierRoot(RackCase):
    """For that version, n01 is installed, n02 has an order, and n03 is unknown and waits in its boot image."""

    nodes, machine_type = addresses(3), Discoverable

    def write_earlier_root(self):
        lab, earlier = self.lab, programs("0bc554ba", "imagegen", "imagegen-install") / "imagegen"
        self.settings["fleet"]["imagegen"] = "0.3.0"
        for profile in self.profiles.values():
            profile["disk"]["device"] = "/dev/vda"
        today = copy.deepcopy((self.settings, self.profiles))
        del self.profiles["n03"], self.settings["secrets"]
        for profile in self.settings["defaults"], *self.profiles.values():
            del profile["power"]
        self.save()
        lab.run(f"""{earlier} secrets rack; {earlier} publish rack --to pxe --server {SERVER} --discover 10.77.0.200-10.77.0.210
            {earlier} boot installed n01 --to pxe; {earlier} boot arm n02 --to pxe --yes --expires 2h""")
        self.machines["n03"].signal("on")
        eventually(lambda: "CZ0003" in (lab.project / "access.log").read_text())
        lab.run(f"{earlier} boot reports access.log --to pxe")
        self.settings, self.profiles = today

    def test_it_is_read_as_it_is_and_only_its_new_machines_are_installed(self):
        lab = self.lab
        self.write_earlier_root()
        before = contents(self.root)
        del self.profiles["n03"]
        self.save()
        node = lab.profiles / "nodes/n03.yaml"
        node.write_text(f"node: n03\naddresses: {{lan: {self.nodes['n03']}}}\nnetboot: {{serial: CZ0003}}\n"
                        f"power: {{address: '{self.machines['n03'].bmc.address}'}}\n")
        lab.run("imagegen import discovered profiles/rack --from pxe")
        self.assertRegex(node.read_text(), f"(?s){self.machines['n03'].mac}.*D0003")

        (lab.directory / "password").write_text(PASSWORD)
        lab.run("imagegen secrets set bmc --from $LAB/password")
        pins = [f"--pin {name}={machine.bmc.pin}" for name, machine in self.machines.items()]
        plan = self.changes_nothing(f"imagegen install rack --from pxe --pin-reported --dry-run {' '.join(pins)}", 0)
        self.assertEqual([machine.disk_serial in plan for machine in self.machines.values()], [False, True, True], plan)
        self.assertTrue(contents(self.root) == before)

        lab.start("exec imagegen boot reports access.log --follow --to pxe")
        self.install(f"--without n01 {' '.join(pins[1:])}")
        self.assert_installed("n02", "n03")
        self.assertEqual(self.machines["n01"].events, [])


class ArmedByFourthVersion(RackCase):
    """For that version, n01 is installed and n02 is armed."""

    commit = "ba596261"

    def test_the_armed_machine_installs_itself_once_and_is_then_updated(self):
        lab, earlier = self.lab, programs(self.commit, "imagegen", "imagegen-install") / "imagegen"
        self.settings["fleet"]["imagegen"] = "0.4.0"
        self.save()
        (lab.directory / "password").write_text(PASSWORD)
        lab.run(f"""{earlier} secrets set bmc --from $LAB/password; {earlier} publish rack --to pxe --server {SERVER}
            {earlier} boot installed n01 --to pxe; {earlier} boot arm n02 --to pxe --yes --expires 2h""")
        before = contents(self.root)
        self.assertRegex(lab.run("imagegen boot list --to pxe"), r"n01 .*installed.*\n.*n02 .*armed")
        lab.run("imagegen lint pxe")
        self.assertTrue(contents(self.root) == before)

        lab.start("exec imagegen boot reports access.log --follow --to pxe")
        machine = self.machines["n02"]
        machine.signal("on")
        eventually(lambda: self.answers(machine.address, 8000), 300)
        # The service answers before the first installation has ended, and `deploy` refuses a node that is installing.
        eventually(lambda: lab.on("n02", "systemctl is-active imagegen-first-release", check=False) == "inactive")
        lab.run("imagegen publish rack --to pxe")
        self.assert_installed("n02")
        self.assertRegex(lab.run("imagegen boot list --to pxe"), r"n01 .*installed.*\n.*n02 .*installed")

        self.settings["release"] |= {"version": "0.2.0", "sequence": 2}
        self.save()
        lab.run(f"imagegen deploy n02 --yes --pin n02={lab.fingerprint('n02')}")
        self.assertEqual(lab.state("n02")["version"], "0.2.0")


class ArmedByFifthVersion(ArmedByFourthVersion):
    commit = "1e6b610a"
