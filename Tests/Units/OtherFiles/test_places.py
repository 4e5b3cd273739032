"""Which files are read, and that a mistake has one verdict however its file is found."""
import json
import random
import re
import shutil

from linter import CONTAINER, REPOSITORY, SERVICE, SYSTEM, LintCase

MATCH = "[Match]\nName=eth0\n"
# Mistakes from public bug reports, rewritten: code, directory in a root, name, the text before and after the fix.
MISTAKES = [
    ("SU003", "usr/lib/sysusers.d", "web.conf", 'g web - "Web server"\n', "g web -\n"),
    ("TF003", "usr/lib/tmpfiles.d", "web.conf", "d /var/tmp/web - - - - 1h\n", "d /var/tmp/web - - - 1h\n"),
    ("NW002", "etc/systemd/network", "tap0.netdev", *(
        f"[NetDev]\nName=tap0\nKind=tap\n[{section}]\nMultiQueue=yes\n" for section in ("TAP", "Tap"))),
    ("NW001", "etc/systemd/network", "lan.network", *(f"{MATCH}[Network]\n{key}=lan\n" for key in ("Label", "Description"))),
    ("NW003", "etc/systemd/network", "lan.link", *(
        f"[Match]\nOriginalName=eth0\n[Link]\nWakeOnLan={word}\n" for word in ("magik", "magic"))),
    ("QD005", "etc/containers/systemd", "web.container", *(f"{CONTAINER}Volume={home}/a:/a\n" for home in ("$HOME", "%h"))),
    ("QD001", "etc/containers/systemd", "web.container", *(
        f"{CONTAINER}{key}=MODE=live\n" for key in ("ENVIRONMENT", "Environment"))),
    ("QD004", "etc/containers/systemd", "web.container", *(f"{CONTAINER}Network={n}\n" for n in ("front.network", "host"))),
    ("IN006", "etc/containers/systemd", "web.container", *(
        f"{CONTAINER}[Install]\nWantedBy={name}.target\n" for name in ("multiuser", "default"))),
    ("SY001", "etc/containers/systemd", "web.container", *(
        f"{CONTAINER}[Service]\n{key}=always\n" for key in ("Restrat", "Restart"))),
]


