"""An offered command works where the one that offers it does. Tests/Rollout/Lab/rehearsal.py has those of a lab."""

from project import ProjectCase

# What ends a command or a quotation in a line of shell.
TRIAL = "--secrets 'a | b; c -- d'"


class Offers(ProjectCase):
    def test_each_command_of_a_pipe_keeps_the_given_store(self):
        self.type("""rm -r profiles; printf '#!/bin/sh\\n' >server; chmod +x server; git init -q
            imagegen init profiles/shop --app ./server --port 8000 --secret API_TOKEN
            printf real | imagegen secrets set api-token; cp -a secrets 'a | b; c -- d'""")
        self.type(self.offered(self.type(f"printf 'trial\\nnote\\n' | imagegen secrets set api-token {TRIAL}"), "sed"))
        self.assertEqual(self.type("imagegen secrets show api-token"), "real")
        self.assertEqual(self.type(f"imagegen secrets show api-token {TRIAL}"), "trial")

    def test_the_given_directories_are_in_messages_and_not_in_results(self):
        self.edit("fleet.yaml", "token: {kind: hex32}", "token: {kind: given}")
        self.type("imagegen build shop")
        self.assertIn(TRIAL, self.offered(self.type(f"imagegen build shop --out other {TRIAL}"), "secrets"))
        self.type("diff -r out/shop other/shop")

    def test_both_ways_out_of_a_directory_without_profiles_work(self):
        said = self.type("mkdir project; mv profiles project; imagegen check", 1)
        self.assertIn("go to the directory that has profiles", said)
        self.type("cd project; imagegen check")
        self.type(f"{self.offered(said, 'init')}; imagegen check")
