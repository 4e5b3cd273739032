"""`nixosModules.lint` and `imagegen lint result` fail for the user's own cycles and errors, and for nothing else.

$LINTED_SYSTEMS names a directory that keeps the evaluated systems for later runs. Delete it after a change to a Nix file.
"""

import json
import os
import pathlib
import re
import shutil
import subprocess

import fleets
import yaml
from built_units import BuiltSystem
from nixpkgs_copy import nixpkgs_directory
from real_nixos import HERE, ROOT, EvaluationError, evaluate
from whole_flake import FlakeCase

SYSTEMS = HERE / "linted"
IMAGEGEN_FLAKE = f'(import {HERE}/load-flake.nix {{ sources = builtins.fromJSON directories; }} "{ROOT}")'
# Each file in linted/cycles has a manager, a unit on its cycle, and an option that the finding must name.
CYCLES = {
    "bind-mount": ("system", "opt-agent.mount", 'fileSystems."/opt/agent"'),
    "boot-splash": ("system", "end-splash.service", "systemd.services.end-splash.after"),
    "compressed-swap": ("system", "dev-zram0.swap", "systemd.services.prepare-zram.before"),
    "early-daemon": ("system", "recorder.service", "systemd.services.recorder.before"),
    "early-secrets": ("system", "keys.mount", "systemd.services.decrypt-passwords.before"),
    "guest-address": ("system", "guest.service", "systemd.services.network-addresses-guest0.after"),
    "user-socket": ("user", "key-agent.socket", "systemd.user.services.announce-agent.before"),
}


class LintCase(FlakeCase):
    def setUp(self):
        super().setUp()
        self.program = ROOT / os.environ["IMAGEGEN"]
        self.systems = pathlib.Path(os.environ.get("LINTED_SYSTEMS", self.work / "systems")).resolve()
        # The flake only looks whether its tarball has the program, and the loader expects a flake.
        tarball = self.work / "tarball"
        (tarball / "bin").mkdir(parents=True)
        (tarball / "bin/imagegen").touch()
        (tarball / "flake.nix").write_text("{ outputs = _: { }; }")
        self.sources = {"imagegen": ROOT, "package": tarball}

    def evaluate(self, expression, flake=SYSTEMS):
        return evaluate(flake, expression, **self.sources)

    def build_system(self, name, flake, configuration, check):
        """Builds the units of a configuration. Both it and its check are given as Nix expressions."""
        description = self.systems / name / "description.json"
        if not description.exists():
            value = self.evaluate(f"import {SYSTEMS}/describe.nix {configuration} ({check})", flake)
            description.parent.mkdir(parents=True, exist_ok=True)
            description.write_text(json.dumps(value))
        return BuiltSystem(json.loads(description.read_text()), self.systems / "store", description.parent)

    def system(self, name):
        """Builds the units of a configuration in linted/flake.nix, with the check that its build would run."""
        configuration = f"nixosConfigurations.{name}"
        check = f'lib.findSingle (check: check.name == "imagegen-lint") null null {configuration}.config.system.checks'
        return self.build_system(name, SYSTEMS, configuration, check)

    def check(self, name):
        return self.system(name).check(self.program)

    def lint_by_hand(self, system):
        toplevel = system.lay_out_toplevel()
        return subprocess.run([self.program, "lint", toplevel.name], cwd=toplevel.parent, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)

    def assert_passes(self, result):
        self.assertEqual(result.returncode, 0, result.stdout)

    def assert_silent(self, result):
        self.assert_passes(result)
        self.assertNotRegex(result.stdout, r"\b(error|warning)\[")

    def assert_fails(self, result, *texts):
        self.assertEqual(result.returncode, 1, result.stdout)
        for text in texts:
            self.assertIn(text, result.stdout)


class Cycles(LintCase):
    def check_cycle(self, name):
        manager, unit, option = CYCLES[name]
        system = self.system(name)
        self.assertIn(unit, "\n".join(system.find_cycles(manager)), "systemd does not see the cycle")
        self.assert_fails(self.lint_by_hand(system), "ordering cycle", unit)
        result = system.check(self.program)
        self.assert_fails(result, "ordering cycle", unit, option, f"cycles/{name}.nix")
        self.assertNotIn("-source/", result.stdout)

    def test_each_cycle_has_a_test(self):
        self.assertEqual({file.stem for file in (SYSTEMS / "cycles").iterdir()}, set(CYCLES))

    def test_the_fixed_variants_pass(self):
        system = self.system("fixed-cycles")
        self.assertEqual(system.find_cycles("system") + system.find_cycles("user"), [])
        self.assert_passes(self.lint_by_hand(system))
        self.assert_passes(system.check(self.program))


for cycle in CYCLES:
    setattr(Cycles, "test_" + cycle.replace("-", "_"), lambda self, name=cycle: self.check_cycle(name))


