"""The installer finds and runs other programs in whatever environment it was started."""

import os
import signal
import subprocess

from node import PROGRAM, NodeCase


class Programs(NodeCase):
    def health(self, probe, **how):
        """The exit status and the log of one question."""
        self.configure(ready=probe)
        words = [PROGRAM, "health", "chainfire", "--root", self.root, "--timeout", "0"]
        ran = subprocess.run(words, stderr=subprocess.PIPE, text=True, timeout=120, check=False, **how)
        return ran.returncode, ran.stderr

    def test_a_program_that_is_not_in_path_is_found_where_systems_have_it(self):
        server = self.serve((200, "ok"))
        (self.root / "curl").write_text("not a program")
        for environment in ({"PATH": "/nowhere"}, {"PATH": ""}, {}, {"PATH": str(self.root)}):
            with self.subTest(environment=environment):
                probe = {"http": f"https://127.0.0.1:{server.port}/", "body": "ok"}
                self.assertEqual(self.health(probe, env=environment)[0], 0)
                self.assertIn("false ended with 1", self.health({"command": ["false"]}, env=environment)[1])

    def test_a_program_that_is_nowhere_is_named(self):
        status, said = self.health({"command": ["no-such-program"]}, env={"PATH": "/nowhere"})
        self.assertEqual(status, 1)
        self.assertIn("cannot run no-such-program: No such file or directory", said)

    def test_a_failure_is_seen_although_the_caller_ignores_its_children(self):
        status, said = self.health({"command": ["false"]}, preexec_fn=lambda: signal.signal(signal.SIGCHLD, signal.SIG_IGN))
        self.assertEqual(status, 1)
        self.assertIn("false ended with 1", said)

    def test_a_program_gets_its_input_although_the_caller_has_none(self):
        probe = {"http": f"https://127.0.0.1:{self.serve((200, 'ok')).port}/", "body": "ok"}
        self.assertEqual(self.health(probe, preexec_fn=lambda: os.closerange(0, 2))[0], 0)
