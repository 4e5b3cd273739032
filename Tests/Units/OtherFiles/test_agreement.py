"""A sample of what Tests/Interop/lint-agreement compares, with the systemd of this machine."""
import unittest

from agreement import Systemd, compare, errors, refused_units


class Agreement(unittest.TestCase):
    maxDiff = None

    def test_the_linter_has_an_error_for_what_the_program_refuses_and_for_nothing_else(self):
        for kind, count in ("units", 300), ("networkd", 300), ("tmpfiles", 100), ("sysusers", 100):
            with self.subTest(kind):
                result = compare(kind, Systemd(), count, seed=1)
                self.assertGreater(min(result.refused, count - result.refused), count / 4)
                self.assertEqual(result.listed(result.false), [])
                self.assertGreaterEqual(result.share, 0.98, result.listed(result.missed))

    def test_a_trigger_counts_as_refused_if_its_unit_is_missing(self):
        triggers = {"timer": "[Timer]\nOnCalendar=daily\nUnit=", "path": "[Path]\nPathChanged=/srv/in\nUnit=",
                    "socket": "[Socket]\nListenStream=8080\nService="}
        for suffix, start in triggers.items():
            with self.subTest(suffix):
                files = {f"s1x.{suffix}": f"{start}helper.service\n", f"s2x.{suffix}": f"{start}helpeer.service\n"}
                self.assertEqual(list(refused_units(Systemd(), files)), ["s2x"])

    def test_the_linter_accepts_the_same_names_for_addresses_as_systemd(self):
        names = ["localhost", "Localhost", "LOCALHOST.", "localhost.localdomain", "a.localhost", "a.localhost.localdomain.",
                 "any", "alocalhost", "localhost..", "localhost/8", "localdomain", "ANY", "Link-Local"]
        files = {f"s{number}x.service": f"[Service]\nExecStart=/bin/true\nIPAddressAllow={name}\n" for number, name in enumerate(names)}
        refused = refused_units(Systemd(), files)
        self.assertEqual(len(refused), 6)
        self.assertCountEqual(errors(Systemd(), "systemd/system", files, {}), refused)
