"""What has to hold before a machine is switched."""
import json
import re

from bmc_machine import PASSWORD, Certificate
from power_case import PowerCase, machine


class Identity(PowerCase):
    def test_swapped_addresses_switch_nothing_not_even_the_third_machine(self):
        machines = [machine(2), machine(1), machine(3)]
        self.rack(*map(self.mock, machines))
        self.assertEqual(self.power("reset rack --boot disk --yes", 1).count("has another machine"), 2)
        self.assertEqual([(each.signals, each.override) for each in machines], [([], None)] * 3)

    def test_a_serial_number_contradicts_a_matching_uuid_and_card(self):
        self.rack(self.mock(machine()))
        self.edit("nodes/n1", netboot={"serial": "CZ9"})
        self.assertIn("has another machine", self.power("status", 1))

    def test_placeholders_neither_contradict_nor_prove(self):
        server = machine()
        server.uuid, server.serial = "00000000-0000-0000-0000-000000000000", "To Be Filled By O.E.M. "
        self.rack(self.mock(server))
        self.edit("nodes/n1", netboot={"serial": "CZ1"})
        self.power("status")
        server.mac = "00:00:00:00:00:00"
        self.assertIn("it reports no UUID", self.power("status", 1))

    def test_a_uuid_counts_in_each_byte_order(self):
        server = machine()
        self.rack(self.mock(server))
        for server.uuid in ("520A1E3F-4B7A-394C-9D5E-000000000001", "01000000-0000-5e9d-394c-4b7a520a1e3f"):
            self.power("status")

    def test_with_nothing_to_compare_the_offered_line_helps(self):
        self.rack(self.mock(machine(7)))
        self.edit("nodes/n1", netboot={"uuid": None})
        serial = re.search('add `netboot: {serial: "(.*)"}`', self.power("on n1 --yes", 1))[1]
        self.edit("nodes/n1", netboot={"serial": serial})
        self.power("status")

    def test_of_several_systems_only_the_nodes_own_is_switched(self):
        other, own = machine(2), machine(1)
        self.rack(self.mock(other, own))
        self.power("on n1 --yes")
        self.edit("nodes/n1", power={"system": "Blade1"})
        self.assertIn("has another machine", self.power("on n1 --yes", 1))
        self.assertEqual((other.signals, own.signals), ([], ["on"]))

    def test_a_dead_bmc_stops_all_and_status_still_shows_the_others(self):
        server, dead = machine(), self.mock(machine(2))
        self.rack(self.mock(server), dead)
        dead.close()
        self.assertIn("does not answer", self.power("on rack --yes", 3))
        self.assertEqual([node["power"] for node in json.loads(self.power("status --format json", 3))["nodes"]],
                         ["off", "unknown"])


class Logins(PowerCase):
    def test_a_wrong_password_is_sent_once_for_all_systems_of_a_bmc(self):
        bmc = self.mock(machine(1), machine(2), machine(3), password="another")
        self.rack(bmc, None, None)
        for number in (1, 2, 3):
            self.edit(f"nodes/n{number}", power={"protocol": "redfish", "address": bmc.address, "system": f"Blade{number}"})
        said = self.power("on rack --yes", 1)
        self.assertEqual(bmc.logins, 1)
        self.set_password("another", re.search("`imagegen secrets set (.*?)`", said)[1])
        self.power("status")

    def test_a_password_of_several_lines_is_not_sent(self):
        bmc = self.mock(machine())
        self.rack(bmc)
        self.set_password("one\ntwo")
        self.assertIn("is not one line", self.power("status", 1))
        self.assertEqual(bmc.requests, [])

    def test_only_a_confirmed_key_gets_a_request(self):
        bmc, other = self.mock(machine()), Certificate(self.office.path / "other").pin
        self.rack(bmc, is_pinned=False)
        unknown = self.power("on n1 --yes --dry-run", 1)
        self.power(f"on n1 --yes --pin n1={other}", 1)
        self.assertEqual(bmc.requests, [])
        self.follow(unknown, "--pin")
        self.assertFalse(self.pins.exists())
        self.pins.write_text(f"{bmc.address} {other}\n")
        bmc.requests.clear()
        changed = self.power("status", 1)
        self.assertEqual(bmc.requests, [])
        self.follow(changed, "--pin")
        self.assertEqual(self.pins.read_text(), f"{bmc.address} {bmc.pin}\n")

    def test_git_takes_the_pins_of_an_encrypted_store(self):
        self.rack(self.mock(machine()), is_pinned=False)
        self.office.run("git init -q; mkdir .ssh; ssh-keygen -qt ed25519 -N '' -f .ssh/id_ed25519\n"
                        "imagegen operators add me .ssh/id_ed25519.pub")
        self.power(f"status --pin n1={self.certificate.pin}")
        self.assertIn("bmc_keys", self.office.run("git add -n secrets"))


