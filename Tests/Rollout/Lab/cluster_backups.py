"""Backups of the manual's etcd cluster, under writes. Each host saves to a repository of its own."""

import contextlib
import json
import os
import re

from backups import BackupCase
from hosts import retarget
from lab import NODES, ROOT, Lab, eventually, offered_command
from projects import COMMIT
from witness import PlainEtcd, Witness, works

CLUSTERS = (ROOT / "docs/operating/clusters.md").read_text()
BACKUPS = (ROOT / "docs/apps/backups.md").read_text()
RESTORE_MAJORITY, REJOIN_OTHERS = re.findall("(?s)```sh\n(.*?)```", BACKUPS.split("## Restore a whole cluster")[1].split("\n## ")[0])
NOTES = """service: notes
program: {sh: {path: /bin/sh}}
command: [{program: sh}, -ec, 'touch "$STATE_DIRECTORY/started"; exec sleep infinity']
user: notes
state: {data: 1MiB}
health: {steady: 0s}
"""


class ReadinessWitness(Witness):
    """Counts the voters that are ready, and not only those that listen."""

    def connect(self, address):
        # A request that was sent during a change of leader is lost, so a second one decides.
        if not works(self.ask, address):
            self.ask(address)

    def ask(self, address):
        with contextlib.closing(self.client.connect(address, 10)) as server:
            server.request("GET", "/health")
            if server.getresponse().status != 200:
                raise OSError("not ready")

    def count(self):
        while not self.stopped.wait(0.2):
            self.fewest = min(self.fewest, sum(works(self.connect, address) for address in self.addresses))


class ClusterCase(BackupCase):
    def form(self):
        """Deploys the cluster with a backup as the messages say, and declares it formed."""
        self.write_cluster()
        self.configure(re.search("(?s)PR151.*?`(STOP: .*?)`", self.type("! imagegen check"))[1])
        self.start_cluster()
        self.declare_formed()
        self.assertNotRegex(self.type("imagegen lab deploy registry --yes"), "PR145|PR15|leaves the backup")

    def write_cluster(self, version="0.6.0"):
        """Writes the manual's cluster, with a `version` that the program under test accepts."""
        self.repository("")
        self.profiles = self.project / "profiles/registry"
        self.write(dict(re.findall(r"(?s)```yaml\n# profiles/registry/(\S+)\n(.*?)```", CLUSTERS)) | {"services/notes.yaml": NOTES})
        for section in "Add a node", "Remove a node":
            self.append("services/kv.yaml", re.search(f"(?s)## {section}\n.*?```yaml\n(.*?)```", CLUSTERS)[1])
        retarget(self.profiles)
        self.type(f"sed -i 's/imagegen: [0-9.]*/imagegen: {version}/' profiles/registry/fleet.yaml")
        secrets = re.findall("  backup-.*", self.type("imagegen init profiles/registry --backup"))
        self.append("fleet.yaml", "\n".join(["secrets:", *secrets]))
        self.replace("services/kv.yaml", "2379, from: [peers]", "2379, from: [clients]")
        self.replace("fleet.yaml", "[kv]", "[kv, notes, backup]")

    def start_cluster(self):
        self.start_hosts()
        self.type("imagegen lab deploy registry --yes --start-empty")
        for node in NODES:
            self.type(f"imagegen lab run {node} restic -- init")
        self.etcd = PlainEtcd()

    def append(self, file, text):
        self.write({file: f"{(self.profiles / file).read_text()}{text}\n"})

    def replace(self, file, old, new):
        text = (self.profiles / file).read_text()
        self.assertIn(old, text)
        self.write({file: text.replace(old, new)})
        self.type(COMMIT)

    def configure(self, line):
        text = re.sub(f"(?m)^  {line.split(':')[0]}: .*\n", "", (self.profiles / "services/backup.yaml").read_text())
        self.write({"services/backup.yaml": text.replace("environment:\n", f"environment:\n  {line}\n")})
        self.type(COMMIT)

    def declare_formed(self):
        self.replace("fleet.yaml", "name: registry,", "name: registry, formed: true,")

    def start_hosts(self):
        """Also moves this process into the hosts' network."""
        process = json.loads(self.type("imagegen lab up --format json 2>/dev/null"))["process"]
        self.addCleanup(Lab.enter, os.open("/proc/self/ns/net", os.O_RDONLY))
        Lab.enter(os.open(f"/proc/{process}/ns/net", os.O_RDONLY))

    def replace_hosts(self, *nodes):
        for node in nodes:
            self.type(f"imagegen lab exec --on {node} -- tar -cC /var/backups restic >../{node}.tar")
        self.type(f"imagegen lab down {' '.join(nodes)}")
        self.start_hosts()
        for node in nodes:
            self.type(f"imagegen lab exec --on {node} -- tar -xC /var/backups <../{node}.tar")

    def start_witness(self):
        witness = ReadinessWitness(self.etcd, NODES.values(), 2379)
        self.addCleanup(witness.stop)
        eventually(lambda: witness.written)
        return witness

    def start_job(self, node):
        self.on("systemctl start --no-block backup-save", node)

    def end_job(self, node):
        """Returns the result of the node's job, and what it has logged."""
        eventually(lambda: self.on("systemctl list-jobs --no-legend backup-save.service", node) == "", 600)
        return self.on("systemctl show --value -p Result backup-save", node), self.on("journalctl -o cat -u backup-save", node)

    def restic(self, node, arguments):
        return self.type(f"imagegen lab run {node} restic -- {arguments} 2>/dev/null")

    def tags(self, node):
        return [" ".join(sorted(snapshot["tags"])) for snapshot in json.loads(self.restic(node, "snapshots --json"))]


