"""A Debian node that gets another name."""

import re

from lab import NODES, LabCase

FLEET = """fleet: {schema: 1, name: bare, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks: {lan: {cidr: 10.77.0.0/24}}
secrets: {data-key: {kind: key32, per: node}}
defaults: {target: {distribution: debian, version: "%s"}}
"""
SERVICE = """service: app
program: {main: {path: /bin/sleep}}
command: [{program: main}, infinity]
credentials: {key: {secret: data-key}}
"""


class Rename(LabCase):
    example, nodes = "Tests/Rollout/Lab/fleets/bare", {"node01": NODES["node01"]}

    def test_a_renamed_node_keeps_its_secrets_after_the_offered_step(self):
        lab = self.lab
        (lab.profiles / "services").mkdir(exist_ok=True)
        (lab.profiles / "services/app.yaml").write_text(SERVICE)
        (lab.profiles / "fleet.yaml").write_text(FLEET % self.debian)
        lab.edit("nodes/node01.yaml", r"\Z", "services: [app]\n")
        lab.pin()
        lab.deploy()
        secrets = lab.on("node01", "sha256sum /etc/imagegen/secrets/*")

        lab.run("mv profiles/bare/nodes/{node01,db}.yaml; mv secrets/bare/{node01,db}")
        lab.edit("nodes/db.yaml", "node01", "db")
        version = lab.next_version()
        output = lab.deploy(f"--pin db={lab.fingerprint('node01')}", 1)
        self.assertIn("belongs to bare/node01", output)
        lab.on("node01", re.search("`(echo [^`]*)`", output)[1])
        lab.deploy()
        self.assertEqual(lab.versions(), [version])
        self.assertEqual(lab.on("node01", "sha256sum /etc/imagegen/secrets/*"), secrets)
        lab.run("imagegen status")
