"""`lint --all`, and the settings that accept findings about profiles."""

import json
import re
import shlex
import subprocess
from xml.etree import ElementTree

from linter import REPOSITORY, LintCase

FLEET = """fleet: {schema: 1, name: shop, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks: {lan: {cidr: 10.0.0.0/16}}
defaults:
  target: {distribution: debian, version: "12"}
  outputs: [units, files]
  services: [web]
"""
WEB = "profiles/shop/services/web.yaml"
UNIT_WARNING = "unit: {Service: {KillMode: none}}\n"
DISK_WARNING = "disk: {layout: lvm, device: /dev/sda, size: 40GiB, volumes: {root: rest}}\n"
PROFILE_WARNING = "environment: {HOST: '{address}'}\n"


def service(name, lines=""):
    text = f"service: {name}\nprogram: {{main: {{path: /usr/bin/{name}}}}}\ncommand: [{{program: main}}]\n{lines}"
    return {f"profiles/shop/services/{name}.yaml": text}


def node(number, lines=""):
    address = f"10.0.{number // 200}.{number % 200 + 1}"
    return {f"profiles/shop/nodes/n{number:04}.yaml": f"node: n{number:04}\naddresses: {{lan: {address}}}\n{lines}"}


def fleet(web_lines="", node_count=3):
    files = {"profiles/shop/fleet.yaml": FLEET} | service("web", web_lines)
    for number in range(1, node_count + 1):
        files |= node(number)
    return files


class FleetCase(LintCase):
    def run_with_status(self, status, *arguments):
        result = self.imagegen(*arguments)
        self.assertEqual(result.returncode, status, result.stdout + result.stderr)
        return result.stdout + result.stderr

    def configure(self, settings):
        self.write({".imagegen.yaml": f"lint: {{{settings}}}\n"}, fresh=False)


class WholeFleets(FleetCase):
    def test_the_manuals_job_fails_for_a_cycle_on_the_last_of_1000_nodes(self):
        manual = (REPOSITORY / "docs/lint/ci-and-editors.md").read_text()
        job = re.search(r"```sh\nimagegen (lint --all.*)\n```", manual)[1].split()
        self.write(fleet("unit: {Unit: {After: db.service}}\n", 1000) | service("db", "unit: {Unit: {After: web.service}}\n"))
        self.assertIn("of 1000 nodes", self.run_with_status(0, *job))
        self.write(node(1000, "services+: [db]\n"), fresh=False)
        self.assertRegex(self.run_with_status(1, *job), r"(?s)services/\w+.yaml:4:\d+: error\[GR002\].* of n1000\n")

    def test_a_shared_finding_appears_once_in_every_format(self):
        self.write(fleet(UNIT_WARNING + PROFILE_WARNING))
        findings = self.lint("--all")
        self.assertEqual([(finding["code"], finding["file"], finding["line"]) for finding in findings],
                         [("LC012", WEB, 4), ("PR051", WEB, 5)])
        self.assertEqual(findings[0]["nodes"], ["n0001", "n0002", "n0003"])
        self.assertEqual(self.lint("--node", "shop"), findings)
        for command in (["lint", "--all"], ["check"]):
            with self.subTest(command):
                sarif, junit, github = (self.imagegen(*command, "--format", name).stdout for name in ("sarif", "junit", "github"))
                self.assertEqual(len(json.loads(sarif)["runs"][0]["results"]), 2)
                self.assertEqual(len(ElementTree.fromstring(junit).findall(".//testcase")), 2)
                self.assertEqual(re.findall(r"::warning file=(.*?),line=(\d+)", github), [(WEB, "4"), (WEB, "5")])
                self.assertEqual(self.run_with_status(0, *command).count("warning["), 2)

    def test_junit_fails_where_the_command_does(self):
        self.write(fleet(UNIT_WARNING))
        for command in (["lint", "--all"], ["check"]):
            for level, status in [("error", 0), ("warning", 1)]:
                result = self.imagegen(*command, "--format", "junit", "--fail-on", level)
                self.assertEqual((result.returncode, len(ElementTree.fromstring(result.stdout).findall(".//failure"))), (status, status))

    def test_it_needs_no_secret_and_runs_no_build_step(self):
        built = """service: web
program: {main: {source: app, executable: web, build: {command: [touch, built], output: dist}}}
command: [{program: main}]
"""
        self.write(fleet() | {WEB: built, "profiles/shop/app/main.c": "", "secrets/shop": "not a store"})
        self.write({"profiles/shop/fleet.yaml": FLEET.replace("files]", "files, bundle]")}, fresh=False)
        subprocess.run("git init --quiet && git add profiles", shell=True, cwd=self.top, check=True)
        before = sorted(self.top.rglob("*"))
        self.assertIn("of 3 nodes", self.run_with_status(0, "lint", "--all"))
        self.assertEqual(sorted(self.top.rglob("*")), before)

    def test_a_node_with_another_environment_file_is_linted_by_itself(self):
        lines = "environment-file: {path: /etc/web.env, entries: {PORT: '80'}}\nunit: {Service: {Environment: PORT=80}}\n"
        self.write(fleet(lines) | node(3, "override: {web: {environment-file: {entries: {PORT: '81'}}}}\n"))
        self.assertEqual([(finding["node"], finding["code"][:2]) for finding in self.lint("--all")], [("n0003", "EN")])

    def test_a_cycle_through_another_package_is_a_warning_that_can_be_accepted(self):
        self.write(fleet("unit: {Unit: {After: cloud-final.service}}\n"))
        for command in (["lint", "--node", "n0001"], ["build", "n0001"], ["lint", "--all"]):
            output = self.run_with_status(int(command[0] == "lint"), *command)
            self.assertRegex(output, r"warning\[GR004\].*assumes a host with cloud-init")
        self.configure(re.search(r"\.imagegen\.yaml: lint: {(.*)}", output)[1])
        self.assertEqual(self.lint("--all"), [])

    def test_the_advice_for_a_dropped_capability_restores_it(self):
        lines = "{}\nunit: {{Service: {{AmbientCapabilities: CAP_IPC_LOCK}}}}\n"
        self.write(fleet(lines.format("sandbox: {preset: application}")))
        [warning] = self.lint("--all")
        self.assertEqual(warning["code"], "SE017")
        self.assertEqual(self.found(fleet(lines.format(re.search("`(.*)`", warning["help"])[1])), "--all"), [])

    def test_plain_lint_offers_the_command(self):
        self.write(fleet())
        for arguments in ([], ["."], ["profiles"], [WEB]):
            self.assertIn("`imagegen lint --all`", self.run_with_status(2, "lint", *arguments))
        (self.top / "profiles").rename(self.top / "our fleets")
        command = re.search("`imagegen (.*)`", self.run_with_status(2, "lint", "our fleets"))[1]
        self.assertIn("of 3 nodes", self.run_with_status(0, *shlex.split(command)))

    def test_options_without_a_meaning_are_refused(self):
        self.write(fleet())
        for line in ("lint --all --fix", "lint --all --node n0001", "lint --all --select ,", "check --explain n0001 --fail-on note"):
            self.run_with_status(2, *line.split())

    def test_the_security_table_has_every_node(self):
        self.write(fleet())
        table = json.loads(self.imagegen("lint", "--all", "--security", "--format", "json").stdout)["security"]
        self.assertEqual({row["node"] for row in table}, {"n0001", "n0002", "n0003"})


