"""A release whose service would lose the files in its HOME is refused, and the printed edit keeps them."""

import re

import nixos_apps
from lab import LabCase

# It adds a line to a file in its home at each start.
NOTES = """service: notes
program: {sh: {path: /usr/bin/sh}}
command: [{program: sh}, -ec, 'echo started >>"$HOME/starts"; exec sleep infinity']
health: {steady: 0s}
"""
IDLE = NOTES.replace('echo started >>"$HOME/starts"; ', "")
DATA, CACHE_FIRST = "state: {data: {path: %s}}\n", "state: {cache: {path: %s-cache}, data: {path: %s}}\n"


def printed_line(said: str) -> str:
    """The line that a refusal says to add."""
    return re.search(r"to keep them, add `([^`]*)`", said)[1] + "\n"


class Homes(LabCase):
    """Each test has a service of its own, on the same node."""

    example, fleet, nodes = "Tests/Rollout/Lab/fleets/notes", "shop", {"web1": "10.77.0.11"}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        (cls.lab.profiles / "nodes/web2.yaml").unlink()
        cls.lab.pin()

    def deploy(self, name, text, options="", status=0):
        (self.lab.profiles / f"services/{name}.yaml").write_text(text.replace("notes", name).replace("%s", name))
        self.lab.edit("nodes/web1.yaml", "services: .*", f"services: [{name}]")
        self.lab.next_version()
        return self.lab.deploy(options, status)

    def begin(self, name, text):
        self.deploy(name, text, "--start-empty")

    def refused(self, name, text):
        """What a release says that is refused before the switch."""
        before = self.lab.versions()
        said = self.deploy(name, text, status=1)
        self.assertIn("error[RO202]", said)
        self.assertEqual(self.lab.versions(), before)
        return said

    def starts(self, home):
        return int(self.lab.on("web1", f"wc -l <{home}/starts"))

    def test_a_new_first_state_needs_the_printed_line_and_a_rollback_needs_nothing(self):
        self.begin("notes", NOTES + "user: notes\n" + DATA)
        reordered = NOTES + "user: notes\n" + CACHE_FIRST
        line = printed_line(self.refused("notes", reordered))
        self.assertEqual(line, "environment: {HOME: /var/lib/notes}\n")
        self.deploy("notes", reordered + line)
        self.assertEqual(self.starts("/var/lib/notes"), 2)
        self.refused("notes", reordered)
        said = self.deploy("notes", reordered, "--start-empty")
        self.assertIn("the HOME of notes moves from /var/lib/notes to /var/lib/notes-cache", said)
        self.assertEqual(self.starts("/var/lib/notes-cache"), 1)
        self.assertIn("the HOME of notes moves from /var/lib/notes-cache to /var/lib/notes", self.lab.roll_back())
        self.assertEqual(self.starts("/var/lib/notes"), 3)
        said = self.refused("notes", reordered)
        self.assertIn("the other files that are in /var/lib/notes-cache", said)
        self.assertNotIn("copy them", said)

    def test_the_printed_edit_fits_the_variables_that_the_service_has(self):
        self.lab.edit("fleet.yaml", r"\Z", "secrets: {token: {kind: hex32}}\n")
        self.lab.run("imagegen secrets shop")
        vault = NOTES + "user: vault\ncredentials: {token: {secret: token}}\nenvironment: {TOKEN: {secret-value: token}}\n"
        self.begin("vault", vault + DATA)
        self.assertIn("add `HOME: /var/lib/vault` to the `environment`", self.refused("vault", vault + CACHE_FIRST))
        raw = vault + CACHE_FIRST + "unit: {Service: {Environment: HOME=/var/lib/vault-cache}}\n"
        self.assertIn("write `HOME=/var/lib/vault` in the `Environment`", self.refused("vault", raw))
        self.deploy("vault", raw.replace("HOME=/var/lib/vault-cache", "HOME=/var/lib/vault"))
        self.assertEqual(self.starts("/var/lib/vault"), 2)

    def test_each_instance_of_a_dynamic_user_keeps_its_own_home(self):
        worker = NOTES + "instances: [a, b]\n"
        self.begin("worker", worker + DATA)
        said = self.refused("worker", worker + CACHE_FIRST)
        self.deploy("worker", worker + CACHE_FIRST + printed_line(said))
        self.assertEqual([self.starts(f"/var/lib/worker/{instance}") for instance in "ab"], [2, 2])

    def test_the_home_of_an_account_counts_once_it_has_more_than_the_skeleton(self):
        self.lab.on("web1", "touch /etc/skel/.profile; useradd --system --create-home --home-dir /srv/forge forge")
        forge = IDLE + "user: forge\nwrites: [/srv/forge]\n"
        self.begin("forge", forge)
        self.deploy("forge", forge + DATA)
        self.deploy("forge", forge)
        self.lab.on("web1", "mkdir /srv/forge/.ssh; touch /srv/forge/.ssh/id")
        self.assertIn("/srv/forge", self.refused("forge", forge + DATA))
        self.lab.on("web1", "cp -a /srv/forge/. /var/lib/forge")
        self.deploy("forge", forge + DATA)

    def test_a_home_that_the_sandbox_hides_was_never_in_use(self):
        self.lab.on("web1", "useradd --create-home ada; touch /home/ada/letter")
        self.begin("letters", IDLE + "user: ada\n")
        self.deploy("letters", IDLE + "user: ada\n" + DATA)

    def test_a_variable_in_an_environment_file_is_a_home_too(self):
        def with_home(path):
            return NOTES + "user: mail1\n" + CACHE_FIRST + f"environment-file: {{path: /etc/mail1.env, entries: {{HOME: {path}}}}}\n"

        self.begin("mail1", with_home("/var/lib/mail1"))
        self.assertIn("`HOME: /var/lib/mail1`", self.refused("mail1", with_home("/var/lib/mail1-cache")))
        self.deploy("mail1", with_home("/var/lib/mail1") + "description: the same home\n")
        self.assertEqual(self.starts("/var/lib/mail1"), 2)


class NixOSHome(nixos_apps.AppCase):
    def test_a_new_first_state_needs_the_printed_line(self):
        self.lab.on("one", "touch /var/lib/shop/key")
        self.lab.edit("services/shop.yaml", "state: {", "state: {cache: {path: shop-cache}, ")
        said = self.deploy("touch public/page", status=1)
        self.assertIn("error[RO202]", said)
        self.lab.edit("services/shop.yaml", r"\Z", printed_line(said))
        self.lab.deploy()
        self.assertIn("HOME=/var/lib/shop", self.lab.on("one", "systemctl show -P Environment shop").split())
