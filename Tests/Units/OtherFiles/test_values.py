"""Compares the parsers of values with the systemd of this machine. Tests/Interop/lint-agreement adds later versions."""
from agreement import Systemd, compare_values
from linter import SERVICE, LintCase
from test_fleets import FleetCase, fleet


class Values(LintCase):
    def findings(self, lines: str, *words: str) -> list[dict]:
        self.write({"a.service": SERVICE.format(lines + "\n")})
        return [found for found in self.lint(*words, ".") if found["severity"] == "error"]

    def test_an_awkward_value_is_an_error_exactly_if_systemd_rejects_it(self):
        result = compare_values(Systemd())
        self.assertGreater(min(result.refused, result.count - result.refused), 1000)
        self.assertEqual(result.listed(result.false), [])
        self.assertEqual(result.listed(result.missed), [])

    def test_a_timer_slack_may_be_in_nanoseconds(self):
        self.assertEqual(self.findings("TimerSlackNSec=50ns"), [])

    def test_the_file_of_a_stream_needs_an_absolute_path(self):
        for line in "StandardOutput=append:log", "StandardInput=file:log":
            self.assertEqual([found["code"] for found in self.findings(line)], ["SY015"])

    def test_the_help_describes_what_the_directive_takes(self):
        for line, text in [
            ("BlockIOWeight=5", "write a number from 10 to 1000"), ("IOWeight=0", "write a number from 1 to 10000"),
            ("TimerSlackNSec=soon", "write a time span such as 50ns or 1ms"),
            ("CPUWeight=0", "write a number from 1 to 10000 or idle"),
            ("LimitCPU=1h:1min", "write a time span such as 30s, infinity, or SOFT:HARD with the lower limit first"),
            ("Restart=allways", "did you mean always?"), ("ExitType=last", "use one of cgroup, main"),
        ]:
            self.assertEqual([found["help"] for found in self.findings(line)], [text])

    def test_settings_that_need_a_newer_systemd_conflict_without_a_version_too(self):
        for lines in "Type=forking\nPrivatePIDs=yes", "PrivateUsers=managed\nUser=web":
            for words in [], ["--systemd-version", "262"]:
                self.assertEqual([found["code"] for found in self.findings(lines, *words)], ["SY050"])

    def test_a_stray_percent_sign_in_front_of_a_unit_is_an_error(self):
        for name, codes in [("%multi-user.target", ["SY018"]), ("%Hmulti-user.target", ["SY018"]), ("%timers.target", ["SY018"]),
                            ("%p.target", []), ("a@%H.target", []), ("%H-multi-user.target", [])]:
            self.assertEqual([found["code"] for found in self.findings(f"[Install]\nWantedBy={name}")], codes, name)

    def test_a_specifier_in_a_mount_point_is_an_error_if_the_name_cannot_match(self):
        for name, codes in ("srv-a.mount", ["SY018"]), ("srv-ahost.mount", []):
            self.assertEqual(self.found({name: "[Mount]\nWhat=tmpfs\nType=tmpfs\nWhere=/srv/a%H\n"},
                                        "--select", "SY018", "."), codes)

    def test_a_path_may_start_with_the_placeholder_of_a_build(self):
        for line in "ExecStartPre=%{_bindir}/a", "ExecStartPre=%%PREFIX%%/bin/a", "WorkingDirectory=%app_dir%/a":
            self.assertEqual(self.findings(line), [], line)


class Limits(FleetCase):
    def test_a_limit_gets_the_verdict_of_systemd_as_a_key_and_as_a_directive(self):
        for name, value in [("cpu", "1h:1min"), ("cpu", "1min:1h"), ("cpu", "1h 30"), ("rttime", "1s:999999"), ("as", "1G 512M"),
                            ("as", "512M 1G"), ("nofile", "0x400"), ("nofile", "08"), ("nice", "-20:-5")]:
            directive = f"Limit{name.upper()}"
            is_rejected = bool(Systemd().verify({"a.service": f"[Service]\nExecStart=/bin/true\n{directive}={value}\n"}))
            for lines in f'limits: {{{name}: "{value}"}}\n', f'unit: {{Service: {{{directive}: "{value}"}}}}\n':
                with self.subTest(lines):
                    self.write(fleet(lines))
                    result = self.imagegen("check")
                    self.assertEqual(result.returncode, int(is_rejected), result.stdout + result.stderr)

    def test_a_limit_cannot_span_lines(self):
        self.write(fleet('limits: {cpu: "1min\\n30s"}\n'))
        result = self.imagegen("check")
        self.assertIn("error[PR022]", result.stdout + result.stderr)
