"""`install --from` with the machines of rack_machine.py."""

import json
import re
import signal
import threading

from lab import ROOT, eventually, figure, offered_command
from rack_case import INSTALL, RackCase, addresses
from redfish_mock import error
from sshd import ServerCase

AT_A_TERMINAL = f"python3 {ROOT}/Tests/Netboot/Rack/agree.py"
KV = """service: kv
program: {server: {source: payloads/server}}
command: [{program: server}, "2379", {each: kv, include: self, port: client, as: "{address}", join: " "}]
ports: {client: {tcp: 2379, network: lan, from: [peers, clients]}}
health: {live: {tcp: client}, ready: {http: client, quorum: kv}, steady: 1s}
"""


class Delivery(RackCase):
    nodes = addresses(4)

    def test_only_new_machines_that_fit_are_wiped_and_only_once(self):
        unfit, first, second, busy = self.machines.values()
        self.prepare()
        unfit.disk_serial = "OTHER"
        first.is_disk_first = first.has_vendors_system = second.keeps_override = True
        busy.run_another_system()
        command = self.reach(first, "inspect")
        self.assertEqual(self.armed(), ["n02"])
        command.signal(signal.SIGINT).end(1)
        self.assert_tidy()
        self.reach(first, "copy").kill()
        first.waits_at = None
        said = self.install(status=1)
        self.assertRegex(said, "n01 does not match its profile: .*OTHER")
        self.assertIn("n04 counts as installed", said)
        self.assert_installed("n02", "n03")
        self.assertEqual(busy.signals, ["on"])
        self.changes_nothing(f"{INSTALL} --without n01 --without n04", 0)


class Forty(RackCase):
    nodes = addresses(40)

    def test_a_dead_bmc_a_wrong_disk_and_a_silent_machine(self):
        self.need_a_secret()
        self.prepare()
        self.machines["n01"].disk_serial = "OTHER"
        self.machines["n02"].has_cable = False
        self.machines["n23"].bmc.close()
        self.assertRegex(self.changes_nothing(INSTALL, 3), "error.*n23")
        command = self.lab.start(f"{INSTALL} --without n23 --expires 2m")
        command.process.wait(2400)
        said = command.end(1)
        for cause in "does not match its profile: .*D0001.*OTHER", "has not reported from the boot image":
            self.assertRegex(said.partition(": armed")[0], f"n0[12]: {cause}")
            self.assertRegex(said, f"error.* n0[12] {cause}")
        fitting = sorted(self.nodes.keys() - {"n01", "n02", "n23"})
        self.assertEqual(sorted(re.findall(r"(n\d+): armed", said)), fitting)
        self.assertEqual(self.those("check", "system")[:2], ["n03", "n03"])
        self.assertIn(self.most_at_once(), range(2, 9))
        self.assert_installed(*fitting)
        self.assertEqual(re.findall(r"(n\d+) +ready +installed", said), fitting)
        figure("installed", len(fitting))