class LostCluster(ClusterCase):
    def test_every_night_has_the_data_and_the_manual_brings_it_back(self):
        self.form()
        witness = self.start_witness()
        # The first night follows a power cut, after which all jobs start together.
        for night in [list(NODES)], [[node] for node in NODES]:
            acknowledged = set(witness.written)
            for nodes in night:
                for node in nodes:
                    self.start_job(node)
                for node in nodes:
                    result, log = self.end_job(node)
                    self.assertEqual(result, "success", log)
                    self.assertIn("/var/lib/kv/member/snap/db", self.restic(node, "ls latest"))
        witness.stop()
        self.assertEqual(witness.fewest, 2)
        self.assertEqual([self.tags(node) for node in NODES], [["complete"] * 2] * 3)

        self.replace_hosts(*NODES)
        refusal = self.type("! imagegen lab deploy registry --restore --yes")
        self.assertRegex(refusal, "(?s)RO200.*Restore a whole cluster")
        self.replace("fleet.yaml", "formed: true", re.search("without the data, set `(.*?)`", refusal)[1])
        self.type(offered_command(refusal, "--start-empty").replace("--yes", "--dry-run"))
        self.replace("fleet.yaml", " formed: false,", "")
        self.assertRegex(self.type("! imagegen lab deploy registry --restore --dry-run"), "(?s)RO201.*restore only 2 voters")
        self.assertNotIn("RO201", self.type(RESTORE_MAJORITY.replace("imagegen", "imagegen lab").strip() + " --dry-run"))
        self.follow(RESTORE_MAJORITY)
        self.assertRegex(self.type("! imagegen lab deploy node01 --restore --dry-run"), "(?s)RO201.*set `formed: true`")
        self.declare_formed()
        self.replace("fleet.yaml", "voters:", "leader: node02, voters:")
        self.follow(REJOIN_OTHERS.replace("remove node01", "remove node01 --yes"))
        self.etcd.put(NODES["node01"], 0, 30)
        restored = [self.etcd.numbers(address) for address in NODES.values()]
        self.assertEqual(restored, [restored[0]] * 3)
        self.assertEqual(acknowledged - restored[0], set())
        self.assertIn("saved snapshot", self.type("imagegen lab run node01 save"))


