"""No run of `lint` passes without having read what it was asked for."""

import json
import subprocess

from linter import IMAGEGEN, SERVICE, LintCase

BROKEN = SERVICE.format("Restrat=always\n")
DBUS_SERVICE = "[D-BUS Service]\nName=org.example.Web\nExec=/usr/bin/web\n"
OWN_FLAKE = {
    "profiles/own/fleet.yaml": "fleet: {schema: 1, name: own}\nflake: ../../flake\n",
    "profiles/own/nodes/web.yaml": "node: web\n",
    "flake/flake.nix": "{ outputs = _: { }; }\n",
}
NIXOS_FLEET = """\
fleet: {schema: 1, name: rack}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks: {lan: {cidr: 10.9.0.0/24, gateway: 10.9.0.1, dns: [10.9.0.1]}}
inputs: {nixpkgs: {url: "github:NixOS/nixpkgs/nixos-26.11"}}
defaults:
  target: {nixos: "26.11"}
  access: {authorized-keys: [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example]}
"""
NIXOS_NODE = """\
node: one
mac: "52:54:00:09:00:01"
addresses: {lan: 10.9.0.11}
disk: {layout: lvm, device: /dev/disk/by-id/virtio-d1, serial: d1, size: 40GiB, volumes: {root: rest}}
services: [web]
"""


class NamedFiles(LintCase):
    def test_an_enabled_unit_is_linted_whatever_its_name(self):
        for directory in ("multi-user.target.wants", "multi-user.target.requires", "default.target.upholds"):
            for name in ("app.service", "web.service"):
                with self.subTest(directory=directory, name=name):
                    self.write({f"units/{name}": BROKEN, f"units/{directory}/{name}": f"-> ../{name}"})
                    self.assertEqual(self.codes(f"units/{name}"), ["SY001"])
                    self.assertEqual(self.codes(name, cwd="units"), ["SY001"])
                    self.assertEqual(self.codes(f"units/{directory}/{name}"), ["SY001"])

    def test_an_enabled_unit_is_fixed(self):
        self.write({"web.service": SERVICE.format("Nice=5 # for now\n"), "a.target.wants/web.service": "-> ../web.service"})
        self.assertEqual(self.imagegen("lint", "--fix", "web.service").returncode, 0)
        self.assertEqual((self.top / "web.service").read_text(), SERVICE.format("# for now\nNice=5\n"))

    def test_an_alias_stands_for_its_unit(self):
        self.assertEqual(self.found({"web.service": BROKEN, "www.service": "-> web.service"}, "www.service"), ["SY001"])

    def test_a_run_with_only_files_of_other_programs_fails(self):
        self.write({"bus/org.example.Web.service": DBUS_SERVICE, "web.service": SERVICE.format("")})
        for path in ("bus", "bus/org.example.Web.service"):
            self.assertEqual(self.codes(path), ["SY099"])
            self.assertEqual(self.imagegen("lint", "--ignore", "SY", path).returncode, 1)
            self.assertEqual(self.imagegen("lint", path, "web.service").returncode, 0)

    def test_within_a_tree_only_the_hook_may_read_nothing(self):
        self.write({"web.service": SERVICE.format(""), "README.md": "Hello.\n"})
        self.assertEqual(self.codes("--within", ".", "README.md"), ["SY099"])
        self.assertEqual(self.imagegen("lint", "--within", ".", "--pre-commit", "README.md").returncode, 0)