class Refusals(RackCase):
    def test_nothing_is_switched_without_each_consent(self):
        self.prepare()
        self.pins.unlink()
        said = self.changes_nothing("imagegen install rack --from pxe", 1)
        self.assertEqual([machine.bmc.logins for machine in self.machines.values()], [0, 0])
        self.assertIn("D0002", self.changes_nothing(offered_command(said, "--pin"), 1))
        self.assertIn("add --pin-reported", self.changes_nothing("imagegen install rack --from pxe --yes", 1))
        self.changes_nothing("imagegen install rack --from pxe --pin-reported", 1)
        self.changes_nothing("imagegen install rack --from pxe --pin-reported --dry-run", 0)
        self.changes_nothing("imagegen install --from pxe --pin-reported --yes", 2)
        self.lab.follow(self.changes_nothing("imagegen install rack --from other", 1), "publish")
        self.lab.run("imagegen install rack --from other --dry-run; imagegen build rack")
        runbook = (self.lab.project / "out/rack/RUNBOOK.md").read_text().replace("/srv/pxe", "pxe")
        self.assertNotIn("boot arm", runbook)
        installing, asking = re.findall("(?m)^imagegen (?:install|power) .*", runbook)
        self.assertEqual(self.lab.run(f"{AT_A_TERMINAL} {installing}; {asking}").count("[y/N]"), 2)
        self.assert_installed("n01", "n02")

    def test_swapped_bmcs_switch_nothing(self):
        one, two = self.profiles.values()
        one["power"], two["power"] = two["power"], one["power"]
        self.prepare()
        self.assertIn("CZ0002", self.changes_nothing(INSTALL, 1))

    def test_machines_that_are_on_and_unknown_need_again(self):
        answering, dark = self.machines.values()
        self.prepare()
        answering.run_another_system()
        dark.has_vendors_system = dark.is_disk_first = True
        dark.signal("on")
        eventually(lambda: "firmware" in dark.events)
        said = self.changes_nothing(INSTALL, 1)
        self.assertIn("n01 counts as installed, as it has answered ssh", said)
        self.assertIn("n02 counts as installed, as it was found on", said)
        self.lab.run(f"{AT_A_TERMINAL} {offered_command(said, 'n01')}")
        self.lab.run(f"{AT_A_TERMINAL} {offered_command(said, 'n02')}")
        self.assert_installed("n01", "n02")

    def test_installed_machines_stay_also_when_they_are_off_and_the_root_is_lost(self):
        self.prepare()
        self.install()
        self.machines["n01"].signal("off")
        self.assertIn("n01 is installed, but", self.changes_nothing(INSTALL, 1))
        self.reports.kill()
        self.lab.run("rm -r pxe out; : >access.log")
        self.prepare()
        self.journal.clear()
        self.assertIn("n01 has an installation on its disk", self.install(status=1))
        self.assertEqual(self.journal, [("n01", "on"), ("n01", "firmware"), ("n01", "image")])
        self.changes_nothing(INSTALL, 1)
        self.lab.run("imagegen boot installed n01 --to pxe")
        self.lab.wait_until_well()


