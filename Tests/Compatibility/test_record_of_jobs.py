"""A job reads an option, refuses it, or says that it has no effect; its former spelling keeps the status of aad38e4a."""

import json
import re
import unittest

from jobs import JOBS, OPTIONS, former_line, former_results, run_all, words
from places import RECORDED, Places

# The command of each job that has left `deploy`.
COMMANDS = {
    "rollback": "rollback shop --last", "upgrade": "upgrade shop", "restart": "restart app shop",
    "install": "install shop", "restore-secret": "secrets restore shop/token", "recover-secret": "secrets recover shop/token",
    "start-anew": "secrets adopt shop",
}
# Their effect shows only at a terminal, with several fleets, or on a machine that answers. Other tests have those.
UNSEEN = {"all", "dry-run"}
UNSEEN_BY_JOB = {"install": {"yes", "pin", "kexec", "wipe", "mirror"}, "remove": {"yes"}}
# Only the new command takes these.
GAINED = {("rollback", "replace-key")}


class Jobs(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.places = Places("aad38e4a")
        cls.addClassCleanup(cls.places.close)
        cls.former = former_results(cls.places)
        cls.pairs = [(job, option) for job in JOBS for option in OPTIONS if option not in JOBS]

    def test_every_former_spelling_keeps_its_status(self):
        recorded = json.loads((RECORDED / "aad38e4a/jobs.json").read_text())
        self.assertEqual({line: status for line, (status, _) in self.former.items()}, recorded)

    def test_the_record_has_every_option_of_deploy(self):
        with self.places.directory() as directory:
            text = self.places.programs.run("IMAGEGEN_HELP=all imagegen deploy --help", directory)[1]
        own = re.findall(r"(?m)^  (?:-\w,|   ) --([a-z-]+)", text.split("Common options:")[0])
        self.assertCountEqual(own, [*OPTIONS, "variation", "overwrite-kept", "allow-key", "rebuild", "restore", "start-empty", "signatures",
                                    "set-aside", "no-start"])

    def test_every_option_is_read_refused_or_named_in_a_note(self):
        for job, option in self.pairs:
            with self.subTest(job=job, option=option):
                status, said = self.former[former_line(job, option)]
                if status == 2 or f"note: --{option} has no effect" in said:
                    self.assertIn(f"--{option}", said)
                    self.assertNotRegex(said, rf"`imagegen [^`]* --{option}\b")
                elif option not in UNSEEN | UNSEEN_BY_JOB.get(job, set()):
                    self.assertNotEqual(said, self.former[former_line(job, "")][1])

    def test_a_new_command_does_the_same_and_refuses_what_it_does_not_read(self):
        pairs = [(job, option) for job, option in self.pairs if job in COMMANDS and option != "all"]
        pairs += [(job, "") for job in COMMANDS]
        line = {pair: f"{COMMANDS[pair[0]]} {words(pair[1])}" for pair in pairs}
        now = run_all(self.places, [[line[pair] for pair in pairs if pair[0] == job] for job in COMMANDS])
        for job, option in pairs:
            with self.subTest(job=job, option=option):
                status, said = self.former[former_line(job, option)]
                if (job, option) in GAINED:
                    self.assertEqual((status, now[line[job, option]][0]), (2, now[line[job, ""]][0]))
                    continue
                expected = 2 if "has no effect" in said else status
                self.assertEqual(now[line[job, option]][0], expected, now[line[job, option]][1])
                offered = [re.findall(r"`imagegen [^`]*`", text) for text in (said, now[line[job, option]][1])]
                if expected != 2:
                    self.assertEqual(*offered)

    def test_no_message_offers_a_former_spelling(self):
        for line, (_, said) in self.former.items():
            self.assertNotRegex(said, rf"imagegen deploy [^`\n]*--({'|'.join(COMMANDS)})\b", line)


if __name__ == "__main__":
    unittest.main()
