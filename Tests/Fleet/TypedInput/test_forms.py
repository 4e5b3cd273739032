"""Forms with one meaning are accepted, and any other is refused with its cause and a way out."""

import json
import subprocess

import jsonschema
import yaml
from typed_fleet import COMMAND, FLEET, TypedFleetCase

SERVICE = COMMAND + "user: web\n"


class FormCase(TypedFleetCase):
    def setUp(self) -> None:
        super().setUp()
        self.program = "/bin/sleep"

    def verified_unit(self) -> list[str]:
        """Returns the lines of the unit, which the real systemd loads without a complaint."""
        unit = self.built("web.service")
        result = subprocess.run(["systemd-analyze", "verify", "--man=no", unit], capture_output=True, text=True, check=False)
        self.assertEqual((result.returncode, result.stderr), (0, ""))
        return unit.read_text().splitlines()

    def assert_schema_accepts_service(self) -> None:
        schema = json.loads(self.imagegen("schema").stdout)
        jsonschema.validate(yaml.safe_load((self.profiles / "services/web.yaml").read_text()), schema)


class Accepted(FormCase):
    def test_a_service_in_everyday_forms_builds_once_its_target_has_moved(self) -> None:
        settings = SERVICE + "description: >\n  The front of\n  the shop\nwrites: [/srv/uploads/]\nlimits: {memlock: unlimited, as: 2GiB}\n"
        self.write_service(settings + "after: [time-sync.target]")
        self.write_service(settings + self.advised(self.only_finding("PR022"))[0])
        expected = {"Description=The front of the shop", "ReadWritePaths=/srv/uploads", "LimitMEMLOCK=infinity", "LimitAS=2G",
                    "After=time-sync.target"}
        self.assertLessEqual(expected, set(self.verified_unit()))

    def test_another_form_gives_the_same_values(self) -> None:
        http = "ports: {w: {tcp: 8000, from: [clients]}}\nhealth: {ready: {http: w, path: %s}}"
        for template, usual, other in [
            ("description: %s", "a b", ">\n  a\n  b"), ("description: %s", "a", "|+\n  a\n\n"),
            ("environment:\n  A: %s", "a b", "|\n    a b"), ("validate:\n- /bin/true\n- %s", "a b", ">\n  a\n  b"),
            ("documentation:\n- %s", "https://my.example/", ">\n  https://my.example/"), ("working-directory: %s", "/srv", ">\n  /srv/"),
            ("sandbox:\n  except:\n    PrivateTmp:\n      value: 'no'\n      reason: %s", "a b", ">\n        a\n        b"),
            ("unit:\n  Service:\n    ExecStartPre: %s", "/bin/true a", ">\n      /bin/true\n      a"),
            ("writes: [%s]", "/srv/a", "//srv//./a//"), ("runtime-directory: %s", "web", "web/"),
            ("state: {data: {path: %s}}", "web/data", "./web//data/"), ("files: {a: {text: a, path: %s}}", "/etc/web/a", "/etc//web/a"),
            ("reload: %s", "SIGHUP", "HUP"), (http, "/pr%C3%BCfen", "/prüfen"), ("environment: {A: %s}", "a", "{literal: a}"),
        ]:
            with self.subTest(template % other):
                values = []
                for value in usual, other:
                    self.write_service(SERVICE + template % value)
                    explanation = self.imagegen("check", "--explain", "n1").stdout.splitlines()
                    values.append([line for line in explanation if ".yaml:" not in line])
                self.assertEqual(*values)
                self.assert_schema_accepts_service()

    def test_a_shipped_directory_may_end_with_a_slash(self) -> None:
        self.write("site/index.html", "")
        self.write_service(SERVICE + "files: {a: {source: site, path: /srv/site/}}\nenvironment: {SITE: {file: a}}")
        self.commit()
        self.assertIn("Environment=SITE=/srv/site", self.verified_unit())
        self.assert_schema_accepts_service()

    def test_systemd_takes_each_form_of_a_limit(self) -> None:
        sizes = [("2GiB", "2G"), ("512 mb", "512M"), ("1.5g", "1.5G"), ("64k", "64K"), ("4096B", "4096B"), ("0", "0"), ("1P", "1P"),
                 ("8MiB:unlimited", "8M:infinity")]
        counts = [("Unlimited", "infinity"), ("-1", "infinity"), ("1024:unlimited", "1024:infinity"), ("50", "50")]
        times = [("90", "90"), ("1min 30s", "1min 30s"), ("1.5h", "1.5h"), ("500us", "500us"), ("2 days", "2 days"),
                 ("30s:unlimited", "30s:infinity")]
        levels = [("-5", "-5"), ("+19", "+19"), ("40", "40"), ("unlimited", "40"), ("-1", "-1"), ("-5:-20", "-5:-20")]
        forms = (dict.fromkeys(["fsize", "data", "stack", "core", "rss", "as", "memlock", "msgqueue"], sizes)
                 | dict.fromkeys(["nofile", "nproc", "locks", "sigpending", "rtprio"], counts)
                 | dict.fromkeys(["cpu", "rttime"], times) | {"nice": levels})
        for index in range(len(sizes)):
            chosen = {name: pairs[index % len(pairs)] for name, pairs in forms.items()}
            with self.subTest(chosen):
                self.write_service(SERVICE + "limits:\n" + "".join(f"  {name}: {typed}\n" for name, (typed, _) in chosen.items()))
                self.assertEqual({line for line in self.verified_unit() if line.startswith("Limit")},
                                 {f"Limit{name.upper()}={written}" for name, (_, written) in chosen.items()})
                self.assert_schema_accepts_service()

    def test_the_runbook_shows_a_posture_as_text(self) -> None:
        self.write_service(SERVICE + r"posture: {acl: '*a* _b_ `c` [d](e) <b>f &amp; ~~g~~ \*'}")
        page = subprocess.run(["cmark-gfm", "-e", "strikethrough", self.built("RUNBOOK.md")], capture_output=True, text=True, check=True)
        self.assertIn(r"acl=*a* _b_ `c` [d](e) &lt;b&gt;f &amp;amp; ~~g~~ \*.</p>", page.stdout)


