"""NixOS judges what `check` says about the paths of services' files."""

import re
import subprocess

from evaluated_servers import EvaluatedCase
from real_nixos import ROOT, EvaluationError, evaluate
from servers import APP

TABLE = (ROOT / "Sources/Output/NixEmission/SystemPaths/SystemPath.swift").read_text()
RESERVED = {"PR045", "FL072"}


class SystemFiles(EvaluatedCase):
    def check(self, paths):
        """Returns the code of `check`'s finding for each path that has one."""
        self.write_node("web", services=["app"])
        codes = {}
        # A reserved path ends the check before the others are examined.
        while True:
            remaining = [path for path in paths if path not in codes]
            self.write_service("app", files={f"file{index}": {"path": path, "text": "# text\n"} for index, path in enumerate(remaining)}, **APP)
            lines = (self.profiles / "services/app.yaml").read_text().splitlines()
            found = {lines[each["line"] - 1].split()[-1]: each["code"] for each in self.findings(status=1)}
            codes |= found
            if RESERVED.isdisjoint(found.values()):
                return codes

    def test_check_knows_every_entry_of_etc_that_takes_no_other_file(self):
        self.write_node("web", services=[])
        entries = self.evaluate_nodes("map (entry: entry.target) (lib.filter (entry: entry.enable) (lib.attrValues config.environment.etc))")["web"]
        # NixOS joins the texts of an entry, and lets some sources be replaced. Other sources conflict with a text.
        names = " ".join(f'"{name}"' for name in entries)
        verdicts = evaluate(self.flake, f"""let names = [ {names} ];
            etc = (nixosConfigurations.web.extendModules {{
              modules = [ {{ environment.etc = lib.genAttrs names (_: {{ text = "text"; }}); }} ]; }}).config.environment.etc;
            in lib.genAttrs names (name: (builtins.tryEval "${{etc.${{name}}.source}}").success)""")
        # The node's own network files have the names of its links.
        refused = {f"/etc/{name}" for name, is_accepted in verdicts.items() if not is_accepted and not name.startswith("systemd/network/")}
        codes = self.check([f"/etc/{name}" for name in entries if not name.startswith("imagegen/")])
        self.assertIn("/etc/tmpfiles.d", refused)
        self.assertEqual(refused - set(codes), set())
        self.assertEqual({path for path, code in codes.items() if code == "NX055"} - refused, set())

    def test_no_unread_path_is_in_etc_or_in_the_settings_of_its_readers(self):
        self.write_node("web")
        found = self.evaluate_nodes("""with config; {
            entries = map (entry: "/etc/" + entry.target) (lib.filter (entry: entry.enable) (lib.attrValues environment.etc));
            texts = [ services.openssh.extraConfig security.sudo.configFile environment.etc.profile.text environment.etc.bashrc.text
                      environment.etc."ssh/ssh_config".text services.logrotate.configFile.text or "" ]
                ++ lib.mapAttrsToList (_: service: service.text) security.pam.services
                ++ lib.mapAttrsToList (_: unit: toString unit.text) systemd.units; }""")["web"]
        paths = re.findall(r'"(/[^"]+)"', TABLE.partition("let unreadPaths")[2])
        self.assertIn("/etc/sudoers.d", paths)
        # NixOS has an empty file there, and starts systemd-binfmt only for its own registrations.
        self.assertEqual([path for path in paths if any((entry + "/").startswith(path + "/") for entry in found["entries"])], ["/etc/binfmt.d"])
        self.assertEqual([path for path in paths if any(re.search(rf"(?<![\w./-]){re.escape(path)}(?![\w.-])", text) for text in found["texts"])], [])

    def test_every_suggested_option_exists(self):
        self.write_node("web")
        options = re.findall(r'(?m)^    "([\w.-]+)": ', TABLE)
        self.assertIn("systemd.tmpfiles.rules", options)
        names = " ".join(f'"{option}"' for option in options)
        missing = self.evaluate_nodes(f"""let
            exists = set: path: lib.isOption set || path != [ ] && set ? ${{lib.head path}} && exists set.${{lib.head path}} (lib.tail path);
            in lib.filter (option: !exists options (lib.splitString "." option)) [ {names} ]""")
        self.assertEqual(missing, {"web": []})

    def test_evaluation_refuses_a_file_below_a_link_of_another_module(self):
        self.write_service("app", files={"rules": {"path": "/etc/shared/app.conf", "text": "text\n"}}, **APP)
        self.write_node("web", services=["app"], module='environment.etc."shared-not".source = pkgs.emptyDirectory;')
        self.evaluate_nodes("config.system.build.toplevel.drvPath")
        self.write_node("web", services=["app"], module="environment.etc.shared.source = pkgs.emptyDirectory;")
        with self.assertRaisesRegex(EvaluationError, "/etc/shared/app.conf cannot be created, because a module makes /etc/shared a link"):
            self.evaluate_nodes("config.system.build.toplevel.drvPath")

        # NixOS's own function shows why. The link's target is absent here, and read-only in a real build.
        script = self.evaluate_nodes("config.system.build.etc.buildCommand")["web"]
        result = subprocess.run(["bash", "-c", script], env={"out": str(self.path / "etc"), "PATH": "/usr/bin"}, capture_output=True, text=True, check=False)
        self.assertNotEqual(result.returncode, 0)
        self.assertIn("etc/shared", result.stderr)
