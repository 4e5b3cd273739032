"""What `lint` reads of a built NixOS system. Tests/Output/RealNixOS/linting.py has systems that NixOS itself lays out."""

import json
import tempfile

from linter import REPOSITORY, LintCase

UNITS = "result/etc/systemd/system"


class BuiltSystems(LintCase):
    def lay_out(self, program="bin/web", lines="", definitions=None):
        self.write({"result/nixos-version": "26.11"})
        # No file below /tmp counts as missing, because a boot may create it.
        store = self.enterContext(tempfile.TemporaryDirectory(dir=REPOSITORY / ".build"))
        self.write({
            "result/systemd": f"-> {store}/a-systemd-257.5",
            f"{store}/a-systemd-257.5/bin/systemctl": "", f"{store}/b-web-1.0/bin/web": "",
            f"{store}/c-unit-web.service/web.service": f"[Service]\nExecStart={store}/b-web-1.0/{program}\n{lines}",
            f"{UNITS}/web.service": f"-> {store}/c-unit-web.service/web.service",
            f"{UNITS}/multi-user.target.wants/web.service": "-> ../web.service",
            **{f"{UNITS}/{name}.target": "[Unit]\n" for name in ("multi-user", "basic", "sysinit")},
        } | ({"result/definitions.json": json.dumps(definitions)} if definitions else {}), fresh=False)

    def test_a_system_is_read_as_a_path_and_as_a_root(self):
        self.lay_out(lines="Restart=allways\n")
        for words in (["result"], ["--root", "result"]):
            self.assertEqual(self.codes(*words), ["SY013"])
            self.assertIn("of NixOS 26.11 (systemd 257)", self.last_line)

    def test_a_program_must_be_in_its_package(self):
        self.lay_out()
        self.assertEqual(self.lint("result"), [])
        self.lay_out(program="bin/webd")
        [finding] = self.lint("result")
        self.assertEqual(finding["severity"], "error")
        self.assertIn("bin/webd", finding["message"])

    def test_it_is_never_fixed(self):
        self.lay_out(lines="Nice=5 # for now\n")
        self.assertEqual(self.imagegen("lint", "--fix", "result").returncode, 2)
        self.assertIn("Nice=5 # for now", (self.top / UNITS / "web.service").read_text())

    def test_definitions_that_cannot_be_read_fail_the_run(self):
        for definitions, cause in (({"version": 2, "definitions": []}, "too old"), ({"version": 1}, "not a list of definitions")):
            self.lay_out(definitions=definitions)
            result = self.imagegen("lint", "result")
            self.assertEqual(result.returncode, 1)
            self.assertIn(cause, result.stderr)
