"""A sample of what Tests/Interop/lint-agreement compares, with the systemd of this machine."""
import unittest

from agreement import Systemd, compare, errors, refused_columns, refused_networks, refused_units
from valid_files import UNIT_HELPERS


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

    def test_the_linter_accepts_the_same_names_quotes_and_addresses_as_networkd(self):
        names = ["default", "all", ".", "..", "Default", "all0"]
        match = "[Match]\nMACAddress=02:00:00:00:00:01\n"
        values = {
            ("network", "[Match]\nName="): [*names, "!all", "eth0 default", 'a "b'],
            ("link", "[Match]\nOriginalName="): names,
            ("link", match + "[Link]\nName="): names,
            ("link", match + "[Link]\nAlternativeName="): names,
            ("netdev", "[NetDev]\nKind=dummy\nName="): names,
            ("network", match + "[RoutingPolicyRule]\nTable=1\nIncomingInterface="): names,
            ("network", match + "[Network]\nDescription="): [*names, "it's"],
            ("network", match + "[Route]\nGateway=192.0.2.1\nTable="): ["default"],
            ("network", "[Match]\nType="): ['ether"', '"ether', 'a "b', "e'r", '"a" b', "\"it's\""],
            ("link", "[Match]\nDriver="): ['e1000e"', '"e1000e"'],
            ("network", "[Match]\nMACAddress="): ["52:54:00:12:3:456", "fe80::1", "1:2:3:4:5:6:7:800", "1::3:4:5:600"],
            ("network", match + "[Link]\nMACAddress="): ["52:54:00:12:3:456", "52:54:00:12:3:056", "2:4:0:12:3:4"],
        }
        cases = [(suffix, f"{start}{value}\n") for (suffix, start), choices in values.items() for value in choices]
        files = {f"s{number}x.{suffix}": text for number, (suffix, text) in enumerate(cases)}
        refused = refused_networks(Systemd(), files)
        self.assertGreater(min(len(refused), len(files) - len(refused)), 20)
        self.assertCountEqual(errors(Systemd(), "systemd/network", files, {}), refused)

    def test_the_linter_accepts_the_same_access_control_lists_as_tmpfiles(self):
        valid = ["group:adm:r-x", "g:adm:xwr", "g:4:r", "d:g:adm:rwx", "default:user::rwx", "u::--", "m::rx", "m:rx", "other::-",
                 "g:adm:r,u:root:w", "g:adm:r, u:root:w", "g:adm:r,", "g :adm:r", "g:adm:r # note", "groupadm:r", "g adm:r", "maskr"]
        invalid = ["adm", "adm:r", "Group:adm:r", "gr:adm:r", "u:root:6", "u:root:", "u:root", "mask:adm:r", "g:adm:rr", "g:adm:r--x",
                   "g:adm:R", "g:adm:r:x", "d:d:g:adm:r", '"g:adm:r"', "g:adm: r", "g:adm:r x", "- g:adm:r", "# g:adm:r"]
        files = {f"s{number}x.conf": f"a+ /var/log/a - - - - {text}\n" for number, text in enumerate(invalid + valid)}
        refused = refused_columns(Systemd(), files, "systemd-tmpfiles", ["--boot", "--clean"])
        self.assertEqual(len(refused), len(invalid))
        self.assertCountEqual(errors(Systemd(), "tmpfiles.d", files, {}), refused)

    def test_the_linter_accepts_the_same_socket_addresses_as_systemd(self):
        valid = ["127.0.0.1:80", "0.0.0.0:80", "[::]:80", "[::1]:80", "[::ffff:192.0.2.1]:80", "[fe80::1]:80%%lo", "192.0.2.1:80%%lo"]
        invalid = ["127..0.1:80", "192.0.2.300:80", "127.00.0.1:80", "[:1]:80", "[192.0.2.1]:80", "[]:80", "127.0.0.1:80%%", "[::1]:80%"]
        files = {f"s{number}x.socket": f"[Socket]\nService=helper.service\nListenStream=/run/{number}\nListenStream={address}\n"
                 for number, address in enumerate(invalid + valid)}
        refused = refused_units(Systemd(), files)
        self.assertEqual(len(refused), len(invalid))
        self.assertCountEqual(errors(Systemd(), "systemd/system", files, UNIT_HELPERS), refused)

    def test_only_the_options_of_a_temporary_file_system_have_no_specifiers(self):
        valid = ["TemporaryFileSystem=/var:ro%F", "TemporaryFileSystem=/a /b:size=10%,x%F"]
        invalid = ["TemporaryFileSystem=/var%F:ro", "TemporaryFileSystem=/a:ro /b%F", "ExtensionImages=/a.raw:ro%F",
                   "MountImages=/a.raw:/b:root:ro%F"]
        files = {f"s{number}x.service": f"[Service]\nExecStart=/bin/true\n{line}\n" for number, line in enumerate(invalid + valid)}
        refused = refused_units(Systemd(), files)
        self.assertEqual(len(refused), len(invalid))
        self.assertCountEqual(errors(Systemd(), "systemd/system", files, {}), refused)
