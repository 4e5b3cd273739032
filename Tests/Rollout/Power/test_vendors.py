"""The ways in which Redfish BMCs differ, and answers that cannot be trusted."""
import itertools
from typing import ClassVar

from bmc_machine import PASSWORD
from power_case import PowerCase, machine
from redfish_mock import SYSTEMS, RedfishMock, error, link

SYSTEM = SYSTEMS + "/Blade1"


class DemandsSlash(RedfishMock):
    def refusal(self, path):
        return error(404)

    def answer(self, request):
        if not request.path.endswith("/"):
            return self.refusal(request.path)
        if request.path.startswith(SYSTEMS):
            request.path = request.path[:-1]
        return super().answer(request)


class Redirects(DemandsSlash):
    def refusal(self, path):
        return 308, b"", {"Location": f"https://{self.address}{path}/"}


class RefusesWeakTag(RedfishMock):
    tag = 'W/"1"'

    def takes(self, tag):
        return tag == '"1"'


class RefusesAnyTag(RefusesWeakTag):
    def takes(self, tag):
        return tag is None


class HasSettings(RedfishMock):
    def system(self, path, server):
        return super().system(path, machine(is_on=server.is_on)) | {"@Redfish.Settings": {"SettingsObject": link("/next")}}

    def takes(self, tag):
        return tag == '"next"'

    def answer(self, request):
        if request.path != "/next":
            return super().answer(request)
        if request.method == "PATCH":
            return self.patch(self.machines[SYSTEM], request)
        return 200, {"Boot": super().system(SYSTEM, self.machines[SYSTEM])["Boot"], "@odata.etag": '"next"'}, {}


class CannotRestart(RedfishMock):
    reset_types: ClassVar = {"ForceOn": "on", "ForceOff": "off"}

    def resources(self):
        found = super().resources()
        found[SYSTEM]["Actions"]["#ComputerSystem.Reset"] = {"target": SYSTEM + "/Switch", "@Redfish.ActionInfo": "/types"}
        return found | {"/types": {"Parameters": [{"Name": "ResetType", "AllowableValues": list(self.reset_types)}]}}


class LacksActionInfo(CannotRestart):
    reset_types = RedfishMock.reset_types

    def answer(self, request):
        return error(404) if request.path.startswith("/types") else super().answer(request)


class BusyAtFirst(RedfishMock):
    def answer(self, request):
        if request.method == "GET" or [each.method for each in self.requests].count(request.method) > 1:
            return super().answer(request)
        return error(500, "IDRAC.2.8.SYS518") if request.method == "PATCH" else error(400, "iLO.2.15.InvalidOperationForSystemState")


class HasTasks(RedfishMock):
    def answer(self, request):
        if request.method != "GET":
            self.task = [request, None]
        elif request.path != "/task":
            return super().answer(request)
        elif accepted := self.task.pop():
            return super().answer(accepted)
        return 202, {"TaskState": "Running"}, {"Location": "/task"}


