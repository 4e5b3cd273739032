"""What a review says of units in files."""

from typing import ClassVar

from project import ENABLED, MISTAKE, ReviewCase

COMMENT = """\
### 1 unit no longer starts, 1 failure reaches further, 1 sandbox is weaker
- `mail.service` no longer starts at boot (units/mail.service)
- if `db.service` fails, `web.service` now stays down: `Requires=` instead of `Wants=` (units/web.service:2)
- `db.service`: exposure 8.4 -> 9.4
"""


class Boots(ReviewCase):
    def three_edits(self):
        self.edit("units/mail.service", ENABLED, "")
        self.edit("units/web.service", "Wants=", "Requires=")
        self.edit("units/db.service", "DynamicUser=yes\n", "")

    def test_three_edits_give_three_lines_before_and_after_the_commit(self):
        self.three_edits()
        self.assertEqual(self.review("main --format markdown"), COMMENT)
        self.user.commit()
        self.assertEqual(self.review("main change --format markdown"), COMMENT)
        self.assertEqual(self.review(), COMMENT.replace("`", "").removeprefix("### "))
        failure = self.document()["changes"][1]
        self.assertEqual([failure[key] for key in ("kind", "unit", "affected", "file", "line")],
                         ["failure", "db.service", ["web.service"], "units/web.service", 2])

    def test_units_in_several_directories_boot_together(self):
        self.user.run("mkdir store; git mv units/db.service store")
        self.assertEqual(self.lines(), [])
        self.settle()
        self.edit("store/db.service", "[Service]", "[Unit]\nAfter=web.service\n[Service]")
        self.assertEqual([found["severity"] for found in self.document()["diagnostics"]], ["warning"])
        self.assertIn("db.service may no longer start at boot", self.review())
        self.user.run("git rm -qrf store")
        self.assertIn("web.service still has Wants=db.service, which is removed", self.review())

    def test_a_refused_quadlet_does_not_start_nor_what_requires_it(self):
        container = "[Container]\nImage=registry.example/a\n{}\n[Install]\nWantedBy=default.target\n"
        self.write({"pods/db.container": container.format("Volume=/a:/a"), "pods/icon.container": container.format("Label=a=b"),
                    "pods/web.container": container.format("[Unit]\nRequires=db.service\nAfter=db.service"),
                    "pods/mail.container": container.format("[Unit]\nWants=db.service")})
        self.settle()
        self.edit("pods/db.container", "Volume=", "Volumes=")
        self.edit("pods/icon.container", "a=b", "a=%23")
        self.write({"pods/new.container": container.format("Ports=80:80")})
        self.assertEqual([line for line in self.lines() if "starts at boot" in line], [
            "- db.service no longer starts at boot: Podman's generator refuses it (pods/db.container)",
            "- icon.service no longer starts at boot: systemd refuses it (pods/icon.container)",
            "- web.service no longer starts at boot: it requires a unit that is refused (pods/web.container)"])

    def test_a_unit_under_a_name_that_lint_does_not_read_is_not_called_removed(self):
        self.user.run("git mv units/mail.service units/mail-unit")
        (line,) = self.lines()
        self.assertIn("not named as a unit", line)

    def test_a_review_that_cannot_be_written_fails(self):
        self.three_edits()
        self.assertIn("cannot write to standard output", self.user.run("imagegen review main >/dev/full", 3))

    def test_improvements_are_not_taken_for_harm(self):
        self.three_edits()
        self.settle()
        self.user.run("git checkout -q HEAD~ -- units")
        self.assertEqual(self.lines(), ["- mail.service now starts at boot (units/mail.service)"])

    def test_a_change_without_effect_prints_nothing(self):
        self.assertEqual(self.user.run("imagegen review main --fail-on warning"), "")
        self.write({"README": "text\n"})
        self.edit("units/web.service", "[Unit]\n", "# The shop.\n[Unit]\n")
        self.assertEqual(self.user.run("imagegen review main --format markdown"), "")
        self.assertEqual(self.document()["changes"], [])

    def test_a_renamed_unit_in_a_renamed_directory_is_compared_with_itself(self):
        self.user.run("git mv units/mail.service units/post.service; git mv units deploy")
        self.assertEqual(self.review(), "")
        self.edit("deploy/db.service", "DynamicUser=yes\n", "")
        self.assertEqual(self.lines(), ["- db.service: exposure 8.4 -> 9.4"])

    def test_a_drop_in_that_a_rename_leaves_behind_is_not_the_unit(self):
        self.write({"units/mail.service.d/nice.conf": "[Service]\nNice=5\n"})
        self.user.run("git add units; git commit --quiet --message Nice; git mv units/mail.service units/post.service")
        self.assertNotIn("at boot", self.user.run("imagegen review HEAD"))

    def test_a_unit_that_moves_to_another_host_no_longer_starts_on_the_first(self):
        self.user.run("mkdir other; git mv units/mail.service other")
        self.assertEqual(self.lines(), ["- mail.service no longer starts at boot: it is removed (units/mail.service)",
                                        "- mail.service now starts at boot (other/mail.service)"])

    def test_a_unit_that_others_still_need_is_missed(self):
        job = "[Unit]\nOnFailure=tell@%n.service\n[Service]\nType=oneshot\nExecStart=/usr/bin/"
        self.write({"units/dump.timer": "[Timer]\nOnCalendar=daily\n[Install]\nWantedBy=timers.target\n",
                    "units/dump.service": job + "dump\n", "units/trim.service": job + "trim --all --verbose /srv\n",
                    "units/tell@.service": "[Service]\nType=oneshot\nExecStart=/usr/bin/tell %i\n"})
        self.settle()
        self.user.run("git rm -q units/dump.service units/tell@.service; git mv units/db.service units/store.service")
        lost = [line for line in self.lines() if " still " in line]
        self.assertEqual(lost, [
            "- dump.timer still starts dump.service, which is removed (units/dump.timer)",
            "- trim.service still has OnFailure=tell@trim.service.service, which is removed (units/trim.service:2)",
            "- web.service still has Wants=db.service, which is renamed to store.service (units/web.service:2)"])
        self.user.run("imagegen review main --fail-on warning", 1)

    def test_a_cycle_makes_its_units_uncertain(self):
        self.edit("units/db.service", "[Service]", "After=web.service\n[Service]")
        self.assertIn("- web.service may no longer start at boot: systemd has to break an ordering cycle, or cannot load a unit (units/web.service)",
                      self.lines())

    def test_a_longer_chain_delays_the_target(self):
        self.edit("units/web.service", "[Service]\n", "[Service]\nType=notify\n")
        self.assertEqual(self.lines(), ["- multi-user.target is reached after an estimated 2.0 s instead of 1.0 s"])

    def test_the_failure_of_another_package_s_unit_counts(self):
        self.edit("units/web.service", "[Service]", "Requires=redis.service\nAfter=redis.service\n[Service]")
        self.assertIn("- if redis.service fails, web.service now stays down: Requires= (units/web.service:4)", self.lines())

    def test_links_that_enable_and_mask_count(self):
        self.edit("units/mail.service", ENABLED, "")
        self.user.run("mkdir units/multi-user.target.wants; ln -s /etc/systemd/system/mail.service units/*.wants/")
        self.assertEqual(self.review(), "")
        self.user.run("ln -sf /dev/null units/mail.service")
        self.assertRegex(self.review(), "- mail.service no longer starts at boot")