class Places(LintCase):
    def test_a_mistake_has_one_verdict_in_every_place_and_its_fix_none(self):
        for code, directory, name, before, after in MISTAKES:
            path = f"{directory}/{name}"
            for text, expected in (before, [code]), (after, []):
                self.write({path: text, ".git/HEAD": "", **SYSTEM})
                for cwd, *words in [(".", "."), (".", directory), (".", path), (directory, "."), (directory, name),
                                    (".", "--root", "."), (".", "--package", ".")]:
                    with self.subTest(code=code, words=words, cwd=cwd):
                        self.assertEqual(self.codes(*words, cwd=cwd), expected)
                with self.subTest(code=code, words="a template"):
                    # In a template, a build may replace $HOME.
                    self.assertEqual(self.found({path + ".j2": text}), [] if code == "QD005" else expected)

    def test_projects_name_files_with_columns_in_many_ways(self):
        for name in ["web.tmpfiles", "debian/tmpfiles", "web-tmpfiles.conf.in", "tmpfiles/web.conf", "web.tmpfiles.d"]:
            self.assertEqual(self.found({name: "d /run/web root root\n"}), ["TF002"], name)
        self.assertEqual(self.found({"web.sysusers": "u web - Web server\n"}), ["SU002"])

    def test_a_network_is_told_from_a_quadlet_by_its_text(self):
        self.assertEqual(self.found({"a.network": "[Network]\nSubnet=10.0.0.0/24\nDriver=bridge\nLabl=a\n"}), ["QD001"])
        self.assertEqual(self.found({"a.network": "[Network]\nDHCP=yes\n"}), ["NW004"])

    def test_the_last_line_counts_them_and_names_what_only_has_their_name(self):
        self.write({
            "web.service": SERVICE.format(""), "q/db.container": CONTAINER, "q/db.container.d/a.conf": "[Container]\n",
            "q/db.container.j2": "[Container]\nFoo=1\n", "tmpfiles.d/a.conf": "d /a\n", "n/a.network": MATCH,
            "meson.build": "project('a')\n", "doc/a.pod": "=head1 NAME\n\nsome text\n\n[Unit]\n", "n/b.link": "-> gone",
            "Dockerfile.container": "FROM a\n"})
        self.assertEqual(self.codes("."), [])
        self.assertRegex(self.last_line, re.escape(
            "read 2 units, 1 drop-in and 2 other files in 4 directories; left out n/b.link (cannot be read), "
            "q/db.container.j2 (its result is beside it), Dockerfile.container, doc/a.pod (not for systemd)") + "$")
        self.assertEqual(self.codes("doc/a.pod"), ["SY099"])
        self.assertIn("left out doc/a.pod (not for systemd)", self.last_line)

    def test_only_named_files_are_reported_with_their_drop_ins(self):
        self.write({"a.container": CONTAINER + "A=1\n", "b.container": CONTAINER + "[Service]\nRestrat=no\n",
                    "a.container.d/x.conf": "[Container]\nB=1\n", "c.service": SERVICE.format("Restrat=no\n")})
        for path, files in [("a.container", ["a.container", "a.container.d/x.conf"]), ("b.container", ["b.container"]),
                            ("a.container.d", ["a.container.d/x.conf"]), ("a.container.d/x.conf", ["a.container.d/x.conf"])]:
            self.assertEqual(sorted(f["file"] for f in self.lint(path) if f["severity"] == "error"), files, path)

    def test_a_drop_in_completes_its_file(self):
        files = {"a.container": "[Container]\n", "a.network": "[Match]\n[Network]\nDHCP=yes\n"}
        self.assertEqual(self.found(files), ["NW004", "QD003"])
        self.assertEqual(self.found({**files, "container.d/a.conf": CONTAINER, "a.network.d/a.conf": MATCH}), [])

    def test_a_root_has_the_files_that_its_programs_read(self):
        wrong = "d /a root\n"
        self.write({
            **SYSTEM, "usr/lib/tmpfiles.d/hidden.conf": wrong, "etc/tmpfiles.d/hidden.conf": "-> /dev/null",
            "lib": "-> usr/lib", "usr/lib/tmpfiles.d/linked.conf": "-> /opt/a", "opt/a": wrong, "opt/tmpfiles.d/a.conf": wrong,
            "usr/lib/tmpfiles.d/a.conf.in": wrong, "etc/containers/systemd/app/a.container": "[Container]\n",
            "etc/containers/systemd/users/b.container": "[Container]\n"})
        self.assertEqual(sorted(f["file"].removeprefix("./") for f in self.lint("--root", ".")),
                         ["etc/containers/systemd/app/a.container", "usr/lib/tmpfiles.d/linked.conf"])
        self.assertIn("systemd/users (add --user)", self.last_line)
        self.assertEqual([f["file"].rsplit("/", 1)[1] for f in self.lint("--root", ".", "--user")], ["b.container"])

    def test_graph_has_the_services_of_quadlets_and_overlooks_other_files(self):
        self.write({"a.container": CONTAINER + "Volume=v.volume:/a\n", "v.volume": "", "tmpfiles.d/a.conf": "d /a\n"})
        done = self.imagegen("graph", ".", "--format", "dot")
        self.assertRegex(done.stdout, r'"a.service" -> "v-volume.service"|"v-volume.service" -> "a.service"', done.stderr)


class AcrossFiles(LintCase):
    def test_a_quadlet_may_be_anywhere_in_the_repository(self):
        self.write({".git/HEAD": "", "web/web.container": CONTAINER + "Network=front.network\n",
                    "nets/front.network": "[Network]\nDriver=bridge\nLabl=a\n"})
        self.assertEqual([self.codes(path) for path in (".", "web", "web/web.container")], [["QD001"], [], []])
        (self.top / "nets/front.network").rename(self.top / "nets/frnot.network")
        self.assertIn("did you mean frnot.network?", self.lint("web/web.container")[0]["help"])

    def test_a_file_of_networkd_is_not_the_missing_quadlet(self):
        self.assertEqual(self.found({"a.container": CONTAINER + "Network=lan.network\n", "lan.network": MATCH}), ["QD004"])

    def test_a_cycle_through_what_the_generator_adds_is_found(self):
        self.write({"a.container": CONTAINER + "Volume=v.volume:/a\n[Install]\nWantedBy=multi-user.target\n",
                    "v.volume": "[Unit]\nAfter=a.container\n[Volume]\n"})
        (cycle,) = [found for found in self.lint(".") if found["severity"] == "error"]
        places = {(place["file"], place["line"]) for place in [cycle, *cycle["related"]]}
        self.assertEqual((cycle["code"], places), ("GR002", {("a.container", 3), ("v.volume", 2)}))

    def test_accounts_are_held_against_sysusers(self):
        files = {"usr/lib/tmpfiles.d/a.conf": "d /var/lib/meter 0750 meter meter\n", **SYSTEM}
        self.assertEqual(self.found(files, "--root", "."), ["TF004", "TF004"])
        self.assertEqual(self.found(files, "--package", "."), [])
        self.assertEqual(self.found({**files, "usr/lib/sysusers.d/a.conf": "u meter -\n"}, "--root", "."), [])
        for user, expected in ("web_cache", ["SU004"]), ("web-cache", []), ("postgres", []):
            files = {"units/a.service": SERVICE.format(f"User={user}\n"), "sysusers.d/a.conf": "u web-cache -\n"}
            self.assertEqual(self.found(files), expected, user)