class Consent(PowerCase):
    def test_nothing_is_switched_without_a_yes_and_a_name_or_in_a_lab(self):
        server = machine()
        bmc = self.mock(server)
        self.rack(bmc, None)
        self.assertIn("have no BMCs", self.office.run("imagegen lab power on n1 --yes", 2))
        self.power("on --yes", 2)
        self.power("on n1 --boot network --yes", 2)
        self.assertIn("no BMC for n2", self.power("on n1 n2 --yes", 1))
        self.assertEqual(bmc.requests, [])
        self.assertIn("nothing was changed", self.power("on rack", 1))
        self.assertIn("switch on", self.power("on n1 --yes --dry-run"))
        self.assertEqual(server.signals, [])

    def test_a_terminal_is_asked_once_for_all_keys_and_once_for_the_plan(self):
        machines = [machine(1), machine(2)]
        self.rack(*map(self.mock, machines), is_pinned=False)
        said = self.converse("on rack", lambda: "y", lambda: "y")
        self.assertEqual([each.signals for each in machines], [["on"]] * 2, said)

    def test_the_plan_shows_the_disks_of_an_order_and_does_not_outlive_a_new_one(self):
        server = machine()
        self.rack(self.mock(server))
        words = f"on n1 --boot network --from {self.office.root}"
        self.assertIn(str(self.office.root), self.power(words + " --yes", 1))
        self.imagegen("publish --all")
        said = self.converse(words, lambda: self.imagegen("boot arm n1 --yes") and "y")
        self.assertIn("since the plan", said)
        self.assertNotIn("virtio-d1", said)
        self.assertIn("virtio-d1", self.power(words + " --yes"))
        self.edit("nodes/n1", disk={"size": "30GiB"})
        self.follow(self.power(words + " --yes", 1), "disarm")
        self.assertEqual(server.starts, ["network"])

    def test_voters_that_cannot_be_asked_are_not_all_taken_for_down(self):
        machines = [machine(number, is_on=True) for number in (1, 2, 3)]
        self.rack(*map(self.mock, machines), voters=("n1", "n2", "n3"))
        self.assertIn("no voter of group kv answers", self.power("reset n1 --dry-run"))
        said = self.power("off n1 n2 --yes", 1)
        self.assertEqual([each.signals for each in machines], [[]] * 3)
        self.follow(said, "--interrupt kv")
        self.assertEqual([each.is_on for each in machines], [False, False, True])


class Profiles(PowerCase):
    def results(self):
        self.office.run("imagegen secrets; imagegen build rack")
        return {path: path.read_bytes() for path in (self.office.path / "out/rack/n1").rglob("*") if path.is_file()}

    def test_a_bmc_changes_no_file_of_the_node_and_only_power_needs_its_password(self):
        self.rack(None, is_debian=True)
        self.edit("fleet", secrets={"own": {"kind": "given", "per": "node"}})
        before = self.results()
        self.edit("nodes/n1", power={"protocol": "ipmi", "address": "127.0.0.1", "secret": "own"})
        # The manifests have a digest of the profile's text, which a comment changes too.
        self.assertEqual({path.name for path, content in self.results().items() if before[path] != content},
                         {"manifest.json", "n1-0.1.0.tar", "SHA256SUMS"})
        for said in (self.office.run("imagegen secrets"), self.office.run("imagegen secrets --check", 1), self.power("status", 1)):
            self.assertIn("`imagegen secrets set rack/own --node n1`", said)

    def test_the_password_is_only_in_the_store_and_can_be_renamed(self):
        self.rack(self.mock(machine()))
        self.office.run("imagegen secrets rename rack/bmc ilo --yes; imagegen build rack")
        self.imagegen("publish --all")
        self.power("status")
        files = [path for path in self.office.path.rglob("*") if path.is_file() and not path.is_symlink()]
        self.assertEqual({path.parent for path in files if PASSWORD.encode() in path.read_bytes()}, {self.pins.parent / "keys"})
