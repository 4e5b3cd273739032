"""Ordering cycles at shutdown, before sleep and in a user's session. $UNITS and $SEED choose the random units."""

import os
import random
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "OtherFiles"))

from linter import LintCase
from system_cases import CASES, DAEMON, STAYING_TASK, TASK, needs, socket, unit
from user_manager import jobs_in_cycles

SESSION = "graphical-session.target"
PANEL = CASES["panel"].units
# Version 0.5.0 wrote this for PANEL.
BASELINE_OF_THE_NOTE = """{"version": 1, "findings": [
  {"file": "panel-worker.socket", "code": "GR006", "fingerprint": "b16eda2a298772c21b38827698d98350:1"}]}"""


class CycleCase(LintCase):
    def cycles(self, files, *arguments):
        self.write(files)
        return [finding for finding in self.lint(".", *arguments) if finding["message"].startswith("ordering cycle")]

    def warning(self, files, *arguments):
        [warning] = self.cycles(files, *arguments)
        self.assertEqual((warning["code"], warning["severity"]), ("GR058", "warning"))
        return warning

    def severities(self, files):
        return [cycle["severity"] for cycle in self.cycles(files)]


class SystemManager(CycleCase):
    """The lab's shutdown_cycles confirms each of the cases on a real host."""

    def test_a_cycle_says_when_it_happens_and_what_it_assumes_and_its_fix_is_silent(self):
        for name, case in CASES.items():
            with self.subTest(name):
                self.assertRegex(self.warning(case.units)["message"], f"; {case.moment}, .*; this assumes that {case.assumption}")
                self.write(case.units | case.fix)
                self.assertEqual(self.codes("."), [])

    def test_units_that_are_never_active_together_get_no_warning(self):
        report = CASES["report"].units
        cache = report["report-cache.service"]
        for kind, files in {
            "a task that ends": PANEL | {"panel-account.service": TASK},
            "a conflict": report | {"report.service": unit(DAEMON, "After=report-cache.service", "Conflicts=report-cache.service")},
            "a conflict with a requirement": report | {
                "report-cache.service": cache.replace("[Unit]", "[Unit]\nBindsTo=disk.service\nAfter=disk.service"),
                "disk.service": unit(DAEMON, "Conflicts=report.service")},
            "opposite conditions": report | {
                "report.service": unit(DAEMON, "After=report-cache.service", "ConditionVirtualization=!container"),
                "report-cache.service": cache.replace("[Unit]", "[Unit]\nConditionVirtualization=container")},
            "another kind of boot": {
                "repair.socket": socket("repair", "After=db.service", wanted_by="rescue.target"), "repair.service": DAEMON,
                "db.service": unit(DAEMON, wanted_by="multi-user.target")},
            "a unit that no shutdown stops": report | {"report.service": unit(DAEMON, "After=report-cache.service", "DefaultDependencies=no")},
            "different events": {
                "a.service": unit(TASK, "After=b.service", wanted_by="suspend.target"),
                "b.service": unit(TASK, "After=a.service", wanted_by="hibernate.target")},
        }.items():
            with self.subTest(kind):
                self.assertNotIn("warning", self.severities(files))

    def test_a_cycle_of_own_units_stays_a_note_while_nothing_starts_one_of_them(self):
        files = {name: text for name, text in CASES["report"].units.items() if name != "report.timer"}
        self.assertEqual(self.severities(files), ["note"])
        for starter in ({"report.service": files["report.service"] + "BusName=org.example.Report\n"},
                        {"web.service": unit(DAEMON, "OnFailure=report.service", wanted_by="multi-user.target")},
                        {"report.service": files["report.service"] + "[Install]\nWantedBy=dev-ttyUSB0.device\n"}):
            self.warning(files | starter)

    def test_a_cycle_through_a_package_names_it(self):
        files = {"proxy.socket": socket("proxy", "After=docker.service"), "proxy.service": DAEMON}
        self.assertRegex(self.warning(files)["message"], "at shutdown, .* started proxy.socket.* a host with docker.io")

    def test_a_cycle_at_boot_is_reported_once(self):
        files = PANEL | {"panel.service": PANEL["panel.service"] + "[Install]\nWantedBy=multi-user.target\n"}
        self.assertEqual(self.severities(files), ["error"])

    def test_a_baseline_of_the_note_accepts_the_warning(self):
        self.assertEqual(self.cycles(PANEL | {"known.json": BASELINE_OF_THE_NOTE}, "--baseline", "known.json"), [])