class Fleets(LintCase):
    def test_a_fleet_with_its_own_flake_fails_and_names_the_commands_that_read_it(self):
        self.write(OWN_FLAKE)
        for words in (["--all"], ["--node", "own"], ["--node", "web"]):
            result = self.imagegen("lint", *words)
            self.assertEqual(result.returncode, 1, result.stderr)
            for command in ("imagegen check", "imagegen lint result"):
                self.assertIn(command, " ".join((result.stdout + result.stderr).split()))
        self.assertEqual(self.imagegen("check").returncode, 0)

    def test_beside_another_fleet_it_is_named_in_the_last_line(self):
        self.write(OWN_FLAKE)
        self.imagegen("init", "profiles/rack")
        self.assertEqual(self.codes("--all"), [])
        self.assertRegex(self.last_line, "left out fleet own .*`imagegen lint result`")

    def test_every_nix_module_is_named_in_the_last_line(self):
        modules = [f"module{number}.nix" for number in range(5)]
        self.write({f"profiles/rack/{name}": "{ }\n" for name in modules} | {
            "profiles/rack/fleet.yaml": NIXOS_FLEET,
            "profiles/rack/services/web.yaml": "service: web\nprogram: {hello: {nix: nixpkgs#hello}}\ncommand: [{program: hello}]\n",
            "profiles/rack/nodes/one.yaml": NIXOS_NODE + f"nix: [{', '.join(modules)}]\n"})
        for words in (["--all"], ["--node", "one"]):
            self.assertEqual(self.codes(*words), [])
            for name in modules:
                self.assertIn(f"rack/{name}", self.last_line)
            self.assertIn("`imagegen lint result`", self.last_line)


class UnknownNames(LintCase):
    def test_a_drop_in_with_a_variable_in_its_destination_is_checked(self):
        self.write({
            "roles/web/tasks/main.yml":
                "- template: {src: timeout.conf.j2, dest: '/etc/systemd/system/{{ name }}.service.d/timeout.conf'}\n",
            "roles/web/templates/timeout.conf.j2": "[Service]\nTimeoutStopSecs=5\nUser={{ user }}\n"})
        [finding] = self.lint(".")
        self.assertEqual((finding["code"], finding["severity"]), ("SY001", "warning"))
        self.assertEqual(self.imagegen("lint", ".").returncode, 0)
        self.assertIn("checked only the lines of roles/web/templates/timeout.conf.j2", self.last_line)

    def test_only_its_own_lines_count(self):
        cycle = SERVICE.format("").replace("Description=Web", "Before=sysinit.target")
        for text in (cycle, "[Service]\nExecStart=/usr/bin/web %i\n", "[Timer]\nPersistent=yes\n", "[Mount]\nWhere=/srv\nWhat=/dev/sdb\n"):
            self.assertEqual(self.found({"files/unit.j2": text}), [])
        self.assertEqual(self.found({"files/unit.j2": BROKEN, "web.service": SERVICE.format("")}), ["SY001"])

    def test_it_is_never_fixed(self):
        text = SERVICE.format("Nice=5 # for now\n")
        self.write({"files/unit": text})
        self.assertEqual(self.imagegen("lint", "--fix", ".").returncode, 0)
        self.assertEqual((self.top / "files/unit").read_text(), text)

    def test_a_file_with_sections_of_another_format_is_left_out(self):
        self.assertEqual(self.found({"app.ini": "[Service]\nPort=80\n[Database]\nUser=app\n", "web.service": SERVICE.format("")}), [])
        self.assertIn("left out app.ini", self.last_line)


class Editor(LintCase):
    def test_an_enabled_unit_gets_its_findings(self):
        self.write({"web.service": BROKEN, "multi-user.target.wants/web.service": "-> ../web.service"})
        document = {"uri": (self.top / "web.service").as_uri(), "languageId": "systemd", "version": 1, "text": BROKEN}
        messages = [
            {"id": 1, "method": "initialize", "params": {"rootUri": self.top.as_uri(), "capabilities": {}}},
            {"method": "textDocument/didOpen", "params": {"textDocument": document}}]
        with subprocess.Popen([IMAGEGEN, "lsp"], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as server:
            for message in messages:
                body = json.dumps({"jsonrpc": "2.0"} | message).encode()
                server.stdin.write(b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
            server.stdin.flush()
            answer = {}
            while answer.get("method") != "textDocument/publishDiagnostics":
                length = int(server.stdout.readline().split()[1])
                server.stdout.readline()
                answer = json.loads(server.stdout.read(length))
        self.assertIn("SY001", [finding["code"] for finding in answer["params"]["diagnostics"]])
