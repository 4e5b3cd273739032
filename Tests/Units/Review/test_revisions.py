"""Which states a review compares, and what it says where it cannot."""

import re

from project import MISTAKE, ReviewCase


class Revisions(ReviewCase):
    def test_later_commits_of_the_base_are_left_out(self):
        self.user.run("git switch -q main; git rm -q units/mail.service; git commit -qm later; git switch -q change")
        self.write({"units/job.service": MISTAKE})
        self.assertEqual(len(self.lines()), 1)
        start = self.user.output("git rev-parse change").decode()
        self.assertIn(f"compared `{start[:12]}`, the merge base, with the working tree; later commits of `main`",
                      self.review("main --format markdown"))
        self.assertIn("later commits of main are left out", self.user.run("imagegen review main change"))

    def test_the_working_tree_has_untracked_files_but_not_ignored_ones(self):
        self.write({".gitignore": "built/\n", "built/a.service": MISTAKE, "new/b.service": MISTAKE})
        self.user.run("rm units/mail.service")
        before = self.user.files(), (self.user.path / ".git/index").read_bytes()
        self.assertEqual(self.codes(), [("SY001", "new/b.service")])
        self.assertIn("mail.service no longer starts", self.review())
        self.assertEqual(self.review("main HEAD"), "")
        self.assertEqual((self.user.files(), (self.user.path / ".git/index").read_bytes()), before)

    def test_a_subdirectory_gives_the_same_review(self):
        self.write({"other/job.service": MISTAKE})
        self.assertIn("(other/job.service:3)", self.review())
        self.assertEqual(self.user.output("cd units; imagegen review main").decode(), self.review())

    def test_a_base_without_files_makes_everything_new(self):
        self.user.run("git switch -q --orphan empty; git commit -q --allow-empty -m empty; git switch -q change")
        self.assertEqual(self.review("empty").splitlines()[0], "3 units now start")
        self.assertEqual(self.review("change empty").splitlines()[0], "3 units no longer start")

    def test_wrong_revisions_and_places_are_refused(self):
        self.user.refuses("imagegen review mian", "the repository has no commit named mian", 2)
        self.user.refuses("imagegen review main -- --all", "no commit named --all", 2)
        self.user.refuses("imagegen review main:units", "no commit named main:units", 2)
        self.user.refuses("imagegen review main...change", "run `imagegen review main change`", 2)
        self.user.refuses("cd ~; imagegen review main", "review needs a git repository", 2)
        self.user.refuses("imagegen lint units --format markdown", "only available for review", 2)

    def test_a_shallow_clone_gets_a_command_that_works(self):
        base = self.user.output("git rev-parse main").decode().strip()
        self.write({"units/job.service": MISTAKE})
        self.user.commit()
        self.user.run("git switch -q main; git commit -q --allow-empty -m later")
        cases = [("", "origin/main"), ("", "main"), ("", base), ("", base[:10]), ("", "HEAD~1"),
                 ("--no-single-branch", "origin/main")]
        for number, (option, name) in enumerate(cases):
            with self.subTest(name=name, option=option):
                job = self.checkout(f"job{number}")
                job.run(f"git clone -q --depth 1 {option} --branch change file://{self.user.path} .")
                said = job.run(f"imagegen review {name}", 3)
                self.assertIn("this shallow clone", said)
                job.run(re.search("run `(git fetch .*?)`", said)[1])
                self.assertIn("SY001", job.run(f"imagegen review {name}"))

    def test_a_partial_clone_fetches_the_files_of_the_base(self):
        self.write({"units/mail.service": MISTAKE})
        self.user.commit()
        self.user.run("git config uploadpack.allowFilter true")
        job = self.checkout("job")
        job.run(f"git clone -q --filter=blob:none --branch change file://{self.user.path} .")
        self.assertIn("mail.service no longer starts", job.run("imagegen review origin/main"))