class UserManager(CycleCase):
    def assert_agreement(self, files, fix, starts, job, moment):
        for directory, arguments in [("systemd/user/", []), ("", ["--user"]), ("contrib/", [])]:
            warning = self.warning({directory + name: text for name, text in files.items()}, *arguments)
            self.assertIn(moment, warning["message"])
            self.assertEqual(self.cycles({directory + name: text for name, text in (files | fix).items()}, *arguments), [])
        self.assertIn(job, jobs_in_cycles(files, starts))
        self.assertEqual(jobs_in_cycles(files | fix, starts), set())

    def test_a_cycle_when_the_session_starts(self):
        files = {
            "bar.service": unit(DAEMON, f"After={SESSION}", wanted_by=SESSION),
            "applet.service": unit(DAEMON, "After=bar.service", wanted_by=SESSION),
        }
        fix = {"applet.service": unit(DAEMON, f"After=bar.service {SESSION}", wanted_by=SESSION)}
        self.assert_agreement(files, fix, ["desktop.target"], "start", "when a graphical session starts")

    def test_a_cycle_when_the_manager_exits(self):
        files = {"agent.socket": socket("agent", f"After={SESSION}", wanted_by=SESSION), "agent.service": DAEMON}
        fix = {"agent.socket": socket("agent", wanted_by=SESSION)}
        self.assert_agreement(files, fix, ["desktop.target"], "stop", "when the user's manager exits")

    def test_a_timer_that_waits_for_the_session(self):
        timer = "[Timer]\nOnCalendar=yearly\n"
        files = {"sync.timer": unit(timer, f"After={SESSION}", wanted_by=SESSION), "sync.service": TASK}
        self.assert_agreement(files, {"sync.timer": unit(timer, wanted_by=SESSION)}, ["desktop.target"], "stop", "when the user's manager exits")

    def test_random_units(self):
        generator = random.Random(int(os.environ.get("SEED", "1")))
        warning_count = 0
        for _ in range(int(os.environ.get("UNITS", "40"))):
            files, starts = random_units(generator)
            with self.subTest(files=files):
                codes = [cycle["code"] for cycle in self.cycles(files, "--user") if cycle["severity"] != "note"]
                jobs = jobs_in_cycles(files, ["desktop.target", *starts])
                if set(codes) <= {"GR058"}:
                    self.assertEqual(bool(codes), bool(jobs))
                warning_count += "GR058" in codes
        self.assertGreater(warning_count, 3)


def random_units(generator):
    """Returns units that the login, the session or a timer starts, and the names of the timers' units."""
    names = ["a.service", "b.service", "c.service", "d.socket"]
    files, starts = {"d.service": DAEMON}, []
    for name in names:
        others = [other for other in [*names, SESSION] if other != name]
        lines = generator.choice([(), (f"After={generator.choice(others)}",), (f"After={generator.choice(others)}",),
                                  (f"Before={generator.choice(others)}",), needs(generator.choice(others[:-1]))])
        target = generator.choice(["default.target", SESSION, None])
        body = generator.choice([DAEMON, DAEMON, STAYING_TASK, TASK])
        files[name] = socket("d", *lines, wanted_by=target) if name == "d.socket" else unit(body, *lines, wanted_by=target)
        if not target:
            files[f"start-{name[0]}.timer"] = unit(f"[Timer]\nOnCalendar=yearly\nUnit={name}\n", wanted_by="timers.target")
            starts.append(name)
    return files, starts