class ExistingUnits(FleetCase):
    @staticmethod
    def existing(name, unit, lines=""):
        return {f"profiles/shop/services/{name}.yaml": f"service: {name}\nexisting-unit: {unit}\n{lines}"}

    def test_a_mistake_in_a_drop_in_is_an_error(self):
        self.write(fleet() | self.existing("web", "haproxy.service", "unit: {Service: {Restrat: always}}\n"))
        for command in ("lint --all", "lint --node n0001", "check", "build"):
            self.assertRegex(self.run_with_status(1, *command.split()), r"web.yaml:3:\d+: error\[SY001\]")

    def test_drop_ins_close_a_cycle_on_one_node(self):
        files = fleet() | self.existing("web", "haproxy.service", "unit: {Unit: {After: keepalived.service}}\n")
        self.write(files | self.existing("vip", "keepalived.service", "after: [web]\n") | node(2, "services+: [vip]\n"))
        self.assertEqual([(finding["code"], finding["node"]) for finding in self.lint("--all")], [("GR002", "n0002")])

    def test_a_drop_in_closes_a_cycle_with_its_packages_own_order(self):
        self.write(fleet() | self.existing("web", "nginx.service", "unit: {Unit: {Before: network.target}}\n"))
        self.assertIn("assumes a host with nginx-common", self.run_with_status(1, "lint", "--all"))

    def test_what_the_package_may_have_is_not_missed(self):
        lines = "unit: {Unit: {Requires: helper.socket}, Service: {RestartSec: 5, EnvironmentFile: /etc/default/haproxy}}\n"
        self.write(fleet() | self.existing("web", "haproxy.service", lines))
        self.assertEqual(self.lint("--all"), [])

    def test_the_advice_for_a_missing_unit_declares_it(self):
        files = fleet("unit: {Unit: {Requires: ssh.service, After: ssh.service}}\n", node_count=1)
        self.write(files)
        unit = re.search("`existing-unit: (.*?)`", self.run_with_status(1, "check"))[1]
        self.assertEqual(self.found(files | self.existing("login", unit) | node(1, "services+: [login]\n"), "--all"), [])


