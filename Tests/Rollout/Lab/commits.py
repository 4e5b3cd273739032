"""A program that stays in its repository, with releases from git."""

from lab import HERE, NODES, LabCase

GIT = "git -c user.name=laptop -c user.email=laptop@example.org"
NAME = "static/größe e\u0301 [1].txt"


class Commits(LabCase):
    example, fleet, nodes = HERE / "team", "shop", {"node01": NODES["node01"]}

    def commit(self, text: str, second: int, options: str = "") -> str:
        return self.lab.run(f"""echo {text} >'{NAME}'; git add -A
            GIT_COMMITTER_DATE=2026-01-01T00:00:0{second}Z {GIT} commit -qm {text} {options}; git rev-parse HEAD""")[:7]

    def assert_runs(self, version: str, text: str) -> None:
        self.assertEqual((self.lab.versions(), self.lab.on("node01", f"cat '/opt/app/{NAME}'").strip()), ([version], text))

    def test_commits_and_changes_go_out_and_only_a_downgrade_leads_back(self) -> None:
        lab = self.lab
        lab.edit("fleet.yaml", "release: .*", "release: {from: git}")
        lab.edit("services/app.yaml", "program: .*", "program: {main: {source: ../.., executable: run}}")
        # The node must not judge what only lies beside the program.
        lab.run("""git init -q; rm profiles/shop/nodes/node0[23].yaml; mkdir static; printf '#!/bin/sh\\nexec sleep "$1"\\n' >run
            echo 'Set <YOUR_TOKEN>.' >README; echo '#!/usr/bin/absent' >tool; chmod +x tool; touch __init__.py""")
        first = self.commit("first", 1)
        lab.pin()
        lab.deploy()
        self.assert_runs(first, "first")

        lab.run(f"echo changed >'{NAME}'")
        self.assertNotIn("sequence", lab.deploy())
        self.assert_runs(first + "+changes", "changed")
        other = """rm -rf ../other; git clone -q --depth 1 "file://$PWD" ../other; cp -a secrets ../other
            cp profiles/shop/*.id ../other/profiles/shop; cd ../other; imagegen deploy shop"""
        self.assertIn("uncommitted changes of another checkout", lab.run(other, 1))

        self.commit("second", 2)
        lab.deploy()
        amended = self.commit("amended", 2, "--amend")
        self.assertIn(amended, lab.run("imagegen deploy shop --dry-run"))
        self.assertIn("a commit that this one does not include", lab.run(other, 1))
        lab.run("git reset -q --hard HEAD@{1}")
        third = self.commit("third", 2)
        lab.run(other + " --yes")
        self.assert_runs(third, "third")

        self.assertRegex(lab.run("git checkout -q HEAD~; imagegen deploy shop", 1), "ND003: the node runs a later commit")
        lab.run(f"git checkout -q {first}")
        lab.follow(lab.deploy(status=1), "--allow-downgrade")
        self.assert_runs(first, "first")
        lab.roll_back()
        self.assert_runs(third, "third")


SERVER = """#!/usr/bin/python3
import http.server, os
HERE = os.path.dirname(os.path.realpath(__file__))
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        is_inside = os.path.realpath("public/page").startswith(os.path.realpath("public"))
        self.send_response(200 if is_inside and os.path.exists(HERE + "/public/page") else 500)
        self.end_headers()
http.server.HTTPServer(("", 8000), Handler).serve_forever()
"""
SERVICE = """service: app
program: {main: {source: ../../app, executable: serve}}
command: [{program: main}]
working-directory: /opt/app
sandbox: {preset: application}
credentials: {admin: {secret: admin}}
ports: {web: {tcp: 8000, from: [clients]}}
health: {ready: {http: web}, steady: 0s}
"""


class Files(LabCase):
    example, fleet, nodes = HERE / "team", "shop", {"node01": NODES["node01"]}

    def commit(self, second: int) -> str:
        return self.lab.run(f"""echo {second} >NOTES; git add -A
            GIT_COMMITTER_DATE=2026-01-01T00:00:0{second}Z {GIT} commit -qm next; git rev-parse HEAD""").strip()

    def test_a_program_keeps_its_files_through_releases_that_do_not_restart_it(self) -> None:
        lab = self.lab
        lab.edit("fleet.yaml", "release: .*", "release: {from: git}")
        lab.run("git init -q; rm profiles/shop/nodes/node0[23].yaml; mkdir -p app/public; touch app/public/page app/serve; chmod +x app/serve")
        (lab.project / "app/serve").write_text(SERVER)
        (lab.profiles / "services/app.yaml").write_text(SERVICE)
        self.commit(0)
        lab.pin()
        commits = []
        for second in range(1, 7):
            commits.append(self.commit(second))
            lab.deploy()
        lab.on("node01", "imagegen-install health --timeout 1")
        self.assertEqual(lab.on("node01", "ls /var/lib/imagegen/releases | wc -l"), "5")

        lab.run(f"imagegen rollback shop {commits[4][:12]} --yes")
        self.assertEqual(lab.versions(), [commits[4][:7]])
        lab.run("imagegen secrets replace admin --yes")
        lab.deploy("--secrets-only")
        self.assertNotIn(commits[5][:12], next(line for line in lab.run("imagegen history").splitlines() if "secrets" in line))

        lab.run("sed -i s/8000/5000/ app/serve; touch app/forgotten")
        self.assertRegex(lab.deploy("--confirm-within 15s", 1), r"(?s)FL083.*switches.*listens on port 5000, not on 8000")
