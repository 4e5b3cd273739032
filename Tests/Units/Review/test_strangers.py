"""Files and names that somebody else wrote."""

import os
import re
import subprocess

from project import ENABLED, MISTAKE, ReviewCase

NAMES = ["@team #1 [a](http:x) <img src=x> | **b** :+1: &amp;", "`` ` www.example.org", "a\n# b\n\n<h1>", "`" * 90 + " @b",
         "\x1b[2J\x9b\u202e", "www.example.org", "_a_", "\u0301"]


def rendered(markdown):
    extensions = [word for name in ("autolink", "table", "strikethrough") for word in ("-e", name)]
    return subprocess.run(["cmark-gfm", "--unsafe", *extensions], input=markdown, text=True, capture_output=True,
                          check=True).stdout


class Text(ReviewCase):
    def test_names_and_messages_stay_text_in_every_format(self):
        for name in NAMES:
            self.write({f"x/{name}/a@team.service": MISTAKE.replace("Restrat", "`@team <b>\x1b") + ENABLED})
        html = rendered(self.review("main --format markdown"))
        self.assertEqual(set(re.findall(r"<(\w+)", html)), {"h3", "ul", "li", "code"})
        self.assertEqual(html.count("<li>"), len(self.lines()))
        self.assertNotRegex(re.sub("<code>.*?</code>", "", html), r"[@#|*_`\[&]|www")
        for form in ("text", "markdown", "json"):
            self.assertNotRegex(self.review(f"main --format {form}"), "[\x00-\x09\x0b-\x1f\x7f-\x9f\u202e]")
        self.assertEqual({file for _, file in self.codes()}, {f"x/{name}/a@team.service" for name in NAMES})

    def test_a_long_review_fits_into_a_comment_and_keeps_every_kind(self):
        self.write({f"units/job{number}.service": f"[Service]\nExecStart=/bin/job\n{'Restrat=always' + chr(10)}"
                    + "".join(f"Unknown{'x' * 100}{line}=1\n" for line in range(29)) for number in range(20)})
        self.edit("units/db.service", "DynamicUser=yes\n", "")
        comment, lines = self.review("main --format markdown"), self.lines()
        self.assertLessEqual(len(comment.encode()), 60_000)
        self.assertIn("exposure 8.4 -> 9.4", comment)
        self.assertIn(f"\n{len(lines) - comment.count(chr(10) + '- ')} of {len(lines)} lines are left out", comment)


class Files(ReviewCase):
    def test_links_out_of_the_repository_are_named_and_not_read(self):
        (self.root / "outside").mkdir()
        (self.root / "outside/a.service").write_text("[Service]\nPlanted=1\n")
        self.user.run(f"""ln -s {self.root}/outside/a.service units/a.service; ln -s ../../outside far
                          ln -s {self.root}/outside units/web.service.d; ln -s {self.root}/outside/a.service .imagegen.yaml""")
        expected = [f"- {path} is not reviewed: it is a link that leads out of the repository"
                    for path in (".imagegen.yaml", "far", "units/a.service", "units/web.service.d")]
        self.assertEqual(self.lines(), expected)
        self.user.commit()
        self.assertEqual(self.lines("main HEAD"), expected)

    def test_attributes_hide_nothing_and_git_runs_no_program_of_the_repository(self):
        trace = self.stand_in("planted")
        self.write({".gitattributes": "* export-ignore filter=planted\n", "units/job.service": MISTAKE})
        self.user.commit()
        # A file that is as new as the index is one whose content git has to look at.
        self.user.run("""git config filter.planted.clean planted; git config filter.planted.smudge planted
                         git config core.fsmonitor planted; touch -r units/db.service .git/index""")
        self.assertEqual(self.codes(), [("SY001", "units/job.service")])
        self.assertEqual(self.codes("main HEAD"), [("SY001", "units/job.service")])
        self.assertFalse(trace.exists())
        self.user.run("git status")
        self.assertTrue(trace.exists())

    def test_submodules_and_names_that_are_not_utf8_are_named(self):
        (self.user.path / os.fsdecode(b"units/\xff.service")).write_text(MISTAKE)
        self.user.run("git clone -q . part")
        for words in ("main", "main HEAD"):
            self.assertRegex(self.review(words), "- part is not reviewed: it is a submodule\n- units/.*its name is not UTF-8")
            self.user.run("git add -A; git commit -q --allow-empty -m change")

    def test_a_tree_whose_names_lead_elsewhere_writes_nothing_there(self):
        commit = self.user.output("""
            inner=$(printf '100644 blob %s\\tplanted\\n' $(git rev-parse main:units/db.service) | git mktree)
            up=$(printf '040000 tree %s\\t..\\n' $inner | git mktree)
            git commit-tree -p main -m change $(printf '040000 tree %s\\t..\\n040000 tree %s\\t.git\\n' $up $inner | git mktree)
            """).decode().strip()
        said = self.review(f"main {commit}")
        self.assertIn("- ../../planted is not reviewed", said)
        self.assertIn("- .git/planted is not reviewed", said)

    def test_a_failure_leaves_no_copy(self):
        self.write({"units/job.service": MISTAKE})
        self.user.commit()
        self.user.run("id=$(git rev-parse HEAD:units/job.service); rm -f .git/objects/${id:0:2}/${id:2}")
        self.user.refuses("imagegen review main HEAD", "the repository lacks the content of some files", 3)
