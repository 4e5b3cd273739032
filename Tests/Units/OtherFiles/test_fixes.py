"""What `lint --fix` writes, and what it leaves to the user."""
from linter import CONTAINER, SERVICE, LintCase


class Fixes(LintCase):
    def fixed(self, files, *words):
        self.write(files)
        self.lint("--fix", *words or ["."])
        return {name: (self.top / name).read_bytes().decode() for name in files}

    def test_a_line_that_systemd_rejects_is_mended(self):
        for wrong, right in [
            ("Restart=always # up", "# up\nRestart=always"), ("nice=5", "Nice=5"), ('Restart="always"', "Restart=always"),
            ("Environment=A=1 # one\nEnvironment=B=2", "# one\nEnvironment=A=1\nEnvironment=B=2"),
            ("Environment=U=a%20b%21", "Environment=U=a%%20b%%21"), ("PassEnvironment=A,B $C", "PassEnvironment=A B C"),
            ("[Service] # more\nNice=5", "[Service]\n# more\nNice=5"),
        ]:
            with self.subTest(wrong):
                before, after = ({"a.service": SERVICE.format(line + "\n").replace("\n", "\r\n")} for line in (wrong, right))
                self.assertEqual(self.fixed(before), after)

    def test_any_other_fix_is_only_offered(self):
        for lines in [
            "RemainAfterExit=yes\nRestart=always", 'ExecStop=/bin/printf "up %H"', "ExecStop=/bin/lamp 3 # green",
            "ExecStop=/bin/date +%F-%H", "Environment=A=1 # B=2", "Environment=O=-a -b", "Environment=U=a%20%C3",
            "RuntimeDirectory=a # b", "After=b.service", "Nice=1\nnice=5", "TimeoutSec=9\nTimeoutStopSec=5 # short",
            "[Unit]\nWants=network-online.target", "[Unit]\nAfter=b.service # c.service", "[Unit]\nRequires=dbus",
            "MemoryLimit=1G # old", "standardOutput=syslog", "PidFile=/var/run/a.pid",
        ]:
            with self.subTest(lines):
                files = {"a.service": SERVICE.format(lines + "\n")}
                self.assertEqual(self.fixed(files), files)
                self.assertTrue(any("fix" in found for found in self.lint(".")))

    def test_a_line_neither_overrides_another_file_nor_leaves_its_block(self):
        files = {
            "a.service": SERVICE.format("Nice=1\n"), "a.service.d/b.conf": "[Service]\nnice=5\n",
            "b.service.j2": SERVICE.format("{% if on %}\nDocumentation=man:b\n{% endif %}\n"),
            "d.service": SERVICE.format("Nice=1\n"), "d.service.d/b.conf": "[Service] # more\nNice=5\n",
            "c.container": CONTAINER + "[Service]\nnice=5\n",
        }
        self.assertEqual(self.fixed(files), files)

    def test_a_note_is_fixed_only_if_the_command_line_selects_it(self):
        files = {"a.service": SERVICE.format("ReadOnlyDirectories=/etc\n"), ".imagegen.yaml": "lint: {select: [SY]}\n"}
        self.assertEqual(self.fixed(files), files)
        self.assertIn("ReadOnlyPaths=/etc\n", self.fixed(files, "--select", "SY020", ".")["a.service"])

    def test_a_fix_brings_no_warning_of_a_rule_that_is_not_selected(self):
        files = {"a.service": SERVICE.format("protectHome=yes\nWorkingDirectory=/home/web\n")}
        self.assertEqual(self.fixed(files, "--select", "SY005", "."), files)

    def test_a_fix_closes_no_cycle_through_another_directory(self):
        files = {
            "a/a.service": SERVICE.format("privateTmp=yes\n[Unit]\nDefaultDependencies=no\n"),
            "b/b.service": SERVICE.format("[Unit]\nDefaultDependencies=no\nAfter=a.service\nBefore=local-fs.target\n"),
        }
        self.assertEqual(self.fixed(files), files)
        del files["b/b.service"]
        self.assertNotEqual(self.fixed(files), files)

    def test_json_calls_a_fix_safe_only_if_it_is_applied(self):
        for line, is_safe in [("Nice=5 # for now", True), ("protectHome=yes\nWorkingDirectory=/home/web", False)]:
            files = {"a.service": SERVICE.format(line + "\n")}
            self.write(files)
            self.assertEqual([finding["fix"]["safe"] for finding in self.lint(".") if "fix" in finding], [is_safe])
            self.assertEqual(self.fixed(files) != files, is_safe)
