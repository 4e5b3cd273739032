"""The installer counts the voters of each group, in a network of the test's own."""

import json
import re
import shlex

from built_node import BUNDLE, BuiltNodeCase

# Listens on each ADDRESS:PORT of its arguments, and checks the second release with the node's root as /.
CHECK = """
import os, socket, subprocess, sys
listeners = []
for address, port in (word.split(":") for word in sys.argv[1:]):
    listeners.append(socket.create_server((address, int(port))))
subprocess.run(["chroot", os.environ["NODE"], "/usr/local/bin/imagegen-install", "check", "/tmp/2.tar", "--skip", "ND035"])
"""
GROUP = "{service: %s, voters: [db1, %s]}"
LAN = "networks: {lan: {cidr: 10.77.0.0/24}}"


def at(port, *nodes, network=77):
    return [f"10.{network}.0.1{node}:{port}" for node in nodes]


class Quorums(BuiltNodeCase):
    def setUp(self):
        super().setUp()
        for number in (2, 3):
            self.write(f"nodes/db{number}.yaml", f"node: db{number}\naddresses: {{lan: 10.77.0.1{number}}}\n")

    def release(self, ports, *, groups=None, firewall=True, networks=LAN):
        """Installs a formed cluster, and builds a release that restarts its services."""
        groups = groups or {name: GROUP % (name, "db2, db3") for name in ports}
        more = f"{networks}\ngroups:\n" + "".join(f"  {name}: {text}\n" for name, text in groups.items())
        for sequence in (1, 2):
            self.build(sequence, {name: f"ports: {text}" for name, text in ports.items()}, settings=f"formed: {json.dumps(sequence > 1)}",
                       defaults=f"firewall: {json.dumps(firewall)}", more=more)
        self.install(1)
        self.user.run("cp 2.tar $NODE/tmp")

    def check(self, listeners):
        """Returns the lines about quorums."""
        script = "ip link set lo up; ip address add 10.64.0.1/10 dev lo; mount --rbind /proc $NODE/proc; python3 -c " + shlex.join([CHECK, *listeners])
        said = self.user.run(f"unshare --net --mount sh -ec {shlex.quote(script)}")
        self.assertNotIn("Traceback", said)
        self.assertNotIn("ND037", said)
        return "\n".join(re.findall(r".*\[ND038\].*(?:\n  help: .*)?", said))

    def bundle_format(self):
        return self.user.run(f"tar -xOf {BUNDLE} imagegen-bundle").strip()

    def test_voters_are_asked_at_a_port_for_clients(self):
        self.release({"db": "{db: {tcp: 7001, from: [clients]}}"})
        self.assertEqual(self.check(at(7001, 1, 2, 3)), "")
        self.assertRegex(self.check(at(7001, 1, 2)), "refused.*only 1 of 2 peers answer; group db loses its majority.*\n.* on db3$")

    def test_a_voter_may_answer_at_any_of_its_ports(self):
        self.release({"db": "{election: {tcp: 7001, from: [peers]}, client: {tcp: 7002, from: [clients]}}"})
        self.assertEqual(self.check(at(7001, 1, 2) + at(7002, 3)), "")

    def test_a_port_without_a_scope_is_open_without_a_firewall(self):
        self.release({"db": "{db: {tcp: 7001}}"}, firewall=False)
        self.assertEqual(self.check(at(7001, 1, 2, 3)), "")
        self.assertIn("refused", self.check(at(7001, 1)))
        self.assertRegex(self.check(["127.0.0.1:7001"]), "^[^\n]*warning.*cannot tell whether group db keeps its majority[^\n]*$")

    def test_voters_that_cannot_be_asked_are_not_taken_for_down(self):
        self.release({"db": "{gossip: {udp: 7001, from: [peers]}, admin: {tcp: 7002, from: [local]}, closed: {tcp: 7003}}"})
        self.assertRegex(self.check(at(7003, 1)), "^[^\n]*warning.*no TCP port at which to ask 2 of 2 peers[^\n]*$")

    def test_each_group_counts_its_own_service(self):
        self.release({"kv": "{raft: {tcp: 7001, from: [peers]}}", "pg": "{raft: {tcp: 7002, from: [peers]}}"})
        self.assertEqual(self.check(at(7001, 1, 2, 3) + at(7002, 1, 2, 3)), "")
        said = self.check(at(7001, 1, 2, 3) + at(7002, 1))
        self.assertIn("refused[ND038]: pg.service: only 0 of 2 peers answer; group pg has no majority", said)
        self.assertNotIn("kv", said)
        self.assertEqual(self.bundle_format(), "imagegen.bundle/5")

    def test_each_group_counts_its_own_nodes(self):
        for number in (2, 3, 4, 5):
            other = "pg" if number < 4 else "kv"
            self.write(f"nodes/db{number}.yaml", f"node: db{number}\naddresses: {{lan: 10.77.0.1{number}}}\nservices-: [{other}]\n")
        self.release({"kv": "{raft: {tcp: 7001, from: [peers]}}", "pg": "{raft: {tcp: 7002, from: [peers]}}"},
                     groups={"kv": GROUP % ("kv", "db2, db3"), "pg": GROUP % ("pg", "db4, db5")})
        self.assertEqual(self.check(at(7001, 1, 2, 3) + at(7002, 1, 4, 5)), "")
        self.assertEqual(re.findall("group (..)", self.check(at(7001, 1, 2, 3) + at(7002, 1, 2, 3, 4))), ["pg"])

    def test_a_member_without_a_vote_does_not_count(self):
        self.write("nodes/db4.yaml", "node: db4\naddresses: {lan: 10.77.0.14}\nmode: join\n")
        self.release({"db": "{db: {tcp: 7001, from: [clients]}}"})
        self.assertIn("only 1 of 2 peers answer", self.check(at(7001, 1, 2, 4)))

    def test_a_voter_is_asked_at_its_own_port(self):
        self.write("nodes/db3.yaml", "node: db3\naddresses: {lan: 10.77.0.13}\noverride: {db: {ports: {db: {tcp: 7003}}}}\n")
        self.release({"db": "{db: {tcp: 7001, from: [peers]}}"})
        self.assertEqual(self.check(at(7001, 1, 2) + at(7003, 3)), "")
        self.assertIn("refused", self.check(at(7001, 1, 2, 3)))
        self.assertEqual(self.bundle_format(), "imagegen.bundle/5")

    def test_a_voter_is_asked_in_the_network_of_its_port(self):
        for number in (1, 2, 3):
            self.write(f"nodes/db{number}.yaml", f"node: db{number}\naddresses: {{lan: 10.77.0.1{number}, storage: 10.78.0.1{number}}}\n")
        self.release({"db": "{db: {tcp: 7001, from: [peers], network: storage}}"},
                     networks="networks: {lan: {cidr: 10.77.0.0/24}, storage: {cidr: 10.78.0.0/24}}")
        self.assertEqual(self.check(at(7001, 1, 2, 3, network=78)), "")
        self.assertIn("refused", self.check(at(7001, 1, 2, network=78)))
