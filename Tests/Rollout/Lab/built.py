"""A program that a build step makes, and a directory of pages, from one commit to the next."""

from lab import LabCase

SERVICE = """service: app
program: {main: {source: ../../app, build: {command: [sh, make], output: main}}}
command: [{program: main}, {file: pages}]
files: {pages: {source: ../../pages}}
credentials: {token: {secret: token}}
health: {steady: 0s}
"""
# Like many a compiler, it does not give the same bytes twice.
MAKE = """[ ! -e broken ] || exit 2
printf '#!/bin/sh\\n# %s\\nSEEN="%s $(cat "$1/index")" exec sleep infinity\\n' "$$" "$(cat word)" >main
"""
COMMIT = "git add -A && git -c user.name=Operator -c user.email=operator@example.org commit -qm Change"


class Built(LabCase):
    example, nodes = "Tests/Rollout/Lab/shop", {"web1": "10.77.0.11"}

    def seen(self) -> str:
        return self.lab.on("web1", "sed -zn 's/^SEEN=//p' /proc/$(systemctl show -P MainPID app)/environ | tr -d '\\0'")

    def test_a_commit_and_deploy_ship_what_the_step_makes_of_that_commit(self) -> None:
        lab = self.lab
        lab.run("git init -q; mkdir app pages; echo one >app/word; echo first >pages/index; printf '/*\\n!/app\\n!/pages\\n!/profiles\\nmain\\n' >.gitignore")
        lab.run("cd profiles/shop; rm nodes/web[234].yaml services/*; sed -i '/firewall/d; s/^release:.*/release: {from: git}/' fleet.yaml")
        lab.edit("fleet.yaml", r"\[web, queue\]", "[app]")
        (lab.profiles / "services/app.yaml").write_text(SERVICE)
        (lab.profiles.parents[1] / "app/make").write_text(MAKE)
        lab.run("echo 'secrets: {token: {kind: password}}' >>profiles/shop/fleet.yaml; " + COMMIT)
        lab.pin()
        lab.run(COMMIT)
        lab.deploy()
        self.assertEqual(self.seen(), "one first")

        lab.run("echo second >pages/index; " + COMMIT)
        self.assertNotIn("building app.main", lab.deploy())
        lab.run("echo two >app/word; " + COMMIT)
        self.assertIn("building app.main", lab.deploy())
        self.assertEqual(self.seen(), "two second")

        said = lab.deploy("--rebuild")
        self.assertRegex(said, r"(?s)restarts app.*the same commit was built to other bytes.*/opt/app/main")
        release = lab.state("web1")["active"]
        lab.run("touch app/broken; " + COMMIT)
        self.assertIn("FL088", lab.deploy(status=1))
        self.assertEqual((lab.state("web1")["active"], self.seen()), (release, "two second"))
        lab.run("imagegen secrets replace token")
        self.assertIn("with new secrets", lab.deploy("--secrets-only"))
