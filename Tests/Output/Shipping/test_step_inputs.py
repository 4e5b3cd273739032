"""What a build step ships is the commit. $SEEDS names other games, and $MOVES is the length of each."""

import os
import random

from generated_site import SiteCase
from shop import SERVICE

FILES = ["site/pages/index.html", "static/style.css"]


class Inputs(SiteCase):
    def fresh(self, commit):
        self.user.run(f"rm -rf ~/clone; git clone -q . ~/clone; cd ~/clone; git checkout -q {commit}")
        return self.bundle("cd ~/clone", out="../clone/out").read_bytes()

    def test_the_bundle_equals_that_of_a_fresh_clone_whatever_has_happened(self):
        self.user.run("git switch -qc other; echo other >static/added; git add .; git commit -qm Other; git switch -q -")
        for seed in os.environ.get("SEEDS", "1").split():
            chance, moves = random.Random(seed), []
            for number in range(int(os.environ.get("MOVES", "8"))):
                edit = f"echo {seed}-{number} >>{chance.choice(FILES)}"
                draft = chance.choice(["site/pages/new", "static/new.draft"])
                moves = moves or chance.sample(range(8), 8)
                do, undo = [(edit, "git restore ."), (edit, "git stash -q"), (edit, "git add -A; git commit -qm Edit"),
                            ("git switch -q -", "git switch -q -"), ("git switch -q -", "true"),
                            ("mv static/style.css ~", "mv ~/style.css static"),
                            ("echo 'hostname: draft' >>profiles/shop/nodes/web1.yaml", "git restore ."),
                            (f"echo draft >{draft}", f"rm {draft}")][moves.pop()]
                # A file outside git that comes and goes within one step leaves no trace.
                times = [("before", "after"), ("before", "late"), ("early", "after")] + [("early", "late")] * (draft not in do)
                start, end = chance.choice(times)
                move = f"seed {seed}, move {number}: {start} `{do}`, {end} `{undo}`"
                self.write(f"../{start}", do)
                self.write(f"../{end}", undo)
                commit = self.user.run("[ ! -e ~/before ] || sh -e ~/before; git rev-parse HEAD").strip()
                build = self.user.shell("imagegen build --rebuild")
                if build.returncode:
                    self.assertIn(b"changed during the build", build.stderr, move)
                else:
                    [bundle] = self.user.path.glob("out/shop/web1/bundle/*.tar")
                    if "+changes" not in bundle.name and draft not in do:
                        self.assertTrue(bundle.read_bytes() == self.fresh(commit), move)
                self.assertEqual(self.user.run("[ ! -e ~/after ] || sh -e ~/after; rm -f ~/{before,after}; git status -s"), "", move)
                self.assertTrue(self.bundle().read_bytes() == self.fresh("HEAD"), move)

    def test_a_review_knows_the_inputs(self):
        for name, counts in ("static/style.css", True), ("profiles/shop/fleet.yaml", False):
            said = self.user.run(f"echo '# more' >>{name}; git commit -qam More; imagegen review HEAD~")
            self.assertEqual("nginx" in said, counts, said)

    def test_a_draft_that_is_gone_when_the_step_ends_does_not_ship(self):
        self.write("../early", "echo draft >static/style.css")
        self.write("../late", "git restore .")
        self.assertEqual(self.bundle().read_bytes(), self.fresh("HEAD"))

    def test_a_step_may_write_a_tracked_file_but_not_change_it(self):
        self.bundle("echo 'touch make' >~/then")
        self.refused("echo 'echo lock >../shop.ini' >~/then; rm -r out", "FL088.*shop.ini changed during the build")
        self.assertIn("+changes", self.bundle().name)

    def test_the_rest_of_the_repository_need_not_be_fit_to_ship(self):
        self.bundle("ln -s /nowhere link; touch .env; git add .; git commit -qm Odd")
        self.bundle("echo '# more' >>profiles/shop/fleet.yaml; touch new.draft")
        self.assertEqual(self.runs(), 1)

    def test_a_step_watches_the_whole_repository_unless_it_says_otherwise(self):
        self.user.edit(", inputs: repository", "", SERVICE)
        self.bundle()
        self.assertIn(b"newer-style", self.bundle("echo newer-style >static/style.css").read_bytes())
        self.user.edit("output:", "inputs: source, output:", SERVICE)
        self.bundle()
        runs = self.runs()
        self.bundle("echo newest-style >static/style.css")
        self.assertEqual(self.runs(), runs)

    def test_a_copy_of_an_ignored_file_is_named(self):
        self.bundle("echo notes >site/pages/a.draft; echo other >unread.draft")
        self.assertRegex(self.said, r"FL083.*another release: site/pages/a.draft\n")

    def test_an_output_that_an_earlier_version_has_kept_is_made_again(self):
        self.bundle()
        self.bundle("rm out/.built/shop/*/.record")
        self.assertEqual(self.runs(), 2)

    def test_two_builds_at_once_run_the_step_once(self):
        self.user.run("imagegen build & imagegen build || true; wait; imagegen build")
        self.assertEqual(self.runs(), 1)

    def test_no_bundle_is_written_without_an_output(self):
        self.user.edit("files:", "files:\n  z: {source: ../../site, build: {command: [sh, -c, 'mv ../out/.built/shop/*/* z'], output: z}}", SERVICE)
        self.refused("true", "FL088.*kept copy of output public was removed")