class Settings(LintCase):
    FILES = (
        ("QD001", "a.container", CONTAINER + "{}Foo=1\n"), ("SY001", "a.container", CONTAINER + "[Service]\n{}Restrat=no\n"),
        ("NW001", "a.network", MATCH + "{}Foo=1\n"), ("TF002", "a.tmpfiles", "d /b\n{}d /a root\n"),
        ("SU002", "a.sysusers", "{}u a b\n"), ("SU004", "a.service", SERVICE.format("{}User=web_cache\n")))

    def each(self):
        for code, name, text in self.FILES:
            self.write({"b.sysusers": "u web-cache -\n", name: text.format("")})
            self.assertEqual(self.codes("."), [code])
            yield code, name, text

    def about(self, *codes):
        return [(found["code"], found["severity"]) for found in self.lint(".") if found["code"] in codes]

    def test_a_comment_ignores_a_finding_and_one_in_vain_is_a_note(self):
        for code, name, text in self.each():
            self.write({name: text.format(f"# imagegen: ignore[{code}] meant\n")}, fresh=False)
            self.assertEqual(self.about(code, "SY090"), [], code)
            self.write({name: f"# imagegen: ignore[{code}] meant\n" + text.format("#")}, fresh=False)
            self.assertEqual(self.about(code, "SY090"), [("SY090", "note")], code)

    def test_the_settings_of_units_apply(self):
        for code, name, _ in self.each():
            for setting, expected in [(f"severity: {{{code}: note}}", [(code, "note")]), (f"ignore: [{code[:2]}]", []),
                                      (f"ignore-in: {{{name}: [{code}]}}", []), ("select: [GR]", [])]:
                self.write({".imagegen.yaml": f"lint: {{{setting}}}\n"}, fresh=False)
                self.assertEqual(self.about(code, "SY094", "SY095"), expected, setting)

    def test_a_baseline_knows_findings_and_misses_those_that_are_fixed(self):
        for code, name, text in self.each():
            self.imagegen("lint", ".", "--baseline", "known.json", "--write-baseline")
            self.write({name: text.format("\n\n")}, fresh=False)
            self.assertEqual(self.lint(name, "b.sysusers", "--baseline", "known.json"), [], code)
            self.write({name: text.format("#")}, fresh=False)
            self.assertIn("SY092", [found["code"] for found in self.lint(name, "--baseline", "known.json")], code)

    def test_placeholders_are_not_judged(self):
        files = {"a.tmpfiles.in": "d @dir@ {{ mode }} @user@ -\n{% if a %}\nd /a :MODE:\n{% endif %}\n",
                 "a.network": MATCH + "[Network]\nGateway={{ gateway }}\nDHCP=dhcpmode\n"}
        self.assertEqual(self.found(files), ["NW003"])
        self.assertEqual(self.found({**files, ".imagegen.yaml": "lint: {placeholders: [dhcpmode]}\n"}), [])

    def test_fix_leaves_them_alone(self):
        text = CONTAINER + "[Service]\nrestart=always\n"
        self.write({"a.container": text})
        self.assertEqual(self.imagegen("lint", "--fix", ".").returncode, 1)
        self.assertEqual((self.top / "a.container").read_text(), text)


class Manuals(LintCase):
    def test_each_example_shows_its_rule_and_what_to_use_instead_is_quiet(self):
        self.write({})
        rules = json.loads(self.imagegen("explain", "--list", "--format", "json", "QD", "NW", "TF", "SU").stdout)["rules"]
        self.assertGreater(len(rules), 25)
        for rule in rules:
            words = ["--systemd-version", "252"] if rule["name"].startswith("newer-") else []
            words += ["--systemd-version", "257"] if rule["code"] == "NW008" else []
            words += ["--root", "."] if rule["code"] == "TF004" else ["."]
            for key, expected in ("example", {rule["code"]}), ("instead", set()):
                parts = re.split(r"(?m)^# (\S+)\n", rule[key])
                self.write({**SYSTEM, **{"usr/lib/" + name: text for name, text in zip(parts[1::2], parts[2::2], strict=True)}})
                found = {f["code"] for f in self.lint(*words) if f["severity"] != "note" or f["code"] == rule["code"]}
                self.assertEqual(found, expected, f"{rule['code']} {key}")


