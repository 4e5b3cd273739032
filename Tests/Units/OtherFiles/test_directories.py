"""One graph for the units in a project's directories."""
import json
import os
import random
import re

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

    def test_units_of_a_user_meet_wherever_they_are(self):
        files = {"data/api.service": API, "systemd/user/queue.service": QUEUE}
        self.assertEqual(self.found({name: text.replace("multi-user", "graphical-session") for name, text in files.items()}), ["GR002"])

    def test_a_placeholder_does_not_hide_the_names_beside_it(self):
        for line, expected in [("After=api.service {{ data }}.mount", ["warning"]), ("After={{ api.service }}", []),
                               ("After={% if late %} api.service {% endif %}", ["warning"])]:
            self.write({"api.service": API, "queue.service.j2": unit(line)})
            self.assertEqual([one["severity"] for one in self.lint(".", "--select", "GR002")], expected, line)

    def test_no_error_comes_or_goes(self):
        self.write({**CYCLE, ".imagegen.yaml": "lint:\n  severity: {GR002: error}\n"})
        runs = [[".", "--fail-on", "error"], ["."], ["a", "b", "--fail-on", "error"]]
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


def below(directory, files):
    return {f"{directory}/{name}": text for name, text in files.items()}


def random_tree(generator):
    """Returns units in several directories, with cycles, missing orders and misspelt names between them."""
    names = ["frontend", "database", "scheduler", "collector", "exporter"]
    files = {}
    for name in generator.sample(names, generator.randint(2, 5)):
        lines = []
        for other in generator.sample(names, 2):
            other = generator.choice([other, other, other, other[:3] + other[4:]])
            lines.append(f"{generator.choice(['After', 'After', 'Requires', 'Wants', 'Before'])}={other}.service")
        directory = generator.choice([name, name, "shared", f"roles/{name}/files", "."])
        kind = generator.choice(["service", "service", "container", "drop-in", "daemon"])
        if kind == "container":
            files[f"{directory}/{name}.container"] = "\n".join(["[Unit]", *lines, CONTAINER + ENABLED])
        elif kind == "drop-in":
            files[f"{directory}/{name}.service"] = unit()
            files[f"changes/{name}.service.d/order.conf"] = "\n".join(["[Unit]", *lines, ""])
        else:
            files[f"{directory}/{name}.service"] = unit(*lines).replace(ENABLED, "Restart=always\n" if kind == "daemon" else ENABLED)
    return files


class Copies(LintCase):
    def claims(self, path, directory):
        return {(one["code"], one["severity"], one["file"], one.get("line")) for one in self.lint(path) if one["file"].startswith(directory + "/")}

    def test_a_second_tree_removes_no_finding_from_the_first(self):
        generator = random.Random(int(os.environ.get("SEED", "1")))
        across = 0
        for _ in range(int(os.environ.get("TREES", "50"))):
            first = random_tree(generator)
            # The second environment has the same units, and may have drifted.
            second = generator.choice([first, first | random_tree(generator)])
            place = generator.choice(["staging", "staging", "archive/2024/prod"])
            with self.subTest(first=first, second=second, place=place):
                self.write(below("prod", first) | below(place, second))
                self.assertLessEqual(self.claims("prod", "prod"), self.claims(".", "prod"))
                self.assertLessEqual(self.claims(place, place), self.claims(".", place))
                across += any("several directories" in one.get("help", "") for one in self.lint("prod"))
        self.assertGreater(across, 10)

    def test_a_backup_inside_a_tree_removes_no_finding(self):
        self.write(below("site", CYCLE))
        alone = self.claims(".", "site")
        self.write(below("site/backup", CYCLE), fresh=False)
        self.assertLess(alone, self.claims(".", "site"))

    def test_copies_of_each_role_remove_no_cycle(self):
        for suffix in ("_backup", ".old", "_staging"):
            copies = {name.replace("/", suffix + "/"): text for name, text in CYCLE.items()}
            self.write(below("roles", CYCLE | copies))
            cycles = [{line["file"] for line in one["related"]} for one in self.lint(".", "--select", "GR002")]
            self.assertIn(set(below("roles", CYCLE)), cycles, suffix)

    def test_the_names_in_the_settings_of_a_subdirectory_apply_from_above(self):
        self.write(below("prod", {
            "a/api.service": API, "b/queue.service": unit(), "b/late.conf": "[Unit]\nAfter=api.service\n",
            ".imagegen.yaml": "lint: {installed-as: {b/late.conf: queue.service.d/late.conf}}"}))
        self.assertEqual([self.codes(path) for path in ("prod", ".")], [["GR002"]] * 2)

    def test_environments_are_not_joined(self):
        production = {"a/api.service": API, "b/queue.service": unit(), "c/mail.service": unit("After=queue.service")}
        staging = {"a/api.service": unit(), "b/queue.service": unit("After=api.service mail.service")}
        self.assertEqual(self.found(below("prod", production) | below("staging", staging)), [])

    def test_each_environment_meets_the_shared_directories(self):
        environment = {"a/api.service": API, "b/log.service": unit()}
        self.write(below("prod", environment) | below("staging", environment) | {"shared/queue.service": QUEUE})
        self.assertEqual([one["file"] for one in self.lint(".", "--select", "GR002")], ["prod/a/api.service", "staging/a/api.service"])

    def test_the_help_offers_to_ignore_a_backup_or_a_copy(self):
        broken = {"web/web.service": unit("Requires=db.service", "Aftr=db.service"), "db/db.service": unit()}
        for directory in ("backup", "old/2024", "units.bak", "dotfiles-backup", "units (copy)"):
            with self.subTest(directory):
                self.write(broken | below(directory, broken))
                offers = {one["file"]: re.search("lint: {ignore-in.*}", one["help"]) for one in self.lint(".")}
                self.assertIsNone(offers["web/web.service"])
                self.write({".imagegen.yaml": offers[f"{directory}/web/web.service"][0]}, fresh=False)
                self.assertEqual({one["file"] for one in self.lint(".")}, {"web/web.service"})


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
