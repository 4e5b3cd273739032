"""Which tests scripts/test finds, and how a run is narrowed, split and continued."""

import re

from workshop import WorkshopCase

CASES = """import unittest
class Basics(unittest.TestCase):
    def test_b_second(self): print("second", file=open("ran", "a"))
    def test_a_first(self): print("first", file=open("ran", "a"))
"""


class Discovery(WorkshopCase):
    def test_new_tests_run_without_a_row(self):
        self.write("Tests/Fleet/NewThings/test_new.py", CASES)
        self.write("Tests/Rollout/Lab/cluster.py", CASES)
        self.write("Tests/VM/new-boot", "#!/bin/sh\necho boot >>ran\n")
        for suite, job in ("default", "new-things: 2"), ("lab", "cluster.Basics: 2"), ("vm", "new-boot: 1"):
            self.assertIn(f"== {job} passed", self.run_tests("", suite))
        self.assertEqual(self.read("ran").split(), ["first", "second", "first", "second", "boot"])

    def test_a_lab_module_that_cannot_be_loaded_is_an_error(self):
        self.write("Tests/Rollout/Lab/cluster.py", "import missing\n" + CASES)
        self.assertIn("No module named 'missing'", self.run_tests("", "lab", status=2))

    def test_two_jobs_cannot_share_a_name(self):
        self.write("Tests/VM/boot", "")
        self.write("Tests/Soak/boot", "")
        self.assertIn("both Tests/VM/boot and Tests/Soak/boot", self.run_tests("", status=2))

    def test_errors_in_subtests_and_class_cleanups_fail(self):
        for body in "with self.subTest(): 1 / 0", "self.addClassCleanup(lambda: 1 / 0)":
            self.write("Tests/New/test_new.py", f"{CASES}    def test_c(self):\n        {body}\n")
            self.assertRegex(self.run_tests("", status=1), r"failed: new: \w+ Tests/New/test_new.py::Basics::test_c")


class Selection(WorkshopCase):
    def test_a_word_chooses_tests_and_their_pass_does_not_count_for_the_whole_job(self):
        self.write("Tests/Rollout/Lab/cluster.py", CASES)
        self.run_tests("", "lab", "cluster::second")
        self.run_tests("", "lab", "--resume")
        self.assertEqual(self.read("ran").split(), ["second", "first", "second"])
        self.assertIn("it ran no test", self.run_tests("", "lab", "cluster::nothing", status=1))

    def test_a_list_refuses_a_word_that_chooses_no_test(self):
        self.write("Tests/Rollout/Lab/cluster.py", CASES)
        self.assertIn("cluster.Basics", self.run_tests("", "lab", "cluster::second", "--list"))
        output = self.run_tests("", "lab", "cluster::second", "cluster::nothing", "--list", status=2)
        self.assertIn("no test of cluster.Basics has nothing in its name", output)
        self.assertFalse((self.directory / "ran").exists())

    def test_a_job_of_another_suite_runs_with_the_offered_command(self):
        table = '[vm]\nboot.run = "true"'
        offered = re.search("`scripts/test (.*)`", self.run_tests(table, "boot", status=2))[1]
        self.assertIn("== boot: 1 passed", self.run_tests(table, *offered.split()))
        self.assertIn("did you mean boot?", self.run_tests(table, "vm", "bot", status=2))

    def test_each_job_is_in_one_shard(self):
        table = "[vm]\n" + "".join(f'{name}.run = "echo {name} >>ran"\n' for name in "abcde")
        for shard in "1/2", "2/2":
            self.run_tests(table, "vm", "--shard", shard)
        self.assertCountEqual(self.read("ran").split(), "abcde")
        self.assertIn("3/2 is not a shard", self.run_tests(table, "vm", "--shard", "3/2", status=2))

    def test_only_a_resumed_run_leaves_out_what_has_passed(self):
        table = '[vm]\ngood.run = "echo good >>ran"\nflaky = {run = "echo flaky >>ran; ! mkdir once", after = ["good"]}'
        self.run_tests(table, "vm", status=1)
        self.run_tests(table, "vm", "--resume")
        self.run_tests(table, "vm")
        self.assertEqual(self.read("ran").split(), ["good", "flaky", "flaky", "good", "flaky"])

    def test_a_given_program_is_not_compiled(self):
        self.environment["IMAGEGEN"] = "/bin/true"
        self.run_tests('[vm]\nboot.run = "[[ $IMAGEGEN == /bin/true && ! -e compiled ]]"', "vm")

    def test_an_option_or_variable_without_effect_is_refused(self):
        self.assertIn("--minutes has no effect", self.run_tests("", "--list", "--minutes", "1", status=2))
        self.environment["VM_ACCEL"] = "kvn"
        self.assertIn("did you mean kvm?", self.run_tests("", "vm", status=2))