class Vendors(PowerCase):
    def start(self, kind=RedfishMock, is_on=True):
        self.machine = machine(is_on=is_on)
        self.bmc = self.mock(self.machine, kind=kind)
        self.rack(self.bmc)

    def report(self, **fields):
        self.bmc.system = lambda *place: RedfishMock.system(self.bmc, *place) | fields

    def test_each_kind_restarts_its_machine_once_from_the_chosen_device(self):
        for kind in (DemandsSlash, Redirects, RefusesWeakTag, RefusesAnyTag, HasSettings, CannotRestart, LacksActionInfo,
                     BusyAtFirst, HasTasks):
            with self.subTest(kind.__name__):
                self.start(kind)
                self.power("reset n1 --boot disk --yes")
                self.assertEqual((self.machine.starts, self.machine.override), (["disk"], None))

    def test_reset_switches_a_machine_on_and_waits_until_it_is(self):
        self.start(is_on=False)
        states = itertools.chain(["PoweringOn"] * 2, ["On"], itertools.repeat("asked too often"))
        self.machine.started = lambda _: setattr(self.bmc, "answer", lambda _: (200, {"PowerState": next(states)}, {}))
        self.power("reset n1 --yes")
        self.assertEqual((self.machine.signals, next(states)), (["on"], "asked too often"))

    def test_on_leaves_no_boot_device_behind_in_a_machine_that_runs(self):
        self.start()
        self.assertIn("is on already", self.power("on n1 --boot disk --yes"))
        self.assertEqual((self.machine.signals, self.machine.override), ([], None))

    def test_only_hard_cuts_the_power_of_a_system_that_hangs(self):
        self.start()
        self.machine.hangs = True
        self.assertIn("`imagegen power off rack/n1 --hard`", self.power("off n1 --yes --timeout 1", 1))
        self.power("off rack/n1 --hard --yes")
        self.assertEqual(self.machine.signals, ["shutdown", "off"])

    def test_a_reset_whose_answer_is_lost_is_not_repeated(self):
        self.start()
        self.bmc.switch = lambda server, _: server.signal("reset")
        self.assertIn("may or may not have reset", self.power("reset n1 --yes", 3))
        self.assertEqual(self.machine.signals, ["reset"])

    def test_a_request_that_is_lost_is_named_as_the_cause(self):
        self.start()
        self.bmc.switch = lambda *_: None
        self.assertIn("does not answer", self.power("off n1 --yes --timeout 1", 3))

    def test_a_boot_device_that_is_not_read_back_stops_the_reset(self):
        self.start(is_on=False)
        self.machine.set_boot = lambda *_: None
        self.assertIn("does not set it", self.power("reset n1 --boot disk --yes --timeout 1", 1))
        self.assertEqual(self.machine.signals, [])

    def test_a_refused_reset_takes_the_network_boot_back_or_sets_the_disk(self):
        self.start(is_on=False)
        self.imagegen("publish --all")
        self.bmc.switch = lambda *_: error(500)
        self.assertIn("status 500", self.power(f"reset n1 --boot network --from {self.office.root} --yes", 1))
        self.assertIsNone(self.machine.override)
        patch = self.bmc.patch
        self.bmc.patch = lambda server, request: error(400) if "Disabled" in str(request.body) else patch(server, request)
        self.power(f"reset n1 --boot network --from {self.office.root} --yes", 1)
        self.assertEqual(self.machine.override, "disk")

    def test_dells_service_tag_is_the_serial_number(self):
        self.start()
        self.edit("nodes/n1", netboot={"serial": "7XK2Q13"})
        self.report(Manufacturer="Dell Inc.", SKU="7XK2Q13")
        self.power("status")

    def test_another_service_tag_is_reported_as_another_machine(self):
        self.start()
        for board_serial in "CNFCP0012345", None:
            with self.subTest(board_serial):
                self.edit("nodes/n1", netboot={"serial": "7XK2Q13"})
                self.report(Manufacturer="Dell Inc.", SKU="9ZZ2Q14", SerialNumber=board_serial)
                self.assertRegex(self.power("off n1 --yes", 1), "has another machine: .*serial number 9ZZ2Q14")
                self.assertEqual(self.machine.signals, [])
                self.edit("nodes/n1", netboot={"serial": "9ZZ2Q14"})
                self.power("status")

    def test_no_link_leads_to_another_host(self):
        self.start()
        other = self.mock(machine())
        for answer in ((307, b"", {"Location": f"https://{other.address}/"}), (200, {"Systems": link(f"@{other.address}/")}, {}),
                       (200, {"Systems": link(f'/"\nurl = "https://{other.address}/')}, {})):
            self.bmc.answer = lambda _, answer=answer: answer
            self.assertIn("is not a path on", self.power("status", 1))
        self.assertEqual(other.requests, [])

    def test_strange_answers_give_a_short_plain_finding(self):
        self.start()
        for answer, text in (
            ((200, b"[" * 100_000, {}), "the JSON of a resource"), ((200, b" " * 2_000_000, {}), "more than 1 MiB"),
            ((308, b"", {"Location": "/again"}), "without end"), (error(500, f"\x1b[2J{PASSWORD}\n" + "x" * 9000), "(?[2J***?x"),
        ):
            self.bmc.answer = lambda _, answer=answer: answer
            said = self.power("status", 1)
            self.assertIn(text, said)
            self.assertLess(len(said), 1000)
