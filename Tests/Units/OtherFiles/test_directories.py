"""One graph for the units in a project's directories."""
import json

from linter import CONTAINER, LintCase

ENABLED = "[Install]\nWantedBy=multi-user.target\n"


def unit(*lines):
    return "\n".join(["[Unit]", *lines, "[Service]", "ExecStart=/usr/bin/serve", ENABLED])


API, QUEUE = unit("Wants=queue.service", "After=queue.service"), unit("After=api.service")
CYCLE = {"a/api.service": API, "b/queue.service": QUEUE}


class Findings(LintCase):
    def test_a_cycle_across_directories_is_one_warning_however_its_units_are_written(self):
        for kind, files in {
            "plain": CYCLE,
            "below": {"api.service": API, "b/queue.service": QUEUE},
            "sources": {"a/api.service.in": API, "b/queue.service.j2": unit("Description={{ name }}", "After=api.service")},
            "condition": {"a/api.service": API, "b/queue.service.j2": unit("{% if late %}", "After=api.service", "{% endif %}")},
            "variant": {"a/api.service": API, "b/queue.service": unit(), "b/queue.service.debian": QUEUE},
            "drop-in": {**CYCLE, "b/queue.service": unit(), "c/queue.service.d/late.conf": "[Unit]\nAfter=api.service\n"},
            "alias": {"a/api.service": API, "b/broker.service": QUEUE + "Alias=queue.service\n"},
            "link": {"a/api.service": API, "b/broker.service": QUEUE, "b/queue.service": "-> broker.service"},
            "instance": {"a/api.service": API.replace("queue", "queue@1"), "b/queue@.service": QUEUE.replace(ENABLED, "")},
            "Quadlet": {"a/api.service": API, "b/queue.container": "[Unit]\nAfter=api.service\n" + CONTAINER},
            "one of two hosts": {**CYCLE, "c/queue.service": unit()},
            "other names repeat": {**CYCLE, **dict.fromkeys(["a/x.service", "c/x.service", "b/y.service", "d/y.service"], unit())},
        }.items():
            with self.subTest(kind):
                self.write(files)
                found = [(one["code"], one["severity"]) for one in self.lint(".") if one["code"].startswith("GR")]
                self.assertEqual(found, [("GR002", "warning")])

    def test_units_of_different_hosts_or_managers_do_not_meet(self):
        of_user = QUEUE.replace("multi-user", "default")
        for kind, files in {
            "repeated unit": {**CYCLE, "a/log.service": unit(), "b/log.service": unit()},
            "repeated drop-in": {**CYCLE, **{f"{host}/ssh.service.d/a.conf": "[Service]\nNice=1\n" for host in "ab"}},
            "directory of users": {"a/api.service": API, "systemd/user/queue.service": of_user},
            "program of a user": {"a/api.service": API, "b/queue.service": of_user.replace("/usr/", "%h/")},
            "rivals": {"a/api.service": unit("Conflicts=queue.service"), "b/queue.service": unit()},
        }.items():
            with self.subTest(kind):
                self.assertEqual(self.found(files), [])

    def test_no_error_comes_or_goes(self):
        self.write({**CYCLE, ".imagegen.yaml": "lint:\n  severity: {GR002: error}\n"})
        runs = [["."], [".", "--fail-on", "warning"], ["a", "b"]]
        self.assertEqual([self.imagegen("lint", *words).returncode for words in runs], [0, 1, 1])
        self.write({"a/api.service": API, "a/queue.service": QUEUE, "b/log.service": unit("Requires=api.service", "After=api.service")})
        self.assertEqual([one["severity"] for one in self.lint(".") if "cycle" in one["name"]], ["error"])
        self.write({"a/api.service": API.replace("Wants", "Requires"), "b/queue.service": unit()})
        self.assertEqual(self.imagegen("lint", ".", "--closed", "--select", "GR010").returncode, 1)

    def test_a_cycle_that_another_directory_starts_is_no_longer_a_note(self):
        files = {"a/api.service": unit("After=queue.service"), "a/queue.service": QUEUE.replace(ENABLED, "")}
        for others, code in [({}, "GR006"), ({"b/all.service": unit("Wants=queue.service")}, "GR002")]:
            self.write(files | others)
            self.assertEqual([one["code"] for one in self.lint(".") if "cycle" in one["name"]], [code])

    def test_an_order_may_be_in_any_directory(self):
        files = {"a/api.service": unit("Requires=queue.service redis.service"), "b/queue.service": unit()}
        self.assertEqual(self.found(files), ["GR020", "GR020"])
        files["c/api.service.d/order.conf"] = "[Unit]\nAfter=redis.service\n"
        self.write(files)
        self.assertEqual([one["message"] for one in self.lint(".", "--select", "GR020")], ["Requires=queue.service does not define an order"])
        self.assertEqual(self.found({**files, "b/queue.service": unit("Before=api.service")}), [])

    def test_a_comment_an_exception_or_a_baseline_hides_the_warning_and_is_in_use(self):
        self.write(CYCLE)
        (cycle,) = self.lint(".", "--select", "GR")
        self.imagegen("lint", ".", "--baseline", "known.json", "--write-baseline")
        self.assertEqual(self.lint(".", "--baseline", "known.json"), [])
        rest = [one["code"] for one in self.lint(".", "--ignore", "GR")]
        for files in [{cycle["file"]: "# imagegen: ignore-file[GR002] two hosts\n" + CYCLE[cycle["file"]]},
                      {".imagegen.yaml": f"lint:\n  ignore-in:\n    {cycle['file']}: [GR002]\n"}]:
            self.write(CYCLE | files)
            self.assertEqual([one["code"] for one in self.lint(".")], rest)


class Boots(LintCase):
    def test_graph_and_simulate_join_the_directories_and_name_those_that_stay_apart(self):
        for files in [CYCLE, {"api.service": API, "b/queue.service": QUEUE}]:
            self.write({**files, "x/log.service": unit(), "y/log.service": unit()})
            done = self.imagegen("simulate", ".", "--format", "json")
            self.assertEqual([sorted(cycle["units"]) for cycle in json.loads(done.stdout)["cycles"]], [["api.service", "queue.service"]])
            self.assertIn("left out the units in x, y", done.stderr)
            self.assertEqual(len(json.loads(self.imagegen("graph", ".", "--format", "json").stdout)["cycles"]), 1)

    def test_directories_that_all_repeat_a_name_have_no_common_graph(self):
        self.write({"x/log.service": unit(), "y/log.service": unit()})
        self.assertEqual([self.imagegen("graph", path).returncode for path in (".", "x")], [2, 0])

    def test_a_refused_start_fails_the_run_only_if_one_directory_shows_it(self):
        for directory, status in [("a", 1), ("b", 0)]:
            self.write({"a/api.service": API.replace("Wants", "Requires"), f"{directory}/queue.service": QUEUE, "c/log.service": unit()})
            done = self.imagegen("simulate", ".", "--target", "api.service", "--format", "json")
            self.assertEqual((done.returncode, json.loads(done.stdout)["outcomes"][0]["failed"]), (status, True))
