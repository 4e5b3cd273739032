"""When scripts/test starts a job, and how it ends one."""

import os
import re
import signal
import time

from workshop import WorkshopCase


class Queue(WorkshopCase):
    def test_a_job_brings_what_it_needs_and_nothing_else(self):
        output = self.run_tests("""[default]
            one = {run = '[[ $IMAGEGEN == */unoptimised/release/imagegen ]]', after = ["other"]}
            other.run = 'false'""", "one")
        self.assertEqual(re.findall(r"== (\w+): 1 passed, 0 failed; \d+ s, \d+ s of processor time", output), ["programs", "one"])
        self.assertTrue(output.endswith("\n2 passed, 0 failed\n"))

    def test_jobs_that_fill_the_machine_take_turns(self):
        row = f'run = "mkdir busy && sleep 0.2 && rmdir busy"\nload = {os.cpu_count()}\n'
        self.assertIn("4 passed", self.run_tests("".join(f"[default.job{number}]\n{row}" for number in range(3))))

    def test_light_jobs_run_side_by_side(self):
        row = '[default.{0}]\nrun = "touch {0}; until [ -e {1} ]; do sleep 0.1; done"\nload = 0.4\ntimeout = 1\n'
        self.run_tests(row.format("one", "two") + row.format("two", "one"))

    def test_a_failure_is_named_and_stops_only_what_needs_it(self):
        output = self.run_tests("""[default]
            broken.run = "false"
            dependant = {run = "touch ran", needs = ["broken"]}
            later = {run = "true", after = ["broken"]}""", status=1)
        self.assertEqual(output.splitlines()[-3:],
                         ["failed: broken: status 1", "failed: dependant: not run, as broken failed", "2 passed, 2 failed"])
        self.assertFalse((self.directory / "ran").exists())

    def test_a_runner_that_ran_nothing_or_died_fails(self):
        for line in "echo 'Test run with 0 tests passed'", "echo 'Test run with 5 tests passed'; kill -9 $$":
            self.assertRegex(self.run_tests(f'[default.one]\nrun = "{line}"\nlive = true', status=1), r"1 failed\n$")

    def test_an_error_in_the_table_is_named_before_anything_runs(self):
        for line, message in (('neds = ["a"]', "did you mean needs"), ('needs = "a"', "needs cannot be 'a'"),
                              ("timeout = 0", "timeout cannot be 0"), ('needs = ["program"]', "did you mean programs"),
                              ('after = ["one"]', "wait for each other"), ("[labs.two]", "did you mean lab"),
                              ("[vm.gone]", "no test is named gone"), ("=", "line 3")):
            output = self.run_tests(f'[default.one]\nrun = "true"\n{line}', status=2)
            self.assertRegex(output, f"^scripts/test: Tests/suites.toml: .*{message}")

    def test_the_packages_of_the_suite_are_installed_first(self):
        self.run_tests('[quick.one]\nrun = "cp installed seen"', "quick")
        self.assertEqual(self.read("seen"), "runner\nquick\n")

    def test_a_job_runs_once_its_input_is_where_the_message_says(self):
        table = '[default.one]\nrun = "cd ${DISKO:?}"\ninputs = ["DISKO"]\n[inputs]\nDISKO = {path = "disko", source = "its checkout"}'
        os.makedirs(re.search(r"put its checkout at (\S+)", self.run_tests(table, status=1))[1])
        self.run_tests(table)


class Hangs(WorkshopCase):
    table = '[default.other]\nrun = "true"\nafter = ["hangs"]\n[default.hangs]\nrun = "./hang"\n'

    def hang(self, trap):
        """With a daemon that has left its session and its parent."""
        self.write("daemon", f"#!/bin/sh\ntrap '{trap}' TERM\necho $$ >new; mv new process\nwhile :; do sleep 0.1; done\n")
        self.write("hang", "#!/bin/sh\necho waiting for a machine\nsetsid --fork ./daemon\nsleep 300\n")

    def assert_gone(self):
        self.assertRaises(ProcessLookupError, os.kill, int((self.directory / "process").read_text()), 0)

    def test_a_job_is_ended_at_its_timeout_with_a_daemon_that_ignores_sigterm_and_the_others_finish(self):
        self.hang("")
        said = self.run_tests(self.table + "timeout = 0.1", "hangs", "other", status=1)
        self.assertIn("== the end of .build/logs/hangs.log:\nwaiting for a machine\n", said)
        self.assertRegex(said, r"failed: hangs: ended after \d+ s.*/hangs.log\n2 passed, 1 failed\n$")
        self.assertEqual(said.count("hangs: starts"), 1)
        self.assert_gone()

    def test_the_end_of_the_run_names_what_ran_and_what_waited(self):
        self.hang("exit")
        said = self.run_tests(self.table, "hangs", "other", "--minutes", "0.05", status=1)
        self.assertRegex(said, "failed: hangs: ended after .*\nfailed: other: not run")

    def test_a_python_test_that_hangs_is_named_and_its_daemon_is_ended(self):
        self.hang("exit")
        self.write("Tests/New/test_new.py", "import subprocess\ndef test_waits():\n    subprocess.run('./hang')\n")
        output = self.run_tests("[default.new]\ntimeout = 0.4", status=1)
        self.assertRegex(output, "failed: new: FAILED Tests/New/test_new.py::test_waits - Failed: Timeout")
        self.assert_gone()

    def test_soak_names_what_had_no_time_and_does_not_fail(self):
        self.hang("exit")
        output = self.run_tests(self.table.replace("default", "soak"), "soak", "--minutes", "0.05")
        self.assertRegex(output, "skipped: hangs, as .*\nskipped: other, as the 0.05 minutes were over")

    def test_in_soak_no_job_passes_one_that_needs_the_whole_machine(self):
        rows = {"first": 0.1, "whole": "inf", "last": 0.1}
        self.run_tests("".join(f'[soak.{name}]\nrun = "echo {name} >>ran"\nload = {load}\n' for name, load in rows.items()), "soak")
        self.assertEqual((self.directory / "ran").read_text().split(), list(rows))

    def test_soak_reports_a_failure_in_a_job_that_would_outlast_its_minutes(self):
        self.write("sweep.py", "import time\ndef test_first(): assert False\ndef test_second(): time.sleep(300)\n")
        for row, minutes in ('pytest = "sweep.py"', "2"), ('run = "echo ✘ Test first recorded an issue; sleep 300"', "0.1"):
            output = self.run_tests(f"[soak.sweep]\n{row}", "soak", "--minutes", minutes, status=1)
            self.assertRegex(output, r"failed: sweep: .*\n1 passed, 1 failed\n$")

    def test_a_queue_that_is_stopped_lets_its_daemons_go_down(self):
        for number in signal.SIGTERM, signal.SIGKILL:
            self.hang(f"touch down{number}; exit")
            with self.start(self.table, "hangs") as queue:
                while not (self.directory / "process").exists() and queue.poll() is None:
                    time.sleep(0.05)
                queue.send_signal(number)
                queue.communicate()
            self.assertNotEqual(queue.returncode, 0)
            self.assertTrue((self.directory / f"down{number}").exists())
            self.assert_gone()
            (self.directory / "process").unlink()