class Findings(ReviewCase):
    files: ClassVar = {"units/job.service": MISTAKE}

    def test_moved_lines_and_renamed_files_are_not_new(self):
        self.user.run("mkdir deploy; git mv units/job.service deploy/task.service")
        self.edit("deploy/task.service", "[Service]\n", "[Unit]\n\n[Service]\n")
        self.assertEqual(self.review(), "")

    def test_the_same_mistake_in_a_second_file_is_new(self):
        self.write({"units/a.service": MISTAKE})
        self.assertEqual(self.codes(), [("SY001", "units/a.service")])
        self.user.run("imagegen review main")
        self.user.run("imagegen review main --fail-on error", 1)
        self.user.run("imagegen review main --fail-on warning", 1)
        self.user.run("imagegen review main --fail-on wipe --fail-on hidden")
        self.assertIn("did you mean error?", self.user.run("imagegen review main --fail-on eror", 2))

    def test_the_nearest_settings_of_the_project_apply(self):
        self.write({".imagegen.yaml": 'lint: {ignore-in: {"vendor/**": [SY001]}}\n',
                    "team/.imagegen.yaml": "lint: {ignore: [SY001]}\n"})
        self.settle()
        self.write({"vendor/a.service": MISTAKE, "team/b.service": MISTAKE, "own/c.service": MISTAKE})
        self.assertEqual(self.codes(), [("SY001", "own/c.service")])
        self.assertEqual(self.document()["changes"], [])

    def test_every_way_to_hide_a_finding_is_named(self):
        for way in ("echo 'lint: {ignore: [SY001]}' > .imagegen.yaml",
                    "echo 'lint: {ignore: [SY001]}' > units/.imagegen.yaml",
                    "echo 'lint: {severity: {SY001: warning}}' > .imagegen.yaml",
                    "sed -i '3i # imagegen: ignore[SY001] fine' units/job.service",
                    "echo 'lint: {baseline: known.json}' > .imagegen.yaml; imagegen lint --write-baseline ."):
            with self.subTest(way):
                self.user.run(f"git checkout -q .; git clean -qf; {way}")
                said = self.user.run("imagegen review main --fail-on hidden", 1)
                self.assertRegex(said, r"(?s)1 finding is hidden.*\n- a new setting or comment hides or lowers error SY001 ")

    def test_a_longer_baseline_is_named_and_the_former_entries_are_not(self):
        self.user.run("echo 'lint: {baseline: known.json}' > .imagegen.yaml; imagegen lint --write-baseline .")
        self.settle()
        self.write({"units/new.service": MISTAKE})
        self.user.run("imagegen lint --write-baseline .")
        self.assertEqual([(found["kind"], found["file"]) for found in self.document()["changes"]],
                         [("hidden", "units/new.service")])

    def test_what_the_base_hid_may_move(self):
        self.write({".imagegen.yaml": 'lint: {ignore-in: {"units/**": [SY001]}}\n',
                    "other/b.service": "# imagegen: ignore-file[SY001]\n" + MISTAKE})
        self.settle()
        self.user.run("git mv units deploy; git mv other/b.service other/c.service; sed -i s/units/deploy/ .imagegen.yaml")
        self.assertEqual(self.review(), "")

    def test_settings_that_stop_lint_do_not_pass_for_a_clean_change(self):
        self.write({".imagegen.yaml": "lint: {baseline: missing.json}\n"})
        said = self.user.run("imagegen review main --fail-on error", 1)
        self.assertIn("- . is not reviewed: lint fails: cannot open missing.json: No such file", said)

    def test_what_lint_leaves_out_is_named_where_it_changes(self):
        self.write({"node_modules/a/a.service": MISTAKE, "bus/b.service": "[D-BUS Service]\nName=org.example.B\n"})
        self.assertEqual(self.lines("main --fail-on error"),
                         ["- node_modules is not reviewed: lint leaves it out (packages of others)"])
        self.settle()
        self.write({"large/c.service": MISTAKE + "#\n" * (1 << 20)})
        self.user.run("imagegen review main --fail-on error", 1)
        self.assertEqual(self.lines(), ["- large/c.service is not reviewed: lint leaves it out (cannot be read)"])
