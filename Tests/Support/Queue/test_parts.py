"""scripts/parts with tables of its own: what runs when, and what is ended."""

import os
import re
import signal
import time

from workshop import WorkshopCase


class Queue(WorkshopCase):
    def test_a_part_brings_what_it_needs_and_nothing_else(self):
        said = self.run_parts("""
            [one]
            run = '[[ $IMAGEGEN == */somewhere/imagegen ]]'
            load = 1
            needs = ["programs"]
            after = ["other"]
            [other]
            run = "false"
            load = 1""", "one")
        self.assertEqual(re.findall(r"== (\w+): 1 passed, 0 failed; \d+ s, \d+ s of processor time", said), ["build", "one"])
        self.assertTrue(said.endswith("\n2 passed, 0 failed\n"))

    def test_parts_that_fill_the_machine_take_turns(self):
        part = f'run = "mkdir $HERE/busy && sleep 0.2 && rmdir $HERE/busy"\nload = {os.cpu_count()}\ngroups = ["all"]\n'
        self.assertIn("3 passed", self.run_parts("".join(f"[p{number}]\n{part}" for number in range(3)), "all"))

    def test_light_parts_run_side_by_side(self):
        part = '[{0}]\nrun = "touch $HERE/{0}; timeout 60 sh -c \'until [ -e $HERE/{1} ]; do sleep 0.1; done\'"\nload = 0.4\n'
        self.run_parts(part.format("one", "two") + part.format("two", "one"), "one", "two")

    def test_a_failure_is_named_and_stops_only_what_needs_it(self):
        said = self.run_parts("""
            [broken]
            run = "echo 'FAIL: test_a'; echo 'Ran 3 tests in 1s'; false"
            load = 1
            [dependant]
            run = "touch $HERE/ran"
            load = 1
            needs = ["broken"]
            [later]
            run = "true"
            load = 1
            after = ["broken"]""", "dependant", "later", status=1)
        self.assertEqual(said.splitlines()[-3:], ["failed: broken: FAIL: test_a", "failed: dependant: not run, as broken failed",
                                                  "3 passed, 2 failed"])
        self.assertFalse((self.directory / "ran").exists())

    def test_a_runner_that_ran_nothing_or_died_fails(self):
        for line in "echo 'Ran 0 tests in 0s'", "echo 'Test run with 5 tests passed'; kill -9 $$":
            self.assertRegex(self.run_parts(f'[one]\nrun = "{line}"\nload = 1\nlive = true\n', "one", status=1), r"1 failed\n$")

    def test_an_unknown_name_is_refused(self):
        self.assertIn("there are: build", self.run_parts("", "nothing", status=2))

    def test_a_mistake_in_the_table_is_named_before_anything_runs(self):
        for line, said in (('pakages = ["a"]', "did you mean packages"), ('packages = "a"', "packages cannot be 'a'"),
                           ("limit = 0", "limit cannot be 0"), ('needs = ["built"]', "did you mean build"),
                           ('after = ["one"]', "wait for each other"), ('kinds = ["lab"]', "unknown kind lab"), ("=", "line 6")):
            self.assertRegex(self.run_parts(f'[one]\nrun = "true"\n{line}\n', "build", status=2), f"^parts: .*parts.toml: .*{said}")

    def test_the_packages_of_the_chosen_parts_are_installed_first_in_one_call(self):
        self.write("scripts/setup", '#!/bin/sh\necho "$@" >>calls\n')
        self.run_parts("""
            [kinds.tool]
            run = "test -e calls"
            packages = ["git"]
            [one]
            kinds = ["tool"]
            packages = ["zstd"]
            needs = ["two"]
            [two]
            kinds = ["tool"]
            packages = ["age"]
            [other]
            kinds = ["tool"]
            packages = ["chromium"]""", "one")
        self.assertEqual((self.directory / "calls").read_text(), "age git zstd\n")

    def test_a_part_runs_once_its_input_is_where_the_message_says(self):
        table = '[one]\nrun = "test -d $DISKO"\ninputs = ["DISKO"]\n[inputs]\nDISKO = {path = "disko", source = "its checkout"}'
        os.makedirs(re.search(r"put its checkout at (\S+)", self.run_parts(table, "one", status=1))[1])
        self.run_parts(table, "one")

    def test_a_part_that_passes_only_the_second_time_has_failed(self):
        said = self.run_parts('[one]\nrun = "! mkdir first"', "one", status=1)
        self.assertIn("one passed when it ran once more, alone\nfailed: one: status 1", said)

    def test_nothing_runs_once_more_late_in_a_run(self):
        self.run_parts('[one]\nrun = "echo >>runs; false"', "one", "--retry-until", "0", status=1)
        self.assertEqual((self.directory / "runs").read_text(), "\n")

    def test_a_part_is_repeated_until_it_fails(self):
        table = '[one]\nrun = "echo >>runs; test $(wc -l <runs) != 5"'
        self.run_parts(table, "one", "--repeat", "3")
        self.run_parts(table, "one", "--repeat", "3", status=1)
        self.assertEqual((self.directory / "runs").read_text(), "\n" * 5)


class Hangs(WorkshopCase):
    table = '[other]\nrun = "true"\nafter = ["hangs"]\n[hangs]\nrun = "./hang"\n'

    def hang(self, trap):
        """With a daemon that has left its session and its parent."""
        self.write("daemon", f"#!/bin/sh\ntrap '{trap}' TERM\necho $$ >new; mv new process\nwhile :; do sleep 0.1; done\n")
        self.write("hang", "#!/bin/sh\necho waiting for a machine\nsetsid --fork ./daemon\nsleep 300\n")

    def assert_gone(self):
        self.assertRaises(ProcessLookupError, os.kill, int((self.directory / "process").read_text()), 0)

    def test_a_part_is_ended_at_its_limit_with_a_daemon_that_ignores_sigterm_and_the_others_finish(self):
        self.hang("")
        said = self.run_parts(self.table + "limit = 0.1", "hangs", "other", status=1)
        self.assertIn("== the end of hangs:\nwaiting for a machine\n", said)
        self.assertRegex(said, r"failed: hangs: ended after \d+ s.*/hangs.log\n1 passed, 1 failed\n$")
        self.assertEqual(said.count("hangs: starts"), 1)
        self.assert_gone()

    def test_the_end_of_the_run_names_what_ran_and_what_waited(self):
        self.hang("exit")
        said = self.run_parts(self.table, "hangs", "other", "--minutes", "0.05", status=1)
        self.assertRegex(said, "failed: hangs: ended after .*\nfailed: other: not run")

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