class Failures(RackCase):
    def test_a_failure_of_the_first_machine_stops_the_run(self):
        first, second = self.machines.values()
        self.prepare()
        first.fails_at = "check"
        self.assertRegex(self.install(status=1), "n01 has stopped its installation: .*check: Input/output error")
        self.assertNotIn("installer", second.events)
        self.assert_tidy()
        first.fails_at = None
        self.install()
        self.assert_installed("n01", "n02")

    def test_a_machine_is_armed_only_while_it_is_off(self):
        def note_order(name):
            orders.append((name, self.armed()))
            send(name)

        self.prepare()
        machine = self.machines["n01"]
        machine.is_disk_first = machine.has_vendors_system = True
        orders, send, machine.signal = [], machine.signal, note_order
        self.install("--without n02")
        self.assertEqual(orders, [("on", []), ("off", []), ("on", ["n01"])])
        self.assert_installed("n01")

    def test_a_corrected_profile_and_a_cable_let_the_same_command_finish(self):
        unfit, silent = self.machines.values()
        self.prepare()
        unfit.disk_serial, silent.has_cable = "OTHER", False
        self.install("--expires 20s", 1)
        self.assert_installed()
        self.profiles["n01"]["disk"]["serial"], silent.has_cable = "OTHER", True
        self.save()
        self.install()
        self.assert_installed("n01", "n02")

    def test_a_machine_that_hangs_after_its_claim_keeps_its_order_and_can_be_reset_by_hand(self):
        machine = self.machines["n01"]
        self.prepare()
        said = self.reach(machine, "copy", "--without n02 --expires 30s").end(1)
        self.assertRegex(said, "n01 has been silent .*`partitioned`.*started installing stays armed")
        self.assertEqual((self.armed(), machine.events[-1]), (["n01"], "copy"))
        self.lab.run(f"{AT_A_TERMINAL} {offered_command(said, 'power reset')}")
        machine.waits_at = None
        self.install("--without n02")
        self.assert_tidy()

    def test_a_machine_that_lost_its_power_after_its_claim_begins_again(self):
        machine = self.machines["n01"]
        self.prepare()
        self.reach(machine, "copy").kill()
        machine.signal("off")
        machine.waits_at = None
        self.journal.clear()
        self.install()
        self.assert_installed("n01", "n02")

    def test_a_machine_that_is_off_after_its_installation_is_only_switched_on(self):
        machine = self.machines["n01"]
        self.prepare()
        self.reach(machine, "system", "--without n02").kill()
        machine.signal("off")
        machine.waits_at = None
        self.lab.run(f"{AT_A_TERMINAL} {offered_command(self.install('--without n02', 1), 'power on')}")
        self.install("--without n02")
        self.assertEqual(self.those("partition"), ["n01"])

    def test_another_host_key_than_the_reported_one_is_not_pinned(self):
        machine = self.machines["n01"]
        self.prepare()
        command = self.reach(machine, "system", "--without n02 --expires 30s")
        machine.lay_out_system()
        machine.waits_at = None
        self.assertRegex(command.end(1), "n01 is installed, but .*host key")
        key = (machine.files / "etc/ssh/ssh_host_ed25519_key.pub").read_text().split()[1]
        self.lab.run(f"grep -rF {key} secrets", 1)

    def test_the_status_is_1_until_the_health_checks_hold(self):
        machine = self.machines["n02"]
        self.prepare()
        command = self.reach(machine, "system")
        (machine.files / "etc/sick").touch()
        machine.waits_at = None
        self.assertIn("503", command.end(1))
        (machine.files / "etc/sick").unlink()
        self.install()
        self.assert_installed("n01", "n02")
        (machine.files / "etc/sick").touch()
        self.lab.run(offered_command(self.changes_nothing(INSTALL, 1), "status"), 1)


class Again(RackCase):
    def setUp(self):
        super().setUp()
        self.need_a_secret()
        self.machines["n02"].is_disk_first = True
        self.prepare()
        self.install()
        self.journal.clear()

    def test_each_machine_is_wiped_once_although_the_command_is_killed(self):
        second = self.machines["n02"]
        command = self.reach(second, "image", "--again")
        self.assertTrue(self.answers(self.nodes["n01"], 8000))
        command.kill()
        second.waits_at = None
        self.install("--again")
        self.assert_installed("n01", "n02")
        self.changes_nothing(INSTALL, 0)
        self.journal.clear()
        self.install("--again --without n01")
        self.assert_installed("n02")

    def test_a_machine_returns_to_its_system_after_ctrl_c_and_when_it_does_not_fit(self):
        first = self.machines["n01"]
        self.reach(first, "inspect", "--again").signal(signal.SIGINT).end(1)
        first.waits_at = None
        self.lab.wait_until_well()
        self.changes_nothing(INSTALL, 0)
        first.disk_serial = "OTHER"
        self.install("--again", 1)
        self.lab.wait_until_well()
        self.assert_installed()
        self.assertEqual(self.machines["n02"].events, [])

    def test_a_machine_whose_boot_device_is_refused_is_disarmed_and_returns_to_its_system(self):
        first = self.machines["n01"]
        command = self.reach(first, "image", "--again")
        first.bmc.patch, first.waits_at = lambda *_: error(500), None
        self.assertIn("status 500", command.end(1))
        self.lab.wait_until_well()
        self.assertEqual(first.events[-4:], ["off", "on", "firmware", "system"])
        self.assert_installed()


