"""Puts every directive of this machine's systemd into every section, and compares the linter with `systemd-analyze verify`."""
import re
import subprocess

from linter import LintCase
from systemds import Systemd
from test_fleets import fleet

TYPES = ("automount", "mount", "path", "service", "slice", "socket", "swap", "timer")


class Sections(LintCase):
    def find_misses(self, systemd, names, kind, section):
        files = {f"a.{kind}": f"[{section}]\n" + "".join(f"{name}=1\n" for name in names)}
        unknown = set(re.findall(r"Unknown key (?:name )?'(\w+)'", "\n".join(systemd.verify(files))))
        self.assertTrue(unknown)
        self.write(files)
        findings = self.lint("--systemd-version", str(systemd.version), ".")
        lines = {found.get("line") for found in findings if found["severity"] == "error"}
        return [f"{kind} [{section}] {name}" for line, name in enumerate(names, 2) if name in unknown and line not in lines]

    def test_a_directive_that_systemd_does_not_know_in_a_section_is_an_error(self):
        systemd = Systemd()
        dump = subprocess.check_output([*systemd.command("lib/systemd/systemd"), "--dump-configuration-items"], text=True)
        names = sorted(set(re.findall(r"^(\w+)=", dump, re.MULTILINE)))
        places = [(kind, section) for kind in TYPES for section in ("Unit", kind.capitalize(), "Install")]
        self.assertEqual([miss for place in places for miss in self.find_misses(systemd, names, *place)], [])

    def test_the_fix_moves_a_start_limit_to_where_systemd_reads_it(self):
        self.write({"a.service": "[Unit]\nDescription=A\n[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n"
                                 "StartLimitIntervalSec=60\nStartLimitBurst=3\n"})
        self.assertEqual(self.codes("."), ["SY003", "SY003"])
        self.imagegen("lint", "--fix", ".")
        text = (self.top / "a.service").read_text()
        self.assertIn("Description=A\nStartLimitIntervalSec=60\nStartLimitBurst=3\n[Service]", text)
        self.assertEqual(Systemd().verify({"a.service": text}), [])

    def test_a_misplaced_start_limit_stops_the_check(self):
        self.write(fleet("unit: {Install: {StartLimitBurst: 3}}\n"))
        result = self.imagegen("check")
        self.assertEqual(result.returncode, 1, result.stderr)
        self.assertIn("error[SY003]", result.stdout + result.stderr)
