"""The job `review` of the example workflow."""

import pathlib

import yaml
from project import MISTAKE, ReviewCase

WORKFLOW = pathlib.Path(__file__).resolve().parents[3] / "docs/examples/lint-units.yml"


class Workflow(ReviewCase):
    def job(self, status):
        """Runs the steps after the installation, and returns the summary."""
        steps = [step["run"] for step in yaml.safe_load(WORKFLOW.read_text())["jobs"]["review"]["steps"] if "run" in step]
        summary = self.root / "summary.md"
        summary.write_text("")
        self.user.environment |= {"GITHUB_BASE_REF": "main", "GITHUB_STEP_SUMMARY": str(summary), "NUMBER": "7",
                                  "RUNNER_TEMP": str(self.root)}
        self.user.run("git update-ref refs/remotes/origin/main main")
        for step, expected in zip(steps[1:], (status, 0, 0), strict=True):
            self.user.run(step, expected)
        return summary.read_text()

    def test_it_comments_only_when_there_is_something_to_say(self):
        posted = self.stand_in("gh")
        self.assertEqual(self.job(0), "")
        self.assertFalse(posted.exists())
        self.write({"units/job.service": MISTAKE})
        self.user.commit()
        self.assertRegex(self.job(1), "^### 1 new error\n- error SY001")
        self.assertTrue(posted.exists())