class Findings(LintCase):
    def test_a_correct_server_is_silent(self):
        system = self.system("server")
        self.assertEqual(system.find_cycles("system") + system.find_cycles("user"), [])
        self.assert_silent(self.lint_by_hand(system))
        self.assert_silent(system.check(self.program))

    def test_an_error_in_an_own_unit_fails(self):
        self.assert_fails(self.check("own-error"), "systemd.services.worker.serviceConfig.RestartSec", "own-error.nix")

    def test_a_cycle_and_an_error_in_nixpkgs_fail_only_by_hand(self):
        system = self.system("faulty-nixpkgs")
        self.assert_fails(self.lint_by_hand(system), "ordering cycle", "RestartSec")
        self.assert_passes(system.check(self.program))

    def test_fail_on_error_lets_a_cycle_pass_that_is_a_warning(self):
        result = self.check("tolerated-cycle")
        self.assert_passes(result)
        self.assertIn("ordering cycle", result.stdout)

    def test_a_warning_fails_only_on_request(self):
        self.assert_passes(self.check("own-warning"))
        self.assert_fails(self.check("refused-warning"), "systemd.services.worker.serviceConfig.ExecStart", "own-warning.nix")

    def test_the_settings_can_ignore_an_error(self):
        self.assert_passes(self.check("ignored-error"))


class Module(LintCase):
    def test_the_definitions_are_the_users_own(self):
        text = self.evaluate("nixosConfigurations.definitions.config.imagegen.lint.check.definitions")
        self.assertEqual(json.loads(text), {"version": 1, "definitions": yaml.safe_load((SYSTEMS / "definitions.yaml").read_text())})

    def test_the_check_changes_nothing_else(self):
        systems = self.evaluate("""lib.genAttrs [ "plain" "disabled" "without-module" ] (name:
            with nixosConfigurations.${name}.config.system;
            { checks = map lib.getName checks; etc = build.etc.drvPath; toplevel = build.toplevel.drvPath; })""")
        plain, without_module = systems["plain"], systems["without-module"]
        self.assertEqual(systems["disabled"], without_module)
        self.assertCountEqual(plain["checks"], [*without_module["checks"], "imagegen-lint"])
        self.assertEqual(plain["etc"], without_module["etc"])

    def test_the_function_returns_the_modules_check(self):
        checks = self.evaluate("""map (check: check.drvPath) (with nixosConfigurations; [
            plain.config.imagegen.lint.check
            (flake.inputs.imagegen.lib.lintCheck plain)
            (flake.inputs.imagegen.lib.lintCheck without-module) ])""")
        self.assertEqual(len(set(checks)), 1, checks)

    def test_a_missing_tarball_is_explained(self):
        self.sources["package"] = nixpkgs_directory()
        with self.assertRaisesRegex(EvaluationError, r"set `inputs\.imagegen\.inputs\.package\.url`"):
            self.evaluate("nixosConfigurations.plain.config.imagegen.lint.check.drvPath")

    def test_a_platform_without_a_package_is_explained(self):
        with self.assertRaisesRegex(EvaluationError, r"no package for aarch64-linux; set imagegen\.lint\.package"):
            self.evaluate("""(nixosConfigurations.plain.extendModules {
                modules = [ { nixpkgs.hostPlatform = lib.mkForce "aarch64-linux"; } ]; }).config.imagegen.lint.package""")


class ExampleCase(LintCase):
    def setUp(self):
        super().setUp()
        # `secrets` writes the identity of its store beside the profiles.
        self.profiles = shutil.copytree(ROOT / "profiles", self.work / "profiles", symlinks=True)

    def check_example(self, path):
        if not fleets.may_have_nixos_nodes(self.profiles / path):
            self.skipTest("it has no NixOS node")
        flake = self.build(self.profiles / path) / "flake"
        for node in json.loads((flake / "fleet.json").read_text())["nodes"]:
            configuration = f'nixosConfigurations."{node}"'
            system = self.build_system(
                f"{path}/{node}", flake, configuration, f"{IMAGEGEN_FLAKE}.lib.lintCheck {configuration}")
            with self.subTest(node):
                self.assert_silent(self.lint_by_hand(system))
                self.assert_silent(system.check(self.program))


class Examples(ExampleCase):
    def test_a_fleet_with_the_input_offers_the_check_outside_its_systems(self):
        profiles = self.profiles / "disks/single-ext4"
        fleet = yaml.safe_load((profiles / "fleet.yaml").read_text())
        fleet["inputs"]["imagegen"] = {"url": "git+https://git.example.org/imagegen"}
        (profiles / "fleet.yaml").write_text(yaml.safe_dump(fleet))
        offered, expected, system_checks = self.evaluate("""with nixosConfigurations; [
            checks.x86_64-linux.lint-node01.drvPath
            (flake.inputs.imagegen.lib.lintCheck node01).drvPath
            (map lib.getName node01.config.system.checks) ]""", self.build(profiles) / "flake")
        self.assertEqual(offered, expected)
        self.assertNotIn("imagegen-lint", system_checks)


class DiskExamples(ExampleCase):
    pass


for file in sorted((ROOT / "profiles").rglob("fleet.yaml")):
    example = str(file.parent.relative_to(ROOT / "profiles"))
    setattr(DiskExamples if example.startswith("disks/") else Examples,
            "test_" + re.sub(r"\W", "_", example), lambda self, path=example: self.check_example(path))
