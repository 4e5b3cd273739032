"""The example of Patroni, etcd and HAProxy, under writes."""

import contextlib
import re
import signal

from lab import eventually, figure
from stack_case import StackCase
from stack_clients import Postgres, Writer
from witness import works

NODES = {"pg1": "10.77.0.31", "pg2": "10.77.0.32", "pg3": "10.77.0.33"}
PROXY = 5000


class Cluster(StackCase):
    fleet, nodes = "patroni", NODES

    def connect(self, node="pg1", password=None):
        connection = Postgres(self.network.connect(NODES[node], PROXY))
        try:
            connection.log_in("postgres", password or self.secret("superuser"))
        except OSError:
            connection.close()
            raise
        return connection

    def ask(self, statement, node="pg1"):
        with contextlib.closing(self.connect(node)) as connection:
            return connection.ask(statement)

    def everywhere(self, statement):
        """At the consoles: the servers let only their own network in."""
        return [self.stack.on(node, f"cd /; runuser -u postgres -- psql -tAc '{statement}'") for node in NODES]

    def primary(self):
        """With its timeline, which every promotion raises by one."""
        [node] = [node for node, replica in zip(NODES, self.everywhere("select pg_is_in_recovery()"), strict=True) if replica == "f"]
        return node, int(self.ask("select pg_walfile_name(pg_current_wal_lsn())", node)[0][:8], 16)

    def deploy_under_writes(self, name, command="deploy"):
        """Each acknowledged number has to reach every node."""
        with Writer(self.connect, lambda connection, number: connection.ask(f"insert into numbers values ({number})")) as writer:
            said = self.stack.type(f"imagegen lab {command} patroni --yes")
        self.assertEqual(writer.lost(self.ask("select * from numbers")), set())
        eventually(lambda: not any(writer.lost(rows.split()) for rows in self.everywhere("select * from numbers")))
        figure(f"patroni-{name}-writes", len(writer.acknowledged))
        figure(f"patroni-{name}-longest-pause-ms", writer.longest_pause_ms)
        return said

    def restarts_with_one_switchover(self, name, command="deploy"):
        (former, timeline), starts = self.primary(), self.starts("patroni")
        said = self.deploy_under_writes(name, command)
        self.assertEqual(self.starts("patroni") & starts, set())
        primary, now = self.primary()
        self.assertEqual(now, timeline + 1, said)
        self.assertEqual(re.findall(r"(\w+): has handed db over to (\w+)", said), [(former, primary)])
        for node in NODES:
            journal = self.stack.on(node, "journalctl --unit patroni --output cat")
            self.assertIn("INFO: no action", journal)
            self.assertNotIn("pg_rewind", journal)

    def test_1_every_proxy_leads_to_the_primary_which_takes_only_the_password(self):
        for node in NODES:
            eventually(lambda node=node: works(self.ask, "create table if not exists numbers (number bigint)", node))
        with self.assertRaisesRegex(OSError, "password authentication failed"):
            self.connect(password="/run/credentials/patroni.service/superuser")
        # Large enough for the JIT compiler, which a sandbox can break.
        self.assertEqual(self.ask("select sum(i) from generate_series(1, 9000000) i"), ["40500004500000"])
        self.assertIn("nothing to do", self.stack.deploy())

    def test_2_work_mem_arrives_without_a_restart_or_a_failover(self):
        def state():
            return self.primary(), self.starts("patroni"), self.everywhere("select pg_postmaster_start_time()")

        before = state()
        self.stack.release(("services/db.yaml", "work_mem: 4MB", "work_mem: 8MB"))
        self.deploy_under_writes("reload")
        eventually(lambda: self.everywhere("show work_mem") == ["8MB"] * 3)
        self.assertEqual(state(), before)

    def test_3_a_restart_causes_one_switchover(self):
        self.restarts_with_one_switchover("restart", "restart db")

    def test_4_so_does_a_release_that_changes_the_unit(self):
        self.stack.release(("services/db.yaml", "\nports:", "\nlimits: {nofile: 8192}\nports:"))
        self.restarts_with_one_switchover("release")

    def test_5_a_node_that_is_elected_during_the_rollout_goes_last(self):
        run = self.stack.start("exec imagegen lab restart db patroni --yes").until(": restarts").signal(signal.SIGSTOP)
        first, second, third = re.findall(r"^ +(pg\d) .*restarts", run.log.read_text(), re.MULTILINE)
        self.stack.on(third, f"patronictl -c /etc/patroni/config.yml switchover --leader {third} --candidate {second} --force")
        # The firewall admits only peers to Patroni's API.
        fetch = f"import urllib.request; print(urllib.request.urlopen('http://{NODES[second]}:8008/primary').status)"
        eventually(lambda: self.stack.on(third, f'no_proxy="*" python3 -c "{fetch}"', None) == "200")
        said = run.signal(signal.SIGCONT).end()
        self.assertEqual(re.findall(r"(\w+): restarts", said), [first, third, second])
        self.assertEqual(re.findall(r"(\w+): has handed", said), [second])

    def test_6_a_primary_that_cannot_hand_over_is_left_alone(self):
        self.stack.release(("services/db.yaml", "nofile: 8192", "nofile: 4096"), ("services/db.yaml", "--force", "--no-such-option"))
        before, starts = self.primary(), self.starts("patroni")
        said = self.stack.deploy(status=1)
        self.assertRegex(said, r"error.*db\.step-down")
        self.assertEqual((self.primary(), len(self.starts("patroni") & starts)), (before, 1))
        self.stack.release(("services/db.yaml", "--no-such-option", "--force"))
        self.stack.follow(said, "deploy")
        self.assertEqual((self.primary()[1], self.starts("patroni") & starts), (before[1] + 1, set()))