class AcceptedOutage(ClusterCase):
    def test_a_voter_of_a_group_in_interrupt_stops_although_another_is_down(self):
        self.form()
        self.configure("INTERRUPT: kv")
        self.type("imagegen lab deploy registry --yes")
        self.on("systemctl stop kv", "node02")
        self.start_job("node01")
        result, log = self.end_job("node01")
        self.assertEqual((result, self.tags("node01")), ("success", ["complete"]), log)
        self.assertIn("/var/lib/kv/member/snap/db", self.restic("node01", "ls latest"))


class MissingVoter(ClusterCase):
    def test_a_voter_that_the_group_needs_keeps_running(self):
        self.form()
        # The voters now stop only because they require the unit.
        self.append("services/kv.yaml", "requires: [notes]")
        self.configure("STOP: notes")
        self.configure("WAIT: 20")
        self.assertNotRegex(self.type("imagegen lab deploy registry --yes"), "PR145|PR15")
        self.on("""printf '#!/bin/sh\\n[ "$2" != backup ] || [ -e /run/go ] || { touch /run/reading; until [ -e /run/go ]; do sleep 1; done; }
            exec /usr/bin/restic "$@"' >/usr/local/bin/restic; chmod +x /usr/local/bin/restic""", "node01")
        self.start_job("node01")
        eventually(lambda: self.on("ls /run", "node01").split().count("reading"), 300)
        self.assertFalse(works(self.etcd.put, NODES["node01"], 1))

        # A second voter fails during the backup, so the first returns before restic has finished.
        self.on("systemctl stop kv", "node02")
        eventually(lambda: works(self.etcd.put, NODES["node01"], 1))
        start = self.on("systemctl show -p InvocationID kv; touch /run/go", "node01")
        result, log = self.end_job("node01")
        self.assertEqual((result, self.tags("node01")), ("exit-code", ["consistent partial"]), log)
        self.assertRegex(log, "(?s)notes was not stopped, because kv would have lost its majority: node02 does not answer.*lacks")
        self.assertEqual(self.on("systemctl show -p InvocationID kv", "node01"), start)
        self.assertNotIn("/var/lib/kv/", self.restic("node01", "ls latest"))

        # A voter that listens is not enough.
        self.on("systemctl start kv; systemctl kill --signal STOP kv", "node02")
        self.assertIn("node02 is not ready", self.type("! imagegen lab run node01 save"))
        self.on("systemctl kill --signal CONT kv", "node02")
        self.configure("WAIT: 300")
        self.type("imagegen lab deploy registry --yes")
        self.assertIn("saved snapshot", self.type("imagegen lab run node01 save"))


class ReplacedMember(ClusterCase):
    def test_it_rejoins_empty_and_its_other_data_is_restored(self):
        self.form()
        self.on("touch /var/lib/notes/newer", "node03")
        self.type("imagegen lab run node03 save")

        # etcd removes no member until the others have been connected for five seconds.
        self.type("sleep 10; imagegen lab remove node03 --yes")
        self.replace_hosts("node03")
        said = self.type("imagegen lab deploy registry --restore --yes")
        self.assertEqual(re.findall("restores (/\\S+)", said), ["/var/lib/notes"])
        self.on("test -e /var/lib/notes/newer", "node03")
        self.assertIn("saved snapshot", self.type("imagegen lab run node03 save"))

        # A member's directory stays in the backup when the job no longer stops the member.
        self.configure('STOP: ""')
        self.type("echo 'safe-to-copy: true' >>profiles/registry/services/kv.yaml")
        for skipped in ["/var/lib/notes"], ["/var/lib/kv", "/var/lib/notes"]:
            self.configure(f"SKIP: {' '.join(skipped)}")
            plan = self.type("imagegen lab deploy registry --dry-run")
            self.assertEqual(re.findall(r"(\S+) leaves the backup", plan), skipped)