class AcceptedFindings(FleetCase):
    def setUp(self):
        self.write(fleet(UNIT_WARNING + PROFILE_WARNING))

    def test_options_filter_findings_about_profiles(self):
        for nodes in (["--all"], ["--node", "n0001"]):
            self.assertEqual(self.codes(*nodes, "--select", "LC,GR"), ["LC012"])
            self.assertEqual(self.codes(*nodes, "--select", "PR"), ["PR051"])
            self.assertEqual(self.codes(*nodes, "--ignore", "PR051,LC012"), [])

    def test_an_accepted_warning_is_silent_in_other_commands(self):
        commands = ["lint --all", "check", "build --all", "publish --all --to pxe --dry-run"]
        for command in commands:
            result = self.imagegen(*command.split())
            self.assertIn("PR051", result.stdout + result.stderr, command)
        self.run_with_status(1, "check", "--fail-on", "warning")
        self.run_with_status(0, "lint", "--all", "--baseline", "known.json", "--write-baseline")
        for settings in ("ignore: [PR051, LC]", "severity: {PR051: off, LC012: off}", f"ignore-in: {{{WEB}: [all]}}", "baseline: known.json"):
            self.configure(settings)
            self.run_with_status(0, "check", "--fail-on", "note")
            for command in commands:
                result = self.imagegen(*command.split())
                self.assertNotIn("warning", result.stdout + result.stderr, (settings, command))

    def test_settings_never_make_other_commands_fail(self):
        for settings in ("select: [GR]", "fail-on: warning", "severity: {PR051: error}", "ignroe: [PR051]", "baseline: absent.json"):
            self.configure(settings)
            for command in ("check", "build"):
                self.assertIn("warning[PR051]", self.run_with_status(0, command), settings)

    def test_a_mistake_in_the_settings_is_reported(self):
        self.configure("ignroe: [PR051]")
        self.assertRegex(self.run_with_status(0, "check"), r"\.imagegen\.yaml:1:\d+: warning")
        self.assertRegex(self.run_with_status(1, "lint", "--all"), r"\.imagegen\.yaml:1:\d+: error")

    def test_a_baseline_holds_for_new_nodes_until_the_finding_is_fixed(self):
        self.configure("baseline: known.json")
        self.assertIn("wrote 2 known findings", self.run_with_status(0, "lint", "--all", "--write-baseline"))
        self.write(node(0) | {"units/all.target": "[Unit]\nDescription=All\n[Install]\nWantedBy=multi-user.target\n"}, fresh=False)
        for arguments in (["--all"], ["--node", "n0002"], ["."]):
            self.assertEqual(self.lint(*arguments), [])
        self.write(service("web", UNIT_WARNING), fresh=False)
        self.assertEqual([finding["code"] for finding in self.lint("--all")], ["SY092"])

    def assert_always_shown(self, code, severity):
        status = int(severity == "error")
        self.run_with_status(status, "lint", "--all", "--baseline", "known.json", "--write-baseline")
        self.assertEqual((self.top / "known.json").exists(), severity != "error")
        attempts = [f"ignore: [{code}]", f"severity: {{{code}: note}}", "ignore-in: {'**': [all]}", "select: [TI]"]
        for settings in attempts + ["baseline: known.json"] * (1 - status):
            self.configure(settings)
            for command in (["lint", "--all"], ["check"], ["build"]):
                self.assertIn(f"{severity}[{code}]", self.run_with_status(status, *command), (settings, command))
        self.assertIn(f"{code} cannot be ignored", self.run_with_status(status, "lint", "--all", "--ignore", code))

    def test_an_error_in_a_profile_is_always_shown(self):
        self.write(fleet("requires: [absent]\n"))
        self.assert_always_shown("FL016", "error")

    def test_an_error_in_a_generated_unit_is_always_shown(self):
        self.write(fleet("unit: {Unit: {Before: sysinit.target}}\n"))
        self.assert_always_shown("GR003", "error")

    def test_a_warning_that_protects_a_disk_is_always_shown(self):
        self.write(fleet() | node(1, DISK_WARNING))
        self.assert_always_shown("DK009", "warning")

    def test_a_warning_that_is_raised_to_an_error_does_not_prevent_a_baseline(self):
        self.write(fleet() | node(1, DISK_WARNING))
        self.write(service("web", UNIT_WARNING), fresh=False)
        self.configure("severity: {DK009: error}")
        self.assertIn("error[DK009]", self.run_with_status(1, "lint", "--all", "--baseline", "known.json", "--write-baseline"))
        self.assertIn("LC012", (self.top / "known.json").read_text())

    def test_an_error_that_protects_a_secret_is_always_shown(self):
        profile = FLEET + "secrets: {db: {kind: given}}\n"
        lines = "credentials: {db: {secret: db}}\nenvironment: {DB_PASSWORD: {secret: db}}\n"
        self.write(fleet(lines) | {"profiles/shop/fleet.yaml": profile})
        self.assert_always_shown("PR102", "error")
        self.assertIn("Always shown", self.run_with_status(0, "explain", "PR102"))

    def test_a_kernel_module_is_only_a_note(self):
        example = re.search(r"Example\n(.*?)\n\n", self.run_with_status(0, "explain", "PR101"), re.DOTALL)[1]
        self.write(fleet() | node(1, re.sub(r"(?m)^ +", "", example)))
        self.assertIn("note[PR101]", self.run_with_status(0, "check", "--fail-on", "warning"))
