"""What a rollout sends to its hosts, when it does so, and how long it watches a release."""

import base64
import hashlib
import os
import re

from lab import LabCase

SERVERS = {f"web{number}": f"10.77.0.1{number}" for number in range(1, 4)}
PROGRAM = 20_000_000
COUNTERS = """table inet arrivals
delete table inet arrivals
table inet arrivals {
  chain input {
    type filter hook prerouting priority -400
    tcp dport 22 counter
    tcp dport 22 tcp flags & (syn | ack) == syn counter
  }
}
"""
SERVICE = """service: large
program: {{main: {{payload: payloads/large, sha256: {digest}}}}}
command: [{{program: main}}]
environment: {{LIFE: infinity, RELEASE: "{release}"}}
start: {{restart-delay: 2s}}
health: {{steady: 0s}}
"""


class Transfers(LabCase):
    example, nodes = "Tests/Rollout/Lab/shop", SERVERS

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.lab.run("cd profiles/shop; rm nodes/web4.yaml services/*")
        cls.lab.edit("fleet.yaml", r"\[web, queue\]", "[large]")
        cls.new_program()
        cls.lab.pin()
        cls.lab.deploy()

    @classmethod
    def new_program(cls) -> None:
        program = b'#!/bin/sh\nexec sleep "$LIFE"\n' + base64.encodebytes(os.urandom(PROGRAM * 3 // 4))
        (cls.lab.profiles / "payloads/large").write_bytes(program)
        (cls.lab.profiles / "services/large.yaml").write_text(
            SERVICE.format(digest=hashlib.sha256(program).hexdigest(), release=cls.lab.next_version()))

    def new_configuration(self) -> str:
        version = self.lab.next_version()
        self.lab.edit("services/large.yaml", r'RELEASE: ".*"', f'RELEASE: "{version}"')
        return version

    def counted_deploy(self, options: str = "") -> dict[str, tuple[int, int]]:
        """Bytes and connections that reach each host's ssh port."""
        for node in SERVERS:
            self.lab.on(node, "nft -f -", text=COUNTERS)
        self.lab.deploy(options)
        counted = {}
        for node in SERVERS:
            (_, size), (connections, _) = re.findall(r"packets (\d+) bytes (\d+)", self.lab.on(node, "nft list table inet arrivals"))
            counted[node] = int(size), int(connections)
        return counted

    def running(self, node: str) -> str:
        """The release that the service's process has in its environment."""
        return self.lab.on(node, "sed -zn 's/^RELEASE=//p' /proc/$(systemctl show -P MainPID large)/environ | tr -d '\\0'")

    def test_a_change_of_configuration_takes_under_100_kb_and_two_connections(self) -> None:
        version = self.new_configuration()
        for node, (size, connections) in self.counted_deploy().items():
            self.assertLess(size, 100_000, node)
            self.assertEqual(connections, 2, node)
            self.assertEqual(self.running(node), version)
            self.lab.on(node, "imagegen-install attest")

    def test_a_host_whose_copies_were_changed_gets_the_program_again(self) -> None:
        self.lab.on("web2", "find /var/lib/imagegen/releases -type f -size +10M -exec sed -i '$s/./#/' {} +")
        version = self.new_configuration()
        counted = self.counted_deploy("--skip ND041")
        self.assertEqual([size > PROGRAM for size, _ in counted.values()], [False, True, False])
        self.assertEqual(self.running("web2"), version)
        self.lab.on("web2", "imagegen-install attest")

    def test_a_new_program_is_staged_during_the_first_step_and_a_refusal_stops_the_second(self) -> None:
        old = self.lab.versions()
        self.new_program()
        self.lab.on("web3", "touch /usr/lib/systemd/system/large.service")
        said = self.lab.deploy(status=1)
        self.lab.on("web3", "rm /usr/lib/systemd/system/large.service")
        self.assertRegex(said, r"(?s)step 1 of 3.*web3 cannot take the release: ND022")
        self.assertEqual([now != before for now, before in zip(self.lab.versions(), old, strict=True)], [True, False, False])
        # What has arrived is not sent again.
        self.assertLess(max(size for size, _ in self.counted_deploy("--resume").values()), 100_000)
        self.assertEqual(len(set(self.lab.versions())), 1)

    def test_a_release_is_kept_only_if_it_stays_ready_for_the_time_of_its_profile(self) -> None:
        old = self.running("web1")
        self.addCleanup(self.new_program)
        self.lab.edit("services/large.yaml", "steady: 0s", "steady: 22s")
        self.lab.edit("services/large.yaml", "LIFE: infinity", 'LIFE: "9"')
        version = self.new_configuration()
        deploy = "imagegen deploy web1 --yes --confirm-within 20s"
        self.assertRegex(self.lab.run(deploy, 1), r"web1 failed: not (ready|steady): large.service")
        self.assertEqual(self.running("web1"), old)
        # The node waits for its confirmation although the watch takes longer than --confirm-within.
        self.lab.edit("services/large.yaml", 'LIFE: "9"', "LIFE: infinity")
        self.lab.run(deploy)
        self.assertEqual(self.running("web1"), version)