class Damage(LintCase):
    def test_damaged_files_get_findings_inside_them_and_no_crash(self):
        chance = random.Random(1)
        pieces = [b"\xef\xbb\xbf", b"\r\n", b"\\\n", b"\\ \n\n", b"\xff", b"\0", b'"', b"[", b"=", b"%", b"$", b"{{", b"}}",
                  b" ", b"\n", "é\u0301".encode(), b"#", b":", b",", b"-", b"\n[Unit]\nAfter=web.container a.pod\n", b"9" * 30]
        files = {}
        for number in range(1500):
            _, directory, name, *texts = chance.choice(MISTAKES)
            text = chance.choice(texts).encode()
            for _ in range(chance.randint(1, 5)):
                at = chance.randint(0, len(text))
                text = text[:at] + chance.choice(pieces) + text[at + chance.choice([0, 0, 1, 9]):]
            files[f"{directory}/{number}{name}"] = text
        self.write(files)
        for words in ["."], ["--package", "."]:
            found = self.lint(*words)
            self.assertGreater(len(found), 500)
            for one in found:
                self.assertLessEqual(one["line"], len(re.split(b"[\r\n\0]", files[one["file"].removeprefix("./")])), one)

    def test_a_file_beyond_the_limit_is_named(self):
        self.write({"a.service": SERVICE.format(""), "a.network": MATCH * 100_000})
        self.assertEqual(self.codes("."), [])
        self.assertIn("a.network (cannot be read)", self.last_line)
        self.assertEqual(self.imagegen("lint", "a.network").returncode, 3)


class Builds(LintCase):
    SERVICE = "profiles/unibus/services/membershipd.yaml"

    def fleet(self, text: str) -> None:
        self.write({})
        shutil.copytree(REPOSITORY / "profiles/unibus", self.top / "profiles/unibus")
        fleet = self.top / "profiles/unibus/fleet.yaml"
        fleet.write_text(fleet.read_text().replace("public: {", "public: {gateway: 192.0.2.1, on-link: true, "))
        for path, more in [(self.SERVICE, f'files:\n  own: {{path: /etc/tmpfiles.d/own.conf, text: "{text}"}}\n'),
                           ("profiles/unibus/nodes/homer.yaml", "networkd: true\nmac: '52:54:00:00:01:01'\n")]:
            self.write({path: (self.top / path).read_text() + more}, fresh=False)

    def test_a_wrong_line_stops_the_build_and_is_found_in_the_profile(self):
        self.fleet("d /a\\nd /b www-data\\n")
        line = (self.top / self.SERVICE).read_text().count("\n")
        for words in ["check", "homer"], ["build", "homer"], ["lint", "--node", "homer"]:
            done = self.imagegen(*words)
            self.assertEqual(done.returncode, 1, words)
            self.assertRegex(done.stdout + done.stderr,
                             rf"{self.SERVICE}:{line}:\d+: error\[TF002\]: .*line 2 of /etc/tmpfiles.d/own.conf: 'www-data'")
        self.assertFalse((self.top / "out/unibus").exists())

    def test_the_node_s_systemd_decides_and_a_comment_ignores(self):
        self.fleet("d$ /a\\n")
        self.assertIn("TF006", self.codes("--node", "homer"))
        self.fleet("# imagegen: ignore[TF006] from backports\\nd$ /a\\n")
        self.assertNotIn("TF006", self.codes("--node", "homer"))

    def test_a_path_twice_and_an_invalid_value_stop_the_check(self):
        self.fleet("d /a 0755\\nd /a 0700\\n")
        self.write({self.SERVICE: (self.top / self.SERVICE).read_text() + "unit: {Service: {MemoryHigh: '0'}}\n"}, fresh=False)
        done = self.imagegen("check", "homer", "--format", "json")
        found = {(one["code"], one["severity"]) for one in json.loads(done.stdout)["diagnostics"]}
        self.assertEqual((done.returncode, {("TF010", "error"), ("SY013", "error")} - found), (1, set()), found)

    def test_a_task_whose_script_is_one_word_is_quiet(self):
        tasks = "\ntasks:\n  report: {schedule: daily, script: report.py}\n"
        self.fleet("d /a\\n")
        self.write({self.SERVICE: (self.top / self.SERVICE).read_text().replace("\ntasks:\n", tasks)},
                   fresh=False)
        self.assertEqual(self.codes("--node", "homer"), [])

    def test_what_is_generated_is_read_and_quiet(self):
        self.fleet("d /a - www-data\\n")
        done = self.imagegen("build", "homer")
        self.assertEqual(done.returncode, 0, done.stderr)
        written = [path for path in (self.top / "out/unibus/homer/files").rglob("*")
                   if path.parent.name in ("network", "tmpfiles.d", "sysusers.d")]
        self.assertEqual(len({path.parent for path in written}), 3)
        for words in ["out/unibus/homer/files"], ["--node", "homer"]:
            self.assertEqual(self.codes(*words), [])
            self.assertIn(f"{len(written)} other files", self.last_line)
