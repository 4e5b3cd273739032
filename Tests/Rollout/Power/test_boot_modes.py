"""Network boots through BMCs that behave as those of Gigabyte, ASRock Rack, HPE, Dell and Cray do."""

import os
import signal
from typing import ClassVar

from power_case import PowerCase, machine
from redfish_mock import ENABLED, TARGET, RedfishMock, error, link

MODE = "BootSourceOverrideMode"


class HasMode(RedfishMock):
    """AMI's firmware, whose override has a mode of its own."""

    mode, fields = "Legacy", None

    def system(self, path, server):
        system = super().system(path, server)
        system["Boot"][MODE] = self.mode
        return system | (self.fields or {})

    def patch(self, server, request):
        self.mode = request.body["Boot"].pop(MODE, self.mode)
        return super().patch(server, request)


class NeedsMode(HasMode):
    mode = "UEFI"

    def patch(self, server, request):
        if request.body["Boot"].keys() != {TARGET, ENABLED, MODE}:
            return error(400, "Base.1.5.PropertyMissing")
        return super().patch(server, request)


class IgnoresMode(HasMode):
    def patch(self, server, request):
        request.body["Boot"].pop(MODE, None)
        return super().patch(server, request)


class StuckInFirmware(HasMode):
    """An iLO whose machine has found nothing to boot. It never takes the mode."""

    mode = "UEFI"

    def patch(self, server, request):
        if server.is_on:
            return error(400, "iLO.2.14.UnableToModifyDuringSystemPOST")
        return RedfishMock.patch(self, server, request)


class HasPendingMode(HasMode):
    """An iDRAC, where the mode is a setting of the firmware."""

    fields: ClassVar = {"@Redfish.Settings": {"SettingsObject": link("/pending")}}

    def resources(self):
        return super().resources() | {"/pending": {"Boot": {MODE: self.mode}}}


class RebrandedDell(HasMode):
    fields: ClassVar = {"Id": "System.Embedded.1", "Manufacturer": " ", "SKU": "7XK0002"}


class Blade(HasMode):
    fields: ClassVar = {"Boot": {"BootOrder": ["PXE"]}}
    reset_types: ClassVar = {"On": "on", "ForceOff": "off"}


class BootModes(PowerCase):
    def start(self, kind, is_on=True):
        self.machine = machine(is_on=is_on)
        self.bmc = self.mock(self.machine, kind=kind)
        self.rack(self.bmc)
        self.imagegen("publish --all")

    def boot(self, status=0):
        return self.power("reset n1 --boot network --from pxe --yes --timeout 2s", status)

    def test_the_machine_loses_its_power_and_boots_with_the_firmware_of_its_profile(self):
        for kind in HasMode, NeedsMode, StuckInFirmware:
            with self.subTest(kind.__name__):
                self.start(kind)
                self.assertIn("cut the power", self.boot())
                self.assertEqual((self.machine.signals, self.machine.starts, self.bmc.mode), (["off", "on"], ["network"], "UEFI"))

    def test_a_profile_for_bios_gets_the_legacy_mode(self):
        self.start(NeedsMode)
        self.edit("nodes/n1", disk={"firmware": "bios"})
        self.boot()
        self.assertEqual(self.bmc.mode, "Legacy")

    def test_a_permanent_mode_is_never_changed(self):
        for kind in HasPendingMode, RebrandedDell:
            with self.subTest(kind.__name__):
                self.start(kind)
                said = self.boot(1)
                self.assertIn("permanent boot mode Legacy", said)
                self.assertEqual({request.method for request in self.bmc.requests}, {"GET"})
                self.power("reset n1 --boot disk --yes")
                self.edit("nodes/n1", disk={"firmware": self.offered(said, "bios")})
                self.boot()
                self.assertEqual((self.machine.starts, self.bmc.mode), (["disk", "network"], "Legacy"))

    def test_a_blade_without_an_override_keeps_its_power(self):
        self.start(Blade)
        self.assertIn("has no boot override", self.boot(1))
        self.assertIn("--hard", self.power("off n1 --yes", 1))
        self.assertEqual(self.machine.signals, [])
        self.power("reset n1 --yes")
        self.assertEqual(self.machine.starts, [None])

    def test_after_a_failure_only_a_machine_that_was_on_starts_again_and_not_from_the_network(self):
        for is_on in True, False:
            self.start(IgnoresMode, is_on)
            self.assertIn("does not set it for the profile's firmware", self.boot(1))
            self.assertEqual((self.machine.is_on, self.machine.override, self.machine.starts), (is_on, None, [None] * is_on))

    def test_an_interruption_does_not_leave_the_machine_off(self):
        self.start(HasMode)
        self.machine.stopped = lambda: os.kill(int((self.office.path / "pid").read_text()), signal.SIGTERM)
        self.office.attempt("echo $$ >pid; exec imagegen power reset n1 --boot disk --yes")
        self.assertEqual(self.machine.signals, ["off", "on"])

    def test_a_service_tag_matches_in_any_case_and_a_part_number_contradicts_nothing(self):
        self.start(RebrandedDell)
        for serial, status in ("7xk0002", 0), ("cz1", 0), ("7XK0003", 1):
            self.edit("nodes/n1", netboot={"serial": serial})
            self.power("status", status)