class Refused(FormCase):
    def test_the_message_names_the_cause(self) -> None:
        for settings, cause in [
            ("working-directory: /srv/My Data", "contains a space"), ("writes: [/srv/büro]", "contains `ü`"),
            ("writes: [/srv/../etc]", "contains `..`"), ("writes: [//]", "is the root directory"), ("writes: [srv/]", "not an absolute"),
            ("files: {a: {text: a, path: /etc/web/}}", "must name a file"), ("environment-file: {path: /etc/web/, entries: {A: a}}", "must name"),
            ('description: "a\\n"', "not a single-line"), ("description: |\n  a\n  b", "not a single-line"),
            ("limits: {nofile: 64K}", "is a count"), ("limits: {as: 30s}", "not a size"), ("limits: {cpu: 2GiB}", "not a duration"),
            ("limits: {nice: 41}", "not a nice level"), ("limits: {as: 16E}", "not a size"), ("limits: {cpu: '1h:1min'}", "soft limit above"),
            ("limits: {as: 'unlimited:1G'}", "soft limit above"),
        ]:
            with self.subTest(settings):
                self.write_service(SERVICE + settings)
                self.assertIn(cause, self.only_finding("PR022")["message"])

    def test_two_spellings_of_a_path_are_a_duplicate(self) -> None:
        self.write_service(SERVICE + "writes: [/srv/a, /srv/a/]")
        self.assertIn("duplicate entry", self.findings()[0]["message"])

    def test_a_directive_takes_what_the_key_refuses(self) -> None:
        for settings, line in [("writes: [/srv/My Data]", 'ReadWritePaths="/srv/My Data"'), ("wants: [time-sync.target]", "Wants=time-sync.target"),
                               ("requires: [systemd-journald.service]", "Requires=systemd-journald.service")]:
            with self.subTest(settings):
                self.write_service(SERVICE + settings)
                self.write_service(SERVICE + self.advised(self.only_finding("PR022"))[0])
                self.assertIn(line, self.verified_unit())

    def test_fleet_yml_has_to_be_renamed(self) -> None:
        (self.profiles / "fleet.yaml").rename(self.profiles / "fleet.yml")
        for arguments in [(), ("--profiles", "profiles/shop")]:
            self.assertIn("rename fleet.yml to fleet.yaml", self.imagegen("check", *arguments, status=1).stderr)
        self.write("../other/fleet.yaml", FLEET.replace("shop", "other"))
        self.write("../other/nodes/n2.yaml", "node: n2\naddresses: {lan: 10.83.0.12}\n")
        self.assertIn("rename fleet.yml to fleet.yaml", self.imagegen("check", "shop", status=1).stderr)
        self.assertIn("rename fleet.yml to fleet.yaml", [finding["help"] for finding in self.findings()])
        (self.profiles / "fleet.yml").rename(self.profiles / "fleet.yaml")
        self.imagegen("check", "shop")

    def test_non_ascii_text_is_reported_at_its_health_check(self) -> None:
        template = SERVICE + "ports: {w: {tcp: 8000, from: [clients]}}\nhealth: {ready: {%s}}"
        for typed, advice, corrected in [
            ("http: w, body: grün", "remove `body`", "http: w"), ("http: w, json: {a: b, status: grün}", "remove `status`", "http: w, json: {a: b}"),
            ("command: [/bin/grep, grün, /run/web]", "under `files`", "command: [/bin/grep, -f, {file: word}, /run/web]}}\nfiles: {word: {text: grün"),
        ]:
            with self.subTest(typed):
                self.write_service(template % typed)
                finding = self.only_finding("BU004")
                self.assertRegex(json.dumps(finding, ensure_ascii=False), "(?=.*services/web.yaml)(?=.*grün)")
                self.assertIn(advice, finding["help"])
                self.write_service(template % corrected)
                self.build()
