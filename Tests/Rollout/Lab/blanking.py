"""A planted value, which programs on a node print in many forms."""

import base64
import json
import urllib.parse

from lab import HERE, NODES, LabCase

VALUE = "qz7planted \"va/l'ue\" +%&é\\xk4w"
FORMS = [VALUE, urllib.parse.quote(VALUE, safe=""), urllib.parse.quote_plus(VALUE), json.dumps(VALUE)[1:-1], repr(VALUE.encode())[2:-1],
         base64.b64encode(VALUE.encode()).decode(), base64.b64encode(f"app:{VALUE}".encode()).decode()[6:-4], VALUE.encode().hex()]
TELL = """#!/usr/bin/python3
import base64, json, os, sys, time, urllib.parse
value = os.environ["TOKEN"]
if sys.argv[1] == "idle":
    time.sleep(1e6)
for stream in (sys.stdout, sys.stderr):
    for form in (value, urllib.parse.quote(value, safe=""), json.dumps({"url": urllib.parse.quote_plus(value), "token": value}),
                 value.encode(), base64.b64encode(value.encode()).decode(), base64.b64encode(b"app:" + value.encode()).decode(),
                 value.encode().hex()):
        print("told", form, file=stream, flush=True)
    print("split", value[:9], end="", file=stream, flush=True)
    time.sleep(0.3)
    print(value[9:], file=stream, flush=True)
sys.exit(int(sys.argv[1]))
"""
SERVICE = """service: app
description: release 1
program: {main: {source: ../../app, executable: tell}}
command: [{program: main}, idle]
sandbox: {preset: application}
start: {restart-delay: 100ms}
health: {steady: 2s}
credentials: {token: {secret: token}}
environment: {TOKEN: {secret-value: token}}
tasks:
  tell: {script: /opt/app/tell "$1", environment: {TOKEN: {secret-value: token}}}
"""


class Blanking(LabCase):
    example, fleet, nodes = HERE / "team", "shop", {"node01": NODES["node01"]}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        lab = cls.lab
        (lab.project / "app").mkdir()
        (lab.project / "app/tell").write_text(TELL)
        (lab.profiles / "services/app.yaml").write_text(SERVICE)
        (lab.directory / "value").write_text(VALUE)
        lab.program("hook", 'cat >>"$LAB/told"').rename(lab.profiles / "hook")
        lab.edit("fleet.yaml", "secrets:", "rollout: {after: ./hook}\nsecrets:\n  token: {kind: given}")
        lab.run("git init -q; chmod +x app/tell; git add app; rm profiles/shop/nodes/node0[23].yaml; echo first-value | imagegen secrets set token")
        lab.pin()
        lab.deploy()
        lab.run("imagegen secrets set token <$LAB/value")

    def setUp(self):
        (self.lab.profiles / "services/app.yaml").write_text(SERVICE)

    def assert_blanked(self, said):
        self.assertIn("[secret]", said)
        for part in ["qz7planted", "xk4w", *(form[:12] for form in FORMS), *(form[-10:] for form in FORMS)]:
            self.assertNotIn(part, said)

    def failure(self, old, new):
        self.lab.next_version()
        self.lab.edit("services/app.yaml", old, new)
        return self.lab.deploy(status=1) + self.lab.deploy("--format json", 1) + (self.lab.directory / "told").read_text()

    def test_1_a_crash_with_a_value_that_the_node_then_drops(self):
        self.assert_blanked(self.failure("idle", "'1'"))
        keyless = "mkdir -p $LAB/keyless/shop; cp secrets/shop/known_hosts $LAB/keyless/shop; imagegen logs -n all --secrets $LAB/keyless"
        self.assert_blanked(self.lab.run(keyless) + self.lab.run(keyless + " --format json"))
        self.assertIn(VALUE, self.lab.run(keyless + " --show-secrets"))

    def test_2_validate_and_a_task_of_a_rollout(self):
        self.assert_blanked(self.failure("tasks:", "validate: [/opt/app/tell, '1']\ntasks:"))
        self.setUp()
        said = self.failure("tasks:", "tasks:\n  migrate: {script: /opt/app/tell 1, when: before-rollout, environment: {TOKEN: {secret-value: token}}}")
        self.assert_blanked(said)
        self.assertIn("split [secret]", said)

    def test_3_run_keeps_its_output_and_blanks_its_errors(self):
        lab = self.lab
        lab.next_version()
        lab.deploy()
        self.assert_blanked(lab.run("imagegen run node01 tell -- 3 >$LAB/output", 1))
        self.assertIn(VALUE, (lab.directory / "output").read_text())
        lab.run("""(head -c 3000000 /dev/urandom; cat $LAB/value) >$LAB/dump; imagegen run node01 -c cat <$LAB/dump | cmp - $LAB/dump
            imagegen ssh node01 -- cat /etc/imagegen/secrets/token | cmp - $LAB/value""")

    def test_4_a_node_whose_installer_cannot_blank_borrows_one(self):
        lab = self.lab
        lab.on("node01", """cd /usr/local/bin; mv imagegen-install later
            printf '#!/bin/sh\\n[ "$1" != blank ] || exit 2\\nexec later "$@"\\n' >imagegen-install; chmod +x imagegen-install""")
        self.assert_blanked(lab.run("imagegen logs -n all"))
        self.assertEqual(lab.run("echo input | imagegen run node01 -c 'umask; cat; cat /etc/imagegen/secrets/token >&2'").split(),
                         ["0022", "input", "[secret]"])