class Interruptions(RackCase):
    """One command after the other is ended, each one step later. The second machine would start an old system."""

    def interrupt_each_step(self, number):
        self.need_a_secret()
        first, second = self.machines.values()
        second.is_disk_first = second.has_vendors_system = True
        self.prepare()
        steps = [(first, "firmware", "on"), (first, "image", "reset"), (first, "installer", "armed"),
                 (first, "inspect", "downloading"), (first, "partition", "claimed"), (first, "configure", "copied"),
                 (first, "system", "installed"), (second, "installer", "armed"), (second, "copy", "partitioned")]
        for machine, event, stage in steps:
            first.waits_at = event if machine is first else None
            machine.waits_at, is_claimed = event, event in ("partition", "copy", "configure")
            command = self.lab.start(f"exec {INSTALL} --expires 60s").until(f"{machine.name}: {stage}")
            eventually(lambda machine=machine, event=event: machine.events[-1] == event)
            said = command.signal(number).end(-number if number == signal.SIGKILL else 1)
            if is_claimed:
                self.assertEqual(self.armed(), [machine.name], said)
                self.assertTrue(number == signal.SIGKILL or "started installing stays armed" in said, said)
            elif number == signal.SIGKILL:
                eventually(lambda: not self.armed())
            else:
                self.assert_tidy()
        second.waits_at = None
        for text in "waiting for the end of the boot", "rack: ":
            self.lab.start(f"exec {INSTALL}").until(text).signal(number).end(None)
        self.install()
        self.assert_installed("n01", "n02")

    def test_ctrl_c(self):
        self.interrupt_each_step(signal.SIGINT)

    def test_sigterm(self):
        self.interrupt_each_step(signal.SIGTERM)

    def test_kill(self):
        self.interrupt_each_step(signal.SIGKILL)

    def test_a_boot_image_whose_first_report_is_late_does_not_count_as_a_system(self):
        machine = self.machines["n01"]
        self.prepare()
        self.reach(machine, "image").signal(signal.SIGINT).end(1)
        self.reports.signal(signal.SIGSTOP)
        machine.waits_at = None
        eventually(lambda: self.answers(machine.address, 22))
        threading.Timer(3, self.reports.signal, [signal.SIGCONT]).start()
        self.install()
        self.assert_installed("n01", "n02")

    def test_the_command_can_follow_a_killed_one_at_once(self):
        machine = self.machines["n01"]
        self.prepare()
        command = self.reach(machine, "installer")
        self.assertIn("another command", self.install(status=3))
        command.kill()
        machine.waits_at = None
        self.install()
        self.assert_installed("n01", "n02")


