"""Templates are judged as the units that they may become, and are never run."""
import json

from linter import CONTAINER, REPOSITORY, LintCase

END = "[Install]\nWantedBy=multi-user.target\n"
START = "[Service]\nExecStart=/bin/web\n"
# In each language: the start of a condition, `else` and the end.
LANGUAGES = {
    "j2": ("{% if tls %}", "{% else %}", "{% endif %}"), "tmpl": ("{{ if .tls }}", "{{ else }}", "{{ end }}"),
    "erb": ("<% if @tls -%>", "<% else -%>", "<% end -%>"), "tftpl": ("%{ if tls ~}", "%{ else ~}", "%{ endif ~}"),
}


class TemplateCase(LintCase):
    def said(self, text: str, name: str = "templates/web.service.j2") -> list[str]:
        self.write({name: text})
        return [f"{one['code']} {one['message']}" for one in self.lint(".") if one["severity"] != "note"]

    def rules(self, text: str, name: str = "templates/web.service.j2") -> list[str]:
        return [line.split()[0] for line in self.said(text, name)]


class Renderings(TemplateCase):
    def test_known_bugs_are_found_as_templates_with_a_condition(self):
        found = 0
        for bug in sorted(path for path in (REPOSITORY / "Tests/Units/KnownBugs").iterdir() if path.is_dir()):
            for state in "before", "after":
                files = {str(path.relative_to(bug / state)): path.read_text() for path in (bug / state).rglob("*") if path.is_file()}
                plain = self.found(files)
                harmless = "{% if docs is defined %}\n[Unit]\nDocumentation={{ docs }}\n{% endif %}\n"
                other = "{% if docs is defined %}\n# {{ docs }}\n{% endif %}\n"
                templates = {name + ".j2": (harmless if "[Unit]" in text else other) + text for name, text in files.items()}
                with self.subTest(bug=bug.name, state=state):
                    self.assertEqual(self.found(templates), plain)
                found += bool(plain)
        self.assertGreaterEqual(found, 18)

    def test_alternatives_are_not_taken_together_in_any_language(self):
        for suffix, (start, other, end) in LANGUAGES.items():
            text = f"[Service]\n{start}\nExecStart=/bin/web --tls\n{other}\nExecStart=/bin/web\n{end}\n"
            with self.subTest(suffix):
                self.assertEqual(self.rules(text + END, f"web.service.{suffix}"), [])
                self.assertNotIn("line by line", self.last_line)
                self.assertEqual(self.rules(text + "ExecStart=/bin/more\n" + END, f"web.service.{suffix}"), ["EX006"])

    def test_a_byte_order_mark_hides_no_file(self):
        for name in "web.service", "web.service.j2", "web.service.debian":
            self.assertEqual(self.rules("\ufeff" + START + "Type=fork\n", name), ["SY013"], name)

    def test_a_finding_in_some_renderings_names_their_conditions(self):
        text = "[Service]\n{% if a %}\nExecStart=/bin/a\n{% endif %}\n{% if not b %}\nExecStart=/bin/b\n{% endif %}\n" + END
        self.assertEqual(self.said(text), [
            "EX008 if `a` is false and `b` is true: the service has no ExecStart=",
            "EX006 if `a` is true: only Type=oneshot may have a second ExecStart="])

    def test_conditions_that_may_exclude_each_other_are_not_combined(self):
        for first, second in [("a", "not a"), ("a is defined", "a is not defined"), ("mode == 'x'", "mode == 'y'")]:
            text = f"[Service]\n{{% if {first} %}}\nExecStart=/bin/a\n{{% endif %}}\n{{% if {second} %}}\nExecStart=/bin/b\n{{% endif %}}\n"
            self.assertEqual(self.said(text + END), [], first)

    def test_an_empty_loop_leaves_a_backslash(self):
        text = "[Service]\nExecStart=/bin/web \\\n{% for name in names %}\n  {{ name }} -v\n{% endfor %}\nRestart=always\n" + END
        (found,) = self.said(text)
        self.assertIn("SY008 if `names` is empty", found)

    def test_arguments_cost_no_renderings_and_the_last_may_be_a_value(self):
        options = "".join(f"{{% if o{n} %}}\n  --o{n} \\\n{{% endif %}}\n" for n in range(30))
        text = f"[Unit]\nAfter=network-online.target\n[Service]\nExecStart=/bin/run \\\n{options}  {{{{ image }}}}\n\n{END}"
        self.assertEqual(self.rules(text), ["GR024"])
        self.assertNotIn("line by line", self.last_line)

    def test_a_dependency_that_the_build_fills_in_may_be_the_missing_one(self):
        text = "[Unit]\nAfter=network-online.target\n{% for unit in units %}\nKEY={{ unit }}\n{% endfor %}\n" + START + END
        self.assertEqual([self.rules(text.replace("KEY", key)) for key in ("Wants", "After")], [[], ["GR024"]])

    def test_what_is_judged_line_by_line_is_named(self):
        def conditions(count: int) -> str:
            return "".join(f"{{% if v{n} %}}\nEnvironment=V{n}=1\n{{% endif %}}\n" for n in range(count))

        two = START + "ExecStart=/bin/b\nRestart=allways\n"
        self.assertEqual(self.rules(two + conditions(7) + END), ["EX006", "SY013"])
        for rest in conditions(8), "{% include 'more' %}\n", "{{ more }}\n", "{% custom %}\n":
            self.assertEqual(self.rules(two + rest + END), ["SY013"])
            self.assertIn("judged 1 template only line by line: templates/web.service.j2", self.last_line)
        self.assertEqual(json.loads(self.imagegen("lint", ".", "--format", "json").stdout)["judgedByLine"],
                         ["templates/web.service.j2"])

    def test_a_comment_ignores_a_finding_of_a_rendering(self):
        text = "[Unit]\n{% if a %}\nDescription=A\n{% endif %}\n# imagegen: ignore[GR024] meant\nAfter=network-online.target\n"
        self.write({"web.service.j2": text + START + END})
        self.assertEqual([one for one in self.lint(".") if one["code"] in ("GR024", "SY090")], [])

    def test_other_files_are_judged_as_a_whole_too(self):
        extra = "{% if a %}\nDescription=A\n{% endif %}\n"
        self.assertEqual(self.rules("[NetDev]\nName={{ name }}\nKind=vlan\n" + extra, "a.netdev.j2"), ["NW010"])
        self.assertEqual(self.rules(f"[Unit]\n{extra}[Container]\nUser=a\n", "a.container.j2"), ["QD003"])
        self.assertEqual(self.rules(f"[Unit]\n{extra}{CONTAINER}", "a.container.j2"), [])


