"""What fails a job, and what its log says."""

import re
import shlex
from xml.etree import ElementTree

from linter import REPOSITORY, SERVICE, LintCase

CYCLE = {"units/shop.service": SERVICE.format("").replace("Description=Web", "After=cloud-final.service")}
WARNING = {"units/web.service": SERVICE.format("").replace("Description=Web", "After=network-online.target")}
ERROR = {"units/db.service": SERVICE.format("Restrat=always\n")}


class FailOnCycle(LintCase):
    def status(self, files, *arguments):
        self.write(files)
        return self.imagegen("lint", ".", *arguments).returncode

    def test_errors_and_cycles_fail_and_other_warnings_do_not(self):
        self.assertEqual([self.status(files, "--fail-on", "cycle") for files in (CYCLE, WARNING, ERROR)], [1, 0, 1])
        self.assertEqual((self.status(CYCLE), self.status(CYCLE, "--fail-on", "error")), (1, 0))
        self.assertEqual(self.status(CYCLE | {".imagegen.yaml": "lint: {severity: {GR004: note}}"}, "--fail-on", "cycle"), 0)

    def test_the_option_overrides_the_file(self):
        files = CYCLE | {".imagegen.yaml": "lint: {fail-on: cycle}"}
        self.assertEqual([self.status(files), self.status(files, "--fail-on", "error")], [1, 0])
        self.assertEqual(self.status(WARNING | {".imagegen.yaml": "lint: {fail-on: warning}"}, "--fail-on", "cycle"), 0)

    def test_junit_fails_only_the_cycle(self):
        self.write(CYCLE | WARNING)
        suite = ElementTree.fromstring(self.imagegen("lint", ".", "--fail-on", "cycle", "--format", "junit").stdout)
        self.assertEqual([case.get("classname") for case in suite.iter("testcase") if case.find("failure") is not None], list(CYCLE))

    def test_the_shipped_workflow_fails_for_a_cycle_and_shows_its_lines(self):
        step = shlex.split(re.search("run: imagegen (lint --format github.*)", (REPOSITORY / "docs/examples/lint-units.yml").read_text())[1])
        self.write(WARNING)
        self.assertEqual(self.imagegen(*step).returncode, 0)
        self.write(CYCLE)
        result = self.imagegen(*step)
        self.assertEqual(result.returncode, 1)
        self.assertIn("%0Anote: shop.service has After=cloud-final.service at units/shop.service:2:1%0A", result.stdout)
        self.assertIn("%0Anote: cloud-final.service has After=multi-user.target%0A", result.stdout)

    def test_check_fails_for_a_cycle_in_a_fleet(self):
        self.write({
            "profiles/shop/fleet.yaml": "fleet: {schema: 1, name: shop, imagegen: 0.6.0}\nrelease: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}\n"
                                        "networks: {lan: {cidr: 192.0.2.0/24}}\ndefaults: {target: {distribution: debian, version: '12'}}\n",
            "profiles/shop/nodes/web1.yaml": "node: web1\naddresses: {lan: 192.0.2.1}\nservices: [web]\n"})
        service = "service: web\nprogram: {main: {path: /usr/bin/web}}\ncommand: [{program: main}]\nunit: {Unit: {After: %s}}\n"
        for other, status in [("cloud-final.service", 1), ("redis.target", 0)]:
            self.write({"profiles/shop/services/web.yaml": service % other}, fresh=False)
            results = [self.imagegen("check", "--fail-on", level) for level in ("error", "cycle", "warning")]
            self.assertEqual([result.returncode for result in results], [0, status, 1], results[0].stderr)
