"""The first boot's verbs against servers on loopback that fail as real ones do: exit statuses, log lines, markers.

Each test has a node's root and servers of its own, on ports that the kernel chose.
"""

import json
import os
import pathlib
import signal
import subprocess
import time
import unittest

from node import PROGRAM, STATE, NodeCase
from servers import NameServer, Server, openssl


class FirstBoot(NodeCase):
    # Joining

    def test_a_node_joins_once(self):
        leader = self.serve((201, "{}"))
        self.configure(f"https://127.0.0.1:{leader.port}/")
        status, said, _, lines = self.run_step("join", "chainfire")
        self.assertEqual((status, said), (0, ["INFO Successfully joined cluster"]))
        self.assertEqual((lines[0]["service"], lines[0]["operation"]), ("chainfire", "cluster-join"))
        self.assertEqual(leader.requests, [("POST", "/admin/member/add", '{"id":"node04"}')])
        self.assert_marked("chainfire-joined")
        before = self.marker("chainfire-joined")
        # After a reboot, and by hand: nobody is asked again.
        for verb in ("join", "bootstrap"):
            status, said, _, _ = self.run_step(verb, "chainfire")
            self.assertEqual((status, said), (2, ["WARN Node already member of cluster (marker .chainfire-joined)"]))
        self.assertEqual((len(leader.requests), self.marker("chainfire-joined")), (1, before))

    def test_who_is_a_member_already_is_marked(self):
        self.configure(f"https://127.0.0.1:{self.serve((409, '{}')).port}")
        status, said, _, _ = self.run_step("join", "chainfire")
        self.assertEqual((status, said), (2, ["WARN Node already member of cluster (HTTP 409)"]))
        self.assert_marked("chainfire-joined")

    def test_leaders_that_do_not_help(self):
        gone = f"https://127.0.0.1:{self.closed_port()}"
        untrusted = f"https://127.0.0.1:{self.serve(certificate=self.other).port}"
        plain = Server(None, [(200, "{}")])
        self.addCleanup(plain.close)
        cases = [
            (gone, "connection error"), (untrusted, "certificate error"),
            (f"https://127.0.0.1:{plain.port}", "certificate error"),
            (f"https://127.0.0.1:{self.serve((503, 'no leader')).port}", "HTTP 503"),
            (f"https://127.0.0.1:{self.serve('cut').port}", "connection error"),
            # A leader is not followed elsewhere.
            (f"https://127.0.0.1:{self.serve((307, '')).port}", "HTTP 307"),
        ]
        for leader, reason in cases:
            with self.subTest(leader=leader, reason=reason):
                self.configure(leader)
                status, said, _, lines = self.run_step("join", "chainfire")
                self.assertEqual((status, len(said), said[-1]), (1, 4, "ERROR Failed to join cluster after 3 attempts"))
                self.assertEqual(said[:3], [f"ERROR Join request failed: {reason}"] * 3)
                self.assertEqual([line["attempt"] for line in lines[:3]], [1, 2, 3])
                self.assertIsNone(self.marker("chainfire-joined"))

    def test_an_answer_that_is_lost_is_asked_for_again(self):
        # The leader takes the node in and dies before it says so; the one that comes back knows the node.
        leader = self.serve("cut", (503, "election"), (409, "{}"))
        self.configure(f"https://127.0.0.1:{leader.port}", attempts=5)
        status, said, _, _ = self.run_step("join", "chainfire")
        self.assertEqual((status, len(leader.requests)), (2, 3))
        self.assertEqual(said, ["ERROR Join request failed: connection error", "ERROR Join request failed: HTTP 503",
                                "WARN Node already member of cluster (HTTP 409)"])
        self.assert_marked("chainfire-joined")

    def test_a_network_that_is_cut_while_joining(self):
        # Nothing comes back, as behind a cable that was pulled: the request is given up, and made again.
        leader = self.serve("hang", (409, "{}"))
        self.configure(f"https://127.0.0.1:{leader.port}")
        status, said, _, _ = self.run_step("join", "chainfire")
        self.assertEqual((status, said), (2, ["ERROR Join request failed: timed out",
                                              "WARN Node already member of cluster (HTTP 409)"]))
        self.assert_marked("chainfire-joined")

    def test_a_slow_leader_is_waited_for(self):
        leader = self.serve(("slow", 201, "{}"))
        self.configure(f"https://127.0.0.1:{leader.port}")
        status, said, _, _ = self.run_step("join", "chainfire")
        self.assertEqual((status, said, len(leader.requests)), (0, ["INFO Successfully joined cluster"], 1))

    def test_a_leader_that_is_killed_and_comes_back(self):
        leader = self.serve("hang", port=self.closed_port())
        self.configure(f"https://127.0.0.1:{leader.port}", attempts=400, longest=500)
        words = [PROGRAM, "join", "chainfire", "--root", str(self.root), "--json"]
        with subprocess.Popen(words, stderr=subprocess.PIPE, text=True) as joining:
            self.wait_until(lambda: leader.requests)
            leader.close()
            first = joining.stderr.readline()
            again = self.serve((200, "{}"), port=leader.port)
            said = [json.loads(line)["message"] for line in [first, *joining.stderr.read().splitlines()]]
        self.assertEqual((joining.returncode, len(again.requests)), (0, 1))
        # Who goes away in the middle of a handshake looks to curl like one whose certificate is wrong.
        self.assertLessEqual(
            set(said[:-1]), {f"Join request failed: {reason} error" for reason in ("connection", "certificate")})
        self.assertEqual(said[-1], "Successfully joined cluster")
        self.assert_marked("chainfire-joined")

    def test_a_step_that_is_killed_leaves_no_marker(self):
        leader = self.serve("hang")
        self.configure(f"https://127.0.0.1:{leader.port}")
        joining = subprocess.Popen([PROGRAM, "join", "chainfire", "--root", str(self.root)], stderr=subprocess.DEVNULL)
        self.wait_until(lambda: leader.requests)
        joining.send_signal(signal.SIGKILL)
        joining.wait()
        self.assertIsNone(self.marker("chainfire-joined"))
        leader.answers = [(409, "{}")]
        self.assertEqual(self.run_step("join", "chainfire")[0], 2)

    def test_the_dns_names_leaders(self):
        dead = self.closed_port()
        leader = self.serve((200, "{}"))
        names = NameServer(services=[(20, 0, leader.port, "leader.example"), (10, 0, dead, "leader.example")])
        self.addCleanup(names.close)
        (self.root / "etc/resolv.conf").write_text(f"# a lab's\nnameserver [127.0.0.1]:{names.port}\n")
        self.configure()
        # Letter case does not matter. curl resolves names as this machine does, and does not know this one.
        (self.root / "etc/hosts").write_text("127.0.0.1 Leader.example\n")
        status, said, _, lines = self.run_step("join", "chainfire", "--leader-srv", "_chainfire._tcp.example")
        self.assertEqual(status, 1)
        self.assertEqual([line["url"].split("/")[2] for line in lines[:3]],
                         [f"leader.example:{port}" for port in (dead, leader.port, dead)])
        (self.root / "etc/hosts").unlink()
        status, said, _, _ = self.run_step("join", "chainfire", "--leader-srv", "_chainfire._tcp.example")
        self.assertEqual((status, said), (1, ["ERROR Preflight failed: leader.example, leader.example cannot be resolved"]))
        names.services = [(10, 0, leader.port, "127.0.0.1")]
        status, said, _, _ = self.run_step("join", "chainfire", "--leader-srv", "_chainfire._tcp.example")
        self.assertEqual((status, said), (0, ["INFO Successfully joined cluster"]))
        # As a profile says it; without records the configured leader is asked.
        (self.root / STATE / ".chainfire-joined").unlink()
        self.configure(records="_chainfire._tcp.example")
        self.assertEqual(self.run_step("join", "chainfire")[:2], (0, ["INFO Successfully joined cluster"]))
        (self.root / STATE / ".chainfire-joined").unlink()
        names.services = []
        self.configure(f"https://127.0.0.1:{leader.port}", records="_chainfire._tcp.example")
        self.assertEqual(self.run_step("join", "chainfire")[:2], (0, [
            "WARN no SRV records for _chainfire._tcp.example; asking the configured leader instead", "INFO Successfully joined cluster"]))

    def test_records_that_come_late_are_found(self):
        gone, leader = self.serve((503, "{}")), self.serve((200, "{}"))
        names = NameServer()
        self.addCleanup(names.close)
        (self.root / "etc/resolv.conf").write_text(f"nameserver [127.0.0.1]:{names.port}\n")
        self.configure(f"https://127.0.0.1:{gone.port}", records="_chainfire._tcp.example", attempts=40, longest=500)
        with subprocess.Popen([PROGRAM, "join", "chainfire", "--root", str(self.root)], stderr=subprocess.DEVNULL) as joining:
            self.wait_until(lambda: gone.requests)
            names.services = [(10, 0, leader.port, "127.0.0.1")]
        self.assertEqual((joining.returncode, len(leader.requests)), (0, 1))

    # Requests as other software wants them

    def test_method_headers_and_the_words_of_the_server(self):
        leader = self.serve((500, 'etcdserver: too few \x1b[1m started members\n'), (412, "member exists"))
        self.configure(f"https://127.0.0.1:{leader.port}", request={
            "method": "PUT", "headers": {"X-Cluster": 'a "b" \\c', "Content-Type": "application/x"}, "member": [409, 412]})
        status, said, _, lines = self.run_step("join", "chainfire")
        self.assertEqual((status, said), (2, ["ERROR Join request failed: HTTP 500",
                                              "WARN Node already member of cluster (HTTP 412)"]))
        self.assertEqual(lines[0]["response"], "etcdserver: too few [1m started members")
        self.assertEqual([request[0] for request in leader.requests], ["PUT", "PUT"])
        self.assertEqual((leader.headers[0]["X-Cluster"], leader.headers[0].get_all("Content-Type")),
                         ('a "b" \\c', ["application/x"]))

    def test_a_long_body_does_not_hang(self):
        # Each backslash is two in JSON and four in curl's configuration: more than a pipe takes at once.
        leader = self.serve((200, "{}"))
        body = {"id": "\\" * 16000}
        self.configure(f"https://127.0.0.1:{leader.port}", request={"json": body})
        self.assertEqual(self.run_step("join", "chainfire")[0], 0)
        self.assertEqual(json.loads(leader.requests[0][2]), body)

    def test_servers_that_want_a_certificate_get_the_one_that_they_know(self):
        ready = self.serve((200, "ok"), clients=self.good + "-ca.crt")
        self.configure(ready={"http": f"https://127.0.0.1:{ready.port}/health"}, patience=0)
        self.edit(tls=None)
        self.assertEqual(self.run_step("health", "chainfire", "--timeout", "0")[0], 1)
        path = self.root / "etc/imagegen/first-boot.json"
        rows = []
        for name in ("other", "good"):
            for end in ("-ca.crt", ".crt", ".key"):
                (self.root / f"etc/ssl/{name}{end}").write_bytes(pathlib.Path(getattr(self, name) + end).read_bytes())
            rows.append({"authority": f"/etc/ssl/{name}-ca.crt", "certificate": f"/etc/ssl/{name}.crt", "key": f"/etc/ssl/{name}.key"})
        path.write_text(json.dumps(json.loads(path.read_text()) | {"certificates": rows}))
        self.assertEqual(self.run_step("health", "chainfire", "--timeout", "0")[0], 0)

    def test_statuses_and_bodies_of_health(self):
        long = json.dumps({"status": "ok", "load": 0.5, "members": 3, "leader": True, "rest": "x" * 70_000})
        for answer, probe, expected in (
            ((204, ""), {}, 1), ((204, ""), {"status": [200, 204]}, 0), ((307, ""), {"status": [307]}, 0),
            ((200, long), {}, 0), ((200, long), {"json": {"status": "ok", "members": "3", "leader": "true", "load": "0.5"}}, 0),
            ((200, long), {"json": {"members": "2"}}, 1), ((200, "ok\n"), {"body": "ok"}, 0), ((200, "not ok"), {"body": "ok"}, 1),
            ((200, "x" * 3_000_000), {}, 0),
        ):
            with self.subTest(answer=answer[0], probe=probe):
                server = self.serve(answer)
                self.configure(ready={"http": f"https://127.0.0.1:{server.port}/health"} | probe)
                self.assertEqual(self.run_step("health", "chainfire", "--timeout", "0")[0], expected)

    def test_voters_of_every_group(self):
        here, gone = f"127.0.0.1:{self.live['tcp']}", f"127.0.0.1:{self.closed_port()}"
        self.configure(peers=(here,), patience=0)
        path = self.root / "etc/imagegen/first-boot.json"
        plan = json.loads(path.read_text())
        # A voter that answers at one of its endpoints is there.
        for voters, expected in (([[here], [gone, here], [gone]], 0), ([[here], [gone], [gone]], 1)):
            path.write_text(json.dumps(plan | {"groups": [{"group": "meta", "service": "nats", "voters": voters}]}))
            status, said, _, _ = self.run_step("cluster-health")
            self.assertEqual(status, expected, said)
        self.assertIn("meta has 1 of 3 voters", said[-1])

    # Health

    def test_a_service_that_never_lives(self):
        leader = self.serve()
        self.configure(f"https://127.0.0.1:{leader.port}", live={"tcp": self.closed_port()}, patience=300)
        status, said, _, _ = self.run_step("join", "chainfire")
        self.assertEqual((status, said), (1, ["INFO Waiting for health", "ERROR Health check timeout"]))
        self.assertEqual(leader.requests, [])

    def test_a_step_before_the_start_waits_for_no_life(self):
        leader = self.serve()
        self.configure(f"https://127.0.0.1:{leader.port}", live={"tcp": self.closed_port()}, patience=0, when="before-start")
        self.assertEqual(self.run_step("join", "chainfire")[0], 0)

    def test_a_node_that_joins_once_it_is_ready(self):
        leader, ready = self.serve(), self.serve((503, ""))
        probe = {"http": f"https://127.0.0.1:{ready.port}/health"}
        self.configure(f"https://127.0.0.1:{leader.port}", ready=probe, when="after-ready", patience=300)
        status, said, _, _ = self.run_step("join", "chainfire")
        self.assertEqual((status, said), (1, ["INFO Waiting for health", "ERROR Health check timeout"]))
        self.assertEqual(leader.requests, [])
        ready.answers = [(200, "")]
        self.assertEqual(self.run_step("join", "chainfire")[:2], (0, ["INFO Successfully joined cluster"]))

    def test_health(self):
        healthy, ill = '{"status":"healthy"}', '{"status":"starting"}'
        url = lambda server: {"http": f"https://127.0.0.1:{server.port}/health", "json": {"status": "healthy"}}
        names = NameServer("127.0.0.53")
        self.addCleanup(names.close)
        dns = {"dns": names.port, "name": "health.local"}
        cases = [
            (url(self.serve((503, ""), (200, ill), (200, healthy))), "30", 0), (url(self.serve((200, ill))), "0", 1),
            (url(self.serve("hang")), "0", 1), (url(self.serve((200, healthy), certificate=self.other)), "0", 1),
            (dict(dns, answer="127.0.0.53"), "30", 0), (dict(dns, answer="127.0.0.54"), "0", 1), (dns, "30", 0),
            ({"command": ["true"]}, "30", 0), ({"command": ["false"]}, "0", 1), (self.live, "30", 0),
            ({"tcp": self.closed_port()}, "0", 1),
        ]
        for probe, patience, expected in cases:
            with self.subTest(probe=probe):
                self.configure(ready=probe)
                status, said, _, _ = self.run_step("health", "chainfire", "--timeout", patience)
                self.assertEqual((status, said[-1]),
                                 (expected, ["INFO Service healthy", "ERROR Health check timeout"][expected]))
                # A node alone lives, whatever it cannot do yet.
                self.assertEqual(self.run_step("health", "chainfire", "--live", "--timeout", "30")[0], 0)

    # Forming a cluster

    def test_a_node_alone_waits_for_the_others_and_says_for_whom(self):
        here = f"127.0.0.1:{self.live['tcp']}"
        gone = f"127.0.0.1:{self.closed_port()}"
        ready = self.serve((503, "no quorum"))
        probe = {"http": f"https://127.0.0.1:{ready.port}/health", "json": {"status": "healthy"}, "quorum": "chainfire"}
        self.configure(bootstrap=True, ready=probe, peers=(here, gone), patience=400)
        status, said, _, lines = self.run_step("bootstrap", "chainfire")
        self.assertEqual((status, said), (1, ["INFO Waiting for a quorum", "ERROR Health check timeout"]))
        self.assertEqual((lines[0]["waiting_for"], lines[0]["reason"]), ([gone], "GET /health: 503"))
        self.assertIsNone(self.marker("chainfire-initialized"))
        # Whenever a joining node would ask: nobody has formed a cluster whose members do not answer.
        self.configure(bootstrap=True, ready=probe, peers=(here, gone), patience=0, when="before-start")
        self.assertEqual(self.run_step("bootstrap", "chainfire")[0], 1)
        ready.answers = [(200, '{"status":"healthy"}')]
        self.configure(bootstrap=True, ready=probe, peers=(here, gone))
        status, said, _, _ = self.run_step("bootstrap", "chainfire")
        self.assertEqual((status, said), (0, ["INFO Cluster initialized"]))
        self.assert_marked("chainfire-initialized")
        # A member stays one, even if its node's mode changes.
        self.assertEqual(self.run_step("join", "chainfire")[0], 2)

    # What cluster-config.json decides

    def test_bootstrap_in_cluster_config_decides_who_forms_and_who_joins(self):
        leader, ready = self.serve(), self.serve((200, "ok"))
        probe = {"http": f"https://127.0.0.1:{ready.port}/healthz"}
        for bootstrap, wrong, right in ((True, "join", "bootstrap"), (False, "bootstrap", "join")):
            with self.subTest(bootstrap=bootstrap):
                self.configure(f"https://127.0.0.1:{leader.port}", ready=probe, bootstrap=bootstrap)
                status, said, _, _ = self.run_step(wrong, "chainfire")
                self.assertEqual((status, said), (3, [
                    f"ERROR cluster-config.json sets bootstrap to {str(bootstrap).lower()}; "
                    f"run `imagegen-install {right} chainfire`, or change the file"]))
                self.assertEqual((leader.requests, (self.root / STATE).exists()), ([], False))
        self.assertEqual(self.run_step("join", "chainfire")[0], 0)

    def edit(self, **changes):
        """Changes cluster-config.json as an operator does; None removes a key."""
        path = self.root / "etc/cluster-config.json"
        config = json.loads(path.read_text()) | changes
        path.write_text(json.dumps({key: value for key, value in config.items() if value is not None}))

    def test_join_asks_the_leader_in_cluster_config(self):
        dead, leader = f"https://127.0.0.1:{self.closed_port()}", self.serve((201, "{}"))
        alive = f"https://127.0.0.1:{leader.port}"
        both = {"raft_addr": "127.0.0.1:2380", "initial_peers": ["127.0.0.1:1"]}
        edits = [
            # The first schema had no services.
            {"leader_url": alive, "services": None},
            {"leader_url": alive},
            {"services": {"chainfire": dict(both, leader_url=alive)}},
            {"leader_url": alive, "services": {"chainfire": dict(both, leader_url=alive)}},
            # The list makes flaredb another service than the one at the top.
            {"leader_url": alive, "services": None, "flaredb_peers": ["127.0.0.1:2"]},
        ]
        for number, edit in enumerate(edits, 1):
            with self.subTest(edit=edit):
                self.configure(dead)
                self.edit(**edit)
                status, said, _, _ = self.run_step("join", "chainfire")
                self.assertEqual((status, len(leader.requests)), (0, number), said)
                self.assertEqual(said, [f"WARN asking {alive}, the leader in cluster-config.json; first-boot.json has {dead}",
                                        "INFO Successfully joined cluster"])
                (self.root / STATE / ".chainfire-joined").unlink()

    def test_the_other_services_ask_the_same_host(self):
        leader = self.serve((201, "{}"))
        self.configure()
        plan = json.loads((self.root / "etc/imagegen/first-boot.json").read_text())
        plan["steps"]["flaredb"] = {"join": plan["steps"]["chainfire"]["join"] | {"leader_url": f"https://gone.example:{leader.port}"}}
        (self.root / "etc/imagegen/first-boot.json").write_text(json.dumps(plan))
        # The first schema has one leader_url, and a list of peers for each other service.
        self.edit(services=None, flaredb_peers=["127.0.0.1:2480"])
        status, said, _, _ = self.run_step("join", "flaredb")
        self.assertEqual((status, len(leader.requests)), (0, 1), said)

    def test_two_leaders_in_cluster_config_are_refused(self):
        leader = self.serve()
        self.configure("https://127.0.0.1:1")
        self.edit(leader_url=f"https://127.0.0.1:{leader.port}", services={"chainfire": {
            "leader_url": "https://127.0.0.1:2", "raft_addr": "127.0.0.1:2380", "initial_peers": []}})
        status, said, _, _ = self.run_step("join", "chainfire")
        self.assertEqual((status, len(said)), (3, 1))
        self.assertIn("set both to the same leader", said[0])
        self.assertEqual(leader.requests, [])

    def test_a_cluster_is_healthy_with_a_majority_of_all_peers_that_are_named(self):
        ready = self.serve((200, "ok"))
        probe = {"http": f"https://127.0.0.1:{ready.port}/healthz", "body": "ok"}
        here = [f"127.0.0.1:{self.life.getsockname()[1]}", f"127.0.0.1:{ready.port}"]
        gone = [f"127.0.0.1:{self.closed_port()}" for _ in range(3)]
        up, down = [*here, gone[0]], [here[0], *gone[:2]]
        cases = [
            # No services, as in the first schema: none of three, then two.
            ({"services": None, "initial_peers": gone}, 1, "chainfire has 0 of 3 voters"),
            ({"services": None, "initial_peers": up}, 0, None),
            ({"services": None, "initial_peers": up, "flaredb_peers": down}, 1, "flaredb has 1 of 3 voters"),
            ({"services": None, "initial_peers": up, "flaredb_peers": up}, 0, None),
            # A file that contradicts itself: both lists count.
            ({"initial_peers": down}, 1, "chainfire has 1 of 3 voters"),
            ({"chainfire_peers": down}, 1, "chainfire has 1 of 3 voters"),
        ]
        for edit, expected, reason in cases:
            with self.subTest(edit=edit):
                self.configure(ready=probe, peers=up, patience=0)
                self.edit(**edit)
                status, said, output, _ = self.run_step("cluster-health")
                self.assertEqual((status, json.loads(output)["healthy"]), (expected, not expected), said)
                self.assertTrue(reason is None or reason in said[-1], said)

    # First accounts

    def test_setup_is_done_once(self):
        for answer, message in ((201, "Initial setup complete"), (409, "Initial setup was done before (HTTP 409)")):
            with self.subTest(answer=answer):
                service = self.serve((200, '{"status":"healthy"}'), (500, ""), (answer, ""))
                self.configure(setup=service.port)
                status, said, _, _ = self.run_step("setup", "iam")
                self.assertEqual((status, said), (0, ["ERROR Setup request failed: HTTP 500", f"INFO {message}"]))
                self.assert_marked("iam-initialized")
                asked = len(service.requests)
                self.assertEqual(self.run_step("setup", "iam")[:2], (0, ["INFO Initial setup was done before"]))
                self.assertEqual(len(service.requests), asked)
                (self.root / STATE / ".iam-initialized").unlink()
        refused = self.serve((200, '{"status":"healthy"}'), (500, ""))
        self.configure(setup=refused.port)
        status, said, _, _ = self.run_step("setup", "iam")
        self.assertEqual((status, said[-1]), (1, "ERROR Initial setup failed after 3 attempts"))

    def test_the_answer_of_a_setup_is_kept_for_root_and_not_logged(self):
        service = self.serve((200, '{"status":"healthy"}'), (201, '{"token":"first"}'))
        self.configure(setup=service.port)
        self.assertEqual(self.run_step("setup", "iam")[:2], (0, ["INFO Initial setup complete"]))
        kept = self.root / STATE / "iam-admin.json"
        self.assertEqual((kept.read_text(), kept.stat().st_mode & 0o777), ('{"token":"first"}', 0o600))

    # The whole

    def test_cluster_health_tells_everybody(self):
        hook = self.serve((200, ""))
        ready = self.serve((200, "ok"))
        here, gone = f"127.0.0.1:{self.live['tcp']}", f"127.0.0.1:{self.closed_port()}"
        probe = {"http": f"https://127.0.0.1:{ready.port}/healthz", "body": "ok"}
        more = {"webhook_url": f"https://127.0.0.1:{hook.port}/hook?token=s3cret"}
        self.configure(ready=probe, peers=(here, f"127.0.0.1:{ready.port}", gone), more=more)
        (self.root / STATE).mkdir()
        (self.root / STATE / ".chainfire-joined").write_text("2025-12-10T10:30:45+00:00\n")
        status, said, output, _ = self.run_step("cluster-health")
        self.assertEqual((status, said), (0, ["INFO Cluster healthy"]))
        report = json.loads(output)
        self.assertEqual(report["services"], [
            {"service": "chainfire", "live": True, "ready": True, "joined": "2025-12-10T10:30:45+00:00"}])
        self.assertEqual(report["clusters"], [
            {"service": "chainfire", "voters": 3, "present": 2, "needed": 2, "absent": [gone]}])
        self.assertEqual((hook.requests[0][:2], json.loads(hook.requests[0][2])), (("POST", "/hook?token=s3cret"), report))
        metrics = (self.root / STATE / "cluster-health.prom").read_text()
        self.assertIn('imagegen_node_healthy{node="node04"} 1\n', metrics)
        self.assertIn('imagegen_cluster_voters_present{node="node04",cluster="chainfire"} 2\n', metrics)
        # Without a majority it is ill, whoever else is well.
        self.configure(ready=probe, peers=(here, gone), more={"webhook_url": f"https://{gone}/"}, patience=0)
        status, said, output, _ = self.run_step("cluster-health")
        self.assertEqual((status, json.loads(output)["healthy"]), (1, False))
        self.assertIn(f"ERROR Cluster not healthy: chainfire has 1 of 2 voters; missing: {gone}", said)
        self.assertIn("WARN cannot send the report: connection error", said)

    def test_a_failing_webhook_gets_one_report_and_its_error_is_logged(self):
        for answer, reason in ((500, ""), "HTTP 500"), ("cut", "connection error"):
            with self.subTest(reason):
                hook = self.serve(answer)
                self.configure(peers=(), more={"webhook_url": f"https://127.0.0.1:{hook.port}/", "tls": {"enabled": False}})
                # Two of the node's authorities accept the receiver.
                plan = self.root / "etc/imagegen/first-boot.json"
                plan.write_text(json.dumps(json.loads(plan.read_text()) | {"authorities": ["/etc/ssl/node-ca.crt"] * 2}))
                _, log, _, _ = self.run_step("cluster-health")
                self.assertEqual((len(hook.requests), log[-1]), (1, f"WARN cannot send the report: {reason}"))

    def test_the_report_quotes_no_value_from_a_service(self):
        hook, service = self.serve(), self.serve((200, '{"status": "wrong password s3cret"}'))
        self.configure(ready={"http": f"https://127.0.0.1:{service.port}/", "json": {"status": "ok"}}, peers=(), patience=0,
                       more={"webhook_url": f"https://127.0.0.1:{hook.port}/"})
        self.assertEqual(self.run_step("cluster-health")[0], 1)
        report = json.loads(hook.requests[0][2])
        self.assertEqual(report["services"][0]["reason"], "GET /: 200, but status is not ok")

    def test_a_step_logs_no_value_from_a_service(self):
        service = self.serve((200, '{"status": "wrong password s3cret"}'))
        self.configure(ready={"http": f"https://127.0.0.1:{service.port}/", "json": {"status": "ok"}}, peers=(), patience=0)
        status, _, _, lines = self.run_step("health", "chainfire")
        self.assertEqual(status, 1)
        self.assertEqual(lines[0]["reason"], "GET /: 200, but status is not ok")
        self.assertNotIn("s3cret", json.dumps(lines))

    def test_authorities_without_a_cluster_config(self):
        ready = self.serve((200, "ok"))
        self.configure(ready={"http": f"https://127.0.0.1:{ready.port}/healthz", "body": "ok"}, patience=0)
        path = self.root / "etc/imagegen/first-boot.json"
        plan = json.loads(path.read_text())
        del plan["cluster_config"]
        path.write_text(json.dumps(plan))
        status, said, _, _ = self.run_step("cluster-health")
        self.assertEqual((status, said[-1]), (1, "ERROR Cluster not healthy: chainfire (GET /healthz: certificate error)"))
        path.write_text(json.dumps(plan | {"authorities": ["/etc/ssl/node-ca.crt"]}))
        self.assertEqual(self.run_step("cluster-health")[:2], (0, ["INFO Cluster healthy"]))

    # Configuration

    def test_detect(self):
        for bootstrap, expected in ((True, 0), (False, 1)):
            self.configure(bootstrap=bootstrap)
            self.assertEqual(self.run_step("detect")[:3], (expected, [], '{"mode":"%s"}\n' % ("bootstrap" if bootstrap else "join")))
        # The unit's credential counts before the file.
        (self.root / "cluster-config").write_text((self.root / "etc/cluster-config.json").read_text())
        (self.root / "etc/cluster-config.json").unlink()
        self.assertEqual(self.run_step("detect", environment={"CREDENTIALS_DIRECTORY": str(self.root)})[0], 1)
        self.assertEqual(self.run_step("detect")[:2], (2, ["ERROR Configuration file not found: /etc/cluster-config.json"]))

    def test_configurations_that_do_not_hold(self):
        self.configure()
        whole = json.loads((self.root / "etc/cluster-config.json").read_text())
        wrong = [
            {"bootstrap": "yes"}, {"node_id": ""}, {"node_role": "boss"}, {"cluster_name": None}, {"leader_url": "ftp://a"},
            {"leader_url": 'https://a" \n--insecure'}, {"raft_addr": "a"}, {"raft_addr": "-a:1"}, {"initial_peers": "a:1"},
            {"initial_peers": ["a:1", "a:1"]}, {"services": {"chainfire": {}}}, {"tls": {}},
            {"tls": {"enabled": True, "ca_cert_path": "a"}}, {"webhook_url": "file:///etc/passwd"},
        ]
        for change in wrong:
            with self.subTest(change=change):
                text = json.dumps({key: value for key, value in (whole | change).items() if value is not None})
                (self.root / "etc/cluster-config.json").write_text(text)
                for words, expected in ((("detect",), 2), (("join", "chainfire"), 3), (("setup", "iam"), 3)):
                    status, said, _, _ = self.run_step(*words)
                    self.assertEqual((status, len(said)), (expected, 1))
        (self.root / "etc/cluster-config.json").write_text(json.dumps(whole))
        for words in (("join",), ("join", "nobody"), ("join", "chainfire", "more"), ("join", "chainfire", "--no-such"),
                      ("bootstrap",), ("setup", "chainfire"), ("join", "chainfire", "--timeout", "-1")):
            self.assertEqual(self.run_step(*words)[0], 3, words)
        self.assertEqual(self.run_step("detect", "more")[0], 2)

    def test_preflight(self):
        leader = self.serve()
        cases = [
            (lambda: (self.root / "etc/ssl/node.key").chmod(0o644), "/etc/ssl/node.key is readable by other users"),
            (lambda: (self.root / "etc/ssl/node-ca.crt").write_text("-----"), "/etc/ssl/node-ca.crt is not a certificate"),
            (lambda: (self.root / "etc/ssl/node.crt").unlink(), "/etc/ssl/node.crt is missing"),
        ]
        self.configure(f"https://127.0.0.1:{leader.port}")
        for damage, _ in cases:
            damage()
        status, said, _, _ = self.run_step("join", "chainfire")
        self.assertEqual(status, 1)
        for _, problem in cases:
            self.assertIn(f"ERROR Preflight failed: {problem}", said)
        key, certificate = self.root / "etc/ssl/node.key", self.root / "etc/ssl/node.crt"
        key.chmod(0o600)
        (self.root / "etc/ssl/node-ca.crt").write_text(pathlib.Path(self.good + "-ca.crt").read_text())
        request = str(self.root / "request")
        openssl("req", "-new", "-key", str(key), "-subj", "/CN=node", "-out", request)
        openssl("x509", "-req", "-in", request, "-key", str(key), "-days", "-1", "-out", str(certificate))
        end = subprocess.run(["openssl", "x509", "-in", str(certificate), "-noout", "-enddate"], capture_output=True, text=True)
        end = time.strptime(end.stdout.strip().removeprefix("notAfter="), "%b %d %H:%M:%S %Y GMT")
        status, said, _, _ = self.run_step("join", "chainfire")
        self.assertEqual((status, said), (1, [
            f"ERROR Preflight failed: /etc/ssl/node.crt expired {time.strftime('%Y-%m-%dT%H:%M:%SZ', end)}"]))
        self.assertEqual(leader.requests, [])

    def test_preflight_of_the_machine(self):
        leader = self.serve()
        self.configure(f"https://127.0.0.1:{leader.port}")
        memory = self.root / "sys/devices/system/node/node0/meminfo"
        memory.parent.mkdir(parents=True)
        memory.write_text("Node 0 MemTotal: 2048000 kB\nNode 0 MemFree:  4096 kB\nNode 0 FilePages: 4096 kB\n")
        state = self.root / STATE
        state.mkdir()
        # A disk of 64 KiB, seen by the step alone.
        # Root needs no user namespace, and in a chroot there is none.
        own = ["--map-root-user"] if os.geteuid() else []
        disk = ["unshare", *own, "--mount", "sh", "-c", 'mount -t tmpfs -o size=64k none "$0" && exec "$@"', str(state)]
        ran = subprocess.run([*disk, PROGRAM, "join", "chainfire", "--root", str(self.root), "--json"], capture_output=True, text=True)
        said = [json.loads(line)["message"] for line in ran.stderr.splitlines()]
        self.assertEqual((ran.returncode, said[0]), (1, "Preflight failed: only 8388608 bytes of memory are free"), ran.stderr)
        self.assertRegex(said[1], rf"^Preflight failed: /{STATE} has only 65536 bytes and [0-9]+ inodes free$")
        self.assertEqual((len(said), leader.requests), (2, []))

    def test_secrets_are_in_no_list_of_processes(self):
        hook = self.serve("hang", (200, ""))
        self.configure(more={"webhook_url": f"https://127.0.0.1:{hook.port}/token-s3cret"}, patience=0)
        words = [PROGRAM, "cluster-health", "--root", str(self.root)]
        with subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as running:
            self.wait_until(lambda: hook.requests)
            children = pathlib.Path(f"/proc/{running.pid}/task/{running.pid}/children").read_text().split()
            lines = [pathlib.Path(f"/proc/{child}/cmdline").read_bytes() for child in children]
            hook.close()
        self.assertEqual(lines, [b"curl\0-q\0--config\0-\0"])


if __name__ == "__main__":
    unittest.main()