class Sites(RackCase):
    @classmethod
    def setUpClass(cls):
        # Downloads sshd, which cannot be done from the lab's network.
        ServerCase.setUpClass()
        super().setUpClass()

    def test_a_person_boots_the_machine_that_has_no_power(self):
        del self.profiles["n01"]["power"]
        self.prepare()
        command = self.lab.start(f"{INSTALL} --format json >result").until("n01: has no `power`; boot it")
        self.machines["n01"].signal("on")
        command.end()
        self.assert_installed("n01", "n02")
        self.assertEqual(json.loads((self.lab.project / "result").read_text())["machines"],
                         [{"node": name, "stage": "ready", "result": "installed"} for name in self.nodes])

    def test_the_address_of_a_tunnel_plays_no_part_in_the_installation(self):
        self.settings["networks"]["mesh"] = {"cidr": "10.21.0.0/24", "managed": False}
        for number, profile in enumerate(self.profiles.values(), 1):
            profile["addresses"] = {"mesh": f"10.21.0.{number}"} | profile["addresses"]
        self.need_a_secret()
        # This service makes the name of n02 lead into the tunnel.
        self.profiles["n02"]["services="] = ["member"]
        (self.lab.profiles / "services/member.yaml").write_text(json.dumps({
            "service": "member", "program": {"server": {"source": "payloads/server"}}, "command": [{"program": "server"}, "8000"],
            "ports": {"http": {"tcp": 8000, "from": ["clients"]}, "peer": {"tcp": 7000, "network": "mesh", "from": ["peers"]}},
            "environment": {"PEERS": {"each": "member", "port": "peer", "as": "{host}", "join": ","}},
            "health": {"ready": {"http": "http", "host": "localhost"}, "steady": "1s"}}))
        self.prepare()
        self.assertNotIn("10.21.", self.install())
        self.assert_installed("n01", "n02")
        self.assertEqual(self.lab.run("grep -r -l -F 10.21. pxe/current/ || true"), "")

    def test_machines_that_wait_in_the_image_get_their_passphrases(self):
        self.settings["secrets"]["disk"] = {"kind": "password", "per": "node"}
        self.settings["defaults"]["disk"]["encryption"] = {"secret": "disk"}
        self.prepare()
        self.machines["n01"].signal("on")
        eventually(lambda: self.answers(self.nodes["n01"], 22))
        self.assertIn("passphrase at its console", self.install())
        self.assert_installed("n01", "n02")

    def test_a_root_behind_sshd_is_tidied_after_ctrl_c(self):
        machine = self.machines["n01"]
        self.prepare()
        self.command = INSTALL.replace("pxe", self.remote_root())
        self.reach(machine, "inspect").signal(signal.SIGINT).end(1)
        self.assert_tidy()
        machine.waits_at = None
        self.install()
        self.assert_installed("n01", "n02")


class Clusters(RackCase):
    nodes = addresses(6)
    voters = "n01", "n02", "n03"

    def test_a_cluster_forms_grows_and_has_its_voters_replaced_singly(self):
        self.need_a_secret()
        (self.lab.profiles / "services/kv.yaml").write_text(KV)
        self.settings["groups"] = {"kv": {"service": "kv", "voters": self.voters}}
        for name in self.voters:
            self.profiles[name] |= {"services+": ["kv"], "mode": "bootstrap"}
        later = {name: self.profiles.pop(name) for name in self.nodes if name not in self.voters}
        self.prepare()
        self.machines["n03"].disk_serial = "OTHER"
        self.assertIn("n03 is missing", self.install(status=1))
        self.machines["n03"].disk_serial = "D0003"
        self.install()
        self.assert_installed(*self.voters)
        self.assertIn("set `formed: true`", self.changes_nothing(f"{INSTALL} --again", 1))

        self.profiles |= later
        self.settings["fleet"]["formed"], self.settings["release"]["sequence"] = True, 2
        self.save()
        self.lab.run("imagegen secrets rack")
        self.journal.clear()
        command = self.reach(self.machines["n05"], "copy")
        eventually(lambda: "system" in self.machines["n06"].events)
        self.machines["n05"].waits_at = None
        command.end()
        self.assert_installed(*later)
        self.assertEqual({name for name, _ in self.journal}, later.keys())

        self.command = INSTALL.replace("rack", " ".join(self.voters)) + " --again"
        self.lab.on("n03", "systemctl stop kv")
        self.assertIn("cannot be spared", self.changes_nothing(f"{self.command} --without n03", 1))
        self.lab.on("n03", "systemctl start kv")
        self.journal.clear()
        command = self.reach(self.machines["n02"], "firmware")
        self.assertEqual([self.answers(self.nodes[name], 2379) for name in self.voters], [True, False, True])
        self.machines["n02"].waits_at = None
        command.end()
        self.assertEqual(self.journal, sorted(self.journal, key=lambda entry: entry[0]))
        self.assert_installed(*self.voters)

        self.journal.clear()
        said = self.changes_nothing(f"{self.command} --interrupt kv", 1)
        self.assertRegex(said, "(?s)no cluster to join.*`formed: false`")
        self.settings["fleet"]["formed"], self.settings["release"]["sequence"] = False, 3
        self.save()
        self.install("--interrupt kv")
        self.assert_installed(*self.voters)