class Tags(TemplateCase):
    def test_a_broken_tag_is_an_error_and_its_help_mends_it(self):
        for broken, mended in [
            ("{% for a in b %}\nUser=a\n", "{% for a in b %}\nUser=a\n{% endfor %}\n"),
            ("{% if a %}\nUser=a\n{% endfor %}\n", "{% if a %}\nUser=a\n{% endif %}\n"),
            ("{% if a %}\nUser=a\n{% else if b %}\n{% endif %}\n", "{% if a %}\nUser=a\n{% elif b %}\n{% endif %}\n"),
            ("{% if a %}\nUser=a\n{% endfi %}\n", "{% if a %}\nUser=a\n{% endif %}\n"), ("{% endif %}\n", ""),
            ("User={{ a }\nGroup={{ b }}\n", "User={{ a }}\nGroup={{ {'a': {'}': b}}.a }}\n"),
            ("ExecStop=/bin/a {{.Id}}\n", "ExecStop=/bin/a {% raw %}{{.Id}}{% endraw %} b\n"),
        ]:
            with self.subTest(broken):
                self.assertEqual((self.rules(START + broken + END), self.rules(START + mended + END)), (["TP007"], []))

    def test_a_line_that_a_tag_joins_is_an_error_and_its_help_mends_it(self):
        inline = "[Service]\nExecStart=/bin/web {% if a %}-v{% endif %}\n"
        marked = START + "{%- if a %}\nUser=a\n{% endif %}\n"
        self.assertEqual([self.rules(inline + more + "User=a\n" + END) for more in ("", "\n")], [["TP008"], []])
        self.assertEqual([self.rules(text + END) for text in (marked, marked.replace("%-", "%"))], [["TP008"], []])

    def test_without_ansible_s_settings_only_a_certain_join_counts(self):
        usual = START + "{%- if a %}\nUser=a\n{%- endif %}\n" + END
        self.assertEqual(self.rules(usual, "files/web.service.jinja"), [])
        self.assertEqual(self.rules("#jinja2: trim_blocks: False\n" + usual), [])
        self.assertEqual(self.rules(usual.replace("a %}", "a -%}"), "files/web.service.jinja"), ["TP008"])
        self.assertEqual(self.rules(START + "{{- if .a -}}\nUser=a\n{{ end }}\n" + END, "web.service.tmpl"), ["TP008"])
